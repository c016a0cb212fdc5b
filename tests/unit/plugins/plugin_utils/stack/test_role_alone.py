"""What a role in a user's own play decides from the facts of its host."""

from __future__ import annotations

import json

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.releases.installed import application
from ansible_collections.rabbitry.stack.plugins.plugin_utils.stack.role_alone import (
    celery_app_defaults,
    celery_fitted_workers,
)

ONE = [{"name": "default"}]


def installed(*queues, **own):
    report = {"celery": "5.7.0", "settings": own, "own": list(own), "queues": {name: {} for name in queues}}
    return {"": {"defaults": "celery", "report": report, "queues": report["queues"]}}


@pytest.mark.parametrize(
    ("given", "found", "has_settings", "defaults"),
    [
        ({}, {}, False, "celery"),
        ({}, {"other": {"defaults": "stack"}}, False, "celery"),
        ({"acknowledge": "late"}, {"": {"defaults": "stack"}}, False, "stack"),
        ({}, {"": {"defaults": "celery"}}, True, "stack"),
        ({"defaults": "celery"}, {"": {"defaults": "stack"}}, True, "celery"),
    ],
)
def test_an_application_keeps_its_defaults_unless_the_play_asks(given, found, has_settings, defaults):
    decided = celery_app_defaults(given, found, has_settings=has_settings)
    assert decided["defaults"] == defaults and given.items() <= decided.items()


@pytest.mark.parametrize("found", [None, {"": {**installed("celery")[""], "defaults": "stack"}}])
def test_with_the_stacks_defaults_a_worker_is_as_released(found):
    workers = [{"name": "default", "queues": ["default"]}]
    assert celery_fitted_workers(ONE, found) == {"workers": workers, "longest_task": 300, "time_limit": 300}


def test_the_application_decides_queues_pool_and_limits():
    found = installed("celery", "mails", "images", task_time_limit=900, worker_pool="threads")
    fitted = celery_fitted_workers([*ONE, {"name": "images", "queues": ["images"], "also": ["x"]}], found)
    assert fitted["workers"] == [
        {"name": "default", "queues": ["celery", "mails"], "pool": "threads"},
        {"name": "images", "queues": ["images"], "pool": "threads", "also": ["x"]},
    ]
    assert (fitted["longest_task"], fitted["time_limit"]) == (900, 0)


def test_a_play_for_an_earlier_release_gets_its_limit_and_plain_tasks():
    fitted = celery_fitted_workers(
        [{"name": "a", "queues": ["default"]}], installed("celery"), longest_task=60
    )
    assert (fitted["workers"][0]["queues"], fitted["time_limit"]) == (["default", "celery"], 60)


def test_the_host_tells_the_module_of_a_release_and_of_existing_code(tmp_path):
    variables = {"PYTHONPATH": f"{tmp_path}/lib", "RABBITRY_DEFAULTS": "celery"}
    report = {"queues": {"mails": {}}}
    (tmp_path / "existing.json").write_text(json.dumps({"module": "old", "report": report}))
    assert application(variables) == {"defaults": "celery", "module": "old", "report": report, **report}
    (tmp_path / "releases/a").mkdir(parents=True)
    (tmp_path / "current").symlink_to("releases/a")
    note = {"tried": [["v", "first", "celery", ""], ["v", "shop", "celery", ""]], "report": {}}
    (tmp_path / "releases/a/.rabbitry.json").write_text(json.dumps(note))
    assert application(variables) == {"defaults": "celery", "module": "shop", "report": {}, "queues": {}}
