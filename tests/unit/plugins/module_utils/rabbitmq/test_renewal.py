"""Queues that are declared anew: which ones, in which order, and that no message is lost."""

from __future__ import annotations

import copy
from types import SimpleNamespace
from typing import Any

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.host.layout import SUDO
from ansible_collections.rabbitry.stack.plugins.module_utils.rabbitmq import definitions, renewal
from ansible_collections.rabbitry.stack.plugins.module_utils.rabbitmq.broker import BrokerError
from ansible_collections.rabbitry.stack.plugins.module_utils.rabbitmq.objects import document
from ansible_collections.rabbitry.stack.plugins.module_utils.rabbitmq.prune import (
    CONNECTIONS,
    CONSUMERS,
)
from ansible_collections.rabbitry.stack.plugins.module_utils.rabbitmq.queue_totals import TOTALS
from ansible_collections.rabbitry.stack.plugins.module_utils.rabbitmq.renewal import Renewal

JOBS = ("app", "jobs")
BINDING = {"vhost": "app", "source": "tasks", "destination": "jobs", "routing_key": "jobs"}
COUNTDOWN = {**BINDING, "routing_key": "#.jobs"}


def declared(kind: str) -> dict[str, Any]:
    return {
        "vhosts": [{"name": "app"}],
        "exchanges": [{"vhost": "app", "name": "tasks", "type": "topic"}],
        "queues": [{"vhost": "app", "name": "jobs", "arguments": {"x-queue-type": kind}}],
        "bindings": [BINDING],
    }


KNOWN = {"names": definitions.names(declared("quorum"))}


class Broker:
    """One exchange with one queue. Whoever sends does so before each request; workers take `speed` a look."""

    username = "admin"

    def __init__(self, messages: int = 0, product: str = "py-amqp", speed: int = 100) -> None:
        self.exported: dict[str, Any] = copy.deepcopy(document(declared("quorum")))
        self.exported["bindings"] += document({"bindings": [COUNTDOWN]})["bindings"]
        self.messages, self.speed, self.product = messages, speed, product
        self.sent = self.aside = self.lost = self.done = 0
        self.kind, self.bound, self.alternate, self.busy = "quorum", True, False, False
        self.did: list[str] = []

    def publish(self) -> None:
        if not self.busy:
            return
        self.sent += 1
        if self.kind and self.bound:
            self.messages += 1
        elif self.alternate:
            self.aside += 1
        else:
            self.lost += 1

    def get(self, path: str) -> Any:
        self.publish()
        if path == CONNECTIONS:
            return [{"name": "c1", "client_properties": {"product": self.product}}]
        if path == CONSUMERS:
            return [{"queue": {"vhost": "app", "name": "jobs"}, "channel_details": {"connection_name": "c1"}}]
        if path == TOTALS:
            found = [{"vhost": "app", "name": "jobs", "messages": self.messages}]
            taken = min(self.messages, self.speed)
            self.messages, self.done = self.messages - taken, self.done + taken
            return found
        assert path == "/api/bindings/app/e/tasks/q/jobs"
        return [{"routing_key": key, "arguments": {}, "properties_key": key} for key in ("jobs", "#.jobs")]

    def load(self, parts: dict[str, list[Any]]) -> None:
        self.publish()
        if parts.get("policies"):
            self.did.append("aside")
            self.alternate = True
        for queue in parts.get("queues", ()):
            if queue["name"] == "jobs":
                self.kind = queue["arguments"]["x-queue-type"]
                self.did.append(f"declare {self.kind}")
        if any(one["destination"] == "jobs" for one in parts.get("bindings", ())):
            self.bound = True
            self.did.append(" ".join(one["routing_key"] for one in parts["bindings"]))

    def put(self, path: str, body: dict[str, Any]) -> None:
        self.publish()
        assert (path, body["definition"]) == ("/api/policies/app/rabbitry.aside.tasks", {"max-length": 0})
        self.alternate = False
        self.messages, self.aside = self.messages + self.aside, 0

    def delete(self, path: str) -> None:
        self.publish()
        if path.startswith("/api/bindings/"):
            self.bound = False
        elif path == "/api/queues/app/jobs":
            self.lost += self.messages
            self.messages, self.kind = 0, ""
            self.did.append("delete")


@pytest.fixture(autouse=True)
def clock(monkeypatch: pytest.MonkeyPatch) -> None:
    """Time passes only while somebody waits."""
    now = [0.0]
    waits = SimpleNamespace(
        monotonic=lambda: now[0], sleep=lambda seconds: now.__setitem__(0, now[0] + seconds)
    )
    monkeypatch.setattr(renewal, "time", waits)


def renewed(broker: Broker, known: Any = KNOWN, kind: str = "classic") -> Renewal:
    changes = definitions.compare(declared(kind), broker.exported)
    return Renewal(broker, changes, known, broker.exported)  # type: ignore[arg-type]


@pytest.mark.parametrize(
    ("broker", "known", "stays"),
    [
        (Broker(), KNOWN, None),
        (Broker(messages=3), KNOWN, "has 3 messages"),
        (Broker(product="Pika Python Client Library"), KNOWN, "has a consumer that is not a Celery worker"),
    ],
)
def test_an_own_queue_that_is_empty_is_renewed(broker: Broker, known: Any, stays: str | None) -> None:
    found = renewed(broker, known)
    assert [one.identity for one in found.changes] == ([] if stays else [JOBS])
    assert found.stay.get(JOBS) == stays


def test_ticks_of_beat_do_not_keep_their_queue(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(renewal, "TICK_QUEUE", "jobs")
    assert [one.identity for one in renewed(Broker(messages=3)).changes] == [JOBS]


@pytest.mark.parametrize("known", [None, {"names": {}}, {"names": {"queues": [["app", "other"]]}}])
def test_a_queue_that_no_run_declared_is_never_touched(known: Any) -> None:
    found = renewed(Broker(), known)
    assert (found.changes, found.stay) == ([], {})


def test_a_queue_that_is_as_declared_is_left_alone() -> None:
    assert renewed(Broker(), kind="quorum").changes == []


def test_what_is_sent_meanwhile_arrives() -> None:
    broker = Broker()
    found = renewed(broker)
    broker.busy = True
    found.carry_out(document(declared("classic")))
    assert broker.did == ["aside", "delete", "declare classic", "jobs #.jobs"]
    assert broker.aside > 0 and found.has_messages_aside
    found.end()
    assert not found.has_messages_aside
    assert (broker.kind, broker.lost) == ("classic", 0)
    assert broker.done + broker.messages == broker.sent > 5


def test_a_queue_that_workers_do_not_empty_stays_with_its_messages() -> None:
    broker = Broker(speed=0)
    found = renewed(broker)
    broker.busy = True
    with pytest.raises(BrokerError, match="queue `jobs` on vhost `app` must be replaced") as caught:
        found.carry_out(document(declared("classic")))
    assert caught.value.hint == f"{SUDO}rabbitmqctl -p app list_queues name messages consumers"
    assert (broker.kind, broker.bound, broker.lost) == ("quorum", True, 0)
    assert broker.messages == broker.sent > 0


def test_what_an_interrupted_run_kept_aside_is_sent_on() -> None:
    broker = Broker()
    broker.exported["queues"].append({"vhost": "app", "name": "rabbitry.aside.tasks"})
    broker.aside = 2
    found = renewed(broker, kind="quorum")
    assert found.has_messages_aside
    found.end()
    assert (broker.aside, broker.messages) == (0, 2)


@pytest.mark.parametrize(
    ("kind", "stays", "message", "hint"),
    [
        (
            "quorum",
            "has 3 messages",
            "and has 3 messages: without these Rabbitry",
            "list_queues name messages consumers",
        ),
        ("quorum", "", "which RabbitMQ cannot change", "list_queues name messages consumers"),
        ("classic", "", "which RabbitMQ cannot change", "delete_queue jobs --if-empty"),
    ],
)
def test_a_refused_queue_has_a_hint_that_loses_nothing(
    kind: str, stays: str, message: str, hint: str
) -> None:
    other = "quorum" if kind == "classic" else "classic"
    (change,) = definitions.compare(declared(other), document(declared(kind)))
    said = definitions.conflict(change, "http://h", "admin", "4.0.5", stays)
    assert message in said[0]
    assert said[1] == f"{SUDO}rabbitmqctl -p app {hint}"


def test_each_queue_is_declared_before_the_next_is_deleted():
    """A worker that reconnects declares a missing queue with its old type."""
    old, new = declared("quorum"), declared("classic")
    for one in (old, new):
        one["queues"].append({**one["queues"][0], "name": "mail"})
    missing, most = set(), []

    def delete(path):
        missing.update(name for name in ("jobs", "mail") if path == f"/api/queues/app/{name}")
        most.append(len(missing))

    def load(parts):
        missing.difference_update(queue["name"] for queue in parts.get("queues", ()))

    totals = [{"vhost": "app", "name": name, "messages": 0} for name in ("jobs", "mail")]
    broker = SimpleNamespace(get=lambda path: totals if path == TOTALS else [], delete=delete, load=load)
    changes = definitions.compare(new, document(old))
    Renewal(broker, changes, {"names": definitions.names(old)}, document(old)).carry_out(document(new))
    assert max(most) == 1 and not missing
