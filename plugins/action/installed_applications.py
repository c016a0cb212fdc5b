"""Action `installed_applications`: saves what a host knows of its applications, where the state lacks it."""

from __future__ import annotations

from typing import Any

from ..plugin_utils.stack import application_facts
from ..plugin_utils.stack.apps import ONLY
from .from_disk import ModuleRunner


class ActionModule(ModuleRunner):
    """Reads from a host how its applications were set up, and saves what the controller's state lacks. It
    takes the module's arguments; saving does not count as a change of the host.
    """

    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        result: dict[str, Any] = super().run(tmp, task_vars)
        arguments = dict(self._task.args)
        state = str(arguments.get("directory") or "")
        if not state:
            return {
                **result,
                **self.run_module("rabbitry.stack.installed_applications", arguments, task_vars),
            }
        if application_facts.knows_defaults(state, arguments.get("labels") or [ONLY]):
            return {**result, "skipped": True}
        answer = self.run_module("rabbitry.stack.installed_applications", arguments, task_vars)
        for name, found in answer.pop("applications", {}).items():
            found.pop("module", None)
            if "names" in found:
                declared = found.pop("names"), found.pop("queue_type")
                found["queues"] = application_facts.queues_of_earlier_release(*declared)
            application_facts.remember(state, name or ONLY, only_missing=True, **found)
        # Preflight says better why no module runs on a host, and then ends the run.
        return {**result, **answer, "failed": False}
