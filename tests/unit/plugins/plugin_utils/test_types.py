"""The types of the inventory, of an application and of the probe have the keys that the data has."""

from __future__ import annotations

import re

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.facts.preflight import (
    answer,
    host_facts,
    request,
)
from ansible_collections.rabbitry.stack.plugins.plugin_utils.inventory.apps import applications
from ansible_collections.rabbitry.stack.plugins.plugin_utils.inventory.variables import as_stack
from ansible_collections.rabbitry.stack.plugins.plugin_utils.schema import app_types, stack_types
from ansible_collections.rabbitry.stack.plugins.plugin_utils.schema.stack import APP

from tests.support.repository import python_files, text
from tests.unit.shared.stack.healthy_model import HEALTHY

MANAGED = host_facts.ARGUMENTS["managed"]["options"]


def keys(shape: type) -> set[str]:
    return set(shape.__annotations__)


@pytest.mark.parametrize(
    ("shape", "options", "added"),
    [
        (app_types.AppEntry, APP, {"broker_database", "project", "secret"}),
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


def test_get_reads_only_keys_that_may_be_absent():
    """mypy takes any key in `get`, also a misspelt one."""
    may_be_absent = {
        "app": {"project", "servers_only"},
        "stack": {"servers_only", "only_db", "lacks_first"},
        "worker": keys(stack_types.Worker),
        "program": keys(stack_types.Program),
        "seen": keys(answer.AppOnHost),
    }
    folders = [f"plugins/plugin_utils/{name}/" for name in ("inventory", "plan", "preflight")]
    stems = ("apps", "celery_programs", "celery_workers", "changes", "description", "fitting")
    paths = [*python_files(*folders), *(f"plugins/plugin_utils/stack/{stem}.py" for stem in stems)]
    reads = [(path, *found) for path in paths for found in re.findall(r'\b(\w+)\.get\("(\w+)"', text(path))]
    assert any(name == "app" for _, name, _ in reads)
    assert [(path, name, key) for path, name, key in reads if key not in may_be_absent.get(name, {key})] == []
