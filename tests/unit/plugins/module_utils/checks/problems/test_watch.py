"""A watcher that does not run is named; a host without one is no problem."""

from __future__ import annotations

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.checks.problems import watch

from rabbitry.stack.model import WATCHER
from tests.unit.shared.evidence.services import evidence, state
from tests.unit.shared.stack.stack_document import stack


@pytest.mark.parametrize("how", ["stopped", "failed", "missing"])
def test_a_watcher_that_does_not_run_is_named(how: str) -> None:
    found = watch.down(stack(), evidence({WATCHER: state(how, restarts=0)}))
    assert found and found.wrong == f"{WATCHER} is {how}"


def test_nothing_is_wrong_with_one_that_runs_or_is_not_wanted() -> None:
    assert watch.down(stack(), evidence({WATCHER: state(restarts=0)})) is None
    assert watch.down(stack(), evidence({"stack-beat": state("stopped")})) is None
