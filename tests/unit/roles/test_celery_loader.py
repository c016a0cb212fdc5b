"""What an application with settings of its own gets of the stack: defaults below whatever it says itself."""

from __future__ import annotations

import importlib
import json
import os
import re
import subprocess
import sys
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.rabbitry.stack.plugins.plugin_utils.stack.celery_settings import celery_settings
from ansible_collections.rabbitry.stack.plugins.plugin_utils.stack.loader_variables import (
    celery_loader_variables,
)

from tests.support.celery_faults.library import LIB

# Reads {case: [Python expression of the settings, namespace, variables]}, and tells of each what came of it.
PROGRAM = """
import json, os, sys
from celery import Celery
from kombu import Exchange, Queue

def ask(settings, namespace, variables):
    os.environ.update(variables)
    app = Celery("shop", set_as_current=False)
    app.config_from_object(eval(settings), namespace=namespace or None)
    queues = {name: [queue.exchange.name, queue.exchange.type, queue.routing_key, queue.queue_arguments]
              for name, queue in app.amqp.queues.items()}
    sent = app.amqp.router.route({}, "shop.sell")["queue"].name
    return {"queues": queues, "sent": sent, "late": app.conf.task_acks_late,
            "transport": app.conf.broker_transport_options,
            "tls": [app.conf.broker_use_ssl, app.conf.get("redbeat_redis_use_ssl")]}

print(json.dumps({name: ask(*case) for name, case in json.load(sys.stdin).items()}))
"""
STACK = {
    "CELERY_LOADER": "rabbitry_loader:Loader",
    "RABBITRY_QUEUES": "default,math",
    "RABBITRY_QUEUE_TYPE": "quorum",
    "RABBITRY_EXCHANGE": "tasks",
}
OWN = "Queue('default'), Queue('math', Exchange('m'), 'k', queue_arguments={'x-expires': 9}), Queue('mine')"
CLASSIC = (
    "Queue('default', queue_arguments={'x-queue-type': 'classic'}),"
    "Queue('math', queue_arguments={'x-max-priority': 3})"
)
CASES: dict[str, tuple[str, str, dict[str, str]]] = {
    "nothing": ("{'task_serializer': 'json'}", "", {}),
    "nothing, Django": ("{'CELERY_TASK_SERIALIZER': 'json'}", "CELERY", {}),
    "nothing, old names": ("{'CELERY_TASK_SERIALIZER': 'json', 'CELERY_ACCEPT_CONTENT': ['json']}", "", {}),
    "queue": ("{'task_default_queue': 'math'}", "", {}),
    "queue, Django": ("{'CELERY_TASK_DEFAULT_QUEUE': 'math'}", "CELERY", {}),
    "queue, old names": ("{'CELERY_DEFAULT_QUEUE': 'math'}", "", {}),
    "exchange": ("{'task_default_exchange': 'shop'}", "", {}),
    "queues": (f"{{'task_queues': [{OWN}]}}", "", {}),
    "classic queues": (f"{{'task_queues': [{CLASSIC}]}}", "", {}),
    "queues, older form": ("{'task_queues': {'default': {'exchange': 'default'}}}", "", {}),
    "celery": ("{'task_serializer': 'json'}", "", {"RABBITRY_QUEUES": "mails,celery"}),
}
QUORUM = {"x-queue-type": "quorum"}

Found = dict[str, dict[str, Any]]


def ask(cases: object, environment: dict[str, str]) -> Found:
    pytest.importorskip("celery")
    known = {
        "PATH": os.environ["PATH"],
        "PYTHONPATH": str(LIB),
        "PYTHONDONTWRITEBYTECODE": "1",
        **environment,
    }
    words = [sys.executable, "-c", PROGRAM]
    done = subprocess.run(
        words, input=json.dumps(cases), env=known, capture_output=True, text=True, check=True, timeout=120
    )
    answer: Found = json.loads(done.stdout)
    return answer


@pytest.fixture(scope="module")
def found() -> Found:
    return ask(CASES, STACK)


def of(queue: str, exchange: str = "tasks", kind: str = "topic") -> list[Any]:
    return [exchange, kind, queue, QUORUM]


@pytest.mark.parametrize("names", ["", ", Django", ", old names"])
def test_an_application_that_says_nothing_uses_the_stack_s_queues(found: Found, names: str) -> None:
    answer = found[f"nothing{names}"]
    assert answer["queues"] == {"default": of("default"), "math": of("math")}
    assert answer["sent"] == "default"
    # How often a task may run is the application's own decision.
    assert answer["late"] is False


@pytest.mark.parametrize("names", ["", ", Django", ", old names"])
def test_its_own_default_queue_wins(found: Found, names: str) -> None:
    answer = found[f"queue{names}"]
    assert (answer["sent"], answer["queues"]["math"]) == ("math", of("math"))


def test_its_own_exchange_wins(found: Found) -> None:
    assert found["exchange"]["queues"] == {name: of(name, "shop", "direct") for name in ("default", "math")}


def test_celery_s_default_queue_is_meant_where_the_stack_has_it(found: Found) -> None:
    assert found["celery"]["sent"] == "celery"


def test_its_own_queues_get_the_type_that_the_stack_declared_them_with(found: Found) -> None:
    queues = found["queues"]["queues"]
    assert queues["default"] == of("default")
    assert queues["math"] == ["m", "direct", "k", {**QUORUM, "x-expires": 9}]
    # No worker of the stack consumes it, and it may be there already.
    assert queues["mine"] == ["tasks", "topic", "mine", None]
    assert found["queues, older form"]["queues"]["default"] == of("default", "default", "direct")


def test_so_does_one_that_it_calls_classic_unless_no_other_can_be_so(found: Found) -> None:
    queues = found["classic queues"]["queues"]
    assert queues["default"] == of("default")
    assert queues["math"] == ["tasks", "topic", "math", {"x-max-priority": 3}]


def test_an_application_that_takes_the_stack_s_settings_is_as_before(tmp_path: Path) -> None:
    settings = {"task_default_queue": "math", "task_default_exchange": "tasks", "task_acks_late": True}
    document = {
        "exchange": "tasks",
        "queue_type": "quorum",
        "queues": ["default", "math"],
        "settings": settings | {"task_default_exchange_type": "topic"},
    }
    for name in ("stack_settings.py", "rabbitry_loader.py", "rabbitry_patches.py"):
        (tmp_path / name).write_text((LIB / name).read_text(encoding="utf-8"), encoding="utf-8")
    (tmp_path / "stack_settings.json").write_text(json.dumps(document), encoding="utf-8")
    case: object = {"taken over": ("'stack_settings'", "", {})}
    place = {"PYTHONPATH": str(tmp_path)}
    answer = ask(case, STACK | place)
    assert answer == ask(case, place)
    assert answer["taken over"]["late"] and answer["taken over"]["sent"] == "math"


def test_the_loader_knows_the_old_names_as_celery_does(monkeypatch: pytest.MonkeyPatch) -> None:
    from celery.app.defaults import _TO_OLD_KEY

    monkeypatch.syspath_prepend(str(LIB))
    monkeypatch.setattr(sys, "dont_write_bytecode", True)
    loader = importlib.import_module("rabbitry_loader")
    names = set(re.findall(r'"(\w+)"', (LIB / "rabbitry_loader.py").read_text())) & set(_TO_OLD_KEY)
    names |= set(celery_settings(["default"], brokers=3, ca_file="/ca.crt")["settings"]) & set(_TO_OLD_KEY)
    assert {"task_queues", "broker_use_ssl", "worker_prefetch_multiplier"} < names
    assert {name: loader.old_name(name) for name in names} == {name: _TO_OLD_KEY[name] for name in names}


def variables(**arguments: Any) -> dict[str, str]:
    return celery_loader_variables(celery_settings(["default"], **arguments), "celery")


def test_an_application_of_its_own_settings_knows_when_redis_gives_a_task_away() -> None:
    cases = {
        "nothing": ("{'task_serializer': 'json'}", "", {}),
        "Django": ("{'CELERY_BROKER_TRANSPORT_OPTIONS': {'socket_timeout': 9}}", "CELERY", {}),
        "own": ("{'broker_transport_options': {'visibility_timeout': 60}}", "", {}),
    }
    answers = ask(cases, variables(broker="redis", longest_countdown=3600))
    transport = {name: answer["transport"] for name, answer in answers.items()}
    assert transport["nothing"] == {"visibility_timeout": 5400}
    assert transport["Django"] == {"visibility_timeout": 5400, "socket_timeout": 9}
    assert transport["own"] == {"visibility_timeout": 60}


def test_an_application_of_its_own_settings_checks_the_broker_s_certificate() -> None:
    """The URL alone, amqps://…, would take any certificate."""
    cases = {
        "nothing": ("{'task_serializer': 'json'}", "", {}),
        "Django": ("{'CELERY_TASK_SERIALIZER': 'json'}", "CELERY", {}),
        "own": ("{'broker_use_ssl': {'ca_certs': '/own.crt'}}", "", {}),
    }
    answers = ask(cases, variables(ca_file="/ca.crt"))
    of_broker, of_redis = answers["nothing"]["tls"]
    assert (of_broker["ca_certs"], of_redis["ssl_ca_certs"]) == ("/ca.crt", "/ca.crt")
    assert answers["Django"]["tls"] == [of_broker, of_redis]
    assert answers["own"]["tls"] == [{"ca_certs": "/own.crt"}, of_redis]


def test_without_tls_there_is_none_for_it(found: Found) -> None:
    assert found["nothing"]["tls"] == [False, None]


REDELIVERED = """
import sys
from celery import Celery
from celery.app.trace import build_tracer

app = Celery("shop", backend=sys.argv[1] or None)
@app.task(name="sell")
def sell():
    print("ran", app.conf.worker_deduplicate_successful_tasks)
app.loader.init_worker()
request = {"id": "1", "delivery_info": {"redelivered": True}}
build_tracer("sell", app.tasks["sell"], app=app)("1", (), {}, request)
"""


@pytest.mark.ci
@pytest.mark.parametrize(("backend", "deduplicates"), [("", False), ("cache+memory://", True)])
def test_a_redelivered_task_runs_with_and_without_a_result_backend(backend, deduplicates):
    late = json.dumps({"task_acks_late": True, "worker_deduplicate_successful_tasks": True})
    variables = {**os.environ, **STACK, "PYTHONPATH": str(LIB), "RABBITRY_SETTINGS": late}
    command = [sys.executable, "-c", REDELIVERED, backend]
    ran = subprocess.run(command, env=variables, capture_output=True, text=True, check=False)
    assert ran.stdout == f"ran {deduplicates}\n", ran.stderr
