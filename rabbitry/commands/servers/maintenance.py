"""The command `maintenance`: takes a host out of the stack for planned work, and brings it back."""

from __future__ import annotations

import getpass
import shlex
import time

from ansible_collections.rabbitry.stack.plugins.module_utils.services.out_of_service import Absence

from rabbitry import report
from rabbitry.errors import StackError
from rabbitry.maintenance import turn
from rabbitry.maintenance.turn import Turn
from rabbitry.roster import marks, record
from rabbitry.roster.around import around
from rabbitry.stack import abilities
from rabbitry.stack.environment import Environment
from rabbitry.stack.model import Stack
from rabbitry.stack.traits import DECLARED, Invocation


def maintenance(environment: Environment, host: str = "", *, end: bool = False, yes: bool = False) -> None:
    """Take a host out, or bring it back; without a host, list those that are out.

    Its workers finish their tasks, and other hosts take over from its broker, Redis and beat. It stays out,
    without alerts, also across reboots and `up`. StackError where a majority would be lost.

    --host: the host's name; you can omit `--host` itself
    --end: put the host back into service, and wait until it is safe to take out the next host
    --yes: do not ask for confirmation, even if tasks will have to wait
    """
    stack = Stack.load(environment.stack)
    abilities.require(environment, "maintenance", stack)
    chosen = marks.host_named(stack, host) if host else None
    out = marks.read(environment, stack)
    if end and not chosen and len(out) == 1:
        chosen = stack.host(next(iter(out)))
    if chosen is None:
        _show(stack, out)
        if end and out:
            raise StackError("several hosts are in maintenance", f"./inv maintenance {min(out)} --end")
    elif end:
        _end(Turn(environment, stack, chosen), out)
    else:
        _begin(Turn(environment, stack, chosen), out, yes=yes)


def _show(stack: Stack, out: dict[str, Absence]) -> None:
    rows = [
        (name, absence.user, time.strftime("%H:%M on %d %B", time.localtime(absence.since)))
        for name, absence in out.items()
    ]
    if rows:
        report.table(rows, ("in maintenance", "by", "since"))
    else:
        report.line(f"no host is in maintenance; take one out: ./inv maintenance {stack.hosts[0].name}")


def _begin(one: Turn, out: dict[str, Absence], *, yes: bool) -> None:
    name = one.host.name
    absence = out.get(name)
    if absence is None or absence.returning:
        stops = one.check(out.keys() - {name})
        if costs := turn.costs(one.stack, name, stops, out):
            for sentence in costs:
                report.line(sentence)
            if not yes and not report.confirm(f"Take {name} out?"):
                raise StackError("nothing was changed", f"./inv maintenance {shlex.quote(name)} --yes")
        absence = Absence(getpass.getuser(), time.time(), stops_stack=bool(stops))
    with report.progress() as progress:
        one.take_out(absence, progress)
    report.line(f"\n{name} is in maintenance; bring it back: ./inv maintenance {shlex.quote(name)} --end")


def _end(one: Turn, out: dict[str, Absence]) -> None:
    name = one.host.name
    if name not in out:
        # Hosts that did not answer at its return still have its mark.
        report.warnings(marks.write(one.environment, one.stack, one.host, None))
        report.line(f"{name} is not in maintenance")
        return
    bring_back(one, out)
    report.line(f"\n{name} is back{'; the next host may go' if len(one.stack.hosts) > 1 else ''}")


def bring_back(one: Turn, out: dict[str, Absence]) -> None:
    """Bring a host back from maintenance: start its servers, apply the changes that it has missed, then start
    its workers.
    """
    environment, name = one.environment, one.host.name
    with report.progress() as progress:
        one.start_servers(out[name], progress)
    if name in record.read(environment, one.stack).behind:
        from rabbitry.commands.setup.up import up

        with around(environment, Invocation("up", DECLARED["up"], {"limit": name})):
            up(environment, limit=name)
    with report.progress() as progress:
        one.start_workers(out, progress)
