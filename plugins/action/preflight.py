"""Action `preflight`: checks inventory and host, and returns whether the roles must run on the host."""

from __future__ import annotations

import time
from dataclasses import replace
from functools import partial

import yaml
from ansible import constants as C
from ansible.module_utils.common.arg_spec import ArgumentSpecValidator
from ansible.template import trust_as_template
from ansible.utils.display import Display

from ..module_utils.arguments.preflight import ARGUMENTS
from ..module_utils.containers.engine import Engine
from ..module_utils.facts.preflight.answer import HostFacts
from ..module_utils.facts.preflight.request import ProbeRequest
from ..module_utils.messages.hints import printed
from ..module_utils.records.changes import coming_removal
from ..plugin_utils import reads, tags
from ..plugin_utils.collection import COLLECTION, resolve_inventory_path, role_options
from ..plugin_utils.fault import Fault, refusal
from ..plugin_utils.fingerprint import changed_parts
from ..plugin_utils.inventory import numbers, variable_files, variables
from ..plugin_utils.inventory.apps import applications, needs_others
from ..plugin_utils.inventory.programs import judge_packages
from ..plugin_utils.plan import gather
from ..plugin_utils.preflight import (
    between_hosts,
    broker_change,
    deploy,
    encryption,
    open_ports,
    python,
    questions,
    replacement,
    running_releases,
    unchanged,
)
from ..plugin_utils.preflight.checked_inventory import Inventory, Vars, judge_host, read_roles
from ..plugin_utils.preflight.deploy_record import Recorder
from ..plugin_utils.preflight.facts import host_facts
from ..plugin_utils.preflight.host import judge_disks
from ..plugin_utils.preflight.managed import managed_logins
from ..plugin_utils.preflight.no_longer_declared import services_to_remove
from ..plugin_utils.preflight.probed_host import ProbedHost, unused_roles
from ..plugin_utils.preflight.roles import WORKER
from ..plugin_utils.run_record import DeployRecord, HostRecord
from ..plugin_utils.source.application import Application, sources
from ..plugin_utils.stack import brokers as broker_kinds
from ..plugin_utils.stack import cluster_nodes
from ..plugin_utils.stack.description import stack_hosts
from .from_disk import ModuleRunner

load = partial(yaml.load, Loader=getattr(yaml, "CSafeLoader", yaml.SafeLoader))


class ActionModule(ModuleRunner):
    """Checks the inventory and a host before anything is changed, and decides which roles must run there.
    The module `preflight` documents the arguments.

    Fails with a list of all `faults` of the inventory and the host. Otherwise returns `stale` (whether the
    roles must run), `why`, `digest` (for the module `seal`), `notes`, `remarks` on the releases that are
    replaced, and the host's facts as `ansible_facts.rabbitry`.
    """

    def run(self, tmp: str | None = None, task_vars: Vars | None = None) -> Vars:
        """Check the inventory, then the host's facts. Raises AnsibleActionFail for wrong arguments."""
        result: Vars = super().run(tmp, task_vars)
        _, arguments = self.validate_argument_spec(argument_spec=ARGUMENTS)
        read = reads.Reads()
        inventory = self.read_inventory(dict(task_vars or {}), arguments)
        given, stack, target, faults = inventory.given, inventory.stack, inventory.target, inventory.faults
        with read.of_sources():
            fetched = self.fetch_sources(inventory)

        own, _ = inventory.resolver.values([*{"rabbitmq_data_dir"} & given.keys()], given)
        apps = inventory.planned.plan["apps"] if inventory.planned.plan else []
        asked = questions.probe_arguments(stack, target, fetched, apps, **own)
        absent = inventory.hosts if arguments["alone"] else given.get("rabbitry_without", ())
        asked["peers"] = [peer for peer in asked["peers"] if peer["name"] not in absent]
        with read.paused():
            answer = self.probe(asked, given)
        if answer.get("failed"):
            message, hint = answer.get("msg", "the probe failed"), answer.get("hint", "./inv up -v")
            fault = self.python_fault(answer, inventory) or Fault(str(message), str(hint))
            return {**answer, **result, **refusal([*faults, fault])}
        facts: HostFacts = answer["facts"]
        facts["drift"] = [entry for entry in facts["drift"] if entry["owner"] not in unused_roles(target)]
        engine = self.engine(given) if stack["stack_runs_on"] == "compose" else None

        host, project = read_roles(inventory, fetched, facts, engine)
        host = replace(host, managed=asked.get("managed"))
        warnings = judge_host(inventory, host, project)
        # A deployment changes no server, and a rollback must not have to wait for this choice.
        if inventory.planned.values.get("stack_tls") == "" and not (engine or arguments["deploys"]):
            faults += encryption.judge_unset(facts, stack, target.groups, target.host)
        is_local = given.get("ansible_connection") == "local"
        with read.paused():
            releases = (
                replacement.Verdict()
                if faults
                else running_releases.judge(
                    host, arguments, is_local=is_local, is_selected=inventory.selected
                )
            )
            has_reports = running_releases.take_reports(
                host, releases.kept, partial(self.run_module, task_vars=given)
            )
        faults += [
            *releases.faults,
            *(judge_disks(facts, host.wanted, releases.space) if releases.space else ()),
        ]
        if has_reports:
            host, _ = read_roles(inventory, fetched, facts, engine)
        host = replace(host, managed=asked.get("managed"), kept=[*host.kept, *releases.kept])
        declared, deploys = host.digest(), arguments["deploys"]
        faults += deploy.judge(facts, target.host, declared, deploys, host.apps) if deploys else []
        if faults:
            return {**result, **refusal(faults), "notes": warnings}

        digest = deploy.digest_after_deploy(facts, declared, deploys) if deploys else declared
        work = host.work(digest, selected=inventory.selected, full=arguments["full"])
        work, faults, unapplied = tags.narrowed(host, work, given, self._task.tags)
        warnings += unapplied
        if faults:
            return {**result, **refusal(faults)}
        numbers.save(inventory.state, inventory.planned.numbered.records)
        work |= {"kept": releases.kept, "replaced": releases.replaced}
        single = services_to_remove(facts["ours"], host.apps) if WORKER in work["roles"] else []
        remarks = [
            *releases.remarks,
            *([] if deploys else coming_removal(work["departed"], target.host, single)),
        ]
        for line in remarks:
            Display().display(f"{target.host}: {line}")
        if not engine and not self._task.check_mode and inventory.state.is_dir():
            certificates = host.certificates()
            record = unchanged.host_record(facts, asked, host.wanted, digest, host.warnings(), certificates)
            record["deploys"] = self.deploy_records(inventory, host, changed_parts(digest, declared))
            # With TLS an `up` may leave a step to the next one, so only one without work counts.
            is_last = deploys or not (arguments["upgrades"] or (certificates and work["stale"]))
            # The next `up` has to say again that a release is kept, or install the source.
            save_record(inventory, record if is_last and not releases.kept else None, fetched, read)
        # A release does not stay if this run brings another source.
        staying = [] if releases.replaced else facts["standing"]
        standing = [Fault(text, "./inv deploy", kind="needs_deploy").as_dict() for text in staying]
        standing += unchanged.additions(facts, target.host)
        return {
            **result,
            **work,
            "changed": False,
            "hostname": facts["host_name"],
            "notes": [
                *warnings,
                *host.notes(),
                *broker_change.limits(facts, stack, target.own_groups),
                *standing,
                *(warning.as_dict() for warning in releases.warnings),
            ],
            "remarks": [*remarks, *(text.partition("\n")[0] for text in host.without_copies())],
            "warnings": [*map(printed, warnings), *(warning.message for warning in releases.warnings)],
            "ansible_facts": host_facts(facts, work, engine),
        }

    def read_inventory(self, given: Vars, arguments: Vars) -> Inventory:
        """Resolve and check the `stack_*` variables, for which no fact of the host is needed."""
        # Ansible's cache of facts may have the releases that an earlier run has kept.
        facts = given.get("ansible_facts") or {}
        if facts.get("rabbitry", {}).get("kept"):
            given["ansible_facts"] = {**facts, "rabbitry": {**facts["rabbitry"], "kept": []}}
        roles = role_options(COLLECTION / "roles", load)
        resolver = gather.resolver_of(self._templar, given)
        planned = gather.planned(resolver, makes_keys=True)
        values, stack = planned.values, planned.stack
        managed = broker_kinds.managed_groups(values)
        target = questions.TargetHost(
            host=str(given["inventory_hostname"]),
            groups=broker_kinds.used_groups(broker_kinds.kind_of(values), given["groups"], managed),
            replaced=tuple(group for group in managed if group in given["group_names"]),
            inventory=str(given.get("inventory_file") or "INVENTORY"),
            addresses=resolver.of_hosts("stack_address", questions.servers(given["groups"])),
            rebuilds=bool(arguments["rebuilds"]),
        )
        selected, faults = cluster_nodes.select_hosts(
            arguments["only"], stack_hosts(given["groups"]), target.inventory
        )
        target = replace(target, upgrades=arguments["upgrades"] and target.host in selected)
        faults += variables.unknown_names(given, *questions.names(roles))
        faults += variables.check_shadowed(variable_files.group_variables(given), given, target.inventory)
        if needs_others(applications(stack)):
            # This resolves the applications of all other hosts, so it is only done if needed.
            target = replace(target, workers_elsewhere=resolver.workers_elsewhere(stack))
        faults += planned.faults + questions.check(stack, target)
        faults += encryption.judge_files(stack, target.groups, target.host)
        faults += numbers.judge_open(planned.numbered, stack, len(given["groups"].get("backends", ())))
        if planned.plan:
            faults += open_ports.check_bare_passwords(planned.plan["bare_passwords"], planned.plan["kept"])
        faults = faults or planned.failures
        if arguments["env"]:
            stack["stack_env"] = arguments["env"]
        return Inventory(
            given=given,
            resolver=resolver,
            roles=roles,
            stack=stack,
            target=target,
            selected=target.host in selected,
            kept=planned.plan["kept"] if planned.plan else [],
            planned=planned,
            faults=faults,
        )

    def fetch_sources(self, inventory: Inventory) -> dict[str, Application]:
        """Fetch each application's source, and return {label: Application}. Faults that are found are added
        to `inventory.faults`.
        """
        fetched, locate = {}, partial(resolve_inventory_path, self._loader)
        for app in applications(inventory.stack):
            if app["label"] in inventory.kept:
                fetched[app["label"]] = Application()
                continue
            source = sources(app, inventory.stack, locate, COLLECTION, C.DEFAULT_LOCAL_TMP)
            fetched[app["label"]] = source
            inventory.faults.extend(source.faults)
            packages = source.packages
            inventory.faults.extend(judge_packages(app, packages.lock, packages.origin, packages.offered))
        return fetched

    def deploy_records(
        self, inventory: Inventory, host: ProbedHost, behind: set[str]
    ) -> dict[str, DeployRecord]:
        """What `deploy` needs to do without Ansible, by the label of each application that allows it.
        `behind` are the parts of the digest that this run does not bring to the host.
        """
        facts = {**inventory.given.get("ansible_facts", {}), **host_facts(host.facts, None, None)}
        recorder = Recorder(
            resolver=replace(inventory.resolver, given={**inventory.given, "ansible_facts": facts}),
            load=load,
            trust=trust_as_template,
            validate=lambda spec, given: ArgumentSpecValidator(spec).validate(given).validated_parameters,
            locate=partial(resolve_inventory_path, self._loader),
        )
        records = {
            app["label"]: recorder.record(app, host.sources[app["label"]], values)
            for app, values in zip(host.apps, host.role_variables, strict=False)
            if deploy.digest_key(app["label"]) not in behind
        }
        return {label: record for label, record in records.items() if record}

    def probe(self, arguments: ProbeRequest, given: Vars) -> Vars:
        """Run the module `probe` on the host, and return its result.

        Its key `ahead` has the least and the most seconds by which the host's clock may be ahead of this one.
        """
        began = time.time()
        answer: Vars = self.run_module("rabbitry.stack.probe", managed_logins.for_module(arguments), given)
        if not answer.get("failed"):
            seen: HostFacts = answer["facts"]
            seen["ahead"] = between_hosts.clock_ahead(seen["time"], began)
        return answer

    def python_fault(self, answer: Vars, inventory: Inventory) -> Fault | None:
        """Return a fault if the probe failed because the host has no suitable Python; else None."""
        if answer.get("hint") or answer.get("unreachable"):
            return None
        facts = {**inventory.given.get("ansible_facts", {}), **answer.get("ansible_facts", {})}
        named = self._templar.template(inventory.given.get("ansible_python_interpreter"))
        discovered = facts.get("discovered_interpreter_python")
        interpreter = named if named and not named.startswith("auto") else discovered
        return python.judge_failed_module(
            lambda command: self._low_level_execute_command(command, sudoable=False)["stdout"],
            str(interpreter or "python3"),
            inventory.target.host,
        )

    def engine(self, given: Vars) -> Engine:
        """Docker's versions, limits and published ports on this machine."""
        engine: Engine = self.run_module("rabbitry.stack.engine", {}, given)["engine"]
        return engine


def save_record(
    inventory: Inventory, record: HostRecord | None, fetched: dict[str, Application], read: reads.Reads
) -> None:
    """Save the host's record for later commands, with the sources and all else that was read."""
    found = read.result(without=[C.ANSIBLE_HOME, C.DEFAULT_LOCAL_TMP], state=inventory.state)
    taken = [application for label, application in fetched.items() if label not in inventory.kept]
    unchanged.save(inventory.state, C.DEFAULT_LOCAL_TMP, inventory.target.host, record, taken, found)
