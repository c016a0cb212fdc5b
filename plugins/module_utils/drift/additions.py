"""Finds what somebody added to the stack by hand: drop-ins, packages, accounts of Redis. None is removed."""

from __future__ import annotations

import shlex
from collections.abc import Iterator, Sequence
from pathlib import Path

from ..ledger import Entry
from ..releases import repair
from ..releases.manifest import Manifest
from ..releases.side_by_side import VersionedDirectory
from ..virtualenv import contents

# Where `systemctl edit` and `systemctl set-property` write, with `--runtime` too.
UNIT_FOLDERS = tuple(
    Path(f"/{top}/systemd/{name}") for top in ("etc", "run") for name in ("system", "system.control")
)

# {message, hint}
Addition = dict[str, str]


def of_units(entries: Sequence[Entry], folders: Sequence[Path] = UNIT_FOLDERS) -> Iterator[Addition]:
    """Yield a warning for each file, added by hand, that changes or replaces the systemd unit of a service in
    these ledger entries.
    """
    seen = {str(entry["name"]) for entry in entries if entry["kind"] == "file"}
    for entry in entries:
        if entry["kind"] != "service" or entry.get("supervisor") != "systemd":
            continue
        seen |= set(entry["unit_path"])
        unit = (entry.get("definition") or {}).get("unit") or f"{entry['name']}.service"
        # systemd also reads `stack-.service.d` and `stack-worker-.service.d` for `stack-worker-a.service`.
        names = [unit, *(f"{unit[: at + 1]}.service" for at, letter in enumerate(unit) if letter == "-")]
        paths = [
            path for folder in folders for name in names for path in sorted(folder.glob(f"{name}.d/*.conf"))
        ]
        # A link in this place is an alias or a mask, which the service's state shows.
        paths += [path for folder in folders if (path := folder / unit).is_file() and not path.is_symlink()]
        for path in (path for path in paths if str(path) not in seen):
            seen.add(str(path))
            old = shlex.quote(str(path))
            yield {
                "message": f"`{path}` changes the service {entry['name']}, and is not from the inventory",
                "hint": f"sudo mv {old} {old}.off && sudo systemctl daemon-reload && "
                f"sudo systemctl restart {unit}",
            }


def of_environments(entries: Sequence[Entry], damaged: set[str]) -> Iterator[Addition]:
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
                "message": f"`{added}` was installed by hand, and the next environment will not have it",
                "hint": f"./inv deploy   # once the application's packages have it; or: sudo {remove}",
            }


def of_redis(entry: Entry, users: Sequence[str]) -> Iterator[Addition]:
    """Yield a warning for each of `users`, the undeclared accounts of the Redis in a ledger entry."""
    tls = " --tls" if str(entry["port"]) in entry["declared"].get("tls-port", ()) else ""
    client = f"redis-cli -h {entry['host']} -p {entry['port']}{tls} --askpass"
    for user in users:
        where = f"Redis at {entry['host']}:{entry['port']}"
        yield {
            "message": f"{where} has the account `{user}`, which is not declared",
            "hint": f"{client} ACL DELUSER {shlex.quote(user)}   # the password: ./inv secrets redis",
        }
