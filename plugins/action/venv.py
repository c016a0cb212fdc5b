"""Action `venv`: sends an application's own package files if the host has to install them."""

from __future__ import annotations

from pathlib import Path
from typing import Any

from ..module_utils.releases import archive
from ..plugin_utils import send_file
from .from_disk import ModuleRunner


class ActionModule(ModuleRunner):
    """Runs the module `venv`, and sends the application's package files only if the module asks for them."""

    TRANSFERS_FILES = True

    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        result: dict[str, Any] = super().run(tmp, task_vars)
        arguments = dict(self._task.args)
        files = {name: Path(path) for name, path in (arguments.get("files") or {}).items()}
        arguments["files"] = dict.fromkeys(files, "")
        wheel = Path(str(arguments.get("package") or ""))
        if wheel.suffix == ".whl":
            arguments["package"] = wheel.name
            files[wheel.name] = wheel
        answer = self.run_module("rabbitry.stack.venv", arguments, task_vars)
        if answer.get("needed"):
            entries = [archive.Entry(name, "file", path.read_bytes()) for name, path in files.items()]
            arguments["archive"] = send_file.send(self, entries)
            answer = self.run_module("rabbitry.stack.venv", arguments, task_vars)
        return {**result, **answer}
