"""Renders a Service as a service of compose.yaml, which runs in the application's image."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace
from typing import Any

from ..host.layout import LINUX
from ..services import oom
from ..services.description import InvalidService, Service, launch_command

# The user id of the account in compose/Dockerfile that runs the programs.
ACCOUNT = 10001
RESTART = {"always": "unless-stopped", "on-failure": "on-failure", "never": "no"}
# Seconds between two health checks; Docker before 25 has no shorter interval for the start phase.
INTERVAL, TIMEOUT, RETRIES = 5, 5, 6
HEALTHY = f"{LINUX.libexec}/healthy"
DELAY = Service(name="plain").restart_delay


def render(service: Service, servers: Sequence[str] = ()) -> dict[str, Any]:
    """The service's entry in compose.yaml. Raises InvalidService for a setting that compose does not have.

    The services in `wait_for` must be healthy before compose starts this one. When Docker restarts it later,
    without any order, its launch program waits for them. The other `servers` only start before it and stop
    after it.
    """
    if not service.command:
        raise InvalidService(service.name, "compose needs a `command`")
    if service.restart_delay != DELAY:
        raise InvalidService(
            service.name,
            f"compose has no `restart_delay`: {service.restart_delay:g}, Docker chooses the delay itself",
            "leave it out",
        )
    if service.unit_options and service.name.startswith("stack-worker"):
        raise InvalidService(service.name, "compose has no unit for its `unit_options`", "leave them out")
    if service.log_files:
        raise InvalidService(
            service.name,
            f"compose has no `log_files`: `docker logs` does not show `{service.log_files[0]}`",
            "log to standard output",
        )
    entry: dict[str, Any] = {
        "command": _words(service),
        "user": service.user + (f":{service.group}" if service.group else ""),
        "working_dir": service.working_dir,
        "environment": dict(service.environment),
        "restart": RESTART[service.restart],
        "stop_signal": f"SIG{service.stop_signal}",
        "stop_grace_period": f"{service.stop_timeout}s",
        "tmpfs": [
            f"{LINUX.run}/{name}:uid={ACCOUNT},gid={ACCOUNT},mode=0755" for name in service.runtime_dirs
        ],
        "depends_on": {
            **{name: {"condition": "service_started"} for name in servers},
            **{name: {"condition": "service_healthy"} for name in _before(service)},
        },
        # Only raised: an engine without root does not start a container with a lower score than its own.
        "oom_score_adj": max(0, oom.score(service)),
    }
    if service.memory_limit:
        entry["deploy"] = {"resources": {"limits": {"memory": str(service.memory_limit)}}}
        entry["memswap_limit"] = str(service.memory_limit)
    if service.open_files:
        entry["ulimits"] = {"nofile": service.open_files}
    if check := _check(service):
        entry["healthcheck"] = {
            "test": ["CMD", HEALTHY, *check],
            "interval": f"{INTERVAL}s",
            "timeout": f"{TIMEOUT}s",
            "retries": RETRIES,
            "start_period": f"{service.ready.timeout:g}s",
        }
    result: dict[str, Any] = escaped({key: value for key, value in entry.items() if value})
    return result


def escaped(value: Any) -> Any:
    """`value` with `$` written as `$$` in all of its texts, so that compose does not expand variables."""
    if isinstance(value, dict):
        return {key: escaped(item) for key, item in value.items()}
    if isinstance(value, list):
        return [escaped(item) for item in value]
    return value.replace("$", "$$") if isinstance(value, str) else value


def _words(service: Service) -> list[str]:
    """The service's command line behind libexec/launch, which reads the environment file in the container."""
    options = ["--umask", service.umask] if service.umask else []
    return [f"{LINUX.libexec}/launch", *options, *launch_command(replace(service, open_files=0))[1:]]


def _before(service: Service) -> list[str]:
    addressed = (address.rpartition(":")[0] for address in service.wait_for)
    return list(dict.fromkeys([*service.after, *addressed]))


def _check(service: Service) -> list[str]:
    ready = service.ready
    if ready.file:
        return ["--fresh", ready.file, str(service.fresh)]
    if ready.tcp:
        return ["--tcp", ready.tcp]
    return ["--http", ready.http, str(ready.status)] if ready.http else []
