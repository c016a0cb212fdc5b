"""A worker returns only what Celery's own strategy holds, in its order; tests/flow/stops has real ones."""

import runpy
from types import SimpleNamespace
from unittest.mock import MagicMock

import pytest

from tests.support.celery_faults.library import LIB

DEFAULT, THREADS = "celery.worker.strategy:default", "celery.concurrency.thread"


@pytest.mark.parametrize(
    ("driver", "pool", "strategy", "queue"),
    [
        ("amqp", THREADS, DEFAULT, [1, 2, 3]),
        ("redis", THREADS, DEFAULT, [1, 2, 3]),
        ("amqp", THREADS, "celery_batches:strategy", []),
        ("amqp", "celery.concurrency.eventlet", DEFAULT, []),
        ("sqs", THREADS, DEFAULT, []),
    ],
)
def test_what_goes_back(monkeypatch, driver, pool, strategy, queue):
    monkeypatch.syspath_prepend(LIB)
    monkeypatch.setenv("RABBITRY_PATCHES_OFF", "all")
    module, returned, soon = runpy.run_path(str(LIB / "rabbitry_give_back.py")), [], []
    consumer = MagicMock(pool=type("Pool", (), {"__module__": pool})())
    consumer.connection.transport.driver_type = driver
    consumer.call_soon = lambda function, *arguments: soon.append((function, arguments))
    channel = consumer.task_consumer.channel
    channel.qos = MagicMock(restore_by_tag=lambda tag: returned.insert(0, tag)) if driver == "redis" else None
    requests = [MagicMock(time_start=None, acknowledged=False) for _ in range(3)]
    for number, request in enumerate(requests, 1):
        request.task.Strategy = strategy
        request.message = SimpleNamespace(channel=channel, delivery_tag=number)
        request.message.requeue = lambda number=number: driver == "amqp" and returned.append(number)
        module["receive"](consumer, request)
    module["rabbitry_give_back"](SimpleNamespace(consumer=consumer))
    for function, arguments in soon:
        function(*arguments)
    assert returned == queue
    assert [request.acknowledged for request in requests] == [bool(queue)] * 3
