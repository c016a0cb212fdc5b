"""Words what an application needs beyond its release, and finds which of that a server still lacks."""

from __future__ import annotations

import os
import re
from collections.abc import Collection, Iterator, Sequence
from contextlib import suppress
from pathlib import PurePosixPath

from ...module_utils.projects import OWN
from ...module_utils.releases.archive import BundleError
from ...module_utils.virtualenv import requirements
from ..fault import Fault
from ..schema.app_types import App
from ..schema.stack_types import Need as Need
from .application import Application

# Build commands of Django's own, which make no front end.
OF_DJANGO = re.compile(r"collectstatic|compilemessages")


def fault(need: Need, source: str) -> Fault:
    """Say what a server lacks, with the remedy. `source` is the deployed folder, from the project's top."""
    kind, name, at = need["kind"], need["name"], need.get("at", "")
    uses = f"{at or 'the application'} uses"
    if kind == "program":
        what, package = f"{uses} the program `{name}`", need.get("package")
        if package:
            return Fault(what, f"add `{package}` to `stack_app_packages`")
        return Fault(what, "add its package to `stack_app_packages`, and name that as `package` of its need")
    if kind == "package":
        return Fault(f"{uses} the package `{name}`, which the project does not list", "add it to that list")
    if kind == "file" and not PurePosixPath(name).is_relative_to(source):
        return Fault(
            f"{uses} `{name}`, which lies outside of the source `{source}`",
            f'write `stack_app_source: "{{{{ project_folder }}}}"`, `stack_app_install: copy`, '
            f"and `PYTHONPATH: {source}` in `stack_app_environment`",
        )
    if kind == "file":
        pattern = os.path.relpath(need.get("ignored") or name, source or ".")
        return Fault(
            f"{uses} `{name}`, which git ignores, so that no release has it",
            f'send it by `stack_app_exclude: ["!/{pattern}"]`, or make it by `stack_app_build_commands`',
        )
    what = f"{uses} the {kind} `{name}` of the developer's machine"
    if variable := need.get("variable"):
        return Fault(what, f"give {variable} the server's value in `stack_app_environment`")
    return Fault(what, "let the code take it from a variable, and set that in `stack_app_environment`")


def to_look_for(app: App) -> list[str]:
    """The programs and paths of an application's needs, which only a host can tell of."""
    return [need["name"] for need in app.get("needs") or () if need and need["kind"] in ("program", "path")]


def still_open(
    app: App, source: Application, lacks: Collection[str], ports: Collection[int], host: str
) -> Iterator[tuple[Need, Fault]]:
    """Yield each need that a host will not meet. It `lacks` some of `to_look_for`, and listens on `ports`."""
    tree = source.tree.resolve() if source.tree and app.get("needs") else None
    top = next((path for path in (tree, *tree.parents) if (path / OWN).is_dir()), tree) if tree else None
    folder = "/".join(tree.relative_to(top).parts) if tree and top else ""
    for need in filter(None, app.get("needs") or ()):
        if not _is_met(need, app, source, folder, lacks, ports):
            said = fault(need, folder)
            lacking = f", which host {host} lacks" if need["kind"] == "program" else ""
            otherwise = "if a server can do without, delete its line in `stack_app_needs`"
            yield need, Fault(said.message + lacking, f"{said.hint} in your group_vars; {otherwise}")


def _is_met(
    need: Need, app: App, source: Application, folder: str, lacks: Collection[str], ports: Collection[int]
) -> bool:
    kind, name = need["kind"], need["name"]
    if kind == "program":
        return name not in lacks or need.get("package") in (app["packages"] or ())
    if not source.tree:
        # Nothing shows what such a source has.
        return True
    if kind == "package":
        listed = requirements.lines(f"{source.packages.lock}\n{source.packages.wanted}")
        return bool(app["venv"] or source.package) or name in {line.name for line in listed}
    if kind == "file":
        is_built = any(not OF_DJANGO.search(str(command)) for command in app["build_commands"] or ())
        path = os.path.relpath(name, folder or ".")
        return (is_built and not path.startswith("..")) or any(one.name == path for one in source.entries)
    port = name.rpartition(":")[2]
    is_there = name not in lacks if kind == "path" else port.isdecimal() and int(port) in ports
    if is_there or need.get("variable") in (app["environment"] or {}):
        return True
    file = os.path.relpath(need.get("at", "").partition(":")[0] or ".", folder or ".")
    return not _is_in(source, file, [name] if kind == "path" else [port])


def _is_in(source: Application, file: str, texts: Sequence[str]) -> bool:
    with suppress(BundleError):
        contents = (entry.content for entry in source.entries if entry.name == file)
        return any(text.encode() in content for content in contents for text in texts)
    return False
