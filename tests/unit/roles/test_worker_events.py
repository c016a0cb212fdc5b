"""A worker sends its events without waiting for the broker; whoever sends tasks waits as before."""

from __future__ import annotations

import json
import subprocess
import sys

import pytest

from rabbitry.stack.environment import ROOT

LIB = ROOT / "roles" / "celery_app" / "files" / "lib"
# What publishes with confirms is an attribute of the channel, as py-amqp makes it.
PROGRAM = """
import json
from celery import Celery
import rabbitry_probe
app = Celery("shop", broker="memory://")

def asks(dispatcher):
    channel, asked = dispatcher.producer.channel, []
    channel.basic_publish = lambda *args, **options: asked.append(1)
    dispatcher.send("worker-heartbeat")
    return len(asked)

worker = app.events.Dispatcher(app.connection_for_write(), hostname="w")
with app.events.default_dispatcher() as client:
    print(json.dumps({"worker": asks(worker), "client": asks(client)}))
"""
GATHERED = """
import json
from celery import Celery
from kombu.asynchronous import Hub
import rabbitry_probe
app = Celery("shop", broker="memory://")
class Consumer:
    hub = Hub()
    def flush(self): ...
consumer = Consumer()
# As after a lost connection, when nobody else knows the worker's loop.
worker = app.events.Dispatcher(
    app.connection_for_write(), hostname="w", buffer_group=["task"], on_send_buffered=consumer.flush
)
sent = []
worker.producer.publish = lambda events, **options: sent.append([one["type"] for one in events])
for name in ("received", "started", "succeeded") * {tasks}:
    worker.send("task-" + name)
before = list(sent)
{then}
print(json.dumps([before, sent]))
"""
OF_A_TASK = ["task-received", "task-started", "task-succeeded"]


def run(program: str) -> object:
    known = {"PATH": "/usr/bin:/bin", "PYTHONPATH": str(LIB), "PYTHONDONTWRITEBYTECODE": "1"}
    done = subprocess.run(
        [sys.executable, "-c", program], env=known, capture_output=True, text=True, check=False, timeout=60
    )
    assert done.returncode == 0, done.stderr
    return json.loads(done.stdout)


def test_events_of_tasks_are_sent_together() -> None:
    pytest.importorskip("celery")
    program = GATHERED.format(tasks=100, then="while not sent: consumer.hub.run_once()")
    assert run(program) == [[], [OF_A_TASK * 100]]


def test_a_worker_that_stops_sends_the_events_that_have_gathered() -> None:
    pytest.importorskip("celery")
    assert run(GATHERED.format(tasks=1, then="consumer.hub.close()")) == [[], [OF_A_TASK]]


def test_only_the_channel_of_a_worker_s_events_asks_for_no_confirm() -> None:
    pytest.importorskip("celery")
    assert run(PROGRAM) == {"worker": 0, "client": 1}
