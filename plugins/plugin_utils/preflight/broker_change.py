"""Refuses to change from one broker to another while tasks wait in the one that is there."""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from ...module_utils.facts.preflight.answer import HostFacts
from ...module_utils.facts.preflight.request import FormerBrokers
from ..fault import Fault
from ..schema.app_types import App
from ..schema.stack_types import StackVariables
from ..stack.brokers import BROKERS, RABBITMQ, kind_of, managed_groups


def probe_request(stack: StackVariables, apps: Sequence[App]) -> FormerBrokers:
    """Return the argument `brokers` of the module `probe`, with which it counts the tasks left in brokers
    that the inventory no longer uses.

    Once RabbitMQ is set up, a change to it is over.
    """
    kind, is_managed = kind_of(stack), _is_managed(stack)
    return {
        "kinds": [other for other in BROKERS if other != kind or is_managed],
        "unless": kind if kind == RABBITMQ and not is_managed else "",
        "username": str(stack["stack_admin_user"] or ""),
        "password": str(stack["stack_admin_password"] or ""),
        "backend_password": str(stack["stack_redis_password"] or ""),
        "apps": [
            {
                "vhost": app["vhost"],
                "broker_db": app["broker_db"],
                "client": app["client"],
                "queues": [*app["queues"], *app["also_declared"]],
            }
            for app in apps
            if app["queues"]
        ],
    }


def _is_managed(stack: StackVariables) -> bool:
    return BROKERS[kind_of(stack)]["group"] in managed_groups(stack)


def limits(seen: HostFacts, stack: StackVariables, groups: Sequence[str]) -> list[str]:
    """Return a note on what this kind of broker does not guarantee, at the first run on its host; else []."""
    broker = BROKERS[kind_of(stack)]
    is_new = not seen["seal"] or (kind_of(stack) != RABBITMQ and RABBITMQ in seen["running"])
    return [broker["unpromised"]] if is_new and broker["group"] in groups and broker["unpromised"] else []


def judge_tasks_left(seen: HostFacts, stack: StackVariables, host: str) -> Iterator[Fault]:
    """A fault for each broker that tasks wait in, and that the inventory no longer wants."""
    now = (
        "the stack now uses a different broker"
        if _is_managed(stack)
        else f"`stack_broker` is `{kind_of(stack)}`"
    )
    for other, counts in seen["tasks_left"].items():
        listed = ", ".join(f"{name} {count}" for name, count in counts.items())
        broker = f"{BROKERS[other]['name']} on host {host}"
        message = f"{now}, and {sum(counts.values())} tasks wait in {broker}: {listed}"
        yield Fault(message, "./inv down --drain 300   # lets the workers finish them first; then ./inv up")
