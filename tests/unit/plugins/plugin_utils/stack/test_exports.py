"""The entries of RabbitMQ's own exports work as they are. Those in exports/ are of throwaway brokers."""

from __future__ import annotations

import json
from pathlib import Path

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.rabbitmq import definitions, objects
from ansible_collections.rabbitry.stack.plugins.plugin_utils.plan.make import as_variable

from tests.unit.shared.stack.healthy_model import faults_of
from tests.unit.shared.stack.plans import planned

EXPORTS = {path.stem: json.loads(path.read_text()) for path in Path(__file__).with_name("exports").iterdir()}
HASH = EXPORTS["4.2.5-api"]["users"][0]["password_hash"]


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


@pytest.mark.parametrize("name", sorted(EXPORTS))
def test_an_export_is_declared_as_it_was(name: str) -> None:
    variables, export = pasted(EXPORTS[name]), EXPORTS[name]
    assert faults_of(variables) == []
    plan = planned(**variables)
    there = objects.objects(objects.document(as_variable(plan.rabbitmq)))
    # Only the management API exports each object in the form in which it is compared.
    was = objects.objects(EXPORTS[name.replace("ctl", "api")])
    assert was.pop("vhosts").keys() <= there["vhosts"].keys()
    for kind, entries in was.items():
        wanted = {key: facts for key, facts in entries.items() if "guest" not in key}
        assert {key: there[kind].get(key) for key in wanted} == wanted
    assert not any(key[1].startswith("amq.") for key in there["exchanges"])
    assert not any(secret.startswith("user/") for secret in plan.accounts.secrets)
    billing = there["users"][("billing",)]
    assert objects.password_matches(billing["password_hash"], "old secret", billing["algorithm"])
    (vhost,) = (one for one in plan.rabbitmq.vhosts if one["name"] == "billing")
    assert vhost.get("tags") == (["production", "eu"] if "metadata" in export["vhosts"][0] else None)


@pytest.mark.parametrize(
    ("user", "message"),
    [
        ({"password": "a", "password_hash": HASH}, "has both"),
        ({"password_hash": "old secret"}, "is not a hash of"),
        ({"password_hash": HASH, "hashing_algorithm": "rabbit_password_hashing_sha512"}, "is not a hash of"),
        ({"permissions": [{"user": "y", "configure": "", "write": "", "read": ""}]}, "of the user `y`"),
    ],
)
def test_a_user_that_would_get_another_login_is_refused(user: dict, message: str) -> None:
    (fault,) = faults_of({"stack_users": [{"name": "x", **user}], "stack_bindings": []})
    assert message in fault.message and HASH not in fault.message and "old secret" not in fault.message


def test_a_password_that_was_changed_in_the_broker_is_a_difference() -> None:
    declared = {"users": [{"name": "billing", "password_hash": HASH}]}
    assert definitions.compare(declared, objects.document(declared)) == []
    other = objects.document({"users": [{"name": "billing", "password": "new"}]})
    (change,) = definitions.compare(declared, other)
    assert change.before["password"] == "another" and HASH not in repr(change)
