"""What the roles watch, monitoring and backup get. A field is the role's variable without its prefix."""

from __future__ import annotations

import os
from collections.abc import Mapping, Sequence
from dataclasses import asdict, dataclass
from pathlib import Path

from ...module_utils.backup.owner import Owner
from ...module_utils.host.layout import stable_path
from ...module_utils.stack.projects import project_of
from ..schema.app_types import App
from ..schema.watch import BACKUP
from .accounts import Accounts
from .servers import LOOPBACK, Servers


@dataclass(frozen=True, kw_only=True, repr=False)
class Watch:
    bind: str
    stack_file: str
    secrets: Mapping[str, str]
    program: str
    option: str
    python: str


def watch(servers: Servers, accounts: Accounts) -> Watch:
    decisions = servers.decisions
    # A managed broker may answer only its applications. Other hosts without a broker get the passwords of
    # the monitor, which only reads, and of Redis, which their workers have anyway.
    gets_all = "brokers" in servers.host_groups or servers.managed
    reading = {account: accounts.passwords[account] for account in ("monitor", "redis")}
    return Watch(
        bind=LOOPBACK if watcher_address(servers) == LOOPBACK else servers.bind_without_login,
        stack_file=str(servers.inputs.controller.documents / "stack.json"),
        secrets=accounts.of_services if gets_all else reading,
        program="./inv" if servers.inputs.controller.is_checkout else "rabbitry",
        option="" if decisions.stack_env == "local" else f" --env {decisions.stack_env}",
        python=_python(servers),
    )


def watcher_address(servers: Servers) -> str:
    """Return the address at which Prometheus scrapes this host's watcher: loopback, unless Prometheus runs on
    another host.
    """
    elsewhere = set(servers.inputs.inventory.hosts_of("monitoring")) - {servers.inputs.host.name}
    return servers.decisions.stack_address if elsewhere else LOOPBACK


def _python(servers: Servers) -> str:
    """Return the path of the Python that runs the watcher and the daily backup. On this machine it is not the
    path in Ansible's .venv, which may be deleted.
    """
    inputs = servers.inputs
    return stable_path(inputs.controller.python if inputs.host.is_local else inputs.host.python)


@dataclass(frozen=True, kw_only=True)
class Monitoring:
    enabled: bool
    files: str
    trusted_ca: str


def monitoring(servers: Servers) -> Monitoring:
    decisions = servers.decisions
    return Monitoring(
        enabled="monitoring" in servers.inputs.host.groups and decisions.stack_metrics,
        files=str(servers.inputs.controller.documents / "prometheus"),
        trusted_ca=servers.inputs.stored.trusted,
    )


@dataclass(frozen=True, kw_only=True, repr=False)
class Backup:
    enabled: bool
    at: str
    directory: str
    days: int
    weeks: int
    months: int
    key_files: list[str]
    """The controller's file with the key, or none."""
    command: str
    applications: Mapping[str, str]
    owners: list[dict[str, str | int]]
    only_data: bool
    app_hosts: list[str]
    inventory: str
    broker_host: str
    broker_port: int
    broker_password: str
    redis_hosts: list[str]
    redis_port: int
    redis_password: str
    redis_without: list[int]
    tls: bool
    wait_for: list[str]
    python: str


def backup(servers: Servers, apps: Sequence[App]) -> Backup:
    """Return the variables of the role backup for this host. One host of the stack saves RabbitMQ and Redis,
    and each application host saves its own data directories.
    """
    inputs, wanted, api = servers.inputs, servers.decisions.stack_backup, servers.management
    on = servers.broker_on if servers.rabbitmq_on else servers.backend_on
    enabled = bool(wanted) and inputs.host.name in (on, *servers.applications_on) and not servers.is_contained
    inventory = Path(inputs.inventory.file or ".")
    only_data = enabled and inputs.host.name != on
    released = [app for app in apps if not app.get("servers_only")]
    owners = [Owner(app["label"], int(app["db"]), app["vhost"], app["user"]) for app in apps]
    return Backup(
        enabled=enabled,
        applications={app["label"]: app["home"] for app in released} if enabled else {},
        owners=[asdict(owner) for owner in owners] if enabled else [],
        only_data=only_data,
        app_hosts=sorted(servers.applications_on, key=str.lower) if enabled else [],
        at=wanted.get("at", BACKUP["at"].default),
        directory=wanted.get("directory", inputs.host.layout["prefix"] + BACKUP["directory"].default),
        days=wanted.get("days", BACKUP["days"].default),
        weeks=wanted.get("weeks", BACKUP["weeks"].default),
        months=wanted.get("months", BACKUP["months"].default),
        key_files=[wanted["key"]] if wanted.get("key") else [],
        command=wanted.get("command", ""),
        inventory=os.path.relpath(inventory, project_of(inventory.parent) or inputs.controller.root),
        broker_host=api.host if servers.rabbitmq_on else "",
        broker_port=api.port,
        broker_password="" if only_data else servers.decisions.stack_admin_password,
        redis_password=servers.decisions.stack_redis_password,
        redis_hosts=servers.redis_nodes or [servers.redis.host],
        redis_port=servers.redis.port,
        # With Redis as the broker these databases hold tasks, which would run again after a restore.
        redis_without=[] if servers.uses_rabbitmq else [app["broker_db"] for app in apps],
        tls=servers.clients_use_tls,
        wait_for=[f"{api.host}:{api.port}"] if servers.rabbitmq_on and not only_data else [],
        python=_python(servers),
    )
