"""Checks of TLS: servers are who they say they are, and nothing is said in clear."""

from __future__ import annotations

import pytest

from rabbitry.servers.check_result import Broken
from rabbitry.servers.clients import Clients
from rabbitry.stack.model import Stack

# What reads certificates is imported where it is used: it takes 0.1 s, which a stack without TLS saves.
SERVICES = {
    "amqp": "rabbitmq-server",
    "management": "rabbitmq-server",
    "redis": "redis-server",
    "sentinel": "redis-sentinel",
}


@pytest.fixture(autouse=True)
def _needs_encryption(stack: Stack) -> None:
    if stack.tls is None:
        pytest.skip("this stack has no TLS")


@pytest.mark.smoke_check(shared=True)
def test_every_server_shows_a_certificate_for_its_name(clients: Clients, stack: Stack) -> None:
    """Every server shows a certificate for its name."""
    from rabbitry.servers.certificates import served

    for one in served(stack, clients.addresses):
        if one.fault:
            kind = one.name.partition("/")[0]
            service = SERVICES.get(kind) or (stack.app.flower.service if stack.app.flower else kind)
            where = stack.where(one.endpoint)
            raise Broken(
                f"{service} shows a certificate at {where} that its clients refuse: {one.fault}"
                if one.end
                else f"{service} does not use TLS at {where}: {one.fault}",
                service=service,
                hint="./inv certificates",
            )


@pytest.mark.smoke_check(shared=True)
def test_nothing_answers_without_encryption(stack: Stack) -> None:
    """Nothing answers without encryption."""
    from rabbitry.servers.certificates import open_plain_ports

    if found := open_plain_ports(stack):
        raise Broken(
            f"something answers without TLS at {stack.where(found[0])}, which `stack_tls: only` closes",
            hint="./inv up",
        )
