"""Beats of several hosts: where redbeat finds its lock, and which applications cannot have several."""

from __future__ import annotations

import importlib
import json
import os
import shutil
import sys
from pathlib import Path
from threading import Event
from types import ModuleType, SimpleNamespace
from typing import Any

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.services.description import Ready, Service
from ansible_collections.rabbitry.stack.plugins.module_utils.services.readiness import hanging
from ansible_collections.rabbitry.stack.plugins.plugin_utils.stack.celery_settings import celery_settings
from ansible_collections.rabbitry.stack.plugins.plugin_utils.stack.urls import sentinel_url
from celery.beat import Scheduler
from redis.exceptions import LockNotOwnedError, ReadOnlyError

from tests.support.celery_faults.library import LIB
from tests.support.wait import wait_until

PASSWORD = "p@/:;#%"
URL = sentinel_url(PASSWORD, ["10.0.0.1", "10.0.0.2"], 26379, 3)


@pytest.fixture
def rabbitry_redbeat(monkeypatch: pytest.MonkeyPatch) -> ModuleType:
    monkeypatch.syspath_prepend(str(LIB))
    monkeypatch.setattr(sys, "dont_write_bytecode", True)
    return importlib.import_module("rabbitry_redbeat")


def shop(monkeypatch: pytest.MonkeyPatch, tmp_path: Path, **settings: Any) -> Any:
    """An application with the stack's settings, as several Redis make them."""
    shutil.copy(LIB / "stack_settings.py", tmp_path)
    document = json.dumps(celery_settings(["default"], master="stack", master_port=6379))
    (tmp_path / "stack_settings.json").write_text(document, encoding="utf-8")
    monkeypatch.syspath_prepend(str(tmp_path))
    monkeypatch.delitem(sys.modules, "stack_settings", raising=False)
    monkeypatch.setenv("CELERY_RESULT_BACKEND", URL)
    from celery import Celery

    app = Celery("shop", set_as_current=False)
    app.config_from_object("stack_settings")
    app.conf.update(settings)
    return app


def shared_scheduler(monkeypatch: pytest.MonkeyPatch, app: Any, **of_redbeat: object) -> Any:
    """The scheduler of one of several beats, on a redbeat that has these names."""
    modules = {"redbeat": ModuleType("redbeat"), "redbeat.schedulers": ModuleType("redbeat.schedulers")}
    redis = SimpleNamespace(zrange=lambda *_: [])
    app.redbeat_conf = SimpleNamespace(schedule_key="redbeat::schedule")
    vars(modules["redbeat.schedulers"]).update(of_redbeat, get_redis=lambda _: redis)
    for name, module in modules.items():
        monkeypatch.setitem(sys.modules, name, module)
    monkeypatch.setenv("RABBITRY_BEAT_FAILOVER", "1")
    return importlib.import_module("rabbitry_beat").scheduler(app)


def test_the_lock_is_where_the_results_are(
    rabbitry_redbeat: ModuleType, monkeypatch: pytest.MonkeyPatch, tmp_path: Path
) -> None:
    app = shop(monkeypatch, tmp_path)
    assert rabbitry_redbeat.configure(app) == {"lock_timeout": 6, "max_interval": 1}
    assert app.conf.redbeat_redis_url == "redis-sentinel://"
    options = app.conf.redbeat_redis_options
    assert options["sentinels"] == [("10.0.0.1", 26379), ("10.0.0.2", 26379)]
    assert (options["password"], options["db"], options["service_name"]) == (PASSWORD, 3, "stack")
    assert options["sentinel_kwargs"]["password"] == PASSWORD


def test_one_redis_is_enough_for_two_beats(
    rabbitry_redbeat: ModuleType, monkeypatch: pytest.MonkeyPatch, tmp_path: Path
) -> None:
    app = shop(monkeypatch, tmp_path)
    monkeypatch.setenv("CELERY_RESULT_BACKEND", "redis://:p@10.0.0.1:6379/0")
    rabbitry_redbeat.configure(app)
    assert app.conf.redbeat_redis_url == "redis://:p@10.0.0.1:6379/0"


def test_a_sentinel_that_is_gone_is_asked_once_and_not_for_a_minute(
    rabbitry_redbeat: ModuleType, monkeypatch: pytest.MonkeyPatch, tmp_path: Path
) -> None:
    """redis-py tries again ten times by itself, up to ten seconds apart."""
    pytest.importorskip("redis")
    app = shop(monkeypatch, tmp_path)
    pool = app.backend.client.connection_pool
    assert [one.connection_pool.get_connection.__self__ for one in pool.sentinel_manager.sentinels]
    for one in pool.sentinel_manager.sentinels:
        known = one.connection_pool.connection_kwargs
        assert known["retry"] is None and known["socket_connect_timeout"] == 1.0
        assert known["password"] == PASSWORD
    assert pool.service_name == "stack" and pool.connection_kwargs["socket_connect_timeout"] == 1.0
    assert pool.connection_kwargs["db"] == 3 and pool.connection_kwargs["password"] == PASSWORD


def test_a_schedule_that_only_one_beat_can_send_is_refused(
    rabbitry_redbeat: ModuleType, monkeypatch: pytest.MonkeyPatch, tmp_path: Path
) -> None:
    table = "django_celery_beat.schedulers:DatabaseScheduler"
    app = shop(monkeypatch, tmp_path, beat_scheduler=table)
    with pytest.raises(
        SystemExit, match=f"error: `beat_scheduler` is `{table}`, which works for a single beat only"
    ):
        rabbitry_redbeat.scheduler_of(app)


def test_a_beat_that_was_held_up_for_longer_than_its_lock_sends_no_more(
    rabbitry_redbeat: ModuleType, monkeypatch: pytest.MonkeyPatch, tmp_path: Path
) -> None:
    """What else was due has been sent by the beat that took over."""
    app = shop(monkeypatch, tmp_path, broker_url="memory://", broker_use_ssl=None)
    app.conf.beat_schedule = {name: {"task": f"shop.{name}", "schedule": 0.0} for name in ("first", "second")}
    sent: list[str] = []

    class Lock:
        owner, local = True, SimpleNamespace(token=b"ours")

        def extend(self, seconds: int) -> None:
            if not self.owner:
                raise LockNotOwnedError

    class RedBeatScheduler(Scheduler):  # type: ignore[misc]
        lock, lock_timeout = Lock(), 6

        def __init__(self, app: Any, lock_timeout: int, **arguments: Any) -> None:
            super().__init__(app, **arguments)
            self.update_from_dict(app.conf.beat_schedule)

        def tick(self, *_: object, **__: object) -> float:
            for entry in list(self.schedule.values()):
                self.apply_entry(entry, producer=self.producer)
            return 1.0

        def send_task(self, name: str, *_: object, **__: object) -> None:
            sent.append(name)
            self.lock.owner = False

    shared_scheduler(monkeypatch, app, RedBeatScheduler=RedBeatScheduler).tick()
    assert len(sent) == 1


def test_a_beat_that_waits_for_the_lock_again_does_not_count_as_hanging(
    rabbitry_redbeat: ModuleType, monkeypatch: pytest.MonkeyPatch, tmp_path: Path
) -> None:
    """It was the active one until a failover of Redis, during which another beat got the lock."""
    ready = tmp_path / "ready"
    monkeypatch.setenv("RABBITRY_READY_FILE", str(ready))
    ready.write_text(json.dumps({"time": 100}))
    os.utime(ready, (200, 200))
    service = Service(name="stack-beat", ready=Ready(file=str(ready)), fresh=-1)
    errors, while_waiting = [ReadOnlyError(), LockNotOwnedError(), ReadOnlyError()], []

    class RedBeatScheduler(Scheduler):
        lock, lock_key = object(), "redbeat::lock"

        def __init__(self, app, lock_timeout, **arguments):
            super().__init__(app, **arguments)

        def tick(self):
            raise errors.pop(0)

    beat = shared_scheduler(
        monkeypatch,
        shop(monkeypatch, tmp_path),
        RedBeatScheduler=RedBeatScheduler,
        acquire_distributed_beat_lock=lambda _: while_waiting.append(hanging(service)),
    )
    beat.tick()
    assert "was not touched" in hanging(service)
    beat.tick()
    beat.tick()
    assert while_waiting == [""]


@pytest.mark.parametrize(("alarm", "connected"), [(True, True), (False, True), (True, False)])
def test_the_lock_is_kept_as_long_as_the_broker_holds_up_a_message(
    alarm: bool,
    connected: bool,
    rabbitry_redbeat: ModuleType,
    monkeypatch: pytest.MonkeyPatch,
    tmp_path: Path,
) -> None:
    app = shop(monkeypatch, tmp_path)
    rabbitry_redbeat.configure(app)
    told = app.conf.broker_transport_options
    assert told["confirm_publish"] is True
    told["on_open"](None)
    if alarm:
        told["on_blocked"]("low on memory")
    extended: list[object] = []
    asked = Event()

    class Connection:
        @property
        def connected(self) -> bool:
            asked.set()
            return connected

    class Lock:
        local = SimpleNamespace(token=b"ours")

        def extend(self, seconds: int) -> None:
            extended.append(self.local.token)

    monkeypatch.setattr(rabbitry_redbeat, "LOOP", 0.01)
    with rabbitry_redbeat.holding(SimpleNamespace(lock=Lock(), lock_timeout=6, connection=Connection())):
        if alarm and connected:
            wait_until(lambda: len(extended) > 3, 10)
        elif alarm:
            assert asked.wait(10)
    assert (len(extended) > 1) is (alarm and connected)
    told["on_unblocked"]()
    assert not rabbitry_redbeat.blocked.is_set()


def test_an_application_without_redbeat_is_told_so(
    rabbitry_redbeat: ModuleType, monkeypatch: pytest.MonkeyPatch, tmp_path: Path
) -> None:
    monkeypatch.setitem(sys.modules, "redbeat", None)
    with pytest.raises(SystemExit, match="error: beats of several hosts need `celery-redbeat`"):
        rabbitry_redbeat.scheduler_of(shop(monkeypatch, tmp_path))
    monkeypatch.setitem(sys.modules, "redbeat", ModuleType("redbeat"))
    assert rabbitry_redbeat.scheduler_of(shop(monkeypatch, tmp_path)).startswith("redbeat.")
