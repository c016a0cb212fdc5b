"""The tables about what runs the tasks: releases, workers, services and servers."""

from __future__ import annotations

import sys
from dataclasses import replace

from ansible_collections.rabbitry.stack.plugins.module_utils.checks.finding import shown_name
from ansible_collections.rabbitry.stack.plugins.module_utils.messages.durations import rough
from ansible_collections.rabbitry.stack.plugins.module_utils.messages.phrases import some
from ansible_collections.rabbitry.stack.plugins.module_utils.releases.origin import (
    Origin,
    paths,
    sender,
    version,
)
from ansible_collections.rabbitry.stack.plugins.module_utils.services import resting

from rabbitry.hosts.releases import SHORT, ReleaseHistory
from rabbitry.stack.model import BACKEND, BROKER
from rabbitry.status.health import Overview
from rabbitry.table import Row, Table


def tables(overview: Overview, now: float, queues: int = sys.maxsize) -> list[Table]:
    """Return the tables of releases, workers, services and servers for `status`, except empty ones; `now` is
    in seconds since 1970. A worker's row names so many `queues`.
    """
    every = (
        _releases(overview, now),
        _workers(overview, queues),
        _services(overview, now),
        _servers(overview),
    )
    return [table for table in every if table.rows]


def _is_wrong(overview: Overview, host: str, service: str) -> bool:
    return any((finding.host, finding.service) == (host, service) for finding in overview.findings)


def _services(overview: Overview, now: float) -> Table:
    rows = []
    for host in overview.stack.hosts:
        for service in host.services:
            state = overview.service(host.name, service.name)
            cells = (
                host.name,
                service.name,
                state.state or "unknown",
                rough(now - state.since) if state.since else "-",
                str(state.pid or "-"),
                overview.version(host, service.name) or "-",
                " ".join(map(str, state.listens)) or "-",
            )
            is_down = cells[2] not in ("running", resting.STATE)
            rows.append(Row(cells, is_down or _is_wrong(overview, host.name, service.name)))
    head = ("host", "service", "state", "for", "pid", "version", "ports")
    return Table("Services", head, rows, ("for", "pid"), ("pid", "ports", "version"))


def _releases(overview: Overview, now: float) -> Table:
    differing = {finding.subject for finding in overview.findings if finding.slug == "celery/releases_differ"}
    shown_names = {app.name: shown_name(app) for app in overview.stack.apps}
    rows = [
        Row(
            (
                shown_names.get(name, name),
                host,
                use.release[:SHORT],
                rough(now - use.since),
                use.by,
                *_came(use.origin),
            ),
            f"application {name}" in differing,
        )
        for host, releases in overview.releases.items()
        for name, history in releases.items()
        for use in ReleaseHistory.read(history).running
    ]
    head = ("application", "host", "release", "for", "by", "commit", "who", "ignored")
    # Without git, and for releases of earlier versions, the last columns say nothing.
    shown = [at for at in range(len(head)) if any(row.cells[at] for row in rows)]
    rows = [replace(row, cells=tuple(row.cells[at] or "-" for at in shown)) for row in rows]
    return Table("Releases", tuple(head[at] for at in shown), rows, ("for",))


def _came(origin: Origin) -> tuple[str, str, str]:
    return version(origin), sender(origin), paths(origin["ignored"]).replace("`", "")


def _workers(overview: Overview, most: int) -> Table:
    rows = []
    for of in map(overview.for_app, overview.stack.apps):
        for each in of.stack.app.workers:
            taken = of.consumes(each)
            left_first = sorted(each.queues, key=taken.__contains__)
            cells = each.service, each.host, some(taken, most) or "nothing", some(left_first, most)
            is_wrong = _is_wrong(overview, each.host, each.service) or each.host not in overview.states
            rows.append(Row(cells, is_wrong))
    return Table("Workers", ("worker", "host", "consumes from", "declared"), rows, optional=("declared",))


def _servers(overview: Overview) -> Table:
    broker, backend, rows = overview.broker, overview.backend, []
    wrong = {finding.service for finding in overview.findings}
    for node in broker.nodes:
        used = f"{size(node.mem_used)} of {size(node.mem_limit)}"
        # RabbitMQ tells neither without its statistics.
        used, disk = (used, f"{size(node.disk_free)} free") if node.mem_limit else ("-", "-")
        alarms = " ".join(broker.alarms) or "none"
        cells = (node.name, alarms, used, disk) if node.running else (node.name, "-", "-", "-")
        rows.append(Row(cells, bool(broker.alarms) or BROKER in wrong or not node.running))
    if backend.answered:
        redis = backend.memory
        limit = f" of {size(redis.maxmemory)}" if redis.maxmemory else ""
        used = f"{size(redis.used_memory)}{limit} {redis.maxmemory_policy}"
        unsaved = f"{backend.persistence.rdb_changes_since_last_save} changes to save"
        saved = "cannot save" if backend.failed_writes else unsaved
        rows.append(Row(("redis", "-", used, saved), BACKEND in wrong))
    return Table("Servers", ("server", "alarms", "memory", "storage"), rows)


def size(amount: float) -> str:
    """A number of bytes with its unit: `512 B`, `1.4 MiB`, `3.0 GiB`."""
    for unit in ("B", "KiB", "MiB", "GiB"):
        if amount < 1024:
            return f"{amount:.0f} B" if unit == "B" else f"{amount:.1f} {unit}"
        amount /= 1024
    return f"{amount:.1f} TiB"
