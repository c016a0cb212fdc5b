"""With findings, `status` shows these and their rows on a small terminal, and its figures agree."""

from __future__ import annotations

import sys
from dataclasses import replace

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.checks.finding import Finding, shown_name

from rabbitry import report
from rabbitry.commands.diagnosis.status import faults_of
from rabbitry.errors import Fault
from rabbitry.status import terminal
from tests.unit.shared.evidence.flow import behind, seen, worker
from tests.unit.shared.evidence.quick import BEAT, JUDGE, NOW, WORKER, with_queue
from tests.unit.shared.evidence.task_record import BROKEN, TASK, USUAL, entry, work

IDS = ["0b1c7a52-6d0e-4f3b-9a41-5c2e8d7f6a10", "7e9d3c14-2b8a-4c65-b0f7-1a4e6d9c8b23"]


@pytest.fixture(params=[80, 120])
def printed(request, capsys, monkeypatch):
    """A function that returns the lines of a terminal, which breaks long ones."""

    def show(overview, faults=None, **options):
        monkeypatch.setattr(sys, "stderr", sys.stdout)
        monkeypatch.setattr(sys.stdout, "isatty", lambda: True)
        terminal.show(overview, faults or faults_of(overview), NOW, **options)
        lines = capsys.readouterr().out.splitlines()
        return [line[at : at + width] for line in lines for at in range(0, len(line) or 1, width)]

    width = request.param
    monkeypatch.setenv("NO_COLOR", "1")
    monkeypatch.setattr(report, "width", lambda stream=None: width)
    return show


def bad_day(ready=20, ids=IDS):
    """Two tasks hang, another fails, and 30 are well."""
    tasks = {TASK: BROKEN, **{f"shop.well_{number}": USUAL for number in range(30)}}
    record = work(tasks, [entry(every=900)])
    runs = [("other@web2", "elsewhere"), *(("default@web1", one) for one in ids)]
    running = [
        {"task": "shop.fetch", "id": one, "worker": node, "start": NOW - 400, "time": NOW}
        for node, one in runs
    ]
    record["app"]["unfinished"] = {"running": running}
    answer = with_queue("default", ready=ready, unacknowledged=8, consumers=1)
    return seen(worker(400, 390, reserved=9), answer=answer, work=record, flow=behind(held={"default": 380}))


def marked(lines):
    return [line.split()[1:] for line in lines if line.startswith("!")]


def test_two_findings_fit_24_lines_with_only_their_rows(printed):
    lines = printed(bad_day())
    assert lines[0].startswith("local: 2 findings") and len(lines) <= 24
    assert [row[0] for row in marked(lines)] == [TASK, "default"]
    assert [word for word in ("shop.well", "math", "sync", BEAT) if word in "".join(lines)] == []
    assert "--verbose" in lines[-1]


def test_verbose_has_all_that_was_taken_off(printed):
    text = "".join(printed(bad_day(), verbose=True))
    assert text.count("shop.well_") >= 30 and all(word in text for word in ("math", "sync", BEAT))
    assert " more: " not in text and "--verbose" not in text


@pytest.mark.parametrize(
    ("ready", "waiting"), [(20, "20 tasks wait in `default`"), (0, "reserved tasks are waiting")]
)
def test_the_figures_of_a_stalled_queue_agree(printed, ready, waiting):
    lines = printed(bad_day(ready))
    text = " ".join(" ".join(lines).split())
    assert f"are stuck: {waiting} for" in text and "longest wait 6 min" in text
    assert marked(lines)[1] == ["default", "-", str(ready), "8", "1", "6", "min"]


def test_a_hanging_task_has_its_id_and_the_hint_ends_the_oldest():
    stalled = bad_day().findings[0]
    assert stalled.evidence == (f"shop.fetch {IDS[0]} for 6 min 40 s", f"shop.fetch {IDS[1]} for 6 min 30 s")
    assert stalled.command.startswith(f"./inv tasks --revoke --terminate {IDS[0]}   #")
    assert "--terminate '$(id)' " in bad_day(ids=["$(id)"]).findings[0].command
    assert bad_day(ids=[]).findings[0].command.startswith("./inv tasks   #")


def test_stopped_services_come_with_their_rows(printed):
    lines = printed(seen(services={name: {"state": "stopped"} for name in (WORKER, BEAT)}))
    assert len(lines) <= 24 and "redis-server" not in "".join(lines)
    assert {row[1] for row in marked(lines) if "stopped" in row} == {WORKER, BEAT}


def test_the_first_finding_is_whole_and_the_others_keep_their_first_and_last_lines(printed):
    logs = {name: (*(f"{name} {at}." for at in range(11)), "more: ./inv logs") for name in "ab"}
    faults = [Fault(name, f"./inv logs {name}", log) for name, log in logs.items()]
    lines = printed(seen(), faults)
    assert len(lines) <= 24 and {*(f"  {line}" for line in logs["a"]), "  b 0.", "  b 10."} <= {*lines}
    assert "  b 5." not in lines and "  b 5." in printed(seen(), faults, verbose=True)


def test_many_findings_are_all_shown(printed):
    lines = printed(seen(), [Fault(f"fault {at}", f"./inv logs {at}") for at in range(20)])
    assert sum(line.startswith(("error: ", "hint: ")) for line in lines) == 40


def test_a_cause_stands_once_below_its_symptoms(printed):
    cause = Finding(
        "the disk is full", ("0 B free",), slug="host/disk_full", host="localhost", command="df -h"
    )
    symptom = Finding("Redis is down", slug="redis/server_down", host="localhost")
    found = JUDGE.explained([symptom, replace(symptom, wrong="Redis is silent", host="web2")], [cause])
    lines = printed(seen(), [Fault(one.wrong, one.command, one.evidence) for one in found])
    assert lines[lines.index("") + 1 : -2] == [
        "error: Redis is down",
        "error: Redis is silent",
        "  because on localhost the disk is full",
        "  0 B free",
        "hint: df -h",
    ]


def test_an_application_has_its_own_name_or_that_of_its_module():
    app = replace(seen().stack.app, module="sample")
    assert (shown_name(app), shown_name(replace(app, name="shop"))) == ("sample", "shop")
