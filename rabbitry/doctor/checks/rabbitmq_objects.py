"""Troubles of RabbitMQ's policies and bindings: what they do to the application's tasks."""

from __future__ import annotations

from rabbitry.doctor.check import Evidence, Trouble
from rabbitry.stack import dead_letter_policies, task_routes
from rabbitry.stack.broker_objects import BrokerObjects
from rabbitry.stack.model import Stack


def _objects(stack: Stack, evidence: Evidence) -> BrokerObjects | None:
    answers = evidence.answers("rabbitmq").get("objects", {}).get(stack.app.name)
    return BrokerObjects.from_answers(answers) if answers else None


def policy_overridden(stack: Stack, evidence: Evidence) -> Trouble | None:
    """The policy that RabbitMQ applies to a queue keeps no dead letters."""
    objects = _objects(stack, evidence)
    if not objects or not (faults := dead_letter_policies.judge(stack.app, objects)):
        return None
    first, *others = faults
    more = tuple(one.message for one in others)
    return Trouble(first.message, more, lines=first.lines, command=task_routes.declaring(stack))


def wrong_bindings(stack: Stack, evidence: Evidence) -> Trouble | None:
    """Bindings lead a task to no queue, or to two queues of the application."""
    objects = _objects(stack, evidence)
    if not objects or not (faults := task_routes.judge(stack, objects)):
        return None
    first, *others = faults
    return Trouble(first.message, tuple(one.message for one in others[:3]), command=first.hint)
