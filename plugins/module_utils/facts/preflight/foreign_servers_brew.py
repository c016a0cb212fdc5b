"""Finds RabbitMQ and Redis of Homebrew: a launchd job, data, configuration."""

from __future__ import annotations

import os
from pathlib import Path

from ...host.layout import HERE
from ...services import brew_services, launchctl
from ...services.control import SupervisorError
from .server_signs import ServerSigns


def servers(prefix: str = HERE.prefix) -> list[ServerSigns]:
    """The signs of Homebrew's servers, in the form of foreign_servers.SERVERS; paths are relative to /."""
    below = prefix.lstrip("/")
    configuration = f"{below}/etc/rabbitmq"
    rabbitmq: ServerSigns = {
        "server": "rabbitmq",
        "title": "RabbitMQ",
        "package": "rabbitmq",
        "service": "rabbitmq-server",
        "start": f"{below}/opt/rabbitmq/sbin/rabbitmq-server",
        "data": (f"{below}/var/lib/rabbitmq/mnesia",),
        "files": (
            f"{configuration}/rabbitmq.conf",
            f"{configuration}/advanced.config",
            *_daemons("rabbitmq"),
        ),
        "shipped": (),
    }
    return [rabbitmq, _redis(below, "redis"), _redis(below, "valkey")]


def _redis(below: str, formula: str) -> ServerSigns:
    return {
        "server": "redis",
        "title": formula.title(),
        "package": formula,
        "service": "redis-server",
        "start": f"{below}/opt/{formula}/bin/{formula}-server",
        "data": (f"{below}/var/db/{formula}/dump.rdb", f"{below}/var/db/{formula}/appendonlydir"),
        "files": _daemons(formula),
        "shipped": (f"{below}/etc/{formula}.conf",),
    }


def _daemons(formula: str) -> tuple[str, ...]:
    return tuple(str(path.relative_to("/")) for path in brew_services.daemons(formula))


def running(signs: ServerSigns) -> dict[int, str]:
    """Return {pid: its job} if `brew services` runs the server. One started by hand is found by its port."""
    if os.getuid() == 0:  # preflight refuses root, and brew would leave files of root's behind
        return {}
    try:
        label = brew_services.job(signs["package"]).label
        pid = launchctl.pid(label)
    except SupervisorError:
        return {}
    return {pid: f"{label} of `brew services`"} if pid else {}


def original(path: Path, formula: str) -> Path:
    """Where the formula's keg has the file that Homebrew has copied to `path`, in its folder etc."""
    return path.parents[1] / "opt" / formula / ".bottle" / "etc" / path.name
