"""The parts of stack.json that a plan knows; the filter `stack_description` joins those of all hosts."""

from __future__ import annotations

from collections.abc import Mapping, Sequence

from ..inventory.programs import app_programs
from ..schema.app_types import App
from ..schema.stack import GROUPS
from ..stack.description import DescribedHost, DescribedStack
from .accounts import Accounts
from .host_roles import watcher_address
from .servers import Servers


def stack(servers: Servers, accounts: Accounts) -> DescribedStack:
    """Return the data for stack.json that is the same on all hosts: `decisions` of the filter
    `stack_description`.
    """
    decisions, own = servers.decisions, servers.inputs.overrides.redis_settings
    endpoints = {"amqp": servers.amqp, "management": servers.management, "redis": servers.redis}
    return {
        "env": decisions.stack_env,
        "runs_on": decisions.stack_runs_on,
        "broker": servers.broker,
        "managed": servers.managed,
        "broker_host": servers.amqp.host,
        "management_host": servers.management.host,
        "backend_host": servers.redis.host,
        "flower_host": servers.flower_host,
        "brokers": servers.broker_addresses,
        "broker_nodes": servers.broker_nodes,
        "brokers_on": servers.brokers_on,
        "broker_on": servers.broker_on,
        "backend_on": servers.backend_on,
        "flower_on": servers.flower_on,
        "tls": servers.tls,
        "encrypted": {name: endpoint.tls for name, endpoint in endpoints.items()}
        | {"sentinel": servers.clients_use_tls, "flower": servers.flower_uses_tls},
        "unencrypted_cluster": len(servers.rabbitmq_on) > 1
        and decisions.stack_cluster_tls == ""
        and servers.clients_use_tls
        and not servers.nodes_use_tls,
        "trusted": servers.inputs.stored.trusted,
        "plain_ports": [
            decisions.stack_amqp_port,
            decisions.stack_management_port,
            decisions.stack_redis_port,
        ],
        "amqp_port": servers.amqp.port,
        "management_port": servers.management.port,
        "redis_port": servers.redis.port,
        "sentinel_port": servers.sentinel_port,
        "master": servers.master_name,
        "watch": decisions.stack_watch,
        "watch_port": decisions.stack_watch_port,
        "metrics": decisions.stack_metrics,
        "alerts": decisions.stack_alerts,
        "dead_letter_limit": decisions.stack_dead_letter_limit,
        "default_logins": decisions.stack_default_logins,
        "own_flushing": isinstance(own, Mapping) and not {"appendonly", "appendfsync"}.isdisjoint(own),
        "users": accounts.users,
        "own_logins": accounts.own_logins,
    }


def host(servers: Servers, apps: Sequence[App], *, backs_up: bool, monitors: bool) -> DescribedHost:
    """Return this host's data for stack.json: one entry in `hosts` of the filter `stack_description`."""
    here = servers.inputs.host
    described: DescribedHost = {
        "name": here.name,
        "address": here.address,
        "node": servers.decisions.stack_address,
        "connection": here.connection,
        "bind": servers.bind,
        "logs": here.layout["logs"],
        "nodes": servers.broker_containers[1:] if servers.is_contained else [],
        "groups": sorted(group for group in servers.host_groups if group in GROUPS),
        "workers": {app["label"]: app["workers"] for app in apps},
        "programs": app_programs(apps, here.name, servers.inputs.inventory.groups),
        "backup": backs_up,
        "monitors": monitors,
        "watch_address": watcher_address(servers),
    }
    return {**described, "supervisor": here.supervisor} if here.supervisor else described
