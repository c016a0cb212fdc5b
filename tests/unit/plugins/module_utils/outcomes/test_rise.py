"""A task that fails clearly more often is found soon and for as long as it does; chance is not."""

from __future__ import annotations

import random

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.outcomes.rise import Runs, mostly_failing, rise
from ansible_collections.rabbitry.stack.plugins.module_utils.outcomes.summary import Period

GOOD, BAD = (98, 2), (0, 100)


def found(minutes, in_use=()):
    periods = [Period(60 * number, *(one[2:] or ["a"]), *one[:2]) for number, one in enumerate(minutes)]
    return rise(periods, in_use, 0.1)


@pytest.mark.parametrize(
    ("minutes", "since"),
    [
        ([GOOD] * 30, None),
        ([*[GOOD] * 30, (0, 4)], 30),
        ([*[GOOD] * 30, (0, 3)], None),
        pytest.param([*[(1, 0)] * 50, *[(0, 1)] * 5], 50, id="a rare task"),
        pytest.param([*[GOOD] * 2, *[BAD] * 58], 2, id="a long fault does not become the usual"),
        pytest.param([*[GOOD] * 30, *[(70, 30)] * 3], 30, id="a part fails"),
        pytest.param([*[GOOD] * 30, *[BAD] * 9, (3, 0)], None, id="it has recovered"),
        pytest.param([*[GOOD] * 30, *[(70, 30)] * 9, (5, 0)], 30, id="some luck is no recovery"),
        pytest.param([*[GOOD] * 9, *[BAD] * 9, *[GOOD] * 9, BAD], 27, id="a second fault"),
        pytest.param([(50, 50)] * 30, None, id="half have always failed"),
        pytest.param([(0, 20)] * 4, 0, id="it has never worked"),
        pytest.param([(0, 5)], None, id="a new task's first failures"),
        pytest.param([*[(10**6, 0)] * 30, (950_000, 50_000)], None, id="a small rise"),
    ],
)
def test_a_rise_is_found_with_its_beginning(minutes, since):
    risen = found(minutes)
    assert (risen and risen.since // 60) == since


def test_a_daily_task_is_judged_across_releases_until_it_succeeds():
    days = [Period(86400 * day, release, 0, 1) for day, release in enumerate("abc")]
    assert mostly_failing(days, {"c"}).now == Runs(0, 3)
    assert not mostly_failing(days, {"d"}), "the fix has not run yet"
    assert not mostly_failing([*days, Period(86400 * 3, "d", 1, 1)], {"d"})


def test_only_the_release_in_use_is_the_present():
    minutes = [*[GOOD] * 30, (0, 100, "b")]
    assert found(minutes, {"a"}) is None
    assert found(minutes, {"a", "b"}).now == found(minutes).now == Runs(0, 100)
    assert found([*minutes, (0, 50, "c")], {"c"}).now == Runs(0, 50), "the next release has the fault too"


@pytest.mark.parametrize(("share", "runs"), [(0.02, 60), (0.1, 10), (0.3, 1), (0.3, 20), (0.6, 5)])
def test_chance_sends_no_alert_and_ends_none(share, runs):
    dice = random.Random(1)

    def minute(share):
        failed = sum(dice.random() < share for _ in range(runs))
        return runs - failed, failed

    minutes = [minute(share) for _ in range(150)]
    assert [end for end in range(1, 150) if found(minutes[max(0, end - 60) : end])] == []
    if runs >= 20:
        minutes = [*minutes[:60], *(minute(share + 0.4) for _ in range(40))]
        assert all(found(minutes[:end]) for end in range(65, 100))
