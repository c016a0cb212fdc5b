"""Gets the evidence of every host, from the hosts or from a file, and saves it to a file."""

from __future__ import annotations

import json
import os
import time
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import TypedDict

from ansible_collections.rabbitry.stack.plugins.module_utils.checks.evidence import (
    SCHEMA,
    Evidence,
    HostDocument,
)
from ansible_collections.rabbitry.stack.plugins.module_utils.checks.limits import SHORT_LIFE
from ansible_collections.rabbitry.stack.plugins.module_utils.checks.problems.redis_replication import (
    SETTLING,
    is_settling,
)
from ansible_collections.rabbitry.stack.plugins.module_utils.from_json import as_data

from rabbitry.ansible.current_model import current
from rabbitry.connections import connect
from rabbitry.controller import own_shell, programs
from rabbitry.errors import Fault, StackError
from rabbitry.hosts import ask
from rabbitry.projects import scope
from rabbitry.stack.environment import Environment
from rabbitry.stack.model import App, Stack

ROLES = ("app", "admin", "monitor", "redis", "flower")
SETTLING_PAUSE = 3.0


class SavedEvidence(TypedDict):
    """What `doctor --save` writes; `stack` is the content of stack.json."""

    schema: int
    stack: object
    evidence: list[HostDocument]


@dataclass(frozen=True)
class StackEvidence:
    """The stack, the evidence of its hosts, and the errors of hosts that gave none."""

    stack: Stack
    evidence: Sequence[Evidence]
    unreachable: Sequence[Fault]
    document: SavedEvidence
    others: Sequence[App] = ()
    """The applications that were left out of `stack`, because the command is for a project."""


def from_hosts(environment: Environment, *, tries_tools: bool = False) -> StackEvidence:
    """Collect the evidence of every host of the environment, without changing a host. With `tries_tools` the
    servers' tools are run meanwhile.
    """
    stack = current(environment)
    answers, faults = ask.all_hosts(environment, stack, "evidence.collect", ROLES, tries_tools=tries_tools)
    if (name := connect.broker_here(stack)) in answers and (facts := answers[name]["sections"].get("facts")):
        facts["caller"] = as_data(own_shell.look()) if _has_tools_on_path(facts) else None
    document: SavedEvidence = {
        "schema": SCHEMA,
        "stack": json.loads(environment.stack.read_text(encoding="utf-8")),
        "evidence": list(answers.values()),
    }
    evidence = [Evidence.from_data(answer) for answer in answers.values()]
    others = scope.other_apps(environment, stack)
    return StackEvidence(stack.without_apps(others), evidence, faults, document, others)


def _has_tools_on_path(facts: Mapping[str, object]) -> bool:
    # On Linux the role `shell_path` has a ledger unless the inventory turns it off.
    ours = facts.get("ours")
    return isinstance(ours, list) and (programs.is_mac() or "shell_path" in ours)


def after_fix(environment: Environment) -> StackEvidence:
    """Collect the evidence of every host after a fix, late enough to show whether a crash loop has ended.

    A service that its supervisor has just restarted counts as crashing until it has run for SHORT_LIFE.
    Sentinels need some seconds to give each Redis its role.
    """
    collected, deadline = from_hosts(environment), time.monotonic() + SETTLING
    while time.monotonic() < deadline and any(
        is_settling(collected.stack, one) for one in collected.evidence
    ):
        time.sleep(SETTLING_PAUSE)
        collected = from_hosts(environment)
    if any(host.runs(name) and host.crashes(name) for host in collected.evidence for name in host.services):
        time.sleep(SHORT_LIFE)
        return from_hosts(environment)
    return collected


def read(path: Path) -> StackEvidence:
    """Read a file that `write` wrote, perhaps on another machine; StackError for any other file."""
    hint = f"./inv doctor --save {path}"
    try:
        document = json.loads(path.read_text(encoding="utf-8"))
        if document.get("schema") != SCHEMA:
            raise ValueError(f"schema {document.get('schema')!r} instead of {SCHEMA}")
        stack = Stack.from_data(document["stack"])
        evidence = [Evidence.from_data(_as_collected_today(of_host)) for of_host in document["evidence"]]
    except FileNotFoundError as error:
        raise StackError(f"`{path}` does not exist", hint) from error
    except (OSError, ValueError, KeyError, TypeError, AttributeError) as error:
        raise StackError(f"`{path}` is not a usable file from `doctor --save`: {error}", hint) from error
    return StackEvidence(stack, evidence, (), document)


def _as_collected_today(document: HostDocument) -> HostDocument:
    """Convert a host's saved document in place. Raises ValueError if most checks would lack their data."""
    if "servers" not in document["sections"] | document["faults"]:
        raise ValueError("it lacks the servers' figures, as those of Rabbitry 1.0.0 do")
    for app in (document["sections"].get("app") or {}).values():
        # Up to 1.7.0 a project that could not be examined is {}, which would pass for one without tasks.
        app["project"] = app.get("project") or None
    return document


def write(collected: StackEvidence, path: Path) -> None:
    """Write the evidence, which has no passwords, to a file that only its owner can read."""
    text = json.dumps(collected.document, indent=1)
    try:
        descriptor = os.open(path, os.O_WRONLY | os.O_CREAT | os.O_TRUNC, 0o600)
        with os.fdopen(descriptor, "w", encoding="utf-8") as stream:
            os.fchmod(descriptor, 0o600)
            stream.write(text)
    except OSError as error:
        raise StackError(f"`{path}` cannot be written: {error.strerror}", "./inv doctor --json") from error
