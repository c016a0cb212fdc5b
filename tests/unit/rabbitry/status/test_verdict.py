"""Seeded mixes of fates, rates and histories go through a worker's record, and `status` must judge them."""

from __future__ import annotations

import random
import re
import time
from collections import Counter
from types import SimpleNamespace

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.facts.evidence import tasks
from ansible_collections.rabbitry.stack.plugins.module_utils.from_json import as_data

from rabbitry.status.work import AppWork
from tests.unit.shared.evidence.overviews import overview
from tests.unit.shared.evidence.quick import NOW, with_queue
from tests.unit.shared.evidence.task_record import work
from tests.unit.shared.simulations.tally import request, worker
from tests.unit.shared.stack.stack_document import stack

__all__ = ["worker"]

# {fate: (its state, its cause, its word in the first line)}
FATES = {
    "returns": ("SUCCESS", "", "succeeded"),
    "ignores": ("IGNORED", "", "succeeded"),
    "throws": ("FAILURE", "KeyError", "raised"),
    "revoked": ("DISCARDED", "Revoked", "dropped"),
    "retries": ("RETRY", "", "retried"),
    "expires": ("DISCARDED", "Expired", "expired"),
    "raises": ("FAILURE", "OSError", "failed"),
    "unknown": ("FAILURE", "NotRegistered", "failed"),
    "pickled": ("DISCARDED", "ContentDisallowed", "discarded"),
    "vanishes": ("DISCARDED", "Unexplained", "discarded"),
}
GOOD, MEANT, BAD = ["returns", "ignores"], ["throws", "revoked", "retries"], [*FATES][-4:]


def rounds(dice, most, *kinds):
    return [dice.choice(kind) for _ in range(dice.randint(3, most)) for kind in kinds]


# {mix: (a function that draws the latest messages, whether these are a finding)}
MIXES = {
    "none": (lambda dice, most: [], False),
    "as meant": (lambda dice, most: rounds(dice, most, MEANT, GOOD), False),
    "only as meant": (lambda dice, most: rounds(dice, most, MEANT[:2]), False),
    "one or two": (lambda dice, most: dice.choices(BAD, k=dice.randint(1, 2)), False),
    "a few": (lambda dice, most: rounds(dice, min(most, 5), *[GOOD] * 30, BAD), False),
    "some expire": (lambda dice, most: rounds(dice, most, *[["expires"]] * 4, GOOD), False),
    "all expire": (lambda dice, most: rounds(dice, most, ["expires"]), True),
    "half": (lambda dice, most: rounds(dice, most, GOOD, BAD), True),
    "all": (lambda dice, most: rounds(dice, most, BAD), True),
    "mended": (lambda dice, most: [*rounds(dice, most, BAD), "pause", *GOOD], False),
}


@pytest.fixture
def look(worker, monkeypatch):
    """A function that records pairs of a time and a fate, and returns the overview of `status` at NOW."""
    clock = SimpleNamespace(now=NOW)
    monkeypatch.setattr(time, "time", lambda: clock.now)
    monkeypatch.setattr(tasks.schedule, "read", lambda *_: None)

    def after(ends, **parts):
        for clock.now, fate in ends:
            state, exception, _ = FATES[fate]
            cause = worker.module.cause_named(exception) | ({"expected": "yes"} if fate == "throws" else {})
            worker.tally.add("shop.work", "1", 0, state, None, 0.1, cause if exception else None)
            worker.write()
        clock.now = NOW
        record = as_data(tasks._work_record(worker.redis, stack().app, None)) | {
            "schedule": work()["app"]["schedule"]
        }
        return overview(work={"app": record}, **parts)

    return after


@pytest.mark.parametrize("mix", MIXES)
def test_the_verdict_follows_the_recent_messages(look, worker, mix):
    draw, is_finding = MIXES[mix]
    for seed in range(15):
        dice = random.Random(seed)
        worker.redis.data.clear()
        gap = [0.01, 3, 70, 3600, 86400][seed % 5]
        moment, ends = NOW - dice.uniform(0, gap), []
        for fate in reversed(draw(dice, 3 if gap > 60 else 30)):
            ends += [] if fate == "pause" else [(moment, fate)]
            moment -= 10 if fate == "pause" else gap
        ends += [(moment - 86400 - gap * number, "returns") for number in range(dice.choice([0, 5, 60]))]
        seen = look(ends[::-1])
        verdict = seen.verdict(len(seen.findings))
        told = seed, verdict.line
        assert [one.slug for one in seen.findings] == ["celery/task_failing"] * is_finding, told

        hour = [fate for moment, fate in ends if moment >= NOW // 60 * 60 - 3600]
        has_bad = not {*BAD, "expires"}.isdisjoint([*hour, *(fate for _, fate in ends[:1])])
        assert verdict.line.startswith("nothing wrong") is not has_bad, told
        words = Counter(FATES[fate][2] for fate in hour)
        figures = re.findall(
            rf"(\d+) (?:tasks? )?({'|'.join(one[2] for one in FATES.values())})", verdict.line
        )
        assert Counter({word: int(number) for number, word in figures}) == words, told
        table = AppWork(seen, seen.stack.app, NOW).task_table()
        assert sum(int(cell) for row in table.rows for cell in row.cells[1:-2]) == len(hour), told
        assert sum(int(row.cells[2]) for row in table.rows) == words["failed"], told


def test_a_task_that_needs_attention_is_never_nothing_wrong(look, worker):
    def line(**parts):
        worker.write()
        return look([], **parts).verdict(0).line

    look([(NOW - 9, "returns")])
    start = "no findings; 1 task succeeded in the last hour, "
    assert line(answer=with_queue("tasks.dead", ready=10)).startswith(start + "10 dead letters")
    worker.tally.note_running([request("1", 30)])
    assert line().startswith("nothing wrong")
    worker.tally.note_running([request("1", 90)])
    assert line().startswith(start + "1 running (1 overdue)")
    worker.tally.note_running([])
    tasks.kept.put_back(worker.redis, tasks.kept.Kept("shop.work", "OSError", "1", "2", "run-1"), "{}", "1")
    assert line().startswith("nothing wrong; 1 task succeeded in the last hour, 1 saved to send again")
