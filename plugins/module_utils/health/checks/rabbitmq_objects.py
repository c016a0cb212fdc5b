"""Problems of RabbitMQ's policies, bindings and queues: what they do to the application's tasks."""

from __future__ import annotations

from ...model import Stack
from ...rabbitmq.deprecated_features import PERMIT, TRANSIENT_QUEUES
from .. import dead_letter_policies, task_routes
from ..broker_objects import BrokerObjects
from ..evidence import Evidence
from ..finding import Finding


def _objects(stack: Stack, evidence: Evidence) -> BrokerObjects | None:
    answers = evidence.broker_details["objects"].get(stack.app.name)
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
    if evidence.node_files["settings"].get(f"deprecated_features.permit.{TRANSIENT_QUEUES}") == "true":
        return None
    consumed = {name for name, queue in evidence.broker.queues_of(stack.app.vhost).items() if queue.consumers}
    for worker in (worker for worker in stack.app.workers if not consumed.issuperset(worker.queues)):
        if log_line := evidence.last_line(worker.service, f"Feature .{TRANSIENT_QUEUES}"):
            wrong = f"RabbitMQ refuses the queues of `{worker.service}` for commands and events"
            return Finding(wrong, (log_line,), command=PERMIT if "rabbitmq-server" in stack.managed else "")
    return None
