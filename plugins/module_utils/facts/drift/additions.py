"""Finds what somebody added to the stack by hand: drop-ins, packages, accounts of Redis. None is removed."""

from __future__ import annotations

import shlex
from collections.abc import Iterator, Sequence
from pathlib import Path

from ...messages.hints import Note
from ...records.ledger import Entry
from ...releases import repair
from ...releases.manifest import Manifest
from ...releases.side_by_side import VersionedDirectory
from ...virtualenv import contents
from ..failure.drop_ins import UNIT_FOLDERS, changes_unit, turning_off, unit_files, unit_of


def of_units(entries: Sequence[Entry], folders: Sequence[Path] = UNIT_FOLDERS) -> Iterator[Note]:
    """Yield a warning for each file, added by hand, that changes or replaces the systemd unit of a service in
    these ledger entries.
    """
    seen = set()
    for entry in (one for one in entries if one["kind"] == "service"):
        for path in (path for path in unit_files(entry, entries, folders) if path not in seen):
            seen.add(path)
            hint = f"{turning_off(path)} && sudo systemctl restart {unit_of(entry)}"
            yield {"message": changes_unit(path, entry["name"]), "hint": hint}


def of_environments(entries: Sequence[Entry], damaged: set[str]) -> Iterator[Note]:
    """Yield a warning for each package that was installed by hand into a virtual environment in use.
    Environments in `damaged` are skipped, because they are built again.
    """
    for entry in (one for one in entries if one["kind"] == "venv" and one.get("digest")):
        path = Path(entry["name"])
        environments = VersionedDirectory(path.parents[1], "venv")
        if str(path) in damaged or repair.in_use(environments) != path.name:
            continue
        recorded = Manifest.read(environments.records(path.name))
        for added in contents.added(path, recorded) if recorded else ():
            remove = f"rm {shlex.quote(str(added))}"
            if added.suffix == ".dist-info":
                remove = f"uv pip uninstall --python {path}/bin/python {added.name.partition('-')[0]}"
            yield {
                "message": f"`{added}` was installed by hand, and will be missing from the next virtualenv",
                "hint": (
                    "./inv deploy   # after you have added it to the application's requirements; or: sudo "
                    f"{remove}"
                ),
            }


def of_redis(entry: Entry, users: Sequence[str]) -> Iterator[Note]:
    """Yield a warning for each of `users`, the undeclared accounts of the Redis in a ledger entry."""
    tls = " --tls" if str(entry["port"]) in entry["declared"].get("tls-port", ()) else ""
    client = f"redis-cli -h {entry['host']} -p {entry['port']}{tls} --askpass"
    for user in users:
        where = f"Redis at {entry['host']}:{entry['port']}"
        yield {
            "message": f"{where} has the account `{user}`, which is not declared",
            "hint": f"{client} ACL DELUSER {shlex.quote(user)}   # the password: ./inv secrets redis",
        }
