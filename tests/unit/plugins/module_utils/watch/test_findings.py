"""A problem is alerted once when it has lasted, again after hours, and when it is over."""

from __future__ import annotations

from dataclasses import replace
from pathlib import Path

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.checks.finding import Finding
from ansible_collections.rabbitry.stack.plugins.module_utils.watch.findings import Alerts, write_document
from ansible_collections.rabbitry.stack.plugins.module_utils.watch.message import message

from tests.unit.shared.evidence.quick import JUDGE

HOUR = 3600


def trouble(slug: str = "celery/worker_down", subject: str = "w", patience: float = 60) -> Finding:
    return Finding(f"{subject} is wrong", slug=slug, subject=subject, patience=patience)


DOWN = trouble()
BROKER = trouble("rabbitmq/node_down", "b")
WAITING = Finding("tasks wait", slug="celery/tasks_waiting", subject="queue q", unless=("w",), patience=0)
W_DOWN = [replace(DOWN, service="w"), WAITING]

# What is seen at which second, and what is told then: + new, * again, - over.
HISTORIES = {
    "a moment is not told": ([(0, [DOWN]), (15, [DOWN]), (30, []), (45, [DOWN]), (90, [DOWN])], {}),
    "what lasts is told once": ([(0, [DOWN]), (60, [DOWN]), (75, [DOWN]), (900, [DOWN])], {60: "+w"}),
    "an alarm is told at once": ([(0, [trouble(patience=0)]), (15, [trouble(patience=0)])], {0: "+w"}),
    "what stays is told again": (
        [(0, [DOWN]), (60, [DOWN]), (4 * HOUR, [DOWN]), (4 * HOUR + 60, [DOWN]), (5 * HOUR, [DOWN])],
        {60: "+w", 4 * HOUR + 60: "*w"},
    ),
    "its end is told once": (
        [(0, [DOWN]), (60, [DOWN]), (75, []), (90, []), (105, []), (120, [])],
        {60: "+w", 105: "-w"},
    ),
    "a short gap is no end": ([(0, [DOWN]), (60, [DOWN]), (75, []), (90, [DOWN]), (105, [])], {60: "+w"}),
    "a cause hides what follows": ([(0, [DOWN, BROKER]), (60, [DOWN, BROKER]), (75, [DOWN])], {60: "+b"}),
    "what is hidden is not over": (
        [
            (0, [DOWN]),
            (60, [DOWN]),
            (75, [BROKER]),
            (135, [BROKER]),
            (150, [DOWN]),
            (165, [DOWN]),
            (180, [DOWN]),
        ],
        {60: "+w", 135: "+b", 180: "-b"},
    ),
    "tasks that waited for a worker get time to run": (
        [(0, W_DOWN), (60, W_DOWN), (75, [WAITING]), (90, []), (105, [])],
        {60: "+w", 105: "-w"},
    ),
    "tasks that go on waiting are told": (
        [(0, W_DOWN), (60, W_DOWN), (75, [WAITING]), (90, [WAITING]), (105, [WAITING])],
        {60: "+w", 105: "+queue q-w"},
    ),
    "the alert of another worker does not delay that": (
        [(0, [trouble(subject="x")]), (60, [trouble(subject="x")]), (75, [WAITING])],
        {60: "+x", 75: "+queue q"},
    ),
    "what is found together is told together": (
        [(0, [DOWN, trouble(subject="x")]), (60, [DOWN, trouble(subject="x")])],
        {60: "+w+x"},
    ),
}


@pytest.mark.parametrize("name", HISTORIES)
def test_over_time(name: str) -> None:
    seen, expected = HISTORIES[name]
    findings, told = Alerts(), {}
    for second, conditions in seen:
        news = findings.update(conditions, second, JUDGE)
        parts = (("+", news.new), ("*", news.again), ("-", news.over))
        if said := "".join(mark + one.subject for mark, found in parts for one in found):
            told[second] = said
    assert told == expected


def test_a_pause_lets_everything_last_anew() -> None:
    findings = Alerts()
    findings.update([DOWN], 0, JUDGE)
    findings.pause()
    assert not findings.update([DOWN], 60, JUDGE)
    assert findings.update([DOWN], 120, JUDGE).new


def test_a_service_that_starts_is_not_fixed_yet() -> None:
    findings = Alerts()
    findings.update([DOWN], 0, JUDGE)
    findings.update([DOWN], 60, JUDGE)
    assert not findings.update([], 75, JUDGE, busy=["w"]) and not findings.update([], 300, JUDGE, busy=["w"])
    assert not findings.update([], 315, JUDGE)
    assert findings.update([], 345, JUDGE).over


def test_a_new_process_knows_what_was_told(tmp_path: Path) -> None:
    findings = Alerts()
    findings.update([DOWN], 0, JUDGE)
    findings.update([DOWN], 60, JUDGE)
    path = tmp_path / "findings.json"
    write_document(path, findings.document())
    assert path.stat().st_mode & 0o777 == 0o600
    again = Alerts.read(path)
    assert not again.update([DOWN], 75, JUDGE)
    again.update([], 90, JUDGE)
    assert [one.subject for one in again.update([], 120, JUDGE).over] == ["w"]


@pytest.mark.parametrize(
    "content", [None, "", "[]", '{"schema": 2, "told": {}}', '{"told": {"x": {"y": 1}}}']
)
def test_a_damaged_file_is_no_obstacle(tmp_path: Path, content: str | None) -> None:
    path = tmp_path / "findings.json"
    if content is not None:
        path.write_text(content)
    assert Alerts.read(path).told == {}


def test_an_alert_is_not_over_while_its_check_crashes() -> None:
    alerts, crash = Alerts(), trouble("doctor/check_crashed", DOWN.slug)
    seen = [[DOWN], [DOWN], [crash], [crash], [crash]]
    assert not any(alerts.update(found, 60 * at, JUDGE).over for at, found in enumerate(seen))


def test_the_subject_names_the_worst_problem_in_one_line() -> None:
    mild = Finding("a task fails", slug="a/b", severity="harms", patience=0)
    worst = Finding("`rabbit`\r\nis down: " + "x" * 200, slug="c/d", patience=0)
    alerts = Alerts()
    seen = [(0, [mild, worst]), (5 * HOUR, [mild]), (6 * HOUR, [mild])]
    assert [message(alerts.update(found, at, JUDGE), "prod", "web1", {}).subject for at, found in seen] == [
        "rabbit is down: ..., and 1 more (web1, prod)",
        "still: a task fails (web1, prod)",
        "over: rabbit is down: ... (web1, prod)",
    ]


def test_an_alert_has_the_remark_below_its_command_and_its_document_both_in_one() -> None:
    found = Finding("a task fails", slug="a/b", patience=0, command="./inv tasks   # or `./inv rollback`")
    sent = message(Alerts().update([found], 0, JUDGE), "prod", "web1", {})
    assert sent.text.split("\n")[1:] == ["  ./inv tasks", "  # >>> or `./inv rollback`"]
    assert sent.document["findings"][0]["command"] == found.command
