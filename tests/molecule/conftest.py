"""Makes a test of each scenario."""

from __future__ import annotations

from collections import Counter
from itertools import groupby

import pytest

from rabbitry.contributing import molecule_scenarios


def in_turn() -> list[molecule_scenarios.Run]:
    """Each scenario once; they take their platforms in turn, but for those on which they may fail."""
    runs = [run for run in molecule_scenarios.every() if not run.may_fail]
    scenarios = [list(own) for _, own in groupby(runs, key=lambda run: (run.role, run.scenario))]
    turns: Counter[int] = Counter()
    chosen = []
    for own in scenarios:
        chosen.append(own[turns[len(own)] % len(own)])
        turns[len(own)] += 1
    return chosen


def pytest_generate_tests(metafunc: pytest.Metafunc) -> None:
    if "run" in metafunc.fixturenames:
        whole = metafunc.config.getoption("--whole")
        runs = in_turn() if whole else molecule_scenarios.quick()
        metafunc.parametrize("run", runs, ids=[str(run).replace("/", "-") for run in runs])
