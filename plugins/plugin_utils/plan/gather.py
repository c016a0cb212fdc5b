"""Gathers the inputs of a host's plan from Ansible's variables and from the controller's files.

This is the only part of the plan that knows Ansible, and the only one that generates passwords and keys.
"""

from __future__ import annotations

import json
import os
from collections.abc import Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, fields, replace
from functools import partial
from pathlib import Path
from typing import Any

from ansible import constants
from ansible.errors import AnsibleError
from ansible.parsing.dataloader import DataLoader
from ansible.template import trust_as_template

from ...module_utils.host import files
from ...module_utils.messages.errors import HintedError
from ...module_utils.stack.projects import DIRECTORY, VARIABLE
from .. import dry_state, passwords
from ..certificates import wiring as certificates
from ..collection import COLLECTION
from ..fault import Fault
from ..inventory import numbers, variable_files, variables
from ..inventory.resolve import WAITS, Resolver, Vars
from ..inventory.unasked import clear_unasked
from ..schema import written
from ..schema.option import Option
from ..schema.stack import STACK
from ..schema.stack_types import AppEntry, StackVariables
from ..stack import application_facts, apps, layout, rabbitmq_entries
from ..stack.managed_addresses import managed_ca
from . import projects
from .inputs import Controller, Decisions, Host, Inputs, Inventory, Overrides, Stored, is_server
from .make import as_variable, plan
from .managed_entries import with_url_login
from .servers import Servers

PLAN = "rabbitry_plan"
# An error that the filter `default` does not hide.
NO_PLAN_YET = trust_as_template(f"{{{{ undef() | mandatory('{WAITS}') }}}}")
# Variables whose defaults generate a secret below `stack_state_dir`.
GENERATED = [name for name in STACK if name.endswith(("_password", "_secret_key", "_cookie"))]
# In the place of applications that cannot be planned, so that a stack can still be stopped or removed.
ONE_QUEUE = {"stack_apps": [], "stack_queues": ["default"], "stack_workers": []}
EMPTY = {"str": "", "path": "", "raw": "", "bool": False, "list": [], "dict": {}}


@dataclass(frozen=True, kw_only=True)
class Planned:
    """The result of planning one host: its `stack_*` variables, its plan, and the faults that were found.

    `values` are the `stack_*` variables as they were resolved, `stack` the same in their types, with None for
    an invalid one. With `faults`, the plan has stand-ins for the variables that they name, or is None.
    """

    values: Vars
    stack: StackVariables
    faults: list[Fault]
    plan: Vars | None
    numbered: numbers.Numbers
    """The applications' numbers, which count as given once preflight has saved them."""
    failures: list[Fault]
    """Why valid variables make no plan together. Preflight has a better message for most causes."""

    @property
    def problems(self) -> list[Fault]:
        """The faults to report: those of single variables, or else why the valid variables make no plan."""
        return self.faults or self.failures


def resolver_of(templar: Any, given: Mapping[str, Any]) -> Resolver:
    """Return a Resolver for the host variables `given`, which uses an Ansible plugin's templar."""
    return Resolver(
        dict(given), lambda known: templar.copy_with_new_env(available_variables=known).template, AnsibleError
    )


def planned(resolver: Resolver, *, makes_keys: bool = False) -> Planned:
    """Resolve and check a host's `stack_*` variables, and make its plan from them. Certificates are created
    or renewed only with `makes_keys`.
    """
    given = {**resolver.given, **projects.merged_environment(resolver.given), PLAN: NO_PLAN_YET}
    state = resolver.values(["stack_state_dir"], given)[0].get("stack_state_dir")
    # A path that will be refused gets no passwords.
    state = state if str(state).startswith("/") else None
    shared, unreadable = _projects(Path(str(state)), given) if state else ([], [])
    texts = partial(variable_files.texts, given, partial(_decrypt, resolver))
    written.look_in(lambda: [*(project.text for project in shared), *texts()])
    folder = dry_state.state_for_run(Path(str(state))) if state else Path(constants.DEFAULT_LOCAL_TMP)
    # Any variable may generate a password below the state, as an application's environment does.
    working = {"stack_state_dir": str(folder)} if state else {}
    generated = [name for name in GENERATED if name in given]
    secrets, _ = resolver.values(generated, {**given, "stack_state_dir": str(folder)})
    given |= secrets | working
    gatherer = _Gatherer(resolver, given, folder, makes_keys)

    names = [name for name in given if name.startswith(variables.PREFIX)]
    values, unresolved = resolver.values(names, given)
    if "rabbitry_settings" in given:
        values = projects.with_absolute_paths(values, str(given["project_folder"]))
    values |= {"stack_state_dir": state} if state else {}
    entries, of_projects = gatherer.entries(shared, values, None)
    made, failures = gatherer.plan(values, entries)
    # A decision may use the plan, as `REDIS_URL: "{{ stack_app_backend_url }}"` does.
    if made and (waiting := [name for name in names if name not in values]):
        late, unresolved = resolver.values(waiting, {**given, **values, **working, PLAN: made})
        values |= late
        is_waiting = any(project.kind == "needs_plan" for project in of_projects)
        if is_waiting:
            entries, of_projects = gatherer.entries(shared, values, made)
        if is_waiting or late.keys() - set(variables.COMPUTED):
            made, failures = gatherer.plan(values, entries)
    checked, refused = variables.read_model(values)
    stack = variables.as_stack(clear_unasked(checked, given))
    numbered, damaged = _numbered(stack)
    stack["only_db"], stack["lacks_first"] = numbered.only_db, numbered.lacks_first
    if entries or stack["stack_apps"]:
        stack["stack_apps"] = _with_url_login([*numbered.entries, *entries], stack)
    if made and stack["stack_tls"] == "":
        stack["stack_tls"] = made["described_stack"]["tls"]
    if made and made["servers_only"]:
        stack["servers_only"] = made["servers_only"]
    if not made or failures:
        of_projects = [project for project in of_projects if project.kind != "needs_plan"]
    if not made:
        unresolved = [fault for fault in unresolved if fault.kind != "needs_plan"]
    return Planned(
        values=values,
        stack=stack,
        faults=variables.model_faults(refused, unresolved)
        + (unreadable or damaged)
        + of_projects
        + projects.settings_faults(given),
        failures=failures,
        plan=made,
        numbered=numbered,
    )


def _numbered(stack: StackVariables) -> tuple[numbers.Numbers, list[Fault]]:
    """Return the numbers of the inventory's applications, and a fault if a record cannot be read."""
    try:
        return numbers.of_state(stack, Path(str(stack["stack_state_dir"]))), []
    except (ValueError, HintedError) as error:
        return numbers.give(stack, {}), [Fault(str(error), "./inv secrets --fetch")]


def _with_url_login(entries: Sequence[AppEntry], stack: StackVariables) -> list[AppEntry]:
    return with_url_login(entries, stack, application_facts.managed_accounts(str(stack["stack_state_dir"])))


def current_of(given: Vars) -> str:
    """Return the name of the application that this run deploys, or else of the project in which the user
    typed the command; "" for neither.
    """
    return str(given.get("rabbitry_app") or os.environ.get(VARIABLE, ""))


def _projects(state: Path, given: Vars) -> tuple[list[projects.Settings], list[Fault]]:
    """Load the settings of the projects that share the stack. Returns (settings, []), or ([], faults) when
    their records are damaged or the host is not this machine.
    """

    def load(text: str) -> Any:
        try:
            return DataLoader().load(trust_as_template(text))
        except AnsibleError as error:
            raise ValueError(str(error).splitlines()[0]) from error

    current = "" if given.get("rabbitry_leaves") else current_of(given)
    released = application_facts.with_release(str(state))
    # Without the description the others' settings count whole, or their services would be removed.
    if not (state / "stack.json").exists():
        released = [path.stem for path in (state / DIRECTORY).glob("*.yml")]
    released += [current] if given.get("rabbitry_servers_only") is False else []
    try:
        found = projects.settings(state, current, load, released)
    except HintedError as error:
        return [], [Fault(str(error), f"ls -l {state}/projects")]
    if found and given.get("ansible_connection") != "local":
        name, host = found[0].project.name, given["inventory_hostname"]
        message = (
            f"the project `{name}` belongs to the stack on this machine, but the inventory has the host "
            f"{host}"
        )
        return [], [Fault(message, "./inv init --env prod --host USER@HOST   # in the project's folder")]
    return found, []


@dataclass(frozen=True)
class _Gatherer:
    resolver: Resolver
    given: Vars
    folder: Path
    """The environment's state, or its copy in check mode."""
    makes_keys: bool

    def entries(
        self, shared: Sequence[projects.Settings], values: Vars, made: Vars | None
    ) -> tuple[list[AppEntry], list[Fault]]:
        """Turn the settings of the projects that share the stack into `stack_apps` entries, and return
        (entries, faults). `values` are the stack's variables; `made` is the plan, if there is one yet, which
        supplies the projects' broker and backend URLs.
        """
        stack = variables.as_stack(variables.read_model(values)[0] if shared else {})
        entries, faults = [], []
        for project in shared:
            name = project.project.name
            around = {**self.given, **projects.addresses(name, made, NO_PLAN_YET)}
            if projects.SECRET_KEY in project.text:
                django: list[AppEntry] = [{"name": name, "django_settings": "any"}]
                terms = apps.app_secret_key_terms(django, str(self.folder / passwords.SECRETS))
                around[projects.SECRET_KEY] = self.generate(terms)[0]
            entry, wrong = projects.entry(project, self.resolver, around, stack)
            entries.append(entry)
            faults += wrong
        return entries, faults

    def plan(self, values: Vars, entries: Sequence[AppEntry]) -> tuple[Vars | None, list[Fault]]:
        """Make the host's plan from the stack's variables `values` and further `stack_apps` `entries`, and
        return (plan, faults). After a failure the plan is a fallback with one default queue, or None if that
        fails too.
        """
        stack, refused = variables.read_model(values)
        stand_ins = {name: _stand_in(option) for name, option in STACK.items()}
        usable = stand_ins | {
            name: value for name, value in clear_unasked(stack, self.given).items() if name not in refused
        }
        numbered, _ = _numbered(variables.as_stack(usable))
        usable["stack_apps"] = _with_url_login([*numbered.entries, *entries], variables.as_stack(usable))
        failures: list[Fault] = []
        kept = (self.given.get("ansible_facts") or {}).get("rabbitry", {}).get("kept", ())
        for decisions in (usable, usable | ONE_QUEUE):
            try:
                made = plan(self.inputs(Decisions.of(decisions), numbered), current_of(self.given), kept)
                return as_variable(made), failures
            except (AnsibleError, OSError, ValueError, files.Refused) as error:
                failures = failures or [self.failure(error)]
        return None, failures

    def failure(self, error: Exception) -> Fault:
        host, inventory = self.given["inventory_hostname"], self.given.get("inventory_file", "INVENTORY")
        message = f"the variables of host {host} do not describe a valid stack: {str(error).splitlines()[0]}"
        return Fault(message, f"ansible-inventory -i {inventory} --host {host}")

    def inputs(self, decisions: Decisions, numbered: numbers.Numbers) -> Inputs:
        names = [field.name for field in fields(Overrides)]
        own = [name for name in names if name in self.given and PLAN not in str(self.given[name])]
        inputs = Inputs(
            decisions=decisions,
            inventory=self.inventory(),
            host=self.host(),
            controller=self.controller(decisions),
            stored=self.read_stored(decisions, numbered),
            overrides=Overrides(**self.resolver.values(own, self.given)[0]),
            deploys=bool(self.given.get("rabbitry_app")),
            servers_only=self.given.get("rabbitry_servers_only"),
            leaves_servers=any(self.given.get(f"rabbitry_{one}") for one in ("app", "client", "describes")),
            is_without_source=bool(self.given.get("rabbitry_earlier")),
        )
        return replace(inputs, stored=self.with_certificates(inputs))

    def inventory(self) -> Inventory:
        groups = {name: [str(host) for host in hosts] for name, hosts in self.given["groups"].items()}
        # Asking a host takes time, and there may be hundreds with workers.
        asked = [*groups.get("brokers", ()), *groups.get("backends", ())]
        asked += [*groups.get("dashboard", [])[:1], *groups.get("workers", [])[:1]]
        addresses = self.resolver.of_hosts("stack_address", list(dict.fromkeys(asked)))
        binds = self.resolver.of_hosts("stack_bind", groups.get("dashboard", [])[:1])
        return Inventory(
            groups=groups,
            addresses=addresses,
            file=str(self.given.get("inventory_file") or ""),
            flower_bind=str(next(iter(binds.values()), "")),
            cluster_has_tls=self.cluster_has_tls(groups.get("brokers", [])),
        )

    def cluster_has_tls(self, brokers: list[str]) -> bool | None:
        """Whether the nodes that are set up use TLS. A host without a node goes by the other brokers."""

        def has_tls(facts: Vars) -> bool | None:
            found: bool | None = facts.get("rabbitry", {}).get("network", {}).get("tls", {}).get("cluster")
            return found

        if (own := has_tls(self.given.get("ansible_facts") or {})) is not None or len(brokers) < 2:
            return own
        others = map(has_tls, self.resolver.of_hosts("ansible_facts", brokers).values())
        return next((found for found in others if found is not None), None)

    def host(self) -> Host:
        given, name = self.given, str(self.given["inventory_hostname"])
        named: list[str] = [one for one in ("ansible_host", "ansible_connection") if one in given]
        way, _ = self.resolver.values(named, given)
        connection = str(way.get("ansible_connection", "ssh"))
        facts = given.get("ansible_facts") or {}
        probed = facts.get("rabbitry") or {}
        brokers = probed.get("engine", {}).get("brokers")
        project = self.resolver.values(["wiring_project"], given)[0].get("wiring_project") if brokers else ""
        return Host(
            name=name,
            address=str(way.get("ansible_host", name)),
            connection=connection,
            groups=list(given["group_names"]),
            layout=layout.host_layout(facts, connection == "local"),
            is_server=is_server(given),
            supervisor=probed.get("supervisor", ""),
            python=probed.get("python", {}).get("executable", Host.python),
            newer_packages=probed.get("newer", ()),
            engine_open_files=int(probed.get("engine", {}).get("files") or 0),
            broker_image=brokers.get(project, "") if brokers else "",
            broker_release=probed.get("broker_release"),
            permits_deprecated=probed.get("permits_deprecated", False),
            primary_groups=probed.get("primary_groups", {}),
            has_address=probed.get("network", {}).get("has_address", False),
        )

    def controller(self, decisions: Decisions) -> Controller:
        python = Path(self.given["ansible_playbook_python"])
        uv = python.with_name("uv")
        return Controller(
            root=COLLECTION,
            is_checkout=(COLLECTION / "inv").is_file(),
            state=Path(decisions.stack_state_dir).resolve(),
            documents=self.folder,
            python=str(python.resolve()),
            uv=str(uv) if uv.is_file() else "",
            index=os.environ.get("UV_DEFAULT_INDEX") or os.environ.get("PIP_INDEX_URL", ""),
            ca_file=os.environ.get("SSL_CERT_FILE", ""),
        )

    def read_stored(self, decisions: Decisions, numbered: numbers.Numbers) -> Stored:
        secrets = str(self.folder / passwords.SECRETS)
        in_use = files.read(self.folder / passwords.IN_USE)
        # `dev` needs the commands and variables that the application's services would have.
        is_for_client = "rabbitry_client" in self.given
        return Stored(
            app_passwords=self.generate(apps.app_password_terms(decisions.stack_apps, secrets)),
            secret_keys=self.generate(apps.app_secret_key_terms(decisions.stack_apps, secrets)),
            user_passwords=self.generate(rabbitmq_entries.password_terms(decisions.stack_users, secrets)),
            in_use=json.loads(in_use) if in_use else {},
            servers_only=[]
            if is_for_client
            else application_facts.with_servers_only(decisions.stack_state_dir),
            application_facts=application_facts.read(decisions.stack_state_dir),
            only_db=numbered.only_db,
            databases=[record.db for record in numbered.records.values()],
            reserved=numbered.reserved,
        )

    def generate(self, terms: Sequence[str]) -> list[str]:
        """Return the password for each term of Ansible's lookup `password`, which generates missing ones."""
        if not terms:
            return []
        template = self.resolver.templates({"terms": list(terms)})
        return list(template(trust_as_template("{{ query('ansible.builtin.password', *terms) }}")))

    def with_certificates(self, inputs: Inputs) -> Stored:
        servers, source = Servers(inputs), inputs.decisions.stack_tls_source
        secrets, host, names = (
            str(self.folder / passwords.SECRETS),
            inputs.host.name,
            servers.certificate_names,
        )
        certificate: dict[str, str] = {}
        trusted = ""
        # Preflight names a file of `stack_tls_source` that cannot be read, with what else is wrong.
        with suppress(*([ValueError] if source else [])):
            if servers.clients_use_tls:
                trusted = certificates.trusted_certificates(secrets, source, make=self.makes_keys)
            if names:
                certificate = certificates.host_certificate(
                    secrets, host, names, source, make=self.makes_keys
                )
        trusted += managed_ca(inputs.decisions.stack_managed_ca)
        return replace(inputs.stored, certificate=certificate, trusted=trusted)


def _decrypt(resolver: Resolver, path: str) -> str:
    """Return the decrypted text of the Ansible Vault file at `path`."""
    template = resolver.templates({"path": path})
    return str(template(trust_as_template("{{ lookup('ansible.builtin.unvault', path) }}")))


def _stand_in(option: Option) -> Any:
    """Return a placeholder for a variable that is invalid or needs the finished plan, so that the other
    variables can still be checked.
    """
    if option.choices and not option.empty:
        return option.choices[0]
    if option.type == "int":
        return int(option.example)
    return option.example or "?" if option.type in ("str", "raw") and not option.empty else EMPTY[option.type]
