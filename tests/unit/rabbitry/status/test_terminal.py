"""`status` says first whether the tasks are all right, and fits a screen whatever their number."""

from __future__ import annotations

import sys

import pytest

from rabbitry.commands.diagnosis.status import faults_of
from rabbitry.status import terminal
from rabbitry.table import Row, Table
from tests.unit.shared.evidence.overviews import overview
from tests.unit.shared.evidence.quick import NOW, WORKER, broker, with_queue
from tests.unit.shared.evidence.task_record import BROKEN, TASK, USUAL, entry, failed, work

LONG = "company.department.billing.invoices.tasks.send_the_second_reminder_to_customers_abroad"


@pytest.fixture
def printed(capsys, monkeypatch):
    def show(verbose=False, **parts):
        monkeypatch.setattr(sys, "stderr", sys.stdout)
        shown = overview(**parts)
        terminal.show(shown, faults_of(shown), NOW, verbose=verbose)
        return capsys.readouterr().out.splitlines()

    return show


def test_verbose_has_findings_first_then_tasks_and_queues_then_services(printed):
    lines = printed(verbose=True, work=work({"other": USUAL, TASK: BROKEN}, [entry(every=900)]))
    heads = (
        "local: 1 finding; 2,960 tasks succeeded",
        "error: the task",
        "task ",
        "queue ",
        "schedule entry",
        "host ",
    )
    places = [next(n for n, line in enumerate(lines) if line.lstrip().startswith(head)) for head in heads]
    assert places == sorted(places) and places[0] == 0
    assert lines[places[2] + 1].split() == ["!", TASK, "1,490", "110", "0", "4", "ms", "250", "ms"]
    assert [line.split()[1] for line in lines if line.startswith("!")] == [TASK, TASK]


def test_a_healthy_stack_has_no_mark(printed):
    lines = printed(work=work({TASK: USUAL}))
    assert lines[0] == "local: no findings; 1,470 tasks succeeded in the last hour, 30 failed, no task waits"
    assert not any(line.startswith("!") for line in lines)


def test_it_fits_120_columns_and_obeys_no_name(printed):
    tasks = {LONG: BROKEN, "\x1b[2Jcleared\nline": USUAL, **{f"task{n}": [(10**7, 0)] for n in range(40)}}
    lines = printed(
        verbose=True,
        work=work(tasks, [entry(LONG, every=900)], [failed(LONG)], message="word " * 60),
        answer=with_queue(LONG, ready=10**6),
        services={WORKER: {"state": "stopped"}},
    )
    pasted = ("hint:", "stack_", "error:", "  OSError")
    assert [line for line in lines if len(line) > 120 and not line.startswith(pasted)] == []
    assert "\x1b" not in "".join(lines) and f"! {LONG}" in lines
    assert any(line.split()[:4] == ["!", "localhost", WORKER, "stopped"] for line in lines)


@pytest.mark.parametrize("count", [30, 300])
def test_the_screen_does_not_grow_with_the_project(printed, count):
    tasks = {f"documents.indexing.rebuild_{number}": USUAL for number in range(count)}
    lines = printed(work=work(tasks, [entry(name, every=900) for name in tasks]))
    assert lines[0].startswith("local: no findings; ") and len(lines) <= 40
    assert any(line.endswith(" more: ./inv schedule") for line in lines)


def test_a_small_project_is_shown_whole(printed):
    tasks = {f"shop.task_{number}": USUAL for number in range(6)}
    lines = printed(work=work(tasks, [entry(name, every=900) for name in tasks], [*map(failed, tasks)]))
    assert [line for line in lines if " more: " in line] == []


@pytest.mark.parametrize("name", ["celeryev.4f1c", "default@web1.celery.pidbox", "4f1c.reply.shop.pidbox"])
def test_celerys_own_queues_are_not_listed(printed, name):
    assert name not in "".join(printed(answer=with_queue(name)))
    assert "pidbox_mails" in "".join(printed(answer=with_queue("pidbox_mails")))


def test_a_narrow_table_drops_and_moves_columns_and_cuts_no_cell():
    table = Table("", ("name", "pid", "runs"), [Row(("rabbitmq", "123", "cron 0 4 * * *"))], (), ("pid",))
    assert table.lines(30) == [["name      pid  runs"], ["rabbitmq  123  cron 0 4 * * *"]]
    assert table.lines(26) == [["name      runs"], ["rabbitmq  cron 0 4 * * *"]]
    assert table.lines(23) == [["name"], ["rabbitmq", "  runs: cron 0 4 * * *"]]


@pytest.mark.parametrize(("delayed", "end"), [(0, "no task waits"), (32, "32 tasks wait for a countdown")])
def test_the_first_line_agrees_with_the_row_of_countdowns(printed, delayed, end):
    lines = printed(work=work(), answer={**broker(), "delayed": {"app": delayed, "another": 5}})
    assert lines[0] == f"local: nothing wrong; no task has finished in the last hour, {end}"
    assert [line.split()[2] for line in lines if "(countdown)" in line] == ["32"] * bool(delayed)
