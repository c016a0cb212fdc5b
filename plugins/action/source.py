"""Action `source`: fetches an application to the controller, and returns what a host has to install."""

from __future__ import annotations

from dataclasses import asdict
from functools import partial
from pathlib import Path
from typing import Any

from ansible import constants as C

from ..module_utils.arguments.source import ARGUMENTS
from ..plugin_utils.collection import resolve_inventory_path
from ..plugin_utils.fault import refusal
from ..plugin_utils.source import application
from ..plugin_utils.source.commands import Tools
from ..plugin_utils.source.groups import Chosen
from ..plugin_utils.stack.celery_versions import fitting_set, lock_text, with_pinned_versions
from .from_disk import Action

# Ansible makes this directory for one run, and all hosts of the run share it.
RUN = C.DEFAULT_LOCAL_TMP


class ActionModule(Action):
    """Fetches an application's source to the controller, and returns what a host has to install. The module
    `source` documents the arguments. The result has the options of the modules `venv` and `release`.

    Does not connect to the host.
    """

    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        result: dict[str, Any] = super().run(tmp, task_vars)
        _, given = self.validate_argument_spec(argument_spec=ARGUMENTS)
        decisions = application.Decisions(
            source=given["source"],
            module=given["module"],
            requirements=given["requirements"],
            install=given["install"],
            venv=given["venv"],
            exclude=given["exclude"],
            constraints=given["constraints"],
            chosen=Chosen(given["groups"], given["extras"]),
            sample=Path(given["sample"]),
            locate=partial(resolve_inventory_path, self._loader),
        )
        tools = Tools(Path(given["cache"]), given["index"], run=RUN)
        found = application.resolve(decisions, tools) if given["fetch"] else application.Application()
        if found.faults:
            return {**result, **refusal(found.faults)}
        celery_set = fitting_set(found.celery, given["set"])
        return {
            **result,
            "changed": False,
            "set": celery_set,
            "root": str(found.root or ""),
            "package": found.package,
            "identity": found.identity,
            "existing": found.existing,
            "shown": found.shown,
            "origin": found.origin,
            "lock": found.packages.lock,
            "wanted": found.packages.wanted,
            "files": dict(found.packages.files),
            "wish": asdict(found.python),
            "packages": {
                "origin": found.packages.origin,
                "offered": {name: list(part) for name, part in found.packages.offered.items()},
            },
            "leading": with_pinned_versions(lock_text(f"{celery_set}.in"), found.packages.pins),
        }
