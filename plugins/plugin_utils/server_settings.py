"""What the roles redis and rabbitmq compute from their variables: addresses, ports and notations."""

from __future__ import annotations

import ipaddress
import re
from collections.abc import Mapping
from typing import TypedDict

LOOPBACK_OF = {"0.0.0.0": "127.0.0.1", "*": "127.0.0.1", "::": "::1"}
IP_ADDRESS = re.compile(r"[0-9.]+$|.*:")
# What systemd's ProtectHome hides.
HOME = re.compile(r"/(home|root|run/user)/")


class Ports(TypedDict):
    """A server's port without TLS and its port with TLS; 0 is closed."""

    plain: int
    tls: int


class RedisFiles(TypedDict):
    """The names in Redis's data directory, and those of them that its settings do not use."""

    snapshot: str
    append_dir: str
    append_file: str
    all: list[str]
    unused: list[str]


def server_ports(port: int | str, tls_port: int | str, tls_only: bool) -> Ports:
    """Return a server's ports as {plain, tls}; 0 is closed. With `tls_only`, `port` itself has TLS."""
    return {"plain": 0, "tls": int(port)} if tls_only else {"plain": int(port), "tls": int(tls_port)}


def connect_address(bind: str) -> str:
    """Return where a client on the same host reaches a server that listens on `bind`.

    Of several addresses the first counts. One that stands for all interfaces becomes loopback.
    """
    first = next(iter(bind.split()), "")
    return LOOPBACK_OF.get(first, first)


def is_loopback(address: str) -> bool:
    """Whether a server that listens on this address can be reached from its own host only."""
    try:
        return ipaddress.ip_address(address).is_loopback
    except ValueError:
        return address == "localhost"


def with_port(host: str, port: int | str) -> str:
    """Return `host:port`, with an IPv6 address in brackets."""
    return f"[{host}]:{port}" if ":" in host else f"{host}:{port}"


def is_host_name(address: str) -> bool:
    """Return whether an address is a name that must be looked up, and neither an IP address nor empty."""
    return bool(address) and not IP_ADDRESS.match(address)


def erlang_address(address: str) -> str:
    """Return an IPv4 address as Erlang writes it, such as `{127,0,0,1}`."""
    return "{" + address.replace(".", ",") + "}"


def redis_quoted(text: str) -> str:
    """Return a text as one argument in a configuration file of Redis."""
    return '"' + str(text).replace("\\", "\\\\").replace('"', '\\"') + '"'


def redis_lines(settings: Mapping[str, object]) -> list[str]:
    """Return the lines of redis.conf for `settings`, by their names; a list gives a line for each item."""
    return [
        f"{name} {('yes' if item else 'no') if isinstance(item, bool) else item}"
        for name, value in sorted(settings.items(), key=lambda pair: str(pair[0]).lower())
        for item in (value if isinstance(value, list) else [value])
    ]


def redis_files(settings: Mapping[str, object], persist: bool) -> RedisFiles:
    """Return the names of Redis's data as {snapshot, append_dir, append_file, all, unused}.

    `unused` are those that only an earlier setting can have left, so that no data is lost with them.
    """
    snapshot = str(settings.get("dbfilename", "dump.rdb"))
    directory = str(settings.get("appenddirname", "appendonlydir"))
    file = str(settings.get("appendfilename", "appendonly.aof"))
    saves = settings.get("save", persist) not in (False, "", '""')
    appends = str(settings.get("appendonly", persist)).lower() in ("yes", "true", "on", "1")
    return {
        "snapshot": snapshot,
        "append_dir": directory,
        "append_file": file,
        "all": [snapshot, directory, file],
        "unused": ([] if saves else [snapshot]) + ([] if appends else [directory, file]),
    }


def writable_in_unit(directory: str, usual: str) -> list[str]:
    """Return the lines that let a package's systemd unit write to `directory` and not only to `usual`."""
    if directory == usual:
        return []
    path = directory.replace("%", "%%")
    if HOME.match(directory):
        return ["ProtectHome=tmpfs", f'BindPaths="{path}"']
    return [f'ReadWritePaths="{path}"']
