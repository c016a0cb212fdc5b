"""The argument specification of RabbitMQ's declared definitions, for modules."""

from __future__ import annotations

from typing import Any

from ..arguments.spec import Spec, extended
from ..records.ledger import ROOT
from .objects import DIGESTS

TEXT: dict[str, Any] = {"type": "str", "required": True}
PERMISSION = dict.fromkeys(("vhost", "configure", "write", "read"), TEXT)
TOPIC = dict.fromkeys(("vhost", "exchange", "write", "read"), TEXT)
PASSWORDS = ("password", "password_hash")
USER: dict[str, Any] = {
    "name": TEXT,
    "password": {"type": "str", "no_log": True},
    "password_hash": {"type": "str", "no_log": True},
    "hashing_algorithm": {"type": "str", "choices": list(DIGESTS)},
    "tags": {"type": "list", "elements": "str", "default": []},
    "permissions": {"type": "list", "elements": "dict", "options": PERMISSION, "default": []},
    "topic_permissions": {"type": "list", "elements": "dict", "options": TOPIC, "default": []},
    "limits": {"type": "dict", "default": {}},
}
VHOST: dict[str, Any] = {
    "name": TEXT,
    "default_queue_type": {"type": "str"},
    "description": {"type": "str"},
    "tags": {"type": "list", "elements": "str"},
    "may_keep_type": {"type": "bool", "default": False},
    "limits": {"type": "dict", "default": {}},
}
RAW: dict[str, Any] = {"type": "list", "elements": "dict", "default": []}
DECLARED: dict[str, Any] = {
    "vhosts": {"type": "list", "elements": "dict", "options": VHOST, "default": []},
    "users": {
        "type": "list",
        "elements": "dict",
        "options": USER,
        "default": [],
        "required_one_of": [PASSWORDS],
        "mutually_exclusive": [PASSWORDS],
    },
    **dict.fromkeys(("exchanges", "queues", "bindings", "policies", "operator_policies", "parameters"), RAW),
    "client_bindings": RAW,
}


def with_definitions(spec: Spec) -> Spec:
    """Complete the arguments of a module that compares the broker with its declared `definitions`."""
    return extended(spec, definitions={"options": DECLARED}, ledgers={"default": str(ROOT)})
