"""The verdict's single rules, and the exact error rate of its sequential test."""

from __future__ import annotations

from math import comb

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.outcomes.baseline import Baseline
from ansible_collections.rabbitry.stack.plugins.module_utils.outcomes.counts import Counts
from ansible_collections.rabbitry.stack.plugins.module_utils.outcomes.record import Total
from ansible_collections.rabbitry.stack.plugins.module_utils.outcomes.sequential import (
    Share,
    chance,
    is_clear,
)
from ansible_collections.rabbitry.stack.plugins.module_utils.outcomes.verdict import Look, Verdict
from ansible_collections.rabbitry.stack.plugins.module_utils.outcomes.workers import Run, Runs


def past(succeeded=0, failed=0, retried=0, young=()):
    """That of a task of 50 ms."""
    runs = succeeded + failed + retried
    counts = Counts(succeeded, retried, {"OSError": failed} if failed else {}, runs=runs, ran=runs * 0.05)
    return Baseline(counts, Total("", counts, (), (0, *[runs] * 8)), young)


EXCEPTIONS = {".": "", "O": "OSError", "N": "NameError"}


def ran(letters, running=()):
    """Runs with a letter of EXCEPTIONS for each, the oldest first."""
    latest = [
        Run(number, 0.05, "succeeded" if letter == "." else "failed", EXCEPTIONS[letter])
        for number, letter in enumerate(letters)
    ]
    return Runs(letters.count("."), len(letters) - letters.count("."), 0, running, latest[-50:])


def worse(baselines, own, **others):
    own = {task: runs._replace(latest=runs.latest or ran("N").latest) for task, runs in own.items()}
    found = Verdict(baselines, {}, 0).judge(Look(20, own, **others))
    return [task for rise in found for task in rise.tasks]


def test_the_chance_is_that_of_fishers_exact_test():
    exact = sum(comb(9, bad) * comb(31, 10 - bad) for bad in range(6, 10)) / comb(40, 10)
    assert chance(Share(3, 30), Share(6, 10)) == pytest.approx(exact)


@pytest.mark.parametrize("usual", [0.05, 0.3, 0.6])
def test_a_look_after_each_run_stays_below_the_error(usual):
    error, total = 0.05, 0.0
    for earlier in range(21):
        quiet = {0: comb(20, earlier) * usual**earlier * (1 - usual) ** (20 - earlier)}
        for runs in range(1, 41):
            quiet = {
                bad: quiet.get(bad, 0) * (1 - usual) + quiet.get(bad - 1, 0) * usual
                for bad in range(runs + 1)
            }
            total += sum(
                quiet.pop(bad) for bad in [*quiet] if is_clear(Share(earlier, 20), Share(bad, runs), error)
            )
    assert 0 < total < error


@pytest.mark.parametrize(
    ("before", "runs", "expected"),
    [
        (past(10_000), Runs(failed=3), True),
        (past(10_000), Runs(failed=2), False),
        (past(9000, 1000), Runs(failed=11), True),
        (past(9000, 1000), Runs(failed=11, running=[(1, 100)]), False),
        (past(0, 500), Runs(failed=500), False),
        (past(10**7), Runs(990_000, 10_000), False),
        (past(), Runs(failed=15), True),
        (past(), Runs(failed=10), False),
        (past(500, retried=5), Runs(retried=50), True),
        (past(500, retried=500), Runs(retried=50), False),
        (past(500), Runs(3, retried=50), False),
        (past(1000), Runs(running=[(15, 2)]), True),
        (past(1000), Runs(running=[(14, 2)]), False),
        (past(1000), Runs(500, running=[(60, 2)]), False),
        (past(10_000, young=[Runs(900, 8, first_failed=8)]), Runs(failed=8), False),
        (past(10_000, young=[Runs(900, 8, first_failed=8)]), Runs(failed=20), True),
        (past(1000, young=[Runs(900, first_longest=18)]), Runs(running=[(18, 8)]), False),
    ],
)
def test_what_is_clearly_worse_than_the_past(before, runs, expected):
    assert bool(worse({"work": before}, {"work": runs})) is expected


def test_rare_tasks_that_each_fail_once_are_worse_together():
    baselines = {**dict.fromkeys("abcdef", past(50)), "broken": past(0, 50)}
    own = {**dict.fromkeys("abcde", Runs(failed=1)), "f": Runs(1), "broken": Runs(failed=30)}
    assert worse(baselines, own) == list("abcde")
    assert not worse(baselines, {"a": Runs(failed=1), "broken": Runs(failed=30)})


@pytest.mark.parametrize(
    ("old", "new", "is_excused"),
    [
        pytest.param("." * 47 + "OOO", "O" * 24, True, id="it has just begun"),
        pytest.param("O" * 50, "O" * 24, True, id="it lasts"),
        pytest.param("O." * 24 + "..", "O." * 24, True, id="half of the runs meet it"),
        pytest.param("O" * 50, "N" * 24, False, id="another exception"),
        pytest.param("O" * 50, "NNO" * 8, False, id="mostly another exception"),
        pytest.param("O" * 45 + "." * 5, "O" * 24, False, id="the old workers succeed again"),
        pytest.param("OOO" + "." * 8, "N" * 24, False, id="three time-outs before a bug"),
        pytest.param("O...." * 10, "O" * 24, False, id="a far lower rate"),
    ],
)
def test_an_outage_excuses_only_its_own_failures_while_it_lasts(old, new, is_excused):
    verdict, gone = Verdict({"work": past(9000, 3)}, {}, 0), [{"work": ran(old)}]
    found = [verdict.judge(Look(11 * at, {"work": ran(new * at)}, old_gone=gone)) for at in (1, 2, 3)]
    assert (verdict.outages, any(found)) == (({"work"}, False) if is_excused else (set(), True))


@pytest.mark.parametrize(("old", "is_excused"), [("N.O.." * 10, True), ("O.O.." * 10, False)])
def test_an_outage_shows_among_frequent_usual_failures_by_its_exception(old, is_excused):
    assert past(7000, 3000).fails_too(ran(old), ran("NON.." * 10)) == is_excused


def test_an_excuse_ends_during_the_watch():
    verdict = Verdict({"work": past(9000, 3)}, {}, 0)
    for old, outages in (("OOO", {"work"}), ("OOO.....", set())):
        verdict.judge(Look(1, {"work": ran("O" * 24)}, old_alive=[{"work": ran(old)}]))
        assert verdict.outages == outages


def test_failures_on_the_old_workers_excuse_no_hanging():
    old = [{"work": ran("O" * 50)}]
    assert worse({"work": past(9000, 50)}, {"work": Runs(running=[(15, 8)])}, old_gone=old)


@pytest.mark.parametrize(("later", "is_worse"), [(".", False), ("O", True)])
def test_an_exception_of_the_past_must_outlast_a_burst(later, is_worse):
    verdict = Verdict({"work": past(9000, 3)}, {}, 0)
    found = [verdict.judge(Look(at, {"work": ran("O" * 30 + later * at)})) for at in (2, 11, 12, 40)]
    assert list(map(bool, found)) == [False, False, False, is_worse]


def test_beside_old_workers_the_new_one_must_fail_before_and_after_they_do_well():
    verdict, old = Verdict({"work": past(9000)}, {}, 0), [{"work": Runs(9000)}]

    def judge(seconds, failed, succeeded):
        counts = {"work": Counts(succeeded)}
        return verdict.judge(Look(seconds, {"work": ran("N" * failed)}, old_alive=old, old_counts=counts))

    assert not judge(1, 10, 0) and not judge(2, 20, 1) and not judge(3, 30, 9) and not verdict.is_over
    assert judge(4, 40, 18)
