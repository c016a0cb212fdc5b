"""The command `topology`: compares RabbitMQ's objects with the inventory and applies the differences."""

from __future__ import annotations

import json
import time
from collections import Counter
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from itertools import groupby
from operator import attrgetter
from typing import Any

from ansible_collections.rabbitry.stack.plugins.plugin_utils.topology import CHANGES, disturbance

from rabbitry import report
from rabbitry.ansible import playbooks
from rabbitry.connections import connect
from rabbitry.errors import Fault, NoStack, StackError
from rabbitry.hosts import unchanged
from rabbitry.report import Progress
from rabbitry.servers import broker_effect, reach
from rabbitry.stack import abilities, secrets
from rabbitry.stack.environment import Environment
from rabbitry.stack.model import BROKER, Stack

SIGNS = {"add": "+", "change": "~", "renew": "!", "remove": "-", "refuse": "x", "keep": "=", "leave": "?"}
WORDS = {
    "add": "to add",
    "change": "to change",
    "renew": "to delete and declare anew",
    "remove": "to remove",
    "refuse": "that the broker cannot change",
    "keep": "undeclared, in use and kept",
    "leave": "undeclared and left alone",
}
# Lines that are printed for each action; the others are counted.
MOST_LINES = 20
NEEDS_UP = {
    "password": "the password of {what} on {host} changes, and its services need the new one",
    "remove": "the stack's services still need the {what} on {host}",
    "renew": "{what} on {host} is declared anew, and its workers must be restarted",
}


@dataclass(frozen=True)
class Entry:
    """A planned action (a key of `SIGNS`) for an object in RabbitMQ, with its properties before and after.

    `message` and `hint` help the user if RabbitMQ cannot change the object.
    """

    action: str
    what: str
    before: dict[str, Any] | None = None
    after: dict[str, Any] | None = None
    message: str = ""
    hint: str = ""

    def __str__(self) -> str:
        if self.action == "refuse":
            return f"x {self.message}"
        facts = ""
        if self.before is not None and self.after is not None:
            facts = ", ".join(
                f"{key} {_text(self.before[key])} -> {_text(self.after[key])}" for key in self.after
            )
        elif self.after:
            facts = ", ".join(f"{key} {_text(value)}" for key, value in self.after.items() if value)
        return f"{SIGNS[self.action]} {self.what}" + (f": {facts}" if facts else "")


@dataclass(frozen=True)
class Plan:
    """The planned actions for the broker on a host; `answers` is whether the broker runs.

    `is_recorded` is whether the host's ledger has what is declared now, because a run has set it up.
    """

    host: str
    answers: bool
    entries: tuple[Entry, ...]
    is_recorded: bool = False

    @property
    def refused(self) -> list[Entry]:
        """Entries for objects that RabbitMQ cannot change; with one of them the whole run is refused."""
        return [entry for entry in self.entries if entry.action == "refuse"]

    @property
    def work(self) -> list[Entry]:
        """Entries that a run carries out."""
        return [entry for entry in self.entries if entry.action in CHANGES]


def topology(environment: Environment, *, plan: bool = False, as_json: bool = False) -> int:
    """Show how RabbitMQ's objects differ from the inventory, and apply the differences.

    The exit code is 1 when RabbitMQ cannot change one of the objects, or when policies or bindings lose or
    double tasks afterwards. StackError for changes that need `up`: a missing broker, or the password or
    removal of an account that the stack's own services use.

    --plan, -p: only show how the broker differs from the inventory
    --json, -j: print the differences as JSON
    """
    stack = Stack.load(environment.stack) if environment.stack.exists() else None
    if stack:
        abilities.require(environment, "objects", stack)
        connect.leave_out_unreachable(
            environment, stack, () if plan else [broker.amqp.on for broker in stack.brokers]
        )
    in_use, began = _in_use(stack) if stack else {}, time.time()
    with report.progress() as progress:
        if stack and _is_unchanged(environment, stack, progress):
            plans = [Plan(stack.hosts[0].name, True, ())]
        else:
            playbook = "topology" if stack and not plan else "topology_plan"
            extra = {"rabbitry_in_use": in_use}
            run = playbooks.run(playbook, environment, check=plan, extra=extra, listen=progress.hear)
            plans = [read(host, run.answers[host]) for host in sorted(run.answers)]
    if as_json:
        documents = [
            {"host": one.host, "answers": one.answers, "plan": [vars(entry) for entry in one.entries]}
            for one in plans
        ]
        report.foreign(json.dumps(documents, indent=2))
    else:
        _show(plans, "./inv topology --plan --json")
    refused = any(one.refused for one in plans)
    has_work = any(one.work for one in plans)
    if refused or (plan and has_work):
        return int(refused)
    if has_work:
        _refuse(plans, in_use)
        if not stack:
            raise NoStack(f"there is no stack `{environment.name}` yet", "./inv up")
        environment.mark_described()
    if has_work or (not plan and all(one.is_recorded for one in plans)):
        unchanged.remember(environment, began, unchanged.BROKER)
    faults = _effects(environment)
    if faults and not plan:
        raise StackError.of(faults)
    report.warnings(faults)
    return 0


def _effects(environment: Environment) -> list[Fault]:
    """Return faults for RabbitMQ's policies and bindings that lose or duplicate tasks, whoever
    declared them.
    """
    if not environment.stack.exists():
        return []
    stack = Stack.load(environment.stack)
    with reach.opened(environment, stack) as there:
        return broker_effect.faults(there.stack, secrets.read(environment), there.addresses)


def _is_unchanged(environment: Environment, stack: Stack, progress: Progress) -> bool:
    # No host has a record of a managed broker.
    return BROKER not in stack.managed and unchanged.is_unchanged(environment, progress, unchanged.BROKER)


def read(host: str, data: Mapping[str, Any]) -> Plan:
    """Build a host's Plan from its result of the playbook `topology_plan`, which has the keys "answers",
    "plan", "undeclared" and "recorded".

    The first two come from the module `broker`. A host without changes since the last run only has
    undeclared objects.
    """
    left = (Entry("leave", description) for description in data["undeclared"])
    entries = (*(Entry(**fields) for fields in data["plan"]), *left)
    return Plan(host, data["answers"], entries, data["recorded"])


def _show(plans: Sequence[Plan], whole: str) -> None:
    """Print the differences of each host; `whole` is the command that lists all of them."""
    for plan in plans:
        report.line(f"{plan.host}: {summary(plan)}")
        for action, entries in groupby(plan.entries, attrgetter("action")):
            listed = list(entries)
            for entry in listed[:MOST_LINES]:
                report.line(f"  {entry}")
                if entry.hint:
                    report.line(report.hint(entry.hint, "    "))
            if len(listed) > MOST_LINES:
                report.line(f"  {SIGNS[action]} {len(listed) - MOST_LINES} more: {whole}")


def summary(plan: Plan) -> str:
    """One line with the number of objects for each action."""
    counted = Counter(entry.action for entry in plan.entries)
    words = ", ".join(f"{counted[action]} {text}" for action, text in WORDS.items() if counted[action])
    if not plan.answers:
        return f"no broker answers yet; {words}"
    if not plan.work and not plan.refused:
        return "the broker holds what is declared" + (f"; {words}" if words else "")
    return words


def _in_use(stack: Stack) -> dict[str, list[str]]:
    """The objects that the stack's services use, by the kind of change (a key of NEEDS_UP) that they would
    notice.
    """
    accounts = (*stack.accounts.values(), *(app.account for app in stack.apps))
    users = [f"user `{account.username}`" for account in accounts]
    rights = [f"permissions of user `{app.account.username}` on vhost `{app.vhost}`" for app in stack.apps]
    queues = ((queue, app.vhost) for app in stack.apps for worker in app.workers for queue in worker.queues)
    consumed = [f"queue `{queue}` on vhost `{vhost}`" for queue, vhost in queues]
    return {"password": users, "remove": users + rights, "renew": consumed}


def _refuse(plans: Sequence[Plan], in_use: Mapping[str, Sequence[str]]) -> None:
    """Raise StackError if the plans have changes that only `up` can make; the error lists them all."""
    messages = [f"no broker answers on {plan.host}" for plan in plans if not plan.answers] or [
        NEEDS_UP[kind].format(what=entry.what, host=plan.host)
        for plan in plans
        for entry in plan.entries
        if (kind := disturbance({"action": entry.action, "what": entry.what, "before": entry.before}, in_use))
    ]
    if messages:
        raise StackError.of(Fault(message, "./inv up") for message in messages)


def _text(value: Any) -> str:
    return f"`{value}`" if isinstance(value, str) else json.dumps(value)
