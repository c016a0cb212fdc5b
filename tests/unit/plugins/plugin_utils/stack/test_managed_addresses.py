"""Addresses of managed servers."""

from __future__ import annotations

import re

import pytest
from ansible_collections.rabbitry.stack.plugins.plugin_utils.stack.managed_addresses import (
    NONE,
    managed_server,
    parse,
)


@pytest.mark.parametrize(
    ("url", "parts"),
    [
        (
            "amqps://shop:p%40ss%2F@mq.example.org/a%2Fb",
            {"hosts": ["mq.example.org"], "port": 5671, "tls": True, "vhost": "a/b", "password": "p@ss/"},
        ),
        # AMQP's own default, which is what Amazon MQ gives.
        ("amqp://shop@mq", {"port": 5672, "tls": False, "vhost": "/", "login": True, "password": ""}),
        ("amqp://s:p@a/x;amqp://s:p@b/x", {"hosts": ["a", "b"]}),
        ("redis://cache/3", {"port": 6379, "tls": False, "db": 3, "login": False}),
        ("rediss://:token@cache:6380", {"port": 6380, "tls": True, "db": 0, "login": True, "user": ""}),
        ("https://mq.example.org/api/", {"port": 443, "tls": True}),
        ("amqp://s:p@[2001:db8::1]:5673/x", {"hosts": ["2001:db8::1"], "port": 5673}),
    ],
)
def test_an_address_has_all_that_a_client_needs(url: str, parts: dict[str, object]) -> None:
    found = managed_server(url)
    assert {key: found[key] for key in parts} == parts


@pytest.mark.parametrize(
    ("url", "reason"),
    [
        ("mq.example.org", "must begin with `amqp://` or `amqps://`"),
        ("redis://cache", "must begin with `amqp://` or `amqps://`"),
        ("amqp://", "names no host"),
        ("amqp://shop:se/cret@mq/x", "write `@`, `:`, `/`"),
        ("amqp://shop/cret@mq/x", "write `@`, `:`, `/`"),
        ("amqp://shop:se#cret@mq/x", "write `@`, `:`, `/`"),
        ("amqp://shop:cret@mq/x?heartbeat=5", "belongs in the application"),
        ("amqp://s:cret@a:1/x;amqp://s:cret@b:2/x", "differ in their port"),
    ],
)
def test_an_invalid_address_is_refused_without_its_password(url: str, reason: str) -> None:
    with pytest.raises(ValueError, match=re.escape(reason)) as refused:
        parse(url, "stack_broker_url")
    assert "cret" not in str(refused.value)
    assert managed_server("amqp://a:b") == NONE
