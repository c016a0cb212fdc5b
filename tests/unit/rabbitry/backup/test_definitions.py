"""A backup of RabbitMQ's definitions gives a broker what it lacks, and undoes no later decision."""

from __future__ import annotations

import json
import threading
from collections.abc import Iterator
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from typing import Any

import pytest

from rabbitry.backup import definitions
from rabbitry.errors import StackError
from rabbitry.servers.clients import Clients
from rabbitry.stack.model import Stack
from tests.unit.shared.stack.stack_document import document


def binding(source: str, queue: str) -> dict[str, Any]:
    ends = {"source": source, "destination": queue, "destination_type": "queue"}
    return {"vhost": "app", **ends, "routing_key": "#", "arguments": {}}


def exchange(name: str, **more: Any) -> dict[str, Any]:
    return {"vhost": "app", "name": name, "type": "topic", "durable": True, "auto_delete": False, **more}


# As RabbitMQ 4.2.9 answers with a worker and Flower running: their event queues are exclusive.
EXPORT: dict[str, Any] = {
    "rabbitmq_version": "4.2.9",
    "exchanges": [exchange("celeryev")],
    "queues": [{"vhost": "app", "name": "tasks", "durable": True}],
    "bindings": [binding("celeryev", "celeryev.0b5c-flower"), binding("hidden", "tasks")],
}


class Api(ThreadingHTTPServer):
    """Refuses a binding whose queue or exchange it does not know, as RabbitMQ does."""

    def __init__(self) -> None:
        super().__init__(("127.0.0.1", 0), Handler)
        self.taken: dict[str, Any] = {}


class Handler(BaseHTTPRequestHandler):
    server: Api

    def do_GET(self) -> None:
        answers = {
            "definitions": EXPORT,
            "exchanges": [exchange(name, internal=name != "celeryev") for name in ("celeryev", "hidden")]
            + [exchange("amq.rabbitmq.trace", internal=True)],
        }
        self.answer(200, answers[self.path.removeprefix("/api/").partition("?")[0]])

    def do_POST(self) -> None:
        sent = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        known = {one["name"] for kind in ("exchanges", "queues") for one in sent[kind]}
        lost = [one for one in sent["bindings"] if not {one["source"], one["destination"]} <= known]
        self.server.taken = sent
        self.answer(400 if lost else 204, {"error": "bad_request", "reason": str(lost)} if lost else None)

    def do_PUT(self) -> None:
        self.server.taken[self.path] = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        self.answer(201, None)

    def answer(self, status: int, content: Any) -> None:
        text = json.dumps(content).encode() if content is not None else b""
        self.send_response(status)
        self.send_header("Content-Length", str(len(text)))
        self.end_headers()
        self.wfile.write(text)

    def log_message(self, format: str, *args: Any) -> None:
        """Say nothing."""


@pytest.fixture
def api() -> Iterator[Api]:
    with Api() as server:
        thread = threading.Thread(target=server.serve_forever, args=(0.01,))
        thread.start()
        yield server
        server.shutdown()
        thread.join()


def clients(api: Api) -> Clients:
    place = {"management": ("127.0.0.1", api.server_port)}
    return Clients(Stack.from_data(document()), {"admin": "pw"}, place)


def broker(cluster: str, **parts: list[dict[str, Any]]) -> dict[str, Any]:
    """An export with the virtual host `app`, the user `app`, and these parts."""
    own = [{"name": "internal_cluster_id", "value": cluster}, *parts.pop("global_parameters", [])]
    return {"vhosts": [{"name": "app"}], "users": [APP], "global_parameters": own, **parts}


def rights(user: str, read: str) -> dict[str, Any]:
    return {"vhost": "app", "user": user, "configure": "", "write": "", "read": read}


def policy(length: int) -> dict[str, Any]:
    return {"vhost": "app", "name": "short", "pattern": "", "definition": {"max-length": length}}


APP = {"name": "app", "password_hash": "of today", "tags": []}
ANN = {"name": "ann", "password_hash": "of ann", "tags": ["administrator"]}
SAVED = broker(
    "one",
    users=[{**APP, "password_hash": "of then", "tags": ["administrator"]}, ANN],
    permissions=[rights("app", ".*"), rights("ann", ".*")],
    policies=[policy(1)],
    queues=EXPORT["queues"],
)
LATER = {"permissions": [rights("app", "^big$")], "policies": [policy(2)]}


def test_on_the_same_broker_later_decisions_stay() -> None:
    plan = definitions.plan(SAVED, 100, broker("one", **LATER))
    assert (plan.added, plan.replaced, plan.restored) == ({"queues": EXPORT["queues"]}, {}, {})
    assert plan.deleted == {"users": [ANN], "permissions": [rights("ann", ".*")]}
    assert plan.changed.keys() == {"users", "permissions", "policies"}


def test_rights_that_were_taken_away_stay_away_unless_their_virtual_host_is_gone() -> None:
    assert rights("app", ".*") in definitions.plan(SAVED, 100, broker("one")).deleted["permissions"]
    plan = definitions.plan(SAVED, 100, broker("one", vhosts=[]))
    assert (plan.added["permissions"], plan.deleted["permissions"]) == (
        [rights("app", ".*")],
        [rights("ann", ".*")],
    )


def test_a_new_broker_gets_the_users_once() -> None:
    plan = definitions.plan(SAVED, 100, broker("two", **LATER))
    assert (plan.added["users"], plan.added["permissions"]) == ([ANN], [rights("ann", ".*")])
    assert plan.replaced == {} and "global_parameters" not in plan.added
    since = broker("two", global_parameters=[{"name": definitions.RESTORED, "value": plan.restored}])
    assert definitions.plan(SAVED, 100, since).deleted["users"] == [ANN]
    assert definitions.plan(SAVED, 200, since).added["users"] == [ANN], "a later backup may have new users"


def test_overwrite_undoes_all_but_passwords() -> None:
    plan = definitions.plan(SAVED, 100, broker("one", **LATER), overwrite=True)
    assert (plan.added["users"], plan.changed, plan.deleted) == ([ANN], {}, {})
    assert (plan.replaced["permissions"], plan.replaced["policies"]) == ([rights("app", ".*")], [policy(1)])
    assert [(one["password_hash"], one["tags"]) for one in plan.replaced["users"]] == [
        ("of today", ["administrator"])
    ]


def load(api: Api, saved: dict[str, Any]) -> None:
    definitions.load(clients(api), saved, definitions.plan(saved, 100, {}))


def test_an_export_is_whole_and_taken_back(api: Api) -> None:
    kept = definitions.read(clients(api))
    assert [one["name"] for one in kept["exchanges"]] == ["celeryev", "hidden"]
    load(api, kept)
    assert api.taken["bindings"] == [binding("hidden", "tasks")]
    assert api.taken[f"/api/global-parameters/{definitions.RESTORED}"]["value"] == {"": 100}


def test_a_backup_with_bindings_of_exclusive_queues_is_taken_back(api: Api) -> None:
    load(api, {**EXPORT, "exchanges": [exchange("celeryev"), exchange("hidden")]})
    assert api.taken["bindings"] == [binding("hidden", "tasks")]


def test_queues_that_are_left_out_are_named(api: Api) -> None:
    more = [*EXPORT["queues"], {"vhost": "app", "name": "mails", "durable": True}]
    with pytest.raises(StackError, match="did not restore the queue `mails`: it restores none"):
        load(api, {**EXPORT, "exchanges": [exchange("celeryev"), exchange("hidden")], "queues": more})
