"""The clients of a stack are its own, whatever the caller's shell has of an application."""

from __future__ import annotations

import pytest

from rabbitry.servers.clients import Clients
from tests.unit.shared.stack.stack_document import SECRETS, stack


def test_the_variables_of_an_application_do_not_reach_them(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("CELERY_LOADER", "rabbitry_loader:Loader")
    monkeypatch.setenv("CELERY_BROKER_URL", "amqp://elsewhere")
    client = Clients(stack(), SECRETS).celery
    assert client.conf.broker_url.startswith("amqp://app:")
    assert type(client.loader).__module__.startswith("celery.")
