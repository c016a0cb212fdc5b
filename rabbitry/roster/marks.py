"""Reads and writes the marks by which all hosts know that one is in maintenance."""

from __future__ import annotations

from collections.abc import Mapping, Sequence

from ansible_collections.rabbitry.stack.plugins.module_utils.packing.call import Call
from ansible_collections.rabbitry.stack.plugins.module_utils.services import out_of_service
from ansible_collections.rabbitry.stack.plugins.module_utils.services.out_of_service import Absence

from rabbitry import report
from rabbitry.connections import connect
from rabbitry.errors import Fault, StackError, listed
from rabbitry.roster import record
from rabbitry.stack.environment import Environment
from rabbitry.stack.model import Host, Stack

SECONDS = 20.0


def host_named(stack: Stack, name: str) -> Host:
    """Return the stack's host `name`; raises StackError, which lists the known hosts, if there is none."""
    for host in stack.hosts:
        if host.name == name:
            return host
    raise StackError(
        f"there is no host `{name}`; known: {listed(host.name for host in stack.hosts)}", "./inv status"
    )


def read(environment: Environment, stack: Stack) -> dict[str, Absence]:
    """Ask all hosts which hosts are in maintenance, and return each one's Absence by host name. For a host
    that does not answer, the other hosts' records count.
    """
    hosts = connect.to_all(environment, stack, stack.hosts)
    results = connect.each(hosts, lambda connection: connection.call(Call.of(out_of_service.read), SECONDS))
    if not results.answers:
        raise StackError.of(results.faults)
    known = {name: out_of_service.absences(answer["hosts"]) for name, answer in results.answers.items()}
    return _merged(stack, known)


def read_without_root(environment: Environment, stack: Stack) -> dict[str, Absence]:
    """Return the hosts in maintenance as `read` does, but without root access, which not every command has.
    Hosts that only Ansible can log in to are not asked.
    """
    texts = record.file_of_each(environment, stack, out_of_service.FILE) if stack.can("maintenance") else {}
    return _merged(stack, {host: out_of_service.parse_marks(text).hosts for host, text in texts.items()})


def _merged(stack: Stack, known: Mapping[str, Mapping[str, Absence]]) -> dict[str, Absence]:
    found = {host: mark for marks in known.values() for host, mark in marks.items() if host not in known}
    found |= {host: marks[host] for host, marks in known.items() if host in marks}
    return {host.name: found[host.name] for host in stack.hosts if host.name in found}


def write(environment: Environment, stack: Stack, host: Host, absence: Absence | None) -> Sequence[Fault]:
    """Record on all hosts that `host` is in maintenance, or with `absence` None that it is back; returns the
    faults of the hosts that could not be told.

    StackError when the host itself cannot be told.
    """

    def call(here: str) -> Call:
        arguments = {"here": here, "host": host.name, **({"absence": absence} if absence else {})}
        return Call("maintenance.services", "mark" if absence else "unmark", arguments)

    connect.to(environment, stack, host).call(call(host.name), SECONDS)
    others = connect.to_all(environment, stack, [other for other in stack.hosts if other != host])
    return connect.each(
        others, lambda connection: connection.call(call(connection.host.name), SECONDS)
    ).faults


def left_out(environment: Environment, *, needs_all: bool) -> list[str]:
    """Return the hosts that are in maintenance; raises StackError if the command cannot run without them."""
    if not (stack := Stack.saved(environment.stack)):
        return []
    out = {
        name: absence
        for name, absence in read_without_root(environment, stack).items()
        if not absence.returning
    }
    for name, absence in out.items():
        if absence.stops_stack or needs_all or len(out) == len(stack.hosts):
            error = out_of_service.refusal(name, absence)
            raise StackError(error.message, error.hint)
        report.note(f"{name} is in maintenance, and is skipped")
    return list(out)
