"""A worker's real tally of outcomes, which writes to a Redis in memory."""

from __future__ import annotations

import importlib
import sys
import time
from types import SimpleNamespace

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.outcomes import record
from ansible_collections.rabbitry.stack.plugins.module_utils.outcomes.counts import by_task, rows_of

from tests.support.celery_faults.library import LIB
from tests.unit.shared.servers.fake_record import FakeRedis


@pytest.fixture
def worker(monkeypatch):
    """The tally of a worker, and `write`, which moves it to `redis`."""
    monkeypatch.syspath_prepend(LIB)
    monkeypatch.setattr(sys, "dont_write_bytecode", True)
    monkeypatch.setenv("RABBITRY_IMAGE", "a1")
    monkeypatch.setenv("RABBITRY_KEEP_FAILED_ARGUMENTS", "yes")
    monkeypatch.setenv("CELERY_BROKER_URL", "amqp://app:p%40ssword-1@db1/app")
    monkeypatch.setenv("SHOP_API_KEY", "0123456789abcdef")
    monkeypatch.setenv("AUTH_ENABLED", "true")
    module, writer = map(importlib.import_module, ("rabbitry_tally", "rabbitry_record"))
    tally, redis = module.Tally("one@web1", {"tasks": "topic"}), FakeRedis()

    def fail(
        task="shop.work", exception="KeyError", text="no", identifier="7c1e", body=None, acks_late=False
    ):
        if body is not None:
            tally.arrivals.receive(request(identifier, 1, acks_late, task, body))
        cause = {"exception": exception, "message": text, "traceback": f"Traceback\n{text}"}
        tally.add(task, identifier, 3, "FAILURE", None, 0.25, cause)

    write = lambda: writer.write(redis, tally)  # noqa: E731
    return SimpleNamespace(module=module, writer=writer, tally=tally, redis=redis, fail=fail, write=write)


def days(worker):
    return by_task(rows_of(record.read(worker.redis, 0, time.time()).days))


class Request(SimpleNamespace):
    """Unlike its base class it has a hash, and can be referred to weakly."""

    __hash__, __eq__ = object.__hash__, object.__eq__


def request(identifier, seconds, acks_late=False, name="shop.work", body=b"x"):
    """Celery's request for a task that has run for so many seconds."""
    task = SimpleNamespace(name=name, acks_late=acks_late, acks_on_failure_or_timeout=True)
    task.Strategy = "celery.worker.strategy:default"
    headers = {"id": identifier, "retries": 3, "eta": "2020", "x-death": [], "compression": "gzip"}
    message = SimpleNamespace(body=body, headers=headers, properties={"priority": 4})
    vars(message).update(content_type="application/x-python-serialize", content_encoding="binary")
    message.delivery_info = {"exchange": "tasks", "routing_key": "math"}
    facts = {"task": task, "message": message, "delivery_info": {"routing_key": "math"}}
    return Request(id=identifier, name=name, time_start=time.time() - seconds, request_dict={}, **facts)
