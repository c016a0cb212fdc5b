"""What the running command knows of absent hosts: those that it leaves out, and those that it cannot reach.

A host that cannot be reached is waited for once in a command, and named once.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable, Sequence
from dataclasses import dataclass, field
from pathlib import Path

from rabbitry import report
from rabbitry.errors import Fault
from rabbitry.stack.environment import Environment


@dataclass
class _Absent:
    left_out: list[str] = field(default_factory=list)
    lost: dict[tuple[str, ...], Fault] = field(default_factory=dict)
    """By the ssh command, because the inventory may give a host a new address."""
    named: set[Fault] = field(default_factory=set)
    has_begun: bool = False


# By the state directory of an environment.
_known: defaultdict[Path, _Absent] = defaultdict(_Absent)


def leave_out(environment: Environment, names: Iterable[str]) -> None:
    """Make the rest of this command, with its playbooks and checks, skip the hosts `names`."""
    _known[environment.state].left_out = list(dict.fromkeys([*left_out(environment), *names]))


def left_out(environment: Environment) -> list[str]:
    """The hosts that the command does without."""
    return list(_known[environment.state].left_out)


def begin_change(environment: Environment) -> None:
    """Remember that a playbook has begun to change hosts, so that those that are left out miss something."""
    _known[environment.state].has_begun = True


def has_begun_change(environment: Environment) -> bool:
    return _known[environment.state].has_begun


def host_of(fault: Fault) -> str:
    """Return the host's name if `fault` says that a host cannot be reached; "" for any other fault."""
    return fault.host if fault.kind == "unreachable" else ""


def note(environment: Environment, ssh: Sequence[str], fault: Fault | None) -> None:
    """Remember a fault of this ssh command, if it says that the host cannot be reached."""
    if ssh and fault and host_of(fault):
        _known[environment.state].lost[tuple(ssh)] = fault


def lost(environment: Environment) -> dict[tuple[str, ...], Fault]:
    """Return the faults of the hosts that this command has failed to reach, by each host's ssh command."""
    return dict(_known[environment.state].lost)


def forget_lost(environment: Environment) -> None:
    """Forget which hosts were unreachable, so that this command tries them again."""
    _known[environment.state].lost.clear()


def name(environment: Environment, faults: Iterable[Fault]) -> None:
    """Print each of these faults of unreachable hosts as a warning, but only once in a command."""
    named = _known[environment.state].named
    for fault in (one for one in faults if one not in named):
        named.add(fault)
        report.note(report.block(fault, "warning") + "\n")
