"""What RabbitMQ's management API lists for the objects that a stack declares."""

from __future__ import annotations

from dataclasses import replace
from urllib.parse import quote

from ansible_collections.rabbitry.stack.plugins.module_utils.checks.broker_objects import BrokerObjects
from ansible_collections.rabbitry.stack.plugins.module_utils.facts.sections.rabbitmq import VhostObjects
from ansible_collections.rabbitry.stack.plugins.plugin_utils.stack.celery_topology import celery_topology

from rabbitry.stack.model import Stack
from tests.unit.shared.stack.stack_document import document


class Lists:
    def __init__(self, queues, queue_type="quorum"):
        stack = Stack.from_data(document())
        app = replace(stack.app, vhost="app", exchange="tasks", queues=tuple(queues), queue_type=queue_type)
        self.stack = replace(stack, apps=(app,))
        declared = celery_topology(list(queues), "app", "tasks", queue_type)
        self.queues = [{**one, "type": queue_type} for one in declared["queues"]]
        self.policies, self.bindings = declared["policies"], declared["bindings"]

    def bind(self, source, destination, key, kind="queue"):
        ends = {"source": source, "destination": destination, "destination_type": kind}
        self.bindings.append({**ends, "routing_key": key})

    def policy(self, name, pattern, priority, definition, to="all"):
        entry = {"name": name, "pattern": pattern, "priority": priority, "definition": definition}
        self.policies.append({**entry, "apply-to": to})

    def answers(self):
        bindings = [{**one, "properties_key": quote(one["routing_key"])} for one in self.bindings]
        return {"queues": self.queues, "policies": self.policies, "bindings": bindings}

    def objects(self):
        return BrokerObjects.from_answers(VhostObjects(**self.answers()))
