"""Checks the inventory for one host, decides what to probe there, and why the roles must run there."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any

from ...module_utils.facts.preflight.answer import HostFacts
from ...module_utils.facts.preflight.request import ProbeRequest
from ...module_utils.host.layout import is_darwin
from ...module_utils.stack.groups import APPLICATION_GROUPS
from .. import fingerprint
from ..fault import Fault
from ..inventory import managed_servers, variables
from ..inventory.apps import applications, check_apps, processes
from ..inventory.broker import check_broker
from ..inventory.broker_kind import check_broker_kind
from ..inventory.programs import check_programs, port_variable, valid_programs
from ..schema.app_types import App
from ..schema.option import Option
from ..schema.ports import DISTRIBUTION, EPMD, METRICS, SENTINEL, SERVER_PORTS, WATCHER
from ..schema.stack import GROUPS, STACK
from ..schema.stack_types import StackVariables, Worker
from ..server_settings import is_loopback
from ..sizes import size
from ..source.application import Application
from ..stack import brokers, celery_programs
from ..stack.apps import of_project, variable_of
from ..stack.rabbitmq_vendor import vendor_fault
from . import application, between_hosts, broker_change, database, deploy, encryption, open_ports
from .between_hosts import check_reach
from .encryption import SERVERS
from .managed import managed_logins
from .ports import WantedPort
from .wanted import Wanted

VENDOR = "stack_rabbitmq"
PACKAGES = ("rabbitmq-server", "redis-server", "erlang-base")
# Prefixes that users' own variables may have too; nobody sets those of these roles but the wiring.
SHARED_PREFIXES = {"service_", "watch_", "backup_"}


@dataclass(frozen=True, kw_only=True)
class TargetHost:
    """The host that is checked, and what the inventory says of the others.

    `groups` are {group: hosts}, `addresses` {host with a server: its address}, `workers_elsewhere` {label of
    an application: its workers on other hosts}. `inventory` is the path for hints; `rebuilds` and `upgrades`
    say what this run does with the host's packages. `replaced` are the host's groups in whose place the stack
    has a managed server. On a host with dnf, `host_needs` gets the addresses of all hosts.
    """

    host: str
    groups: Mapping[str, list[str]]
    workers_elsewhere: Mapping[str, list[Worker]] = field(default_factory=dict)
    inventory: str = "INVENTORY"
    addresses: Mapping[str, str] = field(default_factory=dict)
    rebuilds: bool = False
    upgrades: bool = False
    replaced: tuple[str, ...] = ()

    @property
    def own_groups(self) -> tuple[str, ...]:
        """The stack's groups that the host is in."""
        return tuple(group for group in GROUPS if self.host in self.groups.get(group, []))


def servers(groups: Mapping[str, list[str]]) -> list[str]:
    """The hosts with RabbitMQ or Redis."""
    return list(dict.fromkeys(host for group in SERVERS for host in groups.get(group, [])))


def names(roles: Mapping[str, Mapping[str, Option]]) -> tuple[dict[str, Option], set[str]]:
    """Return what is needed to find misspelt variables: (the options of all variables of the stack and its
    roles, the prefixes that are reserved for them).
    """
    known = {name: option for options in (STACK, *roles.values()) for name, option in options.items()}
    return known, {variables.PREFIX} | ({f"{role}_" for role in roles} - SHARED_PREFIXES)


def check(stack: StackVariables, target: TargetHost) -> list[Fault]:
    """Return faults for combinations of `stack_*` variables and groups that cannot work on this host; `stack`
    has only values that are valid by themselves.
    """
    apps = applications(stack)
    beat, flower = (
        any(app["beat"] is not False for app in apps),
        any(app["flower"] is not False for app in apps),
    )
    managed = brokers.managed_groups(stack)
    broker = brokers.broker_kind(brokers.kind_of(stack), managed)
    faults = list(managed_servers.check(stack))
    faults += variables.check_groups(target.groups, beat, flower, target.inventory, broker["group"], managed)
    faults += check_reach(str(stack["stack_bind"] or ""), target.host, target.groups)
    faults += variables.check_sentinel(target.groups, str(stack["stack_redis_password"] or ""))
    faults += encryption.refuse_contained(stack)
    has_rabbitmq = broker["group"] == "brokers"
    if has_rabbitmq and "accounts" not in broker["lacks"]:
        faults += variables.check_accounts(stack, apps)
        faults += check_broker(stack, apps)
    elif has_rabbitmq:
        # At a managed broker one account may do for all.
        faults += check_broker({**stack, "stack_admin_user": None, "stack_monitor_user": None}, apps)
    faults += check_broker_kind(stack, target.groups, apps)
    faults += check_apps(apps, target.workers_elsewhere)
    faults += variables.check_ports(
        (port.variable or port.purpose, port.number) for port in ports(stack, {}, target)
    )
    faults += check_programs(apps, target.groups, str(stack["stack_runs_on"] or ""))
    faults += application.check_build(apps)
    faults += database.check(apps, str(stack["stack_runs_on"] or ""))
    if stack["stack_rabbitmq_source"] == "vendor" and "brokers" in target.own_groups:
        url, version, erlang = (
            str(stack.get(f"{VENDOR}_vendor_{name}") or "") for name in ("url", "version", "erlang_version")
        )
        # An invalid version is missing here, and was reported before.
        fault = vendor_fault("", url, version, erlang, VENDOR) if version and erlang else None
        faults += [fault] if fault else []
    faults += variables.check_contained(stack)
    return faults


def ports(stack: StackVariables, role_values: Mapping[str, Any], target: TargetHost) -> list[WantedPort]:
    """The ports on which this host's services will listen."""
    bind = str(stack["stack_bind"] or "127.0.0.1")
    # A server's two addresses count as all.
    of_servers = "0.0.0.0" if _needs_address(stack, target) else bind
    groups, closed = target.own_groups, encryption.closed_port_variables(stack)
    wanted: list[WantedPort] = []

    def want(number: Any, purpose: str, variable: str = "", at: str = bind) -> None:
        wanted.append(WantedPort(number=int(number), bind=at, purpose=purpose, variable=variable))

    plain = [(port, port.variable, port.what) for port in SERVER_PORTS]
    tls = [(port, port.tls_variable, f"{port.what} with TLS") for port in SERVER_PORTS if port.tls_variable]
    for port, variable, purpose in plain + tls:
        is_single_sentinel = port is SENTINEL and len(target.groups.get(port.group, [])) < 2
        if port.group not in groups or is_single_sentinel or variable in closed:
            continue
        number = stack.get(variable, role_values.get(variable))
        if port is DISTRIBUTION:
            want(
                port.number if number is None else number,
                "the broker's command line tools",
                variable,
                of_servers,
            )
        elif number is not None:
            want(number, purpose, variable, of_servers)
    for app in applications(stack):
        # A Flower whose switch is missing or invalid is checked like a running one.
        if "dashboard" in groups and app["flower"] is not False and app["flower_port"] is not None:
            purpose = f"Flower of {app['name']}" if app["name"] else "Flower"
            want(app["flower_port"], purpose, of_project(variable_of(app, "flower_port"), app))
    for app in applications(stack):
        for program in valid_programs(app):
            if program.get("port") and celery_programs.is_here(program, target.host, target.groups):
                for process in celery_programs.processes(program):
                    want(process.port, f"the program `{program['name']}`", port_variable(app, program))
    if stack["stack_watch"] and stack["stack_watch_port"] is not None:
        want(stack["stack_watch_port"], WATCHER.what, WATCHER.variable, "127.0.0.1")
    if "monitoring" in groups and role_values.get("monitoring_port"):
        want(role_values["monitoring_port"], "Prometheus", "monitoring_port", "127.0.0.1")
    if stack["stack_metrics"] and "brokers" in groups:
        want(METRICS.number, METRICS.what, at=of_servers)
    if "brokers" in groups:
        shared = ("epmd", "systemd")
        # Whatever its address is, epmd listens on loopback too.
        wanted.append(WantedPort(number=EPMD.number, bind="0.0.0.0", purpose=EPMD.what, shared_with=shared))
    return wanted


def _needs_address(stack: StackVariables, target: TargetHost) -> bool:
    """Whether services of this host may have to listen on its `stack_address`."""
    hosts = {host for group in GROUPS for host in target.groups.get(group, ())}
    return len(hosts) > 1 and stack["stack_bind"] in ("", "0.0.0.0")


def probe_arguments(
    stack: StackVariables,
    target: TargetHost,
    sources: Mapping[str, Application] = {},
    planned: Sequence[App] = (),
    rabbitmq_data_dir: str = "",
) -> ProbeRequest:
    """The arguments of the module `probe` for this host.

    `planned` are the applications of the host's plan, which alone have the generated passwords.
    """
    apps, runs_on = applications(stack), str(stack["stack_runs_on"] or "")
    wishes = {label: source.python for label, source in sources.items()}
    home = str(stack["stack_home"] or "")
    beats = len(target.groups.get("scheduler", []))
    arguments: ProbeRequest = {
        "servers": [server for group, server in SERVERS.items() if group in target.own_groups],
        # To find a package's version in the sources, apt's lists are read, which takes a tenth of a second.
        "packages": [*PACKAGES, *(["valkey-server"] if stack["stack_redis_package"] else [])],
        "disks": [str(stack["stack_home"])] if stack["stack_home"] else [],
        "peers": between_hosts.peers(target.host, target.groups, target.addresses, stack),
        "address": str(stack["stack_address"] or "") if _needs_address(stack, target) else "",
        "upgrades": target.upgrades,
        "closing": encryption.ports_to_close(stack, target.groups),
        "applications": application.probe_request(
            apps if runs_on != "compose" else [], target.own_groups, beats=beats, home=home, wishes=wishes
        ),
        "brokers": broker_change.probe_request(stack, applications(stack)),
    }
    if set(target.own_groups) & set(APPLICATION_GROUPS):
        celery = [source.celery for source in sources.values()]
        arguments["managed"] = managed_logins.probe_request(stack, apps, beats, planned, celery) or None
        arguments["databases"] = database.probe_request(apps, runs_on)
        with_mirror = [app for app in apps if app["python_mirror"]]
        arguments["mirrors"] = [{"name": app["label"], "url": app["python_mirror"]} for app in with_mirror]
    # On a Mac, Docker has its volumes in a virtual machine with Linux.
    if "brokers" in target.own_groups and not (runs_on == "compose" and is_darwin()):
        usual = "/var/lib/docker" if runs_on == "compose" else "/var/lib/rabbitmq/mnesia"
        arguments["broker_data"] = rabbitmq_data_dir or usual
    if "brokers" in target.own_groups and stack["stack_admin_user"] and stack["stack_admin_password"]:
        arguments |= {"username": stack["stack_admin_user"], "password": stack["stack_admin_password"]}
    if "backends" in target.own_groups and stack["stack_redis_password"]:
        arguments["redis_password"] = stack["stack_redis_password"]
    return arguments


def host_needs(stack: StackVariables, role_values: Mapping[str, Any], target: TargetHost) -> Wanted:
    """Return what the stack needs of the host `target`, such as ports, disk space and memory, as a
    `Wanted`.
    """
    apps = applications(stack)
    counts = [processes(worker) for app in apps for worker in app["workers"] or []]
    limit, is_vendors = stack["stack_disk_free_limit"], stack["stack_rabbitmq_source"] == "vendor"
    wanted = tuple(ports(stack, role_values, target))
    reachable = {port.number for port in wanted if port.is_of_program and not is_loopback(port.bind)}
    backends = len(target.groups.get("backends", []))
    reachable |= open_ports.reachable(stack, role_values, target.own_groups, backends)
    return Wanted(
        host=target.host,
        env=str(stack["stack_env"] or ""),
        groups=target.own_groups,
        ports=wanted,
        reachable=tuple(sorted(reachable)),
        others=tuple(str(address) for host, address in target.addresses.items() if host != target.host),
        home=str(stack["stack_home"] or ""),
        apps=len(apps),
        vendor_version=str(stack["stack_rabbitmq_vendor_version"] or "") if is_vendors else "",
        rebuilds=target.rebuilds,
        upgrades=target.upgrades,
        disk_limit=size(limit) if limit is not None else 0,
        processes=sum(counts) if all(counts) else 0,
        limited=tuple(names_with("memory_limit", apps, target)),
        with_units=tuple(names_with("unit_options", apps, target)),
        nodes=int(stack["stack_broker_nodes"] or 1),
        cookie="" if role_values.get("rabbitmq_replace_cookie") else str(stack["stack_erlang_cookie"] or ""),
    )


def names_with(key: str, apps: Sequence[App], target: TargetHost) -> Iterator[tuple[str, str]]:
    """The kind and the name of each worker and program of this host that has the `key`."""
    for app in apps:
        workers = app["workers"] or [] if "workers" in target.own_groups else []
        programs = [
            program
            for program in valid_programs(app)
            if celery_programs.is_here(program, target.host, target.groups)
        ]
        for kind, entries in (("worker", workers), ("program", programs)):
            yield from ((kind, str(entry.get("name"))) for entry in entries if entry.get(key))


def deciding_variables(values: Mapping[str, object]) -> dict[str, object]:
    """The variables whose change makes it necessary to run the roles."""
    return deploy.without_sources(
        {name: value for name, value in values.items() if name not in fingerprint.UNDECIDING}
    )


def groups_for_digest(target: TargetHost) -> dict[str, object]:
    """Return what a host's digest includes of the inventory's layout: its name, its groups, and the hosts of
    RabbitMQ and Redis. Other hosts do not count.
    """
    servers = {group: target.groups.get(group, []) for group in SERVERS}
    return {"host": target.host, "groups": target.own_groups, "servers": servers}


def reasons(seen: HostFacts, now: str, full: bool) -> list[str]:
    """Return why the roles must run on the host, a sentence each; [] if nothing changed since the last run.
    `seen` are its probed facts, `now` is the digest of this run's inputs, and `full` forces a run.
    """
    why = ["a full run was requested"] if full else []
    if seen["run"]:
        why.append(f"the last `{seen['run']['verb']}` did not finish there")
    elif seen["seal"]:
        why += fingerprint.differences(seen["seal"]["digest"], now)
    else:
        why.append("no completed run is recorded there")
    return why + [str(entry["why"]) for entry in seen["drift"]]
