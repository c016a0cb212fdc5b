"""Gives all hosts the table that hands the plan to the roles, for an inventory in Rabbitry's checkout."""

from __future__ import annotations

DOCUMENTATION = """
name: table
short_description: Hands a stack's decisions and its plan to the roles
description:
  - The checkout's ansible.cfg enables it. Elsewhere the plugin C(rabbitry.stack.defaults) does the same.
  - The roles' own variables are only for Rabbitry's commands and the playbooks of known problems, so that a
    role in somebody's own play has its own defaults. The collection's playbooks load them themselves.
  - Every value of the inventory's own wins, wherever it stands.
author: The Rabbitry authors
options:
  stage:
    description: When it runs. At a later stage its values would win over those in group_vars/all.
    type: str
    default: inventory
    choices: [inventory]
"""

import os
from pathlib import Path
from typing import Any

from ansible import context
from ansible.inventory.group import Group
from ansible.plugins.vars import BaseVarsPlugin

from ..plugin_utils.collection import COLLECTION, TABLE

# Of the table's variables that belong to no role; `ansible_become` needs some of them.
OWN_PREFIXES = ("wiring_", "rabbitry_")


class VarsModule(BaseVarsPlugin):
    def get_vars(self, loader: Any, path: str, entities: list[Any]) -> dict[str, Any]:
        """Return for the group `all` the variables of table.yml, which pass the plan to the roles, except
        those that the inventory file sets for that group.
        """
        for group in entities:
            if isinstance(group, Group) and group.name == "all":
                table = loader.load_from_file(str(TABLE), trusted_as_template=True)
                names = (
                    table if _is_for_stack() else (name for name in table if name.startswith(OWN_PREFIXES))
                )
                return {name: table[name] for name in names if name not in group.vars}
        return {}


def _is_for_stack() -> bool:
    """Whether a command of Rabbitry has started Ansible, or it runs the playbook of a known problem."""
    playbooks = (Path(word).resolve() for word in context.CLIARGS.get("args") or ())
    is_known_problem = any(path.is_relative_to(COLLECTION / "troubleshooting") for path in playbooks)
    return is_known_problem or bool(os.environ.get("RABBITRY_BY_COMMAND"))
