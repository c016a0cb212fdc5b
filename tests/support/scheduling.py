"""Which tests of a parallel run stay together on one worker, and which of these groups start first."""

from __future__ import annotations

import json

import pytest
from xdist.scheduler import LoadScopeScheduling  # type: ignore[import-untyped]

from rabbitry.contributing.shards import DURATIONS, GUESS
from tests.support.repository import text

EXAMPLES, TOGETHER = "tests/examples/", "tests/examples/test_together.py"
# Each of these tests has hosts of its own.
ALONE = (
    "tests/interrupted/test_power_cut.py",
    "tests/flow/owners/test_sequences.py",
    "tests/flow/watch/test_ledger_after_up.py",
)
# The id of each of these tests begins with the name of its stack.
APPLICATIONS = "tests/celery/test_applications.py::"


def group_of(nodeid: str) -> str:
    """A test's file or class; the examples are two groups, a scenario is alone, and entries go by part."""
    if "::test_scenario[" in nodeid or nodeid.startswith(ALONE):
        return nodeid
    if "::test_entry[" in nodeid:
        return nodeid.rpartition(":")[0]
    if nodeid.startswith(APPLICATIONS):
        return APPLICATIONS + nodeid.partition("[")[2].partition(":")[0]
    if nodeid.startswith(EXAMPLES):
        return TOGETHER if nodeid.startswith(TOGETHER) else EXAMPLES
    return nodeid.partition("[")[0].rsplit("::", 1)[0]


def longest_first(items: list[pytest.Item]) -> list[pytest.Item]:
    """Sort tests by the seconds of their groups, so that a run does not end with one long group alone."""
    known = json.loads(text(DURATIONS))
    with_hosts = (group_of(item.nodeid) for item in items if item.get_closest_marker("hosts"))
    seconds = dict.fromkeys(with_hosts, GUESS) | known
    return sorted(items, key=lambda item: -seconds.get(group_of(item.nodeid), 0))


class Scheduling(LoadScopeScheduling):  # type: ignore[misc]
    """Keeps each group on one worker."""

    def _split_scope(self, nodeid: str) -> str:
        return group_of(nodeid)
