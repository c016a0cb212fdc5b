"""Problems of RabbitMQ's policies, bindings and queues: what they do to the application's tasks."""

from __future__ import annotations

from ...messages.durations import rough
from ...messages.phrases import counted
from ...rabbitmq.deprecated_features import PERMIT, TRANSIENT_QUEUES
from ...rabbitmq.objects import CONVERTING, TICK_QUEUE
from ...stack.broker_figures import Queue
from ...stack.model import Stack
from ...version import numbers
from .. import dead_letter_policies, task_routes
from ..broker_objects import BrokerObjects, queue_phrase
from ..cluster import WITH_PRIORITIES, WITH_QUORUM, conversion_hint, without_copies
from ..evidence import Evidence
from ..finding import QUEUE, Finding, subject_of
from ..flow import tasks_wait
from ..limits import AT_ONCE, LONG, NEVER, STALLED


def _objects(stack: Stack, evidence: Evidence) -> BrokerObjects | None:
    answers = evidence.broker_details.objects.get(stack.app.name)
    return BrokerObjects.from_answers(answers) if answers else None


def policy_overridden(stack: Stack, evidence: Evidence) -> Finding | None:
    """The policy that RabbitMQ applies to a queue keeps no dead letters."""
    objects = _objects(stack, evidence)
    if not objects or not (faults := dead_letter_policies.judge(stack.app, objects)):
        return None
    first, *others = faults
    more = tuple(fault.message for fault in others)
    return Finding(first.message, more, lines=first.lines, command=task_routes.declare_command(stack))


def wrong_bindings(stack: Stack, evidence: Evidence) -> Finding | None:
    """Bindings lead a task to no queue, or to two queues of the application."""
    objects = _objects(stack, evidence)
    if not objects or not (faults := task_routes.judge(stack, objects)):
        return None
    first, *others = faults
    return Finding(first.wrong, tuple(finding.wrong for finding in others[:3]), command=first.command)


def transient_queues(stack: Stack, evidence: Evidence) -> Finding | None:
    """A worker takes no tasks, because RabbitMQ refuses its queues for commands and events."""
    # After a fix the worker's log keeps the refusal until the worker has connected again.
    if evidence.broker_details.node.settings.get(f"deprecated_features.permit.{TRANSIENT_QUEUES}") == "true":
        return None
    consumed = {name for name, queue in evidence.broker.queues_of(stack.app.vhost).items() if queue.consumers}
    for worker in (worker for worker in stack.app.workers if not consumed.issuperset(worker.queues)):
        if log_line := evidence.last_line(worker.service, f"Feature .{TRANSIENT_QUEUES}"):
            wrong = f"RabbitMQ refuses to create the remote control and event queues of `{worker.service}`"
            return Finding(wrong, (log_line,), command=PERMIT if "rabbitmq-server" in stack.managed else "")
    return None


def _classic_queues(stack: Stack, evidence: Evidence) -> list[Queue]:
    """Those of the application's queues that are on one node alone, if this host judges the queues."""
    app = stack.app
    queues = evidence.broker.queues_of(app.vhost) if evidence.speaks_for(stack) else {}
    names = dict.fromkeys((*app.queues, *app.further_queues, app.dead_letters, TICK_QUEUE))
    return [queues[name] for name in names if name in queues and queues[name].type == "classic"]


def queue_down(stack: Stack, evidence: Evidence) -> list[Finding]:
    """A classic queue is down with its node, so that it takes no task and no worker can consume it."""
    by_node: dict[str, list[str]] = {}
    for queue in (one for one in _classic_queues(stack, evidence) if one.down_on):
        by_node.setdefault(queue.down_on, []).append(queue.name)
    hosts = {broker.node: broker.amqp.on for broker in stack.brokers}
    running = {node.name for node in evidence.broker.nodes if node.running}
    return [
        Finding(
            f"{queue_phrase(names)} {'are' if names[1:] else 'is'} down with RabbitMQ on "
            f"{hosts.get(node, node)}, and no other broker has a replica",
            subject=subject_of(stack, QUEUE, names[0]),
            command="./inv restart rabbitmq"
            if node in running
            else (
                f"./inv status   # start {hosts.get(node, node)} and its RabbitMQ; the tasks are still "
                "stored there"
            ),
            harmless=names == [stack.app.dead_letters],
            patience=STALLED,
        )
        for node, names in by_node.items()
    ]


def classic_queues(stack: Stack, evidence: Evidence) -> Finding | None:
    """A cluster has classic queues, which only `doctor` reports, or their conversion has stopped."""
    queues = evidence.broker.queues_of(stack.app.vhost).values() if evidence.speaks_for(stack) else ()
    if moved := sum(queue.ready for queue in queues if queue.name.startswith(CONVERTING)):
        wrong = (
            f"{tasks_wait(moved)} in temporary queues, since a conversion to quorum queues has not finished"
        )
        return Finding(wrong, command="./inv up --full   # resumes the conversion", patience=LONG)
    names = [queue.name for queue in _classic_queues(stack, evidence)]
    if not names or len(stack.brokers) < 2 or not evidence.broker_details.answered:
        return None
    command = "./inv up --full   # keeps the waiting tasks"
    if stack.app.queue_type != "quorum":
        celery = numbers(evidence.app.packages.get("celery", ""))
        command = conversion_hint(is_celery_old=() < celery < WITH_QUORUM)
    elif set(names) <= set(stack.app.of_another_type):
        command = WITH_PRIORITIES
    subject = subject_of(stack, QUEUE, names[0])
    return Finding(without_copies(names), subject=subject, command=command, harmless=True, patience=NEVER)


def messages_dropped(stack: Stack, evidence: Evidence) -> list[Finding]:
    """RabbitMQ has logged in the last day that it could not recover messages of the application's queues."""
    return [
        Finding(
            f"RabbitMQ dropped {counted(one.count, 'message')} of the queue `{one.queue}` after an "
            f"unclean shutdown, {rough(max(0.0, evidence.time - one.time))} ago",
            subject=subject_of(stack, QUEUE, one.queue),
            own=True,
            harmless=True,
            patience=AT_ONCE,
        )
        for one in evidence.status.dropped
        if one.vhost == stack.app.vhost and one.queue != TICK_QUEUE
    ]
