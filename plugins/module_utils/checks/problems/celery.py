"""Problems of the processes of Celery's workers, and of the application's other programs."""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import replace

from ...explanation import denied_write
from ...in_application.fact_types import OverdueTask
from ...messages.durations import age
from ...stack.model import COMPOSE, Stack, Worker
from ..evidence import Evidence
from ..finding import Finding
from ..limits import AT_ONCE, STALLED, START_TIME, TASK_MARGIN
from .service import (
    STOPPED,
    UNKNOWN,
    down,
    error_lines,
    failure_finding,
    hang_finding,
    seconds_since_start,
    service_of,
)

LOG_LINES = 3


def workers(stack: Stack, evidence: Evidence) -> list[Worker]:
    """The workers that belong on a host."""
    return [worker for worker in stack.app.workers if worker.host == evidence.host]


def is_settled(worker: Worker, evidence: Evidence) -> bool:
    """Whether a worker has run for long enough that it must answer."""
    return (
        evidence.runs(worker.service) and evidence.time - evidence.services[worker.service].since > START_TIME
    )


def worker_down(stack: Stack, evidence: Evidence) -> list[Finding]:
    """A worker's process is not up."""
    services = [worker.service for worker in workers(stack, evidence)]
    found = (down(evidence, name) for name in services)
    return [finding for finding in found if finding]


def program_down(stack: Stack, evidence: Evidence) -> list[Finding]:
    """Another program of the application's release is not up, such as its web server."""
    services = [program.service for program in stack.app.programs if program.host == evidence.host]
    found = (failure_finding(evidence, name) for name in services)
    return [_with_way_out(finding, evidence) for finding in found if finding]


def _with_way_out(finding: Finding, evidence: Evidence) -> Finding:
    """Give the finding of a program that ends after each start a command, since a restart does not help."""
    name, state = finding.service, evidence.service(finding.service)
    has_given_up = state.state == "failed" and state.restarts
    if not (evidence.crashes(name) or state.state == "crashing" or has_given_up):
        return finding
    command = denied_write.hint("\n".join(evidence.log(name))) or f"./inv logs {name}"
    has_no_error = evidence.log(name) and not error_lines(evidence, name)
    if has_no_error and state.reason in ("", "exit status 0"):
        command += "   # a command that is meant to exit belongs in `stack_app_release_commands`"
    return replace(finding, command=command, why="it exits by itself after every start")


def worker_frozen(stack: Stack, evidence: Evidence) -> list[Finding]:
    """A worker's process is stopped, by a signal or by a debugger."""
    return [
        found for worker in workers(stack, evidence) if (found := _frozen_process(worker.service, evidence))
    ]


def _frozen_process(service: str, evidence: Evidence) -> Finding | None:
    """The finding for a process of the worker `service` that a signal has stopped, or None. Child processes
    are seen only in the evidence of `doctor`.
    """
    state = evidence.service(service)
    for process in evidence.processes:
        owned = service_of(process) == service or process.pid == state.pid
        if process.state in STOPPED and owned:
            pid, lines = process.pid, (process.command,)
            break
    else:
        if not state.frozen:
            return None
        pid, lines = state.pid, ("",)
    wrong = f"process {pid} of `{service}` was suspended by a signal"
    return Finding(wrong, lines, service=service, patience=STALLED, stalled=True)


def task_stuck(stack: Stack, evidence: Evidence) -> list[Finding]:
    """A task runs far beyond its own time limit, because its worker's pool does not end it."""
    found = []
    for worker in workers(stack, evidence):
        stuck = [task for task in evidence.app.overdue if _is_stuck(stack, worker, task, evidence)]
        if not stuck:
            continue
        longest = max(stuck, key=lambda task: task.running)
        wrong = (
            f"the task `{longest.task}` has run for {age(longest.running)} in `{worker.service}`, "
            f"far beyond its time limit of {longest.limit:g} s"
        )
        lines = tuple(f"{task.task}[{task.id}] for {age(task.running)}" for task in stuck[:LOG_LINES])
        command = (
            f"./inv restart {worker.service}   # then give this worker `pool: prefork` in `stack_workers`"
        )
        found.append(Finding(wrong, lines, service=worker.service, command=command))
    return found


def _is_stuck(stack: Stack, worker: Worker, task: OverdueTask, evidence: Evidence) -> bool:
    """Whether a running task is this worker's, and has exceeded its time limit both twofold and by
    a minute.
    """
    name, _, hostname = task.node.partition("@")
    is_alone = sum(declared.name == name for declared in stack.app.workers) == 1
    is_here = name == worker.name and (is_alone or hostname == evidence.app.hostname)
    return is_here and task.running > task.limit + max(task.limit, TASK_MARGIN)


def no_answer(stack: Stack, evidence: Evidence) -> list[Finding]:
    """A worker runs and does nothing: it hangs, ends none of its tasks, or does not answer."""
    found = (
        _hangs(worker, evidence)
        or _ends_no_task(stack, worker, evidence)
        or _unanswered_ping(stack, worker, evidence)
        for worker in workers(stack, evidence)
    )
    return [finding for finding in found if finding]


def _hangs(worker: Worker, evidence: Evidence) -> Finding | None:
    found = hang_finding(evidence, worker.service)
    return replace(found, stalled=True) if found else None


def _ends_no_task(stack: Stack, worker: Worker, evidence: Evidence) -> Finding | None:
    name = worker.service
    for queue in worker.queues if evidence.runs(name) else ():
        idle = evidence.status.queue_history.idle.get(stack.app.vhost, {}).get(queue, 0.0)
        if idle > stack.app.longest_task + TASK_MARGIN:
            wrong = (
                f"`{name}` holds tasks of the queue `{queue}`, and none has finished for {idle / 60:.0f} min"
            )
            command = f"./inv restart {name}   # if a task may take that long, raise `stack_longest_task`"
            return Finding(wrong, service=name, command=command, patience=AT_ONCE, stalled=True)
    return None


def _unanswered_ping(stack: Stack, worker: Worker, evidence: Evidence) -> Finding | None:
    """The finding for a running worker that does not answer Celery's remote control; None if it answers or
    cannot be expected to.
    """
    app = evidence.app
    control = app.conf.worker_enable_remote_control
    if app.nodes is None or (control is False and evidence.has_deployed_settings):
        return None
    node = f"{worker.name}@{app.hostname}"
    answers = node in app.nodes or _answers_by_another_name(stack, worker, app.nodes)
    if answers or not is_settled(worker, evidence) or _is_solo(worker, evidence):
        return None
    others = ", ".join(sorted(app.nodes)) or "nobody"
    return Finding(
        f"`{worker.service}` is running, but its Celery node `{node}` does not answer",
        (f"answered: {others}", f"worker_enable_remote_control: {control}"),
        service=worker.service,
        why="its remote control was turned off on the host" if control is False else UNKNOWN,
        stalled=evidence.has_deployed_settings,
        is_symptom=control is not False,
    )


def redis_reconnect_stall(stack: Stack, evidence: Evidence) -> list[Finding]:
    """A worker has lost its connection to Redis, its broker, and does not answer although Redis is back."""
    if stack.has_amqp or seconds_since_start(evidence) <= START_TIME:
        return []
    return [
        Finding(
            f"`{worker.service}` has lost its connection to Redis, and has not recovered",
            (lost,),
            service=worker.service,
            command=f"./inv restart {worker.service}   # then upgrade Celery and kombu",
        )
        for worker in workers(stack, evidence)
        if (lost := evidence.last_line(worker.service, "Connection to broker lost"))
        and (silence := _unanswered_ping(stack, worker, evidence))
        and silence.stalled
    ]


def _answers_by_another_name(stack: Stack, worker: Worker, nodes: Iterable[str]) -> bool:
    """Whether a worker answers under another host name: as many Celery nodes with its name before the `@`
    answer as the stack declares.

    A node keeps the host name of its start, and a laptop's name can change with its network.
    """
    answered = sum(node.partition("@")[0] == worker.name for node in nodes)
    return stack.runs_on != COMPOSE and answered >= sum(
        declared.name == worker.name for declared in stack.app.workers
    )


def _is_solo(worker: Worker, evidence: Evidence) -> bool:
    """Whether a worker has the pool `solo`, so that it cannot answer while it runs a task."""
    commands = [process.command for process in evidence.processes if service_of(process) == worker.service]
    return any("-P solo" in command or "--pool=solo" in command for command in commands)
