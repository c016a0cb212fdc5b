"""The argument specification of RabbitMQ's declared definitions, for modules."""

from __future__ import annotations

from typing import Any

from ..arguments.spec import Spec, extended
from ..records.ledger import ROOT

TEXT: dict[str, Any] = {"type": "str", "required": True}
PERMISSION = dict.fromkeys(("vhost", "configure", "write", "read"), TEXT)
TOPIC = dict.fromkeys(("vhost", "exchange", "write", "read"), TEXT)
USER: dict[str, Any] = {
    "name": TEXT,
    "password": {**TEXT, "no_log": True},
    "tags": {"type": "list", "elements": "str", "default": []},
    "permissions": {"type": "list", "elements": "dict", "options": PERMISSION, "default": []},
    "topic_permissions": {"type": "list", "elements": "dict", "options": TOPIC, "default": []},
    "limits": {"type": "dict", "default": {}},
}
VHOST: dict[str, Any] = {
    "name": TEXT,
    "default_queue_type": {"type": "str"},
    "may_keep_type": {"type": "bool", "default": False},
    "limits": {"type": "dict", "default": {}},
}
RAW: dict[str, Any] = {"type": "list", "elements": "dict", "default": []}
DECLARED: dict[str, Any] = {
    "vhosts": {"type": "list", "elements": "dict", "options": VHOST, "default": []},
    "users": {"type": "list", "elements": "dict", "options": USER, "default": []},
    **dict.fromkeys(("exchanges", "queues", "bindings", "policies", "operator_policies", "parameters"), RAW),
    "client_bindings": RAW,
}


def with_definitions(spec: Spec) -> Spec:
    """Complete the arguments of a module that compares the broker with its declared `definitions`."""
    return extended(spec, definitions={"options": DECLARED}, ledgers={"default": str(ROOT)})
