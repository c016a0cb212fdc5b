"""Finds an environment's backups, on this machine and on its hosts, and fetches one from a host."""

from __future__ import annotations

import tarfile
import time
from collections.abc import Sequence
from dataclasses import dataclass
from pathlib import Path

from ansible_collections.rabbitry.stack.plugins.module_utils.backup import archive, folder, listing, service
from ansible_collections.rabbitry.stack.plugins.module_utils.backup.shapes import Manifest
from ansible_collections.rabbitry.stack.plugins.module_utils.packing.call import Call

from rabbitry.backup import host_folders
from rabbitry.connections.connection import Connection
from rabbitry.errors import Fault, StackError
from rabbitry.stack.environment import Environment
from rabbitry.stack.model import Host, Stack

SERVICE = "stack-backup"
# In the environment's state: the directories that `--to` has named, one a line.
ELSEWHERE = "backups-elsewhere.txt"
UNITS = ((2 * 86400, 86400, "day"), (2 * 3600, 3600, "hour"), (120, 60, "minute"), (0, 1, "second"))


@dataclass(frozen=True)
class Entry:
    """A backup in the list of backups. It is stored on `host`, or on this machine if that is None; `is_taken`
    says whether it has been copied away from its host.
    """

    place: str
    manifest: Manifest
    size: int
    host: Host | None = None
    is_taken: bool = False
    is_elsewhere: bool = False

    @property
    def source(self) -> str:
        """The argument that names this backup for `restore`: its directory, after `HOST:` if on a host."""
        return f"{self.host.name}:{self.place}" if self.host else self.place

    @property
    def time(self) -> float:
        return float(self.manifest["time"])

    @property
    def reason(self) -> str:
        return str(self.manifest.get("reason") or (archive.DAILY if self.host else archive.BY_HAND))


def age(made: float) -> str:
    """Return how long ago the Unix time `made` was, as a text such as `3 hours`."""
    seconds = max(0.0, time.time() - made)
    number, unit = next((int(seconds // size), unit) for least, size, unit in UNITS if seconds >= least)
    return f"{number} {unit}{'' if number == 1 else 's'}"


def remember(environment: Environment, place: Path) -> None:
    """Record the path of a backup outside the state directory, so that `backup --list` shows it."""
    places = [path for path in _elsewhere(environment) if path != place.absolute() and path.exists()]
    text = "".join(f"{path}\n" for path in (*places, place.absolute()))
    (environment.state / ELSEWHERE).touch(mode=0o600)
    (environment.state / ELSEWHERE).write_text(text, encoding="utf-8", errors="surrogateescape")


def _elsewhere(environment: Environment) -> list[Path]:
    path = environment.state / ELSEWHERE
    text = path.read_text(encoding="utf-8", errors="surrogateescape") if path.exists() else ""
    return [Path(line) for line in text.splitlines()]


def entries(environment: Environment, hosts: Sequence[Connection]) -> tuple[list[Entry], list[Fault]]:
    """List the backups on this machine and on `hosts`, newest first. Returns them, and a fault for each host
    that could not be asked.
    """
    own = (environment.state / "backup").absolute()
    found = [Entry(backup["place"], backup["manifest"], backup["bytes"]) for backup in listing.backups(own)]
    for place in _elsewhere(environment):
        if place.parent != own and (other := listing.read_backup(place)):
            found.append(Entry(other["place"], other["manifest"], other["bytes"], is_elsewhere=True))
    faults = []
    for connection in hosts:
        host, prefix = connection.host, connection.prefix
        settings, directory = f"{prefix}/etc/rabbitry/backup.json", f"{prefix}/var/backups/rabbitry"
        try:
            there = connection.call(Call.of(listing.of_host, settings_file=settings, directory=directory))
        except StackError as error:
            reason = error.log[-1] if error.log else error.message
            faults.append(Fault(f"the backups on {host.name} are not known: {reason}", error.hint))
            continue
        found += [
            Entry(backup["place"], backup["manifest"], backup["bytes"], host, backup["taken"])
            for backup in there
        ]
    return sorted(found, key=lambda entry: entry.time, reverse=True), faults


def with_service(stack: Stack) -> list[Host]:
    """The hosts that make daily backups."""
    return [host for host in stack.hosts if any(one.name == SERVICE for one in host.services)]


def with_backups(stack: Stack) -> list[Host]:
    """Return the hosts that may have backups: those that make daily backups, or else the broker's host, which
    may have kept older ones.
    """
    if not stack.can("backups on hosts"):
        return []
    return with_service(stack) or [stack.host(stack.broker_endpoint.on)]


def newest(found: Sequence[Entry], env: str) -> Entry | None:
    """Return the backup that `restore` uses when none is named, or None; `found` is sorted newest first.

    One that a host made right after `up` comes last, because new hosts have nothing in them yet.
    """
    whole = [
        entry
        for entry in found
        if not (
            entry.is_elsewhere or entry.manifest.get("only_data") or entry.reason == archive.BEFORE_RESTORE
        )
        and (entry.host is None or entry.manifest["env"] == env)
    ]
    return min(whole, key=lambda entry: entry.reason == archive.AFTER_UP, default=None)


def fetch(connection: Connection, place: str, scratch: Path) -> Path:
    """Copy a backup from a host into `scratch`; returns its directory."""
    packed, copy = scratch / "fetched.tar", scratch / Path(place).name
    host = connection.host
    host_folders.run("pack", [(host_folders.Folder(connection, place), packed)])
    copy.mkdir(mode=0o700)
    try:
        with packed.open("rb") as stream:
            folder.unpack(copy, stream)
    except (OSError, ValueError, tarfile.TarError) as error:
        raise StackError(f"`{place}` cannot be fetched from {host.name}: {error}", "df -h .") from error
    packed.unlink()
    if not (copy / archive.MANIFEST).exists():
        raise StackError(f"there is no backup `{place}` on {host.name}", "./inv backup --list")
    return copy


def ask_for_daily(connection: Connection) -> None:
    """Ask a host's backup service to make a backup soon, because its newest one predates a restore."""
    connection.output(["touch", f"{connection.prefix}/var/lib/rabbitry/backup/{service.RESTORED}"])
