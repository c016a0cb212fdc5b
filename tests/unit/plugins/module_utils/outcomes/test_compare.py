"""The rule "clearly worse": a task that is as good as it was passes, and a bad one does not."""

from __future__ import annotations

from functools import cache
from math import comb

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.outcomes.compare import is_clearly_worse
from ansible_collections.rabbitry.stack.plugins.module_utils.outcomes.sequential import Share


def counts(succeeded, failed):
    return Share(failed, succeeded + failed)


@cache
def is_worse(before, now):
    return is_clearly_worse(counts(*before), counts(*now))


def alarm_rate(earlier_runs, earlier_share, share, runs):
    """The exact probability of an alarm when somebody looks after each of `runs` runs."""
    total = 0.0
    for failed in range(earlier_runs + 1):
        weight = (
            comb(earlier_runs, failed)
            * earlier_share**failed
            * (1 - earlier_share) ** (earlier_runs - failed)
        )
        quiet = {0: weight} if weight > 1e-7 else {}
        for run in range(1, runs + 1):
            following = {}
            for failures, mass in quiet.items():
                for more, part in ((0, 1 - share), (1, share)):
                    following[failures + more] = following.get(failures + more, 0.0) + mass * part
            before = (earlier_runs - failed, failed)
            quiet = {n: mass for n, mass in following.items() if mass > 1e-12}
            alarms = [n for n in quiet if is_worse(before, (run - n, n))]
            total += sum(quiet.pop(n) for n in alarms)
    return total


@pytest.mark.parametrize("earlier_runs", [0, 5, 50, 500])
def test_two_percent_in_both_releases_alarm_less_than_once_in_ten_thousand(earlier_runs):
    assert alarm_rate(earlier_runs, 0.02, 0.02, 80) < 1e-4


@pytest.mark.parametrize("share", [0.3, 0.9])
def test_nor_does_a_task_that_often_fails(share):
    assert alarm_rate(10, share, share, 40) < 1e-4


@pytest.mark.parametrize(("share", "runs"), [(1.0, 6), (0.5, 40)])
def test_a_release_that_fails_is_found_within_few_runs(share, runs):
    assert alarm_rate(200, 0.02, share, runs) > 0.99


@pytest.mark.parametrize(
    ("before", "now", "expected"),
    [
        ((10_000, 0), (0, 4), True),
        ((10_000, 0), (0, 2), False),
        ((20, 0), (0, 7), True),
        ((0, 500), (0, 500), False),
        ((0, 1), (0, 10_000), False),
        ((10**7, 0), (990_000, 10_000), False),
        ((10**7, 0), (700_000, 300_000), True),
        ((0, 0), (0, 5), False),
        ((0, 0), (0, 15), True),
        ((0, 0), (500, 500), False),
        ((100, 0), (0, 0), False),
    ],
)
def test_what_is_clearly_worse(before, now, expected):
    assert is_clearly_worse(counts(*before), counts(*now)) is expected
