"""Waits until services are ready, and reports early when one of them has failed."""

from __future__ import annotations

import contextlib
import http.client
import json
import re
import socket
import ssl
import time
import urllib.error
import urllib.request
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, replace
from pathlib import Path

from ..explanation import denied_write
from ..facts.failure.own_error import last_start
from ..messages.errors import Fault
from ..messages.masking import masked
from ..network import tls
from ..network.lazy_https import LazyHTTPSHandler
from ..waiting import wait_while
from . import deadlines, site
from .control import Control, State, SupervisorError, size_of
from .description import Ready, Service
from .environment_file import secrets_in
from .site import SECONDS, UNIX
from .supervisor import log_of


def has_check(ready: Ready) -> bool:
    """Whether the service has a check for readiness."""
    return bool(ready.file or ready.tcp or ready.http)


def why_not_ready(ready: Ready, working_dir: str = "/") -> str:
    """Run a service's readiness check `ready` (a file, TCP port or HTTP page). Returns why it fails, as the
    end of a sentence, or "" when it passes. `working_dir` is the service's release.
    """
    if ready.file:
        return "" if Path(ready.file).exists() else f"`{ready.file}` is not there yet"
    if ready.tcp:
        return _tcp(ready.tcp)
    if ready.http and (ready.domain or ready.http.startswith(UNIX)):
        return _site(ready, working_dir)
    return _http(ready.http, ready.status) if ready.http else ""


def hanging(service: Service) -> str:
    """A message when a service no longer touches its ready file, so that it seems to hang; else "".

    Some write the file only once and never touch it: a beat that waits for the lock, workers of earlier
    versions.
    """
    path = Path(service.ready.file or "/dev/null")
    try:
        written, touched = json.loads(path.read_text(encoding="utf-8"))["time"], path.stat().st_mtime
    except (OSError, ValueError, KeyError, TypeError):
        return ""
    age = time.time() - touched
    reason = f"`{path}` was not touched for {age:.0f} s"
    return reason if touched > written + 1 and age > service.fresh else ""


def _tcp(address: str) -> str:
    host, _, port = address.rpartition(":")
    try:
        socket.create_connection((host.strip("[]"), int(port)), timeout=SECONDS).close()
    except OSError as error:
        return f"nothing answers at {address} ({error.strerror or error})"
    return ""


def _site(ready: Ready, working_dir: str) -> str:
    try:
        answer = site.ask(ready.http, site.domains(ready.domain, working_dir))
    except (OSError, ValueError, http.client.HTTPException) as error:
        return f"{ready.http} does not answer ({error})"
    if answer.is_healthy(ready.status):
        return ""
    other_name = "; it may be rejecting that host name; set another in the program's `domain`"
    refused = other_name if answer.status == 400 else ""
    return f"{ready.http} answers {answer}, not {ready.status}{refused}"


def redirect_warning(service: Service) -> str:
    """A warning when a web program counts as ready only because it answers with a redirect, so that its
    health page has not run; else "".
    """
    ready = service.ready
    with contextlib.suppress(OSError, ValueError, http.client.HTTPException):
        if ready.http and ready.domain:
            answer = site.ask(ready.http, site.domains(ready.domain, service.working_dir))
            redirected = f"service `{service.name}` answers {answer}, which counts as healthy"
            return redirected if answer.location else ""
    return ""


def _http(url: str, wanted: int) -> str:
    # Ignore http_proxy: the service is on this host or in the same network.
    make_context = tls.context if url.startswith("https:") else ssl.create_default_context
    opener = urllib.request.build_opener(urllib.request.ProxyHandler({}), LazyHTTPSHandler(make_context))
    try:
        with opener.open(url, timeout=SECONDS) as answer:
            status = answer.status
    except urllib.error.HTTPError as error:
        status = error.code
    except (OSError, http.client.HTTPException) as error:
        return f"{url} does not answer ({getattr(error, 'reason', error)})"
    return "" if status == wanted else f"{url} answers {status}, not {wanted}"


POLL = 0.05
# Seconds between questions to the supervisor: each takes systemd some 20 ms, which a starting service lacks.
ASK = 0.5
CRASHES = 2
SEARCHED_LINES = 300
UNCHECKED_SECONDS = 1  # a service without a check for readiness must run this long to count as ready
ERROR = re.compile(
    r"^\s*((?:[\w.]*(?:Error|Exception|Failure)\b|FATAL|fatal|error:|ERROR)[:\s].*|.*: error: .*)$"
)


@dataclass(frozen=True, kw_only=True)
class ServiceFault(Fault):
    """The reason why a service is not ready, with the name of the service."""

    service: str
    has_exited: bool = False


@dataclass(frozen=True)
class BeforeStart:
    """A service right before it is started: the pid of its old process, and {log file: its size}."""

    pid: int
    marks: Mapping[str, float]


def before_start(
    control: Control, services: Sequence[Service], before: Mapping[str, State]
) -> dict[str, BeforeStart]:
    """Return each service's old process id, from its state in `before`, and the ends of its logs. These tell
    the new process and its log lines from the old ones after a start.
    """
    recorded = {}
    for service in services:
        log_sizes = {path: float(size_of(path)) for path in service.log_files}
        recorded[service.name] = BeforeStart(
            before[service.name].pid, {"": control.log_position(service), **log_sizes}
        )
    return recorded


class NotStarted(SupervisorError):
    """The supervisor refuses to start a service; the error has the facts about it, and names the host."""


def start(control: Control, services: Sequence[Service]) -> None:
    """Start services. Raises NotStarted if the supervisor refuses one of them, or else SupervisorError."""
    try:
        control.start(services)
    except SupervisorError as error:
        states = control.states(services)
        for service in (one for one in services if states[one.name].reason and not states[one.name].pid):
            problem = f"cannot be started: {states[service.name].reason}"
            fault = _fault(control, service, problem, None)
            log = fault.log or (error.message,)
            raise NotStarted(fault.message, fault.hint, log, service=service.name) from error
        raise


def wait(
    control: Control, services: Sequence[Service], started: Mapping[str, BeforeStart]
) -> tuple[dict[str, State], list[ServiceFault]]:
    """Wait until every service is ready; `started` has the old process and log positions of those that were
    just started. Returns ({ready service: its state}, faults of the others).

    For services in `started` the old process does not count as ready.
    """
    began = time.monotonic()
    earlier_restarts: dict[str, int] = {}
    reasons: dict[str, str] = {}
    pending = {service.name: service for service in services}
    folders = [service.working_dir for service in services]
    timeouts = {
        service.name: deadlines.for_release(service.ready.timeout, folder, folders.count(folder))
        for service, folder in zip(services, folders, strict=True)
    }
    ready: dict[str, State] = {}
    faults: list[ServiceFault] = []
    while pending:
        states = control.states(list(pending.values()))
        for name, service in list(pending.items()):
            state = states[name]
            previous = started.get(name, BeforeStart(0, {}))
            earlier_restarts[name] = min(earlier_restarts.get(name, state.restarts), state.restarts)
            reasons[name] = state.reason or reasons.get(name, "")
            problem = _describe_end(state, state.restarts - earlier_restarts[name], reasons[name])
            not_ready = "" if problem else _not_ready(service, state, previous.pid)
            seconds = timeouts[name] + (service.stop_timeout if previous.pid else 0)
            if not_ready and time.monotonic() - began > seconds:
                problem = f"is not ready after {timeouts[name]:g} s: {not_ready}"
            if problem:
                fault = _fault(control, service, problem, previous.marks, is_running=state.running)
                faults.append(replace(fault, has_exited=not not_ready))
            elif not not_ready:
                ready[name] = state
            if problem or not not_ready:
                del pending[name]
        if pending:
            time.sleep(_pause(time.monotonic() - began))
            wait_while(
                lambda: all(why_not_ready(one.ready, one.working_dir) for one in pending.values()), ASK, POLL
            )
    return ready, faults


def _pause(waited: float) -> float:
    """Seconds to sleep before the supervisor is asked again. They grow with the time `waited`, since an old
    process passes the readiness check until its longest task has ended.
    """
    return min(ASK, max(POLL, waited / 40))


def _describe_end(state: State, crashes: int, reason: str) -> str:
    because = f": {reason}" if reason else ""
    if crashes >= CRASHES:
        return f"keeps crashing ({crashes} times in a row){because}"
    if state.state == "missing":
        return "is not known to the supervisor"
    return f"has exited and will not be restarted{because}" if state.state == "failed" else ""


def _not_ready(service: Service, state: State, old_pid: int) -> str:
    # A file was deleted before the start, so only the new process can have written it.
    up = state.running or (state.state == "starting" and state.pid and service.ready.file)
    if not up or (old_pid and state.pid == old_pid):
        return f"it is {state.state}" + (f" ({state.reason})" if state.reason else "")
    if not has_check(service.ready) and not state.has_run(UNCHECKED_SECONDS):
        return "it has only just started"
    return why_not_ready(service.ready, service.working_dir)


def _fault(
    control: Control,
    service: Service,
    problem: str,
    marks: Mapping[str, float] | None,
    *,
    is_running: bool = False,
) -> ServiceFault:
    """The fault of a service that has a `problem`, with the facts; its log begins at `marks`, if any."""
    from . import failure

    secrets = secrets_in(service.environment_file)
    log: list[str] = masked(log_of(control, service, SEARCHED_LINES, marks), secrets)
    log = last_start(log, was_restarted=False, has_process=False) if marks is None else log
    facts = failure.facts(control, service, log, is_running=is_running)
    errors = [match.group(1).strip() for line in facts.error if (match := ERROR.match(line))]
    cause = f"; its log says: {errors[-1][:200]}" if errors else ""
    message = f"service `{service.name}` on {socket.gethostname()} {problem}{cause}"
    is_of_release = service.working_dir.endswith("/current")
    hint = facts.advice()[0] or (denied_write.hint("\n".join(log)) if is_of_release else "")
    lines = (*facts.error, *(facts if hint else replace(facts, more="")).lines())
    return ServiceFault(message, hint or facts.more, lines, service=service.name)
