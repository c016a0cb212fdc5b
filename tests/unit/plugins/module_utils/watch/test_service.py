"""The watcher takes in looks one after another: what it tells, keeps, restarts, and shows to Prometheus."""

from __future__ import annotations

import json
import os
import signal
import sys
import urllib.request
from dataclasses import asdict
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.facts.evidence.queue_history import (
    Flow,
    QueueHistory,
)
from ansible_collections.rabbitry.stack.plugins.module_utils.watch import (
    delivery,
    metrics,
    report,
    service,
    targets,
)
from ansible_collections.rabbitry.stack.plugins.module_utils.watch.message import Message
from ansible_collections.rabbitry.stack.plugins.module_utils.watch.quick_check import Look, command_at_work
from ansible_collections.rabbitry.stack.plugins.module_utils.watch.restarts import Restarts
from ansible_collections.rabbitry.stack.plugins.module_utils.watch.service import Watcher

from tests.support.wait import wait_until
from tests.unit.shared.evidence.quick import NOW, WORKER, broker, look, settings
from tests.unit.shared.stack.stack_document import SECRETS, document

FROZEN = {WORKER: {"state": "unhealthy", "frozen": True}}


@pytest.fixture
def sent(monkeypatch: pytest.MonkeyPatch) -> list[str]:
    """The texts that were sent."""
    texts: list[str] = []

    class Direct:
        def __init__(self, target: str, report: object) -> None: ...

        def take(self, message: Message) -> None:
            texts.append(message.text)

    monkeypatch.setattr(service, "Courier", Direct)
    monkeypatch.setattr(metrics, "workers_seen", lambda look: {WORKER: NOW})
    monkeypatch.setattr(
        Restarts, "carry_out", lambda self, names, look: dict.fromkeys(names, "the watcher is restarting it")
    )
    return texts


def watcher(state: Path, **options: Any) -> Watcher:
    return Watcher(settings(notify=("https://example.org",), **options), state, lambda _: ())


def test_a_healthy_day_tells_nothing(tmp_path: Path, sent: list[str]) -> None:
    one = watcher(tmp_path)
    for second in range(0, 86400, 900):
        one.step(look(second))
    assert sent == [] and [one.name for one in tmp_path.iterdir()] == ["queues.jsonl"]


def test_a_frozen_worker_is_told_within_three_minutes_once_and_its_end(
    tmp_path: Path, sent: list[str]
) -> None:
    one, told = watcher(tmp_path), {}
    for second in range(0, 1200, 15):
        # Its file counts as old after 30 seconds; it goes on after ten minutes.
        one.step(look(second, FROZEN if 30 <= second < 600 else None))
        if len(sent) > len(told):
            told[second] = sent[-1]
    (first, last) = told
    assert first <= 165 and 600 <= last <= 660
    assert "./inv fix celery/worker_frozen --host localhost" in told[first] and "resolved at" in told[last]


def test_a_night_s_sleep_blames_nobody(tmp_path: Path, sent: list[str]) -> None:
    """A Mac wakes for a moment each hour; the first look then finds old ready files and no task ended."""
    one, history = watcher(tmp_path, restart=True), QueueHistory(tmp_path / "idle.json")
    old = {WORKER: {"state": "unhealthy", "reason": "`ready` was not touched for 3600 s"}}
    for second in range(0, 8 * 3600, 3600):
        changes = history.update({("app", "default"): Flow(NOW + second, 5, 9, 4, True)}, {}, NOW + second)
        one.step(look(second, answer=broker(5, 1), queue_history=changes))
    for second in range(8 * 3600, 16 * 3600, 3600):
        one.step(look(second, old))
    assert sent == []
    for second in range(16 * 3600, 16 * 3600 + 150, 15):
        one.step(look(second, old))
    assert len(sent) == 1


def test_a_command_at_work_keeps_it_silent(tmp_path: Path, sent: list[str]) -> None:
    one = watcher(tmp_path)
    down = {name: {"state": "stopped"} for name in ("rabbitmq-server", WORKER)}
    for second in range(0, 900, 15):
        one.step(look(second, down, verb="up"))
    for second in range(900, 1200, 15):
        one.step(look(second))
    assert sent == []


def test_a_stalled_worker_is_restarted_where_that_is_allowed(tmp_path: Path, sent: list[str]) -> None:
    one = watcher(tmp_path, restart=True)
    for second in range(0, 180, 15):
        one.step(look(second, answer=broker(7, 0)))
    (text,) = sent
    assert "takes no tasks from the queue `default` (7 waiting)" in text
    assert text.splitlines()[1] == "  the watcher is restarting it"


def test_messages_are_kept_for_the_command(tmp_path: Path, sent: list[str]) -> None:
    one = watcher(tmp_path)
    one.step(look(answer=broker(alarms=("memory",))))
    assert [kept["text"] for kept in service.history(tmp_path)] == sent and len(sent) == 1


def test_metrics_have_findings_services_workers_and_ticks(
    tmp_path: Path, sent: list[str], monkeypatch
) -> None:
    monkeypatch.delattr("socket.getfqdn")  # on a Mac that lookup can take longer than the watcher may start
    one = watcher(tmp_path)
    one.step(look(answer=broker(alarms=("memory",))))
    server = one.page.serve("127.0.0.1", 0)
    with urllib.request.urlopen(f"http://127.0.0.1:{server.server_address[1]}/metrics", timeout=5) as answer:
        lines = answer.read().decode().splitlines()
    server.server_close()
    assert 'rabbitry_finding{slug="rabbitmq/resource_alarm",host="localhost",service="memory"} 1' in lines
    assert f'rabbitry_service_up{{host="localhost",service="{WORKER}"}} 1' in lines
    assert (
        f'rabbitry_worker_seen_timestamp_seconds{{host="localhost",service="{WORKER}"}} 1800000000' in lines
    )
    assert 'rabbitry_beat_tick_timestamp_seconds{app="app"} 1799999997' in lines


@pytest.mark.parametrize(
    ("run", "verb"),
    [
        ({}, ""),
        ({"verb": "deploy", "at_work": True, "age": 100.0}, "deploy"),
        ({"verb": "deploy", "at_work": False, "age": 100.0}, ""),
        ({"verb": "deploy", "at_work": True, "age": 3601.0}, ""),
    ],
)
def test_a_pause_ends_by_itself_after_an_hour(run: dict[str, Any], verb: str) -> None:
    assert command_at_work(run) == verb


def test_a_host_without_a_watcher_says_so(tmp_path: Path) -> None:
    assert report.report(tmp_path / "watch.json") == {"watched": False}


def test_the_test_says_who_took_it(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    def send(target: str, message: Message) -> None:
        if "bad" in target:
            raise targets.NotSent("it answers 404")

    monkeypatch.setattr(targets, "send", send)
    file = tmp_path / "watch.json"
    notify = ["https://good.example.org", "https://bad.example.org"]
    file.write_text(
        json.dumps({"stack": document(), "secrets": SECRETS, "host": "localhost", "notify": notify})
    )
    assert report.try_targets(file)["targets"] == {notify[0]: "", notify[1]: "it answers 404"}


def test_what_was_not_delivered_is_in_the_log(
    capsys: pytest.CaptureFixture[str], tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    one = Watcher(settings(), tmp_path)
    seen: list[str] = []
    monkeypatch.setattr(delivery, "deliver", lambda *_: seen.append("x") or "refused")
    taken = delivery.Courier("https://example.org/secret", one._delivered)
    taken.take(Message("", "", {}))
    wait_until(lambda: seen, 5, "it is delivered")
    output = wait_until(lambda: capsys.readouterr().out, 5, "the log has a line")
    assert output == "the alert to https://example.org was not delivered: refused\n"


def test_a_full_disk_is_told_although_nothing_can_be_written(
    tmp_path: Path, sent: list[str], monkeypatch: pytest.MonkeyPatch
) -> None:
    def full(path: Path, document: object) -> None:
        raise OSError(28, "No space left on device")

    monkeypatch.setattr(service, "write_document", full)
    watcher(tmp_path).step(look(answer=broker(alarms=("disk space",))))
    assert len(sent) == 1


def test_a_look_that_fails_is_named_and_the_next_one_comes(
    tmp_path: Path, sent: list[str], monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    taken: list[int] = []

    def take(settings: object, progress: object) -> Look:
        taken.append(1)
        if len(taken) == 1:
            raise ValueError("odd")
        os.kill(os.getpid(), signal.SIGTERM)
        return look()

    file, ready = tmp_path / "watch.json", tmp_path / "ready"
    file.write_text(json.dumps(asdict(settings(port=0))))
    monkeypatch.setattr(service.looks, "take", take)
    monkeypatch.setattr(service, "READY", ready)
    monkeypatch.setattr(service, "PERIOD", 0.0)
    monkeypatch.setattr(sys, "argv", ["stack-watch", str(file)])
    before = signal.getsignal(signal.SIGTERM)
    try:
        service.main()
    finally:
        signal.signal(signal.SIGTERM, before)
    assert "this poll failed: ValueError: odd" in capsys.readouterr().out
    assert json.loads(ready.read_text())["time"] > 0


def test_each_lost_task_is_told_once_also_while_an_alert_is_open(tmp_path: Path, sent: list[str]) -> None:
    run = {"task": "shop.pay", "start": NOW, "time": NOW, "why": "its worker was killed"}
    first, second = ({**run, "id": f"id{at}", "worker": f"one@web{at}"} for at in (1, 2))
    for number, lost in enumerate([[first], [second, first], [second, first], [second]]):
        one = watcher(tmp_path)
        for moment in (0, 60, 120):
            one.step(look(180 * number + moment, work={"app": {"unfinished": {"lost": lost}}}))
    assert len(sent) == 2 and "(id2, id1) was lost on `one@web2` and `one@web1`" in sent[1]


def test_an_alarm_is_not_over_while_the_broker_refuses_the_watcher(tmp_path: Path, sent: list[str]) -> None:
    one = watcher(tmp_path)
    answers = [broker(alarms=("disk",)), *[{"fault": "401", "status": 401}] * 4, broker(), broker()]
    news = [one.step(look(30 * number, answer=answer)) for number, answer in enumerate(answers)]
    assert [number for number, each in enumerate(news) if each.over] == [6]


def test_an_alert_that_needs_no_broker_ends_without_one(tmp_path: Path, sent: list[str]) -> None:
    one, refusal = watcher(tmp_path), {"fault": "401", "status": 401}
    states = [{"stack-flower": {"state": "stopped"}}] * 7 + [None] * 2
    news = [one.step(look(60 * number, state, refusal)) for number, state in enumerate(states)]
    assert [alert.slug for alert in news[-1].over] == ["flower/down"]


@pytest.mark.parametrize(
    ("ends", "line"),
    [
        ({"app": NOW - 4}, "Tasks still run: the last one finished 4 s ago."),
        ({"app": NOW - 120}, "No task has finished since 07:58 UTC"),
        ({"app": 0}, "No task has finished yet."),
        ({}, "It is not known whether tasks still run: Redis does not answer."),
    ],
)
def test_an_alert_says_whether_tasks_still_run(tmp_path, sent, monkeypatch, ends, line) -> None:
    monkeypatch.setattr(service.tasks, "last_ends", lambda question: ends)
    watcher(tmp_path).step(look(answer=broker(7, alarms=("memory",))))
    assert sent[0].splitlines()[-1].startswith(line) and sent[0].endswith(" Waiting: 7.")
