"""The verb `status`: shows the state of services, releases, workers, queues and servers on all hosts."""

from __future__ import annotations

import shlex
import time
from collections.abc import Sequence
from dataclasses import replace
from pathlib import Path

from ansible_collections.rabbitry.stack.plugins.module_utils.health.servers import RedisState

from rabbitry import report
from rabbitry.errors import Fault, StackError
from rabbitry.hosts import ask
from rabbitry.hosts.ask import host_states
from rabbitry.hosts.current import current
from rabbitry.hosts.releases import SHORT, ReleaseHistory
from rabbitry.stack.environment import Environment
from rabbitry.stack.health import Overview
from rabbitry.stack.model import Stack
from rabbitry.stack.page import Page

# Messages of the watchers on the page.
TOLD = 20
QUEUES = ("vhost", "queue", "type", "ready", "unacknowledged", "consumers")
QUEUES_IN_REDIS = ("application", "queue", "ready", "unacknowledged", "consumers")
Table = tuple[tuple[str, ...], Sequence[tuple[str, ...]]]


def tables(overview: Overview, now: float) -> list[Table]:
    """(head, rows) of each table that has rows; `now` is in seconds since 1970."""
    candidates: list[Table] = [
        (("host", "service", "state", "for", "pid", "ports", "version"), _services(overview, now)),
        (("application", "host", "release", "for", "by"), _releases(overview, now)),
        (("worker", "host", "consumes from", "declared"), _workers(overview)),
        (QUEUES if overview.stack.has_amqp else QUEUES_IN_REDIS, _queues(overview)),
        (("server", "alarms", "memory", "storage"), _servers(overview)),
    ]
    return [(head, rows) for head, rows in candidates if rows]


def _services(overview: Overview, now: float) -> list[tuple[str, ...]]:
    rows: list[tuple[str, ...]] = []
    for host in overview.stack.hosts:
        for service in host.services:
            state = overview.service(host.name, service.name)
            rows.append(
                (
                    host.name,
                    service.name,
                    str(state.get("state", "unknown")),
                    age(now - state["since"]) if state.get("since") else "-",
                    str(state.get("pid") or "-"),
                    " ".join(map(str, state.get("listens", []))) or "-",
                    overview.version(host, service.name) or "-",
                )
            )
    return rows


def _releases(overview: Overview, now: float) -> list[tuple[str, ...]]:
    return [
        (name, host, use.release[:SHORT], age(now - use.since), use.by)
        for host, state in overview.states.items()
        for name, told in state.get("releases", {}).items()
        if (use := ReleaseHistory.read(told).current)
    ]


def _workers(overview: Overview) -> list[tuple[str, ...]]:
    return [
        (each.service, each.host, " ".join(of.consumes(each)) or "nothing", " ".join(each.queues))
        for of in map(overview.for_app, overview.stack.apps)
        for each in of.stack.app.workers
    ]


def _queues(overview: Overview) -> list[tuple[str, ...]]:
    rows: list[tuple[str, ...]] = []
    has_types = overview.stack.has_amqp
    for of in map(overview.for_app, overview.stack.apps):
        queues, app = of.broker.get("queues", []), of.stack.app
        place = app.vhost if has_types else app.name
        rows += [
            (
                place,
                each["name"],
                *([each["type"]] if has_types else []),
                str(each["ready"]),
                str(each["unacknowledged"]),
                str(each["consumers"]),
            )
            for each in queues
        ]
        if queues:
            delayed = str(of.broker.get("delayed", 0))
            rows.append((place, "(countdown)", *([""] if has_types else []), delayed, "", ""))
    return rows


def _servers(overview: Overview) -> list[tuple[str, ...]]:
    broker, backend = overview.broker, overview.backend
    rows: list[tuple[str, ...]] = []
    for node in broker.get("nodes", []):
        used = f"{size(node['mem_used'])} of {size(node['mem_limit'])}"
        disk = f"{size(node['disk_free'])} free, alarm below {size(node['disk_free_limit'])}"
        rows.append((node["name"], " ".join(broker["alarms"]) or "none", used, disk))
    if memory := backend.get("memory"):
        limit = f" of {size(memory['maxmemory'])}" if memory["maxmemory"] else ""
        saved = backend["persistence"]
        waiting = f"{saved['rdb_changes_since_last_save']} changes since the last save"
        used = f"{size(memory['used_memory'])}{limit} {memory['maxmemory_policy']}"
        saves = "err" if RedisState.from_quick(backend).failed_writes else "ok"
        rows.append(("redis", "-", used, f"{waiting} ({saves})"))
    return rows


def age(seconds: float) -> str:
    """A duration in its two largest units: `41 s`, `3 min 12 s`, `2 h 5 min`, `9 d 1 h`."""
    rest = max(0, int(seconds))
    days, rest = divmod(rest, 86400)
    hours, rest = divmod(rest, 3600)
    minutes, rest = divmod(rest, 60)
    parts = [(days, "d"), (hours, "h"), (minutes, "min"), (rest, "s")]
    first = next((index for index, (count, _) in enumerate(parts) if count), 3)
    return " ".join(f"{count} {unit}" for count, unit in parts[first : first + 2] if count) or "0 s"


def size(amount: float) -> str:
    """A number of bytes with its unit: `512 B`, `1.4 MiB`, `3.0 GiB`."""
    for unit in ("B", "KiB", "MiB", "GiB"):
        if amount < 1024:
            return f"{amount:.0f} B" if unit == "B" else f"{amount:.1f} {unit}"
        amount /= 1024
    return f"{amount:.1f} TiB"


def status(environment: Environment, as_json: bool = False, html: str = "") -> int:
    """Print the stack's state; returns 0 when no check finds a trouble in it.

    --json: print them as JSON
    --html: write them to this file as a page, with the queues over the last day
    """
    if html and not (folder := Path(html).absolute().parent).is_dir():
        hint = f"mkdir -p {shlex.quote(str(folder))}"
        raise StackError(f"`{html}` cannot be written: its directory is missing", hint)
    stack = current(environment)
    overview = Overview(stack, host_states(environment, stack))
    faults = faults_of(overview)
    if html:
        Path(html).write_text(str(page(environment, overview, faults)), encoding="utf-8")
    if as_json or html:
        if as_json:
            report.document(**overview.document())
        else:
            report.line(f"written: {html}")
        return 1 if faults else 0
    for number, (head, rows) in enumerate(tables(overview, time.time())):
        if number:
            report.line()
        report.table(rows, head)
    if reason := overview.broker.get("left_out"):
        report.line(f"\nleft out: the broker's memory, alarms and running tasks: {reason}")
    for fault in faults:
        report.note("\n" + report.block(fault))
    return 1 if faults else 0


def faults_of(overview: Overview) -> list[Fault]:
    """The findings as they are shown, each with the name that `doctor` has for it."""
    return [
        Fault(f"{overview.sentence(one)} [{one.slug}]", one.command, one.evidence)
        for one in overview.findings
    ]


def page(environment: Environment, overview: Overview, faults: Sequence[Fault]) -> Page:
    """The page with all that `status` prints, and what the watchers have counted and told."""
    stack, now = overview.stack, time.time()
    answers = ask.all_hosts(environment, stack, "watch.report", ())[0] if stack.watched else {}
    counted: dict[str, list[tuple[int, int, int]]] = {}
    for answer in answers.values():
        for name, samples in answer.get("queues", {}).items():
            # Of several brokers another one may have counted for some time.
            counted[name] = sorted([*counted.get(name, ()), *map(tuple, samples)])
    told = [(one["time"], one["text"]) for answer in answers.values() for one in answer.get("messages", ())]
    return Page(
        stack.env,
        now,
        [replace(fault, hint=report.completed(fault.hint)) for fault in faults],
        tables(overview, now),
        counted,
        sorted(told)[-TOLD:],
        report.completed(_advice(stack)),
    )


def _advice(stack: Stack) -> str:
    if not stack.abilities.watcher:
        return "A stack in containers has no watcher, so nobody counts."
    if stack.watched:
        return ""
    return (
        "Nobody counts yet: write `stack_watch: true` in your group_vars, and start the watcher by"
        " `./inv up`."
    )
