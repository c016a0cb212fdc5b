"""Exports of throwaway brokers, by the management API and by `rabbitmqctl`. The password is `old secret`."""

from __future__ import annotations

import json
from pathlib import Path

EXPORTS = {path.stem: json.loads(path.read_text()) for path in Path(__file__).parent.glob("*.json")}


def pasted(export: dict) -> dict:
    """The variables for an export, as docs/reference/broker-objects.md says."""
    rights = ("permissions", "topic_permissions")
    users = [
        user | {kind: [one for one in export[kind] if one["user"] == user["name"]] for kind in rights}
        for user in export["users"]
        if user["name"] != "guest"
    ]
    queues = [{"type": "classic", **queue} for queue in export["queues"]]
    same = ("vhosts", "exchanges", "bindings", "policies", "parameters")
    lists = {
        "operator_policies": [],
        "users": users,
        "extra_queues": queues,
        **{kind: export[kind] for kind in same},
    }
    return {f"stack_{name}": entries for name, entries in lists.items()}
