"""Opens the broker and Redis of a stack for the commands that work on tasks, and explains their errors."""

from __future__ import annotations

import contextlib
from collections.abc import Iterator
from dataclasses import replace

from ansible_collections.rabbitry.stack.plugins.module_utils.stack.default_logins import GUEST

from rabbitry.dev_shared import own_broker
from rabbitry.errors import StackError
from rabbitry.servers import app_serializer, reach
from rabbitry.servers.clients import Clients
from rabbitry.servers.failure_cause import explain
from rabbitry.stack import secrets
from rabbitry.stack.environment import Environment
from rabbitry.stack.model import Stack


@contextlib.contextmanager
def open_clients(
    environment: Environment, stack: Stack, app: str = "", *, with_serializers: bool = True
) -> Iterator[list[Clients]]:
    """The clients of each application, or only of the application `app`, until the block ends.

    An error that a service causes in the block becomes a StackError, which names the service. Only
    `with_serializers`, which may take root, can the clients speak with workers that accept no JSON.
    """
    stack = stack.only(app) if app else stack
    known = {**secrets.read(environment), own_broker.GUEST_SECRET: GUEST}
    try:
        with contextlib.ExitStack() as ends:
            there = ends.enter_context(reach.opened(environment, stack))
            stack = there.stack
            if with_serializers:
                ends.enter_context(app_serializer.opened(environment, stack))
            yield [
                Clients(own_broker.as_used(environment, of_app), known, there.addresses)
                for of_app in stack.per_app()
            ]
    except StackError:
        raise
    except Exception as error:
        broken = explain(error, stack)
        if not broken.service:
            raise
        raise StackError(broken.cause, broken.hint) from error


@contextlib.contextmanager
def open_servers(environment: Environment, stack: Stack) -> Iterator[Clients]:
    """The clients of the stack's own RabbitMQ and Redis, whichever broker a project's code has chosen."""
    plain = replace(stack, apps=(replace(stack.apps[0], servers_only=False),))
    with open_clients(environment, plain, with_serializers=False) as (clients,):
        yield clients
