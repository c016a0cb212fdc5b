"""Action `defaults`: gives a host of any inventory the default of each variable of a stack that it lacks."""

from __future__ import annotations

from ansible.plugins.action import add_host

from ..plugin_utils.collection import default_variables
from ..plugin_utils.inventory.resolve import Vars


class ActionModule(add_host.ActionModule):
    """Adds the defaults as `add_host` adds variables, but unresolved. Variables that a playbook loads itself
    would win over the inventory's, or lose against the defaults of the roles.
    """

    def run(self, tmp: str | None = None, task_vars: Vars | None = None) -> Vars:
        """Add the missing variables to the host that the argument `host` names."""
        host = self._task.args.pop("host")
        own = set((task_vars or {})["hostvars"][host])
        lacking = {name: value for name, value in default_variables(self._loader).items() if name not in own}
        self._task.args = {**lacking, "name": host}
        result: Vars = super().run(tmp, task_vars)
        return result
