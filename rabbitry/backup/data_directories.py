"""Saves, compares and restores the applications' data directories, which `RABBITRY_DATA` names."""

from __future__ import annotations

import contextlib
import json
import shutil
import tarfile
from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass, field
from pathlib import Path

from ansible_collections.rabbitry.stack.plugins.module_utils.backup import archive, folder, writer

from rabbitry.backup import host_folders
from rabbitry.backup.archive import Backup
from rabbitry.backup.host_folders import Folder
from rabbitry.connections import connect
from rabbitry.errors import StackError
from rabbitry.hosts.planned_stops import alerts_silenced
from rabbitry.stack import unfinished
from rabbitry.stack.environment import Environment
from rabbitry.stack.model import Stack

# The step of a restore in which applications are stopped.
STOPPED = "restore"


@dataclass(frozen=True)
class Change:
    """What a restore changes in one data directory: the files that the archive `file` adds and replaces."""

    target: Folder
    file: Path
    added: Sequence[str]
    replaced: Sequence[str]


@dataclass
class Plan:
    """What a restore does to the data directories: the changes, and a remark for each saved directory that
    cannot be restored to this stack.
    """

    changes: list[Change] = field(default_factory=list)
    remarks: list[str] = field(default_factory=list)


def of(environment: Environment, stack: Stack) -> list[Folder]:
    """Return the data directory of each application on each of its hosts. For an application without
    services, it is the directory that `dev` uses.
    """
    connections = connect.to_all(environment, stack)
    folders = [
        Folder(connection, connection.data_directory(app), app)
        for connection in connections
        for app in stack.apps
        if any(service.name in app.services for service in connection.host.services)
    ]
    # Only a stack on this machine has projects.
    for app in stack.apps if stack.can("backups on hosts") else ():
        if app.servers_only and (path := environment.state / "client" / app.name / "data").is_dir():
            folders.append(Folder(connections[0], str(path.absolute()), app))
    return folders


def fetch(folders: Sequence[Folder], scratch: Path) -> tuple[list[writer.Data], list[str]]:
    """Download these data directories as archives into `scratch`. Returns the archives that are not empty,
    and remarks for the user.
    """
    files = [(one, scratch / f"live-{number}.tar") for number, one in enumerate(folders)]
    remarks = host_folders.run("pack", files)
    found = [
        writer.Data(one.host.name, one.app.name, archive.file_chunks(file))
        for one, file in files
        if one.app and not _is_empty(file)
    ]
    return found, remarks


def _is_empty(file: Path) -> bool:
    with tarfile.open(file) as tar:
        return tar.next() is None


def plan(
    environment: Environment, stack: Stack, backup: Backup, scratch: Path, is_wanted: Callable[[str], bool]
) -> Plan:
    """Compare the wanted applications' directories with the backup's, whose archives stay in `scratch`."""
    answer, saved = Plan(), [file for file in backup.manifest.get("data", []) if is_wanted(file["app"])]
    # A host that is down still belongs to the stack, so its files must not go to a new host.
    hosts_then = [name for name in backup.manifest.get("app_hosts", ()) if name not in stack.away]
    pairs = []
    for number, part in enumerate(saved):
        if part["host"] in stack.away:
            target, why = None, "which cannot be reached; restore again when the host is back"
        else:
            target = place(part["host"], part["app"], hosts_then, of(environment, stack))
            why = "for which the stack has no host or no application"
        if target is None:
            answer.remarks.append(f"left out: the data directory of `{part['app']}` on {part['host']}, {why}")
            continue
        file = scratch / f"saved-{number}.tar"
        with backup.open(part["file"]) as source, file.open("wb") as plain:
            shutil.copyfileobj(source, plain)
        pairs.append((target, file))
    host_folders.run("digests", [(target, file.with_suffix(".json")) for target, file in pairs])
    for target, file in pairs:
        live = json.loads(file.with_suffix(".json").read_bytes())
        try:
            with file.open("rb") as stream:
                names = folder.digests(folder.members(stream))
        except (ValueError, tarfile.TarError) as error:
            raise StackError(
                f"`{backup.place}` is not a usable backup: {error}", "./inv backup --list"
            ) from error
        added = [name for name in names if name not in live]
        replaced = [name for name, digest in names.items() if live.get(name, digest) != digest]
        if added or replaced:
            answer.changes.append(Change(target, file, added, replaced))
    return answer


def place(host: str, app: str, hosts_then: Sequence[str], live: Sequence[Folder]) -> Folder | None:
    """Return the current data directory (one of `live`) that receives the files which `app` had on `host` in
    the backup; None if there is none. `hosts_then` names the applications' hosts in the backup.

    A host that the stack still has gets its own. New hosts stand for those that are gone, in order of name.
    """
    now = {one.host.name for one in live}
    gone, new = sorted({host, *hosts_then} - now), sorted(now - {host, *hosts_then})
    wanted = host if host in now else dict(zip(gone, new, strict=False)).get(host)
    return next((one for one in live if one.app and (one.host.name, one.app.name) == (wanted, app)), None)


@contextlib.contextmanager
def stopped(environment: Environment, stack: Stack, folders: Sequence[Folder]) -> Iterator[None]:
    """Stop the services that may use these directories, until the block ends. Workers finish their tasks."""
    services: dict[str, list[str]] = {}
    for one in folders:
        names = [each.name for each in one.host.services if one.app and each.name in one.app.services]
        services.setdefault(one.host.name, []).extend(names)
    with unfinished.noted(environment, STOPPED, services), alerts_silenced(environment, stack, "restore"):
        try:
            _switch(environment, stack, services, "stopped")
            yield
        finally:
            _switch(environment, stack, services, "started")


def left_stopped(environment: Environment, stack: Stack) -> dict[str, list[str]]:
    """Return, by host name, the stack's services that an interrupted restore may have left stopped."""
    noted = unfinished.note(environment, STOPPED) or {}
    return {
        host.name: [service.name for service in host.services if service.name in noted[host.name]]
        for host in stack.hosts
        if host.name in noted
    }


def start_again(environment: Environment, stack: Stack, services: dict[str, list[str]]) -> None:
    """Start the services that an interrupted restore has left stopped; `services` are by host name."""
    with unfinished.noted(environment, STOPPED, services), alerts_silenced(environment, stack, "restore"):
        _switch(environment, stack, services, "started")


def _switch(environment: Environment, stack: Stack, services: dict[str, list[str]], state: str) -> None:
    connections = connect.to_all(environment, stack, [stack.host(name) for name in services])
    if faults := connect.each(
        connections, lambda connection: connection.switch(services[connection.host.name], state)
    ).faults:
        raise StackError.of(faults)
