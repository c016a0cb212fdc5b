"""A project keeps each address that leads into the stack, and is told where it cannot."""

from __future__ import annotations

from dataclasses import replace
from pathlib import Path

import pytest

from rabbitry.dev.addresses import BACKEND, BROKER, Addresses, Choice
from rabbitry.dev_shared import dev_lock
from rabbitry.dev_shared.own_broker import OwnBroker
from rabbitry.stack.environment import Environment
from tests.unit.shared.projects.under_dev import report
from tests.unit.shared.stack.stack_document import stack

OURS = {BROKER: "amqp://shop:pw@127.0.0.1:5672/shop", BACKEND: "redis://rabbitry:pw@127.0.0.1:6379/1"}


@pytest.fixture
def environment(tmp_path: Path) -> Environment:
    environment = Environment("local", tmp_path / "local.yml", tmp_path)
    (environment.state / "client/app").mkdir(parents=True)
    return environment


def choose(environment: Environment, broker: str, backend: str = "", *, logins: bool = True) -> Choice:
    whole = stack()
    whole = replace(whole, default_logins=logins, apps=(replace(whole.app, servers_only=True),))
    return Addresses(environment, whole, "shop", OURS).choose(report(broker, backend), [])


@pytest.mark.parametrize(
    "broker",
    [
        "",
        "amqp://",
        "pyamqp://guest@localhost//",
        "amqp://guest:guest@127.0.0.1:5672/%2F",
        "redis://localhost",
        "redis://[::1]:6379/9",
    ],
)
def test_a_default_login_stays_when_it_is_on_and_is_offered_when_off(
    environment: Environment, broker: str
) -> None:
    on, off = choose(environment, broker), choose(environment, broker, logins=False)
    assert (on.broker.variables, on.line, on.wants_default_logins) == ({}, "", "")
    assert off.broker.url == OURS[BACKEND if broker.startswith("redis") else BROKER]
    assert "--default-logins" in off.line and off.wants_default_logins


@pytest.mark.parametrize(
    ("broker", "why"),
    [
        ("redis://redis:6379/0", "names a container"),
        ("amqp://guest@host.docker.internal//", "names a container"),
        ("amqps://ann:secret@mq.example.org/live", "is no server of this stack"),
        ("redis://localhost:6380/0", "is no server of this stack"),
        ("sqs://key:secret@", "is no server of this stack"),
        ("amqp://ann:secret@localhost/live", "has a login that the stack does not have"),
        ("redis://:secret@localhost/0", "has a login that the stack does not have"),
    ],
)
def test_any_other_broker_is_replaced_with_a_line(environment: Environment, broker: str, why: str) -> None:
    choice = choose(environment, broker)
    assert choice.broker.variables[BROKER] in OURS.values() and not choice.wants_default_logins
    assert why in choice.line and 'eval "$(./inv env)"' in choice.line and "secret" not in choice.line


@pytest.mark.parametrize(
    "backend", ["django-db", "rpc://", "redis://cache.example.org/1", "redis://localhost/2"]
)
def test_a_backend_that_works_stays(environment: Environment, backend: str) -> None:
    assert choose(environment, "amqp://", backend).broker.variables == {}


def test_a_backend_in_a_container_is_replaced_alone(environment: Environment) -> None:
    assert choose(environment, "amqp://", "redis://redis/0").broker.variables == {BACKEND: OURS[BACKEND]}


def test_the_broker_of_another_running_project_is_not_shared(environment: Environment) -> None:
    url = "redis://localhost/0"
    OwnBroker(report=report(url), url=url, variables={}).save(environment, "app")
    with dev_lock.held(environment, "app"):
        assert "is used by the project `app`" in choose(environment, "redis://127.0.0.1:6379").line
        assert choose(environment, "redis://localhost/5").line == ""
