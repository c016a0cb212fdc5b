"""Makes a test of each scenario, and ends with the table of them."""

from __future__ import annotations

from collections.abc import Hashable
from typing import Any

import pytest

from rabbitry.contributing import molecule_scenarios
from rabbitry.contributing.molecule import HEAD
from tests.pairs import covering
from tests.support import summary


def by_pairs() -> list[molecule_scenarios.Run]:
    """Each scenario on each of its releases and with each init system, but not on every combination."""
    runs, platforms = molecule_scenarios.every(), molecule_scenarios.platforms()
    roles = list(dict.fromkeys(run.role for run in runs))
    suites = list(dict.fromkeys(row["suite"] for row in platforms.values()))

    def turn(run: molecule_scenarios.Run) -> tuple[bool, int]:
        row = platforms[run.platform]
        return run.may_fail, (
            roles.index(run.role) + suites.index(row["suite"]) + (row["boot"] == "noinit")
        ) % 2

    def pairs(run: molecule_scenarios.Run) -> set[Hashable]:
        return {(run.role, run.scenario, platforms[run.platform][key]) for key in ("suite", "boot")}

    return sorted(covering(sorted(runs, key=turn), pairs), key=runs.index)


def pytest_generate_tests(metafunc: pytest.Metafunc) -> None:
    if "run" in metafunc.fixturenames:
        whole = metafunc.config.getoption("--whole")
        runs = by_pairs() if whole else molecule_scenarios.quick()
        metafunc.parametrize("run", runs, ids=[str(run).replace("/", "-") for run in runs])


def pytest_terminal_summary(terminalreporter: Any) -> None:
    summary.table(terminalreporter, "row", "scenarios: seconds of each step", HEAD)
