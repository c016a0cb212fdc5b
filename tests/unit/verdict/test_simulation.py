"""How often the verdict errs in seeded simulated deployments; docs/reference/verdict.md has all figures."""

from __future__ import annotations

import random
from collections import Counter
from dataclasses import replace
from itertools import product

import pytest

from tests.unit.shared.simulations.deployment import USUAL, Cell, Code, Site, any_outage

# (tasks a second, whether with a backlog), and (the usual share of failures, whether these are slow)
TRAFFIC = (0.1, False), (3, False), (50, False), (500, False), (500, True)
FAILURES = (0, False), (0.02, False), (0.1, False), (0.3, False), (0.1, True), (0.3, True)
GRID = [
    Cell(rate, seconds, slots, usual, is_slow, backlog, hosts)
    for (rate, backlog), seconds, slots, (usual, is_slow), hosts in product(
        TRAFFIC, (0.005, 0.3, 10, 300), (1, 8, 100, 500), FAILURES, (1, 3, 30)
    )
]
# Behind a backlog, a burst would fail thousands of runs, so these are the cells whose workers keep up.
BURSTS = [
    replace(cell, bursts=True)
    for cell in GRID
    if not cell.backlog and cell.usual < 0.1 and 2 * cell.rate * cell.seconds < cell.slots * cell.hosts
]
GRID += BURSTS
# Where failures end long before successes, where they are most frequent, and where they hold the slots.
HARDEST = [
    Cell(500, 10, 100, 0.1, False, True, 1),
    Cell(500, 300, 500, 0.3, False, True, 1),
    Cell(3, 0.3, 8, 0.3, False, False, 1),
    Cell(50, 10, 8, 0.3, True, False, 1),
]
BAD = {
    "every run fails": Code(fails=1),
    "every run fails with the usual exception": Code(fails=1, exception=USUAL),
    "half of the runs fail": Code(fails=0.5),
    "fails on the last host": Code(fails=1, only_last_host=True),
    "every run hangs": Code(hangs=1),
    "ten times slower": Code(slower=10),
}
# The share of these releases that must be found, where it is more than nine in ten.
LEAST = {"every run fails": 1, "fails on the last host": 1}


def deploy(cell, number, code=None, has_outage=False):
    dice = random.Random(f"{cell} {number} {code} {has_outage}")
    return Site(cell, dice, code or Code(), any_outage(cell, dice) if has_outage else None).deploy()


def deployments(cells, times, **options):
    """`times` is for one host and for three; thirty cost so much more that they get a quarter."""
    return [
        (cell, deploy(cell, number, **options))
        for cell in cells
        for number in range(max(1, times // 4) if cell.hosts > 3 else times)
    ]


def has_enough_runs(cell):
    """Whether each worker ends about a run a second, or more."""
    return cell.seconds < 1 and (cell.backlog or cell.rate >= cell.hosts)


def timing(results):
    seconds = sorted(result.seconds for result in results) or [0]
    return f"median {seconds[len(seconds) // 2]:.0f} s, nine in ten {seconds[len(seconds) * 9 // 10]:.0f} s"


def check_unchanged(cells, times):
    results = [result for _, result in deployments(cells, times)]
    back, slower = (
        sum(result.is_taken_back for result in results),
        sum(result.is_slower for result in results),
    )
    print(f"\nunchanged: {back} of {len(results)} rolled back, {slower} called slower; {timing(results)}")
    assert back == 0 and slower <= len(results) / 100


def check_outages(cells, times):
    results = [result for _, result in deployments(cells, times, has_outage=True)]
    every = Counter(result.outage for result in results)
    back = Counter(result.outage for result in results if result.is_taken_back)
    print("\noutages:", {kind or "not begun": f"{back[kind]} of {number}" for kind, number in every.items()})
    assert back[""] == 0 and back["met"] < every["met"] / 1000


def check_bad(name, cells):
    """Returns the share that was found of those with enough runs."""
    code, shares = BAD[name], []
    results = deployments(cells, 1, code=code)
    for is_enough in (True, False):
        part = [result for cell, result in results if has_enough_runs(cell) == is_enough]
        found = [result for result in part if (result.is_slower if code.slower > 1 else result.is_taken_back)]
        back = sum(result.is_taken_back for result in part)
        print(f"\n{name}, enough runs {is_enough}: {len(found)} of {len(part)}, {back} back; {timing(found)}")
        shares.append(len(found) / max(1, len(part)))
    return shares[0]


def sample(size, cells=GRID):
    return random.Random(size).sample(cells, size)


SMALL = [cell for cell in GRID if cell.hosts < 30]


def test_unchanged_code_stays():
    check_unchanged([*sample(60, SMALL), *HARDEST, *sample(3), *sample(10, BURSTS[:30])], 2)


def test_an_outage_that_old_workers_meet_takes_nothing_back():
    check_outages(sample(100, SMALL), 1)


@pytest.mark.parametrize("name", BAD)
def test_a_bad_release_is_found_where_enough_tasks_run(name):
    assert check_bad(name, sample(20, [*filter(has_enough_runs, SMALL)])) >= LEAST.get(name, 0.9)


@pytest.mark.long
class TestTheWholeGrid:
    def test_unchanged_code(self):
        check_unchanged(GRID, 4)

    @pytest.mark.parametrize("cell", HARDEST)
    def test_unchanged_code_in_the_hardest_cells(self, cell):
        check_unchanged([cell], 3000)

    def test_outages(self):
        check_outages(GRID, 4)

    @pytest.mark.parametrize("name", BAD)
    def test_bad_releases(self, name):
        assert check_bad(name, sample(300)) >= LEAST.get(name, 0.9)

    def test_every_short_and_frequent_run_fails(self):
        assert check_bad("every run fails", [*filter(has_enough_runs, GRID)]) == 1
