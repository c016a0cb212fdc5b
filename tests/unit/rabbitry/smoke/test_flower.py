"""The check that Flower lists the workers, which is first asked while they are busy with smoke's tasks."""

import json
from concurrent.futures import Future
from types import SimpleNamespace
from unittest.mock import Mock

import pytest

from rabbitry.servers.check_result import Broken
from rabbitry.servers.http import Response
from rabbitry.smoke import flower
from tests.unit.shared.stack.stack_document import stack

WORKERS = {
    f"{worker.name}@web1": {"active_queues": [{"name": queue} for queue in worker.queues]}
    for worker in stack().app.workers
}
ALL, NONE = Response(200, json.dumps(WORKERS).encode()), Response(200, b"{}")


def requests_after(first, second):
    """Run the check with these two answers of Flower; returns how often it asked again."""
    early = Future()
    (early.set_exception if isinstance(first, Exception) else early.set_result)(first)
    clients = SimpleNamespace(flower=Mock(side_effect=[second]))
    flower.check_workers(Mock(flower=early, probe_tasks=Mock(clients=clients), stack=stack()))
    return clients.flower.call_count


@pytest.mark.parametrize(("first", "requests"), [(ALL, 0), (NONE, 1), (TimeoutError(), 1)])
def test_flower_is_asked_again_when_busy_workers_were_late(first, requests):
    assert requests_after(first, ALL) == requests


@pytest.mark.parametrize(("answer", "cause"), [(NONE, "does not list"), (TimeoutError(), "does not answer")])
def test_the_second_answer_counts(answer, cause):
    with pytest.raises(Broken, match=cause):
        requests_after(answer, answer)
