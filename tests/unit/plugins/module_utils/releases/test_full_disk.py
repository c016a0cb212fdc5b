"""On a full disk a switch goes back, a rollback goes on, and `status` tells what the processes run."""

from __future__ import annotations

import errno
from pathlib import Path

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.host import files
from ansible_collections.rabbitry.stack.plugins.module_utils.records import current_run, ledger, seal
from ansible_collections.rabbitry.stack.plugins.module_utils.releases import history
from ansible_collections.rabbitry.stack.plugins.module_utils.releases.error import DeploymentError
from ansible_collections.rabbitry.stack.plugins.module_utils.releases.history import History, Release
from ansible_collections.rabbitry.stack.plugins.plugin_utils.preflight.disk_and_memory import MIB, judge_space

from rabbitry.hosts.releases import ReleaseHistory
from tests.unit.shared.evidence.quick import JUDGE
from tests.unit.shared.evidence.typed import status_evidence
from tests.unit.shared.releases.history_home import Home


@pytest.fixture
def fill(monkeypatch):
    """Lets each further writing of a file fail whose name ends so."""
    write = files.write

    def begin(ending: str = "") -> None:
        def failing(path: Path, *arguments) -> None:
            if path.name.endswith(ending):
                raise OSError(errno.ENOSPC, "No space left on device")
            write(path, *arguments)

        monkeypatch.setattr(files, "write", failing)

    return begin


@pytest.mark.parametrize("file", ["history.json", "celery_app.json"])
def test_a_switch_that_cannot_be_recorded_goes_back(tmp_path: Path, fill, file: str) -> None:
    home = Home(tmp_path)
    home.told("A")
    home.build(new := home.pair("B/w"))
    fill(file)
    with pytest.raises(DeploymentError, match=r"cannot switch to release B.*No space left"):
        history.put(History(home.path), new, home.ledger, "deploy")
    assert [Release.linked(home.path)] == [use.pair for use in History(home.path).uses] == [home.pair("A")]
    recorded = ledger.Ledger("celery_app", home.ledger.root).find("link", f"{home.path}/current")
    assert recorded["target"] == "releases/A"


def test_a_rollback_needs_no_space(tmp_path: Path, fill) -> None:
    home, who = Home(tmp_path), {"verb": "rollback"}
    home.told("A", "B")
    root = home.ledger.root
    seal.seal("prod", "digest", root)
    current_run.begin({"verb": "deploy"}, root, whole=False)
    fill()
    current_run.begin(who, root, whole=False)
    with seal.resealed_afterwards(root):
        history.put(History(home.path), home.pair("A"), home.ledger, "rollback")
    current_run.leave(who, root)
    assert Release.linked(home.path) == home.pair("A") and seal.current(root)
    with pytest.raises(OSError, match="No space"):
        current_run.begin({"verb": "up"}, root)


@pytest.mark.parametrize(("free", "release", "is_refused"), [(0, 0, True), (9, 0, False), (9, 8, True)])
def test_a_host_that_is_set_up_needs_space_for_this_run(free: int, release: int, is_refused: bool) -> None:
    disks = [{"path": "/opt/rabbitry", "device": 1, "free": free * MIB}]
    faults = judge_space(disks, ["workers"], "/opt/rabbitry", 0, False, "web1", releases=release * MIB)
    assert bool([*faults]) == is_refused


@pytest.mark.parametrize(("release", "at_work", "count"), [("a", 0, 1), ("a", 1, 0), ("b", 0, 0), ("", 0, 0)])
def test_a_process_in_another_release_than_the_linked_one(release: str, at_work: int, count: int) -> None:
    state = {"running": True, "state": "running", "release": release * 16, "linked": "b" * 16}
    status = {"services": {JUDGE.stack.app.services[0]: state}, "run": {"at_work": at_work}}
    found = JUDGE.every(status_evidence({"host": "localhost", "time": 0, **status}))
    assert (
        sum("runs release aaaaaaaa, and its next start would run bbbbbbbb" in one.wrong for one in found)
        == count
    )


def test_a_hosts_release_is_that_of_its_processes(tmp_path: Path) -> None:
    answer = Home(tmp_path).told("A", "B").as_dict()
    for running, shown in (([], "B"), (["A"], "A"), (["A", "B"], "AB"), (["X"], "X")):
        uses = ReleaseHistory.read({**answer, "running": running}).running
        assert "".join(use.release for use in uses) == shown
