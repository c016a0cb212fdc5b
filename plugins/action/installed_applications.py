"""Action `installed_applications`: saves what a host knows of its applications, where the state lacks it."""

from __future__ import annotations

from pathlib import Path
from typing import Any

from ..plugin_utils.inventory import numbers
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
        if state and numbers.knows_applications(Path(state), arguments.get("labels") or []):
            return {**result, "skipped": True}
        answer = self.run_module("rabbitry.stack.installed_applications", arguments, task_vars)
        if not state:
            return {**result, **answer}
        # The next description is made from the inventory, which may have lost an application since.
        for label, record in numbers.described(Path(state)).items():
            application_facts.remember(state, label, only_missing=True, db=record.db, module=record.module)
        for name, found in answer.pop("applications", {}).items():
            present = {key: found.pop(key) for key in ("db", "module", "with_keys") if key in found}
            if "names" in found:
                declared = found.pop("names"), found.pop("queue_type")
                found["queues"] = application_facts.queues_of_earlier_release(*declared)
            application_facts.remember(state, name or ONLY, only_missing=True, **found)
            application_facts.remember(state, name or ONLY, **present)
        # Preflight says better why no module runs on a host, and then ends the run.
        return {**result, **answer, "failed": False}
