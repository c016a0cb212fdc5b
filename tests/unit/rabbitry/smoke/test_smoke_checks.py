"""A stack that is not there: every check fails or is not tried, with its cause, in seconds."""

from __future__ import annotations

import json
import socket
import xml.etree.ElementTree
from collections.abc import Iterator
from pathlib import Path

import pytest

from rabbitry.servers import clients
from rabbitry.servers.check_result import Broken, CheckResult
from rabbitry.servers.clients import Clients
from rabbitry.servers.reach import Reach
from rabbitry.smoke.proof import prove_queues
from rabbitry.smoke.smoke_checks import as_json, name_of, smoke, title_of
from rabbitry.stack.environment import Environment
from rabbitry.stack.model import Stack
from tests.unit.shared.stack.stack_document import SECRETS, document, stack

pytestmark = pytest.mark.ci

TIMEOUT = 0.2
NEEDS_NO_SERVER = {"no other beat of the application runs"}


@pytest.fixture
def port() -> Iterator[int]:
    """A port of this machine that accepts connections and never says a word."""
    with socket.create_server(("127.0.0.1", 0), backlog=64) as server:
        yield server.getsockname()[1]


@pytest.fixture
def closed() -> int:
    """A port of this machine that nobody listens on."""
    with socket.create_server(("127.0.0.1", 0)) as server:
        return int(server.getsockname()[1])


@pytest.fixture(autouse=True)
def _options_of_others(monkeypatch: pytest.MonkeyPatch) -> None:
    """What somebody wants of his own tests, which smoke does not know."""
    monkeypatch.setenv("PYTEST_ADDOPTS", "--no-such-option")


def _stack_at(root: Path, port: int) -> tuple[Environment, Reach]:
    environment = Environment("local", root / "inventory" / "local.yml", root)
    environment.state.mkdir(parents=True)
    environment.stack.write_text(json.dumps(document(port, port, port, port)))
    environment.secrets.write_text(json.dumps(SECRETS))
    return environment, Reach(Stack.load(environment.stack), {}, {})


def test_a_stack_that_is_down_is_named_at_once(tmp_path: Path, closed: int) -> None:
    told: list[CheckResult] = []
    results = smoke(*_stack_at(tmp_path, closed), junit=str(tmp_path / "junit.xml"), tell=told.append)
    assert results == told
    assert len(results) >= 19
    titles = {result.name: result.title for result in results}
    assert titles["beat ticks in time and is the only one"] == "Beat ticks in time, and is the only one"
    assert {result.name for result in results if result.passed} <= NEEDS_NO_SERVER
    assert results[0].cause == f"rabbitmq-server refuses connections at 127.0.0.1:{closed}"
    assert results[0].hint == "./inv logs rabbitmq-server"
    assert all(result.cause for result in results if not result.passed)
    suite = xml.etree.ElementTree.parse(tmp_path / "junit.xml").getroot().find("testsuite")
    assert suite is not None
    assert int(suite.attrib["failures"]) == sum(not result.passed for result in results)


def test_a_stack_that_hangs_is_named_within_the_deadline(
    tmp_path: Path, port: int, monkeypatch: pytest.MonkeyPatch
) -> None:
    for name in ("CONNECT_TIMEOUT", "ANSWER_TIMEOUT"):
        monkeypatch.setattr(clients, name, TIMEOUT)
    results = smoke(*_stack_at(tmp_path, port))
    assert {result.name for result in results if result.passed} <= NEEDS_NO_SERVER
    assert f"rabbitmq-server does not answer at 127.0.0.1:{port}" in {result.cause for result in results}
    assert [result for result in results if not result.tried]


def test_the_verdict_for_machines() -> None:
    passed = CheckResult(name="a", passed=True, seconds=0.12345)
    broken = CheckResult(name="b", passed=False, seconds=1, cause="c", service="d", hint="e")
    verdict = json.loads(as_json([passed, broken], "local", 2.0))
    assert verdict["kept"] is False
    assert verdict["promises"][0]["seconds"] == 0.123
    assert not {"group", "title"} & verdict["promises"][1].keys()


def test_the_name_for_machines_is_that_of_the_test() -> None:
    assert name_of("x.py::test_beat_ticks") == "beat ticks"
    assert name_of("x.py::test_a_worker[w from q]") == "a worker: w from q"


def test_the_printed_sentence_is_the_first_line_of_the_docstring() -> None:
    assert title_of("x.py::test_api", "The API answers, at once.\n\nWhy.") == "The API answers, at once"
    assert title_of("x.py::test_a_worker[w from q]", "A worker runs.") == "A worker runs: w from q"


def test_the_proof_names_a_broker_that_is_down(closed: int) -> None:
    down: Stack = stack(amqp=closed, management=closed, redis=closed)
    with pytest.raises(Broken, match=f"rabbitmq-server refuses connections at 127.0.0.1:{closed}") as caught:
        prove_queues(Clients(down, SECRETS), deadline=0.3)
    assert caught.value.hint == "./inv logs rabbitmq-server"
