"""A folder of somebody else is named if it keeps a service from its files, and only then."""

from __future__ import annotations

import os
import pwd
import tempfile
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.facts.drift.ownership import Ownership
from ansible_collections.rabbitry.stack.plugins.module_utils.host.accounts import acting_as
from ansible_collections.rabbitry.stack.plugins.module_utils.records.ledger import Ledger

pytestmark = pytest.mark.root("only root can try a folder as another account")


@pytest.fixture
def top():
    with tempfile.TemporaryDirectory() as folder:
        (Path(folder) / "opt/app/current").mkdir(parents=True)
        for path in (Path(folder), *Path(folder).rglob("*")):
            path.chmod(0o755)
        yield Path(folder).resolve()


def closed(top, **definition):
    ledger = Ledger("celery_worker", top / "ledger")
    ledger.record("directory", f"{top}/opt/app", mode="0755", user="root", group="root")
    ledger.record(
        "service",
        "worker",
        definition={"user": "nobody", "working_dir": f"{top}/opt/app/current", **definition},
    )
    return [one["name"] for one in Ownership([ledger]).closed_folders()]


def test_the_outermost_closed_folder_is_named(top):
    assert closed(top) == []
    for folder in (top / "opt", top):
        folder.chmod(0o750)
        assert closed(top) == [str(folder)]


def test_a_folder_behind_a_link_counts(top):
    (top / "link").symlink_to("opt/app")
    (top / "opt").chmod(0o700)
    assert closed(top, working_dir=f"{top}/link") == [f"{top}/opt"]


def test_a_folder_that_the_service_can_pass_or_that_is_ours_is_not_named(top):
    (top / "opt").chmod(0o750)
    assert closed(top, unit_options={"Service": [f"BindPaths={top}/opt/app"]}) == []
    os.chown(top / "opt", 0, pwd.getpwnam("nobody").pw_gid)
    assert closed(top) == []
    (top / "opt/app").chmod(0o700)
    assert closed(top) == []


def test_a_bound_folder_hides_no_other_closed_folder(top):
    (top / "opt").chmod(0o750)
    assert closed(top, unit_options={"Service": ['BindPaths="/home/redis data"']}) == [f"{top}/opt"]


@pytest.mark.parametrize("line", ["BindReadOnlyPaths=-/a {}", 'BindPaths="/b c" /srv/app:{}:rbind'])
def test_every_form_of_a_bind_mount_counts(top, line):
    (top / "opt").chmod(0o750)
    assert closed(top, unit_options={"Service": [line.format(top / "opt/app")]}) == []


def test_a_thread_tries_a_folder_and_leaves_roots_rights_to_the_others(top):
    (top / "opt").chmod(0o750)
    with ThreadPoolExecutor() as pool:
        assert pool.submit(closed, top).result() == [f"{top}/opt"]
        with pytest.raises(RuntimeError, match="must start a process"):
            pool.submit(acting_as(pwd.getpwnam("nobody").pw_uid).__enter__).result()
