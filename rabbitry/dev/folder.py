"""Finds an application's working folder, its virtual environment and the files that list its packages."""

from __future__ import annotations

import os
import re
import shlex
import shutil
import sys
from collections.abc import Iterator, Mapping, Sequence
from contextlib import suppress
from itertools import chain
from pathlib import Path

from ansible_collections.rabbitry.stack.plugins.module_utils.virtualenv import requirements, uv
from ansible_collections.rabbitry.stack.plugins.plugin_utils.source.project import PACKAGE_LISTS

from rabbitry.controller import programs
from rabbitry.errors import StackError

# The oldest Python that can import the files which `dev` loads into a project's processes.
OLDEST = (3, 8)
VENVS = (".venv", "venv", "env")
# {a file of a project: the command that prints where its tool has the environment}
TOOLS = {"poetry.lock": ("poetry", "env", "info", "--path"), "Pipfile": ("pipenv", "--venv")}


def working_folder(source: Path, module: str, current: Path) -> Path:
    """Return the folder from which `dev` runs an application: `source` if that is a folder, else the nearest
    folder from `current` upwards that has `module`. Raises StackError if none has.
    """
    if source.is_dir():
        return source
    top = re.split(r"[.:]", module)[0]
    for folder in (path for path in (current, *current.parents) if path.name != "src"):
        if any((folder / name).exists() for name in (top, f"{top}.py", f"src/{top}")):
            return folder
    raise StackError(
        f"the application's source is no folder of this machine, and `{current}` has no module `{top}`",
        "./inv dev   # in a clone of the project",
    )


def project_folders(folder: Path) -> list[Path]:
    """The folder and its parents up to the top of its repository, where a workspace has its lock."""
    above = [folder, *folder.parents]
    return above[: next((depth for depth, path in enumerate(above) if (path / ".git").exists()), 0) + 1]


def up_to(folder: Path, top: Path) -> list[Path]:
    """Return `folder` and its parents up to the folder `top`; just these two if `top` is not above it."""
    return list(
        dict.fromkeys([folder, *(above for above in folder.parents if above.is_relative_to(top)), top])
    )


def lists_in(folder: Path) -> list[Path]:
    return [path for pattern in PACKAGE_LISTS for path in folder.glob(pattern)]


def package_lists(folder: Path, named: Path | None) -> list[Path]:
    """The files that may list the project's packages; `named` is the one that the inventory names."""
    found = {path for place in project_folders(folder) for path in lists_in(place)}
    return sorted(path for path in found | ({named} if named else set()) if path.is_file())


def own_venv(folder: Path, shell: Mapping[str, str] = os.environ, top: Path | None = None) -> Path | None:
    """The user's virtual environment: the project's, else the active one if that has Celery.

    `top` is the folder of a project that runs as it is, whose environment may have any name. StackError if
    its Python is older than OLDEST.
    """
    names = [*filter(None, [shell.get("UV_PROJECT_ENVIRONMENT")]), *VENVS]
    # A repository above the folder may be the user's home.
    tops = [path for path in project_folders(folder) if path == folder or lists_in(path)]
    tops = list(dict.fromkeys([*up_to(folder, top or folder), *tops]))
    oldest = (3, 0) if top else uv.OLDEST
    for venv in (path / name for path in tops for name in names):
        if (venv / "pyvenv.cfg").is_file() and _is_usable(venv, oldest):
            return _new_enough(venv)
    active = (Path(shell[name]) for name in ("VIRTUAL_ENV", "CONDA_PREFIX") if shell.get(name))
    for venv in chain(active, _otherwise_named(tops, shell) if top else ()):
        # Rabbitry's own environment has Celery too.
        is_ours = venv.resolve() == Path(sys.prefix).resolve()
        if not is_ours and _is_usable(venv, oldest) and "celery" in requirements.installed(venv):
            return _new_enough(venv)
    return None


def _new_enough(venv: Path) -> Path:
    if (minor := max(_minors(venv))) < OLDEST[1]:
        move = shlex.join(["mv", str(venv), str(Path.home() / f"{venv.name}.old")])
        raise StackError(
            f"the virtual environment {venv} has Python 3.{minor}, and `dev` needs 3.{OLDEST[1]} or newer",
            f"{move}   # `dev` then builds one with a newer Python",
        )
    return venv


def _otherwise_named(folders: Sequence[Path], shell: Mapping[str, str]) -> Iterator[Path]:
    """Yield virtual environments with any name in these folders, then those that Poetry or Pipenv keeps
    elsewhere for them.
    """
    for folder in folders:
        yield from sorted(path.parent for path in folder.glob("*/pyvenv.cfg"))
    for folder in folders:
        for name, (tool, *words) in TOOLS.items():
            if (folder / name).is_file() and (program := shutil.which(tool, path=shell.get("PATH"))):
                with suppress(StackError):
                    answer = programs.run([program, *words], folder=folder, timeout=30)
                    yield from map(Path, [] if answer.code else answer.output.strip().splitlines()[-1:])


def _is_usable(venv: Path, oldest: tuple[int, ...]) -> bool:
    """Whether a virtual environment's Python still exists, and has the version `oldest` or a newer one."""
    return (venv / "bin/python").exists() and any((3, minor) >= oldest for minor in _minors(venv))


def _minors(venv: Path) -> list[int]:
    names = (re.fullmatch(r"python3\.(\d+)t?", path.name) for path in venv.glob("lib/python3.*"))
    return [int(name[1]) for name in names if name]
