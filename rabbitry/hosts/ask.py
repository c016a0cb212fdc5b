"""Asks every host the same question, such as for evidence or states, and returns the answers."""

from __future__ import annotations

import json
from collections.abc import Collection, Sequence
from typing import Any

from ansible_collections.rabbitry.stack.plugins.module_utils import from_json
from ansible_collections.rabbitry.stack.plugins.module_utils.facts.evidence.question import Chosen
from ansible_collections.rabbitry.stack.plugins.module_utils.facts.sections.status import Status
from ansible_collections.rabbitry.stack.plugins.module_utils.host import files
from ansible_collections.rabbitry.stack.plugins.module_utils.packing.call import Call
from ansible_collections.rabbitry.stack.plugins.module_utils.services import deadlines

from rabbitry import report
from rabbitry.connections import connect
from rabbitry.connections.connection import Connection
from rabbitry.dev_shared import dev_state, own_broker
from rabbitry.errors import Fault, StackError
from rabbitry.stack import absent, secrets
from rabbitry.stack.environment import Environment
from rabbitry.stack.model import Stack

DEADLINE = 20.0
# Functions of module_utils, by name because a command need not spend the time to import them. Those of
# `evidence` take a `Question`.
COLLECTORS = {
    "evidence.collect": ("facts.evidence.collect", "collect"),
    "evidence.status": ("facts.evidence.status", "take"),
    "evidence.services": ("facts.evidence.status", "without_servers"),
    "evidence.programs": ("facts.evidence.programs", "take"),
    "evidence.tasks": ("facts.evidence.tasks", "history"),
    "watch.report": ("watch.report", "report"),
    "watch.trial": ("watch.report", "try_targets"),
}


def all_hosts(
    environment: Environment,
    stack: Stack,
    collector: str,
    roles: Collection[str],
    *,
    tries_tools: bool = False,
) -> tuple[dict[str, Any], Sequence[Fault]]:
    """Run a function that collects facts on every host. Returns the answers by host name, and the faults of
    the hosts without an answer; raises StackError when no host answers.

    `collector` is one of COLLECTORS, and an answer is the JSON of what its function returns. `roles` are the
    accounts whose passwords it needs, `app` means all applications.
    """
    document = json.loads(environment.stack.read_text(encoding="utf-8"))
    accounts = document["accounts"] | {f"app/{app['name']}": app["account"] for app in document["apps"]}
    names = {account["secret"] for role, account in accounts.items() if role.partition("/")[0] in roles}
    passwords = {name: secret for name, secret in secrets.read(environment).items() if name in names}

    imports = collector == "evidence.collect"
    seconds = DEADLINE + (deadlines.for_import(0, import_seconds(environment)) if imports else 0)
    # The pages are requested first, on a host that has just started services.
    seconds += DEADLINE if collector == "evidence.programs" else 0
    used = (own_broker.as_used(environment, own) for own in stack.per_app() if own.app.servers_only)
    of_dev = {app.name: dev_state.read(environment, app.name) for app in stack.apps}
    sent = {name: dev.sent for name, dev in of_dev.items() if dev}
    chosen = [Chosen.of(own, own.app, sent.get(own.app.name, ())) for own in used]
    starting = [name for name, dev in of_dev.items() if dev and dev.phase != "failed" and dev.queues is None]
    pages = {f"{app}/{name}": url for app, dev in of_dev.items() if dev for name, url in dev.pages.items()}

    def ask(connection: Connection) -> Any:
        arguments = {}
        if collector.startswith("evidence."):
            arguments["question"] = {
                "stack": document,
                "secrets": passwords,
                "host": connection.host.name,
                "docker": connection.facts(logs=collector == "evidence.collect"),
                "chosen": chosen,
                "starting": starting,
                "pages": pages if connection.host.is_local else {},
                "tries_tools": tries_tools,
            }
        return connection.call(Call(*COLLECTORS[collector], arguments), seconds)

    connections = connect.to_all(environment, stack)
    if not all(one.lost() for one in connections):
        # At once, because the servers of the others may first wait for that host too.
        absent.name(environment, connect.unreachable(environment, stack).values())
    results = connect.each(connections, ask)
    if not results.answers:
        raise StackError.of(results.faults)
    return results.answers, results.faults


ACCOUNTS = ("monitor", "redis", "app")


def host_states(environment: Environment, stack: Stack, *, servers: bool = True) -> dict[str, Status]:
    """Ask every host for the state of its services and `servers`, and return the answers by host name. The
    faults of unreachable hosts are printed.
    """
    collector, roles = ("evidence.status", ACCOUNTS) if servers else ("evidence.services", ())
    answers, faults = all_hosts(environment, stack, collector, roles)
    absent.name(environment, filter(absent.host_of, faults))
    for fault in (one for one in faults if not absent.host_of(one)):
        report.note(report.block(fault) + "\n")
    return from_json.read(dict[str, Status], answers)


def import_seconds(environment: Environment) -> float:
    """The seconds of the slowest trial import of an application; 0 if none is recorded."""
    facts = files.json_or_empty(environment.state / "applications.json")
    return float(max((app.get("import_seconds", 0) for app in facts.values()), default=0))
