"""The Redis user of each application, as a line of an ACL.

An ACL knows no databases. It can only allow SELECT with certain numbers, and forbid the commands that reach
beyond the selected database. Every connection begins in database 0, which therefore stays open to all.
"""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence
from typing import Any, cast

from ...module_utils.redis.databases import LAST_DATABASE, given_databases, own_database
from ...module_utils.redis.settings import fingerprint
from ...module_utils.stack.default_logins import redis_user_of
from ...module_utils.stack.model_settings import Client
from ..schema.app_types import App
from ..stack.application_report import Queue
from .accounts import Accounts
from .servers import Servers

# `@admin` has MONITOR, CONFIG, ACL and replication. The role leaves the last two out for Redis 6.2.
COMMANDS = (
    "+@all -@admin -flushall -swapdb -move -copy -migrate -pubsub -psubscribe -function -client|tracking"
)
# Channels belong to no database. Those of kombu begin with `/DATABASE.`, and those about keys with `__`.
# A result's channel is named after the task's id, which only PSUBSCRIBE and PUBSUB would reveal.
CHANNELS = "resetchannels &[^/_]*"
# What an ACL cannot have in a channel's pattern.
UNUSABLE = re.compile(r"""[\s()'"\\]""")


def own_databases(servers: Servers, apps: Sequence[App]) -> dict[str, int]:
    """{label: the database for the application's own keys}. Any of a managed Redis may be somebody's."""
    given = [*(app["db"] for app in apps), *servers.inputs.stored.databases]
    taken = [db for results in given for db in given_databases(results, not servers.uses_rabbitmq)]
    taken += range(LAST_DATABASE + 1) if "backends" in servers.managed else ()
    return {app["label"]: own_database(app["db"], taken) for app in apps}


def redis_users(servers: Servers, apps: Sequence[App], accounts: Accounts) -> str:
    """Return a line for each application that has a login of its own."""
    is_split, stored = not servers.uses_rabbitmq, servers.inputs.stored
    every = {*(app["db"] for app in apps), *stored.databases, *stored.reserved}
    given = {db for results in every for db in given_databases(results, is_split)}
    own = own_databases(servers, apps)
    lines = []
    for app in filter(accounts.has_redis_user, apps):
        # A database that is nobody's stays usable for code that names a number.
        others = every - {app["db"]}
        closed = {db for one in others for db in (*given_databases(one, is_split), own_database(one, given))}
        usable = sorted({0, app["db"], *range(LAST_DATABASE + 1)} - (closed - {0, own[app["label"]]}))
        rules = [f"user {redis_user_of(app['label'])} on", fingerprint(accounts.password_of(app, "redis"))]
        rules += ["~*", CHANNELS, *([f"&/{app['broker_db']}.*"] if is_split else []), COMMANDS]
        rules += ["-select", *(f"+select|{db}" for db in usable)]
        if is_split:
            patterns = (f"&{one}" for one in _patterns(servers, app) if not UNUSABLE.search(one))
            rules.append(f"(+psubscribe {' '.join(dict.fromkeys(patterns))})")
        lines.append(" ".join(rules) + "\n")
    return "".join(lines)


def _patterns(servers: Servers, app: App) -> Iterator[str]:
    """Yield what kombu gives to PSUBSCRIBE for an application's fanout exchanges. An ACL must name each
    pattern literally, so an application that the stack has not imported needs all.
    """
    if app.get("servers_only"):
        yield "*"
        return
    client = Client(**cast(Any, app["client"]))
    queues = servers.inputs.stored.application_facts.get(app["label"], {}).get("queues", {})
    bindings = (binding for queue in queues.values() for binding in Queue.of(queue).bindings)
    fanouts = [(f"{client.control_exchange}.pidbox", "")]
    fanouts += [(app["event_exchange"], key) for key in ("#", "worker.#", "task.#")]
    fanouts += [(binding.exchange, binding.key) for binding in bindings if binding.type == "fanout"]
    # The transport options `fanout_prefix` and `fanout_patterns` may turn the database and the key off.
    for database in (f"/{app['broker_db']}.", ""):
        for exchange, key in fanouts:
            yield f"{client.global_keyprefix}{database}{exchange}"
            if key:
                yield f"{client.global_keyprefix}{database}{exchange}/{key.replace('#', '*')}"
