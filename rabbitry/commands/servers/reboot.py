"""The command `reboot`: takes hosts out one after another, reboots each, and brings it back."""

from __future__ import annotations

import getpass
import shlex
import time
from collections.abc import Sequence

from ansible_collections.rabbitry.stack.plugins.module_utils.services.out_of_service import Absence

from rabbitry import report
from rabbitry.commands.servers.maintenance import bring_back
from rabbitry.connections import connect
from rabbitry.errors import StackError
from rabbitry.maintenance import reboots, turn
from rabbitry.maintenance.turn import Turn
from rabbitry.roster import marks
from rabbitry.stack import abilities
from rabbitry.stack.environment import Environment
from rabbitry.stack.model import Stack

# Seconds in which the cluster's own figures show that the host before is back.
PATIENCE = 60.0


def reboot(environment: Environment, hosts: str = "", *, yes: bool = False) -> None:
    """Reboot all hosts in turn, or the named ones, each as with `maintenance`.

    After an interruption it goes on with the host at which it was. A host that is in maintenance stays so.

    --hosts: only these hosts, separated by commas; you can omit `--hosts` itself
    --yes: do not ask for confirmation
    """
    stack = Stack.load(environment.stack)
    abilities.require(environment, "maintenance", stack)
    named = [marks.host_named(stack, name).name for name in dict.fromkeys(hosts.replace(",", " ").split())]
    out = marks.read(environment, stack)
    due = _due(named or [host.name for host in stack.hosts], out)
    # The host of an interrupted reboot may be on its way back.
    waiting = [
        Turn(environment, stack, stack.host(name)) for name in due if not (name in out and out[name].boot)
    ]
    connect.enter([due_host.connection for due_host in waiting])
    if faults := [fault for due_host in waiting for fault in reboots.refusals(due_host.connection)]:
        raise StackError.of(faults)
    gone = {name for name, absence in out.items() if not absence.boot}
    for due_host in waiting if len(waiting) == len(due) else ():
        if due_host.host.name not in out:
            for sentence in turn.costs(stack, due_host.host.name, due_host.check(gone), gone):
                report.line(sentence)
    if not yes and not report.confirm(f"Reboot {', '.join(due)}{' in turn' if len(due) > 1 else ''}?"):
        raise StackError("nothing was changed", shlex.join(["./inv", "reboot", *named, "--yes"]))
    earlier = [name for absence in out.values() for name in absence.rebooted]
    for place, name in enumerate(due):
        _reboot(Turn(environment, stack, stack.host(name)), out, [*earlier, *due[:place]])
    report.line(f"\nrebooted: {', '.join(due)}")
    for name in gone.intersection(due):
        report.line(
            f"{name} stays in maintenance; bring it back: ./inv maintenance {shlex.quote(name)} --end"
        )


def _due(wanted: Sequence[str], out: dict[str, Absence]) -> list[str]:
    """Return the hosts to reboot, in order. After an interrupted `reboot`, the host at which it stopped comes
    first, and the hosts that it had finished are left out.
    """
    for name, absence in out.items():
        if absence.boot:
            return [name, *(other for other in wanted if other not in (name, *absence.rebooted))]
    return list(wanted)


def _reboot(one: Turn, out: dict[str, Absence], rebooted: Sequence[str]) -> None:
    """Take one host out of the stack, reboot it and bring it back, unless it was in maintenance before. `out`
    has the hosts in maintenance, and is updated.
    """
    name = one.host.name
    with report.progress() as progress:
        if name not in out:
            stops = bool(one.check(out, PATIENCE))
            boot = reboots.identity(one.connection)
            out[name] = Absence(getpass.getuser(), time.time(), stops, boot=boot, rebooted=rebooted)
        absence = out[name]
        before = absence.boot or reboots.identity(one.connection)
        if reboots.is_due(one.connection, before):
            one.take_out(absence, progress)
        with progress.step(f"Reboot {name}") as phase:
            reboots.reboot(one.connection, before)
            phase.changed = 1
    if absence.boot:
        bring_back(one, out)
        del out[name]
