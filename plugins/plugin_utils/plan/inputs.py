"""Everything that a plan is made from. gather.py reads it; the other files of this folder read nothing."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field, fields
from pathlib import PurePath
from typing import Any

from ...module_utils.stack.groups import STACK_GROUPS
from ..schema.app_keys import only_app_settings
from ..schema.stack_types import AppSettings, StackValues
from ..stack.application_facts import AppFacts


@dataclass(frozen=True, kw_only=True, repr=False)
class Decisions(StackValues):
    """The `stack_*` variables from which the plan is derived, checked and in their types."""

    only_app: AppSettings
    """The variables that describe the application of a stack without `stack_apps`, as such an entry."""

    @classmethod
    def of(cls, stack: Mapping[str, Any]) -> Decisions:
        """Take the values of all checked `stack_*` variables."""
        own = {declared.name: stack[declared.name] for declared in fields(StackValues)}
        return cls(**own, only_app=only_app_settings(stack))


@dataclass(frozen=True, kw_only=True)
class Inventory:
    """What the plan needs of Ansible's inventory: the hosts of each group, `all` included, and the
    `stack_address` of the hosts with servers.
    """

    groups: Mapping[str, Sequence[str]]
    addresses: Mapping[str, str]
    file: str = ""
    flower_bind: str = ""
    """The `stack_bind` of the first host with Flower."""
    cluster_has_tls: bool | None = None
    """Whether the nodes of the cluster that is set up use TLS; None if no probed host has such a node."""

    def hosts_of(self, group: str) -> list[str]:
        return list(self.groups.get(group, ()))


@dataclass(frozen=True, kw_only=True)
class Host:
    """The host that the plan is for. The fields after `is_server` have their defaults until the module
    `probe` has inspected the host.
    """

    name: str
    address: str
    """Where Ansible connects to."""
    connection: str
    groups: Sequence[str]
    layout: Mapping[str, str]
    is_server: bool = False
    supervisor: str = ""
    python: str = "/usr/bin/python3"
    newer_packages: Sequence[Mapping[str, str]] = ()
    """{role, pin} of each package that this run upgrades."""
    engine_open_files: int = 0
    """How many open files Docker can give to a container; 0 if that is not known."""
    broker_image: str = ""
    """The image of the broker's container; "" while the stack has none."""
    broker_release: str | None = None
    """The RabbitMQ that the host has or would get from its system; "" if its package manager does not say."""
    permits_deprecated: bool = False
    has_address: bool = False
    """Whether a service can listen on `stack_address`."""
    primary_groups: Mapping[str, str] = field(default_factory=dict)
    """By the label of each application whose `run_as` names an account that exists."""

    @property
    def is_local(self) -> bool:
        return self.connection == "local"


@dataclass(frozen=True, kw_only=True)
class Controller:
    """The machine that runs Ansible; paths have no links in them."""

    root: PurePath
    """The checkout, or the installed collection."""
    is_checkout: bool
    state: PurePath
    documents: PurePath
    """Where the run writes the stack's description: the state, or its copy in check mode."""
    python: str
    uv: str = ""
    index: str = field(default="", repr=False)
    ca_file: str = ""


@dataclass(frozen=True, kw_only=True, repr=False)
class Stored:
    """The plan's inputs from the environment's state folder: generated passwords, certificates, and records
    of the last run.
    """

    app_passwords: Sequence[str] = ()
    """One for each entry of `stack_apps`."""
    secret_keys: Sequence[str] = ()
    """One for each Django project in `stack_apps`."""
    user_passwords: Sequence[str] = ()
    """One for each entry of `stack_users`."""
    in_use: Mapping[str, str] = field(default_factory=dict)
    """The passwords that the services got from the last run.

    It also has that run's `stack_tls` and `stack_default_logins`, where these were on.
    """
    servers_only: Sequence[str] = ()
    """The labels of the applications for which the last run has set up only the servers."""
    application_facts: Mapping[str, AppFacts] = field(default_factory=dict)
    only_db: int | None = None
    """The Redis database of the single application; None for the first one."""
    databases: Sequence[int] = ()
    """The Redis databases for the results of all applications that the inventory has ever had."""
    reserved: Sequence[int] = ()
    """Further ones that may have results: those of all projects, and those that applications have left."""
    certificate: Mapping[str, str] = field(default_factory=dict)
    """{certificate, key, ca} of the host, if it needs one."""
    trusted: str = ""
    """The CAs that clients trust, as PEM: the stack's own, and those of managed servers."""


@dataclass(frozen=True, kw_only=True, repr=False)
class Overrides:
    """The role variables that the inventory sets directly and that other roles must follow. A field is None
    if the inventory does not set it.
    """

    celery_app_broker_url: str | None = None
    celery_app_result_backend: str | None = None
    flower_task_events: bool | None = None
    redis_master_name: str | None = None
    redis_settings: object = None


@dataclass(frozen=True, kw_only=True)
class Inputs:
    decisions: Decisions
    inventory: Inventory
    host: Host
    controller: Controller
    stored: Stored = field(default_factory=Stored)
    overrides: Overrides = field(default_factory=Overrides)
    deploys: bool = False
    """Whether the run is a deployment, which takes no queue away."""
    servers_only: bool | None = None
    """True for `up --servers-only`, False for `up`; other runs leave each application as it is set up."""
    leaves_servers: bool = False
    """Whether the run only describes the stack or changes a release, so that no server gets a new login."""
    is_without_source: bool = False
    """Whether the run reads the source of no application, as on the way back to an earlier release."""


def is_server(given: Mapping[str, Any]) -> bool:
    """Whether the host with the variables `given` is a server. It is not if it is the machine that runs
    Rabbitry and carries the whole stack, unless `init --env` has made the environment.
    """
    hosts = {host for group in STACK_GROUPS for host in given.get("groups", {}).get(group, ())}
    return given.get("ansible_connection") != "local" or "rabbitry_settings" in given or len(hosts) > 1
