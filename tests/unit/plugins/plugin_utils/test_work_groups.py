"""A host is in the group of a play only if that play has work there."""

from __future__ import annotations

import pytest
from ansible_collections.rabbitry.stack.plugins.plugin_utils.work_groups import (
    known_groups,
    work_groups,
)

from tests.unit.shared.preflight.host_work import APP, BUSY, HOST, OF_APP, PLAN

WITH_PACKAGES = {"apps": [APP | {"packages": ["libpq5"]}]}
WITHOUT_EVENTS = {"by_app": {"app": OF_APP, "shop": OF_APP | {"flower": {"task_events": False}}}}


@pytest.mark.parametrize(
    ("host", "plan", "groups"),
    [
        ({"roles": ["celery_worker"]}, {}, "stale starting celery_worker"),
        ({"roles": ["celery_app"]}, {}, "stale starting celery_app"),
        ({"roles": ["celery_app"], "sealed": {}}, {}, "stale starting celery_app packages"),
        ({"roles": ["celery_app"]}, WITH_PACKAGES, "stale starting celery_app packages"),
        ({"roles": ["celery_app", "redis"]}, {}, "stale starting celery_app redis packages python"),
        ({"roles": ["celery_app", "redis"]}, WITH_PACKAGES, "stale starting celery_app redis packages"),
        ({"roles": ["rabbitmq"], "hop": "3.13 -> 4.0"}, {}, "stale starting rabbitmq unsteady packages"),
        ({"roles": ["flower"]}, {}, "stale starting flower"),
        ({"roles": ["flower"]}, WITHOUT_EVENTS, "stale starting flower without_events"),
        ({"roles": ["celery_worker"]}, WITHOUT_EVENTS, "stale starting celery_worker"),
        ({"member": True}, {}, "stale starting member"),
        (
            {"departed": ["flower"]},
            BUSY,
            "stale starting departing managing declaring commands watching backup",
        ),
        ({"stale": False, "departed": ["flower"]}, BUSY, "settled managing backup"),
        ({"supervisor": "compose", "departed": ["flower"]}, BUSY, "contained managing backup"),
        ({"roles": ["rabbitmq"], "only_objects": True}, {"groups": ["brokers"]}, "stale broker objects"),
        ({"only_objects": True}, BUSY, "stale managing declaring backup"),
    ],
)
def test_the_groups_follow_the_work(host, plan, groups: str) -> None:
    found = work_groups(HOST | host, PLAN | plan, ["workers"], watch=False)
    assert set(found) == {f"rabbitry_{name}" for name in groups.split()}


@pytest.mark.parametrize(
    ("pattern", "known"),
    [
        ("a:b:&a:!b", "a:b:&a:!b"),
        ("a:x:!y", "a"),
        ("a:&x", "!all"),
        ("x:!a", "!all"),
        ("x:&a", "!all"),
        ("x", "!all"),
    ],
)
def test_a_pattern_loses_the_groups_that_do_not_exist(pattern: str, known: str) -> None:
    assert known_groups(pattern, ["a", "b"]) == known
