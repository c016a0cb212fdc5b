"""Exports of RabbitMQ 4.2.9 and later: what they have too much and what they lack."""

from __future__ import annotations

from typing import Any

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.rabbitmq import exported, restore
from ansible_collections.rabbitry.stack.plugins.module_utils.rabbitmq.definitions import (
    compare,
    names,
    surplus,
)

from tests.unit.shared.servers.management_api import Api, api, broker

__all__ = ["api"]

SHAPE = {"type": "topic", "durable": True, "auto_delete": False, "arguments": {}}
HIDDEN = {"vhost": "app", "name": "hidden", "internal": True, **SHAPE}
EVENTS = {"vhost": "app", "name": "celeryev", **SHAPE}
DECLARED: dict[str, Any] = {"vhosts": [{"name": "app"}], "exchanges": [HIDDEN, EVENTS]}
# With a worker's event queue, which is exclusive, bound to the durable exchange `celeryev`.
EXPORT: dict[str, Any] = {
    "rabbitmq_version": "4.2.9",
    "vhosts": [{"name": "app", "metadata": {}}],
    "users": [],
    "exchanges": [EVENTS],
    "queues": [],
    "bindings": [
        {
            "vhost": "app",
            "source": "celeryev",
            "destination": "celeryev.0b5c-flower",
            "destination_type": "queue",
            "routing_key": "#",
            "arguments": {},
        }
    ],
}


def test_the_broker_is_read_as_it_is(api: Api) -> None:
    trace = {**HIDDEN, "name": "amq.rabbitmq.trace"}
    log = {**EVENTS, "name": "amq.rabbitmq.log"}
    default = {**EVENTS, "name": "", "internal": False}
    api.answers = [
        (200, {**EXPORT, "exchanges": [log, EVENTS]}),
        (200, [default, HIDDEN, {**EVENTS, "internal": False}, trace]),
    ]
    found = broker(api.url).read(0)
    assert [path for _, path, _ in api.requests] == ["/api/definitions", exported.EXCHANGES]
    assert compare(DECLARED, found) == []
    assert surplus(names(DECLARED), found) == []


@pytest.mark.parametrize(("version", "asks"), [("3.10.8", 1), ("4.2.8", 1), ("4.3.3", 2), ("4.4.1", 2)])
def test_older_releases_are_asked_once(api: Api, version: str, asks: int) -> None:
    api.answers = [(200, {**EXPORT, "rabbitmq_version": version}), (200, [])]
    broker(api.url).read(0)
    assert len(api.requests) == asks


def test_a_new_broker_is_not_given_bindings_of_exclusive_queues() -> None:
    assert restore.names(restore.objects_to_restore(EXPORT, {}, {})) == [
        "vhost `app`",
        "exchange `celeryev` on vhost `app`",
    ]
