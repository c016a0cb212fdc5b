"""Asks a host to log in to the managed servers, and says what their administrator must do."""

from __future__ import annotations

import shlex
from collections.abc import Collection, Mapping, Sequence
from pathlib import Path
from typing import Any

from ....module_utils.facts.preflight.answer import ManagedFault
from ....module_utils.facts.preflight.request import PASSWORD_MARK, ManagedServers, ProbeRequest
from ....module_utils.messages.phrases import some
from ....module_utils.rabbitmq.deprecated_features import PERMIT
from ...fault import Fault
from ...schema.app_types import App
from ...schema.stack_types import StackVariables
from ...stack.apps import app_logins
from ...stack.brokers import RABBITMQ, REDIS, kind_of
from ...stack.celery_versions import has_celery_before
from ...stack.managed_addresses import GROUPS, managed_ca, managed_server
from . import managed_redis

NAMES = {RABBITMQ: "RabbitMQ", REDIS: "Redis"}
VARIABLES = {RABBITMQ: "stack_broker_url", REDIS: "stack_backend_url"}
# How a Celery before each series uses transient queues that are not exclusive; 5.6 has settings for that.
TRANSIENT = {"needed": (5, 6), "default": (5, 7)}
FOR_THEM = "   # for the administrator of {}"


def probe_request(
    stack: StackVariables,
    apps: Sequence[App],
    beats: int = 1,
    planned: Sequence[App] = (),
    celery: Sequence[Mapping[str, str]] = (),
) -> ManagedServers:
    """Return the managed RabbitMQ and Redis, with their logins, that the module `probe` is to try (its
    argument `managed`); {} if the stack has none. `beats` is the number of hosts with beat. The logins are
    those of the `planned` applications, which the run will use, and `celery` has the pins of each.
    """
    broker, backend = (managed_server(str(stack.get(name) or "")) for name in VARIABLES.values())
    servers: ManagedServers = {}
    if broker["hosts"]:
        logins = app_logins(
            app for app in planned or apps if app["user"] and app["password"] and app["vhost"]
        )
        uses = (
            use for use, series in TRANSIENT.items() for pins in celery if has_celery_before(pins, series)
        )
        servers["rabbitmq"] = {
            "hosts": broker["hosts"],
            "port": broker["port"],
            "tls": broker["tls"],
            "logins": logins,
            "transient": next(uses, ""),
        }
    if backend["hosts"]:
        servers["redis"] = {
            "hosts": backend["hosts"],
            "port": backend["port"],
            "tls": backend["tls"],
            "username": backend["user"],
            "password": str(stack["stack_redis_password"] or "") if backend["login"] else "",
            **managed_redis.needs(apps, carries_tasks=kind_of(stack) == REDIS, beats=beats),
        }
    return {**servers, "ca": managed_ca(str(stack["stack_managed_ca"] or ""))} if servers else {}


def judge(
    seen: Sequence[ManagedFault],
    question: ManagedServers,
    host: str,
    *,
    exists: bool,
    url_user: str | None = None,
) -> tuple[list[Fault], list[Fault]]:
    """Turn the probe's failures to use the managed servers from `host` into (faults, notes); `question` is
    the request that the probe was given, and `url_user` the user in `stack_broker_url`.

    A stack that `exists` is not refused for what it has worked with so far.
    """
    of_redis = [fault for fault in seen if fault["why"] in managed_redis.WHYS]
    faults, notes = managed_redis.judge(of_redis, question["redis"], exists=exists) if of_redis else ([], [])
    for fault in (failure for failure in seen if failure not in of_redis):
        is_avoidable = fault["why"] == "transient" and question["rabbitmq"]["transient"] != "needed"
        (notes if fault["why"] == "chain" or is_avoidable else faults).append(_fault(fault, host, url_user))
    return faults, notes


def judge_replaced(
    replaced: Collection[str], ours: Collection[str], host: str, inventory: str
) -> list[Fault]:
    """Refuse a URL in the place of a server that the stack has set up, until its group is removed too.

    `replaced` are the host's groups for which the stack has a URL, `ours` the names in the host's ledgers.
    """
    return [
        Fault(
            f"`{variable}` is set, but host {host} in the group `{GROUPS[variable]}` already runs the "
            f"stack's own {NAMES[server]}. The stack can use only one of them",
            f"remove `{variable}`; or, to stop using that {NAMES[server]} and its data, remove the group "
            f"`{GROUPS[variable]}` from {inventory}",
        )
        for server, variable in VARIABLES.items()
        if GROUPS[variable] in replaced and server in ours
    ]


def for_module(request: ProbeRequest) -> ProbeRequest:
    """Return a probe's request with a mark, which the probe removes, before a managed broker's passwords.

    Ansible masks a password wherever its text is in a module's answer, and many are the name of the user, the
    virtual host and the application too.
    """
    servers = request.get("managed")
    if not servers or "rabbitmq" not in servers:
        return request
    broker = servers["rabbitmq"].copy()
    broker["logins"] = [
        {**login, "password": PASSWORD_MARK + login["password"]} for login in broker["logins"]
    ]
    return {**request, "managed": {**servers, "rabbitmq": broker}}


def _fault(one: ManagedFault, host: str, url_user: str | None) -> Fault:
    server, address, user = NAMES[one["server"]], one["address"], one["username"]
    variable, text = VARIABLES[one["server"]], one["text"]
    name, _, port = address.rpartition(":")
    theirs = FOR_THEM.format(f"{server} at {address}")
    vhost, account = shlex.quote(one["vhost"]), shlex.quote(user)
    rights = f"sudo rabbitmqctl set_permissions -p {vhost} {account} '.*' '.*' '.*'"
    match one["why"]:
        case "name":
            message = f"host {host} cannot resolve `{name}`, which `{variable}` names: {text}"
            return Fault(message, f"getent hosts {name}   # on {host}; or correct `{variable}`")
        case "refused" | "silent":
            reaction = (
                "refuses connections from" if one["why"] == "refused" else f"does not answer ({text}) to"
            )
            hint = f"nc -vz {name} {port}   # on {host}; is there a firewall, or does the port use TLS?"
            return Fault(f"{server} at {address} {reaction} host {host}", hint)
        case "certificate":
            message = f"host {host} does not trust the certificate of {server} at {address}: {text}"
            return Fault(message, "write the file with their CA as `stack_managed_ca`")
        case "chain":
            message = f"other versions of Python refuse the certificate of {server} at {address}: {text}"
            return Fault(message, f"write the root CA as `stack_managed_ca`, or have it issued again{theirs}")
        case "transient":
            message = (
                f"{server} at {address} refuses to create the remote control queues that Celery before 5.7 "
                "needs"
            )
            return Fault(message, f"{PERMIT}{theirs}")
        case "limit":
            message = f"{server} at {address} has reached a limit: {text}"
            return Fault(message, f"raise the limit, or stop clients that are not needed{theirs}")
        case "login" if one["server"] == RABBITMQ and url_user not in (None, user):
            message = f"{server} at {address} refuses user `{user}`, who is not the one in `{variable}`"
            hint = "write a login that it knows as the application's `stack_user` and `stack_app_password`"
            add = f"sudo rabbitmqctl add_user {account} && {rights}{theirs}; `./inv secrets` has the password"
            return Fault(message, f"{hint}; or: {add}")
        case "login":
            message = f"{server} at {address} refuses the password of user `{user or 'default'}`"
            at_broker = f", or: sudo rabbitmqctl change_password {account}{theirs}"
            change = at_broker if one["server"] == RABBITMQ else ""
            return Fault(message, f"correct `{variable}`{change}")
        case "vhost":
            missing = f"sudo rabbitmqctl add_vhost {vhost} && " if "not found" in text else ""
            message = f"{server} at {address} denies user `{user}` the virtual host `{one['vhost']}`: {text}"
            return Fault(message, f"{missing}{rights}{theirs}")
        case "right":
            message = f"user `{user or 'default'}` lacks a permission at {server} ({address}): {text}"
            grant = (
                rights if one["server"] == RABBITMQ else f"redis-cli ACL SETUSER {account} on '~*' '&*' +@all"
            )
            return Fault(message, f"{grant}{theirs}")
    return Fault(f"{server} at {address} cannot be used from host {host}: {text}", f"correct `{variable}`")


def judge_objects(answer: Mapping[str, Any], address: str, path: Path) -> tuple[list[Fault], list[Fault]]:
    """Return (faults, notes) for queues, exchanges and other objects that a managed RabbitMQ lacks or has
    with other properties; `answer` is the result of the module `managed_objects`.

    `path` is the file with the definitions of all that the accounts may not declare.
    """
    theirs = FOR_THEM.format(f"RabbitMQ at {address}")
    hint = f"sudo rabbitmqctl import_definitions {path.name}{theirs}: give them {path}"
    faults = [
        Fault(
            f"{what} at {address} differs from the one that the stack declares: {why}",
            f"delete it there, or name another one in the inventory{theirs}",
        )
        for what, why in answer["differs"].items()
    ]
    if missing := answer["missing"]:
        message = (
            f"RabbitMQ at {address} lacks {some(missing, 3)}, and the stack's accounts may not declare them"
        )
        faults.append(Fault(message, hint))
    notes = []
    if bindings := answer["for_administrator"].get("bindings"):
        message = (
            f"the stack's accounts are not allowed to bind its queues at {address}, so up to "
            f"{len(bindings)} bindings are missing"
        )
        notes.append(Fault(message, hint))
    if answer["unseen"]:
        message = f"it is not known whether RabbitMQ at {address} keeps tasks that workers reject"
        notes.append(Fault(f"{message}: {answer['unseen']}", hint))
    return faults, notes
