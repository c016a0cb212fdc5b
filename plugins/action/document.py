"""Action `document`: writes JSON and YAML documents on the controller, without starting a module."""

from __future__ import annotations

import json
from pathlib import Path
from typing import Any

import yaml
from ansible.errors import AnsibleActionFail

from ..module_utils.host import files
from ..plugin_utils import dry_state
from .from_disk import Action


class ActionModule(Action):
    """Writes JSON and YAML files on the controller. Arguments: `directory`, which is created with mode 0700,
    and `documents` {path below it: data}.

    A path that ends in `.yml` gets YAML. Files get the mode 0600. `changed` in the result says whether any
    file's content has changed. Check mode writes to the run's copy of the directory, where later tasks find
    the documents.
    """

    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        """Write the documents, and return `{"changed", "paths": [changed files]}`. Raises AnsibleActionFail
        for a file that cannot be written.
        """
        result: dict[str, Any] = super().run(tmp, task_vars)
        directory = Path(self._task.args["directory"])
        try:
            working = dry_state.state_for_run(directory)
            paths = [
                str(directory / name)
                for name, data in self._task.args["documents"].items()
                if put(
                    working / name,
                    text(name, data).encode(),
                    may_write=is_safe_to_write(working, name, directory),
                )
            ]
        except files.Refused as refusal:
            raise AnsibleActionFail(str(refusal)) from refusal
        except OSError as error:
            raise AnsibleActionFail(f"cannot write {error.filename}: {error.strerror}") from error
        return {**result, "changed": bool(paths), "paths": paths}


def text(name: str, data: Any) -> str:
    """Serialise `data` for the file `name`: as YAML if the name ends in `.yml`, else as JSON."""
    if name.endswith(".yml"):
        return str(yaml.safe_dump(json.loads(json.dumps(data)), sort_keys=False, width=200))
    return f"{json.dumps(data, indent=2)}\n"


def is_safe_to_write(working: Path, name: str, directory: Path) -> bool:
    """Whether the file `name` may be written. In check mode `working` is a copy of `directory`, and a file
    must not be written through one of its links into the real state.
    """
    return working == directory or (working / name).resolve().is_relative_to(working.resolve())


def put(path: Path, content: bytes, *, may_write: bool = True) -> bool:
    """Write `content` to `path` with mode 0600; returns False when the file has this content already."""
    if files.read(path) == content:
        return False
    if may_write:
        path.parent.mkdir(mode=0o700, parents=True, exist_ok=True)
        files.write(path, content, 0o600)
    return True
