"""A server that the user has, and that does not run, is named with the command that starts it."""

from __future__ import annotations

from pathlib import Path

import pytest

from rabbitry.controller import programs
from rabbitry.dev_shared.own_broker import Address
from rabbitry.found.start_commands import HERE, start_command

UNIT = "usr/lib/systemd/system/{}.service"
COMPOSE = """\
services:
  ui: {image: rediscommander/redis-commander, ports: [8081]}
  inner: {image: redis}
  cache: {image: "registry.invalid/valkey/valkey:8-alpine", ports: ["6379:6379"]}
  mq: {image: "rabbitmq:${TAG:-4}-management", ports: ["5672:5672"]}
"""


@pytest.mark.parametrize(
    ("paths", "url", "command"),
    [
        (
            ["run/systemd/system/x", UNIT.format("redis-server")],
            "redis://",
            "sudo systemctl start redis-server",
        ),
        (["run/systemd/system/x", UNIT.format("redis-server")], "redis://localhost:7000", ""),
        (["run/systemd/system/x", UNIT.format("redis-server")], "amqp://", ""),
        (["etc/init.d/rabbitmq-server"], "amqp://", "sudo service rabbitmq-server start"),
        ([f"{HERE.prefix}/opt/redis".lstrip("/")], "redis://", "brew services start redis"),
        (["shop/docker-compose.yml"], "redis://", "docker compose up -d cache"),
        (["shop/dev/compose.yml"], "amqp://", "docker compose -f SHOP/dev/compose.yml up -d mq"),
        (["shop/docker-compose.prod.yml"], "amqp://", ""),
    ],
)
def test_the_command(tmp_path: Path, monkeypatch, paths: list[str], url: str, command: str) -> None:
    monkeypatch.setattr(programs, "is_mac", lambda: command.startswith("brew"))
    for path in (tmp_path / name for name in (*paths, "shop/README")):
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(COMPOSE)
    shop = tmp_path / "shop"
    assert start_command(Address.of(url), shop, tmp_path) == command.replace("SHOP", str(shop))
