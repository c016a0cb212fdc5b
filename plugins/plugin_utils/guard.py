"""The rules of the action `guard`: which environment a host belongs to, and which runs are refused."""

from __future__ import annotations

import json
import re
import shlex
from contextlib import suppress
from pathlib import Path

from ..module_utils.host import files
from ..module_utils.messages.errors import editing
from .fault import Fault

# The commands run the same script where they start no playbook.
SCRIPT = Path(__file__).with_name("host_environment.sh")
NAME = re.compile(r'"env": ("(?:[^"\\]|\\.)*")')
PROJECT = re.compile(r'"project": ("(?:[^"\\]|\\.)*")')
TYPED_COMMAND = re.compile(r"\S+ ([a-z][a-z-]*)")
SITE = "ansible-playbook -i inventory rabbitry.stack.site"


def command() -> str:
    """Return the shell command that prints which environment a host belongs to, for `environment_in`."""
    return shlex.join(["sh", "-c", SCRIPT.read_text(encoding="utf-8")])


def environment_in(output: str) -> str:
    """Parse the output of `command`: return the name of the host's environment, or "" if it has no stack."""
    found = NAME.search(output)
    return str(json.loads(found[1])) if found else ""


def judge_environment(found: str, wanted: str, host: str, typed: str = "") -> list[Fault]:
    """Return a fault if the stack `found` on the host belongs to another environment than `wanted`; else [].
    `typed` is the user's command, if known, for the hint.
    """
    if found in ("", wanted):
        return []
    message = f"host {host} has the stack of the environment `{found}`, not of `{wanted}`"
    asked, option = TYPED_COMMAND.match(typed), f"--env {shlex.quote(found)}"
    if asked and asked[1] != "up":
        return [Fault(message, f"./inv {asked[1]} {option}   # if you mean that stack")]
    return [Fault(message, f"./inv destroy {option}   # deletes that stack; or give `{wanted}` other hosts")]


def judge_project(output: str, wanted: str, host: str, inventory: str) -> list[Fault]:
    """Return a fault if the host has a stack, by the `output` of `command`, of another project than `wanted`;
    else []. The stack of a team's folder or of a clone is of the project "".
    """
    named = PROJECT.search(output)
    found = str(json.loads(named[1])) if named else ""
    if found == wanted or not (env := environment_in(output)):
        return []
    theirs, ours = (f"the project `{name}`" if name else "a team's folder" for name in (found, wanted))
    message = f"host {host} has the stack `{env}` of {theirs}, but this inventory belongs to {ours}"
    fix = f'name other hosts; or, if that stack is yours, write `stack_project: "{found}"`'
    return [Fault(message, f"{editing(inventory, 'stack_project')}   # {fix}")]


def unvalidated_playbook_fault(playbook: str) -> Fault:
    """Return the fault for running one of the playbooks that `site` imports on its own, without `validate`,
    which selects the hosts.
    """
    message = (
        f"the playbook `{playbook}` is a part of `site`, and changes no host unless `validate` runs first"
    )
    return Fault(message, SITE)


def prepare_state(state: Path) -> None:
    """Create an environment's state directory, which has passwords, and make git ignore it.

    A directory that cannot be written is reported by the first task that needs it.
    """
    top = state.parent if state.parent.name == ".state" else state
    with suppress(OSError):
        for path in (top, state):
            path.mkdir(mode=0o700, parents=True, exist_ok=True)
        if not (top / ".gitignore").exists():
            files.write(top / ".gitignore", b"*\n")
