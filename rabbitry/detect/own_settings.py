"""Finds the project that a folder is in, and writes the text of that project's settings."""

from __future__ import annotations

import re
import textwrap
from collections.abc import Container, Iterator, Mapping, Sequence
from contextlib import suppress
from itertools import takewhile
from pathlib import Path, PurePosixPath

import yaml
from ansible_collections.rabbitry.stack.plugins.module_utils.messages.errors import editing
from ansible_collections.rabbitry.stack.plugins.module_utils.stack import projects

from rabbitry.detect.decisions import decisions
from rabbitry.detect.deployment.process import Stated
from rabbitry.detect.observed import Observation
from rabbitry.detect.parsing.source_files import table
from rabbitry.detect.project import Project, read_project
from rabbitry.detect.yaml_text import JINJA, Template
from rabbitry.errors import StackError
from rabbitry.installation import MARK, for_this_installation
from rabbitry.stack import user_files
from rabbitry.stack.project_folder import SETTINGS
from rabbitry.stack.variable_files import stack_variables, top_indent

HEAD = (
    "# The variables of this project, for all of its environments. All of them: docs/reference/variables.md\n"
)
# The settings of a project that `dev` has added to the stack.
OF_DEV = f"{HEAD}# `./inv dev` runs the project as it is; a variable here overrules what `dev` finds.\n"
RELEASES = f"{projects.FOR_RELEASES}: where `./inv dev` runs the project as it is, it reads no further.\n"
ACKNOWLEDGE = "stack_acknowledge: early  # an interrupted task is lost; with `late` it may run twice"
FOUND_TOO = "# Found too, and not in effect, since you have set these variables above:"
# Files with which a folder is the top of a project in Python.
LISTS = ("pyproject.toml", "requirements*.txt", "setup.py", "setup.cfg", "Pipfile")
SIGNS = (*LISTS, "*.py", ".git", "Dockerfile", "Procfile", "*compose.y*ml")


def stated(settings: Path, *, as_it_is: bool = False) -> set[str]:
    """The names of the `stack_` variables that a settings file sets, or with `as_it_is` of those that count
    without a release; empty if it cannot be read.
    """
    text = user_files.text_of(settings)
    return set(stack_variables(projects.without_release_part(text) if as_it_is else text))


def describes_release(settings: Path) -> bool:
    """Whether a project's settings file sets stack_app_source, which `up` needs and `dev` does not write."""
    return "stack_app_source" in stated(settings)


def plain_environment(settings: Path) -> dict[str, str]:
    """The variables that a settings file gives to `dev`, except those with a template."""
    with suppress(yaml.YAMLError, RecursionError):
        document = yaml.load(projects.without_release_part(user_files.text_of(settings)), yaml.BaseLoader)
        given = table(document, "stack_app_environment")
        return {name: one for name, one in given.items() if isinstance(one, str) and not JINJA.search(one)}
    return {}


def project_in(folder: Path, seen: Observation | None = None, found: str = "") -> Project:
    """Read the project in `folder`, helped by what was `seen`, and by the module that its settings name or
    that an import has `found`.
    """
    value = stack_variables(user_files.text_of(folder / SETTINGS)).get("stack_app_module", "")
    named = re.match(r"""["']?([\w.:]+)""", value)
    project = read_project(folder, named[1] if named else found, seen)
    if named and not project.modules:
        # An installed package has it.
        project.modules = [Stated(named[1], PurePosixPath(SETTINGS))]
    return project


def around(start: Path) -> tuple[Path, Project | None] | None:
    """Find the Celery project that the folder `start` is in, and return (its top folder, its detected
    Project). The Project is None if the settings file already names the source to deploy.

    None in a team's folder, in an empty one, and where nothing uses Celery.
    """
    if not any(start.iterdir()):
        return None
    below_team = list(takewhile(lambda folder: not (folder / MARK).is_file(), (start, *start.parents)))
    for folder in below_team:
        if (folder / SETTINGS).is_file():
            return folder, None if describes_release(folder / SETTINGS) else project_in(folder)
    for folder in (top for top in _tops(start) if top in below_team):
        project = read_project(folder)
        lists = (path for path in _matching(folder, LISTS) if path.is_file())
        if project.modules or any(
            b"celery" in path.read_bytes().replace(b"\0", b"").lower() for path in lists
        ):
            return folder, project
    return None


def top_for_dev(start: Path) -> Path | None:
    """The top folder of the project that the folder `start` is in, even if it has no Celery yet. None if
    there is no project, or `start` is in a team's folder of inventories.
    """
    for folder in (start, *start.parents):
        if (folder / MARK).is_file():
            return None
        if (folder / SETTINGS).is_file():
            return folder
    if found := around(start):
        return found[0]
    shown = [path for path in start.iterdir() if not path.name.startswith(".")]
    # More than one are a folder of projects.
    is_above_its_code = sum(bool(_matching(path, SIGNS)) for path in shown) == 1
    if start != Path.home() and (not shown or is_above_its_code):
        return start
    return next(_tops(start), None)


def _tops(start: Path) -> Iterator[Path]:
    """The folders that may be the top of the project around the folder `start`, the nearest first."""
    first = start
    while first != first.parent and ((first / "__init__.py").is_file() or first.name == "src"):
        first = first.parent
    below_home = list(takewhile(lambda folder: folder != Path.home(), (first, *first.parents[:-1])))
    if below_home and _matching(first, SIGNS):
        yield first
    if not (first / ".git").exists():
        yield from [folder for folder in below_home[1:] if _matching(folder, (*LISTS, ".git"))][:1]


def _matching(folder: Path, patterns: Sequence[str]) -> list[Path]:
    return [path for pattern in patterns for path in folder.glob(pattern)]


def decided(project: Project, folder: Path) -> dict[str, str]:
    """{name: YAML lines} of a project's detected inventory variables, with paths relative to `folder`."""

    def within(path: Path) -> str:
        below = path.relative_to(folder)
        if JINJA.search(str(below)):
            return str(path)
        return Template("{{ project_folder }}" + (f"/{below}" if below.parts else ""))

    return decisions(
        project, within(project.source), within(project.requirements) if project.requirements else ""
    )


def _beside_own(own: Container[str], decided: Mapping[str, str]) -> list[str]:
    """The user's `own` variables for which a list or a mapping was `decided` too."""
    return [name for name, text in decided.items() if name in own and re.search(rf"{name}:(\n| \[)", text)]


def overruled(settings: Path, decided: Mapping[str, str], shown: str) -> list[tuple[str, str]]:
    """A row for the screen if entries that were `decided` stay out, since the user has set their variable."""
    names = ", ".join(_beside_own(stated(settings), decided))
    return (
        [("edit", f"{shown}: you wrote {names}; add what you need of the comments at the end")]
        if names
        else []
    )


def completed(settings: Path, decided: Mapping[str, str]) -> str:
    """The text of a project's settings with the `decided` lines of the variables that it does not set yet.
    They leave `dev` as it is. StackError if the file is there and cannot be read or added to.
    """
    before, own = user_files.text_to_rewrite(settings, "the variables of a release"), stated(settings)
    is_untouched = before.strip() in ("", for_this_installation(OF_DEV).strip())
    head = "" if is_untouched else re.sub(r"\r\n?", "\n", before).rstrip() + "\n"
    added = [text for name, text in {**decided, "stack_acknowledge": ACKNOWLEDGE}.items() if name not in own]
    if lists := _beside_own(own, decided):
        added += [FOUND_TOO, *(textwrap.indent(decided[name], "# ") for name in lists)]
    lines = textwrap.indent("".join(f"{text}\n" for text in added), top_indent(head))
    after = f"{head or for_this_installation(HEAD)}\n{for_this_installation(RELEASES)}{lines}"
    try:
        yaml.compose(after, yaml.SafeLoader)
    except yaml.YAMLError as error:
        message = f"`{settings}` stays as it is: with further variables at its end it would not be valid YAML"
        raise StackError(message, f"{editing(settings)}   # only lines `NAME: VALUE`") from error
    return after
