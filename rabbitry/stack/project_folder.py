"""Tells which project a folder belongs to, and keeps the records of projects up to date."""

from __future__ import annotations

import json
import shlex
from dataclasses import replace
from pathlib import Path

from ansible_collections.rabbitry.stack.plugins.module_utils.host import files
from ansible_collections.rabbitry.stack.plugins.module_utils.messages.errors import HintedError
from ansible_collections.rabbitry.stack.plugins.module_utils.stack import projects
from ansible_collections.rabbitry.stack.plugins.module_utils.stack.projects import Project as Project

from rabbitry.errors import StackError
from rabbitry.installation import LINK, OWN, Link, read_link

SETTINGS = OWN / projects.SETTINGS


def recorded(state: Path) -> list[Project]:
    """All projects of the environment with this state directory; StackError for a damaged record."""
    try:
        return projects.recorded(state)
    except HintedError as error:
        raise StackError(str(error), f"ls -l {shlex.quote(str(state / projects.DIRECTORY))}") from error


def installed(state: Path) -> list[Project]:
    """Return the recorded projects that `up` has added to the stack and that were not removed since."""
    return [project for project in recorded(state) if project.copy(state).exists()]


def linked(link: Link) -> Project | None:
    """Return the project that a folder's link names, and update its record if the folder was moved. None if
    there is no such project, or if the folder is only a copy of the project's.
    """
    project = next((project for project in recorded(link.state) if project.name == link.name), None)
    if not project or project.is_detached:
        return None
    if project.folder == str(link.folder):
        return project
    former = Path(project.folder)
    there = read_link(former)
    if project.inventory or (there and there.name == link.name and not former.samefile(link.folder)):
        return None
    project = replace(project, folder=str(link.folder))
    project.save(link.state)
    return project


def make_own_folder(folder: Path) -> None:
    """Make `.rabbitry` in a project's folder, where git ignores it. Raises OSError."""
    own = folder / OWN
    own.mkdir(mode=0o700, exist_ok=True)
    if not (own / ".gitignore").exists():
        files.write(own / ".gitignore", b"*\n")


def write_link(link: Link) -> None:
    """Write the file in a project's folder that tells commands which stack it belongs to. Raises OSError."""
    make_own_folder(link.folder)
    document = {"schema": 1, "stack": str(link.root), "env": link.env, "name": link.name}
    files.write(link.folder / LINK, f"{json.dumps(document, indent=2)}\n".encode(), 0o600)
