"""A host's inventory as the action `preflight` has checked it, and the checks that need the host's facts."""

from __future__ import annotations

from dataclasses import dataclass, replace
from pathlib import Path
from typing import Any

from ...module_utils.containers.engine import Engine
from ...module_utils.facts.preflight.answer import HostFacts
from .. import dry_state, passwords
from ..fault import Fault
from ..inventory import variable_files
from ..inventory.apps import applications
from ..inventory.broker_kind import check_server
from ..inventory.resolve import Resolver
from ..plan import gather, role_values
from ..schema.option import Option
from ..schema.stack_types import StackVariables
from ..source.application import Application
from ..stack.application_facts import remember
from ..stack.celery_versions import LEADING
from ..stack.description import stack_hosts
from . import questions
from .containers import judge_contained
from .facts import host_facts
from .host import judge, judge_records
from .probed_host import ProbedHost, with_places

Vars = dict[str, Any]


@dataclass(frozen=True, kw_only=True)
class Inventory:
    """One host's resolved and checked inventory variables, and the `faults` that were found so far.

    `given` are all variables, `stack` the valid `stack_*` ones.
    `selected` says whether roles may run on the host. `kept` are the labels of the applications whose
    releases stay as they are.
    """

    given: Vars
    resolver: Resolver
    roles: dict[str, dict[str, Option]]
    stack: StackVariables
    target: questions.TargetHost
    selected: bool
    kept: list[str]
    planned: gather.Planned
    faults: list[Fault]

    @property
    def hosts(self) -> list[str]:
        return stack_hosts(self.given["groups"])

    @property
    def state(self) -> Path:
        return Path(str(self.stack["stack_state_dir"]))


def read_roles(
    inventory: Inventory, fetched: dict[str, Application], facts: HostFacts, engine: Engine | None
) -> tuple[ProbedHost, str]:
    """Resolve and check the roles' variables, which may use the host's facts; adds to the inventory's faults.

    Returns the host, and the name of the stack's compose project.
    """
    given, stack, resolver, faults = inventory.given, inventory.stack, inventory.resolver, inventory.faults
    for app in applications(stack):
        venv = None if engine else facts["applications"].get(app["label"], {}).get("venv")
        if not faults and app["label"] not in inventory.kept and (venv or not app["venv"]):
            pins = venv["packages"] if venv else fetched[app["label"]].celery
            remember(str(inventory.state), app["label"], pins={n: pins[n] for n in LEADING if n in pins})
        if not faults and "brokers" in inventory.target.own_groups:
            remember(str(inventory.state), app["label"], needs_quorum=facts["needs_quorum"])
    ansible_facts = {**given.get("ansible_facts", {}), **host_facts(facts, None, engine)}
    probed = replace(resolver, given={**given, "ansible_facts": ansible_facts})
    options = {name: one for role in inventory.roles.values() for name, one in role.items() if name in given}
    role_variables, unresolved, wrong = role_values.role_variables(probed, options)
    # After a fault in the inventory, the roles' variables that use the same value would only repeat it.
    faults += [] if faults else unresolved
    faults += [*wrong, *check_server(stack, role_variables[0])]
    faults[:] = dict.fromkeys(faults)
    target = inventory.target
    if facts["package_manager"] == "dnf":
        # Only the command for firewalld needs the address of every host, and each takes time to resolve.
        target = replace(target, addresses=resolver.of_hosts("stack_address", inventory.hosts))
    built = [app for app in applications(stack) if app["label"] not in inventory.kept and not faults]
    host = ProbedHost(
        target=inventory.target,
        stack=stack,
        apps=applications(stack),
        sources=fetched,
        kept=inventory.kept,
        role_variables=role_variables,
        role_options=inventory.roles,
        wanted=questions.host_needs(stack, role_variables[0], target),
        facts=facts,
        engine=engine,
        current=gather.current_of(given),
        of_variable_files=variable_files.warnings(given, inventory.state, built),
    )
    return host, resolver.values(["wiring_project"], given)[0].get("wiring_project", "")


def judge_host(inventory: Inventory, host: ProbedHost, project: str) -> list[str]:
    """Check the probed host, or Docker and its compose `project` for a stack in containers. Adds the faults
    to `inventory.faults`, and returns the warnings.
    """
    given, faults, facts, engine = inventory.given, inventory.faults, host.facts, host.engine
    warnings: list[str] = []
    if engine:
        connection = str(given.get("ansible_connection", "ssh"))
        faults += judge_contained(facts, engine, host.wanted, project, inventory.hosts, connection, host.apps)
    else:
        wanted = host.wanted
        if facts["strangers"]:
            names = [f"ansible_{name}" for name in ("connection", "host", "port", "user")]
            way, _ = inventory.resolver.values([name for name in names if name in given], given)
            wanted = with_places(host, inventory.hosts, way, variable_files.append_command(given, wanted.env))
        of_system, warnings = judge(facts, wanted)
        of_records, about_records = judge_records(facts, wanted, is_full=bool(given.get("rabbitry_full")))
        faults += of_system + of_records
        warnings += about_records
    faults += host.faults()
    if not engine and not given.get("rabbitry_new_passwords"):
        faults += passwords.judge(
            facts,
            dry_state.state_for_run(inventory.state),
            str(host.stack["stack_env"]),
            host.target.host,
        )
    installs_code = given.get("rabbitry_ships") and not given.get("rabbitry_repairs")
    of_sources, about_sources = host.judge_sources(given) if installs_code else ([], [])
    faults += of_sources
    return warnings + host.warnings() + about_sources
