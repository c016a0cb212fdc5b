"""Words what an application needs beyond its release, and finds which of that a server still lacks."""

from __future__ import annotations

import os
import re
from collections.abc import Collection, Iterator
from contextlib import suppress
from pathlib import Path, PurePosixPath

from ...module_utils.messages.errors import editing
from ...module_utils.releases.archive import BundleError
from ...module_utils.stack.projects import OWN, SETTINGS
from ...module_utils.virtualenv import requirements
from ..fault import Fault
from ..schema.app_types import App
from ..schema.stack_types import Need as Need
from .application import Application

# Build commands of Django's own, which make no front end.
OF_DJANGO = re.compile(r"collectstatic|compilemessages")
REDIS_PORT = "6379"


def fault(need: Need, source: str) -> Fault:
    """Say what a server lacks, with the remedy. `source` is the deployed folder, from the project's top."""
    kind, name, at = need["kind"], need["name"], need.get("at", "")
    uses = f"{at or 'the application'} uses"
    if kind == "program":
        what, package = f"{uses} the program `{name}`", need.get("package")
        if package:
            return Fault(what, f"add `{package}` to `stack_app_packages`")
        return Fault(what, "add its package to `stack_app_packages`")
    if kind == "package":
        return Fault(
            f"{uses} the package `{name}`, which the project does not list", "add it to the requirements"
        )
    if kind == "build":
        return Fault(
            f"{at or 'the project'} builds a front end with `{name}`, and pages may lack its files",
            "put these commands into `stack_app_build_commands` (docs/reference/releases.md)",
        )
    if kind == "file" and not PurePosixPath(name).is_relative_to(source):
        return Fault(f"{uses} `{name}`, which lies outside of the source `{source}`", whole_project(source))
    if kind == "file":
        pattern = os.path.relpath(need.get("ignored") or name, source or ".")
        return Fault(
            f"{uses} `{name}`, which git ignores, so it is not deployed",
            f'add `"!/{pattern}"` to `stack_app_exclude`, or generate it with `stack_app_build_commands`',
        )
    if name.endswith(f":{REDIS_PORT}"):
        remedy = (
            'make the code read it from an environment variable, and set that to "{{ stack_app_redis_url }}"'
        )
        return Fault(f"{uses} the fixed address `{name}`, but Redis on a server needs a password", remedy)
    what = f"{uses} the {kind} `{name}` of the developer's machine"
    if variable := need.get("variable"):
        return Fault(what, f"give {variable} the server's value in `stack_app_environment`")
    return Fault(
        what, "make the code read it from an environment variable, and set that in `stack_app_environment`"
    )


def whole_project(source: str) -> str:
    """Say how to deploy a whole project, instead of only its folder `source`."""
    return (
        'write `stack_app_source: "{{ project_folder }}"`, `stack_app_install: copy`, '
        f"and `PYTHONPATH: {source}` in `stack_app_environment`"
    )


def _of(app: App) -> list[Need]:
    """The needs of an application, without the entries that are faults of the inventory."""
    return [need for need in app.get("needs") or () if need.get("kind") and need.get("name")]


def to_look_for(app: App) -> list[str]:
    """The programs and paths of an application's needs, which only a host can tell of."""
    return [need["name"] for need in _of(app) if need["kind"] in ("program", "path")]


def still_open(
    app: App, source: Application, lacks: Collection[str], ports: Collection[int], host: str, inventory: str
) -> Iterator[tuple[Need, Fault]]:
    """Yield each need that a host will not meet. It `lacks` some of `to_look_for`, and lets any client in on
    `ports`. `inventory` is the file with the needs.
    """
    tree = source.tree.resolve() if source.tree and app.get("needs") else None
    top = next((path for path in (tree, *tree.parents) if (path / OWN).is_dir()), tree) if tree else None
    folder = "/".join(tree.relative_to(top).parts) if tree and top else ""
    for need in _of(app):
        if not _is_met(need, app, source, folder, lacks, ports):
            said = fault(need, folder)
            lacking = f", which host {host} lacks" if need["kind"] == "program" else ""
            is_unknown = need["kind"] == "program" and "package" not in need
            also = "unless the package has the same name as the program, also" if is_unknown else "or"
            hint = f"{said.hint}; {also} delete its line in {Path(inventory).name}"
            file = _to_edit(need, source, top) if top else inventory
            yield need, Fault(said.message + lacking, f"{editing(file)}   # {hint}")


def _to_edit(need: Need, source: Application, top: Path) -> Path:
    """The file in which a need's remedy begins; `top` is the project's folder."""
    code = top / need.get("at", "").partition(":")[0]
    if need["kind"] == "package" and source.tree:
        listed = source.packages.origin
        return source.tree / (listed if listed.endswith(".txt") else "pyproject.toml")
    is_in_code = need["kind"] in ("path", "address") and "variable" not in need and code.is_file()
    return code if is_in_code else top / OWN / SETTINGS


def _is_met(
    need: Need, app: App, source: Application, folder: str, lacks: Collection[str], ports: Collection[int]
) -> bool:
    kind, name = need["kind"], need["name"]
    if kind == "program":
        return name not in lacks or need.get("package", name) in (app["packages"] or ())
    if not source.tree:
        # Nothing shows what such a source has.
        return True
    if kind == "package":
        listed = requirements.lines(f"{source.packages.lock}\n{source.packages.wanted}")
        return bool(app["venv"] or source.package) or any(
            line.name in (name, f"{name}-binary") for line in listed
        )
    is_built = any(not OF_DJANGO.search(str(command)) for command in app["build_commands"] or ())
    if kind == "build":
        return is_built or any(pattern.startswith("!") for pattern in app["exclude"] or ())
    if kind == "file":
        path = os.path.relpath(name, folder or ".")
        return (is_built and not path.startswith("..")) or any(one.name == path for one in source.entries)
    port = name.rpartition(":")[2]
    is_there = name not in lacks if kind == "path" else port.isdecimal() and int(port) in ports
    # The application can make a file in a directory of its own.
    made = (one if isinstance(one, str) else one["path"] for one in app["directories"] or ())
    is_there |= kind == "path" and any(PurePosixPath(name).is_relative_to(one) for one in made)
    if port == REDIS_PORT:
        return is_there or any(
            "redis" in f"{key}{one}".lower() for key, one in (app["environment"] or {}).items()
        )
    if is_there or need.get("variable") in (app["environment"] or {}):
        return True
    file = os.path.relpath(need.get("at", "").partition(":")[0] or ".", folder or ".")
    with suppress(BundleError):
        text = (name if kind == "path" else port).encode()
        return not any(text in entry.content for entry in source.entries if entry.name == file)
    return True
