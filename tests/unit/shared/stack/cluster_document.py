"""The stack.json of three hosts, h1 to h3, that each have a broker, Redis and a worker."""

from __future__ import annotations

import json
from collections.abc import Sequence
from pathlib import Path
from typing import Any

from ansible_collections.rabbitry.stack.plugins.module_utils.messages.errors import not_reached

from rabbitry.errors import Fault
from rabbitry.stack import absent
from rabbitry.stack.environment import Environment
from rabbitry.stack.model import Stack
from tests.unit.shared.stack import stack_document

NAMES = ("h1", "h2", "h3")
SERVICES = ("rabbitry-epmd", "rabbitmq-server", "redis-server", "redis-sentinel", "stack-worker-default")


def document(names: Sequence[str] = NAMES, workers: Sequence[str] = NAMES) -> dict[str, Any]:
    """Beat and Flower are on the first host."""

    def end(name: str, port: int) -> dict[str, Any]:
        return {"host": f"{name}.invalid", "port": port, "on": name}

    data, first = stack_document.document(), names[0]
    app, host = data["apps"][0], data["hosts"][0]
    app["workers"] = [{**app["workers"][0], "host": name} for name in names if name in workers]
    app["beat"]["host"] = first
    app["flower"] |= end(first, 5555)
    return data | {
        "env": "prod",
        "endpoints": {"amqp": end(first, 5672), "management": end(first, 15672), "redis": end(first, 6379)},
        "brokers": [
            {"node": f"rabbit@{name}", "amqp": end(name, 5672), "management": end(name, 15672)}
            for name in names
        ],
        "replication": {
            "master": "stack",
            "nodes": [end(name, 6379) for name in names],
            "sentinels": [end(name, 26379) for name in names],
        },
        "hosts": [
            {
                **host,
                "name": name,
                "address": f"{name}.invalid",
                "connection": "ssh",
                "groups": ["backends", "brokers", *["workers"] * (name in workers)],
                "services": [{"name": one, "description": one} for one in SERVICES[: 4 + (name in workers)]],
            }
            for name in names
        ],
    }


def controller(root: Path, data: dict[str, Any] | None = None) -> tuple[Environment, Stack]:
    """An environment below `root` that has set up the stack of `data`."""
    data = data or document()
    root.mkdir(exist_ok=True)
    environment = Environment("prod", root / "prod.yml", root)
    environment.inventory.touch()
    environment.prepare()
    hosts = [
        {"name": one["name"], "ssh": ssh(one["name"]), "user": "me", "state": "entered"}
        for one in data["hosts"]
    ]
    (environment.state / "access.json").write_text(json.dumps({"schema": 1, "hosts": hosts}))
    environment.secrets.write_text(json.dumps(stack_document.SECRETS))
    environment.in_use.write_text("{}")
    environment.stack.write_text(json.dumps(data))
    return environment, Stack.from_data(data)


def ssh(name: str) -> list[str]:
    return ["ssh", "-p", "2222", f"me@{name}.invalid"]


def lose(environment: Environment, name: str) -> Fault:
    """Let the command find that a host cannot be reached."""
    fault = not_reached(name, "No route to host")
    absent.note(environment, ssh(name), fault)
    return fault
