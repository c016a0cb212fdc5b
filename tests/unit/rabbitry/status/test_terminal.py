"""`status` says first whether the tasks are all right, and fits 80 columns whatever their names."""

from __future__ import annotations

import sys

import pytest

from rabbitry.commands.diagnosis.status import faults_of
from rabbitry.status import terminal
from rabbitry.status.table import Row, Table
from tests.unit.looks import NOW, WORKER, with_queue
from tests.unit.rabbitry.status.overviews import overview
from tests.unit.work import BROKEN, TASK, USUAL, entry, failed, work

LONG = "company.department.billing.invoices.tasks.send_the_second_reminder_to_customers_abroad"


@pytest.fixture
def printed(capsys, monkeypatch):
    def show(**parts):
        monkeypatch.setattr(sys, "stderr", sys.stdout)
        shown = overview(**parts)
        terminal.show(shown, faults_of(shown), NOW)
        return capsys.readouterr().out.splitlines()

    return show


def test_findings_come_first_then_tasks_and_queues_then_services(printed):
    lines = printed(work=work({"other": USUAL, TASK: BROKEN}, [entry(every=900)]))
    heads = (
        "local: 1 finding",
        "error: the task",
        "3,100 tasks",
        "task ",
        "queue ",
        "schedule entry",
        "host ",
    )
    places = [next(n for n, line in enumerate(lines) if line.lstrip().startswith(head)) for head in heads]
    assert places == sorted(places) and places[0] == 0
    assert lines[places[3] + 1].split() == ["!", TASK, "1,490", "110", "0", "4", "ms", "250", "ms"]
    assert [line.split()[1] for line in lines if line.startswith("!")] == [TASK, TASK]


def test_a_healthy_stack_has_no_mark(printed):
    lines = printed(work=work({TASK: USUAL}))
    assert lines[:2] == ["local: nothing wrong", "1,500 tasks in the last hour, 30 failed (2.0 %)."]
    assert not any(line.startswith("!") for line in lines)


def test_it_fits_80_columns_and_obeys_no_name(printed):
    tasks = {LONG: BROKEN, "\x1b[2Jcleared\nline": USUAL, **{f"task{n}": [(10**7, 0)] for n in range(40)}}
    lines = printed(
        work=work(tasks, [entry(LONG, every=900)], [failed(LONG)], message="word " * 60),
        answer=with_queue(LONG, ready=10**6),
        services={WORKER: {"state": "stopped"}},
    )
    pasted = ("hint:", "stack_")
    assert [line for line in lines if len(line) > 80 and not line.startswith(pasted)] == []
    assert "\x1b" not in "".join(lines) and "and 27 more: ./inv status --html page.html" in lines
    assert any(line.split()[:4] == ["!", "localhost", WORKER, "stopped"] for line in lines)


def test_a_table_breaks_at_blanks_and_drops_a_column_before_it_breaks_a_word():
    table = Table("", ("name", "pid", "ports"), [Row(("rabbitmq", "123", "5672 15672"))], ("pid",), ("pid",))
    assert table.lines(25) == ["name      pid  ports", "rabbitmq  123  5672 15672"]
    assert table.lines(20) == ["name      pid  ports", "rabbitmq  123  5672", "               15672"]
    assert table.lines(15) == ["name      ports", "rabbitmq  5672", "          15672"]
