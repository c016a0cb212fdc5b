"""The last step of `up` and other commands: run a task on every queue, or name the faulty service."""

from __future__ import annotations

import contextlib
import time
from collections import Counter
from collections.abc import Callable
from dataclasses import dataclass, field

from ansible_collections.rabbitry.stack.plugins.module_utils.messages.phrases import shortened, some_names
from ansible_collections.rabbitry.stack.plugins.module_utils.outcomes.proof import NOT_PROVEN, REFUTED

from rabbitry import report, terminal_text
from rabbitry.errors import Fault, StackError
from rabbitry.hosts import services
from rabbitry.messages import redis_session
from rabbitry.report import Progress
from rabbitry.servers import app_serializer, broker_effect, reach
from rabbitry.servers.check_result import Broken, Unreachable
from rabbitry.servers.clients import Clients
from rabbitry.servers.failure_cause import explain, no_answer, services_of
from rabbitry.servers.http import Refused
from rabbitry.servers.wait import Deadline, until
from rabbitry.smoke.busy import PAUSE, Activity, Backlog, is_empty_and_shared
from rabbitry.smoke.own_tasks import OwnTasks
from rabbitry.smoke.probe_tasks import ProbeTasks, SentTask, UnknownToWorker
from rabbitry.stack import secrets
from rabbitry.stack.environment import Environment
from rabbitry.stack.model import Stack

DEADLINE = 60.0
# Seconds after which a result is reported as slow; an idle machine needs about 0.1.
SLOW = 5.0
# Test tasks for a queue from which other workers take them too.
MOST_TRIES = 100
HANGS = "./inv tasks   # if the task may take so long, list it under `ignore` in `stack_alerts`"


@dataclass
class Answers:
    """The `seconds` after which each test task came back, and the `backlogs` behind which the others wait."""

    seconds: list[float] = field(default_factory=list)
    backlogs: list[Backlog] = field(default_factory=list)


@dataclass
class Result:
    """What a command has shown of the workers; they are proven unless there are `doubts`."""

    doubts: list[str] = field(default_factory=list)
    has_succeeded: bool | None = False
    """Whether a task of the application itself has succeeded; None if tasks end, and no record says how."""
    failures: list[str] = field(default_factory=list)
    """What became of the tasks of each application whose new workers have run some without any success."""

    @property
    def reason(self) -> str:
        return terminal_text.one_line("; ".join(shortened(dict.fromkeys(self.doubts), 2)))

    def print_if_unproven(self, *more: str) -> bool:
        """Print the command's last line, with `more` sentences, unless the workers are proven."""
        if self.doubts:
            said = "; ".join([f"not proven: {self.reason}", *more, "check later: ./inv status"])
            report.line("\n" + report.paint(said, "yellow"))
        return bool(self.doubts)


def prove(
    environment: Environment,
    stack: Stack,
    progress: Progress,
    *,
    trusts_long_tasks: bool = True,
    is_excused: Callable[[str], bool] = lambda _: False,
) -> Result:
    """Send a test task to each queue, and judge new and busy workers by the application's own tasks too.

    Raises StackError with the last log lines of the faulty service. A backlog is a warning. So are policies
    and bindings that lose or double tasks: they may be another administrator's.
    """
    warnings, result, proofs = list[Fault](), Result(), list[Answers]()
    try:
        with (
            progress.step("Test tasks") as phase,
            reach.opened(environment, stack) as there,
            app_serializer.opened(environment, there.stack),
        ):
            stack, passwords = there.stack, secrets.read(environment)
            try:
                for part in stack.per_app():
                    clients = Clients(part, passwords, there.addresses)
                    proofs.append(prove_queues(clients, DEADLINE, trusts_long_tasks))
                    _judge_own_tasks(clients, proofs[-1].backlogs, progress.seconds, is_excused, result)
            except Broken as broken:
                lines = services.last_lines(environment, stack, broken.service) if broken.service else ()
                raise StackError(broken.cause, broken.hint, lines) from broken
            finally:
                warnings += broker_effect.faults(stack, passwords, there.addresses)
            seconds = [each for proof in proofs for each in proof.seconds]
            backlogs = [backlog for proof in proofs for backlog in proof.backlogs]
            phase.is_unproven = bool(result.doubts)
            carried = len(seconds) + (0 if result.doubts else len(backlogs))
            queues = {(app.name, queue) for app in stack.apps for queue in app.queues}
            taken = {(part.app.name, queue) for part in stack.per_app() for queue in served(part)}
            phase.remark = f"{carried} of {len(taken)} queues carried a task"
            if unserved := sorted({queue for _, queue in queues - taken}):
                phase.remark += f"; no worker takes {some_names(unserved, 2)}"
            if all(app.servers_only for app in stack.apps):
                phase.remark = "none sent, since there are no workers; the broker accepts the login"
            if max(seconds, default=0.0) > SLOW:
                phase.remark += f"; slow: the last result came after {max(seconds):.0f} s"
            if backlogs:
                backlogs.sort(key=lambda backlog: (backlog.is_moving, -backlog.ready))
                reasons = "; ".join(shortened(map(str, backlogs), 2))
                warnings.append(Fault(f"a test task is waiting behind other tasks: {reasons}", "./inv tasks"))
    finally:
        report.warnings(warnings)
    return result


def _judge_own_tasks(
    clients: Clients,
    backlogs: list[Backlog],
    seconds: float,
    is_excused: Callable[[str], bool],
    result: Result,
) -> None:
    """Add to `result` what the tasks of the last `seconds` show. Raises Broken if they hang."""
    earlier = result.has_succeeded
    result.has_succeeded = earlier or (None if any(backlog.is_moving for backlog in backlogs) else False)
    if not (clients.stack.app.task_outcomes and clients.stack.app.workers):
        result.doubts += [f"no outcomes are recorded, and {backlog}" for backlog in backlogs]
        return
    try:
        with redis_session.opened(clients) as redis:
            tasks = OwnTasks(
                redis, seconds, lambda task: is_excused(task) or clients.stack.alerts.ignores(task)
            )
            proofs = tasks.proofs(backlogs)
    except (StackError, Broken) as error:
        result.doubts.append(f"task outcomes could not be read: {error}")
        return
    for refuted in (one for one in proofs if one.result == REFUTED):
        raise Broken(refuted.reason, hint=HANGS)
    result.doubts += [one.reason for one in proofs if one.result == NOT_PROVEN]
    result.has_succeeded = earlier or tasks.has_succeeded
    result.failures += tasks.failures(clients.stack.alerts.ignores)


# Seconds for which a broker may refuse the login before that counts as an error.
REFUSAL_TIMEOUT = 5.0


def prove_queues(clients: Clients, deadline: float, trusts_long_tasks: bool = True) -> Answers:
    """Send a task to every queue with a worker, and wait for its result or for a sign of busy workers.

    Broker and workers have `deadline` seconds to start. The first result then has another `deadline` seconds,
    and so has each further one after the last, so that slow workers do not fail. Raises Broken.
    """
    _wait_for_consumers(clients, Deadline(deadline))
    with contextlib.suppress(OSError, Refused):
        clients.check_alarms()
    probe_tasks, sending = ProbeTasks(clients), Deadline(deadline)
    sent = [_send(probe_tasks, queue, sending) for queue in served(clients.stack)]
    proof, activity = Answers(), Activity(clients, trusts_long_tasks=trusts_long_tasks)
    collect(probe_tasks, sent, Deadline(deadline), activity, proof)
    return proof


def served(stack: Stack) -> list[str]:
    """Return the application's queues that have a worker; `up` warns about the others elsewhere."""
    return [queue for queue in stack.app.queues if services_of(stack, queue)]


def _wait_for_consumers(clients: Clients, overall: Deadline) -> None:
    """Return when every queue has a consumer; Broken at the deadline.

    A broker that does not answer may still be starting. One that refuses the login for REFUSAL_TIMEOUT
    seconds will not accept it later, so that is raised at once.
    """
    unconsumed = served(clients.stack)
    last_error: Broken | None = None
    refused = Deadline(REFUSAL_TIMEOUT, overall)

    def all_have_consumers() -> bool:
        nonlocal last_error
        try:
            if not clients.stack.has_amqp:
                # A busy worker may have no connection to Redis, so only the tasks tell who consumes.
                return bool(clients.queues().ping())
            connection = clients.amqp()
            with contextlib.closing(connection):
                # A queue that has had a consumer is not checked again.
                while (
                    unconsumed
                    and connection.channel().queue_declare(unconsumed[0], passive=True).method.consumer_count
                ):
                    unconsumed.pop(0)
            last_error = None
        except Exception as error:
            last_error = explain(error, clients.stack)
        if last_error is None or isinstance(last_error, Unreachable):
            refused.restart()
        elif refused.passed:
            raise last_error
        return not unconsumed

    if until(all_have_consumers, overall, first=0.02, most=0.25) is None:
        if last_error is not None:
            raise last_error
        raise no_answer(clients, unconsumed[0], overall.seconds)


def _send(probe_tasks: ProbeTasks, queue: str, deadline: Deadline) -> SentTask:
    """Send a task; if the broker is too busy to answer, try again until the deadline."""
    while True:
        try:
            return probe_tasks.send("add", 2, 3, queue=queue)
        except Unreachable:
            if deadline.passed:
                raise


def collect(
    probe_tasks: ProbeTasks, sent: list[SentTask], deadline: Deadline, activity: Activity, proof: Answers
) -> None:
    """Wait for the `sent` additions of 2 and 3, and note in `proof` what becomes of each.

    Raises Broken for a result that is wrong, or missing without a backlog. Each result restarts the deadline.
    """
    waiting, tries, started = list(sent), Counter[str](), time.monotonic()
    # A repeated task stands for one that another worker may have discarded. The first may still answer.
    repeated, pause = list[SentTask](), Deadline(PAUSE)

    def news() -> SentTask | list[Backlog]:
        queues = sorted({task.queue for task in waiting})
        # Redis on a busy machine may not answer in time. If it never does, the deadline's error names it.
        with contextlib.suppress(Unreachable):
            awaited = (task for task in (*waiting, *repeated) if task.queue in queues)
            if finished := next(filter(probe_tasks.peek, awaited), None):
                return finished
        if pause.passed:
            with contextlib.suppress(Exception):  # `no_answer` names a server's fault
                for queue in (one for one in queues if is_empty_and_shared(probe_tasks.clients, one)):
                    repeated.append(probe_tasks.send("add", 2, 3, queue=queue))
            pause.restart()
        return activity.backlogs(queues)

    while waiting:
        found = until(news, deadline)
        if found is None:
            late = waiting[0]
            raise activity.overdue.get(late.queue) or no_answer(probe_tasks.clients, late.queue, late.age)
        if isinstance(found, list):
            proof.backlogs += found
            waiting = [task for task in waiting if task.queue not in {backlog.queue for backlog in found}]
            continue
        if found in repeated:
            repeated.remove(found)
            waiting.remove(next(task for task in waiting if task.queue == found.queue))
        else:
            waiting.remove(found)
        try:
            answer = probe_tasks.answer(found)
        except UnknownToWorker:
            # While a hand-built stack moves, its workers share the queue. The next task may reach ours.
            tries[found.queue] += 1
            if deadline.passed or tries[found.queue] >= MOST_TRIES:
                raise
            waiting.append(_send(probe_tasks, found.queue, deadline))
            continue
        if answer != 5:
            raise Broken(f"a task on queue {found.queue} added 2 and 3 and returned {answer!r}")
        proof.seconds.append(time.monotonic() - started)
        deadline.restart()
