"""Checks that a stack asks its broker for nothing that it lacks, by its kind or because it is managed."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from typing import Any

from ...module_utils.stack.abilities import Ability
from ..fault import Fault
from ..schema.app_types import App
from ..schema.stack_types import StackVariables
from ..stack import brokers

# {variable: the abilities of a broker that it needs}, and the values that need none.
OBJECTS = ("exchanges", "extra_queues", "bindings", "policies")
ACCOUNTS = ("vhosts", "users", "operator_policies", "parameters", "prune")
NEEDS: dict[str, tuple[Ability, ...]] = {
    **{f"stack_{name}": ("objects",) for name in OBJECTS},
    **{f"stack_{name}": ("objects", "accounts") for name in ACCOUNTS},
    "stack_broker_nodes": ("nodes",),
    "stack_quorum_group_size": ("nodes",),
}
NEEDS_NOTHING: tuple[Any, ...] = (None, False, 0, 1, [])


def check_broker_kind(
    stack: StackVariables, groups: Mapping[str, Sequence[str]], apps: Sequence[App]
) -> Iterator[Fault]:
    """Yield faults for variables, hosts and applications that need a feature which the stack's
    broker lacks.
    """
    kind = brokers.kind_of(stack)
    broker = brokers.broker_kind(kind, brokers.managed_groups(stack))
    back = "write `stack_broker: rabbitmq`"
    what, other = (
        ("RabbitMQ", f", or {back}")
        if kind != brokers.RABBITMQ
        else ("a broker that Rabbitry has set up", "")
    )
    for name, abilities in NEEDS.items():
        missing = [ability for ability in abilities if ability in broker["lacks"]]
        # True is equal to 1.
        if missing and (stack.get(name) is True or stack.get(name) not in NEEDS_NOTHING):
            yield Fault(f"`{name}` needs {what}: {broker['lacks'][missing[0]]}", f"remove `{name}`{other}")
    is_shared = stack["stack_broker_database"] == "shared"
    if is_shared and not (kind == brokers.REDIS and stack["stack_backend_url"]):
        message = (
            "`stack_broker_database` is `shared`, but the broker is not a Redis given by `stack_backend_url`"
        )
        yield Fault(message, "remove `stack_broker_database`")
    if kind == brokers.RABBITMQ:
        return
    if stack["stack_runs_on"] == "compose":
        message = f"`stack_broker` is `{kind}`, but a stack in containers always uses RabbitMQ"
        yield Fault(message, f"./inv up --on hosts   # or {back}")
    hosts = groups.get(broker["group"], [])
    if len(hosts) > 1:
        yield Fault(
            f"`stack_broker` is `{kind}`, and the group `{broker['group']}` has {len(hosts)} hosts "
            f"({', '.join(hosts)}): a failover would lose the newest tasks",
            f"leave one host in the group `{broker['group']}`, or {back}",
        )
    most = (brokers.LAST_DATABASE + 1) // 2
    for app in apps:
        if app["db"] >= most and not is_shared:
            yield Fault(
                f"the application `{app['label']}` has the Redis database {app['db']}, but databases from "
                f"{most} on are reserved for tasks, because `stack_broker` is `{kind}`",
                f"give it a `db` below {most}, or {back}",
            )


def check_server(stack: StackVariables, role_values: Mapping[str, Any]) -> Iterator[Fault]:
    """Yield faults for Redis settings that would lose tasks when Redis is the broker; `role_values` are the
    variables of the roles.
    """
    kind = brokers.kind_of(stack)
    if kind == brokers.RABBITMQ:
        return
    why = f"`stack_broker` is `{kind}`"
    if role_values.get("redis_persist") is False:
        message = f"`redis_persist` is false, and {why}: a restart would lose all tasks"
        yield Fault(message, "remove `redis_persist`")
    settings = {str(name).lower(): value for name, value in (role_values.get("redis_settings") or {}).items()}
    policy = settings.get("maxmemory-policy", "noeviction")
    if policy != "noeviction":
        message = f"`redis_settings` has `maxmemory-policy: {policy}`, and {why}"
        hint = "remove `maxmemory-policy`; use a separate Redis for a cache"
        yield Fault(f"{message}: Redis would evict tasks when its memory is full", hint)
