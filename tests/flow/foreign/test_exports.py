"""Exports of RabbitMQ 3.10, 4.0 and 4.3 are taken over, and their users log in with their old passwords."""

from __future__ import annotations

import json
from collections.abc import Iterator

import pytest

from tests.support.checkout import CLONE, Checkout
from tests.support.exports import EXPORTS, pasted

pytestmark = [pytest.mark.hosts, pytest.mark.steps, pytest.mark.long]

LOCAL = f"{CLONE}/inventory/group_vars/local.yml"
LOGINS = {"billing": "billing", "strong": "/", "Ops Team": "plain"}
# Prints for each user whether the old password, and whether the hash, opens their virtual host.
LOG_IN = """\
import json, sys, pika
def opens(user, password, vhost):
    login = pika.PlainCredentials(user, password)
    try:
        pika.BlockingConnection(pika.ConnectionParameters("127.0.0.1", 5672, vhost, login)).close()
    except pika.exceptions.ProbableAuthenticationError:
        return False
    return True
asked = json.load(sys.stdin)
print(json.dumps([[opens(user, "old secret", at), opens(user, hashed, at)] for user, at, hashed in asked]))
"""


def declare(checkout: Checkout, name: str, *, with_mirrors: bool = False) -> None:
    """Write an export into the inventory, with what the hints say about a deleted exchange and mirrors."""
    variables = pasted(EXPORTS[name])
    variables["stack_exchanges"] = [*variables["stack_exchanges"], {"vhost": "plain", "name": "gone"}]
    policies = variables["stack_policies"]
    variables["stack_policies"] = [
        one for one in policies if with_mirrors or "ha-mode" not in one["definition"]
    ]
    checkout.host.write(LOCAL, json.dumps(variables))


@pytest.fixture(scope="module")
def checkout() -> Iterator[Checkout]:
    with Checkout.fresh("exports") as found:
        yield found


def test_a_policy_for_mirrors_is_refused_before_anything_is_installed(checkout: Checkout) -> None:
    declare(checkout, "3.10.8-api", with_mirrors=True)
    said = checkout.inv("up", seconds=300, check=False)
    assert said.rc == 1 and "`stack_policies (ha-all)` has `ha-mode`" in said.text
    assert not checkout.host.exists("/usr/sbin/rabbitmqctl")


def test_a_new_broker_begins_with_an_export(checkout: Checkout) -> None:
    declare(checkout, "3.10.8-ctl")
    checkout.inv("up", "--servers-only", seconds=900)


@pytest.mark.parametrize("name", ["3.10.8-ctl", "4.0.5-ctl", "4.3.6-api"])
def test_its_users_log_in_and_nothing_differs(checkout: Checkout, name: str) -> None:
    declare(checkout, name)
    checkout.inv("topology", seconds=300)
    (found,) = json.loads(checkout.inv("topology", "--plan", "--json", seconds=300).out)
    assert found["plan"] == []
    hashes = {user["name"]: user["password_hash"] for user in EXPORTS[name]["users"]}
    there = json.loads(checkout.host.run("rabbitmqctl -q export_definitions -", seconds=120).out)
    assert {user["name"]: user["password_hash"] for user in there["users"] if user["name"] in LOGINS} == {
        user: hashes[user] for user in LOGINS
    }
    asked = json.dumps([[user, vhost, hashes[user]] for user, vhost in LOGINS.items()])
    answer = checkout.host.run([f"{CLONE}/.venv/bin/python", "-c", LOG_IN], stdin=asked)
    assert json.loads(answer.out) == [[True, False]] * len(LOGINS)
