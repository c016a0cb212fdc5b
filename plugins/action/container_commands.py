"""Action `container_commands`: runs the module, and saves the applications' reports on the controller."""

from __future__ import annotations

from typing import Any

from ..plugin_utils.source import groups
from ..plugin_utils.stack import application_facts
from ..plugin_utils.stack.application_facts import ImportedApp
from .from_disk import ModuleRunner


class ActionModule(ModuleRunner):
    """Runs the module `container_commands`, and saves each application's import report on the controller. It
    takes the module's arguments, and `facts` {directory: where to save the reports, apps: applications}.

    When a report is new, the host gets the fact `rabbitry_new_queues`; when one is missing, since its
    import waits for the servers, `rabbitry_needs_servers`.
    """

    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        result: dict[str, Any] = super().run(tmp, task_vars)
        arguments = dict(self._task.args)
        facts = arguments.pop("facts")
        apps: dict[str, ImportedApp] = {app["label"]: app for app in facts["apps"]}
        name = "rabbitry.stack.container_commands"
        answer = self.run_module(name, arguments, task_vars)
        missing = answer.pop("missing", "")
        for packages in (release["packages"] for release in arguments["releases"] if missing):
            answer["hint"] = groups.hint_for(missing, answer["hint"], packages["offered"], packages["origin"])
        reports = answer.pop("reports", {})
        are_new = [
            application_facts.remember_report({**apps[label], "directory": facts["directory"]}, report)
            for label, report in reports.items()
        ]
        is_waiting = len(reports) < len(arguments["releases"]) and not self._task.check_mode
        flags = {"rabbitry_new_queues": any(are_new), "rabbitry_needs_servers": is_waiting}
        new_facts = {name: True for name, is_set in flags.items() if is_set}
        return {**result, **answer, **({"ansible_facts": new_facts} if new_facts else {})}
