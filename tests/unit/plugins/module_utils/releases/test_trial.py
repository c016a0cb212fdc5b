"""A deployment watches the tasks of each new worker, and takes back a release whose tasks fail."""

from __future__ import annotations

import json
import socket
from collections import Counter, defaultdict
from types import SimpleNamespace

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.outcomes.verdict import QUIET
from ansible_collections.rabbitry.stack.plugins.module_utils.releases import trial
from ansible_collections.rabbitry.stack.plugins.module_utils.releases.error import DeploymentError
from ansible_collections.rabbitry.stack.plugins.module_utils.releases.history import History, Release
from ansible_collections.rabbitry.stack.plugins.module_utils.releases.trial import Trial
from ansible_collections.rabbitry.stack.plugins.module_utils.releases.worker_check import Task, Unanswered
from ansible_collections.rabbitry.stack.plugins.module_utils.stack.model_settings import SmokeTask

from tests.unit.shared.releases.rollout_machine import A, B, C, Machine

START = 1_800_000_000.0
FAILURE = {
    "task": "shop.work",
    "exception": "NameError",
    "release": "b",
    "message": "name 'x' is not defined",
}
FAILURE |= {"place": "shop.py:7 in work", "code": "x", "time": START, "id": "7c1e", "worker": "one@web1"}


class Stream:
    """Stands for the clock and for Redis: in each pause of a trial, the new pair ends `each` tasks."""

    def __init__(self, machine, monkeypatch):
        self.machine, self.now, self.each = machine, START, lambda: {}
        self.hashes, self.tasks, self.ends = defaultdict(Counter), {"shop.work"}, {}
        self.workers = defaultdict(dict)
        self.watched = ""
        clock = SimpleNamespace(time=lambda: self.now, monotonic=lambda: self.now, sleep=self.pause)
        monkeypatch.setattr(trial, "time", clock)

    def count(self, pair, ago=0, task="shop.work", exception="NameError", **measures):
        moment = int(self.now - ago)
        self.hashes["total"][f"{task}\tlast"] = moment
        for measure in ("runs", "runs<=0.1"):
            self.hashes["total"][f"{task}\t{measure}"] += measures.get("runs", 0)
        for seconds in (60, 86400):
            for measure, number in measures.items():
                counter = measure.replace("failed", f"failed:{exception}")
                field = f"{task}\t{pair.release}\t{pair.venv}\t{counter}"
                self.hashes[f"{seconds}:{moment // seconds * seconds}"][field] += number

    def pause(self, seconds):
        self.now += seconds
        if measures := self.each():
            pair = Release.linked(self.machine.home)
            running = measures.pop("running", [])
            self.count(pair, **measures)
            self.write(pair, self.watched, measures, running)

    def write(self, pair, name, measures, running):
        workers = self.workers[f"workers:{pair.release}:{pair.venv}"]
        runs = {"running": [], "latest": [], "first_failed": 0, "first_longest": 0}
        worker = workers.setdefault(
            name, {"started": self.now, "stopped": False, "tasks": {"shop.work": runs}}
        )
        worker["time"], runs = self.now, worker["tasks"]["shop.work"]
        runs["running"] = running
        for measure in measures.keys() & {"succeeded", "failed"}:
            runs[measure] = runs.get(measure, 0) + measures[measure]
            seconds = measures.get("ran", 0) / 1e6 / measures[measure]
            runs["latest"] += [(self.now, seconds, measure, "NameError" * (measure == "failed"))] * 3

    def node(self, service):
        self.watched = service.name
        return service.name

    def changes(self, old_release):
        return {"shop.rare": (0, []), "shop.work": (0, [])}

    def pairs(self, _, key):
        key = key.removeprefix("rabbitry:outcomes:")
        if key in self.workers:
            return {name: json.dumps(worker) for name, worker in self.workers[key].items()}
        stored = {"": json.dumps(FAILURE)} if key in ("failures", "retries") else self.hashes[key]
        return {name: str(value) for name, value in stored.items()}

    def call(self, *words):
        return "Traceback\nNameError"

    def begun(self, service):
        """Only an old worker has begun tasks at the time of the question."""
        return set() if service.name.partition(".")[0] in self.machine.starts() else self.tasks

    def run(self, task, patience):
        self.machine.hand.calls.append(f"start {task.name}")
        return self.ends.get(task.name, {})

    def deploy(self, pair=B, run="1", smoke_tasks=(), part="workers"):
        rollout = self.machine.rollout(run)
        self.trial = rollout.trial = Trial(self, smoke_tasks=smoke_tasks)
        rollout.put(pair, part)

    def refusal(self, *arguments, **options):
        with pytest.raises(DeploymentError) as caught:
            self.deploy(*arguments, **options)
        assert Release.linked(self.machine.home) == A
        return caught.value


@pytest.fixture
def stream(tmp_path, monkeypatch):
    return Stream(Machine.prepared(tmp_path, monkeypatch), monkeypatch)


def test_a_release_whose_tasks_fail_is_taken_back_after_the_first_worker(stream):
    stream.count(A, succeeded=980, failed=20, exception="OSError")
    stream.each = lambda: {"failed": 3}
    error = stream.refusal()
    assert str(error) == (
        "release b was rolled back and release a runs again: `shop.work` failed in 12 of 12 runs in `one`"
        f" on {socket.gethostname()} (before: 20 of 1,000) with NameError: name 'x' is not defined, at "
        "shop.py:7 in work"
    )
    assert error.log == ["Traceback", "NameError"] and "--despite-failures" in error.hint
    assert stream.machine.starts() == ["one", "one"]
    assert History(stream.machine.home).refused[B].failed.endswith("(before: 20 of 1,000) with NameError")


def test_each_worker_of_a_good_release_is_watched_until_enough_tasks_have_run(stream):
    stream.count(A, succeeded=980, failed=20, exception="OSError")
    stream.each = lambda: {"succeeded": 5}
    stream.deploy()
    assert stream.machine.starts() == ["one", "two"] and not stream.trial.notes
    assert {task: runs["ended"] for task, runs in stream.trial.judged.items()} == {
        "shop.work": 40,
        "shop.rare": 0,
    }


def test_a_release_that_fails_on_a_later_worker_only_is_taken_back(stream):
    stream.count(A, succeeded=1000)
    stream.each = lambda: {"failed" if stream.watched == "two" else "succeeded": 5}
    assert "failed in 20 of 20 runs in `two`" in str(stream.refusal())


def test_a_release_whose_tasks_do_not_end_is_taken_back(stream):
    stream.count(A, succeeded=1000, runs=1000, ran=50 * 10**6)
    stream.each = lambda: {"running": [(int(stream.now - START), 2)]}
    error = str(stream.refusal())
    assert (
        "`shop.work` did not finish within 15 s in 2 of 2 runs" in error and "(before: 50 ms a run)" in error
    )


@pytest.mark.parametrize(("usual", "bound", "is_kept"), [(8, 15, False), (200, 300, True)])
def test_without_a_success_only_tasks_that_are_known_to_be_long_may_go_on(stream, usual, bound, is_kept):
    measures = {"succeeded": 4, "runs": 4, f"runs<={bound}": 4, "ran": 4 * usual * 10**6}
    stream.hashes["total"].update({f"shop.work\t{name}": number for name, number in measures.items()})
    stream.each, stream.begun = lambda: {"running": [(int(stream.now - START), 2)]}, lambda _: {"shop.work"}
    if is_kept:
        stream.deploy()
        assert stream.now - START <= 20
    else:
        assert "in 2 of 2 runs (before: 8.0 s a run), and none has succeeded" in str(stream.refusal())


def test_a_slower_release_stays_with_both_times(stream):
    stream.count(A, succeeded=1000, runs=1000, ran=50 * 10**6)
    stream.each = lambda: {"succeeded": 5, "runs": 5, "ran": 2_500_000}
    stream.deploy()
    assert stream.trial.notes[0]["message"].endswith("a run takes 500 ms (before: 50 ms)")
    assert stream.trial.notes[0]["subject"] == "slower shop.work"


def test_an_outage_that_old_workers_meet_too_is_a_warning(stream):
    def each():
        stream.count(A, failed=5)
        stream.write(A, "other", {"failed": 5}, [])
        return {"failed": 5}

    stream.count(A, succeeded=1000)
    stream.each = each
    stream.deploy()
    assert "`shop.work` was not judged" in stream.trial.notes[0]["message"]


def test_beat_gets_the_release_only_after_the_verdict(stream):
    stream.count(A, succeeded=1000)
    stream.each = lambda: {"failed" if stream.watched == "two" else "succeeded": 5}
    stream.refusal(part="all")
    assert "beat" not in stream.machine.starts()
    stream.machine.hand.calls.clear()
    stream.each, stream.ends = lambda: {"succeeded": 5}, {"check": {"state": "SUCCESS"}}
    stream.deploy(C, "2", [SmokeTask("check")], "all")
    assert stream.machine.starts() == ["one", "two", "check", "beat"]


def test_flower_restarts_with_the_last_worker_and_is_rolled_back_with_it(stream):
    stream.machine.define("flower", ("stack-flower", ["/bin/celery", "-A", "shop", "flower"]))
    stream.machine.hand.calls.clear()
    stream.count(A, succeeded=1000)
    stream.each = lambda: {"failed" if stream.watched == "two" else "succeeded": 5}
    stream.refusal(part="all")
    assert stream.machine.starts().count("stack-flower") == 2 and "beat" not in stream.machine.starts()
    stream.machine.hand.calls.clear()
    stream.each, stream.ends = lambda: {"succeeded": 5}, {"check": {"state": "SUCCESS"}}
    stream.deploy(C, "2", [SmokeTask("check")], "all")
    assert stream.machine.starts() == ["one", "two", "stack-flower", "check", "beat"]


@pytest.mark.parametrize(
    ("ago", "runs", "tasks"), [(20, 1000, {"shop.work"}), (0, 2, {"shop.work"}), (0, 1000, {"shop.mail"})]
)
def test_nothing_is_awaited_where_no_task_flows_through_the_worker(stream, ago, runs, tasks):
    stream.count(A, ago, succeeded=runs)
    stream.tasks = tasks
    stream.deploy()
    assert stream.now == START


@pytest.mark.parametrize("worker", ["one", "one.temporary"])
@pytest.mark.parametrize("answer", [{"shop.work"}, None])
def test_a_worker_that_discards_the_waiting_tasks_at_once_is_seen(stream, worker, answer):
    stream.count(A, 20, succeeded=1000)
    if worker != "one":
        stream.machine.holds["one"] = [[Task("1", "shop.work", began=1.0)], []]
    stream.begun = lambda service: answer if service.name == worker else set()
    stream.each = lambda: {"failed": 20} if stream.now == START + 1 else {}
    assert f"failed in 20 of 20 runs in `{worker}`" in str(stream.refusal())


@pytest.mark.parametrize(("fate", "kinds"), [("succeeded", []), ("failed", ["in_doubt"])])
def test_the_late_runs_of_a_temporary_worker_count(stream, fate, kinds):
    def check(service, release):
        if service == "one":
            stream.write(B, "one.temporary", {fate: 20}, [])

    stream.count(A, 20, succeeded=1000)
    stream.machine.holds["one"], stream.machine.lacks = [[Task("1", "shop.work", began=1.0)], []], check
    stream.deploy()
    assert stream.trial.judged["shop.work"]["ended"] == 20
    assert [note["kind"] for note in stream.trial.notes] == kinds


def test_a_slow_stream_is_watched_longer_after_a_first_failure(stream):
    stream.count(A, 3600, succeeded=1000)
    stream.count(A, succeeded=10)
    stream.each = lambda: {"failed": 1} if (stream.now - START) % 6 == 0 else {}
    stream.refusal()
    assert stream.now - START == 18


def test_a_burst_that_is_over_is_awaited_only_briefly(stream):
    stream.count(A, 5, succeeded=1000)
    stream.deploy()
    assert stream.now - START == 2 * QUIET


def test_the_failures_of_an_earlier_try_do_not_count_against_the_same_release(stream):
    stream.count(B, 300, failed=500)
    stream.count(A, succeeded=1000)
    stream.each = lambda: {"succeeded": 5}
    stream.deploy()
    assert Release.linked(stream.machine.home) == B


def test_a_release_that_was_taken_back_does_not_make_failures_usual(stream):
    stream.each, stream.begun = lambda: {"failed": 5}, lambda _: {"shop.work"}
    assert "(it is new)" in str(stream.refusal())
    stream.machine.hand.calls.clear()
    assert "(it is new)" in str(stream.refusal(C, "2"))


def test_a_temporary_worker_is_judged_before_the_old_one_has_ended_its_long_task(stream):
    stream.count(A, succeeded=1000)
    stream.machine.holds["one"] = [[Task("7c1e", "shop.export", 1.0)], []]
    stream.each = lambda: {"failed": 3}
    stream.refusal()
    steps = stream.machine.steps()
    assert steps[:2] == ["start one.temporary", "give back one.temporary"]
    assert steps[-1] == "stop one.temporary" and "start one" not in steps, (
        "the old worker goes on undisturbed"
    )


def test_after_the_verdict_all_workers_of_the_bad_release_give_back_and_are_covered(stream):
    stream.count(A, succeeded=1000)

    def each():
        if stream.watched == "one":
            return {"succeeded": 5}
        stream.machine.hand.calls.clear()
        stream.machine.holds["two"] = [[Task("7c1e", "shop.export", 1.0)], []]
        return {"failed": 5}

    stream.each = each
    stream.refusal()
    steps = stream.machine.steps()
    assert steps[:2] == ["give back one", "give back two"]
    assert stream.machine.starts() == ["two.temporary", "one.temporary", "two", "one"]
    assert steps[-1] == "stop one.temporary" and not any(step.startswith("drain") for step in steps)


def test_a_worker_of_the_old_release_goes_on_after_the_verdict(stream):
    stream.count(A, succeeded=1000)
    stream.each = lambda: {"failed": 3}
    stream.refusal()
    steps = stream.machine.steps()
    assert steps[:3] == ["drain one", "start one", "give back one"] and "give back two" not in steps


def test_a_record_that_cannot_be_read_is_a_note(stream):
    def refuse(*_):
        raise Unanswered("ConnectionError: redis://:secret@db1 refuses")

    stream.pairs = refuse
    stream.deploy()
    (note,) = stream.trial.notes
    assert note["message"].endswith("redis://:***@db1 refuses") and Release.linked(stream.machine.home) == B


@pytest.mark.parametrize(
    ("end", "said"),
    [
        ({"state": "FAILURE", "error": "OSError: no"}, "failed: OSError: no"),
        ({"state": "STARTED"}, "took over 5 s"),
        (
            {"state": "PENDING", "queue": "b", "consumed": ["a"], "is_busy": True},
            "stays in queue b, from which no worker takes tasks",
        ),
        (
            {"state": "PENDING", "queue": "a", "consumed": ["a"], "is_busy": False},
            "did not start, although the workers of queue a are idle",
        ),
    ],
)
def test_smoke_tasks_must_succeed_after_the_last_worker(stream, end, said):
    stream.ends = {"first": {"state": "SUCCESS"}, "second": end}
    error = stream.refusal(
        smoke_tasks=[SmokeTask("first"), SmokeTask("second", timeout=5), SmokeTask("third")]
    )
    assert str(error).endswith(f"the smoke task `second` {said}")
    assert stream.machine.starts() == ["one", "two", "first", "second", "one", "two"]


def test_a_smoke_task_behind_other_tasks_is_a_warning(stream):
    stream.ends = {
        "first": {"state": "PENDING", "id": "7c1e", "queue": "a", "consumed": ["a"], "is_busy": True}
    }
    stream.deploy(smoke_tasks=[SmokeTask("first")])
    assert Release.linked(stream.machine.home) == B
    assert "`first` was not judged: it waits behind other tasks" in stream.trial.notes[-1]["message"]
