"""Checks of Flower."""

from __future__ import annotations

import pytest

from rabbitry.servers.check_result import Broken
from rabbitry.servers.clients import Clients
from rabbitry.servers.failure_cause import blaming
from rabbitry.smoke import flower
from rabbitry.smoke.sent_tasks import SmokeTasks
from rabbitry.stack.model import Stack


@pytest.fixture(autouse=True)
def _needs_flower(stack: Stack) -> None:
    if stack.app.flower is None:
        pytest.skip("this application has no Flower")


def test_flower_refuses_a_client_without_the_password(clients: Clients, stack: Stack) -> None:
    """Flower refuses a client without the password."""
    name = flower.service(stack)
    for page in ("/", "/api/workers"):
        with blaming(name, stack.where(stack.app.flower)):
            status = clients.flower(page, login=False).status
        if status != 401:
            raise Broken(f"{name} answers {status} to a request for {page} without a password", service=name)


@pytest.mark.smoke_check(needs=("broker", "publishing", "flower"))
def test_flower_lists_every_worker_with_its_queues(smoke_tasks: SmokeTasks) -> None:
    """Flower lists every worker with its queues."""
    flower.check_workers(smoke_tasks)
