"""Reads which packages an application needs: from its lock file, requirements file or pyproject.toml."""

from __future__ import annotations

import hashlib
import re
from collections import Counter
from collections.abc import Mapping
from dataclasses import dataclass, field, replace
from itertools import chain
from pathlib import Path
from typing import Any

from packaging.requirements import InvalidRequirement, Requirement
from packaging.specifiers import SpecifierSet

from ...module_utils.host import files, trees
from ...module_utils.virtualenv import requirements
from ...module_utils.virtualenv.requirements import Line, normalised
from ..stack.celery_versions import lock_text
from . import groups, origins, own_package, project_folder, pylock
from .commands import Tools
from .error import CommandError, ProjectError
from .groups import EXTRAS, GROUPS, Chosen, Part
from .project_folder import ProjectFolder
from .requirement_files import EDITABLE, PROJECT, Reader
from .text import tables

EXPORT = ("export", "--quiet", "--format=requirements-txt", "--no-header", "--no-annotate")
# {lock file: (what its tool prints when the file is out of date, the command that updates it)}.
STALE = {
    "uv.lock": ("needs to be updated", "uv lock"),
    "poetry.lock": ("changed significantly", "poetry lock"),
}


# The variables that give uv its package indexes.
INDEXES = ("UV_DEFAULT_INDEX", "UV_INDEX", "UV_INDEX_URL", "UV_EXTRA_INDEX_URL", "PIP_INDEX_URL")
NOTHING = Chosen()

Table = Mapping[str, Any]


@dataclass(frozen=True)
class Packages:
    """The packages that an application needs, as the text of a requirements file: in `lock` if they are
    locked, else in `wanted`.

    `lock` has the exact version of every package. `wanted` leaves versions open, among which the pins of the
    Celery set decide. `origin` is the file they were read from, for messages. `files` are package files that
    the text names, as {name on the host: path here}; `limits` are constraints, as {package: version}.
    `python` is the range of Pythons that the lock was made for. `offered` are the packages of groups and
    extras that were not chosen.
    """

    lock: str = ""
    wanted: str = ""
    origin: str = ""
    files: Mapping[str, str] = field(default_factory=dict)
    limits: Mapping[str, str] = field(default_factory=dict)
    python: str = ""
    offered: Mapping[str, Part] = field(default_factory=dict)

    @property
    def pins(self) -> dict[str, str]:
        """{package: version} for packages with an exact version."""
        lines = requirements.lines(self.lock or self.wanted)
        return {**self.limits, **{line.name: line.version for line in lines if line.version}}


def of_project(root: Path, tools: Tools, is_built: bool, chosen: Chosen = NOTHING) -> Packages:
    """Read which packages the project around the folder `root` needs, from its lock file, requirements.txt or
    pyproject.toml. Raises ProjectError.

    With `is_built` the dependencies of pyproject.toml are left out, because the wheel has them.
    """
    project = project_folder.find(root)
    reader = Reader(project.folder, project.top, tools)
    is_member = project.workspace != project.folder and (project.workspace / "uv.lock").is_file()
    lock = "uv.lock" if is_member else project.contents.lock
    if lock in STALE:
        path = (project.workspace if lock == "uv.lock" else project.folder) / lock
        return _packages_of_lock(reader, project, path, chosen)
    if lock == pylock.NAME:
        return _of_pylock(reader, project, project.folder / lock, chosen)
    if lock:
        return _with_project(reader, reader.file(project.folder / lock), project, lock, is_built, chosen)
    dependencies = [] if is_built else requirements.lines("\n".join(project.contents.dependencies))
    lines = reader.lines(dependencies, project.folder, PROJECT)
    return _with_project(reader, lines, project, PROJECT, is_built, chosen)


def of_file(
    path: Path, tools: Tools, root: Path | None = None, is_built: bool = False, chosen: Chosen = NOTHING
) -> Packages:
    """Read an application's Packages from the requirements file or pylock.toml at `path`, with the files that
    it includes. `root` is the application's folder, `is_built` whether it becomes a wheel, and `chosen` its
    dependency groups and extras.

    Raises OSError and ProjectError.
    """
    path = path.resolve()
    project = project_folder.find(root) if root else None
    if project and path.is_relative_to(project.top):
        reader = Reader(project.folder, project.top, tools)
    else:
        reader = Reader(path.parent, project_folder.above(path.parent)[-1], tools)
    if pylock.NAMES.fullmatch(path.name):
        return _of_pylock(reader, project, path, chosen)
    return _with_project(reader, reader.file(path), project, path.name, is_built, chosen)


def _packages_of_lock(reader: Reader, project: ProjectFolder, lock: Path, chosen: Chosen) -> Packages:
    """Read the Packages of a uv.lock or poetry.lock, with the `chosen` dependency groups and extras."""
    parts = groups.declared_requirements(project.contents.document)
    # Poetry's name for the dependencies that are always installed.
    groups.refuse_unknown(chosen, [*parts, *([Part(GROUPS, "main")] if lock.name == "poetry.lock" else [])])
    text = _cached_export(project, lock, reader.tools, chosen)
    exported = [one for one in requirements.lines(text) if not one.is_option or one.text.startswith(EDITABLE)]
    options = project.options(is_locked=True, own_index=bool(reader.tools.index))
    lines = reader.lines(options, project.workspace, PROJECT) + reader.lines(exported, lock.parent, lock.name)
    content = tables(lock.read_bytes(), lock.name)
    return replace(
        _packages(reader, lines, lock.name, is_lock=True),
        python=content.get("requires-python") or (content.get("metadata") or {}).get("python-versions") or "",
        offered=groups.offered(parts, chosen, content.get("package") or ()),
    )


def _of_pylock(reader: Reader, project: ProjectFolder | None, path: Path, chosen: Chosen) -> Packages:
    content = tables(path.read_bytes(), path.name)
    text = pylock.as_requirements(content, path.name, chosen)
    parts = pylock.packages_by_group(content)
    groups.refuse_unknown(chosen, parts)
    # The project itself is in the lock too, and its dependencies have entries of their own.
    listed = [line for line in requirements.lines(text) if not re.match(r"\S+ @ [./]+(?: |$)", line.text)]
    lines = reader.lines(listed, path.parent, path.name)
    if project:
        options = project.options(is_locked=True, own_index=bool(reader.tools.index))
        lines = reader.lines(options, project.workspace, PROJECT) + lines
    return replace(
        _packages(reader, lines, path.name, is_lock=True),
        python=content.get("requires-python") or "",
        offered=groups.offered(parts, chosen),
    )


def _with_project(
    reader: Reader,
    lines: list[Line],
    project: ProjectFolder | None,
    name: str,
    is_built: bool,
    chosen: Chosen,
) -> Packages:
    """Return the Packages for these requirement lines plus the project's chosen dependency groups and extras.

    Unless the lines are a lock, the project's own package indexes are added.
    """
    if project is None:
        groups.refuse_unknown(chosen, [])
        return _packages(reader, lines, name, requirements.is_lock(lines))
    more = requirements.lines(_of_chosen(project, chosen, reader.tools))
    # A file that was exported with a group has its packages already.
    pinned = {line.name for line in lines if line.version}
    lines = lines + reader.lines([line for line in more if line.name not in pinned], project.folder, PROJECT)
    is_lock = requirements.is_lock(lines)
    if not is_lock and (lines or is_built):
        options = project.options(is_locked=False, own_index=bool(reader.tools.index))
        lines = [*reader.lines(options, project.workspace, PROJECT), *lines]
        names = {line.name for line in lines} | (project.needed.keys() if is_built else set())
        for package, command in project.packages_with_own_source.items():
            if package in names:
                reader.origins[package] = f"cd {project.workspace} && {command}"
    offered = groups.offered(groups.declared_requirements(project.contents.document), chosen)
    return replace(_packages(reader, lines, name, is_lock), offered=offered)


def _of_chosen(project: ProjectFolder, chosen: Chosen, tools: Tools) -> str:
    """Return the requirements of the chosen dependency groups and extras as text. If only a build knows the
    project's extras, its wheel is built to read them.
    """
    document = project.contents.document
    parts = groups.declared_requirements(document)
    computed = [name for name in chosen.names(EXTRAS) if Part(EXTRAS, name) not in parts]
    if computed and project.contents.can_be_built and not any(part.kind == EXTRAS for part in parts):
        groups.refuse_unknown(Chosen(chosen.groups), parts)
        built = own_package.requirements(project.folder, computed, tools)
    else:
        groups.refuse_unknown(chosen, parts)
        built = ""
    return "".join(f"{line}\n" for line in groups.lines_of(document, chosen)) + built


def _packages(reader: Reader, lines: list[Line], name: str, is_lock: bool) -> Packages:
    """Turn requirement lines into Packages. Raises ProjectError for a package that has a source of its own
    and is not locked.
    """
    text = requirements.joined(reader.pinned(lines, is_lock))
    if is_lock:
        return Packages(lock=text, origin=name, files=reader.files)
    limits = {line.name: line.version for line in reader.limits if line.version}
    packages = Packages(wanted=text, origin=name if text else "", files=reader.files, limits=limits)
    refuse_unlocked(packages, reader.origins)
    return packages


def refuse_unlocked(packages: Packages, origins: Mapping[str, str]) -> None:
    """Raise ProjectError for an unlocked package that pyproject.toml takes from elsewhere than the public
    index, where another package may have its name. `origins` is {such a package: the command that locks it}.
    """
    lines = requirements.lines(packages.wanted)
    safe = {line.name for line in lines if line.hashed or " @ " in line.text}
    for package, command in origins.items() if not packages.lock else ():
        if package not in safe:
            raise ProjectError(
                f"its pyproject.toml sets a source for `{package}`, which needs a lock file", command
            )


def _cached_export(project: ProjectFolder, lock: Path, tools: Tools, chosen: Chosen) -> str:
    """The lock file as a requirements file, exported again only when the project's files have changed."""
    digest = hashlib.sha256(f"2\0{project.folder}{chosen.parts or ''}".encode())
    for path in (lock, *_projects(lock), project.folder / "pyproject.toml"):
        digest.update(path.read_bytes() if path.is_file() else b"\0")
    with tools.locked("exports") as folder:
        exported = folder / f"{digest.hexdigest()[:32]}.txt"
        if not exported.exists():
            outdated, command = STALE[lock.name]
            export = _uv if lock.name == "uv.lock" else _poetry
            hint = f"cd {lock.parent} && {command}"
            try:
                files.write(exported, export(project, lock, tools, chosen).encode(), 0o600)
            except CommandError as error:
                if outdated in " ".join([str(error), *error.log]):
                    raise ProjectError(
                        f"its `{lock.name}` is out of date: its pyproject.toml was changed later", hint
                    ) from error
                raise ProjectError(f"its `{lock.name}` cannot be used: {error}", hint) from error
        return exported.read_text(encoding="utf-8")


def _projects(lock: Path) -> list[Path]:
    """The pyproject.toml of each local package in a uv.lock."""
    packages = tables(lock.read_bytes(), lock.name).get("package") or () if lock.name == "uv.lock" else ()
    sources = [package.get("source") or {} for package in packages]
    folders = [
        source[kind] for source in sources for kind in ("editable", "directory", "virtual") if kind in source
    ]
    return [lock.parent / folder / "pyproject.toml" for folder in sorted(folders)]


def _uv(project: ProjectFolder, lock: Path, tools: Tools, chosen: Chosen) -> str:
    # uv prints paths of local packages relative to --directory.
    where = (f"--directory={lock.parent}", f"--project={project.folder}")
    parts = [f"--{'group' if kind == GROUPS else 'extra'}={name}" for kind, name in chosen.parts]
    parts += [] if "dev" in chosen.names(GROUPS) else ["--no-dev"]
    words, content = (*EXPORT, "--no-emit-project", *parts, *where), tables(lock.read_bytes(), lock.name)
    tools = _with_indexes_of(content, project, tools)
    try:
        # --locked refuses a lock file that is out of date, --frozen would accept it.
        return tools.uv(*words, "--locked")
    except CommandError as error:
        outdated, _ = STALE[lock.name]
        if outdated in " ".join([str(error), *error.log]):
            raise
        # To check the lock, uv may need metadata of packages for other systems, which it cannot get here.
        if not _fits(content, project.contents.document):
            raise CommandError(f"the lock {outdated}") from error
        return tools.uv(*words, "--frozen")


def _with_indexes_of(lock: Table, project: ProjectFolder, tools: Tools) -> Tools:
    """Return `tools` set to the package indexes that a uv.lock was made with; with a mirror instead, uv would
    call the lock out of date.
    """
    own = {line.text.split()[-1].rstrip("/") for line in project.options(is_locked=True, own_index=False)}
    sources = [(package.get("source") or {}).get("registry", "") for package in lock.get("package") or ()]
    others = [url for url, _ in Counter(sources).most_common() if "://" in url and url.rstrip("/") not in own]
    mirror = tools.uv_environment().get("UV_DEFAULT_INDEX", "")
    if others and others[0].rstrip("/") == re.sub(r"//[^/]*@", "//", mirror).rstrip("/"):
        # The lock was made with this very index, whose login is not in it.
        return tools
    environment = {name: value for name, value in tools.environment.items() if name not in INDEXES}
    environment |= {"UV_INDEX": " ".join(others[1:])} if others[1:] else {}
    return replace(tools, index=others[0] if others else "", environment=environment)


def _fits(lock: Table, document: Table) -> bool:
    """Whether a uv.lock matches the dependencies, groups and extras in `document`, the current
    pyproject.toml.
    """
    table = document.get("project") or {}
    name = normalised(str(table.get("name") or ""))
    packages = [package for package in lock.get("package") or () if normalised(package["name"]) == name]
    metadata = [package.get("metadata") or {} for package in packages]
    lists = [entry.get("requires-dist") or () for entry in metadata]
    lists += [group for entry in metadata for group in (entry.get("requires-dev") or {}).values()]
    # A project that has only groups is no package of the lock.
    lists += ((lock.get("manifest") or {}).get("dependency-groups") or {}).values()
    locked = {
        (normalised(needed["name"]), SpecifierSet(needed.get("specifier") or ""))
        for x in lists
        for needed in x
    }
    texts = [*(table.get("dependencies") or ()), *chain(*groups.declared_requirements(document).values())]
    try:
        dependencies = [Requirement(text) for text in texts]
    except InvalidRequirement:
        return False
    # For a package with a source of its own the lock has that source in place of the range.
    elsewhere = {*origins.packages_with_own_source(document), name}
    wanted = {(normalised(dependency.name), dependency.specifier) for dependency in dependencies}
    return all(pair[0] in elsewhere for pair in wanted - locked)


def _poetry(project: ProjectFolder, lock: Path, tools: Tools, chosen: Chosen) -> str:
    """Export a poetry.lock as a requirements file. The first call installs Poetry from its own lock file."""
    text = lock_text("poetry.txt")
    with tools.locked("poetry") as folder:
        environment = folder / hashlib.sha256(text.encode()).hexdigest()[:16]
        python, own_lock = f"--python={environment}/bin/python", environment / "lock.txt"
        if not (environment / "ready").exists():
            trees.delete(environment)
            tools.uv("venv", "--quiet", "--no-project", str(environment))
            own_lock.write_text(text, encoding="utf-8")
            tools.uv("pip", "sync", "--quiet", python, "--require-hashes", str(own_lock))
            files.flush_filesystems(environment)
            (environment / "ready").touch()
        variables = {f"POETRY_{name}_DIR": f"{folder}/{name.lower()}" for name in ("CACHE", "DATA", "CONFIG")}
        variables |= {"POETRY_VIRTUALENVS_CREATE": "false", "POETRY_NO_INTERACTION": "1"}
        words = ("run", "--quiet", "--no-project", python, "--", f"{environment}/bin/poetry")
        arguments = ("export", "--no-ansi", "--format=requirements.txt", f"--directory={lock.parent}")
        parts = [f"--{'with' if kind == GROUPS else 'extras'}={name}" for kind, name in chosen.parts]
        with_variables = replace(tools, environment={**tools.environment, **variables})
        return with_variables.uv(*words, *arguments, *parts)
