"""Resolves a host's variables with Ansible's templating."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from contextlib import suppress
from dataclasses import dataclass
from typing import Any

from ...module_utils.messages.errors import Kind
from ..fault import Fault
from ..schema.stack_types import StackVariables, Worker
from .apps import applications
from .variables import as_stack, read_model

Vars = dict[str, Any]
# A template fails with this mark while there is no plan: only text comes out of Jinja.
WAITS = "it depends on `rabbitry_plan`, which could not be computed"


@dataclass(frozen=True)
class Resolver:
    """Resolves the Jinja templates in one host's Ansible variables, which `given` holds unresolved.

    `templates` returns for a dictionary of variables a function that resolves a value with them; that
    function raises `failure`.
    """

    given: Vars
    templates: Callable[[Vars], Callable[[Any], Any]]
    failure: type[Exception]

    def values(self, names: list[str], variables: Vars) -> tuple[Vars, list[Fault]]:
        """Resolve the templates of the variables `names`, using `variables`. Returns ({name: value}, a fault
        for each variable that cannot be resolved).
        """
        template = self.templates(variables)
        values: Vars = {}
        faults = []
        for name in names:
            try:
                values[name] = template(variables[name])
            except self.failure as error:
                reason = str(error).splitlines()[0]
                inventory = variables.get("inventory_file", "INVENTORY")
                hint = f"ansible-inventory -i {inventory} --host {variables['inventory_hostname']}"
                kind: Kind = "needs_plan" if WAITS in reason else ""
                faults.append(Fault(f"`{name}` cannot be resolved: {reason}", hint, subject=name, kind=kind))
        return values, faults

    def workers_elsewhere(self, stack: StackVariables) -> dict[str, list[Worker]]:
        """Return the workers that other hosts run, by application label; `stack` has this host's `stack_*`
        variables.
        """
        this_host = self.given["inventory_hostname"]
        hosts = [host for host in self.given["groups"].get("workers", []) if host != this_host]
        by_name = {
            name: self.of_hosts(name, hosts) for name in ("stack_apps", "stack_queues", "stack_workers")
        }
        elsewhere: dict[str, list[Worker]] = {}
        for host in hosts:
            theirs, refused = read_model(
                {name: by_host[host] for name, by_host in by_name.items() if host in by_host}
            )
            for app in () if refused else applications(as_stack({**stack, **theirs})):
                elsewhere.setdefault(app["label"], []).extend(app["workers"] or [])
        return elsewhere

    def of_hosts(self, name: str, hosts: list[str]) -> Mapping[str, Any]:
        """Return the value of a variable on each of these hosts, as {host: value}. A host where it cannot be
        resolved is left out: that host's own preflight reports it.
        """
        values = {}
        for host in hosts:
            with suppress(self.failure, KeyError):
                values[host] = self.given["hostvars"][host][name]
        return values
