"""Which backups are listed, which one `restore` takes without a name, and where saved directories go."""

from __future__ import annotations

import io
import time
from pathlib import Path
from types import SimpleNamespace
from typing import Any
from unittest.mock import Mock

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.backup import archive

from rabbitry.backup import catalog, data_directories
from rabbitry.backup.host_folders import Folder
from rabbitry.commands.servers.backup import missing_messages
from rabbitry.connections import connect, container
from rabbitry.connections.connection import Connection
from rabbitry.controller import sudo
from rabbitry.errors import StackError
from rabbitry.stack.environment import Environment
from rabbitry.stack.model import Host, Stack
from tests.support.repository import text
from tests.unit.shared.stack.backups import written
from tests.unit.shared.stack.stack_document import document


def host(name: str, prefix: object = "") -> Host:
    return Host(name, name, "local", "launchd", f"{prefix}/var/log/rabbitry", (), ())


def test_all_are_listed_newest_first(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    def connection(where: Host) -> Connection:
        return connect.to(environment, Stack.from_data(document()), where)

    monkeypatch.setattr(sudo, "is_needed", lambda: False)
    environment, daily = (
        Environment("shop", tmp_path / "shop.yml", tmp_path),
        tmp_path / "var/backups/rabbitry",
    )
    written(environment.state / "backup/own", {}, time=1)
    written(environment.state / f"backup/{archive.UNFINISHED}x", {}, time=9)
    for name, made in (("left", 2), ("stayed", 4)):
        written(daily / name, {}, time=made)
    (daily / ".taken").write_text("left")
    catalog.remember(environment, written(tmp_path / "usb", {}, time=3))
    gone = connection(host("gone"))
    monkeypatch.setattr(gone, "call", Mock(side_effect=StackError("no route", "ssh gone true")))
    found, faults = catalog.entries(environment, [connection(host("web1", tmp_path)), gone])
    assert [(one.source, one.is_taken) for one in found] == [
        (f"web1:{daily}/stayed", False),
        (str(tmp_path / "usb"), False),
        (f"web1:{daily}/left", True),
        (str(environment.state / "backup/own"), False),
    ]
    assert [one.message for one in faults] == ["the backups on gone are not known: no route"]


@pytest.mark.parametrize(
    ("newer", "is_taken"),
    [
        ({"reason": archive.DAILY}, True),
        ({}, True),
        ({"reason": archive.AFTER_UP}, False),
        ({"reason": archive.BEFORE_RESTORE}, False),
        ({"reason": archive.DAILY, "only_data": "yes"}, False),
        ({"reason": archive.DAILY, "env": "blog"}, False),
    ],
)
def test_a_newer_one_of_a_host_is_taken_if_it_is_of_the_whole_stack(
    newer: dict[str, str], is_taken: bool
) -> None:
    found = [catalog.Entry("new", {"env": "shop", **newer}, 0, host("web1")), catalog.Entry("old", {}, 0)]
    assert catalog.newest(found, "shop") is found[0 if is_taken else 1]


@pytest.mark.parametrize(
    ("seconds", "said"), [(-50, "0 seconds"), (600, "10 minutes"), (90_000, "25 hours"), (9e6, "104 days")]
)
def test_the_age_is_in_words(seconds: float, said: str) -> None:
    assert catalog.age(time.time() - seconds - 0.01) == said


def test_a_directory_goes_to_its_host_or_to_a_new_one_in_its_place() -> None:
    shop: Any = SimpleNamespace(name="shop")
    live = [Folder(Mock(host=host(name)), "/data", shop) for name in ("web2", "new2", "new1")]
    then = ["web1", "web2", "web3", "web4"]
    assert [data_directories.place(one, "shop", then, live) for one in then] == [
        live[2],
        live[0],
        live[1],
        None,
    ]
    assert data_directories.place("web2", "blog", then, live) is None


def test_in_containers_the_data_directory_is_where_the_role_puts_it() -> None:
    assert f"__celery_app_data_dir: {container.DATA}\n" in text("roles/celery_app/tasks/contained.yml")


def test_advice_on_messages_can_be_followed() -> None:
    stack = Stack.from_data(document())
    names = (stack.app.queues[0], stack.app.dead_letters, "celery_delayed_3", "celery_delayed_12", "other")
    delayed, own, dead, other = missing_messages(stack, {f"{stack.app.vhost}/{name}": 2 for name in names})
    assert delayed.endswith("4 tasks with a countdown or a retry") and "let the workers empty" in own
    assert dead.endswith("./inv dead-letters") and other.endswith("/other")


def test_the_files_of_a_host_that_is_down_go_to_no_other_host(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    added = SimpleNamespace(host=host("added"), app=SimpleNamespace(name="shop"))
    monkeypatch.setattr(data_directories, "of", lambda *_: [added])
    backup = SimpleNamespace(manifest={"data": [{"host": "web1", "app": "shop"}], "app_hosts": ["web1"]})
    plan = data_directories.plan(None, SimpleNamespace(away=("web1",)), backup, tmp_path, bool)
    assert plan == data_directories.Plan(
        remarks=[
            "left out: the data directory of `shop` on web1, which cannot be reached; "
            "restore again when the host is back"
        ]
    )


def test_a_new_host_gets_the_files_of_the_host_that_is_gone_while_another_is_down(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    added = SimpleNamespace(host=host("added"), app=SimpleNamespace(name="shop"))
    monkeypatch.setattr(data_directories, "of", lambda *_: [added])
    monkeypatch.setattr(data_directories.host_folders, "run", Mock(side_effect=InterruptedError))
    saved = {"data": [{"host": "web2", "app": "shop", "file": ""}], "app_hosts": ["web1", "web2"]}
    backup = SimpleNamespace(manifest=saved, open=lambda _: io.BytesIO())
    with pytest.raises(InterruptedError):  # in place of the question to the hosts
        data_directories.plan(None, SimpleNamespace(away=("web1",)), backup, tmp_path, bool)
    assert [target for target, _ in data_directories.host_folders.run.call_args.args[1]] == [added]
