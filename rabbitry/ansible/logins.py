"""How the inventory logs in to each host. Ansible's answer holds until what it has read for that changes.

The answer is kept in the environment's state, unless the inventory has a password for sudo.
"""

from __future__ import annotations

import json
import time
from collections.abc import Mapping, Sequence
from contextlib import suppress
from dataclasses import replace
from pathlib import Path
from typing import NamedTuple

from ansible_collections.rabbitry.stack.plugins.module_utils.host import files
from ansible_collections.rabbitry.stack.plugins.module_utils.stack import projects
from ansible_collections.rabbitry.stack.plugins.plugin_utils import reads
from ansible_collections.rabbitry.stack.plugins.plugin_utils.preflight.ssh_access import Login
from ansible_collections.rabbitry.stack.plugins.plugin_utils.reads import Read

from rabbitry import unexpected
from rabbitry.ansible import inventory_digest, process, run_log, ssh_access
from rabbitry.ansible.inventory import is_in_containers, without_hosts
from rabbitry.ansible.inventory_files import check_files
from rabbitry.ansible.process import Request
from rabbitry.ansible.ssh_access import HostAccess
from rabbitry.events import Event, Logins
from rabbitry.installation import version
from rabbitry.stack import absent
from rabbitry.stack.environment import Environment

PLAYBOOK = "logins"


class _Answer(NamedTuple):
    """Ansible's `logins`, what it has `read` for them, the `stack_*` variables that are `unused` by them,
    and the `digest` of the rest.
    """

    logins: dict[str, Login]
    read: Read
    unused: list[str]
    digest: str


# What Ansible has answered to this process, by the state directory.
_answered: dict[Path, _Answer] = {}


def _digest(environment: Environment, read: Read, unused: Sequence[str]) -> str:
    """The digest of all that decides the logins."""
    inventory = inventory_digest.of_inventory(environment, read, unused)
    opened = inventory_digest.of_paths(map(Path, read["opened"]))
    # The inventory plugin `defaults` gives ssh a project's file of host keys, if there is one.
    has_keys = (environment.root / projects.HOST_KEYS).is_file()
    return f"{inventory} {opened} {version()} {is_in_containers(environment)} {has_keys}"


def known(environment: Environment) -> dict[str, Login]:
    """Return the logins by host name; {} if only Ansible can tell them."""
    with unexpected.shortcut():
        answer = _answered.get(environment.state)
        if answer and answer.digest == _digest(environment, answer.read, answer.unused):
            return answer.logins
        with suppress(OSError, ValueError, KeyError, TypeError):
            saved = json.loads((environment.state / ssh_access.FILE).read_bytes())
            is_same = saved["inventory"] == _digest(environment, saved["read"], saved["unused"])
            if is_same and inventory_digest.is_lasting(environment, saved["read"]):
                return {host["name"]: Login(**host["login"]) for host in saved["hosts"]}
    return {}


def read(environment: Environment) -> dict[str, Login]:
    """Return the logins by host name, without connecting to any host."""
    if found := known(environment):
        return found
    _ask(environment, Request(playbooks=[PLAYBOOK]))
    return _answered[environment.state].logins


def test_access(environment: Environment, secret: str | None) -> dict[str, HostAccess]:
    """Test whether Ansible can log in to each host and become root with the sudo password `secret`; returns
    the results by host name.
    """
    lost = absent.lost(environment)
    extra = {"rabbitry_tests_logins": True, "rabbitry_lost": list(lost)}
    request = Request(playbooks=[PLAYBOOK], extra=extra, secret=secret)
    found = _ask(environment, request)
    return {name: replace(access, fault=lost.get(access.ssh, access.fault)) for name, access in found.items()}


def tested_before(request: Request) -> Request:
    """Return a request that first tests the logins, and goes on only if every host lets the user in."""
    extra = {**request.extra, "rabbitry_tests_logins": True, "rabbitry_needs_logins": True}
    return replace(request, playbooks=[PLAYBOOK, *request.playbooks], extra=extra)


def keep(environment: Environment, began: float, answer: Logins) -> dict[str, HostAccess]:
    """Keep the `answer` of a playbook that `began` at this time; returns its results by host name."""
    logins = {host["access"]["name"]: Login(**host["login"]) for host in answer.hosts}
    read = reads.merged([host["read"] for host in answer.hosts])
    unused = sorted(set.intersection(*(set(host["unused"]) for host in answer.hosts)))
    digest, is_lasting = "", False
    with unexpected.shortcut():
        digest = _digest(environment, read, unused)
        is_lasting = bool(
            not any(login.password for login in logins.values())
            and inventory_digest.is_lasting(environment, read, began)
            and inventory_digest.of_paths(map(Path, read["opened"]), began)
        )
    _answered[environment.state] = _Answer(logins, read, unused, digest)
    hosts = [{**host["access"], "login": {**host["login"], "password": ""}} for host in answer.hosts]
    document: Mapping[str, object] = {
        "schema": 1,
        "inventory": digest if is_lasting else "",
        "read": read,
        "unused": unused,
        "hosts": hosts,
    }
    files.write(environment.state / ssh_access.FILE, f"{json.dumps(document, indent=2)}\n".encode(), 0o600)
    return ssh_access.by_host(hosts)


def _ask(environment: Environment, request: Request) -> dict[str, HostAccess]:
    check_files(environment)
    events: list[Event] = []
    began = time.time()
    with run_log.reading(environment, PLAYBOOK) as (log, _):
        process.play(environment, request, log, None, events.append)
    log.unlink(missing_ok=True)
    answer = next((event for event in events if isinstance(event, Logins)), None)
    if answer is None:
        raise without_hosts(environment)
    return keep(environment, began, answer)
