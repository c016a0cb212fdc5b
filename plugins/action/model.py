"""Action `model`: checks the values of all `stack_*` variables, without connecting to the host."""

from __future__ import annotations

from typing import Any

from ..plugin_utils.fault import refusal
from ..plugin_utils.plan.gather import planned, resolver_of
from .from_disk import Action


class ActionModule(Action):
    """Checks a host's `stack_*` variables without connecting to it, and fails with a list of all `faults`, as
    `preflight` does.
    """

    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        """Check the variables by making the host's plan; with the argument `makes_keys`, also create the
        certificates that the plan needs.
        """
        result: dict[str, Any] = super().run(tmp, task_vars)
        makes_keys = self._task.args.get("makes_keys", False)
        found = planned(resolver_of(self._templar, task_vars or {}), makes_keys=makes_keys)
        return {**result, **refusal(found.problems)} if found.problems else {**result, "changed": False}
