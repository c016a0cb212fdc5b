"""A stack is called stopped only if all of it was told to stop."""

from __future__ import annotations

from dataclasses import replace

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.checks.finding import Finding

from rabbitry.stack.model import COMPOSE, Stack
from rabbitry.status import stopped
from tests.unit.shared.evidence.quick import JUDGE, WORKER, quick
from tests.unit.shared.evidence.typed import status_evidence
from tests.unit.shared.stack.stack_document import document

STACK = Stack.from_data(document())
NAMES = [service.name for service in STACK.hosts[0].services]
DOWN = {name: {"state": "stopped", "enabled": False} for name in NAMES}
FAILED = {"state": "failed", "enabled": True}


def seen(services):
    return [status_evidence(quick(services=services))]


@pytest.mark.parametrize(
    "services",
    [
        pytest.param(DOWN, id="after down"),
        pytest.param(
            {name: {"state": "stopped", "enabled": True} for name in NAMES}, id="a boot without init"
        ),
        pytest.param({**DOWN, WORKER: {**FAILED, "enabled": False}}, id="down has killed a worker"),
    ],
)
def test_it_is_stopped(services):
    assert stopped.subject(STACK, seen(services)) == "the stack"


@pytest.mark.parametrize(
    "state", ["running", "starting", "stopping", "crashing", "failed", "missing", "resting"]
)
def test_one_other_state_is_enough_to_say_more(state):
    assert stopped.subject(STACK, seen({**DOWN, WORKER: {"state": state, "enabled": True}})) == ""


def test_a_container_may_end_with_any_status():
    stack = replace(STACK, runs_on=COMPOSE)
    assert stopped.subject(stack, seen({**DOWN, WORKER: FAILED})) == "the stack"


def test_a_host_without_an_answer_may_run():
    stack = replace(STACK, hosts=(*STACK.hosts, replace(STACK.hosts[0], name="other")))
    assert stopped.subject(stack, seen(DOWN)) == ""


def test_a_stack_without_services_is_not_stopped():
    assert stopped.subject(replace(STACK, hosts=(replace(STACK.hosts[0], services=()),)), seen(DOWN)) == ""


def test_a_project_is_stopped_beside_others_whose_servers_work():
    own, others = (
        {name: DOWN[name] for name in NAMES if STACK.app_of(name)},
        [replace(STACK.app, name="blog")],
    )
    assert stopped.subject(STACK, seen(own), others) == f"`{STACK.app.module}`"
    assert stopped.subject(STACK, seen(own)) == ""
    assert stopped.subject(STACK, seen({**own, "redis-server": FAILED}), others) == ""
    assert stopped.subject(STACK, seen({WORKER: DOWN[WORKER]}), others) == ""


def test_doctor_keeps_what_would_stop_the_next_start():
    taken = Finding("port 5672 is taken by `nc`", service="rabbitmq-server", host="localhost")
    stops = JUDGE.findings(seen(DOWN))
    assert stops and stopped.other_findings([*stops, taken], seen(DOWN)) == [taken]
