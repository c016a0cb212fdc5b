"""The clients for commands that work on tasks: what a service refuses is told with its name."""

from __future__ import annotations

from contextlib import ExitStack, nullcontext
from pathlib import Path

import pytest

from rabbitry.errors import StackError
from rabbitry.messages import access
from rabbitry.stack.environment import Environment
from rabbitry.stack.model import Stack
from tests.unit.shared.stack.stack_document import document


@pytest.fixture
def environment(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Environment:
    monkeypatch.setattr(access.reach.connect, "addresses", lambda *_: nullcontext({}))
    monkeypatch.setattr(access.secrets, "read", lambda _: {})
    return Environment("local", tmp_path / "inventory/local.yml", tmp_path)


def test_an_error_of_a_service_names_it(environment: Environment) -> None:
    import redis

    stack = Stack.from_data(document())
    with pytest.raises(StackError, match="redis-server"), ExitStack() as held:
        assert [
            one.stack.app.name for one in held.enter_context(access.open_clients(environment, stack))
        ] == ["app"]
        raise redis.ConnectionError("Error 111 connecting to 127.0.0.1:6379. Connection refused.")


def test_a_mistake_of_ours_stays_what_it_is(environment: Environment) -> None:
    with pytest.raises(ZeroDivisionError), access.open_clients(environment, Stack.from_data(document())):
        _ = 1 // 0
