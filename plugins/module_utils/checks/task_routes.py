"""Follows RabbitMQ's bindings, to judge whether each task of an application reaches exactly its own queue."""

from __future__ import annotations

import shlex
from collections.abc import Sequence
from urllib.parse import quote

from ..stack.model import BROKER, Stack
from .broker_objects import Binding, BrokerObjects, queue_phrase
from .finding import Finding

# kombu's native delayed delivery: a countdown's bits stand before the routing key, and each level holds a
# task whose bit is 1.
LEVELS, DELAYED = 28, "celery_delayed_"
FIRST_LEVEL = f"{DELAYED}{LEVELS - 1}"

Route = tuple[Binding, ...]


def judge(stack: Stack, objects: BrokerObjects) -> list[Finding]:
    """Findings for tasks of the stack's first application that reach no queue, or two of its queues.

    Other queues may get copies, as for an audit. A queue that is missing is no fault of its bindings.
    """
    app, router = stack.app, Router(objects.bindings)
    queues = {name for name in app.queues if name in objects.queues}
    lost: dict[str, list[str]] = {}
    doubled: dict[Binding, tuple[str, str]] = {}
    for name in sorted(queues):
        ways = [("tasks", app.exchange, name)]
        if app.queue_type == "quorum":
            ways.append(("tasks with a countdown and retries", FIRST_LEVEL, "0." * LEVELS + name))
        for what, exchange, key in ways:
            routes = router.routes(exchange, key)
            if name not in routes:
                lost.setdefault(what, []).append(name)
            for other in sorted(routes.keys() & queues - {name}):
                doubled.setdefault(_culprit(routes[other]), (name, other))
    place, declare = f"on vhost `{app.vhost}`", declare_command(stack)
    faults = [
        Finding(f"no binding routes {what} to {queue_phrase(names)} {place}: they are lost", command=declare)
        for what, names in lost.items()
    ]
    levels = [f"{DELAYED}{number}" for number in range(LEVELS) if app.queue_type == "quorum"]
    unbound = (level for level in levels if level not in router.routes(level, "1." * LEVELS + "key"))
    if holding := [level for level in unbound if level in objects.queues]:
        faults.append(
            Finding(
                f"no binding routes messages to {queue_phrase(holding)} {place}: tasks with a countdown are "
                "lost",
                command=declare,
            )
        )
    dead = app.dead_letters
    if dead in objects.queues and not any(
        (b.source, b.destination) == (dead, dead) for b in objects.bindings
    ):
        faults.append(
            Finding(
                f"no binding routes messages to {queue_phrase([dead])} {place}: dead letters are lost",
                command=declare,
            )
        )
    return faults + [
        Finding(
            f"the binding `{binding.source}` -> `{binding.destination}` by `{binding.key}` {place} routes "
            f"tasks of the queue `{name}` to the queue `{other}` too: they run twice",
            command=_removal_command(stack, binding),
        )
        for binding, (name, other) in doubled.items()
    ]


def declare_command(stack: Stack) -> str:
    """The command that declares the stack's objects; `up` also says what only an administrator may do."""
    return "./inv up --full" if BROKER in stack.managed else "./inv topology"


class Router:
    """Simulates how RabbitMQ's topic exchanges route a message through a list of bindings."""

    def __init__(self, bindings: Sequence[Binding]) -> None:
        # By the last word of the key, so that a thousand queues take no million comparisons.
        self._bindings: dict[tuple[str, str], list[Binding]] = {}
        for binding in bindings:
            last = binding.key.rpartition(".")[2]
            self._bindings.setdefault((binding.source, "#" if last == "*" else last), []).append(binding)

    def routes(self, exchange: str, key: str) -> dict[str, Route]:
        """The queues that a message to `exchange` with the routing `key` reaches, each with the bindings on
        its way.
        """
        words = key.split(".")
        exchanges: list[tuple[str, Route]] = [(exchange, ())]
        seen, queues = {exchange}, dict[str, Route]()
        for source, route in exchanges:
            for binding in (
                *self._bindings.get((source, words[-1]), ()),
                *self._bindings.get((source, "#"), ()),
            ):
                if not matches(binding.key.split("."), words):
                    continue
                if binding.kind == "queue":
                    queues.setdefault(binding.destination, (*route, binding))
                elif binding.destination not in seen:
                    seen.add(binding.destination)
                    exchanges.append((binding.destination, (*route, binding)))
        return queues


def matches(pattern: Sequence[str], words: Sequence[str]) -> bool:
    """Whether a binding's key matches a routing key: `*` stands for one word, `#` for any number."""
    if "#" not in pattern:
        return len(pattern) == len(words) and all(a in ("*", b) for a, b in zip(pattern, words, strict=True))
    cut = pattern.index("#")
    if not matches(pattern[:cut], words[:cut]):
        return False
    rest = pattern[cut + 1 :]
    return not rest or any(matches(rest, words[start:]) for start in range(cut, len(words) + 1))


def _culprit(route: Route) -> Binding:
    """The binding to blame for a route to a wrong queue: the first whose source is not one of Celery's
    exchanges for delayed delivery.
    """
    return next((binding for binding in route if not binding.source.startswith(DELAYED)), route[-1])


def _removal_command(stack: Stack, binding: Binding) -> str:
    if binding.key == f"#.{binding.destination}":
        # Celery's own, without which the queue gets no countdowns until other bindings replace it.
        return "./inv up --full && ./inv restart worker"
    end, account = stack.endpoints.management, stack.accounts["admin"]
    parts = (stack.app.vhost, "e", binding.source, binding.kind[0], binding.destination, binding.id)
    path = "/".join(quote(part, safe="") for part in parts)
    url = shlex.quote(f"http{'s' if end and end.tls else ''}://{end}/api/bindings/{path}")
    where = f"on {end.on}; " if end and not stack.host(end.on).is_local else ""
    remark = (
        f"{where}password: ./inv secrets {account.secret}; take it out of `stack_bindings` if it is there"
    )
    return f"curl -u {shlex.quote(account.username)} -X DELETE {url}   # {remark}"
