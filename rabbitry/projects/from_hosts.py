"""Gives each clone of a project what git does not have of its servers.

The playbooks take the passwords and the CA from the hosts, and every command the roster. This module adds the
model, the facts about the application and the hosts' ssh keys.
"""

from __future__ import annotations

import json
import os
import time
from collections.abc import Iterator, Sequence
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager, suppress

from ansible_collections.rabbitry.stack.plugins.module_utils.host import files
from ansible_collections.rabbitry.stack.plugins.module_utils.packing.call import Call
from ansible_collections.rabbitry.stack.plugins.module_utils.records import seal
from ansible_collections.rabbitry.stack.plugins.module_utils.stack import projects

from rabbitry import report
from rabbitry.ansible import logins, playbooks, ssh_login
from rabbitry.connections import connect
from rabbitry.connections.connection import WHOSE_STACK, Connection
from rabbitry.controller import programs
from rabbitry.errors import StackError
from rabbitry.projects import sharing
from rabbitry.stack import absent, user_files
from rabbitry.stack.environment import Environment
from rabbitry.stack.model import Stack
from rabbitry.stack.traits import Invocation, Traits
from rabbitry.stack.variable_files import from_here

FACTS = "applications.json"
SECONDS = 20.0


def learn_stack(environment: Environment, traits: Traits) -> None:
    """Write the model of a project's servers that another clone has set up, and copy their passwords."""
    if traits.writes_model or traits.projects in ("adds", "removes") or environment.stack.exists():
        return
    if environment.project_folder and _may_have_stack(environment):
        with report.progress() as progress:
            playbooks.run("describe", environment, listen=progress.hear, all_or_none=False)
        environment.mark_described()


def _may_have_stack(environment: Environment) -> bool:
    """False if each host says that it has no stack. This asks for no password."""
    by_host, script = logins.read(environment), WHOSE_STACK.read_text(encoding="utf-8")

    def is_empty(name: str) -> bool:
        ssh = by_host[name].ssh
        answer = ssh_login.run_as_user(environment, name, ssh, script) if ssh else None
        return answer is not None and answer.code == 0 and not answer.output.strip()

    with ThreadPoolExecutor(ssh_login.LOGINS_AT_ONCE) as pool:
        return not all(pool.map(is_empty, by_host))


@contextmanager
def kept_in_step(environment: Environment, command: Invocation) -> Iterator[None]:
    """Around a command that changes a project's servers: begin with the facts of the last clone that did so,
    and leave the new ones on the hosts. With other facts, such as the queues of earlier releases, `deploy`
    would find the variables changed.
    """
    if not environment.project_folder or command.changes not in ("releases", "everything"):
        yield
        return
    # `up` finds all facts anew.
    before = b"" if command.changes == "everything" else _take_facts(environment)
    try:
        yield
    except StackError as error:
        # A release that was taken back leaves its queues.
        if error.exit_code != playbooks.INTERRUPTED and absent.has_begun_change(environment):
            _leave_facts(environment, before)
        raise
    has_changed = absent.has_begun_change(environment)
    if has_changed:
        _leave_facts(environment, before)
    if command.changes == "everything":
        if has_changed or not (environment.root / projects.HOST_KEYS).exists():
            _record_host_keys(environment)
        report.warnings(sharing.warnings(environment))


def _connections(environment: Environment) -> list[Connection]:
    stack = Stack.saved(environment.stack)
    return connect.to_all(environment, stack) if stack else []


def _take_facts(environment: Environment) -> bytes:
    """Replace this clone's facts by the newest that a host has, and return them; b"" if no host has any."""
    kept = []
    # The command itself says why a host cannot be asked.
    with suppress(StackError, ValueError):
        playbooks.enter(environment, [])
        call = Call.of(seal.read_facts)
        answers = connect.each(_connections(environment), lambda host: host.call(call, SECONDS)).answers
        kept = [json.loads(text) for text in answers.values() if text]
    newest: bytes = max(kept, key=lambda copy: copy["time"])["facts"].encode() if kept else b""
    if newest and newest != files.read(environment.state / FACTS):
        files.write(environment.state / FACTS, newest, 0o600)
        # The model was made of other facts, so the command writes it again.
        os.utime(environment.stack, (0, 0))
    return newest


def _leave_facts(environment: Environment, before: bytes) -> None:
    """Give the hosts this clone's facts, unless they are those from `before`."""
    facts = files.read(environment.state / FACTS) or b""
    if facts and facts != before:
        call = Call.of(seal.keep_facts, text=json.dumps({"time": time.time(), "facts": facts.decode()}))
        with suppress(StackError):
            connect.each(_connections(environment), lambda host: host.call(call, SECONDS))


def _record_host_keys(environment: Environment) -> None:
    """Write the hosts' public ssh keys into the project, so that other clones know them. They are read over
    connections that this user's ssh has verified.
    """
    connections = _connections(environment)
    answers = connect.at_once(connections, lambda host: host.run_as_user("cat /etc/ssh/ssh_host_*_key.pub"))
    keys = {}
    for connection, answer in zip(connections, answers, strict=True):
        found = [
            " ".join(words[:2]) for line in (answer or "").splitlines() if _is_key(words := line.split())
        ]
        if found and (name := _known_as(ssh_login.ssh_of(environment, connection.host.name))):
            keys[name] = found
    path = environment.root / projects.HOST_KEYS
    before = (files.read(path) or b"").decode(errors="replace").splitlines()
    lines = [line for line in before if line.partition(" ")[0] not in keys]
    lines += [f"{name} {key}" for name, found in keys.items() for key in found]
    if set(lines) != set(before):
        user_files.write(path, "".join(f"{line}\n" for line in lines).encode())
        report.line(f"\nwrote {from_here(path)}: commit it, and other clones know the hosts' ssh keys")


def _is_key(words: Sequence[str]) -> bool:
    """Whether a line is a public key, and not what a login shell prints."""
    return len(words) > 1 and words[1].startswith("AAAA")


def _known_as(ssh: Sequence[str]) -> str:
    """The name under which an ssh command looks up its host's key; "" if ssh does not tell."""
    lines = programs.run([ssh[0], "-G", *ssh[1:]]).output.splitlines()
    options = {name: value for name, _, value in (line.partition(" ") for line in lines)}
    host, port = options.get("hostname", ""), options.get("port", "22")
    return options.get("hostkeyalias") or (host if port == "22" else f"[{host}]:{port}")
