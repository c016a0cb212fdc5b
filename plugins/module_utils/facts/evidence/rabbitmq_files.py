"""Collects what the files of this host's RabbitMQ node say: its name, cookie, data and settings."""

from __future__ import annotations

import os
import re
import shlex
import socket
from contextlib import suppress
from dataclasses import replace
from pathlib import Path

from ...host import files, machine, synchronous
from ...host.accounts import name_of_id
from ...host.layout import HERE
from ...network import tls
from ...rabbitmq import erlang_cookie
from ..sections.rabbitmq import Cookie, NodeFiles, Resolution
from .erlang_handshake import accepts

PLUGIN = re.compile(r"\w+")
# Settings that are collected; the values of others may be passwords.
COLLECTED = re.compile(
    r"consumer_timeout|listeners|management\.tcp|deprecated_features|disk_free|vm_memory|log\."
)
# The default port for connections between nodes.
DISTRIBUTION_PORT = 25672


def collect(root: Path = Path("/")) -> NodeFiles:
    """Read the name, cookie, data directories, plugins and settings of this host's RabbitMQ node from its
    files. Only settings that match COLLECTED are returned.
    """
    folder, environment = _environment(root)
    name, data = environment["NODENAME"], Path(environment["MNESIA_BASE"])
    home = erlang_cookie.home(root)
    # The node listens on the same address as epmd.
    address, port = environment.get("ERL_EPMD_ADDRESS") or "127.0.0.1", environment.get("DIST_PORT")
    if address.startswith("$("):
        # The file looks up the name of the node's host.
        address = name.rpartition("@")[2]
    certificates = tls.FOLDER if "inet_tls" in environment.get("CTL_ERL_ARGS", "") else None
    return NodeFiles(
        name=name,
        resolves=resolution(name.rpartition("@")[2]),
        cookie=cookie(
            home / erlang_cookie.NAME, name, (address, int(port or DISTRIBUTION_PORT)), certificates
        ),
        data={
            path.name: _creation_time(path) for path in sorted(data.glob("*@*")) if (path / "quorum").is_dir()
        },
        settings={
            key: value for key, value in _pairs(folder / "rabbitmq.conf").items() if COLLECTED.match(key)
        },
        plugins=_plugins(folder / "enabled_plugins"),
    )


def _environment(root: Path) -> tuple[Path, dict[str, str]]:
    """RabbitMQ's folder of settings, and the variables in its rabbitmq-env.conf, with some defaults."""
    base = root / HERE.prefix.lstrip("/")
    folder = base / "etc/rabbitmq"
    defaults = {
        "NODENAME": f"rabbit@{socket.gethostname().partition('.')[0]}",
        "MNESIA_BASE": str(base / "var/lib/rabbitmq/mnesia"),
        "LOG_BASE": str(base / "var/log/rabbitmq"),
    }
    return folder, defaults | {
        name: value for name, value in _pairs(folder / "rabbitmq-env.conf").items() if value
    }


def log_file(root: Path = Path("/")) -> Path:
    """The log that this host's RabbitMQ node writes itself."""
    _, environment = _environment(root)
    return Path(environment["LOG_BASE"], f"{environment['NODENAME']}.log")


def flushes(root: Path = Path("/")) -> str:
    """Whether the kernel flushes each write to the node's data: `yes`, `no`, `impossible` or `unknown`.

    An ordinary account can open only RabbitMQ's home, which gets the attributes together with the data in it.
    """
    data, home = Path(_environment(root)[1]["MNESIA_BASE"]), root / "var/lib/rabbitmq"
    if not synchronous.is_possible(data):
        return "impossible"
    seen = [one for one in (data, home) if data.is_relative_to(one) and os.access(one, os.R_OK)]
    return "unknown" if not seen else "no" if synchronous.lacking(seen[0]) else "yes"


def resolution(host: str) -> Resolution:
    """Resolve the host name of a RabbitMQ node: its addresses or the error, and whether one is local."""
    addresses, error = machine.resolve(host)
    return Resolution(host, addresses, error, here=any(map(_is_local_address, addresses)))


def cookie(path: Path, node: str, end: tuple[str, int], certificates: Path | None = None) -> Cookie:
    """The state of the cookie file, and whether the node that runs at ``end`` accepts the cookie."""
    found = Cookie(str(path))
    with suppress(OSError):
        status = path.lstat()
        found = Cookie(str(path), True, files.mode_of(status), name_of_id("user", status.st_uid))
        return replace(found, running=accepts(*end, node, path.read_bytes().strip(), certificates))
    return found


def _pairs(path: Path) -> dict[str, str]:
    pairs = {}
    for line in files.text_or_empty(path).splitlines():
        key, sign, value = line.partition("=")
        if sign and not key.lstrip().startswith("#"):
            pairs[key.strip().removeprefix("RABBITMQ_")] = _plain(value)
    return pairs


def _plain(value: str) -> str:
    try:
        return " ".join(shlex.split(value))
    except ValueError:
        return value.strip()


def _plugins(path: Path) -> list[str] | None:
    try:
        text = path.read_text(encoding="utf-8", errors="replace")
    except OSError:
        return None
    return PLUGIN.findall(re.sub(r"%.*", "", text))


def _creation_time(path: Path) -> float:
    # These files are written when the node is created and rarely later; most others at each start.
    marks = ("coordination/*/*/config", "schema.DAT", "*.DCD", "msg_stores/vhosts/*/.vhost")
    times = []
    for mark in (found for pattern in marks for found in path.glob(pattern)):
        with suppress(OSError):
            times.append(mark.stat().st_mtime)
    return round(min(times, default=0.0), 2)


def _is_local_address(address: str) -> bool:
    family = socket.AF_INET6 if ":" in address else socket.AF_INET
    with suppress(OSError), socket.socket(family, socket.SOCK_DGRAM) as probe:
        probe.bind((address, 0))
        return True
    return False
