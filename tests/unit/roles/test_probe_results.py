"""Where the probes' results go: to the stack's Redis, also when the application keeps its own elsewhere."""

from __future__ import annotations

import json
import subprocess
import sys

import pytest

from tests.support.celery_faults.library import LIB

PROGRAM = """
import json, os
from celery import Celery, Task
import rabbitry_probe
class Wrapping(Task):
    def __call__(self, *args): return {"value": self.run(*args)}
app = Celery("shop", task_cls=Wrapping, changes={"task_ignore_result": "IGNORE" in os.environ})
@app.task(name="shop.sell")
def sell(): pass
app.finalize()
def at(task):
    return type(task.backend).__name__ + " " + str(getattr(task.backend, "url", ""))
probe = app.tasks["rabbitry.probe.add"]
assert probe(2, 3) == 5 and probe.backend is app.tasks["rabbitry.probe.total"].backend
tasks = {"own": sell, "probe": probe, "tick": app.tasks["rabbitry.probe.tick"]}
ignored = {name: task.ignore_result for name, task in tasks.items()}
found = {"own": at(sell), "probe": at(probe), "one": sell.backend is probe.backend, "ignored": ignored}
print(json.dumps(found))
"""
REDIS = "redis://:pw@127.0.0.1:1/0"


def ask(**environment: str) -> dict[str, object]:
    pytest.importorskip("celery")
    words = [sys.executable, "-c", PROGRAM]
    known = {"PATH": "/usr/bin:/bin", "PYTHONPATH": str(LIB), "PYTHONDONTWRITEBYTECODE": "1", **environment}
    done = subprocess.run(words, env=known, capture_output=True, text=True, check=True, timeout=60)
    found: dict[str, object] = json.loads(done.stdout)
    return found


def test_probes_keep_their_result_where_the_application_ignores_its_own() -> None:
    found = ask(IGNORE="yes", CELERY_RESULT_BACKEND=REDIS)
    assert found["ignored"] == {"own": True, "probe": False, "tick": True}


def test_probes_are_as_other_tasks_where_the_stack_s_redis_has_all_results() -> None:
    found = ask(CELERY_RESULT_BACKEND=REDIS)
    assert found["one"] and str(found["own"]).startswith("RedisBackend")


@pytest.mark.parametrize("own", ["cache+memory://", ""])
def test_probes_keep_redis_where_the_application_uses_another(own: str) -> None:
    found = ask(CELERY_RESULT_BACKEND=own, RABBITRY_RESULT_BACKEND=REDIS)
    assert str(found["probe"]).startswith("RedisBackend")
    assert not found["one"] and not str(found["own"]).startswith("RedisBackend")


LIMITED = """
import json, sys
from celery import Celery
import rabbitry_probe
app = Celery("shop", changes=json.loads(sys.argv[1]))
@app.task(name="shop.sell")
def sell(): pass
app.finalize()
tasks = (sell, app.tasks["rabbitry.probe.flaky"])
print(json.dumps([[bool(task.rate_limit), task.max_retries, task.backend.expires] for task in tasks]))
"""


@pytest.mark.parametrize(
    ("settings", "own"),
    [
        ({"task_default_rate_limit": "10/m", "result_expires": None}, [True, 3, None]),
        (
            {"task_annotations": {"*": {"rate_limit": "2/s", "max_retries": 0}}, "result_expires": 2},
            [True, 0, 2],
        ),
    ],
)
def test_limits_for_all_tasks_hold_for_the_application_s_alone(settings: object, own: object) -> None:
    pytest.importorskip("celery")
    known = {"PYTHONPATH": str(LIB), "PYTHONDONTWRITEBYTECODE": "1", "CELERY_RESULT_BACKEND": REDIS}
    words = [sys.executable, "-c", LIMITED, json.dumps(settings)]
    done = subprocess.run(words, env=known, capture_output=True, text=True, check=True, timeout=60)
    of_application, (is_limited, retries, expires) = json.loads(done.stdout)
    assert of_application == own
    assert not is_limited and retries != 0 and expires >= 600
