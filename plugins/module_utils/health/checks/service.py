"""Helpers for the checks of all services: which check judges a service, and whether the service is down."""

from __future__ import annotations

import re
from dataclasses import replace

from ...model import BACKEND, BROKER, WATCHER, Stack
from ...tracebacks import with_content, with_first_cause
from ..evidence import Evidence
from ..finding import Finding
from ..limits import LONG, NEVER, STALLED
from ..sections import Process
from .host_memory import is_kill, kill_count

SENTINEL = "redis-sentinel"
# States of a process that was stopped by a signal or by a debugger.
STOPPED = ("T", "t")
# What systemd itself logs of a service; the service's state has its reason already.
OF_SYSTEMD = re.compile(r" systemd\[1\]: |^[\w@.-]+\.service: |^[A-Z][a-z ]+ [\w@.-]+\.service\b")
# A line that says why a program ends, and the number of last lines among which it is looked for.
SAYS_WHY = re.compile(r"(?i)(?:error|exception|fatal|critical)\b.*\w|denied|refused|cannot|can't|not found")
LAST_WORDS = 30
UNKNOWN = "the cause is not known"


def without_own_check(stack: Stack, evidence: Evidence) -> list[str]:
    """The host's services that no check knows by name; `host/service_down` judges them."""
    named = {BROKER, BACKEND, SENTINEL, WATCHER, *stack.app.services, *evidence.of_other_apps}
    return [name for name in evidence.services if name not in named]


def down(evidence: Evidence, service: str, *log_lines: str) -> Finding | None:
    """The finding for a service of this host that is not running or keeps crashing, with its supervisor's
    reason and `log_lines`; None if the service is up or not on this host.
    """
    if not evidence.fails(service):
        return None
    state = evidence.services[service]
    reason = f": {state['reason']}" if state["reason"] else ""
    if is_kill(reason):
        log_lines += (kill_count(evidence),)
    if evidence.crashes(service):
        wrong = f"{service} is crashing{reason} (started again {state['restarts']} times)"
        return Finding(wrong, log_lines, service=service)
    found = Finding(f"{service} is {state['state']}{reason}", log_lines, service=service)
    if state["state"] == "missing":
        return replace(found, command="./inv up", by_hand=True)
    if state["reason"] == "its unit is masked":
        unit = state["unit"] or service
        command = f"sudo systemctl unmask {unit} && ./inv up   # the first on {evidence.host}"
        return replace(found, command=command, by_hand=True, own=True)
    if state["state"] == "starting":
        # After a boot, a server may need minutes for its data.
        return replace(found, patience=LONG)
    if state["state"] == "stopping":
        # A worker first ends its tasks. No fix may start it meanwhile.
        return replace(found, patience=NEVER, harmless=True, command=f"./inv logs {service}", by_hand=True)
    return replace(found, own=evidence.was_stopped(service))


def hang_finding(evidence: Evidence, service: str) -> Finding | None:
    """The finding for a service whose process runs, and is frozen or fails its supervisor's health check."""
    state = evidence.service(service)
    if state["frozen"]:
        wrong = f"{service} is frozen: a signal has stopped process {state['pid']}"
    elif state["state"] == "unhealthy":
        wrong = f"{service} is unhealthy{': ' + state['reason'] if state['reason'] else ''}"
    else:
        return None
    return Finding(wrong, service=service, command=f"./inv restart {service}", patience=STALLED)


def server_finding(evidence: Evidence, service: str, fault: str, *, is_closed: bool) -> Finding | None:
    """The finding for a server that runs on this host, and hangs or gives no answer; `fault` is "" if it
    answers. A restart comes first only if the server `is_closed`, since it cuts the clients that work.
    """
    state = evidence.service(service)
    if found := hang_finding(evidence, service):
        # The fix lets it go on. A restart would first wait for the workers, which wait for the server.
        is_fixed = state["frozen"] and not state["container"]
        return replace(
            found,
            why="its process does nothing",
            command="" if is_fixed else found.command,
            by_hand=not is_fixed,
        )
    if not fault or not state["running"]:
        return None
    restart = f"./inv restart {service}"
    return Finding(
        fault, tuple(last_lines(evidence, service, 3)), service=service, unless=(service,), why=UNKNOWN,
        command=restart if is_closed else f"./inv logs {service}   # {UNKNOWN}; if no task runs: {restart}",
        by_hand=True, patience=STALLED,
    )  # fmt: skip


def failure_finding(evidence: Evidence, service: str, lines: int = 1) -> Finding | None:
    """The finding for a service that is down or hung, with the last `lines` of its log."""
    return down(evidence, service, *last_lines(evidence, service, lines)) or hang_finding(evidence, service)


def last_lines(evidence: Evidence, service: str, count: int) -> list[str]:
    """About `count` last lines of a service's log, without systemd's. If none of them says why the service
    ended, its last recent error line is put first.

    Of a traceback that is its first cause. No error explains why a user has stopped a service.
    """
    log = evidence.log(service)
    own = [line for line in log if not OF_SYSTEMD.search(line)] or log
    shown = with_content(own)[-count:] if evidence.was_stopped(service) else with_first_cause(own, count)
    reason = "" if any(map(SAYS_WHY.search, shown)) else reason_line(evidence, service)
    return [line.strip() for line in (reason, *shown) if line]


def reason_line(evidence: Evidence, service: str) -> str:
    """The last recent error that a service wrote itself; "" without one, and if a user stopped it."""
    own = [line for line in evidence.log(service) if not OF_SYSTEMD.search(line)][-LAST_WORDS:]
    errors = [] if evidence.was_stopped(service) else [line for line in own if SAYS_WHY.search(line)]
    return errors[-1].strip() if errors else ""


def waits_for_server(evidence: Evidence, service: str) -> bool:
    """Whether a service may only be waiting for a failed server on this host."""
    return (evidence.fails(BROKER) or evidence.fails(BACKEND)) and not evidence.was_stopped(service)


def seconds_since_start(evidence: Evidence, *services: str) -> float:
    """Seconds since one of these services, RabbitMQ or Redis last started; since 1970 if no start
    is known.
    """
    starts = [evidence.service(name)["since"] or 0.0 for name in (*services, BROKER, BACKEND)]
    uptimes = [node.uptime / 1000 for node in evidence.broker.nodes if node.uptime]
    return float(min([evidence.time - max(starts), *uptimes]))


def service_of(process: Process) -> str:
    """The service that a process belongs to, as supervisord or systemd names it; "" without one."""
    return process["service"] or process["unit"].removesuffix(".service")
