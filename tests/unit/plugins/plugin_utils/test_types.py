"""The types of the inventory, of an application and of the probe have the keys that the data has."""

from __future__ import annotations

import re
from typing import get_type_hints

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.probe import answer, host_facts, request
from ansible_collections.rabbitry.stack.plugins.plugin_utils.inventory.apps import applications
from ansible_collections.rabbitry.stack.plugins.plugin_utils.inventory.variables import as_stack
from ansible_collections.rabbitry.stack.plugins.plugin_utils.schema import app_types, application, stack_types
from ansible_collections.rabbitry.stack.plugins.plugin_utils.schema.app_keys import APP_KEYS
from ansible_collections.rabbitry.stack.plugins.plugin_utils.schema.stack import APP, BACKUP, STACK

from tests.support.repository import python_files, text
from tests.unit.healthy import DEFAULTS, HEALTHY

MANAGED = host_facts.ARGUMENTS["managed"]["options"]
SMOKE_TASK = application.RELEASE["stack_app_smoke_tasks"].elements.options


def keys(shape: type) -> set[str]:
    return set(get_type_hints(shape))


@pytest.mark.parametrize(
    ("shape", "options", "added"),
    [
        (stack_types.StackVariables, STACK, {"servers_only"}),
        (stack_types.Backup, BACKUP, set()),
        (app_types.AppEntry, APP, {"broker_database", "project", "secret"}),
        (app_types.Worker, application.WORKER, {"also", "keeps_heartbeat"}),
        (app_types.Program, application.PROGRAM, set()),
        (app_types.SmokeTaskEntry, SMOKE_TASK, set()),
        (request.ProbeRequest, host_facts.ARGUMENTS, set()),
        (request.ManagedRabbitmq, MANAGED["rabbitmq"]["options"], set()),
        (request.ManagedRedis, MANAGED["redis"]["options"], set()),
        (request.FormerBrokers, host_facts.ARGUMENTS["brokers"]["options"], set()),
    ],
)
def test_a_type_has_the_keys_of_its_schema(shape, options, added):
    assert keys(shape) == set(options) | added


@pytest.mark.parametrize("entries", [[], [{"name": "shop"}]])
def test_an_application_has_the_keys_of_its_type(entries):
    (app,) = applications(as_stack({**HEALTHY, "stack_apps": entries}))
    assert set(app) == keys(app_types.App) - {"project", "servers_only"}


def test_an_entry_has_the_defaults_of_the_only_application():
    stated = [key for key in APP_KEYS.values() if key.default is not None and key.variable in DEFAULTS]
    assert stated
    assert [key.variable for key in stated if key.default != DEFAULTS[key.variable]] == []


def test_get_reads_only_keys_that_may_be_absent():
    """mypy takes any key in `get`, also a misspelt one."""
    may_be_absent = {
        "app": {"project", "servers_only"},
        "stack": {"servers_only"},
        "worker": keys(app_types.Worker),
        "program": keys(app_types.Program),
        "seen": keys(answer.AppOnHost),
    }
    folders = [f"plugins/plugin_utils/{name}/" for name in ("inventory", "plan", "preflight")]
    stems = ("apps", "celery_programs", "celery_workers", "changes", "description", "fitting")
    paths = [*python_files(*folders), *(f"plugins/plugin_utils/stack/{stem}.py" for stem in stems)]
    reads = [(path, *found) for path in paths for found in re.findall(r'\b(\w+)\.get\("(\w+)"', text(path))]
    assert any(name == "app" for _, name, _ in reads)
    assert [(path, name, key) for path, name, key in reads if key not in may_be_absent.get(name, {key})] == []
