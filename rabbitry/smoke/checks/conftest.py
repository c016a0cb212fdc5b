"""Fixtures and hooks of all checks: the stack, clients, tasks, deadlines and errors of one sentence."""

from __future__ import annotations

import contextlib
import functools
import json
import time
from collections.abc import Generator, Iterator, Sequence
from dataclasses import replace
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.checks.finding import shown_name
from ansible_collections.rabbitry.stack.plugins.module_utils.stack.model_settings import SmokeTask
from redis import RedisError

from rabbitry.connections import connect
from rabbitry.connections.connection import Connection
from rabbitry.servers.check_result import LEFT_OUT, Alarm, Broken, NotTried, Unreachable
from rabbitry.servers.clients import Clients
from rabbitry.servers.failure_cause import explain
from rabbitry.servers.http import Refused
from rabbitry.servers.wait import Deadline, DeadlinePassed, within
from rabbitry.smoke.busy import Busy
from rabbitry.smoke.probe_tasks import ProbeTasks
from rabbitry.smoke.sent_tasks import SmokeTasks
from rabbitry.stack.environment import Environment
from rabbitry.stack.model import Stack

DEADLINE = 6.0
# Causes come before effects. Beat's check needs a whole interval, which passes during the others.
# So does the countdown of the backlog. Each entry is a check, or else a file for its remaining checks.
ORDER = (
    "test_encryption",
    "test_broker",
    "test_redis",
    "test_failover",
    "test_a_worker_takes_tasks",
    "test_backlog",
    "test_tasks",
    "test_application",
    "test_flower",
    "test_beat",
)
# FAULTS: {a need of promises, such as `amqp`: why it does not work}. OVERALL: the deadline of the whole run.
# SLACK: {application: additional seconds for slow workers}.
FAULTS = pytest.StashKey[dict[str, Broken]]()
OVERALL = pytest.StashKey[Deadline]()
SLACK = pytest.StashKey[dict[str, float]]()
# What checks need of RabbitMQ; without RabbitMQ those checks are left out.
RABBITMQ = ("amqp", "management")
# HTTP statuses of an API that refuses the account.
REFUSED = (401, 403)


def pytest_addoption(parser: pytest.Parser) -> None:
    """Add the options for the stack's state, its addresses and the deadline of the whole run."""
    parser.addoption("--state", default=".state/local", help="directory of stack.json and secrets.json")
    parser.addoption("--way", action="append", default=[], help="NAME=HOST:PORT, the address of an endpoint")
    parser.addoption("--away", action="append", default=[], help="a host whose services are not tried")
    parser.addoption("--app", action="append", default=[], help="an application to check; by default all")
    parser.addoption("--broker", default="", help="the host whose broker the clients use")
    parser.addoption("--overall", default=60.0, type=float, help="seconds after which nothing more is tried")


def pytest_configure(config: pytest.Config) -> None:
    """Start the deadline of the whole run."""
    config.addinivalue_line(
        "markers",
        "smoke_check(deadline, needs, shared, own): seconds; required servers; whether all applications "
        "share it; the service that it examines, if the check is left out for a managed one",
    )
    config.stash[FAULTS] = {}
    config.stash[SLACK] = {}
    config.stash[OVERALL] = Deadline(config.getoption("overall"))


def pytest_collection_modifyitems(items: list[pytest.Item]) -> None:
    """Sort the checks so that causes are found before their effects."""

    def place(item: pytest.Item) -> int:
        check = item.name.partition("[")[0]
        return ORDER.index(check if check in ORDER else Path(item.path).stem)

    items.sort(key=place)


def pytest_generate_tests(metafunc: pytest.Metafunc) -> None:
    """Repeat checks for each application, worker and queue, except those that all applications share."""
    stack = _stack(metafunc.config)
    marker = metafunc.definition.get_closest_marker("smoke_check")
    if "consumption" in metafunc.fixturenames:
        triples = [
            (one, worker, queue)
            for one in stack.per_app()
            for worker in one.app.workers
            for queue in worker.queues
        ]
        names = [f"{worker.service} from queue {queue} on {worker.host}" for _, worker, queue in triples]
        values = [(one, (worker, queue)) for one, worker, queue in triples]
        metafunc.parametrize(("stack", "consumption"), values, ids=names)
    elif "own_task" in metafunc.fixturenames:
        metafunc.parametrize(
            ("stack", "own_task"),
            [
                pytest.param(one, task, id=task.name)
                for one in stack.per_app()
                for task in one.app.smoke_tasks
            ],
        )
    elif len(stack.apps) > 1 and not (marker and marker.kwargs.get("shared")):
        each = [one for one in stack.per_app() if _has(one, metafunc.fixturenames)]
        metafunc.parametrize("stack", each, ids=[one.app.name for one in each])


def _has(stack: Stack, fixtures: Sequence[str]) -> bool:
    """Whether the application has the service that a check is about."""
    return bool(stack.app.flower) or "_needs_flower" not in fixtures


@pytest.hookimpl(wrapper=True)
def pytest_pyfunc_call(pyfuncitem: pytest.Function) -> Generator[None, object, object]:
    """Run a check with its deadline; turn every exception into Broken, with the cause in one sentence."""
    call = pyfuncitem.obj
    pyfuncitem.obj = lambda **arguments: _guarded(pyfuncitem, lambda: call(**arguments))
    try:
        return (yield)
    finally:
        pyfuncitem.obj = call


def _guarded(item: pytest.Function, call: Any) -> None:
    config = item.config
    marker = item.get_closest_marker("smoke_check")
    settings = marker.kwargs if marker else {}
    overall = config.stash[OVERALL]
    if overall.passed:
        raise NotTried(f"the whole run's deadline of {overall.seconds:.0f} s has passed")
    stack = item.funcargs.get("stack")
    name = stack.app.name if isinstance(stack, Stack) else ""
    known = _stack(config).endpoints_by_name()
    if missing := [one for one in settings.get("needs", ()) if one in RABBITMQ and one not in known]:
        pytest.skip(f"the stack has no {missing[0]}")
    if (service := settings.get("own")) in _stack(config).managed:
        pytest.skip(f"{LEFT_OUT}: {service} is managed")
    for need in settings.get("needs", ()):
        if fault := config.stash[FAULTS].get(f"flower/{name}" if need == "flower" else need):
            raise NotTried(fault.cause, service=fault.service, hint=fault.hint)
    # Some checks wait for tasks twice.
    slack = 2 * config.stash[SLACK].get(name, 0.0)
    if isinstance(own := item.funcargs.get("own_task"), SmokeTask):
        slack += own.timeout
        overall.extend(own.timeout)
    seconds = min(settings.get("deadline", DEADLINE) + slack, overall.left)
    try:
        within(seconds, call, "the check")
    except (Broken, pytest.fail.Exception, pytest.skip.Exception):
        raise
    except Busy as busy:
        pytest.skip(f"{LEFT_OUT}: {busy}")
    except Refused as error:
        if _stack(config).managed and error.status in REFUSED:
            pytest.skip(f"{LEFT_OUT}: {error}")
        raise explain(error, _stack(config)) from error
    except DeadlinePassed:
        raise Broken(f"there was no answer within {seconds:.0f} s") from None
    except AssertionError as error:
        raise Broken(str(error).splitlines()[0] if str(error) else "the check failed") from error
    except Exception as error:
        raise explain(error, _stack(config)) from error


@pytest.hookimpl(wrapper=True)
def pytest_runtest_makereport(
    item: pytest.Item, call: pytest.CallInfo[None]
) -> Generator[None, pytest.TestReport, pytest.TestReport]:
    """Add the cause, the service and the hint to the report, and store faults that affect other checks."""
    report = yield
    if call.excinfo is not None and isinstance(call.excinfo.value, Broken):
        broken = call.excinfo.value
        _remember(item.config, broken)
        report.user_properties += [
            ("cause", broken.cause),
            ("service", broken.service),
            ("hint", broken.hint),
            ("tried", not isinstance(broken, NotTried)),
        ]
    return report


def _remember(config: pytest.Config, broken: Broken) -> None:
    """Store a fault under the needs of other checks, so that these are not tried in vain."""
    faults = config.stash[FAULTS]
    if isinstance(broken, Alarm):
        faults.setdefault("publishing", broken)
    if isinstance(broken, Unreachable):
        stack = _stack(config)
        for name, endpoint in [*stack.endpoints_by_name().items(), ("broker", stack.broker_endpoint)]:
            if stack.where(endpoint) == broken.address:
                faults.setdefault(name, broken)


@functools.cache
def _stack(config: pytest.Config) -> Stack:
    stack = Stack.load(Path(config.getoption("state")) / "stack.json").without(config.getoption("away"))
    if names := config.getoption("app"):
        stack = replace(stack, apps=tuple(app for app in stack.apps if app.name in names))
    # The checks are about workers and queues, which a project with only the servers lacks.
    stack = replace(stack, apps=tuple(app for app in stack.apps if not app.servers_only) or stack.apps)
    return stack.through(host) if (host := config.getoption("broker")) else stack


@pytest.fixture
def stack(request: pytest.FixtureRequest) -> Stack:
    """The model of the running stack, with one application."""
    return _stack(request.config).per_app()[0]


@pytest.fixture(scope="session")
def tasks_by_app(request: pytest.FixtureRequest) -> Iterator[dict[str, SmokeTasks]]:
    """{application: its tasks}, which also have its clients; created once for all checks.

    If all checks pass, no task and no result is left afterwards.
    """
    secrets = json.loads((Path(request.config.getoption("state")) / "secrets.json").read_text())
    pairs = [way.partition("=")[::2] for way in request.config.getoption("way")]
    places = {name: address.rpartition(":")[::2] for name, address in pairs}
    addresses = {name: (host, int(port)) for name, (host, port) in places.items()}
    by_app = {
        one.app.name: SmokeTasks(ProbeTasks(Clients(one, secrets, addresses)), one)
        for one in _stack(request.config).per_app()
    }
    yield by_app
    for tasks in () if request.session.testsfailed else by_app.values():
        # Every check has passed, and what stays expires by itself.
        with contextlib.suppress(Broken, DeadlinePassed, RedisError):
            within(request.config.stash[OVERALL].seconds, tasks.finish)


@pytest.fixture
def clients(stack: Stack, tasks_by_app: dict[str, SmokeTasks]) -> Clients:
    """Clients for the application's servers, with short timeouts."""
    return tasks_by_app[stack.app.name].probe_tasks.clients


@pytest.fixture(scope="session")
def environment(request: pytest.FixtureRequest) -> Environment:
    """The environment of the stack's state, without an inventory."""
    state = Path(request.config.getoption("state")).absolute()
    return Environment(state.name, state, state.parent.parent)


@pytest.fixture(scope="session")
def connections(request: pytest.FixtureRequest, environment: Environment) -> list[Connection]:
    """The connections to the stack's hosts. Checks only `peek`, which needs no inventory or password."""
    stack = _stack(request.config)
    return connect.to_all(environment, stack, [host for host in stack.hosts if host.name not in stack.away])


@pytest.fixture
def probe_tasks(smoke_tasks: SmokeTasks) -> ProbeTasks:
    """Sends probe tasks and waits for their results."""
    return smoke_tasks.probe_tasks


@pytest.fixture
def smoke_tasks(
    request: pytest.FixtureRequest, stack: Stack, tasks_by_app: dict[str, SmokeTasks]
) -> SmokeTasks:
    """The tasks for all checks, which are sent at once, so that slow ones run at the same time.

    The speed of the workers is measured first. With slow workers the checks have more time.
    """
    tasks, known = tasks_by_app[stack.app.name], request.config.stash[SLACK]
    if not tasks.queues:
        pytest.skip(f"{LEFT_OUT}: `{shown_name(stack.app)}` has no worker")
    if stack.app.name not in known:
        started = time.monotonic()
        tasks.measure()
        known[stack.app.name] = tasks.slack
        # Once for the tasks of `send`, once for beat's tick and twice for the backlog.
        request.config.stash[OVERALL].extend(time.monotonic() - started + 4 * tasks.slack)
        request.node.user_properties.append(("remark", tasks.remark))
    return tasks
