"""What `schedule` says of each entry, and of a beat that has not written its schedule."""

import json
import time
from dataclasses import replace
from types import SimpleNamespace

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.outcomes.record import EntryOutcome
from ansible_collections.rabbitry.stack.plugins.module_utils.redis.schedule import Entry, Schedule

from rabbitry.commands.daily import schedule as verb
from rabbitry.errors import StackError
from tests.unit.shared.stack.stack_document import stack

# A Saturday, 13:00 in Berlin.
NOW = 1798286400.0
ENTRY = Entry("nightly", "shop.report", "cron 30 4 * * *", "Europe/Berlin", True, NOW - 600, NOW + 55800)
ENDED = EntryOutcome("nightly", "SUCCESS", NOW - 590, "one", "")


@pytest.fixture(autouse=True)
def now(monkeypatch):
    monkeypatch.setattr(time, "time", lambda: NOW)


def found(entry=ENTRY, outcome=ENDED, **more):
    own = replace(Schedule(NOW - 5, "gen1@web1", "celery", "Europe/Berlin", (entry,)), **more)
    return verb.Found(SimpleNamespace(stack=stack()), own, {"nightly": outcome} if outcome else {})


@pytest.mark.parametrize(
    ("entry", "outcome", "end"),
    [
        ({}, {}, "10 min ago success Sun 04:30"),
        ({"timezone": "Asia/Tokyo"}, {}, "* (Asia/Tokyo) 10 min ago success Sun 04:30"),
        ({"last_run": None, "next_run": NOW + 90}, None, "never - in 1 min 30 s"),
        ({"next_run": NOW - 300}, {"time": NOW - 4000}, "not finished overdue for 5 min"),
        ({"last_run": NOW - 1, "next_run": NOW + 2}, {}, "not finished in 2 s"),
        ({"last_run": NOW - 1, "next_run": NOW + 599}, {}, "success in 9 min 59 s"),
        ({"due_by": NOW - 300}, {}, "success overdue for 5 min"),
        ({"next_run": NOW - 3}, {"state": "FAILURE", "failures_in_a_row": 3}, "failure (3 times) now"),
        ({"next_run": NOW + 10 * 86400, "error": "TypeError"}, {}, "not sent 2027-01-05 13:00"),
        ({"next_run": None, "enabled": False}, {}, "success disabled"),
    ],
)
def test_a_row(entry, outcome, end, capsys):
    ended = None if outcome is None else replace(ENDED, **outcome)
    assert verb.show([found(replace(ENTRY, **entry), ended)], as_json=False) == 0
    assert " ".join(capsys.readouterr().out.splitlines()[-1].split()).endswith(end)


def test_an_old_record_is_called_old(capsys):
    verb.show([found(written=NOW - 3600)], as_json=True)
    said = capsys.readouterr()
    assert json.loads(said.out)["beats"][0]["is_stale"] and "wrote this 1 h ago" in said.err


def test_entries_that_are_not_known_are_an_error():
    with pytest.raises(StackError, match="`stack-beat` has not written its schedule"):
        verb.show([replace(found(), schedule=None)], as_json=False)
    with pytest.raises(StackError, match="could not be listed: OperationalError"):
        verb.choose([found(entries=(), fault="OperationalError")], "nightly")


@pytest.mark.parametrize("typed", ["nightl", "shop.report"])
def test_a_wrong_entry_gets_the_nearest(typed):
    with pytest.raises(StackError) as raised:
        verb.choose([found()], typed)
    assert raised.value.hint == "./inv schedule --run nightly"
