"""Troubles of Celery's workers: their processes, answers and queues, and tasks that they lost."""

from __future__ import annotations

import json
import re
from collections.abc import Iterable, Mapping, Sequence
from typing import Any

from rabbitry.doctor.check import Evidence, Trouble
from rabbitry.doctor.checks.service import STOPPED, down, service_of
from rabbitry.stack.model import COMPOSE, Stack, Worker

# Seconds that a worker may need from its start until it answers.
START_TIME = 20
# The name of the application in a stack without `stack_apps`.
DEFAULT_APP = "app"
# Beginnings of the names of internal queues, for tasks with a countdown and for Rabbitry's own tasks.
INTERNAL_QUEUES = ("celery_delayed_", "rabbitry.")


def workers(stack: Stack, evidence: Evidence) -> list[Worker]:
    """The workers that belong on a host."""
    return [worker for worker in stack.app.workers if worker.host == evidence.host]


def settled(worker: Worker, evidence: Evidence) -> bool:
    """Whether a worker has run for long enough that it must answer."""
    return (
        evidence.runs(worker.service)
        and evidence.time - evidence.services[worker.service]["since"] > START_TIME
    )


def worker_down(stack: Stack, evidence: Evidence) -> Trouble | None:
    """A worker's process is not up."""
    for worker in workers(stack, evidence):
        state = evidence.services.get(worker.service, {})
        # A worker that is stopping first ends its tasks, which is no trouble.
        if evidence.fails(worker.service) and state["state"] != "stopping":
            lines = [line.strip() for line in evidence.log(worker.service) if line.strip()][-3:]
            return down(evidence, worker.service, *lines, name=f"`{worker.service}`")
    return None


def program_down(stack: Stack, evidence: Evidence) -> Trouble | None:
    """Another program of the application's release is not up, such as its web server."""
    for program in stack.app.programs:
        if program.host == evidence.host and evidence.fails(program.service):
            lines = [line.strip() for line in evidence.log(program.service) if line.strip()][-3:]
            return down(evidence, program.service, *lines, name=f"`{program.service}`")
    return None


def worker_frozen(stack: Stack, evidence: Evidence) -> Trouble | None:
    """A worker's process is stopped, by a signal or by a debugger."""
    for worker in workers(stack, evidence):
        state = evidence.services.get(worker.service, {})
        for process in evidence.processes:
            owned = service_of(process) == worker.service or process["pid"] == state.get("pid")
            if process["state"] in STOPPED and owned:
                return Trouble(
                    f"process {process['pid']} of `{worker.service}` is stopped (state {process['state']})",
                    (process["command"],),
                )
    return None


def no_answer(stack: Stack, evidence: Evidence) -> Trouble | None:
    """A worker runs and does not answer Celery's remote control commands."""
    app = evidence.answers("app")
    if "nodes" not in app:
        return None
    for worker in workers(stack, evidence):
        node = f"{worker.name}@{app['hostname']}"
        answers = node in app["nodes"] or _answers_by_another_name(stack, worker, app["nodes"])
        if settled(worker, evidence) and not answers and not _is_solo(worker, evidence):
            others = ", ".join(sorted(app["nodes"])) or "nobody"
            control = app.get("conf", {}).get("worker_enable_remote_control")
            return Trouble(
                f"`{worker.service}` runs, and its node `{node}` does not answer",
                (f"answered: {others}", f"worker_enable_remote_control: {control}"),
            )
    return None


def _answers_by_another_name(stack: Stack, worker: Worker, nodes: Iterable[str]) -> bool:
    """Whether as many nodes of the worker's name answer as the stack has, whatever follows their `@`.

    A node keeps the host name of its start, and a laptop's name can change with its network.
    """
    answered = sum(node.partition("@")[0] == worker.name for node in nodes)
    return stack.runs_on != COMPOSE and answered >= sum(one.name == worker.name for one in stack.app.workers)


def _is_solo(worker: Worker, evidence: Evidence) -> bool:
    """Whether a worker has the pool `solo`, so that it cannot answer while it runs a task."""
    commands = [one["command"] for one in evidence.processes if service_of(one) == worker.service]
    return any("-P solo" in command or "--pool=solo" in command for command in commands)


def queue_not_consumed(stack: Stack, evidence: Evidence) -> Trouble | None:
    """No worker consumes a queue that is declared, that tasks are sent to, or that has waiting messages."""
    queues = {
        one["name"]: one for one in evidence.answers("rabbitmq").get("queues", ()) if _is_of_app(stack, one)
    }
    listed = {queue for worker in stack.app.workers for queue in worker.queues}
    unread = {name for name, queue in queues.items() if _is_unread(queue)} - listed
    missing = sorted(unread | _not_consumed(stack, evidence))
    if not missing:
        return None
    waiting = [
        f"queue {name}: {queues[name].get('messages', 0)} messages" for name in missing if name in queues
    ]
    names = " and ".join(f"`{name}`" for name in missing)
    unlisted = [name for name in missing if name not in listed]
    return Trouble(
        f"no worker consumes from the queue{'s' * (len(missing) > 1)} {names}",
        tuple(waiting),
        lines=_with_queues(stack, unlisted) if unlisted and stack.app.workers else "",
    )


def _is_of_app(stack: Stack, queue: Mapping[str, Any]) -> bool:
    """Whether a queue is in the application's vhost and not an internal one."""
    return queue.get("vhost") == stack.app.vhost and not queue["name"].startswith(INTERNAL_QUEUES)


def _is_unread(queue: Mapping[str, Any]) -> bool:
    """Whether messages wait in a queue without a consumer; queues for dead letters need none."""
    return bool(queue.get("messages")) and queue.get("consumers") == 0 and not queue.get("dead_letters")


def _not_consumed(stack: Stack, evidence: Evidence) -> set[str]:
    """Queues that are declared or that tasks are sent to, and that no worker consumes.

    Empty until all workers answer: a worker on another host that has just started must not look missing.
    """
    app = evidence.answers("app")
    nodes = app.get("nodes", {})
    if len(nodes) < len(stack.app.workers) or not all(
        settled(one, evidence) for one in workers(stack, evidence)
    ):
        return set()
    consumed = {queue for queues in nodes.values() for queue in queues}
    return {*stack.app.queues, *app.get("sends_to", ())} - consumed


def _with_queues(stack: Stack, queues: Sequence[str]) -> str:
    """Lines for the inventory with which the application's first worker also consumes these queues."""
    app = stack.app
    first = app.workers[0].name
    # A worker that runs on several hosts is one entry of the inventory.
    workers = {
        one.name: {
            "name": one.name,
            "queues": [*one.queues, *(queues if one.name == first else ())],
            **({"concurrency": one.concurrency} if one.concurrency else {}),
        }
        for one in app.workers
    }
    declared = [*app.queues, *(queue for queue in queues if queue not in app.queues)]
    values = {"queues": declared, "workers": [*workers.values()]}
    if app.name == DEFAULT_APP:
        return _yaml({f"stack_{key}": value for key, value in values.items()})
    return f"# in the entry `{app.name}` of stack_apps\n{_yaml(values)}"


def _yaml(values: Mapping[str, Any]) -> str:
    """Each value as JSON, which is YAML too: on hosts, where the watcher runs checks, Python has no YAML."""
    return "\n".join(f"{key}: {json.dumps(value, ensure_ascii=False)}" for key, value in values.items())


def root_pickle(stack: Stack, evidence: Evidence) -> Trouble | None:
    """The application accepts pickled messages, with which a sender can run any code in the workers."""
    accepted = evidence.answers("app").get("conf", {}).get("accept_content") or ()
    risky = [one for one in accepted if one in ("pickle", "application/x-python-serialize")]
    return Trouble(f"`{stack.app.module}` accepts messages written as {risky[0]}") if risky else None


UNREGISTERED = re.compile(r"Received unregistered task of type '?(?P<task>[^'\s]+)")
LOST = r"Worker exited prematurely|exited with 'signal 9 \(SIGKILL\)'"
TOO_LONG = r"Hard time limit \("
UNREADABLE = r"Refusing to deserialize (disabled|untrusted) content"


def unregistered_task(stack: Stack, evidence: Evidence) -> Trouble | None:
    """A running worker received a task that it does not know, or beat's schedule has such a task."""
    app = evidence.answers("app")
    known = set(app.get("tasks", ()))
    for worker in workers(stack, evidence):
        match = UNREGISTERED.search(evidence.last_line(worker.service, UNREGISTERED.pattern))
        if evidence.runs(worker.service) and match:
            task = match["task"]
            why = "runs older code than the release" if task in known else f"has no task `{task}`"
            return Trouble(f"`{worker.service}` threw a message away: it {why}", (match.string,))
    if app.get("error") or not known:
        return None
    for name, task in app.get("schedule", {}).items():
        if task not in known and not task.startswith("celery."):
            return Trouble(
                f"beat's entry `{name}` sends the task `{task}`, which `{stack.app.module}` does not have"
            )
    return None


def worker_lost(stack: Stack, evidence: Evidence) -> Trouble | None:
    """A child process of a running worker was killed while it ran a task."""
    for worker in workers(stack, evidence):
        log_line = evidence.last_line(worker.service, LOST)
        # Celery itself kills the child process at a task's hard time limit, which is another trouble.
        if log_line and evidence.runs(worker.service) and not evidence.last_line(worker.service, TOO_LONG):
            child = evidence.last_line(worker.service, r"Process '.*' pid:\d+ exited with")
            return Trouble(f"a child process of `{worker.service}` was killed", (child or log_line,))
    return None


def serializer(stack: Stack, evidence: Evidence) -> Trouble | None:
    """A running worker refused a message because of its serializer."""
    for worker in workers(stack, evidence):
        log_line = evidence.last_line(worker.service, UNREADABLE)
        if log_line and evidence.runs(worker.service):
            return Trouble(
                f"`{worker.service}` discarded a message whose serializer it does not accept", (log_line,)
            )
    return None
