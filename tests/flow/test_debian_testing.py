"""Debian testing, whose RabbitMQ is the newest: a Flask project runs, is backed up, and gets more objects."""

from __future__ import annotations

import json
from collections.abc import Iterator
from typing import Any

import pytest

from tests.flow import flower
from tests.projects import flask_project
from tests.support.broker import deny_deprecated_features
from tests.support.checkout import CLONE, Checkout
from tests.support.wait import wait_until

pytestmark = [pytest.mark.hosts, pytest.mark.steps, pytest.mark.long]

LOCAL = f"{CLONE}/inventory/group_vars/local.yml"
UP, QUICK = 300, 120
# An object of each kind. The broker's own export leaves internal exchanges out since 4.2.9.
DECLARED: dict[str, Any] = {
    "stack_vhosts": [{"name": "reports", "limits": {"max-queues": 50}}],
    "stack_users": [
        {
            "name": "shop",
            "tags": ["monitoring"],
            "permissions": [{"vhost": "reports", "configure": "^shop", "write": ".*", "read": ".*"}],
            "topic_permissions": [{"vhost": "reports", "exchange": "logs", "write": "^eu[.]", "read": ".*"}],
            "limits": {"max-channels": 20},
        }
    ],
    "stack_exchanges": [
        {"vhost": "reports", "name": "logs", "type": "topic"},
        {"vhost": "reports", "name": "inside", "type": "fanout", "internal": True},
    ],
    "stack_extra_queues": [
        {"vhost": "reports", "name": name, "type": name} for name in ("classic", "quorum", "stream")
    ],
    "stack_bindings": [
        {"vhost": "reports", "source": "logs", "destination": "classic", "routing_key": "*.error"},
        {"vhost": "reports", "source": "logs", "destination": "inside", "destination_type": "exchange"},
        {"vhost": "reports", "source": "inside", "destination": "quorum"},
    ],
    "stack_policies": [
        {"vhost": "reports", "name": "short", "pattern": "^x", "definition": {"max-length": 1000}}
    ],
    "stack_operator_policies": [
        {"vhost": "reports", "name": "cap", "pattern": "^x", "definition": {"expires": 10**8}}
    ],
    "stack_parameters": [
        {
            "vhost": "reports",
            "component": "shovel",
            "name": "move",
            "value": {
                "src-protocol": "amqp091",
                "src-uri": "amqp:///reports",
                "src-queue": "classic",
                "dest-protocol": "amqp091",
                "dest-uri": "amqp:///reports",
                "dest-queue": "quorum",
            },
        },
        {
            "vhost": "reports",
            "component": "federation-upstream",
            "name": "other",
            "value": {"uri": "amqp:///app"},
        },
    ],
}


def heard(checkout: Checkout) -> int:
    """How many tasks Flower has heard of by the events of workers."""
    return len(flower.task_states(checkout))


def plan(checkout: Checkout) -> list[tuple[str, str]]:
    """What `./inv topology` would do, as action and object."""
    (found,) = json.loads(checkout.inv("topology", "--plan", "--json", seconds=QUICK).out)
    return [(one["action"], one["what"]) for one in found["plan"]]


@pytest.fixture(scope="module")
def newest() -> Iterator[Checkout]:
    with Checkout.fresh("newest", "testing") as found:
        deny_deprecated_features(found.host)
        flask_project.write(found.host)
        found.host.write(LOCAL, json.dumps(flask_project.DECISIONS))
        yield found


def test_up_ends_with_every_promise_kept(newest: Checkout) -> None:
    newest.inv("up", seconds=UP)
    assert "checks passed" in newest.inv("smoke", seconds=QUICK).out


def test_a_task_of_the_project_s_own_runs(newest: Checkout) -> None:
    said = newest.inv("run", "--", "python", "-c", flask_project.ASK, seconds=QUICK).out
    assert said.strip() == "shopfront"


def test_a_backup_is_restored_after_a_worker_was_restarted(newest: Checkout) -> None:
    newest.inv("backup", seconds=QUICK)
    newest.inv("restart", "worker", seconds=QUICK)
    newest.inv("restore", "--yes", seconds=QUICK)
    assert plan(newest) == []


def test_a_second_up_changes_nothing_and_doctor_is_silent(newest: Checkout) -> None:
    newest.inv("up", "--full", seconds=UP)
    assert newest.changed() == 0
    assert "no problem found" in newest.inv("doctor", seconds=QUICK).out


def test_objects_of_every_kind_are_declared_once(newest: Checkout) -> None:
    newest.host.write(LOCAL, json.dumps(flask_project.DECISIONS | DECLARED))
    newest.inv("topology", seconds=QUICK)
    assert plan(newest) == []
    newest.inv("up", "--full", seconds=UP)
    # Only the host's record of its variables: `topology` applies a part of them, and leaves that to `up`.
    assert newest.changed() == 1
    # An empty stream is not worth a word.
    assert "reports/" not in newest.inv("backup", seconds=QUICK).text


def test_pruning_leaves_flower_its_events(newest: Checkout) -> None:
    newest.host.write(LOCAL, json.dumps(flask_project.DECISIONS | DECLARED | {"stack_prune": True}))
    newest.inv("topology", seconds=QUICK)
    assert plan(newest) == []
    before = heard(newest)
    assert "checks passed" in newest.inv("smoke", seconds=QUICK).out
    wait_until(lambda: heard(newest) > before, 30, "Flower hears of the tasks that smoke has sent")


def test_status_and_doctor_need_no_statistics(newest: Checkout) -> None:
    without = {"rabbitmq_settings": {"deprecated_features.permit.management_metrics_collection": False}}
    newest.host.write(LOCAL, json.dumps(flask_project.DECISIONS | DECLARED | without))
    newest.inv("up", seconds=UP)
    assert "nothing wrong" in newest.inv("status", seconds=QUICK).out
    assert "no problem found" in newest.inv("doctor", seconds=QUICK).out
    newest.host.run(["systemctl", "stop", "stack-worker-default"])
    assert newest.inv("status", seconds=QUICK, check=False).rc == 1
