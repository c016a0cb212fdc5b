"""Gives a stack something to lose, and says what of it is there; runs on a broker's host, in its environment.

Arguments: `fill`, `count`, or `look` with the id of a result that `fill` has told. The environment has
ADMIN_PASSWORD. Prints one JSON document.
"""

import base64
import json
import os
import sys
import urllib.request
from typing import Any

import amqp
from celery import Celery

VHOST, QUEUE, MESSAGES = "ledger", "left", 3
API = "http://127.0.0.1:15672/api/"
app = Celery(set_as_current=False)
app.config_from_object("stack_settings")


def ask(method: str, path: str, body: object = None) -> Any:
    login = base64.b64encode(f"admin:{os.environ['ADMIN_PASSWORD']}".encode()).decode()
    headers = {"Authorization": f"Basic {login}", "Content-Type": "application/json"}
    data = None if body is None else json.dumps(body).encode()
    request = urllib.request.Request(API + path, data, headers, method=method)
    with urllib.request.urlopen(request, timeout=20) as answer:
        said = answer.read()
    return json.loads(said) if said else None


def fill() -> object:
    ask("PUT", f"vhosts/{VHOST}", {"default_queue_type": "quorum"})
    ask("PUT", "users/ann", {"password": "of ann", "tags": "monitoring"})
    for user, configure in (("ann", "^ann"), ("admin", ".*")):
        rights = {"configure": configure, "write": ".*", "read": ".*"}
        ask("PUT", f"permissions/{VHOST}/{user}", rights)
    policy = {"pattern": "^left", "definition": {"max-length": 1000}, "apply-to": "queues", "priority": 7}
    ask("PUT", f"policies/{VHOST}/short", policy)
    ask("PUT", f"queues/{VHOST}/{QUEUE}", {"durable": True, "arguments": {"x-queue-type": "quorum"}})
    for number in range(MESSAGES):
        message = {
            "properties": {},
            "routing_key": QUEUE,
            "payload": str(number),
            "payload_encoding": "string",
        }
        ask("POST", f"exchanges/{VHOST}/amq.default/publish", message)
    sent = app.send_task("rabbitry.probe.add", (2, 3), ignore_result=False)
    return {"result": sent.id, "is": sent.get(timeout=30)}


def count() -> object:
    """Ask the queue itself: the broker's statistics say 0 in the first seconds after its start."""
    with amqp.Connection("127.0.0.1", "admin", os.environ["ADMIN_PASSWORD"], virtual_host=VHOST) as broker:
        return {"messages": broker.channel().queue_declare(QUEUE, passive=True).message_count}


def look() -> object:
    return {
        "hash": ask("GET", "users/ann")["password_hash"],
        "permissions": ask("GET", f"permissions/{VHOST}/ann"),
        "policy": ask("GET", f"policies/{VHOST}/short"),
        "queue": ask("GET", f"queues/{VHOST}/{QUEUE}")["arguments"],
        "result": app.AsyncResult(sys.argv[2]).get(timeout=10),
    }


print("\n" + json.dumps({"fill": fill, "count": count, "look": look}[sys.argv[1]]()))
