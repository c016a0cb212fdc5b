"""What a release offered keeps working: its commands, variables, roles, modules, filters and playbooks."""

from __future__ import annotations

import json
from typing import Any

import pytest

from tests.released import comparison, interface
from tests.support.repository import ROOT, files, text

RECORDS = [path for path in files() if path.match("tests/released/*/interface.json")]


@pytest.fixture(scope="module")
def today() -> dict[str, Any]:
    return interface.read(ROOT)


def test_there_are_records() -> None:
    assert RECORDS


@pytest.mark.parametrize("record", RECORDS, ids=lambda path: path.parent.name)
def test_what_the_release_offered_still_works(record: Any, today: dict[str, Any]) -> None:
    if faults := comparison.faults(json.loads(text(record)), today):
        pytest.fail("\n".join(faults), pytrace=False)
