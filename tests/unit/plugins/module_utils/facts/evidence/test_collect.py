"""Collecting: side by side, a section that fails or hangs is told, and no secret leaves."""

from __future__ import annotations

import os
import threading
import time
from dataclasses import replace
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.facts.evidence import collect, logs, status
from ansible_collections.rabbitry.stack.plugins.module_utils.facts.evidence.question import Question
from ansible_collections.rabbitry.stack.plugins.module_utils.facts.sections.host import FailedTool
from ansible_collections.rabbitry.stack.plugins.module_utils.facts.sections.services import ServiceState
from ansible_collections.rabbitry.stack.plugins.module_utils.records.ledger import Ledger
from ansible_collections.rabbitry.stack.plugins.module_utils.services import control, log_lines, supervisor

from tests.unit.shared.stack.stack_document import SECRETS, stack


@pytest.fixture
def question() -> Question:
    return Question(stack(), SECRETS, "localhost")


def test_a_section_that_fails_or_hangs_is_told_and_the_others_stay(
    question: Question, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(collect, "DEADLINE", 2.0)
    never = threading.Event()

    def broken(_: Question) -> Any:
        raise OSError(f"cannot read with {SECRETS['app']}")

    def hangs(_: Question) -> Any:
        never.wait(30)

    found = collect.collect(
        question, {"good": lambda _: {"a": SECRETS["redis"]}, "bad": broken, "slow": hangs}
    )
    never.set()
    assert found["sections"] == {"good": {"a": "***"}}
    assert found["faults"] == {"bad": "OSError: cannot read with ***", "slow": "took longer than 2 s"}
    assert found["host"] == "localhost"
    assert found["schema"] == collect.SCHEMA


def test_names_that_checks_compare_stay_beside_an_equal_password(question: Question) -> None:
    """As where the database's password, the vhost and a queue that the application made are one word."""
    secrets = {**SECRETS, "app": "math", "redis": "billing"}
    known = Question(question.stack, secrets, question.host)
    broker = {"vhosts": [{"name": "math"}], "users": [], "queues": [{"name": "billing"}]}
    log = ["Connected to amqp://app:**@h:5672/math", "no route to billing", "redis://:billing@h/0"]
    found = collect.collect(known, {"rabbitmq": lambda _: broker, "logs": lambda _: {"worker": log}})
    assert found["sections"] == {"rabbitmq": broker, "logs": {"worker": [*log[:2], "redis://:***@h/0"]}}


def test_a_password_that_equals_a_default_of_the_model_is_masked(question: Question) -> None:
    known = Question(question.stack, {**SECRETS, "app": "unacked_index"}, question.host)
    found = collect.collect(known, {"logs": lambda _: {"worker": ["with unacked_index"]}})
    assert found["sections"] == {"logs": {"worker": ["with ***"]}}


def test_sections_are_collected_side_by_side(question: Question) -> None:
    meeting = threading.Barrier(2, timeout=10)
    found = collect.collect(question, {name: lambda _: meeting.wait() >= 0 for name in ("one", "two")})
    assert found["sections"] == {"one": True, "two": True}


def test_the_question_knows_this_host(question: Question) -> None:
    assert question.runs("redis-server") and not question.runs("nginx")
    assert question.login("app") == ("app", SECRETS["app"])


@pytest.mark.parametrize(
    "line",
    [
        "2026-11-23T18:00:00+0000 web1 celery[12]: up",
        "2026-11-23 18:00:00.123456+00:00 [info] <0.1.0> accepting",
        "2026-11-23T18:00:00Z web1 redis",
    ],
)
def test_times_with_a_zone_are_read(line: str) -> None:
    assert log_lines.time_of(line) == 1795456800


@pytest.mark.parametrize(
    ("line", "other"),
    [
        ("[2026-11-23 18:00:00,123: INFO/MainProcess] x", "[2026-11-23 18:00:01,123: INFO/MainProcess] x"),
        ("12:M 23 Nov 2026 18:00:00.730 * saved", "12:M 23 Nov 2026 18:00:01.730 * saved"),
        ("[I 261123 18:00:00 command:168] Visit", "[I 261123 18:00:01 command:168] Visit"),
    ],
)
def test_local_times_are_read(line: str, other: str) -> None:
    first, second = log_lines.time_of(line), log_lines.time_of(other)
    assert first is not None and second == first + 1


def test_what_was_said_before_is_no_evidence() -> None:
    lines = [
        "without a time",
        "2026-11-23 17:59:59+00:00 old",
        "  its traceback",
        "2026-11-23 18:00:01+00:00 new",
        "  its traceback",
    ]
    assert logs.since(lines, 1795456800.0) == lines[3:]
    assert logs.since(lines, 1795456802.0) == []


def test_a_ledger_elsewhere_can_be_asked(tmp_path: Path) -> None:
    assert Question(stack(), SECRETS, "localhost", tmp_path).ledgers == tmp_path


@pytest.mark.parametrize(("instants", "looks"), [(0, 1), (2, 3), (9, collect.READS)])
def test_a_unit_that_is_just_tried_again_is_looked_at_once_more(
    question: Question, monkeypatch: pytest.MonkeyPatch, instants: int, looks: int
) -> None:
    """For `instants` looks systemd has forgotten why the last attempt failed."""
    seen: list[object] = []

    def services(names: object) -> dict[str, Any]:
        seen.append(names)
        trying = len(seen) <= instants
        state, reason = ("starting", "") if trying else ("crashing", "exit status 1")
        return {"stack-flower": ServiceState(state=state, reason=reason, restarts=3)}

    monkeypatch.setattr(status, "services", services)
    monkeypatch.setattr(collect, "PAUSE", 0)
    found = collect.ON_HOSTS["pulse"](question)
    assert len(seen) == looks
    assert found.services["stack-flower"].reason == ("exit status 1" if instants < 9 else "")


def test_what_is_printed_for_each_task_and_connection_hides_no_problem() -> None:
    busy = [
        "[2026-11-23 22:03:17,820: INFO/MainProcess] Task sample.tasks.add[5e70] received",
        "[2026-11-23 22:03:17,831: INFO/ForkPoolWorker-2] Task sample.tasks.add[5e70] succeeded in 0.002s",
        "2026-11-23 22:03:17.97 [info] <0.990.0> accepting AMQP connection 127.0.0.1:40196 -> 127.0.0.1:5672",
        "2026-11-23 22:03:17.98 [info] <0.990.0> connection 127.0.0.1:40196 -> 127.0.0.1:5672: user 'app' "
        "authenticated and granted access to vhost 'app'",
    ]
    trouble = [
        "[2026-11-23 22:02:10,100: ERROR/MainProcess] Received unregistered task of type 'x'.",
        "KeyError: 'x'",
    ]
    assert logs.without_routine(trouble + busy * 200) == trouble
    assert len(logs.without_routine(["a line"] * 500)) == logs.LINES


@pytest.fixture(autouse=True)
def journal(monkeypatch):
    """The supervisor's clock agrees with the times in the lines."""
    monkeypatch.setattr(
        supervisor, "output_since", lambda name, moment, *_: log_lines.since(supervisor.logs(name), moment)
    )


@pytest.mark.parametrize("hours", [0, -5, 5.75])
def test_a_log_file_may_have_another_time_zone(tmp_path, monkeypatch, hours):
    now, path = 1795460400, tmp_path / "worker.log"
    lines = [time.strftime("[%F %T] x", time.localtime(now + 3600 * hours - ago)) for ago in (600, 0)]
    path.write_text("\n".join(lines))
    os.utime(path, (now, now))
    monkeypatch.setattr(control, "log_path", lambda _: str(path))
    assert supervisor.control("supervisord").log_since(None, 10, now - 60) == lines[1:]


@pytest.mark.parametrize(("restarts", "told"), [(0, 1), (5, 2)])
def test_a_service_that_crashes_tells_why_its_last_process_ended(
    question: Question, monkeypatch: pytest.MonkeyPatch, restarts: int, told: int
) -> None:
    now = 1795460400.0
    state = {"running": True, "since": now - 1, "restarts": restarts}
    lines = ["2026-11-23T18:59:50Z web1 ValueError", "2026-11-23T18:59:59Z web1 hello"]
    monkeypatch.setattr(supervisor, "states", lambda names, _: dict.fromkeys(names, state))
    monkeypatch.setattr(supervisor, "logs", lambda *_: list(lines))
    monkeypatch.setattr(time, "time", lambda: now)
    assert logs.collect(question)["stack-beat"] == lines[-told:]


def test_a_service_that_runs_tells_of_the_last_hour(
    question: Question, monkeypatch: pytest.MonkeyPatch
) -> None:
    now = 1795460400.0
    lines = ["2026-11-23T17:30:00Z web1 old", "2026-11-23T18:30:00Z web1 new"]
    for running, expected in ((True, lines[1:]), (False, lines)):
        state = {"running": running, "since": now - 86400, "restarts": 0}
        monkeypatch.setattr(supervisor, "states", lambda names, _, s=state: dict.fromkeys(names, s))
        monkeypatch.setattr(supervisor, "logs", lambda *_: list(lines))
        monkeypatch.setattr(time, "time", lambda: now)
        assert logs.collect(question)["stack-beat"] == expected


@pytest.mark.parametrize(("clock", "connections"), [("18:59", 200), ("03:00", 1)])
@pytest.mark.parametrize("serves_again", [False, True])
def test_a_paused_broker_tells_why_after_many_lines_and_after_hours(
    question, monkeypatch, clock, connections, serves_again
):
    now, stamp = 1795460400.0, f"2026-11-23 {clock}:00.780280+00:00"
    pause = f"{stamp} [warning] <0.1347.0> Cluster minority/secondary status detected - awaiting recovery"
    lines = [pause, *[f"{stamp} [error] <0.2390.0> Error on AMQP connection"] * connections]
    lines += [f"{stamp} [info] <0.9.0> Server startup complete; 3 plugins started."] * serves_again
    state = {"running": True, "since": now - 86400, "restarts": 0}
    monkeypatch.setattr(supervisor, "states", lambda names, _: dict.fromkeys(names, state))
    monkeypatch.setattr(supervisor, "logs", lambda *_: list(lines))
    monkeypatch.setattr(time, "time", lambda: now)
    assert logs.collect(question)["rabbitmq-server"].count(pause) == (not serves_again)


@pytest.mark.parametrize(("asked", "on_path"), [(True, True), (True, False), (False, True)])
def test_the_tools_are_run_if_that_is_asked_for_and_they_are_on_path(
    question: Question, monkeypatch: pytest.MonkeyPatch, tmp_path: Path, asked: bool, on_path: bool
) -> None:
    failed = FailedTool(
        service="redis-server", command="redis-cli --version", lines=["no"], expired="", path=""
    )
    monkeypatch.setattr(collect.tools, "failing", lambda _: [failed])
    ledger = Ledger("shell_path" if on_path else "redis", tmp_path)
    ledger.record("file", "/etc/profile.d/rabbitry.sh")
    ledger.save()
    found = collect.collect(
        replace(question, tries_tools=asked, ledgers=tmp_path), {"facts": lambda _: {"ours": []}}
    )
    assert list(found["sections"]) == ["facts"]
    tools = found["sections"]["facts"].get("failed_tools", [])
    on_path |= bool(collect.HERE.prefix)  # Homebrew puts them there
    assert [tool["command"] for tool in tools] == (["redis-cli --version"] if asked and on_path else [])
