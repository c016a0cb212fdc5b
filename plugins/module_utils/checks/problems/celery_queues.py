"""Problems of the queues that workers take their tasks from."""

from __future__ import annotations

import json
import shlex
from collections.abc import Iterator, Sequence
from dataclasses import replace

from ...facts.sections.work import Work
from ...host.layout import TEMPORARY
from ...messages.durations import age
from ...messages.phrases import counted
from ...stack.broker_figures import INTERNAL_QUEUES
from ...stack.model import BACKEND, Stack, Worker
from ..evidence import Evidence
from ..finding import DEFAULT_APP, QUEUE, WORKER, Finding, not_checked, shown_name, subject_of
from ..flow import Flow, Wait, return_time
from ..limits import (
    AT_ONCE,
    LARGE_QUEUE,
    LONG,
    MOST_FINDINGS,
    NEVER,
    SHORT,
    STALLED,
    START_TIME,
)
from .celery import LOG_LINES, is_settled, workers
from .service import seconds_since_start

MORE_PROCESSES = "./inv tasks   # what the workers run; then raise `-c` in the worker's command"


def queue_not_consumed(stack: Stack, evidence: Evidence) -> list[Finding]:
    """A worker does not consume one of its queues, or no worker consumes a queue that tasks are sent to."""
    queues = evidence.broker.queues_of(stack.app.vhost)
    is_developers = evidence.is_developers(stack.app)
    names = sorted(_queues_without_consumer(stack, evidence) | _not_consumed(stack, evidence))[:MOST_FINDINGS]
    listed = {queue for worker in stack.app.workers for queue in worker.queues}
    unlisted = [name for name in names if name not in listed]
    addition = _addition(stack, unlisted) if unlisted and stack.app.workers else ""
    command = "./inv dev   # with a worker that takes this queue" if is_developers else ""
    found = list(_idle_workers(stack, evidence))
    for name in names:
        waiting = queues[name].ready if name in queues else 0
        found.append(
            Finding(
                f"no worker consumes from the queue `{name}`{_waiting(waiting)}",
                subject=subject_of(stack, QUEUE, name),
                unless=tuple(worker.service for worker in stack.app.workers if name in worker.queues),
                own=bool(waiting) and name not in listed,
                command=command if name in listed else addition or command,
                by_hand=is_developers or name not in listed,
                # A developer's workers come and go.
                patience=STALLED if waiting and not is_developers else NEVER,
            )
        )
    return [*found, *_large_queues(stack, evidence)[:MOST_FINDINGS], *_strays(stack, evidence)]


def _strays(stack: Stack, evidence: Evidence) -> list[Finding]:
    """A finding for each queue with tasks in a place that the application reaches, and has no worker in."""
    strays = Flow(stack, evidence).record.strays if evidence.speaks_for(stack) else []
    return [
        Finding(
            f"no worker consumes from the queue `{stray.queue}` of {stray.place}{_waiting(stray.waiting)}",
            ("the workers use a different broker address from the program that sent these tasks",),
            subject=f"{QUEUE}{stray.queue} of {stray.place}",
            own=True,
            command='eval "$(./inv env)"   # for the producer, which must import the Celery application',
            by_hand=True,
        )
        for stray in strays
        if not stack.alerts.ignores(stray.queue)
    ][:MOST_FINDINGS]


def queue_stalled(stack: Stack, evidence: Evidence) -> list[Finding]:
    """Tasks wait for a worker that has neither begun nor ended one for too long, whatever the cause."""
    if not evidence.speaks_for(stack):
        return []
    flow, app = Flow(stack, evidence), stack.app
    is_developers = evidence.is_developers(app)
    restart = "./inv dev   # after Ctrl-C in its terminal" if is_developers else "./inv restart worker"
    found = []
    for wait in flow.stalled:
        name, running = wait.worker.name, wait.worker.running[:LOG_LINES]
        ids = _running_ids(wait, evidence.work(app))
        runs = (
            " ".join(filter(None, (run.task, task_id, f"for {age(run.seconds)}")))
            for run, task_id in zip(running, ids, strict=False)
        )
        command = "./inv tasks   # then `tasks --revoke --terminate ID`, and give the task a time limit"
        if ids and ids[0]:
            command = f"./inv tasks --revoke --terminate {shlex.quote(ids[0])}   # and give it a time limit"
        found.append(
            Finding(
                f"tasks are stuck: {wait}",
                tuple(runs),
                subject=WORKER + name,
                unless=tuple(
                    worker.service for worker in app.workers if worker.name == name.partition("@")[0]
                ),
                command=command if wait.is_busy else restart,
            )
        )
    return found[:MOST_FINDINGS]


def _running_ids(wait: Wait, work: Work) -> list[str]:
    """The ID of each task that the worker runs, oldest first; "" where the record has none."""
    left: dict[str, list[str]] = {}
    for run in work.unfinished.running:
        if run.worker == wait.worker.name:
            left.setdefault(run.task, []).append(run.id)
    return [ids.pop(0) if (ids := left.get(run.task)) else "" for run in wait.worker.running]


def tasks_waiting(stack: Stack, evidence: Evidence) -> list[Finding]:
    """The oldest task of a queue has waited too long, although the queue has a worker."""
    flow, found = Flow(stack, evidence), []
    stalled = {name for wait in flow.stalled for name in wait.worker.queues}
    for name, oldest in sorted(flow.ages.items()) if evidence.speaks_for(stack) else ():
        if name in stalled or not (queue := flow.queues.get(name)):
            continue
        services = tuple(worker.service for worker in stack.app.workers if name in worker.queues)
        if reason := flow.unknown.get(name):
            unknown = not_checked(f"the waiting time in the queue `{name}`", reason, "./inv tasks")
            found.append(replace(unknown, unless=(BACKEND, *services)))
        elif flow.has_worker(queue) and oldest.seconds >= stack.alerts.wait_seconds:
            since = age(oldest.seconds // SHORT * SHORT or oldest.seconds)
            count = f"{queue.ready:,} waiting" if queue.ready else "workers have reserved them"
            found.append(
                Finding(
                    f"tasks have waited for {since} or more in the queue `{name}` ({count})",
                    ("estimated from the workers' pace",) if oldest.is_estimate else (),
                    subject=subject_of(stack, QUEUE, name),
                    unless=services,
                    command=MORE_PROCESSES if evidence.is_developers(stack.app) else "",
                    patience=AT_ONCE,
                )
            )
    return sorted(found, key=lambda finding: finding.blind)[:MOST_FINDINGS]


def tasks_stranded(stack: Stack, evidence: Evidence) -> list[Finding]:
    """Tasks that a killed worker had taken from Redis have waited too long for their return to the queue."""
    return [
        Finding(
            f"a killed or disconnected worker left {counted(one['tasks'], 'task')} of the queue "
            f"`{one['queue']}` waiting for {age(one['seconds'])}; "
            f"Redis delivers such tasks again {return_time(one['returns_in'])}",
            subject=subject_of(stack, QUEUE, one["queue"]),
            own=True,
            command="" if stack.has_amqp else f"./inv tasks --again {shlex.quote(one['queue'])}",
            patience=AT_ONCE,
        )
        for one in (Flow(stack, evidence).stranded if evidence.speaks_for(stack) else ())
        if one["seconds"] >= stack.alerts.wait_seconds
    ][:MOST_FINDINGS]


def outside_worker(stack: Stack, evidence: Evidence) -> list[Finding]:
    """More consumers take the application's tasks than it has workers."""
    run = evidence.facts.run or evidence.status.run
    if not evidence.speaks_for(stack) or run.at_work:
        return []
    flow, is_developers = Flow(stack, evidence), evidence.is_developers(stack.app)
    ping = f"./inv run -- celery -A {stack.app.module} inspect ping"
    command = "ps -ef | grep '[c]elery'" if is_developers else ping
    names = ", ".join(sorted(worker.name for worker in flow.record.workers))
    return [
        Finding(
            f"{f'the queue `{one.queue}`' if one.queue else 'the broker'} has {one.consumers} consumers, "
            f"and `{shown_name(stack.app)}` has only {counted(one.workers, 'worker')} for it",
            (names and f"workers that record their tasks: {names}",),
            subject=subject_of(stack, QUEUE, one.queue) if one.queue else stack.app.name,
            command=f"{command}   # stop the other worker, or set `outside_workers` in `stack_alerts`",
            patience=NEVER if is_developers else LONG,
        )
        for one in flow.surplus[:MOST_FINDINGS]
    ]


def _large_queues(stack: Stack, evidence: Evidence) -> list[Finding]:
    """A finding for each queue not meant for tasks, such as another program's, in which many messages wait
    without a consumer.

    No worker may be given such a queue unasked: Celery drops a message that is no task.
    """
    app = stack.app
    queues = evidence.broker.queues_of(app.vhost) if evidence.speaks_for(stack) else {}
    command = f"sudo rabbitmqctl -q list_queues -p {shlex.quote(app.vhost)} name messages consumers"
    return [
        Finding(
            f"the queue `{name}` has {queue.ready:,} messages and no consumer",
            subject=subject_of(stack, QUEUE, name),
            own=True,
            command=f"{command}   # start its consumer, or add it to `ignore` in `stack_alerts`",
            by_hand=True,
            patience=STALLED,
        )
        for name, queue in sorted(queues.items())
        if queue.ready >= LARGE_QUEUE and not (queue.consumers or queue.for_tasks or queue.expires)
        if name != app.dead_letters
        and not name.startswith(INTERNAL_QUEUES)
        and not stack.alerts.ignores(name)
    ]


def _waiting(count: int) -> str:
    return f" ({count} waiting)" if count else ""


def consumed_queues(stack: Stack, worker: Worker, evidence: Evidence) -> list[str]:
    """Those of a worker's declared queues that it really consumes, recognised by the source ports of its
    connections to the broker.

    Those cannot be seen in containers, and a proxy changes them. Then a queue counts if it has a consumer for
    each of this host's running workers that list it. A consumer whose port is unknown may be the worker.
    """
    if not evidence.runs(worker.service):
        return []
    broker, vhost = evidence.broker, stack.app.vhost
    consumers = [consumer for consumer in broker.consumers or () if consumer.vhost == vhost]
    ports = set(evidence.services[worker.service].from_)
    here = {port for state in evidence.services.values() for port in state.from_}
    is_direct = stack.broker.service in evidence.services or any(
        consumer.peer in here for consumer in consumers
    )
    if ports and broker.consumers is not None and is_direct:
        taken = {consumer.queue for consumer in consumers if consumer.peer in ports or consumer.peer == 0}
        return [name for name in worker.queues if name in taken]
    queues = broker.queues_of(vhost)
    running = [other for other in workers(stack, evidence) if other == worker or is_settled(other, evidence)]
    return [
        name
        for name in worker.queues
        if name in queues and queues[name].consumers >= sum(name in one.queues for one in running)
    ]


def _idle_workers(stack: Stack, evidence: Evidence) -> Iterator[Finding]:
    """Yield a finding for each running worker that does not consume one of its declared queues, if that
    exists.
    """
    queues = evidence.broker.queues_of(stack.app.vhost)
    every = Flow(stack, evidence).record.workers
    recorded = [] if stack.has_amqp else every
    # While a temporary worker has its queues, a worker finishes long tasks, for however long they take.
    covers = {one.name.partition("@")[0] for one in every if one.queues and not one.is_silent}
    for worker in workers(stack, evidence):
        name = worker.service
        is_starting = seconds_since_start(evidence, name) <= START_TIME
        if not evidence.runs(name) or is_starting or worker.name + TEMPORARY in covers:
            continue
        taken = set(consumed_queues(stack, worker, evidence))
        # Redis does not tell for which queues a client waits; the worker's record does.
        if told := [one.queues for one in recorded if one.name.partition("@")[0] == worker.name]:
            taken -= {one.name for one in queues.values() if one.ready}.difference(*told)
        if missing := [queues[queue] for queue in worker.queues if queue in queues and queue not in taken]:
            waiting = sum(queue.ready for queue in missing)
            listed = " and ".join(f"`{queue.name}`" for queue in missing)
            yield Finding(
                f"`{name}` is running, but takes no tasks from the queue {listed}{_waiting(waiting)}",
                service=name,
                patience=STALLED if waiting else LONG,
                stalled=bool(waiting),
            )


def _queues_without_consumer(stack: Stack, evidence: Evidence) -> set[str]:
    """Queues in which tasks wait without a consumer, declared or not, except those of local workers."""
    flow = Flow(stack, evidence)
    if not evidence.speaks_for(stack):
        return set()
    return {queue.name for queue in flow.task_queues if queue.ready and not flow.has_worker(queue)}


def _not_consumed(stack: Stack, evidence: Evidence) -> set[str]:
    """Queues that are declared or that tasks are sent to, and that no worker says it consumes.

    Empty until all workers answer: a worker on another host that has just started must not look missing.
    """
    app = evidence.app
    nodes = app.nodes or {}
    if not evidence.has_app_facts or len(nodes) < len(stack.app.workers):
        return set()
    if not all(is_settled(worker, evidence) for worker in workers(stack, evidence)):
        return set()
    taken = {queue for queues in nodes.values() for queue in queues}
    return {*stack.app.queues, *app.sends_to} - taken


def _addition(stack: Stack, queues: Sequence[str]) -> str:
    """The hint that makes a worker consume `queues`. It prints no list of workers, since the model lacks most
    of what the user has written there.
    """
    app = stack.app
    names = json.dumps([*dict.fromkeys((*app.queues, *queues))], ensure_ascii=False)
    of_app = "" if app.name == DEFAULT_APP else f" for `{app.name}` (`queues` in `stack_apps`)"
    return (
        f"write `stack_queues: {names}`{of_app} in your group_vars; "
        f"if all `stack_workers` have `queues`, add {', '.join(queues)} to one; then: ./inv up"
    )
