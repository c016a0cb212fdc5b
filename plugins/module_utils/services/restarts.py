"""Decides whether a running server is restarted, and says why.

A server that works is restarted only for a declared change, or on request. Owners, modes and the names of
its data files never restart it; only its own failure does.
"""

from __future__ import annotations

import socket
from collections.abc import Iterable, Mapping
from pathlib import Path
from typing import TypedDict

from ..messages.phrases import some_names
from ..rabbitmq import node_failure
from ..records.ledger import Ledger
from . import order, readiness, started_with
from .control import Control
from .description import Service
from .started_with import Start


class Login(TypedDict):
    """An account of RabbitMQ's management API."""

    username: str
    password: str


def remark(service: str, reason: str) -> str:
    """The line that tells the user of a restart, in check mode too."""
    return f"`{service}` on {socket.gethostname()} needs a restart: {reason}"


def running_servers(
    services: Iterable[Service], control: Control, ledger: Ledger, records: Path, check: bool
) -> dict[str, Start]:
    """{running server: what it was started with}. A missing record is made, so call this before any write."""
    servers, found = [*filter(order.is_server, services)], {}
    states = control.states(servers) if servers else {}
    for service in (one for one in servers if states[one.name].pid):
        if not (start := started_with.of_process(service, states[service.name], records)):
            start = started_with.reconstruct(service, control.files(service), states[service.name], ledger)
            if not check:
                started_with.save(service.name, start, records)
        found[service.name] = start
    return found


def declared_change(started: Start, service: Service, texts: Mapping[str, str], ledger: Ledger) -> str:
    """Which of a server's declared files differ from those that it was `started` with; "" if none does.

    `texts` are the supervisor's files for it. The other files count as the `ledger` declares them, so the
    answer is the same in check mode.
    """
    sums = started_with.checksums(service, texts)
    for path in sums.keys() - texts.keys():
        if entry := ledger.find("file", path):
            sums[path] = entry["sha256"]
    if started["digest"] in (started_with.total(sums), started_with.total({**sums, **service.tolerated})):
        return ""
    before = started.get("files", sums)
    changed = sorted(path for path in sums.keys() | before.keys() if sums.get(path) != before.get(path))
    if not changed:
        return "its configuration has changed"
    return f"{some_names(changed)} {'have' if changed[1:] else 'has'} changed"


def failure(service: Service, ledger: Ledger, login: Login | None) -> str:
    """What a RabbitMQ that listens reports as broken in itself; "" if nothing, or if it cannot be asked.

    The other servers recover by themselves, or exit.
    """
    entry = ledger.find("definitions", "rabbitmq")
    if service.name != order.RABBITMQ or not (entry and login and login["username"]):
        return ""
    if readiness.why_not_ready(service.ready):
        return ""
    return node_failure.lasting(entry["url"], login["username"], login["password"])
