"""The numbers of RabbitMQ, Redis and Flower come over plain sockets; silence is one sentence."""

from __future__ import annotations

import base64
import http.server
import json
import os
import socket
import threading
import time
from collections.abc import Iterator
from dataclasses import replace
from pathlib import Path
from typing import Any
from unittest import mock

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.facts.evidence import (
    flower,
    rabbitmq,
    rabbitmq_figures,
    redis,
    status,
)
from ansible_collections.rabbitry.stack.plugins.module_utils.facts.evidence.question import Question
from ansible_collections.rabbitry.stack.plugins.module_utils.facts.sections.rabbitmq import NodeFiles
from ansible_collections.rabbitry.stack.plugins.module_utils.facts.sections.redis import RedisAnswer
from ansible_collections.rabbitry.stack.plugins.module_utils.facts.sections.services import FlowerAnswer
from ansible_collections.rabbitry.stack.plugins.module_utils.host import ports
from ansible_collections.rabbitry.stack.plugins.module_utils.rabbitmq.management_api import Management
from ansible_collections.rabbitry.stack.plugins.module_utils.stack.broker_figures import Consumer, Node, Queue

from rabbitry.stack.model import Stack
from tests.unit.shared.stack.stack_document import SECRETS, document, stack

PASSWORD = "pä ss@:/%2F\r\n"
MISSING = {"error": "Object Not Found", "reason": "Not Found"}
CHANNEL = {"peer_port": 40001}
ANSWERS: dict[str, tuple[int, Any]] = {
    "/api/overview": (200, {"rabbitmq_version": "4.0.5", "erlang_version": "27"}),
    "/api/nodes": (200, [{"name": "rabbit@localhost", "running": True, "mem_used": 5}]),
    "/api/health/checks/alarms": (503, {"alarms": [{"resource": "disk_space"}, {"resource": "disk_space"}]}),
    "/api/queues/a%2Fb?disable_stats=true&enable_queue_totals=true": (
        200,
        [
            {"vhost": "a/b", "name": "math", "type": "quorum", "messages_ready": 2},
            {"vhost": "a/b", "name": "celery_delayed_3", "type": "quorum", "messages": 4},
            {"vhost": "a/b", "name": "x.reply", "type": "classic", "exclusive": True},
        ],
    ),
    "/api/consumers/a%2Fb": (
        200,
        [
            {"queue": {"vhost": "a/b", "name": "math"}, "channel_details": details, "prefetch_count": 8}
            for details in (CHANNEL, {}, [])
        ],
    ),
    "/healthcheck": (200, "OK"),
}


class _Handler(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"

    def do_GET(self) -> None:
        login = base64.b64encode(f"monitor:{PASSWORD}".encode()).decode()
        public = self.path == "/healthcheck"
        code, answer = ANSWERS.get(self.path, (404, MISSING))
        if not public and self.headers["Authorization"] != f"Basic {login}":
            code, answer = 401, {}
        body = json.dumps(answer).encode()
        self.send_response(code)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def log_message(self, *_: object) -> None: ...


@pytest.fixture
def web() -> Iterator[int]:
    with http.server.ThreadingHTTPServer(("127.0.0.1", 0), _Handler) as server:
        threading.Thread(target=server.serve_forever, args=(0.01,), daemon=True).start()
        yield server.server_port
        server.shutdown()


def api(port: int, password: str = PASSWORD) -> Management:
    return Management(f"http://127.0.0.1:{port}", "monitor", password)


def test_the_broker_tells_alarms_queues_and_who_consumes(web: int) -> None:
    found = rabbitmq_figures.by_api(api(web), ["a/b"])
    assert found.alarms == ["disk space"]
    assert found.delayed == {"a/b": 4}
    assert found.queues == [Queue("a/b", "math", "quorum", ready=2, consumers=3)]
    assert found.consumers == [Consumer("a/b", "math", peer, prefetch=8) for peer in (40001, 0, 0)]
    assert found.nodes[0].mem_used == 5


@pytest.mark.parametrize(("counted", "delayed"), [((0, 0), 0), ((9, 0), 9), (ConnectionRefusedError(), 4)])
def test_tasks_with_a_countdown_are_counted_as_they_are_now(web: int, counted: Any, delayed: int) -> None:
    connection = mock.create_autospec(rabbitmq_figures.Connection, instance=True)
    connection.__enter__.return_value, connection.__exit__.return_value = connection, None
    connection.count.side_effect = [counted]
    assert rabbitmq_figures.by_api(api(web), ["a/b"], (), lambda _: connection).delayed == {"a/b": delayed}
    connection.count.assert_called_once_with("celery_delayed_3")


BOUND = {"source": "celery", "destination_type": "queue", "destination": "other"}


@pytest.mark.parametrize(
    ("queue", "bindings", "for_tasks"),
    [
        ({}, [BOUND], True),
        ({}, [{**BOUND, "source": "tasks"}], True),
        ({}, [{**BOUND, "source": ""}], False),
        ({}, [{**BOUND, "source": "failed"}], False),
        ({"type": "stream"}, [BOUND], False),
        ({"auto_delete": True}, [BOUND], False),
        ({"arguments": {"x-message-ttl": 9, "x-dead-letter-exchange": "tasks"}}, [BOUND], False),
    ],
    ids=["Celery's", "ours", "unbound", "dead letters", "stream", "replies", "delay"],
)
def test_an_undeclared_queue_without_a_consumer_says_whether_it_needs_one(
    web: int, monkeypatch: pytest.MonkeyPatch, queue: dict[str, Any], bindings: list[Any], for_tasks: bool
) -> None:
    listed = [{"vhost": "v", "name": "other", "type": "classic", "messages_ready": 41, **queue}]
    policies = [{"definition": {"dead-letter-exchange": name}} for name in ("failed", "tasks")]
    monkeypatch.setitem(ANSWERS, "/api/queues/v?disable_stats=true&enable_queue_totals=true", (200, listed))
    monkeypatch.setitem(ANSWERS, "/api/policies/v", (200, policies))
    monkeypatch.setitem(ANSWERS, "/api/bindings/v", (200, bindings))
    app = replace(stack().app, vhost="v")
    assert rabbitmq_figures.by_api(api(web), ["v"], [app]).queues[0].for_tasks is for_tasks


def test_a_virtual_host_that_does_not_exist_has_no_queues(web: int) -> None:
    found = rabbitmq_figures.by_api(api(web), ["other"])
    assert (found.queues, found.consumers, found.delayed) == ([], [], {"other": 0})


def test_a_wrong_password_and_a_closed_port_are_sentences(web: int) -> None:
    with pytest.raises(rabbitmq_figures.NoAnswer, match="answers 401 to user `monitor`"):
        rabbitmq_figures.by_api(api(web, "other"), ["a/b"])
    with pytest.raises(rabbitmq_figures.NoAnswer, match="refuses connections at"):
        rabbitmq_figures.by_api(api(1), ["a/b"])
    assert ask_redis(1) == RedisAnswer(fault="redis-server refuses connections at 127.0.0.1:1")
    assert ask_flower(1) == FlowerAnswer(fault="stack-flower refuses connections at 127.0.0.1:1")


def test_the_details_have_the_quick_figures_and_no_password(web, monkeypatch):
    node = {"name": "rabbit@localhost", "running": True, "mem_alarm": True, "mem_used": 5}
    queue = {"vhost": "app", "name": "x", "type": "stream", "messages": 2, "messages_ready": 2}
    lists = {
        "nodes": [node],
        "users": [{"name": "app", "password_hash": "x"}],
        "queues?disable_stats=true&enable_queue_totals=true": [queue],
        **{name: [] for name in ("vhosts", "permissions", "connections", "consumers")},
    }
    for path, answer in lists.items():
        monkeypatch.setitem(ANSWERS, f"/api/{path}", (200, answer))
    monkeypatch.setattr(Question, "management", lambda *_: api(web))
    monkeypatch.setattr(rabbitmq.rabbitmq_files, "collect", NodeFiles)
    full = rabbitmq.details(Question(stack(amqp=1), SECRETS, "localhost"))
    assert (full.alarms, full.nodes) == (["memory"], [Node(node["name"], mem_used=5, alarms=["memory"])])
    assert full.queues == [Queue("app", "x", "stream", ready=2, for_tasks=False, expires=True)]
    assert full.users == [{"name": "app"}]


def ask_flower(port: int, path: str = ""):
    app = stack(flower=port).app
    own = replace(stack(), apps=(replace(app, flower=replace(app.flower, path=path)),))
    return flower.collect(Question(own, SECRETS, "localhost"))["stack-flower"]


def ask_redis(port: int, username: str = ""):
    plan = document(redis=port)
    plan["accounts"]["redis"]["username"] = username
    return redis.collect(Question(Stack.from_data(plan), {"redis": PASSWORD}, "localhost"))


def test_flower_is_healthy(web: int) -> None:
    assert ask_flower(web) == FlowerAnswer(healthy=True)
    # Elsewhere it is not found.
    assert ask_flower(web, "/flower") == FlowerAnswer(healthy=False)


def _redis(*answers: bytes) -> tuple[int, list[bytes], threading.Thread]:
    """A Redis that gives one of the `answers` to each command: its port, what it heard, its thread."""
    server = socket.create_server(("127.0.0.1", 0))
    heard: list[bytes] = []

    def serve() -> None:
        with server, server.accept()[0] as connection:
            for answer in answers:
                heard.append(connection.recv(4096))
                connection.sendall(answer)

    thread = threading.Thread(target=serve, daemon=True)
    thread.start()
    return server.getsockname()[1], heard, thread


def test_redis_tells_its_memory_and_persistence() -> None:
    info = (
        b"# Server\r\nredis_version:8.0.2\r\nused_memory:42\r\nmaxmemory:0\r\nrdb_last_bgsave_status:ok\r\n"
    )
    info += b"# Keyspace\r\ndb0:keys=40,expires=3,avg_ttl=9\r\ndb15:keys=2,expires=0,avg_ttl=0\r\n"
    port, heard, thread = _redis(b"+OK\r\n", b"+PONG\r\n", b"$%d\r\n%s\r\n" % (len(info), info))
    found = ask_redis(port)
    thread.join(5)
    assert found.versions == {"redis": "8.0.2"}
    assert found.keys == 42
    assert found.memory.used_memory == 42
    assert found.persistence.rdb_last_bgsave_status == "ok"
    secret = PASSWORD.encode()
    assert heard[0] == b"*2\r\n$4\r\nAUTH\r\n$%d\r\n%s\r\n" % (len(secret), secret)


def test_valkey_tells_its_own_version() -> None:
    info = b"redis_version:7.2.4\r\nvalkey_version:9.1.2\r\n"
    port, _, thread = _redis(b"+OK\r\n", b"+PONG\r\n", b"$%d\r\n%s\r\n" % (len(info), info))
    assert ask_redis(port).versions == {"redis": "9.1.2"}
    thread.join(5)


def test_redis_refuses_the_password() -> None:
    port, _, thread = _redis(b"-WRONGPASS\r\n")
    answer = ask_redis(port, "default")
    assert "answers `WRONGPASS`" in answer.fault and answer.code == "WRONGPASS"
    thread.join(5)


def test_a_process_is_known_by_its_ports() -> None:
    with socket.create_server(("127.0.0.1", 0)) as server:
        port = server.getsockname()[1]
        with socket.create_connection(("127.0.0.1", port)) as client:
            found = ports.ports_of({"me": os.getpid(), "none": 0})
            assert port in found["me"]["listens"]
            assert client.getsockname()[1] in found["me"]["from"]
            assert found["none"] == {"listens": [], "from": []}


@pytest.mark.parametrize(("running", "state"), [(True, "unhealthy"), (False, "stopped")])
def test_a_worker_that_runs_and_hangs_is_unhealthy(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, running: bool, state: str
) -> None:
    file, now = tmp_path / "ready", time.time()
    file.write_text(json.dumps({"time": now - 100}))
    os.utime(file, (now - 45, now - 45))
    definition = {"name": "worker", "user": "app", "command": ["/bin/true"], "ready": {"file": str(file)}}
    before = {"running": running, "state": "running" if running else "stopped", "pid": 0}
    monkeypatch.setattr(status.supervisor, "states", lambda _: {"worker": dict(before)})
    monkeypatch.setattr(status.supervisor, "recorded", lambda _: {"worker": {"definition": definition}})
    assert status.services(["worker"])["worker"].state == state


def test_versions_are_read_from_the_environment(tmp_path: Path) -> None:
    site = tmp_path / "venv" / "lib" / "python3.13" / "site-packages"
    for name in ("celery-5.7.0.dist-info", "kombu-5.7.0.dist-info", "celery_once-3.0.1.dist-info", "vine"):
        (site / name).mkdir(parents=True)
    assert status.versions(tmp_path) == {"celery": "5.7.0", "kombu": "5.7.0"}


@pytest.mark.parametrize(("is_running", "down"), [(True, {}), (False, {"jobs": "rabbit@q3"})])
def test_the_queue_of_a_killed_node_is_listed_although_it_has_no_totals(is_running, down) -> None:
    lost = {"vhost": "v", "name": "jobs", "node": "rabbit@q3", "state": "down"}
    mails = {"vhost": "v", "name": "mails", "node": "rabbit@q1", "state": "running"}
    answers = {
        "queues?disable_stats=true&enable_queue_totals=true": [{**mails, "messages_ready": 2}],
        "queues?disable_stats=true": [lost, mails],
    }
    queues = rabbitmq_figures.all_queues(answers.__getitem__, "queues", [{"running": is_running}])
    figures = [rabbitmq_figures.queue_figures(one, rabbitmq_figures.consumer_counts([])) for one in queues]
    assert {one.name: one.down_on for one in figures} == {"mails": "", **down}


@pytest.mark.parametrize(("read_only", "master"), [(1, "db:6379"), (0, "")])
def test_only_a_replica_that_refuses_writes_tells_its_master(read_only, master):
    info = b"role:slave\r\nmaster_host:db\r\nmaster_port:6379\r\nslave_read_only:%d\r\n" % read_only
    port, _, thread = _redis(b"+OK\r\n", b"+PONG\r\n", b"$%d\r\n%s\r\n" % (len(info), info))
    assert ask_redis(port).master == master
    thread.join()
