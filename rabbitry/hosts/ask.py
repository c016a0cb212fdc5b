"""Runs a module of the collection on every host and returns the answers, such as evidence or states."""

from __future__ import annotations

import json
import sys
from collections.abc import Collection, Mapping, Sequence
from typing import Any

from rabbitry import events, report
from rabbitry.containers import docker
from rabbitry.errors import Fault, StackError
from rabbitry.hosts import ansible, programs, ssh_access, sudo
from rabbitry.installation import COLLECTIONS
from rabbitry.stack import secrets
from rabbitry.stack.environment import Environment
from rabbitry.stack.model import COMPOSE, Host, Stack

MODULES = "ansible_collections.rabbitry.stack.plugins.module_utils"
DEADLINE = 20.0

Answers = dict[str, dict[str, Any]]


def all_hosts(
    environment: Environment, stack: Stack, module: str, roles: Collection[str]
) -> tuple[Answers, Sequence[Fault]]:
    """({host: its answer}, the faults of hosts without an answer).

    On this machine `module` of module_utils reads {"stack", "secrets", "host"} and writes its answer, both as
    JSON. For remote hosts the playbook `evidence` does the same. `roles` are the accounts whose passwords
    are needed, `app` means all applications.
    """
    if stack.runs_on == COMPOSE:
        containers = docker.tell(environment, stack, logs=module == "evidence.collect")
        return {each.name: _here(environment, each, module, roles, containers) for each in stack.hosts}, ()
    if stack.is_local:
        return {each.name: _here(environment, each, module, roles) for each in stack.hosts}, ()
    answers: Answers = {}

    def keep(event: events.Event) -> None:
        answers.update(event.by_name if isinstance(event, events.Answers) else {})

    try:
        extra = {"rabbitry_collector": module, "rabbitry_accounts": [*roles]}
        ansible.run("evidence", environment, all_or_none=False, extra=extra, listen=keep)
        faults: Sequence[Fault] = ssh_access.refusals(environment)
    except StackError as error:
        if not answers:
            raise
        faults = error.faults
    return {each.name: answers[each.name] for each in stack.hosts if each.name in answers}, faults


def _here(
    environment: Environment,
    where: Host,
    module: str,
    roles: Collection[str],
    containers: Mapping[str, Any] | None = None,
) -> dict[str, Any]:
    """Run the module in a Python process on this machine, which reads the passwords from standard input.

    It runs as root, except with `containers`, the facts from Docker, which need no root.
    """
    document = json.loads(environment.stack.read_text(encoding="utf-8"))
    accounts = document["accounts"] | {f"app/{app['name']}": app["account"] for app in document["apps"]}
    names = {account["secret"] for role, account in accounts.items() if role.partition("/")[0] in roles}
    question: Mapping[str, Any] = {
        "stack": document,
        "secrets": {name: secret for name, secret in secrets.read(environment).items() if name in names},
        "host": where.name,
        **({"docker": containers} if containers else {}),
    }
    # -B: do not write bytecode, which would belong to root, into the user's checkout.
    argv = ["env", f"PYTHONPATH={COLLECTIONS}", sys.executable, "-BS", "-m", f"{MODULES}.{module}"]
    answer = (programs.run if containers else sudo.run)(argv, stdin=json.dumps(question), timeout=DEADLINE)
    if answer.code:
        raise StackError(
            f"the state of the services on {where.name} cannot be read", "./inv up", answer.lines[-15:]
        )
    state: dict[str, Any] = json.loads(answer.output)
    return state


ACCOUNTS = ("monitor", "redis")


def host_states(environment: Environment, stack: Stack) -> dict[str, dict[str, Any]]:
    """{host: the state of its services and servers}; the faults of unreachable hosts are printed."""
    # A broker of somebody else's may tell nobody but its applications.
    accounts = (*ACCOUNTS, "app") if stack.managed else ACCOUNTS
    answers, faults = all_hosts(environment, stack, "evidence.status", accounts)
    for fault in faults:
        report.note(report.block(fault) + "\n")
    return answers
