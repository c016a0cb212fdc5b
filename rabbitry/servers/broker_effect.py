"""Asks RabbitMQ what its policies and bindings do to the applications' tasks."""

from __future__ import annotations

import contextlib
from collections.abc import Mapping
from http.client import HTTPException

from ansible_collections.rabbitry.stack.plugins.module_utils.checks import dead_letter_policies, task_routes
from ansible_collections.rabbitry.stack.plugins.module_utils.checks.broker_objects import BrokerObjects
from ansible_collections.rabbitry.stack.plugins.module_utils.facts.sections.rabbitmq import VhostObjects

from rabbitry.errors import Fault
from rabbitry.servers.clients import Clients
from rabbitry.servers.http import Refused
from rabbitry.stack.model import Stack


def read(clients: Clients) -> BrokerObjects:
    """The objects in the virtual host of the clients' application. Raises Refused and OSError."""
    return BrokerObjects.from_answers(VhostObjects.ask(clients.management, clients.stack.app.path))


def route_faults(stack: Stack, objects: BrokerObjects) -> list[Fault]:
    """Return a fault, with a hint, for each problem in the bindings that route the application's tasks."""
    return [Fault(finding.wrong, finding.command) for finding in task_routes.judge(stack, objects)]


def policy_faults(stack: Stack, objects: BrokerObjects) -> list[Fault]:
    """Return a fault, with a hint, for each problem that RabbitMQ's policies cause for dead letters."""
    declare = task_routes.declare_command(stack)
    return [
        Fault(
            fault.message,
            f"write this into your group_vars and run `{declare}`\n{fault.lines}" if fault.lines else declare,
        )
        for fault in dead_letter_policies.judge(stack.app, objects)
    ]


def faults(stack: Stack, secrets: Mapping[str, str], addresses: Mapping[str, tuple[str, int]]) -> list[Fault]:
    """Return the faults in the bindings and policies of all applications. If the management API does not
    answer there are none; other checks report that.
    """
    found: list[Fault] = []
    for of_app in stack.per_app() if stack.endpoints.management else ():
        with contextlib.suppress(OSError, HTTPException, Refused, ValueError):
            objects = read(Clients(of_app, secrets, addresses))
            found += [*route_faults(of_app, objects), *policy_faults(of_app, objects)]
    return found
