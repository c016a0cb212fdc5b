"""What commands do about the roster: before they begin, and when they have ended."""

from __future__ import annotations

import contextlib
import re
from collections.abc import Iterator, Sequence
from dataclasses import replace

from rabbitry import report
from rabbitry.ansible import inventory
from rabbitry.connections import connect
from rabbitry.controller import programs
from rabbitry.errors import Fault, StackError, listed
from rabbitry.roster import behind, departed, marks, record
from rabbitry.roster.record import Roster
from rabbitry.stack import absent
from rabbitry.stack.environment import Environment
from rabbitry.stack.model import Stack
from rabbitry.stack.traits import Invocation

# A host that is left out of such a change is behind.
MISSED = ("brokers", "releases", "everything")
# Options of `up` after which a host that was left out could not join the others again.
FOR_ALL_HOSTS = ("new_passwords", "upgrade")


@contextlib.contextmanager
def around(environment: Environment, command: Invocation, without: str = "") -> Iterator[None]:
    """Wrap the run of a command: leave out the hosts in `without` (separated by commas), and update the
    roster, which records the stack's hosts and the changes that they have missed.
    """
    names, traits = _names(without), command.traits
    if names:
        _refuse_wrong_use(environment, command, names)
        absent.leave_out(environment, names)
    needs_all = command.has(FOR_ALL_HOSTS) or (traits.hosts == "all" and bool(command.changes))
    if needs_all or traits.hosts in ("in service", "most"):
        absent.leave_out(environment, marks.left_out(environment, needs_all=needs_all))
    if stack := _model(environment):
        _before(environment, stack, command)
    changes = command.changes in MISSED
    try:
        yield
    except StackError as error:
        if changes and absent.has_begun_change(environment) and (stack := _model(environment)):
            with contextlib.suppress(StackError):
                record.write(
                    environment, stack, _marked(environment, stack, record.read(environment, stack), command)
                )
        if traits.hosts in ("most", "any") and not command.has((*FOR_ALL_HOSTS, "host")):
            raise _with_way_out(environment, error, command, names) from error
        raise
    if traits.projects == "removes" and not environment.stack.exists():
        record.own_copy(environment).unlink(missing_ok=True)
    if traits.hosts == "any" and names:
        report.warnings(
            [Fault(f"the stack stays on {', '.join(names)}", f"./inv {command.name}   # when all are back")]
        )
    if (traits.checks_roster or traits.changes in MISSED) and (stack := _model(environment)):
        roster = record.read(environment, stack)
        if changes:
            roster = _after_change(environment, stack, roster, command)
        report.warnings([*behind.warnings(roster, stack), *departed.warnings(roster, stack)])


def _names(text: str) -> list[str]:
    return [name.strip() for name in text.split(",") if name.strip()]


def _limit(command: Invocation) -> list[str]:
    return _names(command.options.get("limit", ""))


def _model(environment: Environment) -> Stack | None:
    """Load the stack's model; None if there is none, or if the stack only ever ran on this machine."""
    stack = Stack.saved(environment.stack)
    return stack if stack and (not stack.is_local or record.own_copy(environment).exists()) else None


def _refuse_wrong_use(environment: Environment, command: Invocation, names: Sequence[str]) -> None:
    listing = inventory.listed(environment)
    known = sorted({host for group in inventory.GROUPS for host in inventory.members(listing, group)})
    faults = [
        Fault(f"there is no host `{name}`; known: {listed(known)}", "./inv status")
        for name in names
        if name not in known
    ]
    if set(known) <= set(names):
        faults.append(Fault("`--without` names every host of the stack", f"./inv {command.name}"))
    for option in (f"--{host.replace('_', '-')}" for host in FOR_ALL_HOSTS if command.has([host])):
        faults.append(
            Fault(
                f"`{option}` needs all hosts: one that is left out could not join the others again",
                f"./inv up {option}",
            )
        )
    if both := set(names) & set(_limit(command)):
        faults.append(Fault(f"`--limit` and `--without` both name {listed(sorted(both))}", "./inv up --help"))
    if faults:
        raise StackError.of(faults)


def _before(environment: Environment, stack: Stack, command: Invocation) -> None:
    # The command may write a model without a host that was set up before there was a roster.
    if not record.own_copy(environment).exists() and environment.in_use.exists():
        record.keep_copy(environment, Roster(stack.env, record.members(environment, stack), {}))
    if command.traits.changes != "everything":
        return
    # This also finds the hosts that cannot be reached, for which Ansible would wait longer.
    roster, limit = record.read(environment, stack), _limit(command)
    if limit or not command.changes:
        connect.leave_out_unreachable(environment, stack, limit)
    if command.changes and (back := _taking_part(environment, stack, roster, limit)):
        behind.tell_refusals(environment, stack, roster, back)


def _taking_part(environment: Environment, stack: Stack, roster: Roster, limit: Sequence[str]) -> list[str]:
    """Return the hosts that have missed earlier changes and take part in this command."""
    names = [
        connection.host.name for connection in connect.to_all(environment, stack) if not connection.lost()
    ]
    return [name for name in names if name in roster.behind and (name in limit or not limit)]


def _marked(environment: Environment, stack: Stack, roster: Roster, command: Invocation) -> Roster:
    """Return the roster with each host marked as behind that `command` leaves out and would have changed."""
    concerned = behind.hosts_changed_by(stack, command.changes)
    missing = [name for name in absent.left_out(environment) if name in concerned]
    return behind.marked(roster, missing, command.name)


def _after_change(environment: Environment, stack: Stack, roster: Roster, command: Invocation) -> Roster:
    limit, is_whole = _limit(command), command.changes == "everything"
    back, faults = _taking_part(environment, stack, roster, limit), list[Fault]()
    if back and command.changes != "brokers":
        roster, faults = behind.caught_up(environment, stack, roster, back, is_whole=is_whole)
    roster = roster if limit else _marked(environment, stack, roster, command)
    roster = replace(roster, hosts={**roster.hosts, **record.members(environment, stack)})
    roster = record.write(environment, stack, roster)
    if is_whole and (settled := departed.without_settled(environment, stack, roster)) != roster:
        roster = record.write(environment, stack, settled)
    for name in (name for name in back if name not in roster.behind):
        report.line(f"\nhost {name} has caught up")
    report.warnings(faults)
    return roster


def _with_way_out(
    environment: Environment, error: StackError, command: Invocation, names: Sequence[str]
) -> StackError:
    """Return `error` with a hint to repeat the command with `--without` the unreachable hosts; unchanged if
    the stack cannot do without them.
    """
    lost = [name for name in dict.fromkeys(map(absent.host_of, error.faults)) if name and name not in names]
    stack = _model(environment)
    if not lost or not stack or {host.name for host in stack.hosts} <= {*names, *lost}:
        return error
    if command.traits.hosts != "any" and not _can_do_without(stack, [*names, *lost]):
        return error
    typed = re.sub(r" --without[ =](?:'[^']*'|\S+)", "", programs.typed_command())
    hint = f"{typed} --without {','.join([*names, *lost])}"
    return error.with_faults(
        replace(fault, hint=hint) if absent.host_of(fault) in lost else fault for fault in error.faults
    )


def _can_do_without(stack: Stack, names: Sequence[str]) -> bool:
    """Whether the stack works without these hosts: it has a worker, and most nodes of its servers."""
    servers = (
        [host.name for host in stack.hosts if group in host.groups] for group in ("brokers", "backends")
    )
    has_servers = all(len(set(hosts) - set(names)) * 2 > len(hosts) for hosts in servers if hosts)
    return has_servers and any(worker.host not in names for app in stack.apps for worker in app.workers)
