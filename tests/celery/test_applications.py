"""An application does on the stack what it does under plain Celery, but for what the stack declares.

Only the applications of the selected tests are set up: `-k 5.6-redis` runs one version on one broker, and
`-k "5.7-rabbitmq and canvas"` one application.
"""

from __future__ import annotations

import dataclasses
import json
from collections.abc import Callable

import pytest

from tests.celery import catalog, comparison
from tests.celery.catalog import INSIDE, Application, Stack
from tests.celery.places import Observed
from tests.celery.runs import Runs, run_twice

pytestmark = pytest.mark.hosts

# What `./inv test` runs without `--suite celery`.
QUICK_STACK, QUICK = "5.7-rabbitmq-1", ("tutorial", "routing", "periodic")
# The names of the tasks by which the stack proves itself begin so.
OURS = "rabbitry."


def case(stack: Stack, app: Application, *more: str):
    """The parameters of a test. Tests whose ids begin with the same stack stay in one process."""
    reason = stack.why_not(app.scenarios[more[0]]) if more else ""
    marks = [] if str(stack) == QUICK_STACK and app.name in QUICK else [pytest.mark.long]
    marks += [pytest.mark.skip(reason=f"not even under plain Celery: {reason}")] if reason else []
    return pytest.param(stack, app, *more, id=":".join([str(stack), app.name, *more]), marks=marks)


PLACED = [(stack, app) for stack in catalog.stacks() for app in stack.applications]
each_application = pytest.mark.parametrize(("stack", "app"), [case(*placed) for placed in PLACED])
each_scenario = pytest.mark.parametrize(
    ("stack", "app", "scenario", "sender"),
    [
        case(stack, app, name, sender)
        for stack, app in PLACED
        for name in app.scenarios
        for sender in app.senders
    ],
)


@pytest.fixture(scope="module")
def runs(request: pytest.FixtureRequest) -> Callable[[Stack], Runs]:
    """Gives both runs of a stack, which the first test that asks for them waits for."""
    selected = [item.callspec.params for item in request.session.items if item.path == request.path]
    smoked = {
        item.callspec.params["stack"]
        for item in request.session.items
        if getattr(item, "function", None) is test_smoke_passes_and_leaves_nothing
    }
    done: dict[Stack, Runs | Exception] = {}

    def of(stack: Stack) -> Runs:
        if stack not in done:
            wanted = {one["app"].name for one in selected if one["stack"] == stack and "app" in one}
            chosen = tuple(app for app in stack.applications if app.name in wanted) or stack.applications
            try:
                done[stack] = run_twice(
                    dataclasses.replace(stack, applications=chosen), with_smoke=stack in smoked
                )
            except Exception as error:
                done[stack] = error
        if isinstance(found := done[stack], Exception):
            raise found
        return found

    return of


def both(runs: Runs, app: Application, sender: str = INSIDE) -> tuple[Observed, Observed]:
    plain, on_stack = runs.plain[app.name], runs.stack.observed[app.name][sender]
    assert "failed" not in plain, f"it did not run under plain Celery:\n{plain['failed']}"
    assert "failed" not in on_stack, f"it did not run on the stack:\n{on_stack['failed']}"
    return plain, on_stack


@pytest.mark.parametrize(
    "stack",
    [
        pytest.param(stack, id=f"{stack}:all", marks=[] if str(stack) == QUICK_STACK else [pytest.mark.long])
        for stack in catalog.stacks()
    ],
)
def test_up_succeeds(runs, stack):
    up, topology = runs(stack).stack.up, runs(stack).stack.topology
    assert up.rc == 0, str(up)
    if stack.broker == "rabbitmq":
        # Only a running worker knows a bootstep's queue and its own direct queue. Pruning must keep those.
        (host,) = json.loads(topology.out)
        assert [one for one in host["plan"] if one["action"] != "keep"] == [], str(topology)
        undeclared = {one["what"].partition(" on vhost `")[2].partition("`")[0] for one in host["plan"]}
        assert undeclared <= {"steps", "workers"}, str(topology)


@pytest.mark.long
@pytest.mark.parametrize("stack", list(catalog.stacks()), ids="{}:all".format)
def test_smoke_passes_and_leaves_nothing(runs, stack):
    smoke, status = (json.loads(said.out) for said in runs(stack).checks)
    assert not (failed := [one for one in smoke["promises"] if not one["kept"]]), json.dumps(failed)
    assert status["faults"] == []
    assert not any(status["broker"].get("delayed", {}).values())


@each_scenario
def test_the_same_happens(runs, stack, app, scenario, sender):
    plain, on_stack = both(runs(stack), app, sender)
    expected, found = plain["scenarios"][scenario], on_stack["scenarios"][scenario]
    assert "failed" not in expected, f"under plain Celery: {expected['failed']}\n{plain['log']}"
    assert expected["ran"] or expected["returned"], "under plain Celery nothing happened"
    assert "failed" not in found, f"on the stack: {found['failed']}\n{on_stack['log']}"
    assert found == expected, on_stack["log"]


@each_application
def test_settings_differ_only_as_declared(runs, stack, app):
    plain, on_stack = (run["processes"] for run in both(runs(stack), app))
    assert set(plain) == set(on_stack) == {"sender", *app.workers, *["beat"] * app.beat}
    faults = comparison.undeclared(plain, on_stack, runs(stack).stack.declared.get(app.name, []))
    assert not faults, "\n".join(faults)


@each_application
def test_no_change_is_declared_that_is_not_made(runs, stack, app):
    plain, on_stack = (run["processes"] for run in both(runs(stack), app))
    assert comparison.untrue(plain, on_stack, runs(stack).stack.declared[app.name]) == []


@each_application
def test_workers_know_the_same_tasks(runs, stack, app):
    plain, on_stack = both(runs(stack), app)
    assert any(one["ran"] for one in plain["scenarios"].values()), "under plain Celery no task ran"
    for worker in app.workers:
        known = on_stack["processes"][worker]["tasks"]
        assert [name for name in known if not name.startswith(OURS)] == plain["processes"][worker]["tasks"]
