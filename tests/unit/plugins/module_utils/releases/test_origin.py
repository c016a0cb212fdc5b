"""A host records each release's origin, and gives its commit to the release's processes."""

from __future__ import annotations

import json
import subprocess
import sys

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.records.ledger import Ledger
from ansible_collections.rabbitry.stack.plugins.module_utils.releases import history
from ansible_collections.rabbitry.stack.plugins.module_utils.releases.error import DeploymentError
from ansible_collections.rabbitry.stack.plugins.module_utils.releases.history import History, Release
from ansible_collections.rabbitry.stack.plugins.module_utils.releases.shell_environment import VARIABLES

from tests.support.repository import ROOT
from tests.unit.shared.releases.install_home import Home, home

__all__ = ["home"]


def ship(home: Home, commit: str, code: str = "", user: str = "ann", **more: object) -> dict:
    (home.root / "app/shop.py").write_text(code)
    return home.converge(origin={"commit": commit, "user": user, "checksum": f"of {code}"}, **more)


def recorded(home: Home) -> list[tuple[str, str]]:
    return [(use.origin["commit"], use.origin["user"]) for use in History(home.path).uses]


def variables(home: Home) -> set[str]:
    """RABBITRY_COMMIT as a service gets it, and as a command does."""
    show = ["printenv", "RABBITRY_COMMIT"]
    ways = (
        [sys.executable, str(ROOT / "roles/service/files/launch"), "--", *show],
        ["sh", "-c", VARIABLES + " ".join(show)],
    )
    return {subprocess.check_output(way, cwd=home.path / "current", text=True).strip() for way in ways}


def test_a_commit_with_the_same_files_is_recorded_once_and_touches_nothing_that_services_watch(
    home: Home,
) -> None:
    ship(home, "one")
    watched = [home.path / "current", home.path / "venv"]
    times = [(path.stat().st_ctime_ns, path.lstat().st_ctime_ns) for path in watched]
    assert not ship(home, "one", user="bob")["changed"]
    assert ship(home, "two", check=True)["changed"] and recorded(home) == [("one", "ann")]
    assert ship(home, "two", user="bob")["changed"] and not ship(home, "two")["changed"]
    assert recorded(home) == [("two", "ann")] and variables(home) == {"two"} and len(home.asked) == 1
    assert times == [(path.stat().st_ctime_ns, path.lstat().st_ctime_ns) for path in watched]


def test_a_rollback_brings_the_earlier_commit_back(home: Home, monkeypatch: pytest.MonkeyPatch) -> None:
    first = ship(home, "one")
    ship(home, "two", "new")
    assert variables(home) == {"two"}
    monkeypatch.setattr(history.current_run, "last", lambda: {"user": "bob"})
    ledger = Ledger("celery_app", home.root / "ledger")
    history.put(History(home.path), Release(first["digest"], "one"), ledger, "rollback")
    assert not ship(home, "three", "new")["changed"]
    assert recorded(home) == [("one", "ann"), ("two", "ann"), ("one", "bob")] and variables(home) == {"one"}
    assert history.in_use(str(home.path))["refused"] == ["of new"]


def test_a_release_that_fails_leaves_no_origin(home: Home) -> None:
    first = ship(home, "one")
    home.fails = True
    with pytest.raises(DeploymentError):
        ship(home, "two", "new")
    assert {path.stem for path in (home.path / "origins").iterdir()} == {first["digest"]}


def test_this_version_and_earlier_ones_read_each_others_history(home: Home) -> None:
    ship(home, "one")
    path = home.path / history.FILE
    document = json.loads(path.read_text())
    assert document["uses"][0].keys() == {"release", "venv", "since", "by", "run", "failed"}
    path.write_text(json.dumps({"schema": 1, "uses": document["uses"]}))
    ship(home, "two", "new")
    assert recorded(home) == [("", ""), ("two", "ann")]
