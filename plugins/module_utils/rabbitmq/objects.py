"""Brings declared and exported objects of RabbitMQ to the same form, so that they can be compared.

Declared objects are the variables of the role rabbitmq, see `document`; exported ones are the answer of
``GET /api/definitions``.
"""

from __future__ import annotations

import base64
import hashlib
import hmac
import json
import re
from collections.abc import Container
from typing import Any

Fields = dict[str, Any]
Identity = tuple[str, ...]
Objects = dict[Identity, Fields]

# The queue of beat's ticks, which show that beat works; rabbitry_probe.py of celery_app declares it too.
TICK_QUEUE = "rabbitry.ticks"
# The prefix of the queues that hold messages while conversion.py replaces their own queues.
CONVERTING = "rabbitry.converting"
HASHING = "rabbit_password_hashing_sha256"
DIGESTS = {
    HASHING: hashlib.sha256,
    "rabbit_password_hashing_sha512": hashlib.sha512,
    "rabbit_password_hashing_md5": hashlib.md5,
}
SALT_BYTES = 4
# RabbitMQ keeps the limits of virtual hosts and operator policies as parameters of these components.
LIMITS, OPERATOR = "vhost-limits", "operator_policy"
COMPONENTS = {OPERATOR: "operator policy"}
IDENTITY: dict[str, Identity] = {
    "vhosts": ("name",),
    "users": ("name",),
    "permissions": ("vhost", "user"),
    "topic_permissions": ("vhost", "user", "exchange"),
    "exchanges": ("vhost", "name"),
    "queues": ("vhost", "name"),
    "bindings": ("vhost", "source", "destination_type", "destination", "routing_key", "arguments"),
    "policies": ("vhost", "name"),
    "parameters": ("vhost", "component", "name"),
}


def hash_password(password: str, salt: bytes, algorithm: str = HASHING) -> str:
    """Return RabbitMQ's password hash: base64 of the salt followed by the digest of salt and password."""
    digest = DIGESTS[algorithm](salt + password.encode())
    return base64.b64encode(salt + digest.digest()).decode()


def salt_for(user: str) -> bytes:
    """Return a fixed salt for the user's password, so that the document does not change with each run."""
    return hashlib.sha256(b"rabbitry\0" + user.encode()).digest()[:SALT_BYTES]


def has_own_salt(user: str, stored_hash: str) -> bool:
    """Tell whether Rabbitry has set the user's password: RabbitMQ itself draws a random salt."""
    # Five characters of base64 have 30 of the salt's 32 bits, and none of the digest.
    return stored_hash[:5] == base64.b64encode(salt_for(user)).decode()[:5]


def is_hash(text: str, algorithm: str) -> bool:
    """Tell whether ``text`` has the form of a password's hash by this algorithm."""
    is_base64 = re.fullmatch(r"[A-Za-z0-9+/]+=*", text)
    return bool(is_base64) and len(text) == len(hash_password("", bytes(SALT_BYTES), algorithm))


def password_matches(stored_hash: str, password: str, algorithm: str = HASHING) -> bool:
    """Tell whether ``stored_hash`` was made from ``password``, by hashing it again with the stored salt."""
    if algorithm not in DIGESTS or not stored_hash:
        return False
    try:
        salt = base64.b64decode(stored_hash)[:SALT_BYTES]
    except ValueError:
        return False
    return hmac.compare_digest(hash_password(password, salt, algorithm), stored_hash)


def objects(exported: Fields) -> dict[str, Objects]:
    """Index a declared or exported definitions document as ``{kind: {identity: fields}}``, with the fields
    normalised so that the two can be compared.
    """
    return {
        kind: {
            identity(kind, entry): _facts(kind, entry)
            for entry in exported.get(kind) or []
            # After all limits of a virtual host were removed, an empty parameter remains.
            if kind != "parameters" or entry["component"] != LIMITS or entry["value"]
        }
        for kind in IDENTITY
    }


def identity(kind: str, entry: Fields) -> Identity:
    """Return the fields that identify ``entry`` among objects of its kind."""
    parts = (entry.get(key, {} if key == "arguments" else "") for key in IDENTITY[kind])
    return tuple(part if isinstance(part, str) else json.dumps(part, sort_keys=True) for part in parts)


def bindings_to(queues: Container[Identity], definitions: Fields) -> list[Fields]:
    """Return the bindings in a definitions document that lead to these queues."""
    return [
        binding
        for binding in definitions["bindings"]
        if binding["destination_type"] == "queue" and (binding["vhost"], binding["destination"]) in queues
    ]


def describe(kind: str, one: Identity) -> str:
    """Describe the RabbitMQ object of this ``kind`` with the identity ``one`` for a message, such as ``queue
    `a` on vhost `b```.
    """
    if kind == "bindings":
        vhost, source, _, destination, key, _ = one
        return f"binding `{source}` -> `{destination}` by `{key}` on vhost `{vhost}`"
    if kind == "permissions":
        return f"permissions of user `{one[1]}` on vhost `{one[0]}`"
    if kind == "topic_permissions":
        return f"topic permissions of user `{one[1]}` for exchange `{one[2]}` on vhost `{one[0]}`"
    if kind == "parameters":
        vhost, component, parameter = one
        if component == LIMITS:
            return f"limits of vhost `{vhost}`"
        return f"{COMPONENTS.get(component, component)} `{parameter}` on vhost `{vhost}`"
    name = {"policies": "policy"}.get(kind, kind.removesuffix("s"))
    return f"{name} `{one[-1]}`" + (f" on vhost `{one[0]}`" if len(one) > 1 else "")


def _facts(kind: str, entry: Fields) -> Fields:
    entry = DEFAULTS.get(kind, {}) | entry
    match kind:
        case "vhosts":
            default = entry.get("default_queue_type") or (entry.get("metadata") or {}).get(
                "default_queue_type"
            )
            return {"default_queue_type": None if default == "undefined" else default}
        case "users":
            algorithm = entry.get("hashing_algorithm", HASHING)
            facts = {"password_hash": entry.get("password_hash"), "algorithm": algorithm}
            return {"tags": tags(entry), **facts, "limits": entry.get("limits") or {}}
        case "permissions":
            return {key: entry[key] for key in ("configure", "write", "read")}
        case "topic_permissions":
            return {key: entry[key] for key in ("write", "read")}
        case "parameters":
            return {"value": entry["value"]}
        case "exchanges":
            shape = {key: entry[key] for key in ("type", "internal", "durable", "auto_delete")}
            return shape | {"arguments": entry["arguments"] or {}}
        case "queues":
            # A queue without a type is a classic one; only newer brokers export that.
            arguments = {"x-queue-type": entry.get("type", "classic")} | (entry["arguments"] or {})
            return {"durable": entry["durable"], "auto_delete": entry["auto_delete"], "arguments": arguments}
        case "policies":
            return {key: entry[key] for key in ("pattern", "definition", "apply-to", "priority")}
        case _:
            return {}


def tags(user: Fields) -> list[str]:
    """Return a user's tags as a sorted list, which older brokers export as one text."""
    listed = user.get("tags") or []
    return sorted(
        tag.strip() for tag in (listed.split(",") if isinstance(listed, str) else listed) if tag.strip()
    )


# Defaults for fields that a declaration may leave out, but RabbitMQ 3.10 requires.
DEFAULTS: dict[str, Fields] = {
    "exchanges": {
        "type": "direct",
        "durable": True,
        "auto_delete": False,
        "internal": False,
        "arguments": {},
    },
    "queues": {"durable": True, "auto_delete": False, "arguments": {}},
    "bindings": {"destination_type": "queue", "routing_key": "", "arguments": {}},
    "policies": {"apply-to": "all", "priority": 0},
    "operator_policies": {"apply-to": "queues", "priority": 0},
}


def document(declared: Fields) -> dict[str, list[Fields]]:
    """Return the declared definitions as a document for a broker, with hashes in place of passwords."""
    users = declared.get("users") or []
    default_types = {vhost["name"]: vhost.get("default_queue_type") for vhost in declared.get("vhosts") or []}
    return {
        "vhosts": [_virtual_host(vhost) for vhost in declared.get("vhosts") or []],
        "users": [
            {
                "name": user["name"],
                **_hashed(user),
                "tags": tags(user),
                "limits": user.get("limits") or {},
            }
            for user in users
        ],
        "permissions": _of_users(users, "permissions"),
        "topic_permissions": _of_users(users, "topic_permissions"),
        "exchanges": _with_defaults(declared, "exchanges"),
        "queues": [
            _with_type(queue, default_types.get(queue["vhost"]))
            for queue in _with_defaults(declared, "queues")
        ],
        "bindings": _with_defaults(declared, "bindings"),
        "policies": _with_defaults(declared, "policies"),
        "parameters": _parameters(declared),
    }


def _hashed(user: Fields) -> Fields:
    """The hash of a declared user's password, or the hash that it was declared with."""
    if user.get("password_hash") is not None:
        algorithm = user.get("hashing_algorithm") or HASHING
        return {"password_hash": user["password_hash"], "hashing_algorithm": algorithm}
    return {
        "password_hash": hash_password(user["password"], salt_for(user["name"])),
        "hashing_algorithm": HASHING,
    }


def _of_users(users: list[Fields], kind: str) -> list[Fields]:
    return [{"user": user["name"], **permission} for user in users for permission in user.get(kind) or []]


def _parameters(declared: Fields) -> list[Fields]:
    """Return the declared runtime parameters, including the limits of virtual hosts and the operator
    policies, which RabbitMQ stores as parameters.
    """
    limits = [
        {"vhost": vhost["name"], "component": LIMITS, "name": "limits", "value": vhost["limits"]}
        for vhost in declared.get("vhosts") or []
        if vhost.get("limits")
    ]
    policies = [
        {
            "vhost": policy["vhost"],
            "component": OPERATOR,
            "name": policy["name"],
            "value": {key: policy[key] for key in ("pattern", "definition", "apply-to", "priority")},
        }
        for policy in _with_defaults(declared, "operator_policies")
    ]
    return [*limits, *policies, *(declared.get("parameters") or [])]


def _with_defaults(declared: Fields, kind: str) -> list[Fields]:
    return [{**DEFAULTS[kind], **entry} for entry in declared.get(kind) or []]


def _virtual_host(vhost: Fields) -> Fields:
    default = {"default_queue_type": vhost["default_queue_type"]} if vhost.get("default_queue_type") else {}
    metadata = {"description": vhost.get("description") or "", "tags": vhost.get("tags") or [], **default}
    # RabbitMQ 3.10 reads the type from the metadata, and only when it creates the virtual host.
    return {"name": vhost["name"], **default, **({"metadata": metadata} if any(metadata.values()) else {})}


def _with_type(queue: Fields, default_type: str | None) -> Fields:
    arguments = queue.get("arguments") or {}
    return {**queue, "arguments": {"x-queue-type": default_type, **arguments} if default_type else arguments}
