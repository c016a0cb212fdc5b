"""Finds RabbitMQ and Redis that Rabbitry did not install on the host: processes, data, configuration."""

from __future__ import annotations

import hashlib
import itertools
import os
import re
from collections.abc import Sequence
from contextlib import suppress
from pathlib import Path

from ...host import processes, programs
from ...host.accounts import name_of_id
from ...host.layout import is_darwin
from ...host.ports import unit_of
from .answer import ForeignServer
from .server_signs import ServerSigns

# Redis writes its address into its command line.
OTHER_PORT = re.compile(r"-server \S*:(?!6379\b)\d+")
SETTING = re.compile(r"(?m)^[ \t]*[^#\s]")


def _redis(name: str) -> ServerSigns:
    return {
        "server": "redis",
        "title": name.title(),
        "package": f"{name}-server",
        "service": "redis-server",
        "start": f"usr/bin/{name}-server",
        "account": name,
        "programs": ("redis-server", "valkey-server"),
        "units": (f"{name}-server.service", f"{name}.service"),
        "data": tuple(f"var/lib/{name}/{file}" for file in ("dump.rdb", "appendonlydir", "appendonly.aof")),
        "files": (),
        "shipped": (f"etc/{name}/{name}.conf",),
    }


SERVERS: list[ServerSigns] = [
    {
        "server": "rabbitmq",
        "title": "RabbitMQ",
        "package": "rabbitmq-server",
        "service": "rabbitmq-server",
        "start": "usr/sbin/rabbitmq-server",
        "account": "rabbitmq",
        "programs": ("beam.smp",),
        "units": ("rabbitmq-server.service",),
        "data": ("var/lib/rabbitmq/mnesia",),
        "files": (
            "etc/rabbitmq/rabbitmq.conf",
            "etc/rabbitmq/advanced.config",
            "etc/rabbitmq/rabbitmq.config",
        ),
        "shipped": ("etc/rabbitmq/rabbitmq-env.conf",),
    },
    _redis("redis"),
    # Some systems have Valkey instead, or beside it.
    _redis("valkey"),
]


def table_of_servers() -> dict[str, ServerSigns]:
    """The signs by which each server is recognised on this platform, by its title."""
    if not is_darwin():
        return {signs["title"]: signs for signs in SERVERS}
    from . import foreign_servers_brew

    return {signs["title"]: signs for signs in foreign_servers_brew.servers()}


def find(root: Path, servers: list[str], ours: set[str], node: str = "") -> list[ForeignServer]:
    """Find those `servers` (`rabbitmq`, `redis`) that are in use here although Rabbitry did not set them up.

    `ours` are the owners, packages and services in the ledgers; `node` is our broker's name. An installed
    package alone is no conflict: Rabbitry uses it, and does not remove it with the stack.
    """
    foreign: list[ForeignServer] = []
    for signs in table_of_servers().values():
        if signs["server"] not in servers or ours & {signs["server"], signs["package"], signs["service"]}:
            continue
        running, unit = conflicting_processes(root, signs, node)
        changed = [path for path in signs["shipped"] if is_changed(root, path, signs["package"])]
        written = [path for path in signs["files"] if (root / path).exists()]
        data = [path for path in signs["data"] if holds_data(root / path)]
        evidence = [f"process {pid} ({described}) is running" for pid, described in running.items()]
        evidence += [f"/{path} holds data" for path in data] + [f"/{path} exists" for path in written]
        evidence += [f"/{path} differs from the file in its package" for path in changed]
        if not evidence:
            continue
        # A Redis saves its data when it stops.
        paths = list(dict.fromkeys([*(signs["data"][:1] if running else ()), *data, *written, *changed]))
        foreign.append(
            {
                "server": signs["server"],
                "title": signs["title"],
                "package": signs["package"],
                "evidence": evidence,
                "contents": {"port": 0, "addresses": []},
                "pids": list(running),
                "unit": unit if running else _installed_unit(root, signs),
                "is_installed": (root / signs["start"]).exists(),
                "paths": [f"/{path}" for path in paths],
                "suffix": _free_suffix(root, paths),
            }
        )
    return foreign


def conflicting_processes(root: Path, signs: ServerSigns, node: str) -> tuple[dict[int, str], str]:
    """Return {pid: description} of the processes that conflict with the stack's own server, and their unit.

    These are processes of the package's unit, those of its account unless they are a Redis on another port,
    and a broker with our `node` name, since epmd accepts each name once. Others, and those in containers,
    conflict only by their ports.
    """
    if is_darwin():
        from . import foreign_servers_brew

        return foreign_servers_brew.running(signs), ""
    found, found_unit = {}, ""
    for process in processes.running(root / "proc"):
        if process.name not in signs["programs"]:
            continue
        unit = unit_of(root, process.pid)
        has_our_name = bool(node) and node in process.arguments
        is_account = not unit and name_of_id("user", process.uid) == signs["account"]
        is_second_redis = OTHER_PORT.search(" ".join(process.arguments))
        if has_our_name or unit in signs["units"] or (is_account and not is_second_redis):
            found[process.pid] = f"{process.name}{', unit ' + unit if unit else ''}"
            found_unit = found_unit or unit
    return found, found_unit


def _installed_unit(root: Path, signs: ServerSigns) -> str:
    """The name that the server's unit has on this system; "" without one."""
    folders = [root / "usr/lib/systemd/system", root / "lib/systemd/system"]
    return next((unit for unit in signs.get("units", ()) if any((at / unit).exists() for at in folders)), "")


def _free_suffix(root: Path, paths: Sequence[str]) -> str:
    """An ending for new names of `paths` with which none replaces a file."""
    suffixes = (f".before{number or ''}" for number in itertools.count())
    return next(end for end in suffixes if not any((root / f"{path}{end}").exists() for path in paths))


def is_changed(root: Path, name: str, package: str) -> bool:
    """Whether a package's configuration file differs from the shipped one; False if that is not known."""
    path = root / name
    with suppress(OSError):
        content = path.read_bytes()
        if is_darwin():
            from . import foreign_servers_brew

            return content != foreign_servers_brew.original(path, package).read_bytes()
        if path.name == "rabbitmq-env.conf":
            # Debian's package makes it when it is installed, with nothing but comments.
            return bool(SETTING.search(content.decode(errors="replace")))
        if (status := root / "var/lib/dpkg/status").exists():
            shipped = re.search(rb"(?m)^ /%s (\w{32})" % re.escape(name.encode()), status.read_bytes())
            now = hashlib.md5(content, usedforsecurity=False).hexdigest()
            return shipped is not None and shipped[1].decode() != now
        verified = programs.run(["rpm", "--root", str(root), "--verify", "--nodeps", "--file", f"/{name}"])
        return bool(re.search(rf"(?m)^..5\S* .*/{re.escape(name)}$", verified.stdout))
    return False


def holds_data(path: Path) -> bool:
    """Whether a file exists or a directory is not empty. One that cannot be read may hold data."""
    try:
        return path.is_file() or any(path.iterdir())
    except (FileNotFoundError, NotADirectoryError):
        return False
    except OSError:
        return os.geteuid() == 0 or is_darwin()  # preflight refuses any other account for that reason


def data_of(root: Path, servers: list[str]) -> dict[str, bool]:
    """{server: whether it has data on the host}."""
    table = table_of_servers().values()
    return {
        server: any(
            holds_data(root / path) for one in table if one["server"] == server for path in one["data"]
        )
        for server in servers
    }
