"""Helpers for the checks of all services: which check judges a service, and whether the service is down."""

from __future__ import annotations

from dataclasses import replace

from ...facts.failure.own_error import has_error, own_error
from ...facts.sections.services import Process
from ...stack.model import BACKEND, BROKER, WATCHER, Stack
from ..evidence import Evidence
from ..finding import Finding
from ..limits import LONG, NEVER, STALLED
from .host_memory import is_kill, kill_count

SENTINEL = "redis-sentinel"
# States of a process that was stopped by a signal or by a debugger.
STOPPED = ("T", "t")
UNKNOWN = "the cause is not known"


def without_own_check(stack: Stack, evidence: Evidence) -> list[str]:
    """The host's services that no check knows by name; `host/service_down` judges them."""
    named = {BROKER, BACKEND, SENTINEL, WATCHER, *stack.app.services, *evidence.of_other_apps}
    return [name for name in evidence.services if name not in named]


def down(evidence: Evidence, service: str) -> Finding | None:
    """The finding for a service of this host that is not running or keeps crashing, with its supervisor's
    reason; None if the service is up or not on this host. The judge adds the facts.
    """
    if not evidence.fails(service):
        return None
    state = evidence.services[service]
    reason = f": {state.reason}" if state.reason else ""
    kills = (kill_count(evidence),) if is_kill(reason) else ()
    found = Finding(f"{service} is {state.state}{reason}", kills, service=service, is_symptom=True)
    if evidence.crashes(service):
        return replace(found, wrong=f"{service} is crashing{reason} (restarted {state.restarts} times)")
    if state.state == "missing":
        return replace(found, command="./inv up", by_hand=True)
    if state.reason == "its unit is masked":
        unit = state.unit or service
        command = f"sudo systemctl unmask {unit} && ./inv up   # run the first command on {evidence.host}"
        return replace(found, command=command, by_hand=True, own=True, is_symptom=False)
    if state.state == "starting":
        # After a boot, a server may need minutes for its data.
        return replace(found, patience=LONG)
    if state.state == "stopping":
        # A worker first ends its tasks. No fix may start it meanwhile.
        return replace(found, patience=NEVER, harmless=True, command=f"./inv logs {service}", by_hand=True)
    return replace(found, own=evidence.was_stopped(service))


def hang_finding(evidence: Evidence, service: str) -> Finding | None:
    """The finding for a service whose process runs, and is frozen or fails its supervisor's health check."""
    state = evidence.service(service)
    if state.frozen:
        wrong = f"{service} is frozen: a signal has suspended process {state.pid}"
    elif state.state == "unhealthy":
        wrong = f"{service} is unhealthy{': ' + state.reason if state.reason else ''}"
    else:
        return None
    return Finding(
        wrong,
        service=service,
        command=f"./inv restart {service}",
        patience=STALLED,
        is_symptom=not state.frozen,
    )


def server_finding(evidence: Evidence, service: str, fault: str, *, is_closed: bool) -> Finding | None:
    """The finding for a server that runs on this host, and hangs or gives no answer; `fault` is "" if it
    answers. A restart comes first only if the server `is_closed`, since it cuts the clients that work.
    """
    state = evidence.service(service)
    if found := hang_finding(evidence, service):
        # The fix lets it go on. A restart would first wait for the workers, which wait for the server.
        is_fixed = state.frozen and not state.container
        return replace(
            found,
            why="its process does not respond",
            command="" if is_fixed else found.command,
            by_hand=not is_fixed,
        )
    if not fault or not state.running:
        return None
    restart = f"./inv restart {service}"
    return Finding(
        fault, service=service, unless=(service,), why=UNKNOWN, is_symptom=True,
        command=restart if is_closed else f"./inv logs {service}   # {UNKNOWN}; if no task runs: {restart}",
        by_hand=True, patience=STALLED,
    )  # fmt: skip


def failure_finding(evidence: Evidence, service: str) -> Finding | None:
    """The finding for a service that is down or hung."""
    return down(evidence, service) or hang_finding(evidence, service)


def error_lines(evidence: Evidence, service: str) -> tuple[str, ...]:
    """The error that a service has reported since it was last ready; () without one."""
    return tuple(own_error(evidence.log(service))) if has_error(evidence.log(service)) else ()


def waits_for_server(evidence: Evidence, service: str) -> bool:
    """Whether a service may only be waiting for a failed server on this host."""
    return (evidence.fails(BROKER) or evidence.fails(BACKEND)) and not evidence.was_stopped(service)


def seconds_since_start(evidence: Evidence, *services: str) -> float:
    """Seconds since one of these services, RabbitMQ or Redis last started; since 1970 if no start
    is known.
    """
    starts = [evidence.service(name).since or 0.0 for name in (*services, BROKER, BACKEND)]
    uptimes = [node.uptime / 1000 for node in evidence.broker.nodes if node.uptime]
    return float(min([evidence.time - max(starts), *uptimes]))


def service_of(process: Process) -> str:
    """The service that a process belongs to, as supervisord or systemd names it; "" without one."""
    return process.service or process.unit.removesuffix(".service")
