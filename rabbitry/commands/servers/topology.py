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

from rabbitry import report
from rabbitry.ansible import playbooks
from rabbitry.connections import connect
from rabbitry.errors import Fault, StackError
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
CHANGES = ("add", "change", "renew", "remove")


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
    if environment.stack.exists():
        stack = Stack.load(environment.stack)
        abilities.require(environment, "objects", stack)
        connect.leave_out_unreachable(
            environment, stack, () if plan else [broker.amqp.on for broker in stack.brokers]
        )
    with report.progress() as progress:
        plans = plan_changes(environment, progress, is_dry=plan)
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
        _refuse(environment, plans)
        _apply(environment)
    faults = _effects(environment)
    if faults and not plan:
        raise StackError.of(faults)
    report.warnings(faults)
    return 0


def _apply(environment: Environment) -> None:
    began = time.time()
    with report.progress() as progress:
        playbooks.run("topology", environment, listen=progress.hear)
    environment.mark_described()
    unchanged.remember(environment, began, unchanged.BROKER)


def _effects(environment: Environment) -> list[Fault]:
    """Return faults for RabbitMQ's policies and bindings that lose or duplicate tasks, whoever
    declared them.
    """
    if not environment.stack.exists():
        return []
    stack = Stack.load(environment.stack)
    with reach.opened(environment, stack) as there:
        return broker_effect.faults(there.stack, secrets.read(environment), there.addresses)


def plan_changes(environment: Environment, progress: Progress, *, is_dry: bool = False) -> list[Plan]:
    """Compare every broker with the inventory by the playbook `topology_plan`, which changes no host."""
    stack = Stack.load(environment.stack) if environment.stack.exists() else None
    broker = unchanged.BROKER
    # No host has a record of a managed broker.
    if stack and BROKER not in stack.managed and unchanged.is_unchanged(environment, progress, broker):
        return [Plan(stack.hosts[0].name, True, ())]
    began = time.time()
    answers = playbooks.run("topology_plan", environment, check=is_dry, listen=progress.hear).answers
    plans = [read(host, answers[host]) for host in sorted(answers)]
    if not is_dry and all(plan.is_recorded for plan in plans):
        unchanged.remember(environment, began, unchanged.BROKER)
    return plans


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


def _refuse(environment: Environment, plans: Sequence[Plan]) -> None:
    """Raise StackError if the plans have changes that only `up` can make; the error lists them all."""
    up = "./inv up"
    faults = [Fault(f"no broker answers on {plan.host}", up) for plan in plans if not plan.answers]
    if not faults:
        stack = Stack.load(environment.stack)
        accounts = (*stack.accounts.values(), *(app.account for app in stack.apps))
        ours = {f"user `{account.username}`" for account in accounts}
        faults = [
            Fault(
                f"the password of {entry.what} on {plan.host} changes, and its services need the new one", up
            )
            for plan in plans
            for entry in plan.work
            if entry.what in ours and entry.before and "password" in entry.before
        ]
        needed = ours | {
            f"permissions of user `{app.account.username}` on vhost `{app.vhost}`" for app in stack.apps
        }
        faults += [
            Fault(f"the stack's services still need the {entry.what} on {plan.host}", up)
            for plan in plans
            for entry in plan.work
            if entry.action == "remove" and entry.what in needed
        ]
        consumed = {
            f"queue `{queue}` on vhost `{app.vhost}`"
            for app in stack.apps
            for worker in app.workers
            for queue in worker.queues
        }
        faults += [
            Fault(f"{entry.what} on {plan.host} is declared anew, and its workers must be restarted", up)
            for plan in plans
            for entry in plan.work
            if entry.action == "renew" and entry.what in consumed
        ]
    if faults:
        raise StackError.of(faults)


def _text(value: Any) -> str:
    return f"`{value}`" if isinstance(value, str) else json.dumps(value)
