"""Each guarantee of the manual holds with each supported Celery, on one broker and on three, or `up` warns.

The application is imported by that Celery, with the variables of the plan. tests/cluster has real brokers.
"""

from __future__ import annotations

import json
import re
import shutil
import subprocess
from dataclasses import asdict

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.checks.broker_objects import Binding
from ansible_collections.rabbitry.stack.plugins.module_utils.checks.task_routes import Router
from ansible_collections.rabbitry.stack.plugins.module_utils.releases.import_check import import_check
from ansible_collections.rabbitry.stack.plugins.module_utils.services.environment_file import environment_file
from ansible_collections.rabbitry.stack.plugins.plugin_utils.preflight.application import without_copies
from ansible_collections.rabbitry.stack.plugins.plugin_utils.stack import application_facts
from ansible_collections.rabbitry.stack.plugins.plugin_utils.stack.loader_variables import (
    celery_loader_variables,
)

from tests.support.celery_faults.library import LIB
from tests.support.repository import ROOT
from tests.unit.shared.stack.plans import ALONE, CLUSTER, planned

pytestmark = pytest.mark.long

DECISIONS = {
    "stack_app_source": "../shop",
    "stack_celery_set": "",
    "stack_queue_type": "",
    "stack_queues": [],
    "stack_workers": [{"name": "default", "concurrency": 0}],
    "stack_bindings": [],
}
CODE = """\
from celery import Celery
app = Celery("shop")
@app.task(name="shop.mail", queue="mails", ignore_result=True)
def mail(): pass
"""
VERSIONS = (
    "import celery, json, kombu; print(json.dumps({m.__name__: m.__version__ for m in (celery, kombu)}))"
)
# What a sender does at a stand-in for the broker.
SENDER = """
import broker, celery, json, shop
cluster, ways = broker.Cluster(), []
def note(exchange, routing_key, **_): ways.append([getattr(exchange, "name", exchange), routing_key])
celery.signals.before_task_publish.connect(note)
shop.mail.apply_async(countdown=0.5)
print(json.dumps({"way": ways[0], "is_confirmed": cluster.published[-1][1], "is_late": shop.mail.acks_late}))
"""
OF_QUORUM_QUEUES = {"dead-letter-strategy", "delivery-limit"}


class Setup:
    """A new stack after its first `up`: the plan, the warnings, and what a sender does."""

    def __init__(self, python, folder, groups, acknowledge=""):
        self.python, self.folder, self.is_cluster = python, folder, len(groups["brokers"]) > 1
        state = str(folder / "state")

        def plan():
            stored = {"application_facts": application_facts.read(state)}
            on = groups["workers"][0]
            return planned(groups, on, stored=stored, stack_acknowledge=acknowledge, **DECISIONS)

        shutil.copytree(LIB, folder / "lib")
        shutil.copy(ROOT / "tests/support/celery_faults/broker.py", folder)
        (folder / "shop.py").write_text(CODE)
        self.variables = {}
        application_facts.remember(state, "app", pins=json.loads(self.run(VERSIONS)))
        first = plan()
        role = first.by_app["app"].celery_app
        of_roles = {f"celery_app_{name}": value for name, value in asdict(role).items()}
        self.warnings = without_copies(first.apps[0], of_roles, state)
        (folder / "lib/stack_settings.json").write_text(json.dumps(role.settings))
        self.variables = celery_loader_variables(role.settings, **role.defaults) | {
            "PYTHONPATH": str(folder / "lib"),
            "RABBITRY_OWN_QUEUES": "yes",
            "CELERY_BROKER_URL": role.broker_url,
        }
        (folder / "celery.env").write_text(environment_file(self.variables))
        report = import_check("shop", folder, python, "", str(folder / "celery.env")).report
        application_facts.remember_report({**role.facts, "directory": state}, report)
        self.plan, self.sent = plan(), json.loads(self.run(SENDER))
        self.types = {
            queue["name"]: queue["arguments"].get("x-queue-type", "classic")
            for queue in self.plan.rabbitmq.queues
        }

    def run(self, code):
        done = subprocess.run(
            [self.python, "-c", code], cwd=self.folder, env=self.variables, capture_output=True, text=True
        )
        assert not done.returncode, done.stderr
        return done.stdout


def copies_of_queues(setup, late):
    kinds = {setup.types[name] for name in ("celery", "mails", "tasks.dead", "rabbitry.ticks")}
    # One broker has no host for a copy, and gets the queues of plain Celery.
    if not setup.is_cluster:
        return kinds == {"classic"}
    return set(setup.types.values()) == {setup.plan.rabbitmq.vhosts[0]["default_queue_type"]} == {"quorum"}


def confirms(setup, late):
    return late.sent["is_confirmed"] and setup.sent["is_confirmed"]


def dead_letters(setup, late):
    def has_policy(name):
        [keys] = (one["definition"] for one in setup.plan.rabbitmq.policies if re.match(one["pattern"], name))
        # RabbitMQ ignores a whole policy for a classic queue when one of its keys is for quorum queues only.
        fits = setup.types[name] == "quorum" or not OF_QUORUM_QUEUES & keys.keys()
        return fits and keys["dead-letter-exchange"] == "tasks.dead"

    return has_policy("celery") and has_policy("mails") and "tasks.dead" in setup.types


def countdowns(setup, late):
    exchange, key = setup.sent["way"]
    if not exchange:
        return key == "mails" and setup.plan.rabbitmq.consumer_timeout > 365 * 24 * 3600
    bindings = [
        Binding(one["source"], one["destination_type"], one["destination"], one["routing_key"], "")
        for one in setup.plan.rabbitmq.bindings
    ]
    return list(Router(bindings).routes(exchange, key)) == ["mails"]


def late_acknowledgement(setup, late):
    return late.sent["is_late"] and not setup.sent["is_late"]


def single_beat(setup, late):
    if setup.is_cluster:
        setup.run("import rabbitry_redbeat, redbeat")
    return setup.plan.by_app["app"].celery_beat.failover == setup.is_cluster


# {guarantee: the words of the warning by which `up` may say that it does not hold}
GUARANTEES = {
    copies_of_queues: "unreplicated classic queues, since Celery before 5.5",
    confirms: None,
    dead_letters: None,
    countdowns: None,
    late_acknowledgement: None,
    single_beat: None,
}


class TestEachCelery:
    @pytest.fixture(scope="class", params=[ALONE, CLUSTER], ids=["one broker", "three brokers"])
    @classmethod
    def setups(cls, request, python, tmp_path_factory):
        return [Setup(python, tmp_path_factory.mktemp("stack"), request.param, ack) for ack in ("", "late")]

    @pytest.mark.parametrize("holds", GUARANTEES, ids=lambda holds: holds.__name__)
    def test_a_guarantee_holds_or_up_warns(self, setups, holds):
        words = GUARANTEES[holds]
        is_warned = any(words and words in warning for warning in setups[0].warnings)
        assert holds(*setups) != is_warned, setups[0].warnings
