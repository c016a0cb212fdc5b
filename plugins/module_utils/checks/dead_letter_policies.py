"""Judges whether the policy that RabbitMQ applies to each queue of an application keeps dead letters.

RabbitMQ applies one policy to a queue, that of the highest priority, and merges nothing.
"""

from __future__ import annotations

import json
import re
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import Any

from ..stack.model import App
from .broker_objects import BrokerObjects, Policy, Queue, queue_phrase

EXCHANGE, LIMIT = "dead-letter-exchange", "delivery-limit"
DROPPED = "RabbitMQ 4 drops a dead letter after it has been read 20 times"
# RabbitMQ passes over a policy with one of these keys, by the queue's type.
STREAMS = ("max-age", "stream-", "initial-cluster-size")
UNSUPPORTED = {
    "quorum": (*STREAMS, "ha-", "max-priority", "queue-mode", "queue-master-locator", "single-active-"),
    "classic": (*STREAMS, LIMIT, "dead-letter-strategy", "max-in-memory-", "target-group-size"),
}


@dataclass(frozen=True)
class PolicyFault:
    """A RabbitMQ policy problem that loses dead letters. `message` describes it, and `lines` are the
    inventory's lines that fix it, or "" if Rabbitry's own policy is missing.
    """

    message: str
    lines: str = ""


def judge(app: App, objects: BrokerObjects) -> list[PolicyFault]:
    """Find the RabbitMQ policies under which the application's queues lose tasks that workers reject for
    good; returns a fault for each.
    """
    queues = [objects.queues[name] for name in (*app.queues, app.dead_letters) if name in objects.queues]
    # {(the policy that wins, ours that it displaces): queues}
    harmed: dict[tuple[str, str], list[Queue]] = {}
    for queue in (one for one in queues if _needs_policy(app, one)):
        ours = _declared_policy(app, queue, objects)
        winners = _winners(queue, objects.policies)
        culprits = [winner.name for winner in winners if not _keeps(app, queue, winner, objects)]
        if culprits or not winners:
            key = (culprits[0], ours.name) if ours and culprits and culprits[0] != ours.name else ("", "")
            harmed.setdefault(key, []).append(queue)
    by_name = {policy.name: policy for policy in objects.policies}
    lines = _lines([_merged_policy(app, by_name[a], by_name[b], queues) for a, b in harmed if a])
    return [
        PolicyFault(_displaced_message(app, by_name[theirs], by_name[ours], found), lines)
        if theirs
        else PolicyFault(_missing_message(app, found, objects))
        for (theirs, ours), found in harmed.items()
    ]


def _needs_policy(app: App, queue: Queue) -> bool:
    """Whether a queue relies on a policy to keep dead letters. It does not if the application set that in the
    queue's arguments, which override every policy.
    """
    if queue.name == app.dead_letters:
        return queue.type == "quorum" and f"x-{LIMIT}" not in queue.arguments
    return f"x-{EXCHANGE}" not in queue.arguments


def _keeps(app: App, queue: Queue, policy: Policy, objects: BrokerObjects) -> bool:
    if queue.name == app.dead_letters:
        return LIMIT in policy.definition
    exchange = policy.definition.get(EXCHANGE)
    # The default exchange leads to every queue. Bindings of our own exchange are judged in task_routes.py.
    return exchange in (app.dead_letters, "") or any(
        binding.source == exchange for binding in objects.bindings
    )


def _declared_policy(app: App, queue: Queue, objects: BrokerObjects) -> Policy | None:
    """The policy that celery_topology.py declares for the queue."""
    stem = f"{app.exchange}-dead-letter"
    names = (app.dead_letters, stem, f"{stem}-{queue.type}")
    return next(
        (policy for policy in objects.policies if policy.name in names and _applies(policy, queue)), None
    )


def _winners(queue: Queue, policies: Sequence[Policy]) -> list[Policy]:
    """The policy that RabbitMQ applies to a queue, and matching ones of the same priority, which it may apply
    instead.

    Older releases do not name it.
    """
    applied = [policy for policy in policies if policy.name == queue.policy]
    fitting = [policy for policy in policies if policy not in applied and _applies(policy, queue)]
    priority = max((policy.priority for policy in applied or fitting), default=0)
    return applied + [policy for policy in fitting if policy.priority == priority]


def _applies(policy: Policy, queue: Queue) -> bool:
    if policy.name == queue.policy:
        return True
    if policy.apply_to not in ("all", "queues", f"{queue.type}_queues"):
        return False
    if any(key.startswith(UNSUPPORTED.get(queue.type, ())) for key in policy.definition):
        return False
    try:
        return re.search(policy.pattern, queue.name) is not None
    except re.error:  # only RabbitMQ's dialect has it
        return False


def _displaced_message(app: App, theirs: Policy, ours: Policy, queues: Sequence[Queue]) -> str:
    wins = (
        "wins over"
        if theirs.name in {queue.policy for queue in queues} or theirs.priority > ours.priority
        else "may win over"
    )
    if queues[0].name == app.dead_letters:
        harm = f"has no `{LIMIT}`: {DROPPED}"
    elif EXCHANGE in theirs.definition:
        harm = f"sends dead letters to `{theirs.definition[EXCHANGE]}`, to which no queue is bound"
    else:
        harm = f"has no `{EXCHANGE}`: rejected tasks are lost"
    names = queue_phrase([queue.name for queue in queues])
    return (
        f"the policy `{theirs.name}` (priority {theirs.priority}) {wins} `{ours.name}` (priority "
        f"{ours.priority}) for {names} on vhost `{app.vhost}`, and {harm}"
    )


def _missing_message(app: App, queues: Sequence[Queue], objects: BrokerObjects) -> str:
    others = sorted({winner.name for queue in queues for winner in _winners(queue, objects.policies)})
    applied = f" (RabbitMQ applies `{others[0]}`)" if others else ""
    where = f"{queue_phrase([queue.name for queue in queues])} on vhost `{app.vhost}`{applied}"
    if queues[0].name == app.dead_letters:
        return f"no policy sets a `{LIMIT}` for {where}: {DROPPED}"
    return f"no policy keeps dead letters for {where}: rejected tasks are lost"


def _merged_policy(app: App, theirs: Policy, ours: Policy, queues: Sequence[Queue]) -> dict[str, Any]:
    """An entry for `stack_policies` that combines the user's policy `theirs` with Rabbitry's policy `ours`,
    for the queues that both apply to.
    """
    names = sorted(queue.name for queue in queues if _applies(ours, queue) and _applies(theirs, queue))
    definition = {**ours.definition, **theirs.definition}
    if EXCHANGE in ours.definition:
        definition[EXCHANGE] = ours.definition[EXCHANGE]
    return {
        "vhost": app.vhost,
        "name": f"{ours.name}-with-{theirs.name}",
        "pattern": f"^({'|'.join(map(re.escape, names))})$",
        "apply-to": "queues",
        "priority": max(theirs.priority, ours.priority) + 1,
        "definition": definition,
    }


def _lines(entries: Sequence[Mapping[str, Any]]) -> str:
    """Write policies as the inventory's lines for `stack_policies`, in JSON: Python on hosts has no YAML."""
    lines = (f"  - {json.dumps(entry, ensure_ascii=False)}" for entry in entries)
    return "\n".join(["stack_policies:   # add this to your existing entries", *lines])
