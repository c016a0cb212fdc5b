"""The sentences of `status` about `dev`, projects that have only the servers, and the default logins."""

from __future__ import annotations

from rabbitry.dev_shared import dev_lock, dev_state
from rabbitry.projects import default_logins
from rabbitry.stack.environment import Environment
from rabbitry.stack.model import Stack


def of(environment: Environment, stack: Stack) -> list[str]:
    lines = [_servers_only(environment, stack, app.name) for app in stack.apps if app.servers_only]
    states = filter(None, (dev_state.read(environment, app.name) for app in stack.apps))
    lines += [f"In `dev`, {line}." for state in states for line in state.ended if line not in state.needed]
    return [*lines, f"The default logins are {default_logins.ON}."] if stack.default_logins else lines


def _servers_only(environment: Environment, stack: Stack, name: str) -> str:
    workers = (
        "`dev` runs its workers" if dev_lock.holder(environment, name) else "`./inv dev` starts its workers"
    )
    if dev_state.faults(environment, name):
        workers = "`dev` waits for the next save"
    servers = "is not deployed"
    if stack.found:
        ends = {"RabbitMQ": stack.endpoints.amqp, "Redis": stack.endpoints.redis}
        servers = "uses " + " and ".join(f"{kind} at {end}" for kind, end in ends.items() if end and end.port)
        servers += ", which Rabbitry has not set up"
    return f"`{name}` {servers}; {workers}."
