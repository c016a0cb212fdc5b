"""Runs checks/ with pytest in this process and turns each test's result into a check's result."""

from __future__ import annotations

import contextlib
import gc
import io
import json
import os
import sys
from collections.abc import Callable, Iterator, Sequence
from dataclasses import replace
from pathlib import Path

import pytest

from rabbitry.installation import for_this_installation
from rabbitry.servers.check_result import LEFT_OUT, CheckResult
from rabbitry.servers.reach import Reach
from rabbitry.stack.environment import Environment
from rabbitry.stack.model import Stack

TESTS = Path(__file__).with_name("checks")
# Seconds for all checks of the first application, and of each further one.
FIRST_APP, FURTHER_APP = 45.0, 25.0
# {a file of checks: their heading}; the other files are about the workers.
GROUPS = {"encryption": "TLS", "broker": "Broker", "redis": "Redis", "failover": "Redis"}
GROUPS |= {"flower": "Flower", "beat": "Beat"}


def smoke(
    environment: Environment,
    there: Reach,
    *,
    junit: str = "",
    only: Sequence[str] = (),
    tell: Callable[[CheckResult], None] = lambda _: None,
    leave_out: Callable[[str, str], None] = lambda _, __: None,
) -> list[CheckResult]:
    """Run every check on the servers that are `there`; each unreachable host is a failed check.

    `junit` is a file for a JUnit report. No more checks are tried when the time for all of them is over.
    `only` are parts of the names of the checks to try; empty means all of them.
    `tell` is called with each result at once, `leave_out` with the name of a check that is not to be tried,
    and the reason.
    If pytest itself fails, that is a failed check too.
    """
    overall = FIRST_APP + (len(there.stack.apps) - 1) * FURTHER_APP
    listener = _Listener(tell, leave_out)
    without = [f"-pno:{name}" for name in ("cacheprovider", "terminal", "logging", "faulthandler")]
    arguments = [
        *("-c", str(TESTS / "pytest.ini"), "-s", "--disable-plugin-autoload", *without),
        *("--state", str(environment.state), f"--overall={overall}"),
        *(f"--way={name}={host}:{port}" for name, (host, port) in there.addresses.items()),
        *_choices(there.stack),
        *([f"--junitxml={Path(junit).resolve()}"] if junit else []),
        *(["-k", " or ".join(only)] if only else []),
        str(TESTS),
    ]
    noise = io.StringIO()
    # Keep libraries from printing: with --json the output must be one document.
    with contextlib.redirect_stdout(noise), contextlib.redirect_stderr(noise), _without_pytest_options():
        code = pytest.main(arguments, plugins=[listener])
    if junit and (report := Path(junit)).is_file():
        report.write_text(for_this_installation(report.read_text(encoding="utf-8")), encoding="utf-8")
    _free_last_failure()
    if not (listener.results or listener.has_left_out) or code not in (
        pytest.ExitCode.OK,
        pytest.ExitCode.TESTS_FAILED,
    ):
        printed = [line for line in noise.getvalue().splitlines() if line.strip()]
        cause = f"pytest exited with {code}: {printed[-1] if printed else 'it collected no check'}"
        listener.add(CheckResult(name="smoke runs", passed=False, seconds=0.0, cause=cause))
    for host, fault in there.faults.items():
        name = f"every host can be reached: {host}"
        listener.add(CheckResult(name=name, passed=False, seconds=0.0, cause=fault.message, hint=fault.hint))
    return listener.results


def _choices(stack: Stack) -> list[str]:
    """Return the pytest options that tell the smoke tests which applications, absent hosts and broker node
    `stack` has, since they load stack.json themselves.
    """
    broker = stack.endpoints.amqp if len({broker.amqp.on for broker in stack.brokers}) > 1 else None
    apps = [f"--app={app.name}" for app in stack.apps]
    return [*apps, *(f"--away={name}" for name in stack.away), *([f"--broker={broker.on}"] if broker else [])]


@contextlib.contextmanager
def _without_pytest_options() -> Iterator[None]:
    """Hide PYTEST_ADDOPTS: the user's options may need plugins that are missing here."""
    options = os.environ.pop("PYTEST_ADDOPTS", None)
    try:
        yield
    finally:
        if options is not None:
            os.environ["PYTEST_ADDOPTS"] = options


def _free_last_failure() -> None:
    """Free the frames of the last failure, which pytest keeps: they have Celery results, which must be freed
    before the interpreter ends."""
    for name in ("last_type", "last_value", "last_traceback", "last_exc"):
        vars(sys).pop(name, None)
    gc.collect()


class _Listener:
    """A pytest plugin that turns reports into results."""

    def __init__(self, tell: Callable[[CheckResult], None], leave_out: Callable[[str, str], None]) -> None:
        self.tell = tell
        self.leave_out, self.has_left_out = leave_out, False
        self.streams = sys.stdout, sys.stderr
        self.results: list[CheckResult] = []
        self.docstrings: dict[str, str] = {}

    def add(self, result: CheckResult) -> None:
        result = replace(result, title=result.title or result.name[0].upper() + result.name[1:])
        self.results.append(result)
        out, err = self.streams
        with contextlib.redirect_stdout(out), contextlib.redirect_stderr(err):
            self.tell(result)

    def pytest_itemcollected(self, item: pytest.Function) -> None:
        self.docstrings[item.nodeid] = item.function.__doc__ or ""

    def pytest_collection_finish(self) -> None:
        """pytest collects garbage several times at its end: spare it the objects of all imports."""
        gc.freeze()

    def pytest_collectreport(self, report: pytest.CollectReport) -> None:
        if report.failed:
            cause = report.longreprtext.strip().splitlines()[-1]
            self.add(CheckResult(name=f"{report.nodeid} loads", passed=False, seconds=0.0, cause=cause))

    def pytest_runtest_logreport(self, report: pytest.TestReport) -> None:
        if report.when != "call" and report.passed:
            return
        if report.skipped:
            # A test is skipped when the stack does not have its service, such as beat or Flower.
            reason = str(report.longrepr[-1] if isinstance(report.longrepr, tuple) else "")
            if LEFT_OUT in reason:
                self.has_left_out = True
                self.leave_out(name_of(report.nodeid), reason.partition(f"{LEFT_OUT}: ")[2])
            return
        properties = dict(report.user_properties)
        cause = "" if report.passed else str(properties.get("cause", "")) or _first_line(report)
        title = title_of(report.nodeid, self.docstrings[report.nodeid])
        self.add(
            CheckResult(
                name=name_of(report.nodeid),
                title=f"{title}: {properties['example']}" if "example" in properties else title,
                group=GROUPS.get(Path(report.fspath).stem.removeprefix("test_"), "Workers"),
                passed=report.passed,
                seconds=report.duration,
                tried=bool(properties.get("tried", True)),
                cause=cause,
                service=str(properties.get("service", "")),
                hint=str(properties.get("hint", "")),
                remark=str(properties.get("remark", "")),
            )
        )


def _first_line(report: pytest.TestReport) -> str:
    crash = getattr(report.longrepr, "reprcrash", None)
    text = crash.message if crash else report.longreprtext
    return str(text).strip().splitlines()[0] if str(text).strip() else "unknown"


def title_of(nodeid: str, docstring: str) -> str:
    """The first line of a test's docstring, with the test's parameter; empty without a docstring."""
    sentence = docstring.partition("\n")[0].removesuffix(".")
    parameter = nodeid.partition("[")[2].removesuffix("]")
    return f"{sentence}: {parameter}" if sentence and parameter else sentence


def name_of(nodeid: str) -> str:
    """A test's name in `--json`: `…::test_a_worker_takes_tasks[x]` → `a worker takes tasks: x`."""
    name = nodeid.rpartition("::")[2]
    name, _, parameter = name.partition("[")
    words = name.removeprefix("test_").replace("_", " ")
    return f"{words}: {parameter.removesuffix(']')}" if parameter else words


def as_json(results: list[CheckResult], env: str, seconds: float) -> str:
    """The results of all checks as JSON: {"schema", "env", "kept": bool, "seconds", "promises": [...]}."""
    document = {
        "schema": 1,
        "env": env,
        "kept": all(result.passed for result in results),
        "seconds": round(seconds, 3),
        "promises": [result.as_dict() for result in results],
    }
    return json.dumps(document, indent=2)
