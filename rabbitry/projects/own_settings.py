"""Finds the project that a folder is in, and writes the text of that project's settings."""

from __future__ import annotations

import re
from collections.abc import Mapping
from pathlib import Path

from rabbitry.installation import MARK
from rabbitry.projects.decisions import decisions
from rabbitry.projects.project import Project, look
from rabbitry.projects.yaml_text import JINJA, Template
from rabbitry.stack.project_folder import SETTINGS

HEAD = """\
# The variables of this project. Git and releases leave this folder out, so it may have passwords.
# A line that begins with `# stack_` shows the default: remove `# ` and write your own value.
"""
# Files with which a folder is the top of a project in Python.
LISTS = ("pyproject.toml", "requirements*.txt", "setup.py", "setup.cfg", "Pipfile")
SIGNS = (*LISTS, "*.py", ".git", "Dockerfile", "Procfile", "*compose.y*ml")
VARIABLE = re.compile(r"^(?:# )?(stack_\w+):", re.M)
# The first two are the project's name, and the others are the same for all projects.
NOT_OWN = re.compile(r"stack_(vhost|user|broker|watch_notify|\w+_port)")


def top(start: Path) -> Path | None:
    """The top of what may be a project around `start`; None in a team's folder and in an empty one."""
    if not any(start.iterdir()):
        return None
    for folder in (start, *start.parents):
        if (folder / MARK).is_file():
            return None
        if (folder / SETTINGS).is_file():
            return folder
    folder = start
    while (folder / "__init__.py").is_file() and folder != folder.parent:
        folder = folder.parent
    has_sign = any(any(folder.glob(sign)) for sign in SIGNS)
    return folder if has_sign and folder != Path.home() else None


def read(folder: Path) -> Project | None:
    """The project in a folder; None if it has no Celery application, and Celery is not among its packages."""
    project = look(folder)
    lists = (path for pattern in LISTS for path in folder.glob(pattern) if path.is_file())
    return project if project.modules or any(b"celery" in one.read_bytes().lower() for one in lists) else None


def decided(project: Project, folder: Path) -> dict[str, str]:
    """{variable: its lines}, with paths that still hold when the folder is moved."""

    def within(path: Path) -> str:
        below = path.relative_to(folder)
        if JINJA.search(str(below)):
            return str(path)
        return Template("{{ project_folder }}" + (f"/{below}" if below.parts else ""))

    return decisions(
        project, within(project.source), within(project.requirements) if project.requirements else ""
    )


def of_application(text: str, variables: Mapping[str, str]) -> str:
    """Those paragraphs of an environment's variables that are about its application, or are decided."""
    paragraphs = text.split("\n\n")[1:]
    kept = [
        one
        for one in paragraphs
        if not any(map(NOT_OWN.fullmatch, set(VARIABLE.findall(one)) - {*variables}))
    ]
    return "\n\n".join(kept) + "\n"
