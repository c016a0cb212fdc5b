"""What is asked of Redis, by a server of prepared answers: no password, modules, locks."""

from __future__ import annotations

from typing import Any, ClassVar, Self

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.facts.evidence import redis
from ansible_collections.rabbitry.stack.plugins.module_utils.facts.evidence.question import Question
from ansible_collections.rabbitry.stack.plugins.module_utils.facts.sections.redis import (
    Lock,
    RedisDetails,
    RedisMemory,
)
from ansible_collections.rabbitry.stack.plugins.module_utils.redis.client import NotReady, Refused

from rabbitry.stack.model import Stack
from tests.unit.shared.stack.stack_document import SECRETS, document, stack

QUESTION = Question(stack(), SECRETS, "localhost")


class Server:
    """Answers by command; `databases` are {number: {key: TTL}}."""

    databases: ClassVar[dict[str, dict[str, int]]] = {}
    flags = "['on', '>']"
    fault: Exception | None = None

    def __init__(self, *_: object) -> None:
        if self.fault:
            raise self.fault
        self.selected = "0"

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        pass

    def pairs(self, *words: str) -> dict[str, str]:
        if words[0] == "ACL":
            return {"flags": self.flags}
        if words[:2] == ("CONFIG", "GET") and len(words) > 3:
            # So says Redis 6.2, where a question has one name or pattern.
            raise Refused("answers `ERR Unknown subcommand or wrong number of arguments for 'GET'`", "ERR")
        return {"dir": "/var/lib/redis", "masterauth": "secret"}

    def info(self) -> dict[str, str]:
        return {"redis_version": "8.0.2"} | {f"db{name}": "keys=1" for name in self.databases}

    def call(self, *words: str) -> Any:
        keys = self.databases.get(self.selected, {})
        match words:
            case ("SELECT", name):
                self.selected = name
            case ("SCAN", *_):
                return ["0", [key for key in keys if key.startswith("qo_")]]
            case ("OBJECT", "IDLETIME", "qo_shop.sweep"):
                raise Refused("answers `ERR An LFU maxmemory policy is selected`", "ERR")
            case ("OBJECT", "IDLETIME", _):
                return 12
            case ("TTL", key):
                return keys.get(key, -2)
        return None


@pytest.fixture
def server(monkeypatch: pytest.MonkeyPatch) -> type[Server]:
    class Own(Server):
        databases: ClassVar[dict[str, dict[str, int]]] = {"0": {}}

    monkeypatch.setattr(redis, "Session", Own)
    monkeypatch.setattr(redis, "PAUSE", 0)
    return Own


def test_a_healthy_redis(server: type[Server], monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(redis, "_QuickSession", server)
    assert redis.details(QUESTION) == RedisDetails(
        **vars(redis.collect(QUESTION)),
        info={"redis_version": "8.0.2", "db0": "keys=1"},
        settings={"dir": "/var/lib/redis"},
        locks=[],
    )


def test_the_details_have_the_figures_as_numbers(server, monkeypatch):
    info = {"used_memory": "9", "maxmemory": "10", "maxmemory_policy": "x", "aof_last_write_status": "err"}
    monkeypatch.setattr(server, "info", lambda _: info)
    found = redis.details(QUESTION)
    assert (found.memory, found.failed_writes) == (RedisMemory(9, 10, "x"), ["aof_last_write_status"])


def test_locks_tell_their_task_and_not_its_arguments(server: type[Server]) -> None:
    server.databases = {"0": {"other": -1}, "1": {"qo_shop.tasks.bill_card-4111": 59, "qo_shop.sweep": -1}}
    found = redis.details(QUESTION)
    assert found is not None
    assert found.locks == [
        Lock("shop.sweep", 1, left=-1, idle=None),
        Lock("shop.tasks.bill", 1, left=59, idle=12),
    ]
    assert "4111" not in str(found)


def test_a_missing_password(server: type[Server]) -> None:
    server.flags = "['on', 'nopass']"
    found = redis.details(QUESTION)
    assert found is not None and found.open


@pytest.mark.parametrize(
    ("fault", "code"),
    [(NotReady("no answer"), ""), (Refused("answers `WRONGPASS`", "WRONGPASS"), "WRONGPASS")],
)
def test_a_redis_that_does_not_let_us_in(server: type[Server], fault: Exception, code: str) -> None:
    server.fault = fault
    assert redis.details(QUESTION) == RedisDetails(fault=str(fault), code=code)


def test_a_host_without_redis() -> None:
    data = document()
    data["hosts"][0]["services"] = []
    assert redis.details(Question(Stack.from_data(data), SECRETS, "localhost")) is None
