"""The roles' scenarios as tests: a quick choice, and every one by `./inv test --suite molecule`."""

from __future__ import annotations

from collections.abc import Callable

import pytest

from rabbitry import report
from rabbitry.contributing import molecule
from rabbitry.contributing.molecule_scenarios import Run

pytestmark = pytest.mark.hosts


def test_scenario(run: Run, record_property: Callable[[str, object], None]) -> None:
    outcome = molecule.execute(run)
    record_property("row", outcome.row)
    if outcome.failed:
        pytest.fail(report.block(outcome.fault), pytrace=False)
