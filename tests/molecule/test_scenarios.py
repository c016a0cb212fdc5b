"""The roles' scenarios as tests: a quick choice, and every one by `./inv test --suite molecule`."""

from __future__ import annotations

import pytest

from rabbitry import report
from rabbitry.contributing import molecule
from rabbitry.contributing.molecule_scenarios import Run

pytestmark = pytest.mark.hosts


def test_scenario(run: Run) -> None:
    outcome = molecule.execute(run)
    if outcome.failed:
        pytest.fail(report.block(outcome.fault), pytrace=False)
