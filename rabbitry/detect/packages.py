"""Finds the Python packages that a project requires, in which file, and the system packages for them."""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator, Sequence
from contextlib import suppress
from pathlib import PurePosixPath
from typing import Any

from ansible_collections.rabbitry.stack.plugins.module_utils.packages.libraries import COMPILER, SYSTEM
from ansible_collections.rabbitry.stack.plugins.module_utils.virtualenv.requirements import lines, normalised
from ansible_collections.rabbitry.stack.plugins.plugin_utils.source import pylock
from ansible_collections.rabbitry.stack.plugins.plugin_utils.source.error import ProjectError
from ansible_collections.rabbitry.stack.plugins.plugin_utils.source.groups import (
    EXTRAS,
    GROUPS,
    Chosen,
    declared_requirements,
    lines_of,
)
from ansible_collections.rabbitry.stack.plugins.plugin_utils.source.project import FOREIGN, LOCKS, Project
from ansible_collections.rabbitry.stack.plugins.plugin_utils.source.requirement_files import (
    INCLUDES,
    option_of,
)
from ansible_collections.rabbitry.stack.plugins.plugin_utils.stack import celery_versions

from rabbitry.detect.deployment.process import Stage, inside, stage_of
from rabbitry.detect.parsing.source_files import SourceFiles, items, table
from rabbitry.errors import Fault

# `up` finds LOCKS itself; other requirements files have to be configured.
# These are parts of their names, the best first.
CHOICES = ("production", "prod", "deploy", "", "base", "common", "main")
REQUIREMENTS = re.compile(
    r"requirements?(?:[-_./](?P<of>[a-z]+))?\.txt|(?P<before>[a-z]+)[-_]requirements\.txt"
)
PACKAGE = re.compile(r"(?P<name>[A-Za-z0-9][A-Za-z0-9._-]*)\s*(?:\[(?P<extras>[^]]*)\])?")
# What the readers of `up` raise for a file whose tables have another shape. `new` goes on without that file.
MALFORMED = (ProjectError, AttributeError, TypeError)

# {package: variants of it that include their libraries}.
BINARY = {"psycopg": ("psycopg[binary]", "psycopg-binary")}
# {package: the web server that it brings}.
BRINGS = {"fastapi[standard]": "uvicorn", "fastapi[all]": "uvicorn", "uvicorn-worker": "gunicorn"}


def home(files: SourceFiles, path: PurePosixPath) -> PurePosixPath:
    """The folder with the requirements of the modules in `path`: `path` itself or one above it."""
    return next(
        (
            folder
            for folder in (path, *path.parents)
            if _lists_packages(files, folder)
            or file_to_configure(files, folder)
            or foreign_lock(files, folder)
        ),
        path,
    )


def has_build_system(files: SourceFiles, folder: PurePosixPath) -> bool:
    """Whether the project in a folder says that it is a package."""
    return "build-system" in _pyproject(files, folder) or folder / "setup.py" in files.names


def is_built(files: SourceFiles, folder: PurePosixPath) -> bool:
    """Whether a wheel can be built from the project in a folder.

    The usual build backends need a package with the project's name, or a setting that names the packages.
    """
    document = _pyproject(files, folder)
    backend = str(table(document, "build-system").get("build-backend"))
    if not backend.startswith(("poetry", "hatchling", "flit", "uv_build")):
        return has_build_system(files, folder)
    tool, poetry = table(document, "tool"), table(document, "tool", "poetry")
    named_by = (
        poetry.get("packages"),
        table(tool, "hatch", "build"),
        table(tool, "flit"),
        table(tool, "uv", "build-backend"),
    )
    name = re.sub(r"[-.]", "_", str(table(document, "project").get("name") or poetry.get("name"))).lower()
    has_package = any(files.file_of(name, path) for path in (folder, folder / "src"))
    return poetry.get("package-mode") is not False and (has_package or any(named_by))


def commands(files: SourceFiles, folder: PurePosixPath) -> set[str]:
    """The project's own commands, as the pyproject.toml in or above a folder declares them."""
    document = _pyproject(files, home(files, folder))
    return {*table(document, "project", "scripts"), *table(document, "tool", "poetry", "scripts")}


def is_plain(files: SourceFiles, folder: PurePosixPath) -> bool:
    """Whether the packages of a folder come from a requirements file, which has no groups or extras."""
    source = file_to_configure(files, folder) or lock(files, folder)
    return bool(source and source.suffix == ".txt")


def groups(files: SourceFiles, folder: PurePosixPath) -> dict[str, set[str]]:
    """{normalised name of a dependency group: its packages} of the pyproject.toml in a folder."""
    return _parts(files, folder, GROUPS)


def extras(files: SourceFiles, folder: PurePosixPath) -> dict[str, set[str]]:
    """{normalised name of an extra: its packages} of the pyproject.toml in a folder."""
    return _parts(files, folder, EXTRAS)


def for_development(files: SourceFiles, folder: PurePosixPath) -> set[str]:
    """The packages in a folder's groups, extras and requirements files that are named for development."""
    lists = (name for name in files.names if name.suffix == ".txt" and "requirement" in str(name))
    parts = {str(name): {*_names(_lines(files, name, set()))} for name in lists if folder in name.parents}
    pairs = (*parts.items(), *groups(files, folder).items(), *extras(files, folder).items())
    return {name for part, names in pairs if stage_of(part) == Stage.DEVELOPMENT for name in names}


def _parts(files: SourceFiles, folder: PurePosixPath, kind: str) -> dict[str, set[str]]:
    with suppress(*MALFORMED):
        parts = declared_requirements(_pyproject(files, folder))
        return {part.name: set(_names(texts)) for part, texts in parts.items() if part.kind == kind}
    return {}


def lock(files: SourceFiles, folder: PurePosixPath) -> PurePosixPath | None:
    """The lock file or requirements.txt in a folder that `up` finds itself."""
    return next((folder / name for name in LOCKS if folder / name in files.names), None)


def foreign_lock(files: SourceFiles, folder: PurePosixPath) -> PurePosixPath | None:
    """The lock file in a folder that `up` cannot read, such as Pipfile.lock."""
    return next((folder / name for name in FOREIGN if folder / name in files.names), None)


def lock_fault(files: SourceFiles, folder: PurePosixPath) -> Fault | None:
    """Why `up` will refuse the lock files in a folder; None if it will not."""
    try:
        _ = Project(frozenset(name.name for name in files.names if name.parent == folder), {}).lock
    except ProjectError as error:
        return Fault(f"`up` will refuse the project, since {error}", error.hint)
    return None


def file_to_configure(files: SourceFiles, folder: PurePosixPath) -> PurePosixPath | None:
    """The requirements file that has to be configured, because `up` finds no other file in the folder."""
    if _lists_packages(files, folder):
        return None
    paths = [name for name in files.names if folder in name.parents]
    matches = {name: REQUIREMENTS.fullmatch(str(name.relative_to(folder)).lower()) for name in paths}
    kinds = {name: match["of"] or match["before"] or "" for name, match in matches.items() if match}
    ranked = sorted((CHOICES.index(kind), name) for name, kind in kinds.items() if kind in CHOICES)
    return ranked[0][1] if ranked else None


def _lists_packages(files: SourceFiles, folder: PurePosixPath) -> bool:
    project = _pyproject(files, folder)
    own = table(project, "project").get("dependencies") or table(project, "tool", "poetry")
    own = own or any("celery" in names for names in groups(files, folder).values())
    return bool(own or lock(files, folder) or folder / "setup.py" in files.names)


def system(names: set[str], compiled: Sequence[str] = ()) -> list[str]:
    """The Debian packages that these Python packages need, of which some are `compiled`, sorted by name."""
    missing = {name for name in names if names.isdisjoint(BINARY.get(name, ()))}
    missing |= {name.removesuffix("-binary") for name in compiled}
    needed = {package for name in missing for package in SYSTEM.get(name, ())}
    return sorted(needed.union([*COMPILER, "pkg-config"] if compiled else ()))


def required_names(
    files: SourceFiles,
    folder: PurePosixPath,
    requirements: PurePosixPath | None = None,
    with_groups: Iterable[str] = (),
    with_extras: Iterable[str] = (),
) -> set[str]:
    """The packages that a folder's files require, as `name`, and as `name[extra]` for each extra."""
    source = requirements or file_to_configure(files, folder) or lock(files, folder)
    if source and source.suffix == ".txt":
        return set(_names(_lines(files, source, set())))
    document, chosen = _pyproject(files, folder), Chosen([*with_groups], [*with_extras])
    wanted = set(_names(items(table(document, "project").get("dependencies"))))
    wanted.update(_names(table(document, "tool", "poetry", "dependencies")))
    locked = files.toml(source) if source else {}
    with suppress(*MALFORMED):
        wanted.update(_names(lines_of(document, chosen)))
        if source and source.name == pylock.NAME:
            wanted.update(_names(pylock.as_requirements(locked, source.name, chosen).splitlines()))
    return wanted


def unpinned(files: SourceFiles, listing: PurePosixPath) -> list[str]:
    """The packages whose versions the requirements file `listing` leaves open."""
    found = lines("\n".join(_lines(files, listing, set())))
    return list(dict.fromkeys(line.name for line in found if line.name and not line.version))


def age_fault(files: SourceFiles, listing: PurePosixPath) -> Fault | None:
    """The fault of a Celery in the requirements or the lock `listing` that is too old for a server."""
    if listing.suffix == ".txt":
        pins = celery_versions.required_versions("\n".join(_lines(files, listing, set())))
    else:
        pins = dict(re.findall(r'name = "(celery)"\s+version = "(.+)"', files.decoded(listing)))
    return celery_versions.age_fault(pins, str(listing))


def _pyproject(files: SourceFiles, folder: PurePosixPath) -> dict[str, Any]:
    return files.toml(folder / "pyproject.toml")


def _lines(files: SourceFiles, name: PurePosixPath, seen: set[PurePosixPath]) -> Iterator[str]:
    """The lines of the requirements file `name` and of those it includes, except files already `seen`."""
    seen.add(name)
    for line in lines(files.decoded(name)):
        option, value = option_of(line)
        if option not in INCLUDES:
            yield line.text
        elif (other := inside(name.parent, value)) and other not in seen:
            yield from _lines(files, other, seen)


def _names(texts: Iterable[object]) -> Iterator[str]:
    """The packages in lines of requirements, as `name`, and as `name[extra]` for each extra."""
    for line in texts:
        if match := PACKAGE.match(str(line)):
            name = normalised(match["name"])
            yield name
            extras = (extra.strip().lower() for extra in (match["extras"] or "").split(","))
            variants = [f"{name}[{extra}]" for extra in extras if extra]
            yield from variants
            yield from (BRINGS[variant] for variant in (name, *variants) if variant in BRINGS)
