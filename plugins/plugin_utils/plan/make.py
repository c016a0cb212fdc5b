"""Makes the plan of one host. It reads and writes nothing, so the same inputs give the same plan."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, fields, is_dataclass
from typing import Any

from ..schema.app_types import App
from ..schema.stack_types import AppSettings
from ..stack import apps as applications
from ..stack.description import DescribedHost, DescribedStack
from . import described, host_roles, projects, server_roles
from .accounts import Accounts, accounts
from .application_roles import (
    ApplicationRoles,
    application_roles,
    bare_passwords,
    own_redis_urls,
    surroundings,
)
from .containers import Containers, containers
from .inputs import Inputs
from .servers import Servers


@dataclass(frozen=True, kw_only=True, repr=False)
class Broker:
    """The part of a host's plan that tells playbooks what kind of broker the stack has and how to reach it.
    `hosts`, `port` and `tls` are for AMQP.
    """

    is_own_rabbitmq: bool
    is_managed: bool
    is_clustered: bool
    hosts: list[str]
    port: int
    tls: bool
    api: str
    """The address of the management API, in a cluster that of the host's own node; "" without one."""
    api_ca_file: str
    """Where a host with RabbitMQ has the CA for that address."""
    trusted: str
    release: str
    """Of the host's RabbitMQ after this run; "" if it is not known."""


@dataclass(frozen=True, kw_only=True, repr=False)
class Plan:
    """Everything that is derived from the inventory for one host; playbooks get it as `rabbitry_plan`.
    table.yml passes each field that is named after a role to that role.
    """

    apps: list[App]
    by_app: dict[str, ApplicationRoles]
    redis_urls: dict[str, str]
    """Both by the application's label; the URLs are for its own keys."""
    bare_passwords: dict[str, list[str]]
    """The variables of each application that take its password for Redis without its user."""
    kept: list[str]
    """The labels of the applications whose releases this run leaves as they are."""
    servers_only: list[str]
    """Those of the kept applications that have no release, account or service."""
    rabbitmq: server_roles.Rabbitmq
    redis: server_roles.Redis
    watch: host_roles.Watch
    monitoring: host_roles.Monitoring
    backup: host_roles.Backup

    groups: list[str]
    """The host's groups, without `brokers` when the stack runs no RabbitMQ."""
    root: str
    """The collection's folder on the controller."""
    home: str
    broker: Broker
    accounts: Accounts
    containers: Containers
    described_stack: DescribedStack
    described_host: DescribedHost


def plan(inputs: Inputs, current: str = "", also_kept: Sequence[str] = ()) -> Plan:
    """Compute a host's plan, the values that its roles get, for a run that is for the application `current`,
    or for none in particular. `also_kept` are applications whose running releases preflight has kept.

    Raises ValueError for decisions that are valid one by one, but make no queue or no URL together.
    """
    servers, decisions, stored = Servers(inputs), inputs.decisions, inputs.stored
    home = decisions.stack_home or inputs.host.layout["home"]
    db = servers.managed_backend["db"] if stored.only_db is None else stored.only_db
    only: AppSettings = {**decisions.only_app, "db": db}
    only["broker_database"] = decisions.stack_broker_database
    made = stored.app_passwords, home, stored.secret_keys
    apps = applications.apps(
        decisions.stack_apps, only, *made, stored.application_facts, surroundings(servers)
    )
    bare = projects.with_servers_only(apps, current, inputs)
    if any(stored.application_facts.get(label, {}).get("needs_quorum") for label in bare):
        # Without a release a project runs as it is, with the queues that its own Celery declares.
        facts = {**stored.application_facts}
        facts |= {label: {**facts.get(label, {}), "needs_quorum": False} for label in bare}
        apps = applications.apps(decisions.stack_apps, only, *made, facts, surroundings(servers))
    apps = [applications.servers_only(app) if app["label"] in bare else app for app in apps]
    kept = (
        [app["label"] for app in apps]
        if inputs.servers_only or inputs.is_without_source
        else projects.kept_labels(apps, current, stored.in_use)
    )
    logins = accounts(servers, apps, current)
    urls = own_redis_urls(servers, apps, logins)
    backup, monitoring = host_roles.backup(servers, apps), host_roles.monitoring(servers)
    return Plan(
        apps=apps,
        by_app={app["label"]: application_roles(servers, app, logins, urls[app["label"]]) for app in apps},
        redis_urls=urls,
        bare_passwords={app["label"]: bare_passwords(app, logins) for app in apps},
        kept=list(dict.fromkeys([*kept, *also_kept, *bare])),
        servers_only=bare,
        rabbitmq=server_roles.rabbitmq(servers, apps, logins),
        redis=server_roles.redis(servers, apps, logins),
        watch=host_roles.watch(servers, logins),
        monitoring=monitoring,
        backup=backup,
        groups=servers.host_groups,
        root=str(inputs.controller.root),
        home=home,
        broker=_broker(servers),
        accounts=logins,
        containers=containers(servers),
        described_stack=described.stack(servers, logins),
        described_host=described.host(servers, apps, backs_up=backup.enabled, monitors=monitoring.enabled),
    )


def _broker(servers: Servers) -> Broker:
    ca_file = f"{servers.inputs.host.layout['configuration']}/certificates/rabbitmq-ca.crt"
    has_own_node = servers.inputs.host.name in servers.rabbitmq_on and not servers.is_contained
    return Broker(
        release=server_roles.broker_release(servers) or "",
        is_own_rabbitmq=bool(servers.rabbitmq_on),
        is_managed="brokers" in servers.managed,
        is_clustered=servers.is_clustered,
        hosts=servers.managed_broker["hosts"] or servers.broker_addresses,
        port=servers.amqp.port,
        tls=servers.amqp.tls,
        api=servers.management.url(servers.brokers_for_clients[0] if has_own_node else ""),
        api_ca_file=ca_file if servers.clients_use_tls else "",
        trusted=servers.inputs.stored.trusted,
    )


def as_variable(value: Any) -> Any:
    """Convert a plan, or one of its dataclasses, to plain dictionaries that Ansible can use as a variable."""
    if is_dataclass(value):
        return {field.name: as_variable(getattr(value, field.name)) for field in fields(value)}
    if isinstance(value, dict):
        return {key: as_variable(inner) for key, inner in value.items()}
    return value
