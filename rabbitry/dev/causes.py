"""Finds the known cause of a process's end under `dev`, with a hint for the developer's machine."""

from __future__ import annotations

import re
import shlex
import shutil
from collections.abc import Sequence
from pathlib import Path

from ansible_collections.rabbitry.stack.plugins.module_utils.checks.entry import Entry
from ansible_collections.rabbitry.stack.plugins.module_utils.releases.failure import DISTRIBUTIONS

from rabbitry.ansible import inventory
from rabbitry.dev import first_worker
from rabbitry.doctor.entries import entries
from rabbitry.doctor.symptoms import rank
from rabbitry.errors import Fault

# How the pages of known problems install a package.
INSTALL = "uv pip install --python /opt/app/venv/bin/python"
# Under `dev` a save does that.
THEN_APPLY = re.compile(r"[,;] then:? \./inv (up|deploy)$")
OF_SERVER = re.compile(r"\./inv (?!help|env)|\bsudo\b|/opt/|\bgroup_vars\b")


def with_venv(hint: str, venv: Path) -> str:
    """A hint of a known problem that installs into `venv`, by a uv that this machine has."""
    uv = "uv" if shutil.which("uv") else inventory.program("uv")
    return hint.replace(INSTALL, shlex.join([uv, "pip", "install", "--python", str(venv / "bin/python")]))


def hint_for(entry: Entry, venv: Path) -> str:
    """What mends a known problem under `dev`; its page, if its command is for a server."""
    hint = THEN_APPLY.sub("", entry.remedy())
    return (
        f"./inv help {entry.slug}" if OF_SERVER.search(hint.replace(INSTALL, "")) else with_venv(hint, venv)
    )


def known_cause(output: Sequence[str], venv: Path) -> Fault | None:
    """Why a process in `venv` has ended with these last lines; None if no known problem prints them."""
    if sure := [match.entry for match in rank("\n".join(output), entries()) if match.is_sure]:
        return Fault(sure[0].why, hint_for(sure[0], venv))
    missing = re.search(r"No module named '(\w+)'", first_worker.cause(output))
    if package := missing and DISTRIBUTIONS.get(missing[1]):
        return Fault(
            f"{venv} lacks the package `{package}`", with_venv(f"{INSTALL} {shlex.quote(package)}", venv)
        )
    return None
