"""The entries of RabbitMQ's own exports work as they are."""

from __future__ import annotations

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.rabbitmq import definitions, objects
from ansible_collections.rabbitry.stack.plugins.plugin_utils.inventory.broker import check_policies
from ansible_collections.rabbitry.stack.plugins.plugin_utils.plan.make import as_variable

from tests.support.exports import EXPORTS, pasted
from tests.unit.shared.stack.healthy_model import faults_of
from tests.unit.shared.stack.plans import planned

HASH = EXPORTS["4.2.5-api"]["users"][0]["password_hash"]


@pytest.mark.parametrize("name", sorted(EXPORTS))
def test_an_export_is_declared_as_it_was(name: str) -> None:
    variables, export = pasted(EXPORTS[name]), EXPORTS[name]
    # RabbitMQ 4.3 refuses a permission for an exchange that does not exist; older ones keep it.
    left_over = [one for one in export["topic_permissions"] if one["exchange"] == "gone"]
    assert ["the exchange `gone`" in one.message for one in faults_of(variables)] == [True] * len(left_over)
    plan = planned(**variables)
    there = objects.objects(objects.document(as_variable(plan.rabbitmq)))
    # Only the management API exports each object in the form in which it is compared.
    was = objects.objects(EXPORTS[name.replace("ctl", "api")])
    assert was.pop("vhosts").keys() <= there["vhosts"].keys()
    for kind, entries in was.items():
        wanted = {key: facts for key, facts in entries.items() if not {"guest", "amq.rabbitmq.log"} & {*key}}
        assert {key: there[kind].get(key) for key in wanted} == wanted
    assert not any(key[1].startswith("amq.") for key in there["exchanges"])
    assert not any(secret.startswith("user/") for secret in plan.accounts.secrets)
    billing = there["users"][("billing",)]
    assert objects.password_matches(billing["password_hash"], "old secret", billing["algorithm"])
    (vhost,) = (one for one in plan.rabbitmq.vhosts if one["name"] == "billing")
    assert vhost.get("tags") == (["production", "eu"] if "metadata" in export["vhosts"][0] else None)


@pytest.mark.parametrize(
    ("export", "release", "refused"),
    [("3.10.8", "3.10.8-1", 0), ("3.10.8", "", 0), ("3.10.8", "4.0.5-6", 2), ("4.3.6", "3.10.8", 0)],
)
def test_a_policy_for_mirrors_is_refused_where_there_are_none(export, release, refused) -> None:
    faults = list(check_policies(pasted(EXPORTS[f"{export}-api"]), release, "web1"))
    assert ["`ha-mode`" in one.message and "4.0.5 on host web1" in one.message for one in faults] == [
        True
    ] * refused


def test_a_number_of_a_policy_may_come_as_text_and_must_be_one() -> None:
    policy = {"name": "a", "pattern": "", "definition": {"max-length": "5000", "of-a-plugin": "7"}}
    assert planned(stack_policies=[policy]).rabbitmq.policies[-1]["definition"] == {
        "max-length": 5000,
        "of-a-plugin": "7",
    }
    (fault,) = faults_of({"stack_policies": [policy | {"definition": {"message-ttl": "1h"}}]})
    assert "`stack_policies[0].definition.message-ttl` is `1h` and must be a whole number" in fault.message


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
