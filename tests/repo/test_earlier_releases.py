"""What a release offered keeps working: its commands, variables, roles, modules, filters and playbooks."""

from __future__ import annotations

import json
from typing import Any

import pytest

from rabbitry.contributing.filters import INTERNAL
from tests.released import comparison, interface
from tests.released.record import offered
from tests.support.repository import ROOT, files, load, text

pytestmark = pytest.mark.ci

RECORDS = [path for path in files() if path.match("tests/released/*/interface.json")]


@pytest.fixture(scope="module")
def today() -> dict[str, Any]:
    return interface.read(ROOT)


def test_there_are_records() -> None:
    assert RECORDS


def test_the_last_commit_can_be_recorded() -> None:
    assert "up" in offered("HEAD")["verbs"]


@pytest.mark.parametrize("record", RECORDS, ids=lambda path: path.parent.name)
def test_what_the_release_offered_still_works(record: Any, today: dict[str, Any]) -> None:
    if faults := comparison.faults(json.loads(text(record)), today):
        pytest.fail("\n".join(faults), pytrace=False)


@pytest.mark.parametrize(("kind", "pattern"), [("modules", "modules/*.py"), ("filters", "filter/*.yml")])
def test_what_is_not_listed_as_public_is_not_recorded_and_says_so(kind, pattern, today) -> None:
    pages = {path.stem: " ".join(path.read_text().split()) for path in (ROOT / "plugins").glob(pattern)}
    public = set(load("meta/public.yml")[kind])
    assert today[kind].keys() == public
    assert {name for name, page in pages.items() if INTERNAL not in page} == public, INTERNAL
