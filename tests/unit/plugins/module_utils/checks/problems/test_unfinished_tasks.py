"""Lost and repeating tasks: when each is a finding, and when not."""

from __future__ import annotations

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.checks.problems.celery_unfinished import (
    task_lost,
)

from tests.unit.shared.evidence.alerts import said
from tests.unit.shared.evidence.quick import NOW, look
from tests.unit.shared.stack.stack_document import stack

RUN = {"task": "shop.charge", "id": "7c1e", "worker": "one@web1", "start": NOW - 90, "time": NOW - 60}
LOST = {**RUN, "why": "its worker was killed"}


def found(alerts=None, **unfinished):
    return said(alerts, work={"app": {"unfinished": unfinished}})


def test_lost_tasks_are_named_with_their_ids():
    assert found(lost=[{**LOST, "id": name} for name in "abcde"]) == [
        "the task `shop.charge` (a, b, c and 2 more) was lost on `one@web1`: its worker was killed, and it "
        "will not be delivered again"
    ]
    assert found(lost=[{**LOST, "comes_again": True}])[0].endswith("the broker will deliver it again")


@pytest.mark.parametrize("since", [{"starts": 1, "comes_again": True}, {"is_revoked": True}])
def test_a_task_that_began_again_or_was_revoked_is_no_finding(since):
    assert not found(lost=[LOST | since], running=[RUN])


def test_an_ignored_task_is_no_finding():
    assert not found({"ignore": ["shop.charge"]}, lost=[LOST], repeated=[{**RUN, "starts": 3}])


def test_a_repeating_task_is_named_until_it_has_rested():
    assert found(repeated=[{**RUN, "starts": 3}]) == [
        "the task `shop.charge` (7c1e) keeps being redelivered: it started at least 3 times, last on "
        "`one@web1`"
    ]
    assert not found(repeated=[{**RUN, "starts": 3, "time": NOW - 700}])


def test_a_lost_task_is_named_also_where_the_broker_gives_no_figures():
    evidence = look(work={"app": {"unfinished": {"lost": [LOST]}}}, broker=None).evidence
    assert not evidence.speaks_for(stack()) and task_lost(stack(), evidence)
