"""Beat: the tick is sent beside the application's own schedule, and a second beat is seen."""

from __future__ import annotations

import importlib
import json
import logging
import os
import sys
import time
from collections.abc import Iterator
from datetime import timedelta
from pathlib import Path
from types import ModuleType, SimpleNamespace
from typing import Any
from unittest.mock import Mock

import pytest

from tests.support.celery_faults.library import LIB
from tests.support.wait import wait_until


@pytest.fixture
def rabbitry_beat(monkeypatch: pytest.MonkeyPatch) -> ModuleType:
    pytest.importorskip("celery")
    monkeypatch.syspath_prepend(str(LIB))
    monkeypatch.setattr(sys, "dont_write_bytecode", True)
    return importlib.import_module("rabbitry_beat")


def process(proc: Path, pid: int, command: str, pids: str = "") -> None:
    (proc / str(pid)).mkdir()
    (proc / str(pid) / "cmdline").write_bytes(command.replace(" ", "\0").encode() + b"\0")
    (proc / str(pid) / "status").write_text(f"Name:\tcelery\nNSpid:\t{pids or pid}\n")


@pytest.mark.as_linux
def test_only_another_beat_of_the_same_application_is_a_rival(
    rabbitry_beat: ModuleType, tmp_path: Path
) -> None:
    python = "/opt/rabbitry/venv/bin/python /opt/rabbitry/venv/bin/celery"
    process(tmp_path, 10, f"{python} -A shop beat -l INFO")
    process(tmp_path, 11, f"{python} --app=shop beat")
    process(tmp_path, 12, "/usr/bin/celery -A shop worker -B")
    process(tmp_path, 13, f"{python} -A shop worker -l INFO")
    process(tmp_path, 14, f"{python} -A other beat")
    process(tmp_path, 15, f"{python} -A shop beat", pids="15\t1")
    process(tmp_path, 16, "/usr/bin/vim -A shop beat")
    (tmp_path / "17").mkdir()
    # Another application of the same code, and our own started by hand, which keeps its last runs elsewhere.
    ours, other = "-S rabbitry_beat:scheduler", python.replace("/venv", "/apps/other/venv")
    process(tmp_path, 18, f"{other} -A shop beat -s /var/lib/other/schedule {ours}")
    process(tmp_path, 19, f"{python} -A shop beat -s /tmp/second {ours}")
    process(tmp_path, 20, f"/usr/bin/python3 -m celery -A shop beat {ours}")
    own = [
        "/opt/rabbitry/venv/bin/celery",
        "-A",
        "shop",
        "beat",
        "-s",
        "/var/lib/own/schedule",
        *ours.split(),
    ]
    assert rabbitry_beat.rivals(rabbitry_beat.running(tmp_path), own, own_pid=10) == [11, 12, 19, 20]


def shop(**settings: Any) -> Any:
    """An application whose messages stay in this process."""
    celery = importlib.import_module("celery")
    app = celery.Celery("shop", broker="memory://", backend="cache+memory://", set_as_current=False)
    app.conf.update(settings)
    return app


def sent(app: Any) -> list[dict[str, Any]]:
    """The headers of the ticks that wait for a worker, each taken out."""
    own = importlib.import_module("rabbitry_probe").tick_queue()
    with app.connection_for_read() as connection, connection.SimpleQueue(own) as queue:
        found = []
        while queue.qsize():
            message = queue.get(block=False)
            message.ack()
            found.append(message.headers)
    return found


def test_the_tick_is_sent_beside_the_schedule_of_the_application(
    rabbitry_beat: ModuleType, tmp_path: Path
) -> None:
    app = shop(beat_schedule={"own": {"task": "shop.sell", "schedule": 60.0}})
    scheduler = rabbitry_beat.scheduler(app, schedule_filename=str(tmp_path / "schedule"))
    delay = scheduler.tick()
    ticks = sent(app)
    assert [message["task"] for message in ticks] == ["rabbitry.probe.tick"]
    assert ticks[0]["expires"]
    # It is no entry of anybody's schedule, and beat wakes up for the next one.
    assert set(scheduler.schedule) == {"own"}
    assert 0 <= delay <= rabbitry_beat.TICK
    scheduler.tick()
    assert sent(app) == []
    scheduler.ticks = 0
    scheduler.tick()
    assert len(sent(app)) == 1
    scheduler.close()


def test_a_clock_that_is_put_back_does_not_silence_the_schedule(
    rabbitry_beat: ModuleType, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    app = shop(beat_schedule={"own": {"task": "shop.sell", "schedule": 60.0}})
    scheduler = rabbitry_beat.scheduler(app, schedule_filename=str(tmp_path / "schedule"))
    scheduler.tick()
    # As it is when it was sent while the clock was an hour ahead.
    entry = scheduler.schedule["own"]
    entry.last_run_at = entry.default_now() + timedelta(hours=1)
    scheduler.tick()
    assert entry.is_due().next > 3600
    real = time.time
    monkeypatch.setattr(time, "time", lambda: real() - 3600)
    scheduler.tick()
    assert entry.is_due().next <= 60
    assert len(sent(app)) == 1
    scheduler.close()


@pytest.mark.parametrize(("waited", "is_due"), [(-1.0, True), (60.0, False)])
def test_a_run_that_waits_for_the_broker_at_a_stop_is_due_for_the_next_beat(
    rabbitry_beat: ModuleType, tmp_path: Path, monkeypatch: pytest.MonkeyPatch, waited: float, is_due: bool
) -> None:
    def stop(*_: object, **__: object) -> None:
        scheduler.close()
        raise SystemExit

    app = shop(beat_schedule={"own": {"task": "shop.sell", "schedule": 60.0}})
    scheduler = rabbitry_beat.scheduler(app, schedule_filename=str(tmp_path / "schedule"))
    scheduler.schedule["own"].last_run_at -= timedelta(minutes=2)
    scheduler._last_sync = time.monotonic()
    monkeypatch.setattr(rabbitry_beat, "WAITING", waited)
    monkeypatch.setattr(app, "send_task", stop)
    with pytest.raises(SystemExit):
        scheduler.tick()
    following = rabbitry_beat.scheduler(app, schedule_filename=str(tmp_path / "schedule"))
    assert following.schedule["own"].is_due().is_due == is_due
    following.close()


def test_beat_sends_a_run_without_asking_the_result_backend(
    rabbitry_beat: ModuleType, tmp_path: Path
) -> None:
    app = shop(beat_schedule={"own": {"task": "shop.sell", "schedule": 60.0}})
    backends = importlib.import_module("celery.backends.redis")
    app._backend = backend = backends.RedisBackend(app=app, url="redis://r1")
    backend.result_consumer = Mock()
    scheduler = rabbitry_beat.scheduler(app, schedule_filename=str(tmp_path / "schedule"))
    assert scheduler.apply_async(scheduler.schedule["own"], advance=False).backend is backend
    backend.result_consumer.consume_from.assert_not_called()
    scheduler.close()


def test_a_schedule_that_is_a_table_gets_no_row_of_ours(rabbitry_beat: ModuleType) -> None:
    beat = importlib.import_module("celery.beat")
    rows: list[str] = []

    class Table(beat.Scheduler):  # type: ignore[misc, name-defined]
        """Writes every entry down, as the schedulers do that keep them in a database."""

        def update_from_dict(self, entries: dict[str, Any]) -> None:
            rows.extend(entries)

    app = shop(beat_scheduler=Table, result_expires=None)
    scheduler = rabbitry_beat.scheduler(app)
    scheduler.tick()
    assert (rows, len(sent(app))) == ([], 1)
    scheduler.close()


def test_a_damaged_schedule_is_replaced(rabbitry_beat: ModuleType, tmp_path: Path) -> None:
    (tmp_path / "schedule").write_bytes(b"this is no database" * 100)
    app = shop(beat_schedule={"own": {"task": "shop.sell", "schedule": 60.0}})
    scheduler = rabbitry_beat.scheduler(app, schedule_filename=str(tmp_path / "schedule"))
    assert "own" in scheduler.schedule
    scheduler.close()


class Redis:
    """Takes what a worker records of ticks."""

    def __init__(self, error: Exception | None = None) -> None:
        self.ticks: list[dict[str, Any]] = []
        self.error = error

    def rpush(self, _: str, tick: str) -> None:
        if self.error:
            raise self.error
        self.ticks.append(json.loads(tick))

    def ltrim(self, *_: object) -> None:
        pass


@pytest.fixture
def signalled() -> Iterator[list[str]]:
    """The senders of Celery's signals about tasks, whose handlers many applications log in."""
    signals, senders = importlib.import_module("celery.signals"), []

    def note(sender: object, **_: object) -> None:
        senders.append(str(sender))

    heard = [signals.before_task_publish, signals.task_received, signals.task_prerun, signals.task_postrun]
    for signal in heard:
        signal.connect(note)
    yield senders
    for signal in heard:
        signal.disconnect(note)


def tick_to_a_worker(rabbitry_beat: ModuleType, app: Any, folder: Path) -> None:
    """Let beat send one tick, and hand it to the task's strategy as Celery's consumer does."""
    scheduler = rabbitry_beat.scheduler(app, schedule_filename=str(folder / "schedule"))
    scheduler.tick()
    scheduler.close()
    take = app.tasks["rabbitry.probe.tick"].start_strategy(app, SimpleNamespace(connection_errors=()))
    own = importlib.import_module("rabbitry_probe").tick_queue()
    with app.connection_for_read() as connection, connection.SimpleQueue(own) as queue:
        message = queue.get(block=False)
        take(message, None, message.ack_log_error, message.reject_log_error, [])
    assert message.acknowledged


@pytest.mark.parametrize("settings", [{}, {"task_always_eager": True}, {"accept_content": ["pickle"]}])
def test_a_tick_is_recorded_without_a_log_line_or_a_signal(
    rabbitry_beat: ModuleType,
    tmp_path: Path,
    caplog: pytest.LogCaptureFixture,
    signalled: list[str],
    settings: dict[str, Any],
) -> None:
    caplog.set_level(logging.DEBUG)
    app = shop(**settings)
    app.backend.client = redis = Redis()
    tick_to_a_worker(rabbitry_beat, app, tmp_path)
    (tick,) = wait_until(lambda: redis.ticks, 10, "the tick is recorded")
    assert abs(tick["time"] - time.time()) < 30 and tick["origin"].startswith(f"gen{os.getpid()}@")
    assert "rabbitry" not in caplog.text.lower() and signalled == []


def test_a_tick_that_fails_is_logged(
    rabbitry_beat: ModuleType,
    tmp_path: Path,
    caplog: pytest.LogCaptureFixture,
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    app = shop()
    app.backend.client = Redis(OSError("MISCONF"))
    tick_to_a_worker(rabbitry_beat, app, tmp_path)
    wait_until(lambda: "OSError: MISCONF" in caplog.text, 10, "the worker logs it")
    scheduler = rabbitry_beat.scheduler(app, schedule_filename=str(tmp_path / "schedule"))
    monkeypatch.setattr(scheduler.producer, "publish", Mock(side_effect=OSError("no broker")))
    scheduler.tick()
    scheduler.close()
    assert "could not send beat's tick" in caplog.text and "OSError: no broker" in caplog.text
