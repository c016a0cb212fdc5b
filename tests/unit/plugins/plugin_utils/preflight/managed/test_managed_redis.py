"""A managed Redis is asked what it is. The errors are those of Redis 8.8."""

from __future__ import annotations

import re

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.facts.preflight import managed_logins as probe
from ansible_collections.rabbitry.stack.plugins.module_utils.facts.preflight.managed_redis import USES
from ansible_collections.rabbitry.stack.plugins.module_utils.redis import client
from ansible_collections.rabbitry.stack.plugins.plugin_utils.inventory.variables import as_stack
from ansible_collections.rabbitry.stack.plugins.plugin_utils.preflight.managed import managed_redis
from ansible_collections.rabbitry.stack.plugins.plugin_utils.preflight.managed.managed_logins import (
    judge,
    probe_request,
)
from redis.commands import CoreCommands
from redis.crc import key_slot

from tests.support.repository import ROOT
from tests.unit.shared.stack.healthy_model import app_with

APP = {"db": 0, "broker_db": 15, "results": "redis", "beat": True, "task_outcomes": True}
BROKER = {"stack_broker": "redis"}
DANGEROUS = ("INFO", "CLIENT LIST", "RESTORE", "CONFIG")


def redis(*, policy="noeviction", databases=16, slots=0, denied=()):
    """The class of a connection; with `slots` to a node of a cluster that has so many of the first slots."""

    class Session(client.Session):
        def __init__(self, *_):
            self.transaction = set()

        def close(self):
            pass

        def call(self, *words):
            if answer := self.error(words):
                raise client.Refused(f"Redis at cache:6379 answers `{answer}`", answer.split()[0])
            return f"maxmemory_policy:{policy}" if words[0] == "INFO" else "OK"

        def error(self, words):
            if " ".join(words).startswith(denied):
                return f"NOPERM User me has no permissions to run the '{words[0].lower()}' command"
            if words[0] == "SELECT" and slots and words[1] != "0":
                return "ERR SELECT is not allowed in cluster mode"
            if words[0] == "SELECT" and int(words[1]) >= databases:
                return "ERR DB index is out of range"
            used = {key_slot(word.encode()) for word in words if "rabbitry:check" in word and slots}
            self.transaction = set() if words[0] == "MULTI" else self.transaction | used
            if len(self.transaction if words[0] == "EXEC" else used) > 1:
                return "CROSSSLOT Keys in request don't hash to the same slot"
            if used and max(used) >= slots:
                return f"MOVED {max(used)} 10.0.0.2:6379"
            return "NOSCRIPT No matching script. Please use EVAL." if words[0] == "EVALSHA" else ""

    return Session


@pytest.fixture
def verdict(monkeypatch):
    def of(server, stack, *, exists=False, **app):
        monkeypatch.setattr(client, "Session", server)
        question = probe_request(
            as_stack({"stack_backend_url": "redis://me@cache", **stack}), [app_with(APP | app)]
        )
        return judge(probe.login_faults(question), question, "web1", exists=exists)

    return of


def test_an_ordinary_redis_has_nothing_to_be_said(verdict):
    assert verdict(redis(), BROKER) == ([], [])


@pytest.mark.parametrize(
    ("server", "stack", "message", "hint"),
    [
        (redis(slots=16384), {}, "cannot complete chords: it is in cluster mode", "without cluster mode"),
        (redis(slots=8192), {}, "cannot store results", "without cluster mode"),
        (redis(policy="allkeys-lru"), BROKER, "drops tasks and results", "maxmemory-policy noeviction"),
        (
            redis(denied=("EVALSHA", "WATCH")),
            BROKER,
            "carry tasks: it refuses WATCH, EVALSHA",
            "me +watch +evalsha",
        ),
    ],
)
def test_a_new_stack_is_refused_and_one_that_exists_is_warned(verdict, server, stack, message, hint):
    (fault,), _ = verdict(server, stack)
    assert message in fault.message and hint in fault.hint
    faults, notes = verdict(server, stack, exists=True)
    assert not faults and message in notes[0].message


def test_a_cluster_carries_no_tasks_in_any_database(verdict):
    for database in (0, 15):
        (fault,), _ = verdict(redis(slots=16384), BROKER, exists=True, broker_db=database)
        assert "carry tasks: it is in cluster mode" in fault.message


def test_with_one_database_the_hint_leads_to_a_stack_that_works(verdict):
    (fault,), _ = verdict(redis(databases=1), BROKER)
    assert "needs the database 15" in fault.message and fault.hint == "write `stack_broker_database: shared`"
    assert verdict(redis(databases=1), BROKER, broker_db=0) == ([], [])
    (fault,), _ = verdict(redis(databases=1), {}, db=3)
    assert "`/0`" in fault.hint


@pytest.mark.parametrize(("policy", "stack"), [("allkeys-lru", {}), ("volatile-lru", BROKER)])
def test_eviction_that_spares_the_tasks_is_a_note(verdict, policy, stack):
    faults, (note,) = verdict(redis(policy=policy), stack)
    assert not faults and "it drops results when" in note.message


def test_without_the_dangerous_commands_the_rest_works(verdict):
    faults, (note,) = verdict(redis(denied=DANGEROUS), BROKER)
    assert not faults and note.hint.startswith("redis-cli ACL SETUSER me +restore +info '+client|list' ")
    assert [line.rpartition("refuses ")[2] for line in note.log] == ["RESTORE", "INFO", "CLIENT LIST"]


def test_each_command_that_the_stack_sends_to_a_managed_redis_is_tried():
    assert USES.keys() == {*managed_redis.NEEDED, *managed_redis.DISPENSABLE}
    tried = {one.split()[0].lower() for commands in USES.values() for one in commands.split(";")}
    folders = (
        *("roles/celery_app/files/lib", "rabbitry/messages", "rabbitry/call", "rabbitry/smoke"),
        *("plugins/module_utils/outcomes", "plugins/module_utils/watch"),
    )
    paths = [path for folder in folders for path in (ROOT / folder).glob("*.py")]
    paths += [ROOT / f"plugins/module_utils/redis/{name}.py" for name in ("queues", "schedule")]
    text = "".join(path.read_text() for path in paths)
    methods = re.findall(r"(?:\b(?:redis|client|commands|store|records|both)|pipeline\(\))\.(\w+)\(", text)
    used = {name.partition("_")[0] for name in methods if hasattr(CoreCommands, name)}
    used |= {name.lower() for name in re.findall(r'\.(?:call|pairs)\("([A-Z]+)"', text)}
    assert len(used) > 25 and used - tried <= {"delete", "select", "execute", "ping"}
