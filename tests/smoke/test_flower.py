"""Promises of Flower."""

from __future__ import annotations

import pytest

from rabbitry.probes.blame import blaming
from rabbitry.probes.clients import Clients
from rabbitry.probes.http import Response
from rabbitry.probes.promise import Broken
from rabbitry.probes.sent_tasks import FLOWER_WORKERS, SmokeTasks
from rabbitry.stack.model import Stack, Worker


@pytest.fixture(autouse=True)
def _needs_flower(stack: Stack) -> None:
    if stack.app.flower is None:
        pytest.skip("this application has no Flower")


def test_flower_refuses_a_client_without_the_password(clients: Clients, stack: Stack) -> None:
    name = service(stack)
    for page in ("/", "/api/workers"):
        with blaming(name, stack.where(stack.app.flower)):
            status = clients.flower(page, login=False).status
        if status != 401:
            raise Broken(f"{name} answers {status} to a request for {page} without a password", service=name)


@pytest.mark.promise(needs=("broker", "publishing", "flower"))
def test_flower_lists_every_worker_with_its_queues(
    smoke_tasks: SmokeTasks, clients: Clients, stack: Stack
) -> None:
    name = service(stack)
    smoke_tasks.send()
    assert smoke_tasks.flower is not None
    with blaming(name, stack.where(stack.app.flower)):
        try:
            response = smoke_tasks.flower.result()
        except TimeoutError:
            response = None
        if response is None or (response.status == 200 and unlisted(stack, response)):
            # Flower and the workers were busy with the tasks, and may have answered too late.
            response = clients.flower(FLOWER_WORKERS)
    if response.status != 200:
        raise Broken(
            f"{name} answers {response.status} to a request with its password", service=name, hint="./inv up"
        )
    for worker, queue in unlisted(stack, response):
        raise Broken(f"{name} does not list queue {queue} of {worker.service}", service=worker.service)


def unlisted(stack: Stack, response: Response) -> list[tuple[Worker, str]]:
    """The workers and queues that Flower's answer does not have."""
    listed = {
        (node.partition("@")[0], queue["name"])
        for node, known in response.json().items()
        for queue in known.get("active_queues") or []
    }
    return [
        (worker, queue)
        for worker in stack.app.workers
        for queue in worker.queues
        if (worker.name, queue) not in listed
    ]


def service(stack: Stack) -> str:
    """The name of the service of the application's Flower."""
    assert stack.app.flower is not None
    return stack.app.flower.service
