"""Finds what the stack's programs have written on a host, which has no ledger entry of its own.

Each pattern applies only inside of a directory that a ledger names.
"""

from __future__ import annotations

import glob
import re
from collections.abc import Collection, Iterable, Iterator
from pathlib import Path

from ..host import layout
from ..redis.settings import DATA_FILES
from . import moved
from .ledgers import AllLedgers

DIGEST = "[0-9a-f]" * 15
STAMP = "[0-9]" * 8 + "-" + "[0-9]" * 6
# In any directory that Rabbitry created: Python's caches, and files that a killed run had not put in place.
ANYWHERE = ("__pycache__", ".*.rabbitry", ".uv.[0-9]*")
# In `releases` and `venvs`: what a killed run had not finished.
UNFINISHED = (f"{DIGEST}[0-9a-f]", f".{DIGEST}*", "." + "[a-z0-9_]" * 8)
# Also of services that were removed earlier, and so have left the ledgers.
LOGS = ("stack-*", "rabbitry-*", "redis-sentinel", "supervisord", "rotate-logs")
RABBITMQ = (
    *(".erlang.cookie", "erl_crash.dump", "plugins-scratch", "schema", "config/generated", "log/crash.log*"),
    *("rabbitmq-server.log*", "rabbitmq-server.error.log*", "std_out.log*", "std_error.log*"),
    *("startup_log*", "startup_err*", "shutdown_log*", "shutdown_err*"),
    f"mnesia.{STAMP}",  # by `rebuild`
    f"unfinished-{STAMP}",  # by services/power_cut.py
)
REDIS = ("temp-[0-9]*.rdb", "temp-rewriteaof-*.aof", "node.conf", "state.conf", "redis-server.log*")


def by_applications(ledgers: AllLedgers, logs: Path = Path(layout.HERE.logs)) -> set[Path]:
    """What workers, beat, Flower and the supervisor have written, and what interrupted runs have left."""
    created = [Path(entry["name"]) for entry in ledgers.of("directory") if entry["created"]]
    paths = {folder for folder in created if folder.parent == ledgers.root.parent}
    for folder in created:
        paths.update(
            _matches(folder, ANYWHERE + (UNFINISHED if folder.name in ("releases", "venvs") else ()))
        )
    if ledgers.find("directory", str(logs)):
        services = (*ledgers.of("service"), *ledgers.of("undone service"))
        names = (*LOGS, *(glob.escape(entry["name"]) for entry in services))
        paths.update(_matches(logs, [f"{name}.log{ending}" for name in names for ending in ("", ".[0-9]*")]))
    return paths - {ledgers.root, *ledgers.bookkeeping}


def server_directories(ledgers: AllLedgers) -> dict[Path, str]:
    """{directory: `rabbitmq` or `redis`} of the directories for the servers' configuration, data and logs."""
    directories = {}
    for owner, entries in ledgers.by_owner.items():
        for entry in entries:
            path = Path(entry["name"])
            is_of_role = (
                entry["kind"] == "tree" or entry.get("user") or entry.get("data") or path.name == owner
            )
            if entry["kind"] in ("directory", "tree") and is_of_role and owner in layout.SERVERS.values():
                directories[path] = owner
            elif (
                (entry.get("by") or entry.get("found")) and path.name in layout.SERVERS and path.is_absolute()
            ):
                directories[path] = layout.SERVERS[path.name]
    return directories


def by_servers(ledgers: AllLedgers, usual_data: Collection[Path]) -> tuple[set[Path], set[Path]]:
    """The data and logs of the stack's RabbitMQ and Redis, and the directories that the servers created for
    them, which may hold other files too. `usual_data` is where preflight looks for a foreign server's data.
    """
    paths: set[Path] = set()
    folders: set[Path] = set()
    for folder, server in server_directories(ledgers).items():
        patterns, inner = _rabbitmq(ledgers) if server == "rabbitmq" else _redis(ledgers)
        found, made = set(_matches(folder, patterns)), set(_matches(folder, inner))
        if _came_with_rabbitry(ledgers, folder, server):
            made |= set() if ledgers.find("directory", str(folder)) else {folder}
        else:
            # Preflight has refused a host with data in these places. A role alone takes such data over.
            checked = usual_data if ledgers.began_with_preflight else ()
            found = {path for path in found if any(map(path.is_relative_to, checked))}
            made &= set(checked)
        # A node's directory, or a part of it, may be a link or a mount too.
        for node in (path for path in found if "@" in path.name and path.is_dir()):
            paths.update(moved.parts(node, node.parent.stat().st_uid, in_mounts=True))
        paths |= found
        folders |= made
    before = {Path(name) for entry in ledgers.of("directory") for name in entry.get("found", ())}
    return paths - before, folders - before


def _came_with_rabbitry(ledgers: AllLedgers, folder: Path, server: str) -> bool:
    """Whether Rabbitry created a server's directory, or installed the package that has it as its own."""
    if ledgers.created("directory", str(folder)):
        return True
    packages = [entry["name"] for entry in ledgers.by_owner.get(server, ()) if entry["kind"] == "package"]
    is_installed = any(
        ledgers.created("package", name) for name in packages if name.startswith(_names(server))
    )
    top = folder.parent if folder.name == "mnesia" else folder
    if top.name not in _names(server):
        return False
    is_usual = str(top.parent).endswith(tuple(f"/{parent}" for parent in layout.HERE.parents))
    return ledgers.created("directory", str(top)) or (is_usual and is_installed)


def _names(server: str) -> tuple[str, ...]:
    return tuple(name for name, role in layout.SERVERS.items() if role == server)


def _rabbitmq(ledgers: AllLedgers) -> tuple[list[str], list[str]]:
    """Patterns for the files of the stack's node, and for the directories that hold nothing else of it."""
    node = "rabbit"
    for entry in ledgers.of("file"):
        path = Path(entry["name"])
        if path.name == "rabbitmq-env.conf" and path.is_file():
            text = path.read_text(encoding="utf-8", errors="replace")
            node = next(iter(re.findall(r"(?m)^NODENAME='?([\w.-]+)", text)), node)
    return [*RABBITMQ, f"{node}@*"], ["config", "log"]


def _redis(ledgers: AllLedgers) -> tuple[list[str], list[str]]:
    """Patterns for the files of the stack's Redis, and for the directory of its append-only files."""
    entry = ledgers.find("settings", "redis")
    declared: dict[str, list[str]] = entry.get("declared", {}) if entry else {}
    snapshot, log, folder = (
        glob.escape(str(next(iter(declared.get(setting, ())), "") or DATA_FILES[setting]))
        for setting in ("dbfilename", "appendfilename", "appenddirname")
    )
    return [*REDIS, snapshot, log, f"{folder}/{log}.*", f"{folder}/temp-{log}.*"], [folder]


def _matches(folder: Path, patterns: Iterable[str]) -> Iterator[Path]:
    """The paths in a directory that match one of the patterns, also behind the administrator's links."""
    for pattern in patterns:
        for path in folder.glob(pattern):
            if all(moved.is_followed(above) for above in (folder, path.parent) if above.is_symlink()):
                yield path
