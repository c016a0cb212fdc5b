"""What Docker Compose is given for a stack in containers."""

from __future__ import annotations

from dataclasses import dataclass

from ..stack import broker_image
from .servers import Servers


@dataclass(frozen=True, kw_only=True)
class Containers:
    directory: str
    """Where the generated files are."""
    compose_file: str
    dotenv: str
    """The file by which plain `docker compose` finds the default environment of a checkout; else ""."""
    brokers: list[str]
    variables: dict[str, str | int]
    """Those that compose.yaml uses."""


def containers(servers: Servers) -> Containers:
    decisions, controller = servers.decisions, servers.inputs.controller
    compose = controller.root / "compose"
    # Docker gives no container more open files than it has itself.
    most_files = servers.inputs.host.engine_open_files or decisions.stack_open_files
    return Containers(
        directory=str(controller.state / "compose"),
        compose_file=str(compose / "compose.yaml"),
        dotenv=str(compose / ".env") if decisions.stack_env == "local" and controller.is_checkout else "",
        brokers=servers.broker_containers,
        variables={
            "COMPOSE_PROFILES": "cluster" if servers.is_clustered else "",
            "RABBITRY_BIND": servers.bind,
            "RABBITRY_AMQP_PORT": decisions.stack_amqp_port,
            "RABBITRY_MANAGEMENT_PORT": decisions.stack_management_port,
            "RABBITRY_REDIS_PORT": decisions.stack_redis_port,
            "RABBITRY_MONITOR_USER": decisions.stack_monitor_user,
            "RABBITRY_RABBITMQ_IMAGE": broker_image.choose_image(servers.inputs.host.broker_image),
            "RABBITRY_REDIS_IMAGE": broker_image.REDIS,
            "RABBITRY_OPEN_FILES": min(decisions.stack_open_files, most_files),
            "RABBITRY_MEMORY": decisions.stack_container_memory,
        },
    )


def in_directory(servers: Servers, name: str) -> str:
    """Return the path of `name` in the folder of generated compose files; "" for a stack on hosts."""
    return str(servers.inputs.controller.state / "compose" / name) if servers.is_contained else ""
