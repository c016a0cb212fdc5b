"""Watches the tasks of a new release for a short time, and compares their outcomes with the old release's."""

from __future__ import annotations

import socket
import time
from collections.abc import Collection, Iterator, Mapping, Sequence
from contextlib import contextmanager
from dataclasses import replace
from typing import TypedDict

from ..host.layout import TEMPORARY
from ..in_application.worker import SmokeEnd
from ..messages.durations import brief
from ..messages.masking import masked
from ..messages.phrases import some_names
from ..outcomes import proof, record, workers
from ..outcomes.baseline import RECENT, Baseline
from ..outcomes.counts import Counts, Row, by_task, rows_of
from ..outcomes.verdict import OVERDUE, WRITTEN, Look, Verdict, Worse, wanted_runs
from ..outcomes.workers import FOREIGN, Runs, Worker
from ..services.description import Service
from ..services.readiness import ServiceFault
from ..stack.model_settings import SmokeTask
from .history import Release
from .worker_check import Remote, Unanswered

# A task flows if a run has ended within so many seconds.
FLOWING = 15.0
POLL = 0.5
# Seconds for which a smoke task may wait for its start, and after another one has waited in vain.
PATIENCE, SHORT_PATIENCE = 30.0, 3.0
LINES = 15
HINT = "./inv tasks --failed   # `./inv deploy --despite-failures` deploys it anyway"
HINT_OVERDUE = "./inv deploy --despite-failures   # deploys it anyway, if the task is meant to take so long"


class Judged(TypedDict):
    """How many runs of one task were seen while a new release was watched: `ended`, `failed` and still
    `running`. `overdue` counts the running ones that take too long, unless the task `is_excused`,
    because it hangs with the old release too.
    `change` grows with what the release has changed of the task, and `required` are its parameters.
    """

    ended: int
    failed: int
    running: int
    overdue: int
    is_excused: bool
    change: int
    required: list[str]


class TasksFail(Exception):
    """Raised when the new release's tasks fail, so that it must be rolled back. `fault` is the full report
    for the user; `reason`, for the history, has no text that comes from the application.
    """

    def __init__(self, reason: str, fault: ServiceFault) -> None:
        super().__init__(reason)
        self.fault = fault


class Trial:
    """Judges a new release during a deployment: compares its tasks' outcomes with the old release's, and runs
    the `smoke_tasks`. `compares` is whether workers record outcomes; if these cannot be read, `notes` gets a
    warning.
    """

    def __init__(self, remote: Remote, compares: bool = True, smoke_tasks: Sequence[SmokeTask] = ()) -> None:
        self.remote, self.compares, self.smoke_tasks = remote, compares, smoke_tasks
        self.notes: list[dict[str, str]] = []
        self.judged: dict[str, Judged] = {}
        """Each task of the release, with its runs on the workers of this host."""
        self.old = self.new = Release("", "")
        self.usual: dict[str, Counts] = {}
        self.totals: dict[str, record.Total] = {}
        self._old_workers: list[Worker] = []
        self.rates: dict[str, float] = {}
        self.began = 0.0
        self._temporary: tuple[Service, Verdict, float] | None = None

    def begin(self, old: Release, new: Release, refused: Collection[Release] = ()) -> None:
        """Read the earlier task outcomes to compare with, before the first worker of the `new` release
        replaces one of the `old`. Outcomes of the `refused` releases, which were rolled back, are left out.
        """
        self.old, self.new, self.began = old, new, time.time()
        with self._reading():
            if not self.compares:
                return
            earlier = self._rows()
            others = [row for row in earlier if Release(row.release, row.venv) not in (new, *refused)]
            # A rare task may not have run under the old release yet.
            self.usual = by_task(others) | _counts_of_release(old, earlier)
            self.totals = {total.task: total for total in record.totals(self.remote)}

    def expect(self, service: Service) -> None:
        """Before a worker is replaced, record which tasks it has run lately and how many a second, to know
        how many runs to expect of its successor.
        """
        self.rates = {}
        with self._reading():
            if not self.compares:
                return
            now = time.time()
            recent = by_task(rows_of(record.buckets(self.remote, record.MINUTE, now, 2)))
            flowing = {total.task for total in record.totals(self.remote) if total.last > now - FLOWING}
            if flowing and (begun := self.remote.begun(service)) is not None:
                flowing &= begun
            seconds = record.MINUTE + now % record.MINUTE
            alive = [
                worker
                for worker in (*self._workers(self.old), *self._workers(self.new))
                if worker.is_alive(now)
            ]
            for task in _own(flowing):
                sharing = sum(task in worker.tasks for worker in alive) or 1
                counts = recent.get(task, Counts())
                self.rates[task] = (counts.ended + counts.retried) / seconds / sharing

    def watch(self, service: Service) -> None:
        """Watch a new worker's tasks for a short time, and raise TasksFail if they fail more often than
        before. Returns at once when no tasks are expected, and the worker has found none waiting.
        """
        with self._reading():
            if not self.compares:
                return
            begun = self.remote.begun(service)
            wanted = wanted_runs(self.rates, _own(begun or ()))
            verdict = Verdict(self._baselines(), wanted, sum(self.rates.values()))
            node, began = self.remote.node(service), time.monotonic()
            while True:
                look = self._read_look(node, time.monotonic() - began)
                if worse := verdict.judge(look):
                    raise self._error_for(service, worse, verdict, look)
                # If the worker does not answer, only its first record shows whether it has found tasks.
                is_over = verdict.is_over and (begun is not None or look.seconds >= WRITTEN)
                if is_over and not self._awaits_success(service, look.new, verdict.hang_too, look.seconds):
                    break
                time.sleep(POLL)
            if service.name.endswith(TEMPORARY):
                self._temporary = service, verdict, began
            else:
                self._note(service, verdict, look)

    def count_temporary_worker(self) -> None:
        """Count all runs of the watched temporary worker, before its end. Late failures only raise a doubt,
        since no old worker can show any more whether they came from an outage.
        """
        with self._reading():
            if self._temporary:
                (service, verdict, began), self._temporary = self._temporary, None
                verdict.judge(look := self._read_look(self.remote.node(service), time.monotonic() - began))
                self._note(service, verdict, look)

    def _awaits_success(
        self, service: Service, tasks: Mapping[str, Runs], excused: Collection[str], waited: float
    ) -> bool:
        """Whether a first success is worth further waiting; raises TasksFail if the `tasks` hang."""
        found = proof.judge(tasks, self.totals, excused, self._old_workers)
        if found and found.result == proof.REFUTED:
            message = f"{found.reason} {_where(service)}"
            raise TasksFail(message, ServiceFault(message, HINT_OVERDUE, (), service=service.name))
        return bool(found and found.is_open and waited < proof.PATIENCE)

    def _baselines(self) -> dict[str, Baseline]:
        old = self._old_workers = self._workers(self.old)
        return {
            task: Baseline(usual, self.totals.get(task), workers.runs_of(task, old))
            for task, usual in self.usual.items()
        }

    def _workers(self, pair: Release) -> list[Worker]:
        return workers.read(self.remote, pair.release, pair.venv)

    def _read_look(self, node: str, seconds: float) -> Look:
        now, old, new = time.time(), self._workers(self.old), self._workers(self.new)
        # A process that was killed has not said so, but another one has its name now.
        starts = {
            worker.name: worker.started for worker in sorted([*old, *new], key=lambda worker: worker.started)
        }
        starts[node] = max(starts.get(node, 0), self.began)

        def is_alive(worker: Worker) -> bool:
            return worker.is_alive(now) and worker.started >= starts[worker.name]

        return Look(
            seconds,
            next((worker.own_tasks for worker in new if worker.name == node and is_alive(worker)), {}),
            [worker.own_tasks for worker in new if worker.name != node and is_alive(worker)],
            [worker.own_tasks for worker in old if is_alive(worker)],
            [worker.own_tasks for worker in old if not is_alive(worker) and worker.time > now - RECENT],
            _counts_of_release(self.old, self._rows(2)),
        )

    def _note(self, service: Service, verdict: Verdict, look: Look) -> None:
        """Add a new worker's task counts from the last reading (`look`) to `judged`, and add a warning to
        `notes` for each thing that `verdict` found odd but not clearly worse, such as a slower task.
        """
        changes = self.remote.changes(self.old.release)
        for task in {*changes, *look.own}:
            change, required = changes.get(task, (0, []))
            unseen = Judged(
                ended=0, failed=0, running=0, overdue=0, is_excused=False, change=change, required=required
            )
            runs, baseline = look.own.get(task, Runs()), verdict.baseline(task)
            judged = self.judged.setdefault(task, unseen)
            judged["ended"] += runs.ended
            judged["failed"] += runs.failed
            judged["running"] += runs.running_for(0)
            judged["is_excused"] |= task in verdict.hang_too
            judged["overdue"] += 0 if task in verdict.hang_too else baseline.overdue(runs)[1].bad
        where = _where(service)
        for task, (before, now) in verdict.slowdowns(look).items():
            message = f"`{task}` is slower {where}: a run takes {brief(now)} (before: {brief(before)})"
            self.notes.append({"message": message, "hint": "./inv tasks", "subject": f"slower {task}"})
        if verdict.outages:
            message = f"{some_names(sorted(verdict.outages))} was not judged {where}: "
            message += "it fails or hangs, but it does so with the old release too"
            subject = f"outages {sorted(verdict.outages)}"
            self.notes.append({"message": message, "hint": "./inv tasks --failed", "subject": subject})
        for doubt in verdict.doubts[:1]:
            message = f"{_sentence(doubt, service, verdict, look)}: too few for a verdict"
            self.notes.append({"message": message, "hint": "./inv tasks --failed", "kind": "in_doubt"})

    def run_smoke_tasks(self, service: Service) -> None:
        """Send the inventory's smoke tasks one after another; raises TasksFail for the first that fails.

        One that waits behind other tasks is a warning, unless those tasks hang.
        """
        patience = PATIENCE
        for task in self.smoke_tasks:
            name = f"the smoke task `{task.name}`"
            try:
                end = self.remote.run(task, patience)
            except (Unanswered, TimeoutError) as error:
                end = {"state": "FAILURE", "error": masked(f"it could not be sent: {error}", ())}
            if end["state"] == "SUCCESS":
                if task.name in self.judged:
                    self.judged[task.name]["ended"] += 1
                continue
            if end["state"] == "PENDING" and (why := self._why_waiting(service, end)):
                note = {"message": f"{name} was not judged: {why}", "kind": "smoke_task_waits"}
                self.notes.append({**note, "hint": f"./inv tasks {end['id']}   # shows its outcome"})
                patience = SHORT_PATIENCE
                continue
            queue = end.get("queue")
            idle = f"did not start, although the workers of queue {queue} are idle"
            left = f"stays in queue {queue}, from which no worker takes tasks"
            what = {
                "PENDING": idle if queue in end.get("consumed", ()) else left,
                "STARTED": f"took over {task.timeout} s",
            }.get(end["state"], f"failed: {end.get('error') or end['state']}")
            lines = end.get("traceback", "").splitlines()[-LINES:]
            raise TasksFail(
                f"{name} did not succeed",
                ServiceFault(f"{name} {what}", HINT, tuple(lines), service=service.name),
            )

    def _why_waiting(self, service: Service, end: SmokeEnd) -> str:
        """What excuses a smoke task that has not begun, or ""; raises TasksFail if the tasks ahead hang."""
        queue, consumed, is_busy = end["queue"], end["consumed"], end["is_busy"]
        excused, began = [task for task, runs in self.judged.items() if runs["is_excused"]], time.monotonic()
        with self._reading():
            while True:
                alive = [one for one in self._workers(self.new) if one.is_alive(time.time())]
                tasks = workers.together(one.own_tasks for one in alive if queue in (one.queues or ()))
                is_busy = is_busy or any(runs.running for runs in tasks.values())
                if not self._awaits_success(service, tasks, excused, time.monotonic() - began):
                    break
                time.sleep(POLL)
            consumed = consumed + [name for one in alive for name in one.queues or ()]
        if is_busy and (queue in consumed or not consumed):
            return f"it waits behind other tasks in queue {queue}"
        return "" if consumed else f"it is still waiting in queue {queue}, for an unknown reason"

    def _rows(self, days: int = record.KEPT[record.DAY]) -> list[Row]:
        """The counts of the application's tasks, in which a refused message has failed, as in `Runs`."""
        rows = rows_of(record.buckets(self.remote, record.DAY, time.time(), days))
        own = (row for row in rows if not row.task.startswith(FOREIGN))
        return [replace(row, counts=row.counts.with_discarded_as_failed(also_expired=False)) for row in own]

    def _error_for(self, service: Service, worse: Sequence[Worse], verdict: Verdict, look: Look) -> TasksFail:
        task, message = worse[0].tasks[0], _sentence(worse[0], service, verdict, look)
        others = sorted({name for rise in worse for name in rise.tasks} - {*worse[0].tasks})
        also = f"; also worse: {some_names(others)}" if others else ""
        if worse[0].kind == OVERDUE:
            return TasksFail(message, ServiceFault(message + also, HINT_OVERDUE, (), service=service.name))
        runs = (look.own if worse[0].is_own else look.new)[task]
        kind = record.FAILURES if runs.failed >= runs.retried else record.RETRIES
        now = _counts_of_release(self.new, self._rows()).get(task, Counts())
        found = [one for one in record.failures(self.remote, kind) if one.task == task]
        found = [one for one in found if one.release == self.new.release]
        reason, lines = message, []
        if failure := max(found, key=lambda one: now.exceptions.get(one.exception, 0), default=None):
            reason += f" with {failure.exception}"
            message += f" with {failure.summary}" + (failure.place and f", at {failure.place}")
            lines = record.traceback_of(self.remote, failure, kind).splitlines()[-LINES:]
        return TasksFail(reason, ServiceFault(message + also, HINT, tuple(lines), service=service.name))

    @contextmanager
    def _reading(self) -> Iterator[None]:
        """Run a block that reads task outcomes; if that fails, warn and stop judging the release by them."""
        try:
            yield
        except (Unanswered, TimeoutError) as error:
            self.compares = False
            why = masked(str(error) or "no answer", ())
            message = (
                f"the outcomes of the new release's tasks could not be read on {socket.gethostname()}: {why}"
            )
            self.notes.append({"message": message, "hint": "./inv tasks --failed"})


def _sentence(worse: Worse, service: Service, verdict: Verdict, look: Look) -> str:
    """A sentence on how the tasks in `worse` do worse under the new release, with their counts now (from the
    reading `look`) and before (from `verdict`); `service` is the watched worker.
    """
    tasks = look.own if worse.is_own else look.new
    where, names = _where(service) if worse.is_own else "on the new workers", some_names(worse.tasks)
    if worse.kind == OVERDUE:
        baseline, runs = verdict.baseline(worse.tasks[0]), tasks[worse.tasks[0]]
        message = f"{names} did not finish within {baseline.trial_limit(runs):.0f} s in {worse.now.bad:,} of"
        usual = brief(baseline.usual.mean_run or 0)
        return f"{message} {worse.now.runs:,} runs {where} (before: {usual} a run)"
    failed = sum(tasks[task].failed for task in worse.tasks)
    if (retried := sum(tasks[task].retried for task in worse.tasks)) > failed:
        return f"{names} was retried {retried:,} times {where}"
    before = sum((verdict.baseline(task).usual for task in worse.tasks), Counts())
    past = f"before: {before.failed:,} of {before.ended:,}" if before.ended else "it is new"
    return f"{names} failed in {failed:,} of {worse.now.runs:,} runs {where} ({past})"


def _where(service: Service) -> str:
    return f"in `{service.name}` on {socket.gethostname()}"


def _own(tasks: Collection[str]) -> list[str]:
    return [task for task in tasks if not task.startswith(FOREIGN)]


def _counts_of_release(pair: Release, rows: Sequence[Row]) -> dict[str, Counts]:
    return by_task(row for row in rows if Release(row.release, row.venv) == pair)
