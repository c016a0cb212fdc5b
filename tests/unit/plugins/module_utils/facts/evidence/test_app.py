"""What an application tells of itself: asked in a process of its own, here without a broker."""

from __future__ import annotations

import subprocess
import sys
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.facts.evidence import app
from ansible_collections.rabbitry.stack.plugins.module_utils.facts.evidence.question import Question
from ansible_collections.rabbitry.stack.plugins.module_utils.in_application import facts
from ansible_collections.rabbitry.stack.plugins.module_utils.in_application.fact_types import (
    AppFacts,
    UrlVariable,
)
from ansible_collections.rabbitry.stack.plugins.module_utils.packing import pack
from ansible_collections.rabbitry.stack.plugins.module_utils.services.environment_file import environment_file
from celery import Celery

from rabbitry.stack.model import Stack
from tests.unit.shared.hosts.placement import MINE
from tests.unit.shared.stack.stack_document import SECRETS, document

pytestmark = pytest.mark.ci

# Nobody listens on port 1.
BROKER, BACKEND = "amqp://app:pa%23ss@127.0.0.1:1/app", "redis://:pa%23ss@127.0.0.1:1/0"
SOURCE = f"""
from celery import Celery
print("an application that talks")
app = Celery("shop", broker={BROKER!r}, backend={BACKEND!r})
nightly = {{"task": "shop.gone", "schedule": 60, "options": {{"queue": "slow"}}}}
app.conf.beat_schedule = {{"nightly": nightly}}
app.conf.task_routes = {{"shop.pay": {{"queue": "urgent"}}}}
@app.task(name="shop.pay")
def pay(): pass
"""


def ask(directory: Path, source: str, name: str = "shop", **environment: str) -> dict[str, Any]:
    (directory / f"{name}.py").write_text(source)
    done = subprocess.run(
        [sys.executable, "-c", *pack.program(facts), "shop", "default"],
        env={"PATH": "/usr/bin:/bin", "PYTHONDONTWRITEBYTECODE": "1", **environment},
        cwd=directory, capture_output=True, text=True, check=False, timeout=60,
    )  # fmt: skip
    return app.read(done.stdout, done.stderr, "shop")


def test_an_application_tells_what_it_uses_without_a_password(tmp_path: Path) -> None:
    told = ask(tmp_path, SOURCE)
    assert told.error == "" and told.main == "shop" and told.shadows == []
    assert told.broker == "amqp://app:**@127.0.0.1:1/app"
    assert told.backend == "redis://:**@127.0.0.1:1/0"
    assert told.tasks == ["shop.pay"]
    assert told.schedule == {"nightly": "shop.gone"}
    assert told.sends_to == ["urgent"]
    assert [(one["task"], one["queue"]) for one in told.project.unknown] == [("shop.gone", "slow")]
    assert "Connection refused" in told.broker_error
    assert "Connection refused" in told.backend_error
    assert told.nodes is None
    assert "pa%23ss" not in str(told) and "pa#ss" not in str(told)


def test_characters_that_end_a_password_are_told(tmp_path: Path) -> None:
    told = ask(tmp_path, SOURCE, CELERY_BROKER_URL="amqp://app:p/a#ss@127.0.0.1:1/app")
    assert told.variables["CELERY_BROKER_URL"] == UrlVariable("amqp://app:**@127.0.0.1:1/app", ["#", "/"])
    several = "amqp://app:pw@q1:1/app;amqp://app:pw@q2:1/app"
    assert ask(tmp_path, SOURCE, CELERY_BROKER_URL=several).variables["CELERY_BROKER_URL"].unquoted == []
    assert "'p'" not in told.error
    assert told.variables["CELERY_RESULT_BACKEND"] == UrlVariable("", [])


def test_the_urls_of_a_cluster_are_no_characters_of_a_password(tmp_path: Path) -> None:
    nodes = "amqp://app:pa%23ss@one:1/app;amqp://app:pa%23ss@two:1/app"
    told = ask(tmp_path, SOURCE, CELERY_BROKER_URL=nodes)
    assert told.variables["CELERY_BROKER_URL"].unquoted == []
    assert "pa%23ss" not in str(told)


@pytest.mark.parametrize(
    ("source", "error"),
    [
        ("import nowhere", "ModuleNotFoundError: No module named 'nowhere'"),
        ("raise SystemExit", "SystemExit"),
        ("x = 1", "AttributeError: module 'shop' has no attribute 'celery'"),
    ],
)
def test_why_an_application_cannot_be_imported_is_told(tmp_path: Path, source: str, error: str) -> None:
    assert error in ask(tmp_path, source).error


def test_a_file_that_hides_a_package_is_told(tmp_path: Path) -> None:
    told = ask(tmp_path, "", name="celery")
    assert told.shadows == [str(tmp_path / "celery.py")]
    assert told.error


def test_mixed_names_of_settings_are_told(tmp_path: Path) -> None:
    settings = "app.conf.update(CELERYD_CONCURRENCY=2, task_acks_late=True)\n"
    source = f"from celery import Celery\napp = Celery('shop')\n{settings}"
    told = ask(tmp_path, source)
    assert "Cannot mix new" in told.error
    assert told.mixed == ["`CELERYD_CONCURRENCY` (shop.py:3) is `worker_concurrency`"]


def test_settings_without_effect_are_told(tmp_path: Path) -> None:
    config = (
        "app.config_from_object(type('Conf', (), dict(result_expires=5, CELERY_TASK_RESULT_EXPIRES=6)))\n"
    )
    assert ask(tmp_path, SOURCE).ignored == []
    (said,) = ask(tmp_path, SOURCE + config).ignored
    assert "`CELERY_TASK_RESULT_EXPIRES` (shop.py:10) of `shop` has no effect" in said


def test_silence_is_a_fault() -> None:
    assert app.read("", "no such\nlast word\n") == AppFacts(fault="last word")
    assert app.read("", "") == AppFacts(fault="the application printed nothing")


def test_a_host_without_its_python_says_so(tmp_path: Path) -> None:
    stack = document()
    stack["apps"][0]["home"] = str(tmp_path)
    name = next(one["name"] for one in stack["hosts"] if any("stack-" in s["name"] for s in one["services"]))
    assert app.collect(Question(Stack.from_data(stack), SECRETS, name)) == {
        "app": AppFacts(fault=f"`{tmp_path}/venv/bin/python` is not there")
    }


def test_an_application_that_takes_too_long_is_named_without_the_program(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    stack = document()
    stack["apps"][0]["home"] = str(tmp_path)
    python = tmp_path / "venv/bin/python"
    python.parent.mkdir(parents=True)
    python.write_text("#!/bin/sh\nexec sleep 5\n")
    python.chmod(0o755)
    monkeypatch.setattr(app, "_definition", lambda _: {"user": MINE["user"]})
    monkeypatch.setattr(app, "DEADLINE", 0.2)
    name = next(one["name"] for one in stack["hosts"] if any("stack-" in s["name"] for s in one["services"]))
    with pytest.raises(TimeoutError, match=r"^the application took longer than 0\.2 s$"):
        app.collect(Question(Stack.from_data(stack), SECRETS, name))


def test_the_application_s_own_secrets_are_known(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    values = {"SHOP_API_KEY": 'a"b$c `d', "DATABASE_PASSWORD": "two words", "LOG_LEVEL": "INFO"}
    (tmp_path / "celery.env").write_text(environment_file(values))
    definition = {"environment_file": str(tmp_path / "celery.env")}
    monkeypatch.setattr(app, "_definition", lambda _: definition)
    question = Question(Stack.from_data(document()), SECRETS, "localhost")
    assert app.secrets_of(question) == ['a"b$c `d', "two words"]
    monkeypatch.setattr(app, "_definition", lambda _: {})
    assert app.secrets_of(question) == []


def test_a_failure_of_our_own_reading_is_no_failed_import(tmp_path: Path) -> None:
    told = ask(tmp_path, SOURCE + "app.conf.beat_schedule = {'a': 'no mapping'}\n")
    assert told.error == "" and "AttributeError" in told.unread


@pytest.mark.parametrize(("pool", "count"), [({"max-concurrency": 2}, 1), ({"processes": [7]}, 0)])
def test_a_task_beyond_its_limit_is_told_where_the_pool_does_not_end_it(pool, count, monkeypatch) -> None:
    celery = Celery("shop", set_as_current=False)

    @celery.task(name="limited", time_limit=5, shared=False)
    def limited():
        pass

    running = [{"name": name, "id": "7", "time_start": 1.0} for name in ("limited", "unlimited")]
    answers = {"scheduled": [], "active": running, "stats": {"pool": pool}}
    monkeypatch.setattr(facts, "replies", lambda _, __, command, *___: {"io@web1": answers[command]})
    found = facts.PrintedFacts()
    facts.add_work(found, celery, None, ["io"])
    assert [(task.task, task.limit) for task in found.overdue] == [("limited", 5)] * count
