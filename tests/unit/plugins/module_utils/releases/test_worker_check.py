"""What a worker's answer means: which sentence, and whether it holds tasks that must not be torn from it."""

from __future__ import annotations

import sys
from collections.abc import Callable, Iterator
from pathlib import Path
from types import SimpleNamespace
from typing import Any
from unittest.mock import Mock

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.releases import worker_check
from ansible_collections.rabbitry.stack.plugins.module_utils.releases.handover import temporary_of
from ansible_collections.rabbitry.stack.plugins.module_utils.releases.worker_check import (
    Application,
    Lack,
    Remote,
    Task,
)
from ansible_collections.rabbitry.stack.plugins.module_utils.services.description import Service

WORKER = Service.from_vars(
    {"name": "w", "command": ["/bin/celery", "worker", "-n", "w@%h", "-Q", "a,b"], "user": "celery"}
)


def test_a_worker_is_known_by_its_command() -> None:
    beat = Service.from_vars({"name": "b", "command": ["/bin/celery", "beat"], "user": "celery"})
    assert worker_check.is_worker(WORKER) and not worker_check.is_worker(beat)
    assert worker_check.option_value(WORKER, "-n") == "w@%h" and worker_check.option_value(WORKER, "-A") == ""


# Plays a worker's answers, and notes what it is told; the real one is asked in tests/flow/test_deploy.py.
SHOP = """
from celery import Celery
import celery.app.control as control
print("noise of the application")
app = Celery("shop", broker="memory://")
@app.task(name="shop.sell", time_limit=600)
def sell(): pass
ANSWERS = {answers}
def answered(name):
    def answer(self):
        value = ANSWERS[name].pop(0) if len(ANSWERS[name]) > 1 else ANSWERS[name][0]
        return None if value is None else {{self.destination[0]: value}}
    return answer
for name in ANSWERS:
    setattr(control.Inspect, name, answered(name))
def note(text):
    with open("told", "a") as file:
        print(text, file=file)
control.Control.cancel_consumer = lambda self, queue, **_: note(f"cancel {{queue}}")
control.Control.shutdown = lambda self, destination: note(f"shutdown {{destination[0].split('@')[0]}}")
"""
QUEUES = [{"name": "a"}, {"name": "b"}]
SELLING = {"id": "1", "name": "shop.sell", "time_start": 5.0}
# Each answer of a list is given once, the last one from then on.
HEALTHY: dict[str, Any] = {
    "active_queues": [QUEUES],
    "registered": [["rabbitry.probe.add", "shop.sell [rate_limit=1/s]"]],
    "stats": [{"total": {"shop.sell": 1}}],
    "reserved": [[]],
    "active": [[]],
}


@pytest.fixture
def remote(tmp_path: Path) -> Iterator[Callable[..., Remote]]:
    """Makes the Remote of a release whose worker gives the healthy answers, or other ones."""
    (tmp_path / "current").mkdir()
    (tmp_path / "venv").symlink_to(sys.prefix)
    made = Remote(Application("shop", "", ""), tmp_path)

    def answering(**answers: Any) -> Remote:
        (tmp_path / "current/shop.py").write_text(SHOP.format(answers=repr(HEALTHY | answers)))
        return made

    yield answering
    made.end()


@pytest.mark.parametrize(
    ("changed", "found"),
    [
        ({}, None),
        ({"active_queues": [[{"name": "a"}, {"name": "bcast.1", "alias": "b"}]]}, None),
        ({"active_queues": [None]}, "does not answer within 1 s"),
        (
            {"active_queues": [[{"name": "a"}, {"name": "c"}]]},
            "does not consume from queue b within 1 s: it consumes from c",
        ),
        ({"stats": [{"total": {}}], "reserved": [[SELLING]]}, "has started no task within 1 s: 3 wait"),
        (
            {"registered": [["shop.buy"]]},
            "has registered different tasks from those in its release: `shop.sell` is missing and "
            "`shop.buy` is not in the release",
        ),
    ],
)
def test_the_program_judges_a_workers_answers(
    remote: Callable[..., Remote], changed: dict[str, Any], found: str | None
) -> None:
    said = remote(**changed).check(WORKER, 0.2)
    assert (said and said.after(1)) == found


def test_a_refused_task_counts_as_begun(remote):
    stats = {"total": {"shop.sell": 1}, "rabbitry_refused": ["shop.gone"]}
    assert remote(stats=[stats]).begun(WORKER) == {"shop.sell", "shop.gone"}


def test_an_application_that_cannot_be_imported_is_said(
    remote: Callable[..., Remote], tmp_path: Path
) -> None:
    asking = remote()
    (tmp_path / "current/shop.py").write_text("raise SystemExit('Oops: no')")
    assert asking.check(WORKER, 1) == Lack("could not be asked", "Oops: no")


def test_a_worker_tells_its_tasks_with_their_limits(remote: Callable[..., Remote]) -> None:
    waiting = {"id": "2", "name": "shop.gone", "time_start": None}
    asking = remote(reserved=[[waiting], None], active=[[SELLING]])
    assert asking.tasks(WORKER) == [Task("2", "shop.gone"), Task("1", "shop.sell", 5.0, 600)]
    assert asking.tasks(WORKER) is None


@pytest.mark.parametrize("is_interrupted", [True, False])
def test_after_an_interruption_the_program_ends_the_old_worker_and_then_the_temporary_one(
    remote: Callable[..., Remote], tmp_path: Path, is_interrupted: bool
) -> None:
    asking = remote(active_queues=[QUEUES, [], [], [], QUEUES, QUEUES, []], active=[[SELLING], []])
    asking.stands_in(temporary_of(WORKER), WORKER)
    asking.cancel(WORKER)
    if is_interrupted:
        # As the kernel does for a process that was killed.
        asking._process.stdin.close()
        asking._process.wait(30)
        asking._process.stdin = None
    asking.end()
    alone = ["shutdown w", "cancel a", "cancel b", "shutdown w.temporary"] * is_interrupted
    assert (tmp_path / "current/told").read_text().splitlines() == ["cancel a", "cancel b", *alone]


@pytest.mark.parametrize(("edit", "change"), [(("", ""), 0), (("noise", "sound"), 1), (("pass", "1"), 2)])
def test_a_release_tells_what_it_has_changed_of_each_task(remote, tmp_path: Path, edit, change) -> None:
    asking, new = remote(), tmp_path / "current/shop.py"
    new.write_text(new.read_text().replace("600)\ndef sell(", "600, bind=True)\ndef sell(self, item, n=1"))
    (tmp_path / "old").mkdir()
    (tmp_path / "old/shop.py").write_text(new.read_text().replace(*edit))
    assert asking.changes("old") == {"shop.sell": [change, ["item"]]}


@pytest.mark.parametrize(
    ("limit", "expected"), [(600.0, [Task("1", "shop.sell", 5.0, 600.0)]), (TimeoutError(), None)]
)
def test_a_recorded_task_whose_limit_is_unknown_is_not_one_without_a_limit(monkeypatch, limit, expected):
    run = SimpleNamespace(id="1", task="shop.sell", start=5.0, worker="w@web1")
    monkeypatch.setattr(worker_check.unfinished, "read", lambda *_: SimpleNamespace(running=[run]))
    monkeypatch.setattr(Remote, "_call", Mock(side_effect=["w@web1", limit]))
    assert Remote(Application("shop", "", ""), Path()).recorded(WORKER) == expected
