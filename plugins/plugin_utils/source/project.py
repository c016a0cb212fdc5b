"""Reads a project's build system, dependencies and lock file from its pyproject.toml and file names."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from dataclasses import dataclass
from pathlib import PurePosixPath
from typing import Any

from ...module_utils.virtualenv.requirements import lines, normalised
from .error import ProjectError
from .text import tables

# The first of these that a project has is read. A pylock.toml is mostly exported from one of the others.
LOCKS = ("uv.lock", "poetry.lock", "requirements.txt", "pylock.toml")
# Lock files that Rabbitry cannot read, each with a command that writes one that it can.
FOREIGN = {
    "Pipfile.lock": "pipenv requirements --hash > requirements.txt",
    "pdm.lock": "pdm export --prod --output requirements.txt",
    "conda-lock.yml": "pip freeze > requirements.txt",
    "pixi.lock": "pip freeze > requirements.txt",
}
BUILT_BY = ("setup.py", "setup.cfg")
# Patterns of all files in a project's folder that may decide its packages.
PACKAGE_LISTS = (
    *("pyproject.toml", *LOCKS, *BUILT_BY, ".python-version"),
    *("pylock.*.toml", "*requirements*.txt", "constraints*.txt", "requirements/*.txt"),
)
AUTO, WHEEL = "auto", "wheel"


@dataclass(frozen=True)
class Project:
    """The names of a project's files, and the content of its pyproject.toml ({} without one)."""

    files: frozenset[str]
    document: Mapping[str, Any]

    @property
    def can_be_built(self) -> bool:
        """Whether a wheel can be built from the project."""
        return "build-system" in self.document or not self.files.isdisjoint(BUILT_BY)

    @property
    def is_locked(self) -> bool:
        """Whether the project has a lock file or a requirements.txt."""
        return not self.files.isdisjoint(LOCKS)

    @property
    def lists_packages(self) -> bool:
        """Whether any file of the project lists the packages that it needs."""
        has_own = not {"project", "dependency-groups"}.isdisjoint(self.document)
        has_own = has_own or "poetry" in (self.document.get("tool") or {})
        return has_own or not self.files.isdisjoint((*LOCKS, *FOREIGN, "setup.py"))

    @property
    def dependencies(self) -> list[str]:
        """The dependencies listed in pyproject.toml. Raises ProjectError when only a build or Poetry can tell
        them.
        """
        table = self.document.get("project") or {}
        if "dependencies" in (table.get("dynamic") or ()):
            raise ProjectError(
                "its pyproject.toml computes `dependencies` when it is built",
                "write `stack_app_install: wheel`, or name a requirements file",
            )
        if not table and "dependencies" in (self.document.get("tool") or {}).get("poetry", {}):
            raise ProjectError("it uses Poetry and there is no `poetry.lock`", "poetry lock")
        dependencies = table.get("dependencies") or []
        return [str(line) for line in dependencies]

    @property
    def lock(self) -> str:
        """The name of the lock file or requirements.txt to read, "" when the project has none.

        ProjectError when it has two lock files, or only one that Rabbitry cannot read.
        """
        supported = [name for name in LOCKS if name in self.files]
        unsupported = [name for name in FOREIGN if name in self.files]
        locks = [name for name in (*supported, *unsupported) if name.endswith(".lock")]
        if len(locks) > 1:
            listed = " and ".join(f"`{name}`" for name in locks)
            raise ProjectError(f"it has {listed}: one of them is out of date", f"git rm {locks[-1]}")
        if unsupported and not supported:
            raise ProjectError(
                f"its `{unsupported[0]}` is not a supported lock file", FOREIGN[unsupported[0]]
            )
        return supported[0] if supported else ""


def read(files: Iterable[str], pyproject: bytes | None) -> Project:
    """Return the Project with these file names and this pyproject.toml. Raises ProjectError for
    invalid TOML.
    """
    return Project(frozenset(files), tables(pyproject or b"", "pyproject.toml"))


def is_to_be_built(project: Project, module: str, wanted: str, importable: bool) -> bool:
    """Whether the project is installed as a wheel instead of being copied. `wanted` is the inventory's choice
    or `auto`; `importable` says whether `module` can be imported from a plain copy.

    `wanted` is auto, copy or wheel. With auto a wheel is built only when the module cannot be imported from
    the project's folder, lies in a folder below it, and the project can be built.
    """
    if wanted != AUTO:
        return wanted == WHEEL
    return not importable and project.can_be_built and has_below(project.files, module)


def has_below(files: Iterable[str], module: str) -> bool:
    """Whether the dotted module lies in any folder of these files."""
    path = PurePosixPath(module.partition(":")[0].replace(".", "/"))
    endings = (f"/{path}.py", f"/{path}/__init__.py")
    return any(f"/{name}".endswith(endings) for name in files)


def copied_name(files: Iterable[str], module: str) -> str:
    """Return the dotted name that imports `module` when the project is copied instead of installed:
    `backend.shop` for `shop` in the folder backend.
    """
    name, colon, attribute = module.partition(":")
    path = name.replace(".", "/")
    stems = (file.removesuffix(".py").removesuffix("/__init__") for file in files if file.endswith(".py"))
    found = min((stem for stem in stems if f"/{stem}".endswith(f"/{path}")), key=len, default=path)
    return found.removeprefix("src/").replace("/", ".") + colon + attribute


def has_module(files: Iterable[str], module: str) -> bool:
    """Whether the dotted module lies at the top of these files; what follows a `:` is ignored."""
    path = module.partition(":")[0].replace(".", "/")
    return not {f"{path}.py", f"{path}/__init__.py"}.isdisjoint(files)


def is_of_package(files: Iterable[str], module: str, requirements: str) -> bool:
    """Whether the dotted module is named after one of the `requirements`, and after none of these files."""
    top = module.partition(":")[0].partition(".")[0]
    return not has_module(files, top) and normalised(top) in {line.name for line in lines(requirements)}


def modules(files: Iterable[str]) -> list[str]:
    """The names of the modules and packages at the top of these files."""
    paths = [PurePosixPath(name) for name in files]
    packages = {path.parts[0] for path in paths if len(path.parts) == 2 and path.name == "__init__.py"}
    return sorted(packages | {path.stem for path in paths if len(path.parts) == 1 and path.suffix == ".py"})
