"""Which hosts of the stack are in maintenance, and which services of this host rest for that.

Every host has the whole list, so that its watcher expects nothing of a host that is switched off.
"""

from __future__ import annotations

import json
from collections.abc import Mapping, Sequence
from contextlib import suppress
from dataclasses import asdict, dataclass, field
from pathlib import Path

from ..host import files
from ..messages.errors import HintedError
from ..records import ledger

SCHEMA = 1
# Beside the directory of the ledgers, so that commands can read it without root.
FILE = "maintenance.json"


@dataclass(frozen=True)
class Absence:
    """The record that a host is out of service for maintenance: which `user` took it out, and `since` when,
    in seconds since 1970.
    """

    user: str
    since: float
    stops_stack: bool = False
    """Whether the stack cannot work without the host, so that the applications rest on all hosts."""
    returning: bool = False
    """Whether its services may start again."""
    boot: str = ""
    """If `reboot` has taken the host out: the boot that it is to end, see maintenance/boot.py."""
    rebooted: Sequence[str] = ()
    """The hosts that this `reboot` has finished."""


@dataclass(frozen=True)
class Marks:
    """The stack's maintenance as this host has recorded it: the `hosts` that are in maintenance, and
    `resting`, {paused service of this host: the host that it waits for}.
    """

    hosts: Mapping[str, Absence] = field(default_factory=dict)
    resting: Mapping[str, str] = field(default_factory=dict)

    def pauses(self, host: str) -> bool:
        """Whether the services of `host` may be down on purpose: because that host is in maintenance, or
        because another host is, without which the stack cannot work.
        """
        return host in self.hosts or any(absence.stops_stack for absence in self.hosts.values())

    def refuse(self) -> None:
        """Raise HintedError while services of this host are paused for a maintenance."""
        for host in self.resting.values():
            raise refusal(host, self.hosts[host])


def refusal(host: str, absence: Absence) -> HintedError:
    """Build, but do not raise, the error of a command that needs a host which is in maintenance."""
    return HintedError(
        f"`{absence.user}` has taken host {host} out for maintenance, so nothing was changed",
        f"./inv maintenance {host} --end",
    )


def absences(data: Mapping[str, Mapping[str, object]]) -> dict[str, Absence]:
    """Convert {host: the fields of its maintenance} from JSON to {host: Absence}."""
    return {host: Absence(**fields) for host, fields in data.items()}  # type: ignore[arg-type]


def parse_marks(text: str) -> Marks:
    """Parse the text of maintenance.json; a damaged text counts as no maintenance."""
    with suppress(ValueError, KeyError, TypeError, AttributeError):
        document = json.loads(text)
        return Marks(absences(document["hosts"]), document["resting"])
    return Marks()


def read(root: Path = ledger.ROOT) -> Marks:
    """Read from this host's maintenance.json which hosts are in maintenance; none without that file."""
    return parse_marks(files.text_or_empty(root.parent / FILE))


def write(marks: Marks, root: Path = ledger.ROOT) -> None:
    """Write this host's maintenance.json, or delete it when no host is in maintenance."""
    if marks.hosts:
        files.write(root.parent / FILE, (json.dumps({"schema": SCHEMA, **asdict(marks)}) + "\n").encode())
    else:
        (root.parent / FILE).unlink(missing_ok=True)
