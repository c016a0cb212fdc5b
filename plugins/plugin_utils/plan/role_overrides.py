"""Refuses a role's variable or a server's setting that would take from the stack what its clients rely on."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import Any

from ..fault import Fault
from ..server_settings import LOOPBACK_OF, redis_lines

# {a role's variable that the plan gives to the clients too: the variable that changes both}
TWINS = {
    "rabbitmq_bind": "stack_bind",
    "rabbitmq_port": "stack_amqp_port",
    "rabbitmq_management_port": "stack_management_port",
    "rabbitmq_tls": "stack_tls",
    "rabbitmq_users": "stack_users",
    "rabbitmq_vhosts": "stack_vhosts",
    "redis_bind": "stack_bind",
    "redis_port": "stack_redis_port",
    "redis_password": "stack_redis_password",
    "redis_tls": "stack_tls",
}
# {the role's variable with a server's settings: {setting: the role's variable that it replaces}}
SETTINGS = {
    "rabbitmq_settings": {
        "management.tcp.ip": "rabbitmq_bind",
        "management.tcp.port": "rabbitmq_management_port",
    },
    "redis_settings": {"bind": "redis_bind", "port": "redis_port", "requirepass": "redis_password"},
}
GROUPS = {"rabbitmq": "brokers", "redis": "backends"}
# `up` cannot set Redis up or check it without these.
REDIS_COMMANDS = ("ACL", "AUTH", "CONFIG", "INFO", "PING", "SELECT")


def judge(values: Mapping[str, Any], plan: Mapping[str, Any], host: str) -> Iterator[Fault]:
    """Yield a fault for each of the roles' `values` that lacks what the host's `plan` has for it."""
    given = [(f"`{name}`", name, values[name]) for name in TWINS if name in values]
    for variable, replaced in SETTINGS.items():
        settings = _mapping(values.get(variable))
        given += [
            (f"`{key}` in `{variable}`", replaced[key], settings[key]) for key in replaced if key in settings
        ]
    for what, name, value in given:
        role, _, key = name.partition("_")
        if GROUPS[role] in plan["groups"] and not _keeps(key, value, plan[role][key]):
            message = (
                f"{what} changes only the server on host {host}, which would cut the stack's clients off"
            )
            yield Fault(message, f"replace {what} by `{TWINS[name]}` in your group_vars")
    for line in redis_lines(_mapping(values.get("redis_settings"))):
        directive, command, *_ = (*line.replace('"', " ").upper().split(), "", "")
        if directive == "RENAME-COMMAND" and command in REDIS_COMMANDS:
            message = f"`redis_settings` renames the command {command} on host {host}, which Rabbitry needs"
            yield Fault(message, f"remove {command} from `rename-command` in your group_vars")


def _mapping(value: object) -> Mapping[str, object]:
    """Any other type is refused elsewhere."""
    return value if isinstance(value, Mapping) else {}


def _keeps(key: str, value: Any, planned: Any) -> bool:
    """Whether a `value` is the `planned` one, or only adds addresses or entries to it."""
    if key == "bind":
        addresses = {address.removeprefix("-") for address in str(value).split()}
        # Of all addresses the stack needs only some, which the user may have named.
        return not {*addresses, planned}.isdisjoint(LOOPBACK_OF) or addresses >= set(planned.split())
    if isinstance(planned, list):
        return isinstance(value, list) and all(entry in value for entry in planned)
    return str(value).lower() == str(planned).lower()
