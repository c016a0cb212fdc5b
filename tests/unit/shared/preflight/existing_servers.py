"""Servers and their data that a host has before `up`, and the faults that preflight makes of them."""

from __future__ import annotations

import re
from dataclasses import replace

from ansible_collections.rabbitry.stack.plugins.plugin_utils.preflight.host import judge
from ansible_collections.rabbitry.stack.plugins.plugin_utils.preflight.ports import WantedPort

from tests.unit.shared.stack.healthy_model import SEEN, WANTED

PACKAGED = {"pids": [7], "is_installed": True, "suffix": ".before"}
RABBITMQ = {
    **PACKAGED,
    "server": "rabbitmq",
    "title": "RabbitMQ",
    "package": "rabbitmq-server",
    "unit": "rabbitmq-server.service",
    "evidence": ["process 7 (beam.smp) is running"],
    "paths": ["/var/lib/rabbitmq/mnesia"],
    "contents": {
        "port": 5672,
        "addresses": ["::"],
        "queues": {"/": 1},
        "messages": {"/": 12},
        "more_vhosts": 0,
    },
}
REDIS = {
    **PACKAGED,
    "server": "redis",
    "title": "Redis",
    "package": "redis-server",
    "unit": "redis-server.service",
    "pids": [8],
    "evidence": ["process 8 (redis-server) is running"],
    "paths": ["/var/lib/redis/dump.rdb"],
    "contents": {"port": 6379, "addresses": ["127.0.0.1"], "keys": {"0": 1200}, "database": 1},
}

PORTS = {"stack_amqp_port": 5672, "stack_management_port": 15672, "stack_redis_port": 6379}
HERE = replace(
    WANTED,
    ports=tuple(
        WantedPort(number=at, bind="127.0.0.1", purpose=name, variable=name) for name, at in PORTS.items()
    ),
    add_variable="echo {line} >> local.yml",
    secrets="state/secrets",
)


def faults(*servers, listeners=(), wanted=HERE, **seen):
    return judge({**SEEN, "strangers": list(servers), "listeners": list(listeners), **seen}, wanted)[0]


def commands(fault):
    return re.findall(r"(?m)^ {8}(.*)", fault.hint)


DATA_OF_310 = {
    "recorded": {"rabbitmq-server": "3.10.8-1.1"},
    "packages": {"rabbitmq-server": {"installed": "4.0.5-6", "candidate": ""}},
    "data": {"rabbitmq": True},
}
