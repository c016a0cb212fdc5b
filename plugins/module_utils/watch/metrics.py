"""The watcher's own metrics for Prometheus, at /metrics."""

from __future__ import annotations

import threading
from collections.abc import Collection, Iterable, Iterator, Mapping
from http.server import BaseHTTPRequestHandler
from pathlib import Path
from socketserver import TCPServer
from typing import NamedTuple

from ..checks.flow import Flow
from ..checks.verdict import STATES, verdict
from ..outcomes.record import BOUNDS, Total
from ..services import supervisor
from ..stack.model import Stack
from .findings import Alert
from .quick_check import Look

HELP = {
    "rabbitry_finding": "A finding whose alert was sent and is not over.",
    "rabbitry_verdict": "1 for the state that the tally of the tasks and the open alerts give.",
    "rabbitry_service_up": "Whether a service runs and works.",
    "rabbitry_worker_seen_timestamp_seconds": "When a worker last said that it works.",
    "rabbitry_beat_tick_timestamp_seconds": "When beat last sent its tick.",
    "rabbitry_look_timestamp_seconds": "When the watcher last polled.",
    "rabbitry_redis_memory_bytes": "The memory that Redis uses.",
    "rabbitry_release": "The release that a host has in use.",
    "rabbitry_tasks_total": "Messages of a task that succeeded, failed, were retried or discarded.",
    "rabbitry_task_wait_seconds": "How long runs of a task waited for a worker.",
    "rabbitry_task_run_seconds": "How long runs of a task took.",
    "rabbitry_queue_wait_seconds": "How long the oldest task of a queue has waited at least.",
    "rabbitry_entry_last_run_timestamp_seconds": "When beat last sent an entry of the schedule.",
    "rabbitry_entry_next_run_timestamp_seconds": "When an entry of the schedule is due.",
    "rabbitry_entry_failures": "How many runs of an entry of the schedule have failed in a row.",
}
# All others are gauges.
TYPES = {
    "rabbitry_tasks_total": "counter",
    "rabbitry_task_wait_seconds": "histogram",
    "rabbitry_task_run_seconds": "histogram",
}


class Sample(NamedTuple):
    """One value of a Prometheus metric; `part` is a histogram's suffix to the name, such as `_bucket`."""

    name: str
    labels: Mapping[str, str]
    value: float
    part: str = ""


def text(stack: Stack, look: Look, findings: Collection[Alert], seen: Mapping[str, float]) -> str:
    """Write the metrics of one poll in Prometheus' text format. `seen` has the time at which each worker last
    touched its ready file.

    Only the host that judges the whole stack has those of tasks, queues and the schedule.
    """
    apps = stack.per_app() if stack.apps and look.evidence.speaks_for(stack) else ()
    samples = [*_of_host(look, findings, seen), *(sample for app in apps for sample in _of_app(app, look))]
    if apps:
        now = verdict(Flow.of_apps(stack, [look.evidence]), len(findings), look.silent).state
        samples += [Sample("rabbitry_verdict", {"state": state}, state == now) for state in STATES]
    families: dict[str, list[str]] = {}
    for name, labels, value, part in samples:
        head = [f"# HELP {name} {HELP[name]}", f"# TYPE {name} {TYPES.get(name, 'gauge')}"]
        listed = ",".join(f'{key}="{_escaped(label)}"' for key, label in labels.items())
        families.setdefault(name, head).append(f"{name}{part}{{{listed}}} {value:.16g}")
    return "".join(f"{line}\n" for lines in families.values() for line in lines)


def _of_host(look: Look, findings: Iterable[Alert], seen: Mapping[str, float]) -> Iterator[Sample]:
    host, servers = look.evidence.host, look.evidence.status
    for finding in findings:
        yield Sample("rabbitry_finding", {"slug": finding.slug, "host": host, "service": finding.subject}, 1)
    for name, state in look.services.items():
        yield Sample("rabbitry_service_up", {"host": host, "service": name}, state.state == "running")
    for name, moment in seen.items():
        yield Sample("rabbitry_worker_seen_timestamp_seconds", {"host": host, "service": name}, moment)
    for app, ticks in servers.ticks.items():
        if ticks:
            yield Sample(
                "rabbitry_beat_tick_timestamp_seconds", {"app": app}, max(tick.time for tick in ticks)
            )
    if used := look.evidence.redis.memory.used_memory:
        yield Sample("rabbitry_redis_memory_bytes", {"host": host}, used)
    for app, release in servers.in_use.get(host, {}).items():
        yield Sample("rabbitry_release", {"host": host, "app": app, "release": release[:8]}, 1)
    yield Sample("rabbitry_look_timestamp_seconds", {"host": host}, look.time)


def _of_app(stack: Stack, look: Look) -> Iterator[Sample]:
    app = stack.app
    recorded, waits = look.evidence.work(app), Flow(stack, look.evidence).waits
    for total in recorded.totals:
        yield from _of_task({"app": app.name, "task": total.task}, total)
    down = {name for name, queue in look.evidence.broker.queues_of(app.vhost).items() if queue.down_on}
    for queue in dict.fromkeys(name for name in (*app.queues, *waits) if name not in down):
        yield Sample("rabbitry_queue_wait_seconds", {"vhost": app.vhost, "queue": queue}, waits.get(queue, 0))
    for entry in recorded.schedule.entries if recorded.schedule else ():
        labels, outcome = {"app": app.name, "entry": entry.name}, recorded.outcomes.get(entry.name)
        for name, moment in (("last", entry.last_run), ("next", entry.next_run)):
            if moment is not None:
                yield Sample(f"rabbitry_entry_{name}_run_timestamp_seconds", labels, moment)
        yield Sample("rabbitry_entry_failures", labels, outcome.failures_in_a_row if outcome else 0)


def _of_task(labels: Mapping[str, str], total: Total) -> Iterator[Sample]:
    counts = total.counts
    for state, count in (
        ("succeeded", counts.succeeded),
        ("failed", counts.failed),
        ("retried", counts.retried),
        ("discarded", counts.discarded),
    ):
        yield Sample("rabbitry_tasks_total", {**labels, "state": state}, count)
    for name, within, count, seconds in (
        ("rabbitry_task_wait_seconds", total.waits_within, counts.waits, counts.waited),
        ("rabbitry_task_run_seconds", total.runs_within, counts.runs, counts.ran),
    ):
        for bound, number in zip([*(f"{one:g}" for one in BOUNDS), "+Inf"], [*within, count], strict=True):
            yield Sample(name, {**labels, "le": bound}, number, "_bucket")
        yield Sample(name, labels, seconds, "_sum")
        yield Sample(name, labels, count, "_count")


def _escaped(value: str) -> str:
    return value.replace("\\", "\\\\").replace('"', '\\"').replace("\n", "\\n")


def workers_seen(look: Look) -> dict[str, float]:
    """The time at which each worker in the poll `look` last touched its ready file, by service name. A
    healthy worker does that every two seconds.
    """
    names = [name for name in look.services if name.startswith("stack-worker")]
    ready = {
        name: supervisor.service_of_entry(entry).ready.file
        for name, entry in supervisor.recorded(names).items()
    }
    return {
        name: path.stat().st_mtime for name, file in ready.items() if file and (path := Path(file)).exists()
    }


class Server(TCPServer):
    """Like HTTPServer, without its lookup of this machine's name, which can take half a minute on a Mac."""

    allow_reuse_address = True


class Page:
    """Serves /metrics over HTTP; the watcher replaces `text` after each poll."""

    def __init__(self) -> None:
        self.text = ""

    def serve(self, bind: str, port: int) -> TCPServer:
        """Answer requests in the background. Raises OSError when the port is taken."""
        page = self

        class Handler(BaseHTTPRequestHandler):
            timeout = 5

            def do_GET(self) -> None:
                found = self.path.partition("?")[0] == "/metrics"
                body = page.text.encode() if found else b"see /metrics\n"
                self.send_response(200 if found else 404)
                self.send_header("Content-Type", "text/plain; version=0.0.4; charset=utf-8")
                self.send_header("Content-Length", str(len(body)))
                self.end_headers()
                self.wfile.write(body)

            def log_message(self, format: str, *arguments: object) -> None:
                """Requests are no news for the log."""

        server = Server((bind, port), Handler)
        threading.Thread(target=server.serve_forever, args=(60,), daemon=True).start()
        return server
