"""Projects that share a database of a found Redis see only their own outcomes, schedules and calls."""

from __future__ import annotations

import importlib
import io
import sys
import time
from types import SimpleNamespace

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.facts.evidence import redis as evidence
from ansible_collections.rabbitry.stack.plugins.module_utils.network import tls
from ansible_collections.rabbitry.stack.plugins.module_utils.outcomes import record
from ansible_collections.rabbitry.stack.plugins.module_utils.redis import schedule

from rabbitry.call import application
from rabbitry.detect.own_settings import OF_DEV
from rabbitry.found import choice, environment
from rabbitry.injected.rabbitry_records import Records
from rabbitry.messages import redis_session
from rabbitry.stack.model import Stack
from tests.support.celery_faults.library import LIB
from tests.unit.shared.projects.under_dev import report
from tests.unit.shared.servers.fake_record import FakeRedis


def written_by(found, monkeypatch) -> set[str]:
    """The keys after one task and one record of beat in the project's processes."""
    monkeypatch.syspath_prepend(LIB)
    monkeypatch.setattr(sys, "dont_write_bytecode", True)
    monkeypatch.setenv("RABBITRY_RECORDS", str(found.records))
    redis, loaded = FakeRedis(), {}
    for name in ("rabbitry_record", "rabbitry_entries"):
        spec = importlib.util.find_spec(name)
        loaded[name] = importlib.util.module_from_spec(spec)
        monkeypatch.setitem(sys.modules, name, loaded[name])
        spec.loader.exec_module(loaded[name])
    tally = importlib.import_module("rabbitry_tally").Tally("one@web1", {})
    tally.add("shop.work", "1", 0, "SUCCESS", None, 2.0, None)
    loaded["rabbitry_record"].write(redis, tally)
    loaded["rabbitry_entries"].records = lambda app: SimpleNamespace(
        set=lambda key, *_, **__: redis.set(key, "")
    )
    loaded["rabbitry_entries"].Record()._store(None, "{}")
    return set(redis.data)


def by_commands(stack):
    fields = {"redis_endpoint": stack.endpoints.redis, "addresses": {}, "password": lambda account: ""}
    return redis_session.opened(SimpleNamespace(stack=stack, **fields))


def by_status(stack):
    return evidence.master(SimpleNamespace(stack=stack, login=lambda _: ("", ""), context=lambda _: None))


@pytest.mark.parametrize("opened", [by_commands, by_status])
def test_each_project_reads_the_keys_that_it_writes_and_no_others(
    found, servers, tmp_path, monkeypatch, opened
) -> None:
    servers[6379] = ""
    (tmp_path / "old/My Shop").mkdir(parents=True)
    namesake = environment.begin(tmp_path / "old/My Shop", OF_DEV, is_agreed=True)
    choice.choose(found, report("redis://localhost/0", "redis://localhost/0"), ())
    own, others = written_by(found, monkeypatch), written_by(namesake, monkeypatch)
    assert not own & others and all(key.startswith("rabbitry:") for key in own)

    sent, answers = [], io.BytesIO(b"+PONG\r\n" + b"$-1\r\n" * 1000)
    server = SimpleNamespace(sendall=sent.append, makefile=lambda _: answers, close=lambda: None)
    monkeypatch.setattr(tls, "connect", lambda *_: server)
    with opened(Stack.load(found.stack)) as redis:
        record.read(redis, 0, time.time())
        schedule.read(redis, 0)
    read = set(b"".join(sent).decode().split("\r\n"))
    assert {key for key in own if ":workers:" not in key} <= read and not others & read


def test_only_the_projects_own_worker_answers_call(found, servers, tmp_path, monkeypatch) -> None:
    servers[6379] = ""
    choice.choose(found, report("redis://localhost/0", "redis://localhost/0"), ())
    monkeypatch.syspath_prepend(LIB)
    monkeypatch.setattr(sys, "dont_write_bytecode", True)
    worker, shared = importlib.import_module("rabbitry_call"), Records(tmp_path)
    monkeypatch.setattr(worker, "records", lambda app: shared)
    monkeypatch.setattr(worker, "answer", lambda app, request: {"by": app})

    def tell(clients, command, arguments) -> None:
        for name, folder in (("of a stack", ""), ("other", tmp_path), ("own", found.records)):
            monkeypatch.setenv("RABBITRY_RECORDS", str(folder))
            worker._answer_once(name, **arguments)

    monkeypatch.setattr(application.workers, "tell", tell)
    clients = SimpleNamespace(stack=Stack.load(found.stack), records=shared, check_alarms=lambda: None)
    assert application.Application(found, clients)._ask_worker("{}") == {"by": "own"}
