"""Joins the checks of one host: its faults and notes, and what a run has to do there."""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, replace
from functools import cached_property
from pathlib import Path
from typing import Any

from ...module_utils.containers.engine import Engine
from ...module_utils.facts.preflight.answer import AppOnHost, HostFacts
from ...module_utils.facts.preflight.request import ManagedServers
from ...module_utils.in_application.named_brokers import BACKEND, BROKER, FILES, Named, urls_in
from ...module_utils.records.ledger_entry import Difference
from ...module_utils.releases.archive import BundleError
from ...module_utils.stack.groups import APPLICATION, APPLICATION_GROUPS
from .. import fingerprint, passwords
from ..collection import checksum
from ..fault import Fault
from ..inventory.backups import warn_of_local_backups
from ..schema.app_types import App
from ..schema.stack_types import StackVariables
from ..source import needs
from ..source.application import Application
from ..stack import brokers, celery_versions, cluster_nodes
from ..stack.description import stack_hosts
from ..stack.managed_addresses import managed_server
from . import (
    application,
    between_hosts,
    broker,
    broker_change,
    database,
    deploy,
    encryption,
    no_longer_declared,
    open_ports,
    questions,
    roles,
    source_checks,
)
from .facts import Work
from .foreign_servers import ssh_command
from .macos import is_mac
from .managed import managed_logins
from .system import judge_valkey
from .wanted import Wanted

CODE = ("roles", "plugins", "playbooks")
SERVED = ("rabbitmq_certificate", "redis_certificate", "flower_certificate")

Vars = dict[str, Any]


@dataclass(frozen=True, kw_only=True)
class ProbedHost:
    """What the inventory wants of a host, and what the probe has found there.

    `sources` are those of `apps` by label, `role_variables` has the roles' variables for each application,
    `role_options` their names by role, and `engine` the facts of Docker, if the stack runs in containers.
    `kept` are the labels of the applications whose releases stay as they are.
    """

    target: questions.TargetHost
    stack: StackVariables
    apps: list[App]
    sources: Mapping[str, Application]
    role_variables: list[Vars]
    role_options: Mapping[str, Collection[str]]
    wanted: Wanted
    facts: HostFacts
    engine: Engine | None
    kept: Collection[str] = ()
    managed: ManagedServers | None = None
    """The managed servers and logins that the probe has tried."""
    current: str = ""
    """The project or application that the run is for."""
    of_variable_files: Sequence[str] = ()
    """The warnings about files that Ansible ignores, and variables for which `init` has asked in vain."""

    def faults(self) -> list[Fault]:
        """Return the faults that keep the host from working with the stack's other servers or from running
        its applications.
        """
        facts, stack, host, groups = self.facts, self.stack, self.target.host, self.target.own_groups
        faults = list(between_hosts.judge_peers(facts["peers"], host))
        faults += open_ports.check_default_logins(stack, self.role_variables[0], self.target.groups, host)
        faults += encryption.judge_plain(facts, stack, host)
        nodes, values = self.target.groups.get("brokers", []), self.role_variables[0]
        wanted = bool(values.get("rabbitmq_cluster_tls"))
        faults += encryption.judge_nodes(facts, stack, host, nodes, wanted=wanted)
        if len(stack_hosts(self.target.groups)) > 1:
            is_own = facts["network"]["has_address"]
            faults += open_ports.check_address(stack, values, groups, host, is_own=is_own)
        faults += self._of_handshake[0]
        faults += broker_change.judge_tasks_left(facts, stack, host)
        faults += self._of_managed_servers()[0]
        faults += managed_logins.judge_replaced(
            self.target.replaced, facts["ours"], host, self.target.inventory
        )
        if not self.engine:
            faults += judge_valkey(facts, host, groups, str(stack["stack_redis_package"] or ""))
        for app in (one for one in self.apps if one["label"] not in self.kept):
            existing: AppOnHost = {} if self.engine else facts["applications"].get(app["label"], {})
            faults += application.judge_application(existing, app, groups, host)
            faults += application.judge_celery(existing, app, self.sources[app["label"]], stack)
            faults += database.judge(facts["databases"].get(app["label"]), app, host)
            if not self.engine and set(groups) & set(APPLICATION_GROUPS):
                python = existing["python"]["version"] if "python" in existing else facts["python"]["version"]
                used, wish = self.sources[app["label"]].packages, self.sources[app["label"]].python
                faults += application.judge_download(existing, app, wish, host, facts)
                faults += filter(None, [celery_versions.python_fault(used.pins, python, used.origin)])
        for app, values in zip(self.apps, self.role_variables, strict=False):
            if (user := values.get("celery_app_user")) and not is_mac(facts):
                faults += application.judge_account(
                    facts["applications"].get(app["label"], {}), app, user, host
                )
        return faults + self._of_needs[0]

    def warnings(self) -> list[str]:
        """Return warnings about unwise setups: an even number of brokers, a certificate that some clients
        reject.
        """
        host, groups = self.target.host, self.target.groups
        return [
            *between_hosts.judge_brokers(groups.get("brokers", []), host),
            *self._of_handshake[1],
            *self.of_variable_files,
            *self._of_needs[1],
            *self.without_copies(),
        ]

    def judge_sources(self, given: Vars) -> tuple[list[Fault], list[str]]:
        """The faults and the warnings about what a host with the variables `given` gets from the sources."""
        read = [app for app in self.apps if app["label"] not in self.kept]
        found = [
            source_checks.judge(source_checks.subject(app, given), self.sources[app["label"]]) for app in read
        ]
        return [one for faults, _ in found for one in faults], [one for _, texts in found for one in texts]

    def without_copies(self) -> list[str]:
        """Return a warning for each application whose queues get no copies in a cluster."""
        return [
            text
            for app, values in zip(self.apps, self.role_variables, strict=False)
            for text in application.without_copies(app, values, str(self.stack["stack_state_dir"]))
        ]

    def notes(self) -> list[Vars]:
        """Return the notes that a run prints about open ports, backups and managed servers. A run that has
        nothing to do may shorten them.
        """
        target, backends = self.target, len(self.target.groups.get("backends", []))
        found = open_ports.notes(self.stack, self.role_variables[0], target.own_groups, target.host, backends)
        keeps_backups = [target.host] == questions.servers(target.groups)[:1] and not self.engine
        unkept = warn_of_local_backups(self.stack, target.host) if keeps_backups else []
        others = (owner.partition("-")[2] for owner in self._left_alone if owner in self.facts["running"])
        unkept += [
            Fault(
                f"the services of `{name}` stay as they are, since no `up` has finished for them",
                f"./inv up   # in the folder of `{name}`; or: ./inv destroy --app {name}",
            )
            for name in dict.fromkeys(others)
        ]
        permitted = self.role_variables[0].get("rabbitmq_deprecated_features")
        if (
            permitted
            and "brokers" in target.own_groups
            and not (self.engine or self.facts["permits_deprecated"])
        ):
            features = ", ".join(permitted)
            unkept += [
                Fault(
                    f"RabbitMQ is configured to permit {features}, which Celery before 5.7 and `status` need",
                    "",
                )
            ]
        return [fault.as_dict() for fault in (*found, *unkept, *self._of_managed_servers()[1])]

    def certificates(self) -> list[str]:
        """Return the certificates that the roles get for this host's servers, in PEM."""
        values = (value for values in self.role_variables for name, value in values.items() if name in SERVED)
        return [str(value.get("certificate", "")) for value in values if value and isinstance(value, Mapping)]

    @property
    def _exists(self) -> bool:
        """Whether the stack was set up before, on this host or on others."""
        return bool(self.facts["ours"]) or not passwords.is_new(Path(str(self.stack["stack_state_dir"])))

    @cached_property
    def _of_handshake(self) -> tuple[list[Fault], list[str]]:
        target, python = self.target, self.facts["python"]["version"]
        return encryption.judge_handshake(self.stack, target.groups, target.host, python, exists=self._exists)

    @cached_property
    def _of_needs(self) -> tuple[list[Fault], list[str]]:
        """The faults and the warnings about what the applications need, and this host will lack."""
        faults, warnings = list[Fault](), list[str]()
        target, redis = self.target, {int(needs.REDIS_PORT)}
        ports = {listener["port"] for listener in self.facts["listeners"]}
        ports |= redis if self.stack["stack_default_logins"] else set()
        is_here = not self.engine and set(target.own_groups) & set(APPLICATION_GROUPS)
        for app in (one for one in self.apps if is_here and one["label"] not in self.kept):
            source, seen = self.sources[app["label"]], self.facts["applications"].get(app["label"], {})
            lacks = seen.get("lacks", ())
            for need, fault in needs.still_open(app, source, lacks, ports, target.host, target.inventory):
                if need.get("optional") or self._exists:
                    warnings.append(f"{fault.message}\nhint: {fault.hint}")
                else:
                    faults.append(fault)
        return faults, warnings

    def _of_managed_servers(self) -> tuple[list[Fault], list[Fault]]:
        if not self.facts["managed"] or not self.managed:
            return [], []
        user = managed_server(str(self.stack["stack_broker_url"] or ""))["user"]
        return managed_logins.judge(
            self.facts["managed"], self.managed, self.target.host, exists=self._exists, url_user=user
        )

    def digest(self) -> str:
        """The digest of everything that decides what the roles do on this host."""
        checksums = [source.checksums for source in self.sources.values()]
        digest = fingerprint.compose(
            {
                **roles.digest_inputs(
                    questions.deciding_variables(self.stack),
                    [*map(questions.deciding_variables, self.role_variables)],
                    self.role_options,
                ),
                "code": [checksum(part) for part in CODE],
                **deploy.digest_inputs(self.apps, checksums, self.role_variables),
                "system": [self.facts["os"], self.facts["supervisor"]],
                "inventory": questions.groups_for_digest(self.target),
            }
        )
        sealed = self.facts["seal"]["digest"] if self.kept and self.facts["seal"] else ""
        for label in self.kept:
            digest = fingerprint.with_checksum_from(digest, sealed, deploy.digest_key(label))
        return digest

    def work(self, digest: str, *, selected: bool, full: bool) -> Work:
        """Decide what the run must do on this host, such as which roles run and why, as facts for the
        playbooks. A host that is not `selected` only gets package upgrades.
        """
        target, wanted = self.target, self.wanted
        facts: HostFacts = {**self.facts, "drift": self._drift}
        departed = [owner for owner in self._ledgers_to_remove() if owner not in self._left_alone]
        moves = wanted.upgrades or wanted.rebuilds
        upgrades = broker.newer_packages(facts, wanted.vendor_version) if moves else []
        reasons = questions.reasons(facts, digest, full) if selected else []
        # A project whose `up` has failed is in no digest.
        leaving = [owner for owner in departed if selected and self.current == owner.partition("-")[2] != ""]
        reasons = reasons or [f"`{owner}` is no longer declared" for owner in leaving]
        reasons += [f"{package['pin']} will be installed" for package in upgrades]
        unused = unused_roles(target)
        before = "" if full or upgrades or facts["run"] or not facts["seal"] else facts["seal"]["digest"]
        with_work = self._roles_with_work(before, digest) if reasons else set()
        has_only_objects = fingerprint.changed_parts(before, digest) == {roles.OBJECTS}
        in_turn = no_longer_declared.in_turn(facts["running"], target.groups.get("workers", []))
        off = roles.switched_off(self.apps, facts["ours"])
        here = [
            role
            for role in roles.roles_of_host(with_work, target.own_groups, in_turn=in_turn)
            if role not in off
        ]
        new_release = wanted.vendor_version or broker.release(upgrades)
        return {
            "stale": bool(reasons),
            "why": reasons,
            "digest": digest,
            "drifting": sorted({str(entry["owner"]) for entry in facts["drift"]}),
            "roles": [] if self.engine else here,
            "only_objects": has_only_objects and not (facts["drift"] or departed or self.engine),
            "departed": departed,
            "left_alone": self._left_alone,
            "kept_redis_users": no_longer_declared.kept_redis_users(
                facts["redis_users"], self._left_alone, self.role_variables[0].get("redis_users", "")
            ),
            "undeclared": facts["undeclared"],
            "revokes": "rabbitmq" in {*facts["ours"]} - {*departed} and bool("rabbitmq" in here or departed),
            "in_turn": (in_turn and APPLICATION in here) or roles.restarts_workers(here, facts["running"]),
            "member": cluster_nodes.runs_cluster_node(
                facts["listeners"], target.host, target.groups.get("brokers", [])
            ),
            "newer": upgrades,
            "hop": broker.broker_upgrade(facts, new_release) if selected and not unused else "",
        }

    def _roles_with_work(self, before: str, digest: str) -> set[str]:
        drifting = [str(entry["owner"]) for entry in self._drift]
        prunes = ["rabbitmq"] if self.stack["stack_prune"] and self.facts["undeclared"] else []
        return roles.with_work(before, digest, [*drifting, *prunes])

    @cached_property
    def _left_alone(self) -> list[str]:
        state = Path(str(self.stack["stack_state_dir"]))
        return no_longer_declared.left_alone(
            self.facts["ours"], self._ledgers_to_remove(), state, self.current
        )

    @property
    def _drift(self) -> list[Difference]:
        return [entry for entry in self.facts["drift"] if entry["owner"] not in self._left_alone]

    def _ledgers_to_remove(self) -> list[str]:
        stack, groups = self.stack, self.target.own_groups
        is_rabbitmq = brokers.kind_of(stack) == brokers.RABBITMQ
        return no_longer_declared.ledgers_to_remove(
            self.facts["ours"],
            [app for app in self.apps if not app.get("servers_only")],
            groups,
            rabbitmq=is_rabbitmq and "brokers" not in brokers.managed_groups(stack),
            watch=bool(stack["stack_watch"]),
            backup=bool(self.role_variables[0].get("backup_enabled")),
            monitoring="monitoring" in groups and bool(stack["stack_metrics"]),
        )


def with_places(
    host: ProbedHost, hosts: Sequence[str], way: Mapping[str, object], add_variable: str
) -> Wanted:
    """Add what hints about servers of somebody else need: where variables, passwords and the host are, and
    the project's own addresses. `hosts` are all of the stack, and `way` has this one's `ansible_*` variables.
    """
    wanted, stack = host.wanted, host.stack
    entries = (entry for app in host.apps if app["source"] for entry in host.sources[app["label"]].entries)
    texts: list[str] = []
    with suppress(BundleError):
        texts += (one.content.decode(errors="replace") for one in entries if FILES.fullmatch(one.name))
    of_tasks, of_results = (
        tuple(one for one in map(Named.of, urls_in(texts, setting)) if one.is_on_host)
        for setting in (BROKER, BACKEND)
    )
    return replace(
        wanted,
        add_variable=add_variable,
        secrets=str(Path(str(stack["stack_state_dir"])).resolve() / passwords.SECRETS),
        ssh=ssh_command(way, wanted.host),
        address=str(stack["stack_address"] or wanted.host) if hosts[1:] else "",
        own_brokers=of_tasks,
        own_backends=of_results,
        is_redis_broker=brokers.kind_of(stack) != brokers.RABBITMQ,
    )


def unused_roles(target: questions.TargetHost) -> list[str]:
    """Return the roles that have nothing to set up on the host `target`: ["rabbitmq"] unless it runs the
    stack's RabbitMQ, else [].
    """
    return [] if "brokers" in target.own_groups else ["rabbitmq"]
