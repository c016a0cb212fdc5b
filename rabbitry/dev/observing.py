"""Imports a project's application where `dev` runs it, so that `init` learns what it uses."""

from __future__ import annotations

import json
import os
import tempfile
from collections.abc import Mapping, Sequence
from contextlib import suppress
from dataclasses import replace
from functools import partial
from pathlib import Path

from ansible_collections.rabbitry.stack.plugins.module_utils.in_application.dev_loader import ADDRESSES
from ansible_collections.rabbitry.stack.plugins.module_utils.in_application.observing import uses
from ansible_collections.rabbitry.stack.plugins.module_utils.messages.masking import masked, may_be_secret
from ansible_collections.rabbitry.stack.plugins.module_utils.messages.phrases import counted, some
from ansible_collections.rabbitry.stack.plugins.module_utils.packing import pack

from rabbitry import report
from rabbitry.controller import programs
from rabbitry.detect import own_settings
from rabbitry.detect.dev_commands import Development
from rabbitry.detect.observed import Observation
from rabbitry.detect.project import Project
from rabbitry.dev import dotenv_files, first_worker
from rabbitry.dev.folder import own_venv, up_to
from rabbitry.dev.packages import COMPLETE
from rabbitry.env import variables
from rabbitry.errors import StackError
from rabbitry.found.environment import of_folder
from rabbitry.installation import read_link
from rabbitry.stack.project_folder import SETTINGS
from rabbitry.stack.variable_files import from_here

# For an import that needs one of Celery's variables for addresses, which `dev` sets then.
SOME_ADDRESS = "redis://localhost:6379/0"


class NotObservedError(Exception):
    """Why the application could not be imported, as the end of a sentence."""


def as_it_works(top: Path, project: Project, *, with_python: bool = True) -> Project:
    """The `project` in the folder `top`, read again with what an import of its application shows.

    If its files show no application, the likely modules are tried. Without `with_python`, the virtual
    environment does not decide the version of Python.
    """
    code, why = Development.below(top), "no Celery application was found"
    named = [(code, project.modules[0].text)] if project.modules else []
    for candidate, module in named or [(one, one.module) for one in code.candidates()]:
        try:
            seen = _observe(top, candidate, module, project.web_modules)
        except NotObservedError as error:
            why = str(error)
            continue
        if named or seen.uses.is_application:
            uses = seen.uses
            basis = (
                f"imported {counted(len(uses.modules), 'module')} with Python {uses.python} of {seen.venv}"
            )
            if uses.error:
                ended = f"the import has ended early, since `init` does not allow {some(uses.refused)}"
                basis = f"{ended}; of the rest it could only read the files"
            uses.python = uses.python if with_python else ""
            return replace(own_settings.project_in(top, seen, "" if named else module), basis=basis)
    return replace(project, basis=f"could only read the files, since {why}")


def _observe(top: Path, code: Development, module: str, of_web: Sequence[str]) -> Observation:
    """Import the application `module` as the developer runs it; raises NotObservedError.

    An import that has ended at something that it was refused counts as far as it came.
    """
    try:
        venv = own_venv(code.folder, top=top) or _built_by_dev(top)
        shell = variables.users_own(os.environ)
        with_dotenv = dotenv_files.read(dotenv_files.nearest(up_to(code.folder, top)), shell)
    except StackError as error:
        raise NotObservedError(error.message) from error
    if not venv:
        raise NotObservedError("no virtual environment was found")
    report.note(f"importing `{module}` with {from_here(venv)}; it may not connect, or change a file")
    path = [*map(str, (code.folder, *code.paths)), *filter(None, [shell.get("PYTHONPATH")])]
    ours = own_settings.plain_environment(top / SETTINGS) | {
        "PYTHONPATH": os.pathsep.join(path),
        "PATH": f"{venv}/bin{os.pathsep}{shell.get('PATH', os.defpath)}",
    }
    given = {**(shell if code.reads_dotenv() else with_dotenv), **ours}
    imported = partial(_imported, venv, code.folder, [module, str(top.resolve())], of_web)
    while (found := imported(given)).error:
        needed = {name: SOME_ADDRESS for name in ADDRESSES.values() if name in found.error}
        if (more := {**needed, **with_dotenv, **given}) != given:
            given = more
        elif found.refused:
            break
        else:
            secrets = [value for name, value in given.items() if may_be_secret(name, value)]
            cause = masked(found.error, secrets).partition("\n")[0]
            raise NotObservedError(f"the import of `{module}` has failed with {cause}")
    if (given.keys() - with_dotenv.keys() - ours.keys()) & {*ADDRESSES.values()}:
        # That address was not the project's.
        found.broker, found.has_backend = "", True
    return Observation(found, from_here(venv), shell)


def _built_by_dev(top: Path) -> Path | None:
    """The virtual environment that `dev` has last built for the project."""
    link, found = read_link(top), of_folder(top)
    homes = [found.state / "client" / "*", *([link.state / "client" / link.name] if link else [])]
    marks = [mark for home in homes for mark in home.parent.glob(f"{home.name}/venvs/*/{COMPLETE}")]
    return max(marks, key=lambda mark: mark.stat().st_mtime).parent if marks else None


def _imported(
    venv: Path, folder: Path, words: Sequence[str], of_web: Sequence[str], given: Mapping[str, str]
) -> uses.Uses:
    with tempfile.TemporaryDirectory() as scratch:
        argv = [str(venv / "bin/python"), "-B", "-c", *pack.program(uses), *words, scratch, *of_web]
        lines, seconds = list[str](), first_worker.DEADLINE
        environment = {**given, "TMPDIR": scratch}
        try:
            code = programs.follow(
                argv, lines.append, folder=folder, environment=environment, seconds=seconds
            )
        except OSError as error:
            raise NotObservedError(f"`{argv[0]}` cannot be run: {error.strerror}") from error
        with suppress(OSError, ValueError):
            return uses.Uses(**json.loads(Path(scratch, uses.RESULT).read_bytes()))
    if code < 0:
        raise NotObservedError(f"the import of `{words[0]}` has crashed, or taken more than {seconds:g} s")
    return uses.Uses(error=first_worker.cause(lines))
