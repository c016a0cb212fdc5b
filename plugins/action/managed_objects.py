"""Action `managed_objects`: runs the module, and writes what the broker's administrator must declare."""

from __future__ import annotations

import json
from pathlib import Path
from typing import Any

from ..module_utils.host import files
from ..plugin_utils.fault import refusal
from ..plugin_utils.preflight.managed.managed_logins import judge_objects
from .from_disk import ModuleRunner

NAME = "for-administrator.json"


class ActionModule(ModuleRunner):
    """Declares the stack's objects at a managed RabbitMQ, and writes those that only its administrator can
    declare to for-administrator.json. It takes the module's arguments, and `directory` for that file.

    Fails when the stack cannot work without what the accounts may not declare. With `plans`, for check mode,
    it returns a `plan` as the module `broker` does.
    """

    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        """Declare the stack's objects at the managed RabbitMQ, and return the module's result with `faults`
        and `notes` on objects that are missing or differ.
        """
        result: dict[str, Any] = super().run(tmp, task_vars)
        arguments = dict(self._task.args)
        path = Path(arguments.pop("directory")) / NAME
        plans = bool(arguments.pop("plans", False))
        arguments["passwords"] = [login.get("password") or "" for login in arguments.get("logins") or ()]
        answer = self.run_module("rabbitry.stack.managed_objects", arguments, task_vars)
        if answer.get("failed"):
            return {**result, **answer}
        definitions = {kind: entries for kind, entries in answer["for_administrator"].items() if entries}
        if definitions:
            files.write(path, (json.dumps(definitions, indent=1) + "\n").encode(), 0o600)
        else:
            path.unlink(missing_ok=True)
        address = f"{arguments['hosts'][0]}:{arguments['port']}"
        faults, notes = judge_objects(answer, address, path)
        plan: list[dict[str, Any]] = []
        if plans:
            plan = [{"action": "add", "what": what} for what in answer["changes"]]
            plan += [{"action": "remove", "what": what} for what in answer["removed"]]
            plan += [{"action": "refuse", "what": "", **fault.as_dict()} for fault in faults]
        failure = refusal(faults) if faults and not plans else {}
        planned = {"plan": plan, "changed": False} if plans else {}
        return {**result, **answer, **failure, **planned, "notes": [note.as_dict() for note in notes]}
