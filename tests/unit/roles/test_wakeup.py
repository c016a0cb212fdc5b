"""A worker's event loop does not sleep while it has to stop, or to acknowledge a task of the pool `solo`."""

import json
import subprocess
import sys

import pytest

from tests.support.celery_faults.library import LIB

# Prints how many of the loop's descriptors are ready: at first, after a task, after a turn, after a signal.
WORKER = """
import json, select, sys
import rabbitry_wakeup
from celery import Celery, signals
from kombu.asynchronous import Hub

worker = Celery(broker="memory://").Worker(pool_cls=sys.argv[1], quiet=True, redirect_stdouts=False)
hub, seen = Hub(), []
worker.register_with_event_loop(hub)

def look():
    ready = select.select(list(hub.readers), [], [], 0)[0]
    for descriptor in ready:
        hub.readers[descriptor][0]()
    seen.append(len(ready))

look()
signals.task_postrun.send(sender=None)
look()
look()
signals.worker_shutting_down.send(sender=None)
look()
print(json.dumps(seen))
"""


@pytest.mark.ci
@pytest.mark.parametrize(
    ("pool", "off", "ready"),
    [("solo", "", [0, 1, 0, 1]), ("threads", "", [0, 0, 0, 1]), ("solo", "all", [0, 0, 0, 0])],
)
def test_when_the_loop_wakes(pool, off, ready):
    printed = subprocess.check_output(
        [sys.executable, "-B", "-c", WORKER, pool], cwd=LIB, env={"RABBITRY_PATCHES_OFF": off}, timeout=60
    )
    assert json.loads(printed) == ready
