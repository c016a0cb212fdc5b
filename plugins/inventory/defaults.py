"""Gives a team's own inventory every decision of a stack, below whatever it says itself."""

from __future__ import annotations

DOCUMENTATION = """
name: defaults
short_description: The default decisions of a stack, for an inventory outside Rabbitry's checkout
description:
  - A file beside the hosts with the line C(plugin: rabbitry.stack.defaults) is all there is to write.
  - Every value of the inventory's own wins, wherever it stands.
  - In a project's folder C(.rabbitry) it also gives the variables of C(settings.yml), above the defaults, and
    lets ssh trust the keys in C(known_hosts).
  - Hosts in none of the stack's groups get nothing.
author: The Rabbitry authors
options:
  plugin:
    description: This plugin's name.
    required: true
    choices: [rabbitry.stack.defaults]
  requires:
    description: The versions of Rabbitry that this inventory works with, as C(>=0.2,<0.3); empty means all.
    type: str
    default: ""
"""
EXAMPLES = """
# inventory/rabbitry.yml
plugin: rabbitry.stack.defaults
requires: ">=0.2,<0.3"
"""

import shlex
from collections.abc import Mapping
from pathlib import Path
from typing import Any

from ansible.errors import AnsibleParserError
from ansible.plugins.inventory import BaseInventoryPlugin

from ..module_utils.stack import projects
from ..plugin_utils.collection import default_variables, version_fault
from ..plugin_utils.plan.projects import with_absolute_paths
from ..plugin_utils.schema.stack import DEFAULTS_GROUP, GROUPS


class InventoryModule(BaseInventoryPlugin):
    """Gives a team's own inventory the defaults of all stack variables. They belong to a parent group of the
    stack's groups with the lowest priority, so the team's own values win.
    """

    NAME = "rabbitry.stack.defaults"
    trusted_by_default = True

    def verify_file(self, path: str) -> bool:
        """Whether `path` is a readable YAML file; Ansible has already matched its key `plugin`."""
        return bool(super().verify_file(path)) and path.endswith((".yml", ".yaml"))

    def parse(self, inventory: Any, loader: Any, path: str, cache: bool = True) -> None:
        """Add the stack's groups, and the default of each variable that earlier inventory sources do not set
        for `all`. Raises AnsibleParserError if `requires` excludes this Rabbitry version.
        """
        super().parse(inventory, loader, path, cache)
        self._read_config_data(path)
        if fault := version_fault(str(self.get_option("requires") or ""), path):
            raise AnsibleParserError(f"{fault.message}; hint: {fault.hint}")
        group = inventory.add_group(DEFAULTS_GROUP)
        # The other groups have 1 and win, wherever they stand above those of the stack.
        inventory.groups[group].set_priority(0)
        for name in GROUPS:
            inventory.add_child(group, inventory.add_group(name))
        # What a hosts file gives to `all` would be weaker than any group's.
        given = inventory.groups["all"].vars
        folder, layers = Path(path).absolute().parent, [default_variables(loader)]
        if projects.project_of(folder):
            layers.append(_of_project(folder, _variables(loader, folder / projects.SETTINGS)))
        for variable, value in {name: value for layer in layers for name, value in layer.items()}.items():
            if variable not in given:
                inventory.set_variable(group, variable, value)


def _variables(loader: Any, file: Path) -> Mapping[str, object]:
    """The variables in a YAML file. Raises AnsibleParserError for a file with anything else."""
    variables = loader.load_from_file(str(file), cache="none", trusted_as_template=True) or {}
    if not isinstance(variables, Mapping):
        raise AnsibleParserError(f"{file} must be a mapping of names to values")
    return variables


def _of_project(own: Path, settings: Mapping[str, object]) -> dict[str, object]:
    """The variables of all environments in a project's folder `own`, whose file has these `settings`."""
    variables: dict[str, object] = dict.fromkeys(("project_folder", "stack_app_source"), str(own.parent))
    if (keys := own / projects.HOST_KEYS).is_file():
        option = shlex.join(["-o", f'GlobalKnownHostsFile="{keys}" /etc/ssh/ssh_known_hosts'])
        # `ansible_ssh_common_args` stays free for the user's jump host.
        variables |= {f"ansible_{program}_extra_args": option for program in ("ssh", "sftp", "scp")}
    return {
        **variables,
        **with_absolute_paths(settings, str(own.parent)),
        "rabbitry_settings": str(own / projects.SETTINGS),
        "rabbitry_settings_environment": settings.get("stack_app_environment"),
    }
