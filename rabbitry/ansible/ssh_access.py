"""Gets root access to remote hosts: tests it, asks for the sudo password, reports all failures at once."""

from __future__ import annotations

import json
from collections.abc import Callable, Collection, Iterable, Mapping
from dataclasses import dataclass, field, replace
from typing import Any

from rabbitry import report
from rabbitry.errors import Fault, StackError
from rabbitry.stack import absent
from rabbitry.stack.environment import Environment

TRIES = 3
FILE = "access.json"
# Tests the access to all hosts, with a password or without, and returns {host: its access}.
Test = Callable[[str | None], Mapping[str, "HostAccess"]]


@dataclass(frozen=True)
class HostAccess:
    """The access to a host: the ssh command (empty for other connections), the user and the test's result."""

    name: str
    ssh: tuple[str, ...]
    user: str
    state: str
    fault: Fault | None = None


@dataclass(frozen=True)
class AccessReport:
    """The access to all hosts of an environment, and the sudo password, which is only kept in memory."""

    hosts: Mapping[str, HostAccess]
    secret: str | None = field(default=None, repr=False)

    @property
    def entered(self) -> list[str]:
        return self.in_state("entered")

    @property
    def faults(self) -> dict[str, Fault]:
        return {name: host.fault for name, host in self.hosts.items() if host.fault}

    def without(self, names: Collection[str]) -> AccessReport:
        return replace(self, hosts={name: host for name, host in self.hosts.items() if name not in names})

    def in_state(self, state: str) -> list[str]:
        return [name for name, host in self.hosts.items() if host.state == state]


_known: dict[Environment, AccessReport] = {}
# The passwords of forgotten reports.
_typed: dict[Environment, str | None] = {}
_offered: dict[Environment, Mapping[str, HostAccess]] = {}


def offer(environment: Environment, results: Mapping[str, HostAccess]) -> None:
    """Give the next `enter` the `results` of a test without a password, so that it need not repeat that."""
    _offered[environment] = results


def enter(environment: Environment, test: Test, *, all_or_none: bool = True) -> AccessReport:
    """Get root access to all hosts; asks for a password if needed, but only once in this process.

    StackError with the faults of all hosts when one has no access; without `all_or_none`, when no host has.
    Hosts that the command leaves out need no access.
    """
    access, left_out = _known.get(environment), absent.left_out(environment)
    if access is None:
        typed = _typed.get(environment)
        offered = _offered.pop(environment, None)
        first = offered if offered and typed is None else test(typed)
        for host in first.values():
            absent.note(environment, host.ssh, host.fault)
        access = _ask_password(AccessReport(first, typed), test, left_out, patient=not all_or_none)
        _known[environment] = access
        for host in access.hosts.values():
            absent.note(environment, host.ssh, host.fault)
    needed = access.without(left_out)
    if needed.faults and (all_or_none or not needed.entered):
        raise StackError.of(_faults_to_report(needed))
    return access


def forget(environment: Environment) -> None:
    """Let the next `enter` test the access again, with the password that the user has typed."""
    _offered.pop(environment, None)
    if access := _known.pop(environment, None):
        _typed[environment] = access.secret


def read(environment: Environment) -> dict[str, HostAccess]:
    """Return each host's ssh command and user as Ansible has last told them; {} if it never has."""
    path = environment.state / FILE
    return by_host(json.loads(path.read_text(encoding="utf-8"))["hosts"]) if path.exists() else {}


def by_host(results: Iterable[Mapping[str, Any]]) -> dict[str, HostAccess]:
    """Convert the results of the action `access` to HostAccess objects, by host name."""
    return {
        each["name"]: HostAccess(
            each["name"],
            tuple(each["ssh"]),
            each["user"],
            each["state"],
            Fault.from_dict(each) if "message" in each else None,
        )
        for each in results
    }


def _faults_to_report(access: AccessReport) -> list[Fault]:
    """Return the hosts' access faults to show to the user. A missing sudo password only counts if there is no
    terminal to ask on.
    """
    suffix = ", and there is no terminal to ask on"
    unasked = {name: replace(fault, message=fault.message + suffix) for name, fault in access.faults.items()}
    return [
        unasked[name] if access.hosts[name].state == "password" else fault
        for name, fault in access.faults.items()
        if access.hosts[name].state != "password" or not report.has_keyboard()
    ]


def _ask_password(
    access: AccessReport, test: Test, left_out: Collection[str], *, patient: bool
) -> AccessReport:
    """Ask for the sudo password if hosts need it. Without `patient` do not ask if other hosts fail anyway."""
    hosts, needed = access.in_state("password"), access.without(left_out)
    others_fail = len(needed.faults) > len(needed.in_state("password"))
    if not hosts or not report.has_keyboard() or (others_fail and not patient):
        return access
    users = sorted({access.hosts[name].user for name in hosts} - {""})
    question = f"sudo password of {' and '.join(users) or 'the user'} on {', '.join(hosts)}: "
    for _ in range(TRIES):
        typed = report.ask_secret(question)
        access = AccessReport(test(typed), typed)
        if not [name for name in access.in_state("wrong") if name in hosts]:
            break
    return access
