"""The module `release`: what `current` and `venv` lead to, for what is sent and for what is there already."""

from __future__ import annotations

import os
import shutil
from pathlib import Path
from types import SimpleNamespace
from typing import Any

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.facts.drift.differences import drift
from ansible_collections.rabbitry.stack.plugins.module_utils.records.ledger import Ledger
from ansible_collections.rabbitry.stack.plugins.module_utils.records.release_note import NOTE
from ansible_collections.rabbitry.stack.plugins.module_utils.releases import archive, repair
from ansible_collections.rabbitry.stack.plugins.module_utils.releases.error import (
    DeploymentError,
    ServersNeededError,
)
from ansible_collections.rabbitry.stack.plugins.module_utils.releases.import_check import Imported
from ansible_collections.rabbitry.stack.plugins.module_utils.releases.installing import install
from ansible_collections.rabbitry.stack.plugins.module_utils.services import deadlines

from tests.unit.shared.releases.install_home import Home, home

__all__ = ["home"]


def test_a_release_is_tried_once_and_switched_to_with_its_environment(home: Home) -> None:
    first = home.converge()
    assert first["changed"]
    assert home.leads("current") == f"releases/{first['digest']}"
    assert home.leads("venv") == "venvs/one"
    assert not home.converge()["changed"]
    assert len(home.asked) == 1


def test_a_release_that_fails_goes_and_leaves_what_is_there(home: Home) -> None:
    before = home.converge()["digest"]
    (home.root / "app/shop.py").write_text("x")
    home.fails = True
    with pytest.raises(DeploymentError):
        home.converge()
    assert home.leads("current") == f"releases/{before}"
    assert [path.name for path in (home.path / "releases").iterdir()] == [before]


def test_what_is_on_the_host_is_led_to_and_tried_every_time(home: Home) -> None:
    place = str(home.root / "app")
    first = home.converge(existing=place)
    assert first["changed"] and (first["path"], first["digest"]) == (place, "")
    assert home.leads("current") == place
    assert not home.converge(existing=place)["changed"]
    assert home.asked == [(place, f"{home.path}/venvs/one/bin/python")] * 2
    home.fails = True
    with pytest.raises(DeploymentError):
        home.converge(existing=place)
    assert (home.root / "app/shop.py").exists()


def test_an_environment_of_the_host_s_own_is_led_to_by_its_path(home: Home) -> None:
    own = str(home.root / "own")
    assert home.converge(venv=own)["changed"]
    assert home.leads("venv") == own
    assert home.asked[0][1] == f"{own}/bin/python"
    assert not home.converge(venv=own)["changed"]


def test_coming_back_from_the_host_s_own_is_a_change(home: Home) -> None:
    home.converge()
    home.converge(existing=str(home.root / "app"), venv=str(home.root / "own"))
    back = home.converge()
    assert back["changed"]
    assert (home.leads("current"), home.leads("venv")) == (f"releases/{back['digest']}", "venvs/one")


def test_check_mode_only_tells(home: Home) -> None:
    answer = home.converge(check=True, existing=str(home.root / "app"))
    assert answer["changed"]
    assert answer["diff"]["after"] == f"current: {home.root}/app\nvenv: venvs/one\n"
    assert not (home.path / "current").exists()


def test_a_release_in_an_environment_of_the_host_s_own_stays_when_a_command_fails(home: Home) -> None:
    own = str(home.root / "own")
    release = home.converge(venv=own)["digest"]
    with pytest.raises(DeploymentError):
        home.converge(venv=own, commands=["/no/such/command"])
    assert (home.path / "releases" / release).is_dir() and home.leads("current") == f"releases/{release}"


def test_commands_of_a_directory_of_the_host_s_own_run_before_it_is_led_to(home: Home) -> None:
    place = home.root / "app"
    home.converge(existing=str(place), switch=False, commands=["touch ran"])
    assert (place / "ran").exists() and not (home.path / "current").exists()
    (place / "ran").unlink()
    home.converge(existing=str(place))
    assert not home.converge(existing=str(place), switch=False, commands=["touch ran"])["changed"]
    assert not (place / "ran").exists()


def tree(path: Path) -> dict[str, object]:
    """The contents, targets and modes of a release's files."""
    found = (one for one in path.rglob("*") if one.name != NOTE)
    return {
        str(one.relative_to(path)): one.readlink()
        if one.is_symlink()
        else (one.is_file() and one.read_bytes(), one.stat().st_mode)
        for one in found
    }


def drifts(home: Home) -> list[str]:
    entries = Ledger("celery_app", home.root / "ledger").entries
    return [why for entry in entries if entry["kind"] == "release" and (why := drift(entry))]


def edit_unseen(path: Path) -> None:
    """Change a file, and keep its size and its time."""
    path.write_text("rate = 2")
    os.utime(path, (archive.EPOCH, archive.EPOCH))


@pytest.fixture
def shop(home: Home, outdated: set[str], monkeypatch: pytest.MonkeyPatch) -> Path:
    """The release in use of an application that has an account of its own, and one service."""
    for module in (install, install.release_files):
        monkeypatch.setattr(module, "account", lambda _: {"user": os.getuid() or 1, "group": os.getgid()})
    (home.root / "app/billing").mkdir()
    (home.root / "app/billing/rates.py").write_text("rate = 1")
    (home.root / "app/start").write_text("#!/bin/sh")
    (home.root / "app/start").chmod(0o755)
    (home.root / "app/latest").symlink_to("billing/rates.py")
    ledger = Ledger("celery_worker", home.root / "ledger")
    ledger.record("service", "stack-worker-a", watch=[f"{home.path}/current"])
    ledger.record("service", "redis-server", watch=["/etc/redis"])
    ledger.save()
    home.converge()
    # A service without the link runs in a release that was deleted.
    assert outdated == {"stack-worker-a"}
    outdated.clear()
    return (home.path / "current").resolve()


@pytest.fixture(autouse=True)
def outdated(monkeypatch: pytest.MonkeyPatch) -> set[str]:
    """The services that were made due for a restart."""
    names: set[str] = set()
    monkeypatch.setattr(repair.started_with, "forget", names.add)
    return names


@pytest.mark.parametrize("has_records", [True, False], ids=["today", "1.0.0"])
@pytest.mark.parametrize(
    ("change", "named", "kept"),
    [
        (lambda shop: (shop / "shop.py").write_text("# at night"), "shop.py` has been modified", "shop.py"),
        (
            lambda shop: edit_unseen(shop / "billing/rates.py"),
            "rates.py` has been modified",
            "billing/rates.py",
        ),
        (lambda shop: (shop / "celery.py").touch(), "celery.py` was added", "celery.py"),
        (lambda shop: shutil.copytree(shop / "billing", shop / "old"), "old` was added", "old/rates.py"),
        (lambda shop: shutil.rmtree(shop / "billing"), "billing` is missing", ""),
        (lambda shop: (shop / "start").chmod(0o644), "start` has been modified", "start"),
        (
            lambda shop: (shop / "latest").unlink() or (shop / "latest").mkdir(),
            "latest` has been modified",
            "latest",
        ),
        (
            lambda shop: shutil.rmtree(shop / "billing") or (shop / "billing").touch(),
            "billing` ",
            "billing",
        ),
    ],
)
def test_a_change_by_hand_is_named_copied_and_undone(
    home: Home, shop: Path, outdated: set[str], change: Any, named: str, kept: str, has_records: bool
) -> None:
    before = tree(shop)
    change(shop)
    changed = tree(shop)
    if has_records:
        assert [named in why for why in drifts(home)] == [True]
    else:
        shutil.rmtree(home.path / "repair")
    predicted = home.converge(check=True)
    assert predicted["changed"] and named in predicted["diff"]["before"] and tree(shop) == changed
    answer = home.converge()
    assert answer["changed"] and named in answer["notes"][0]["message"]
    assert tree(shop) == before and drifts(home) == [] and outdated == {"stack-worker-a"}
    copies = list(home.path.glob("repair/replaced/*"))
    assert [tree(copy)[kept] for copy in copies] == ([changed[kept]] if kept else [])
    assert not home.converge()["changed"]


def test_a_release_without_records_gets_them_and_is_not_touched(
    home: Home, shop: Path, outdated: set[str]
) -> None:
    shutil.rmtree(home.path / "repair")
    (shop / "__pycache__").mkdir(mode=0o700)
    before = shop.stat().st_ctime_ns
    assert not home.converge(check=True)["changed"] and not (home.path / "repair").exists()
    assert not home.converge()["changed"]
    assert shop.stat().st_ctime_ns == before and not outdated
    (shop / "shop.py").unlink()
    assert drifts(home) == [f"`{home.path}/current/shop.py` is missing"]


def test_the_release_in_use_is_repaired_although_the_source_has_another(home: Home, shop: Path) -> None:
    (shop / "shop.py").write_text("# at night")
    (home.root / "app/new.py").touch()
    assert "shop.py` has been modified" in home.converge(switch=False)["notes"][0]["message"]
    assert (shop / "shop.py").read_text() == ""


@pytest.mark.parametrize("has_records", [True, False], ids=["today", "1.0.0"])
def test_the_link_to_an_sqlite_file_is_a_part_of_the_release(
    home: Home, shop: Path, monkeypatch: pytest.MonkeyPatch, has_records: bool
) -> None:
    monkeypatch.setattr(install, "import_check", lambda *_: Imported(databases=["var/db.sqlite3"]))
    (home.root / "app/new.py").touch()
    data = str(home.root / "data")
    home.converge(data=data)
    if not has_records:
        shutil.rmtree(home.path / "repair")
    assert not home.converge(data=data)["changed"] and drifts(home) == []
    shutil.rmtree(home.path / "current/var")
    home.converge(data=data)
    assert (home.path / "current/var/db.sqlite3").readlink() == Path(data, "var-db.sqlite3")


def test_an_application_that_can_write_to_its_release_keeps_its_files(home: Home) -> None:
    (home.root / "app/state.json").write_text("{}")
    home.converge()
    for name in ("state.json", "upload.png", "shop.py"):
        (home.path / "current" / name).write_text("written")
    home.converge()
    texts = [(home.path / "current" / name).read_text() for name in ("state.json", "upload.png", "shop.py")]
    assert texts == ["written", "written", ""]


def test_records_go_with_their_release(home: Home) -> None:
    for number in range(4):
        (home.root / "app/shop.py").write_text(f"# {number}")
        home.converge(keep=2)
    kept = {f"release-{path.name}" for path in home.path.glob("releases/*")}
    assert {path.name for path in home.path.glob("repair/*")} == {*kept, "contents"}
    assert len(kept) == len([*home.path.glob("repair/contents/*")]) == 2


def test_a_lower_number_to_keep_arrives_without_a_new_release(home: Home) -> None:
    for number in range(4):
        (home.root / "app/shop.py").write_text(f"# {number}")
        home.converge(keep=4)
    assert not home.converge(keep=4)["changed"]
    assert home.converge(True, keep=2)["diff"]["before"].count("release: ") == 2
    assert len([*home.path.glob("releases/*")]) == 4
    assert home.converge(keep=2)["changed"] and len([*home.path.glob("releases/*")]) == 2
    assert not home.converge(keep=2)["changed"]


def test_records_are_closed_again_after_a_chmod_of_the_home(home: Home) -> None:
    home.converge()
    records = [home.path / "repair", *home.path.glob("repair/**/*")]
    for path in records:
        path.chmod(0o777)
    home.converge()
    assert [path for path in records if path.stat().st_mode & 0o077] == []


def test_an_import_that_needs_the_servers_leaves_no_release(home: Home, monkeypatch) -> None:
    def waits(*_: object) -> Imported:
        raise ServersNeededError

    monkeypatch.setattr(install, "import_check", waits)
    assert home.converge(before_servers=True)["needs_servers"]
    assert not list((home.path / "releases").iterdir()) and not (home.path / "current").is_symlink()


@pytest.mark.parametrize(
    ("backend", "is_used"), [("django-db", False), ("shop.Results", False), ("rpc://", True)]
)
def test_no_release_is_used_while_its_own_backend_is_replaced(
    home: Home, monkeypatch, backend, is_used
) -> None:
    report = {"added": {"result_backend": {"celery": backend, "ours": "redis://"}}}
    monkeypatch.setattr(install, "import_check", lambda *_: Imported(report=report))
    assert home.converge(keeps_backend=True)["report"] == report
    assert (home.path / "current").is_symlink() is is_used


def test_deadlines_follow_the_measured_import(home: Home, monkeypatch) -> None:
    assert deadlines.for_release(60, home.path / "current") == 60
    monkeypatch.setattr(install, "import_check", lambda *_: Imported(seconds=20))
    home.converge()
    found = [
        deadlines.for_release(usual, home.path / "current", count)
        for usual, count in ((60, 1), (60, 5), (600, 1))
    ]
    assert found == [120, 300, 600]


@pytest.mark.parametrize(
    ("first", "task", "stopped"),
    [
        ("sample", "sample.tick", ["stack-beat"]),
        ("jobs", "jobs.collect", ["stack-beat"]),
        ("renamed", "shop.sell", []),
        ("shop", "shop.removed", []),
    ],
)
def test_beat_stops_early_only_before_another_application_comes(home, monkeypatch, first, task, stopped):
    names, tasks = [], iter([task, "shop.sell", "shop.sell"])
    monkeypatch.setattr(install, "import_check", lambda *_: Imported(report={"tasks": {next(tasks): {}}}))
    control = SimpleNamespace(stop=lambda services: names.extend(one.name for one in services))
    monkeypatch.setattr(install.supervisor, "control", lambda _: control)
    home.converge(module=first)
    services = Ledger("celery_beat", home.root / "ledger")
    for name, folder in (("stack-beat", home.path), ("stack-flower", home.path), ("stack-beat-b", "/b")):
        definition = {"name": name, "command": ["/bin/celery"], "user": "celery"}
        services.record(
            "service", name, watch=[f"{folder}/current"], supervisor="systemd", definition=definition
        )
    services.save()
    for text in ("# one", "# two"):
        (home.root / "app/shop.py").write_text(text)
        home.converge()
    assert names == stopped
