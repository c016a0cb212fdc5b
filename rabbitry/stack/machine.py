"""Finds the stack that this machine has, and the folder in which a user's projects get one."""

from __future__ import annotations

import contextlib
import json
import os
from dataclasses import dataclass
from pathlib import Path

from ansible_collections.rabbitry.stack.plugins.module_utils.containers import engine
from ansible_collections.rabbitry.stack.plugins.module_utils.records import ledger, seal
from ansible_collections.rabbitry.stack.plugins.module_utils.stack import projects


@dataclass(frozen=True)
class Found:
    """A stack of this machine: its environment, and the state directory from which it was set up.

    Each is "" or None where the machine does not tell it, as with a stack of an earlier release.
    """

    env: str
    state: Path | None


def own_folder() -> Path:
    """The folder with the inventory and state of the stack that `init` makes for this user's projects."""
    data = os.environ.get("XDG_DATA_HOME", "")
    return (Path(data) if Path(data).is_absolute() else Path.home() / ".local" / "share") / "rabbitry"


def on_host(ledgers: Path = ledger.ROOT) -> Found | None:
    """Return the stack that is installed on this machine itself, not in containers; None if there is none."""
    with contextlib.suppress(OSError, ValueError, KeyError, TypeError):
        document = json.loads(seal.name_file(ledgers).read_text(encoding="utf-8"))
        return Found(document["env"], Path(document["state"]) if document.get("state") else None)
    return Found("", None) if ledgers.is_dir() else None


def other_state(env: str, state: Path) -> Path | None:
    """Return the state directory from which this machine's stack `env` was set up, if that is another one
    than `state` and this user can write to it; else None.
    """
    found = on_host()
    if not found or found.env != env or not found.state or not os.access(found.state, os.W_OK):
        return None
    return found.state if found.state.resolve() != state.resolve() else None


def folder_for_commands(state: Path) -> Path:
    """The folder in which a user works with the stack that has this state directory: the one that has set it
    up, or a project's in place of Rabbitry's own folder.
    """
    root = state.parents[1]
    folders = [Path(project.folder) for project in projects.installed(state) if project.folder]
    return next((folder for folder in folders if root == own_folder().resolve() and folder.is_dir()), root)


def in_containers(env: str) -> Found | None:
    """The stack of the environment `env` in containers of this machine."""
    values = engine.describe_docker()["values"].get(f"rabbitry-{env}")
    return Found(env, Path(values).parents[1]) if values else None
