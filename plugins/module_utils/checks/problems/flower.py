"""Problems of Flower, the dashboard."""

from __future__ import annotations

import re
from urllib.parse import unquote

from ...stack.model import Stack
from ..evidence import Evidence
from ..finding import Finding
from .service import failure_finding, server_finding, service_of, waits_for_server

# Celery's options behind the word `flower`, where Flower ignores them.
MISPLACED = re.compile(r" flower .*?(?P<option>-A|--app|-b|--broker|--result-backend)(?=[ =])")
# The broker's URL in Flower's log, with a percent-encoded vhost.
CONNECTED = re.compile(r"Connected to \w+://[^/]*?(?::(?P<port>\d+))?/(?P<vhost>\S+)")
# Seconds that Flower may need from its start until it is connected.
START_TIME = 20.0


def old_start_line(stack: Stack, evidence: Evidence) -> Finding | None:
    """A Flower was started with Celery's options behind the word `flower`, where they are ignored."""
    for process in evidence.processes:
        if match := MISPLACED.search(process.command):
            wrong = (
                f"Flower (process {process.pid}) was started with `{match['option']}` after the word `flower`"
            )
            return Finding(wrong, (process.command,), service=service_of(process) or _service(stack))
    return None


def empty(stack: Stack, evidence: Evidence) -> Finding | None:
    """Flower runs, but is not connected to the workers' vhost."""
    connections = evidence.broker_details.connections
    flower, app = _service(stack), stack.app
    if not connections or not evidence.runs(flower):
        return None
    state, port = evidence.services[flower], stack.broker_endpoint.port
    if evidence.time - state.since < START_TIME:
        return None
    log_line = evidence.last_line(flower, r"Connected to|Cannot connect to|Connection to broker lost")
    if state.listens and state.container is None:
        ports = {
            connection.get("peer_port") for connection in connections if connection.get("vhost") == app.vhost
        }
        connected = bool(ports & set(state.from_))
    else:  # the sockets of a process in a container cannot be read, so its log has to do
        url = CONNECTED.search(log_line)
        connected = url is None or (url["port"], unquote(url["vhost"])) == (str(port), app.vhost)
    if connected:
        return None
    return Finding(
        f"Flower is not connected to vhost `{app.vhost}` of the broker", (log_line,), service=flower
    )


def unauthorized(stack: Stack, evidence: Evidence) -> Finding | None:
    """Flower shows its pages without a password."""
    if evidence.flower_page != 200 or not evidence.runs(_service(stack)):
        return None
    log_line = evidence.last_line(_service(stack), "FLOWER_UNAUTHENTICATED_API")
    where = stack.where(stack.app.flower)
    return Finding(f"Flower at {where} shows its pages without a password", (log_line,))


def down(stack: Stack, evidence: Evidence) -> Finding | None:
    """Flower does not run or does not answer, although the servers that it needs run."""
    service = _service(stack)
    if waits_for_server(evidence, service):
        return None
    return failure_finding(evidence, service) or server_finding(
        evidence, service, evidence.flower_fault(service), is_closed=True
    )


def _service(stack: Stack) -> str:
    return stack.app.flower.service if stack.app.flower else ""
