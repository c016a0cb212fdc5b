"""Refuses a role's variable or a server's setting that would take from the stack what its clients rely on."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping, Sequence
from itertools import product
from typing import Any

from ...module_utils.facts.preflight.managed_redis import USES
from ..fault import Fault
from ..schema.option import TRUE
from ..server_settings import LOOPBACK_OF, redis_lines

# {a role's variable that the plan gives to other parts too: the variable that changes all}
TWINS = {
    "rabbitmq_bind": "stack_bind",
    "rabbitmq_port": "stack_amqp_port",
    "rabbitmq_tls_port": "stack_amqp_tls_port",
    "rabbitmq_management_port": "stack_management_port",
    "rabbitmq_management_tls_port": "stack_management_tls_port",
    "rabbitmq_tls": "stack_tls",
    "rabbitmq_users": "stack_users",
    "rabbitmq_admin_user": "stack_admin_user",
    "rabbitmq_vhosts": "stack_vhosts",
    "rabbitmq_exchanges": "stack_exchanges",
    "rabbitmq_queues": "stack_extra_queues",
    "rabbitmq_bindings": "stack_bindings",
    "rabbitmq_policies": "stack_policies",
    "redis_bind": "stack_bind",
    "redis_port": "stack_redis_port",
    "redis_tls_port": "stack_redis_tls_port",
    "redis_sentinel_port": "stack_sentinel_port",
    "redis_password": "stack_redis_password",
    "redis_tls": "stack_tls",
    "celery_app_home": "stack_home",
    "celery_app_user": "stack_app_run_as",
    "celery_worker_workers": "stack_workers",
    "celery_beat_enabled": "stack_beat_enabled",
    "flower_enabled": "stack_flower_enabled",
    "flower_port": "stack_flower_port",
    "flower_user_name": "stack_flower_user",
    "flower_password": "stack_flower_password",
    "flower_url_prefix": "stack_flower_url_prefix",
    "watch_port": "stack_watch_port",
}
# {the role's variable with a server's settings: {setting: the role's variable that it replaces}}
SETTINGS = {
    "rabbitmq_settings": {
        "management.tcp.ip": "rabbitmq_bind",
        "management.tcp.port": "rabbitmq_management_port",
    },
    "redis_settings": {"bind": "redis_bind", "port": "redis_port", "requirepass": "redis_password"},
}
# Lines with which the server starts, and then lacks what the stack uses: {pattern: what to write instead}.
CUTTING = {
    "rabbitmq_settings": {
        r"listeners\.tcp(\.1)? .*": "`stack_bind`, `stack_amqp_port` or `stack_tls`",
        r"management\.listener\..*": "`stack_management_port`",
        r"management\.(path_prefix .*|disable_basic_auth true)": "",
        r"(management\.)?load_definitions .*|definitions\.(import_backend|local\.path) .*": (
            "`stack_users`, `stack_vhosts` and so on"
        ),
    },
    "redis_settings": {
        r"(replicaof|slaveof) (?!no one).*|cluster-enabled yes|aclfile .*|user default .*": "",
        r"dir .*": "`redis_data_dir`",
    },
}
# {RabbitMQ's list: what the stack's logins need in it}
LOGINS = {"auth_backends": "internal", "auth_mechanisms": "plain"}
GROUPS = {"rabbitmq": "brokers", "redis": "backends", "flower": "dashboard"}
REDIS_COMMANDS = {"acl", "auth", "config", "ping", "select"} | {
    command.split()[0].lower() for commands in USES.values() for command in commands.split(";")
}


def judge(
    own: Mapping[str, Any], wired: Mapping[str, Any], groups: Sequence[str], host: str
) -> Iterator[Fault]:
    """Yield a fault for each of the inventory's `own` variables of roles that lacks what the stack needs.
    `wired` are the values that the roles would get without them, and `groups` are those of the host.
    """
    used = {None, *groups}
    own = {name: value for name, value in own.items() if GROUPS.get(name.partition("_")[0]) in used}
    given = [(f"`{name}`", name, own[name]) for name in TWINS if name in own]
    for variable, replaced in SETTINGS.items():
        for key, _, value in (line.partition(" ") for line in _lines(own, variable)):
            if name := replaced.get(key.lower()):
                given.append((f"`{key}` in `{variable}`", name, value))
    for what, name, value in given:
        if name in wired and not _keeps(name, value, wired[name]):
            message = f"{what} changes only one part on host {host}, which would cut the stack's others off"
            yield Fault(message, f"replace {what} by `{TWINS[name]}` in your group_vars")
    for what, hint in _cutting(own, wired):
        yield Fault(f"{what} on host {host}, which would cut the stack off", f"{hint} in your group_vars")


def _lines(own: Mapping[str, Any], variable: str) -> list[str]:
    """A server's settings as `name value`."""
    settings = own.get(variable) or {}
    if variable == "redis_settings":
        return redis_lines(settings)
    return [f"{name} {value}" for name, value in settings.items()]


def _cutting(own: Mapping[str, Any], wired: Mapping[str, Any]) -> Iterator[tuple[str, str]]:
    """Yield (what a variable does, what to do about it) for all that no `stack_` variable could do."""
    lines = {variable: [line.lower() for line in _lines(own, variable)] for variable in CUTTING}
    for variable, patterns in CUTTING.items():
        for line, (pattern, instead) in product(lines[variable], patterns.items()):
            if re.fullmatch(pattern, line):
                key = line.split()[0]
                hint = f"replace `{key}` by {instead}" if instead else f"remove `{key}`"
                yield f"`{variable}` sets `{key}`", hint
    for name, needed in LOGINS.items():
        entries = [line for line in lines["rabbitmq_settings"] if line.startswith(f"{name}.")]
        if entries and not any(re.search(rf"[ _]({needed}|cache)$", line) for line in entries):
            yield f"`rabbitmq_settings` has `{name}` without `{needed}`", f"add `{needed}` to `{name}`"
    for words in (line.replace('"', " ").split() for line in lines["redis_settings"]):
        if words[0] == "rename-command" and REDIS_COMMANDS.intersection(words[1:2]):
            command = words[1].upper()
            yield f"`redis_settings` renames the command {command}", f"remove {command} from `rename-command`"
    needed_plugins = wired["rabbitmq_plugins"]
    for plugin in (one for one in needed_plugins if one not in own.get("rabbitmq_plugins", needed_plugins)):
        yield f"`rabbitmq_plugins` lacks `{plugin}`", f"add `{plugin}` to `rabbitmq_plugins`"
    urls = f"{wired['celery_app_broker_url']} {wired['celery_app_result_backend']}"
    last = max(map(int, re.findall(r"(?:rediss?|sentinel)://[^/]*/(\d+)", urls)), default=0)
    if int(own.get("redis_databases", last + 1)) <= last:
        yield f"`redis_databases` leaves out the database {last}", "remove `redis_databases`"


def _keeps(name: str, value: Any, planned: Any) -> bool:
    """Whether a `value` is the `planned` one, or only adds addresses, entries or a closed port to it."""
    if name.endswith("_bind"):
        addresses = {address.removeprefix("-") for address in str(value).split()}
        # Of all addresses the stack needs only some, which the user may have named.
        return not {*addresses, planned}.isdisjoint(LOOPBACK_OF) or addresses >= set(planned.split())
    if isinstance(planned, list):
        return all(entry in value for entry in planned)
    if isinstance(planned, bool):
        return (str(value).lower() in TRUE) == planned
    return str(value) == str(planned) or planned == 0
