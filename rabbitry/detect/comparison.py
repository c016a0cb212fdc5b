"""Compares a server with the project that works, and lists what it will lack, each with its remedy."""

from __future__ import annotations

import json
import re
from collections.abc import Iterator, Sequence
from pathlib import PurePosixPath

from ansible_collections.rabbitry.stack.plugins.plugin_utils.source.needs import Need as Need
from ansible_collections.rabbitry.stack.plugins.plugin_utils.source.needs import fault

from rabbitry.detect import left_out
from rabbitry.detect.project import Project
from rabbitry.detect.values import Kind
from rabbitry.detect.yaml_text import scalar

Row = tuple[str, str]

VARIABLE = "stack_app_needs"
FRONT_END = re.compile(r"(npm|npx|yarn|pnpm|bun|node)( .*)?")


def needs_of(project: Project) -> list[Need]:
    """All that a server may lack, except variables that `init` sets or asks for anyway."""
    if not (evidence := project.evidence):
        return []
    known = {entry.name for entry in project.environment if entry.kind != Kind.LEFT_OUT}
    spelt = (need for need in (*evidence.paths(), *evidence.addresses()) if need.get("variable") not in known)
    return [*evidence.programs(), *project.unlisted, *files_of(project), *spelt]


def files_of(project: Project) -> list[Need]:
    """The files that no release has, and the build of a front end that only the project's image runs."""
    files = [*project.evidence.unsent_files()] if project.evidence else []
    commands = map(left_out.title, project.image.build if project.web and project.image else ())
    if built := [one for one in commands if FRONT_END.fullmatch(one.text)]:
        files.append({"kind": "build", "name": built[-1].text, "at": built[-1].where, "optional": True})
    return files


def install_programs(project: Project, needs: Sequence[Need]) -> list[Need]:
    """Add the known packages of programs to the project's system packages; returns the other needs."""
    for need in (need for need in needs if "package" in need):
        project.installation.system.setdefault(need["package"], need["at"])
    return [need for need in needs if "package" not in need]


def rows(project: Project, needs: Sequence[Need]) -> Iterator[Row]:
    """A row for each need: a "differs" if the code may never use it, and else an "edit"."""
    source = "/".join((project.evidence.source if project.evidence else PurePosixPath()).parts)
    for need in needs:
        said = fault(need, source)
        unless = "unless the server has it, " if need["kind"] == "program" else ""
        is_asked = not need.get("optional") or need["kind"] == "build"
        yield "edit" if is_asked else "differs", f"{said.message}: {unless}{said.hint}"


def inventory_lines(needs: Sequence[Need]) -> Iterator[str]:
    """The YAML lines by which `up` checks the `needs` on each server."""
    yield from (
        [f"{VARIABLE}:  # `up` checks these first; delete what a server can do without"] if needs else []
    )
    for need in needs:
        values = {key: scalar(one) if isinstance(one, str) else json.dumps(one) for key, one in need.items()}
        yield f"  - {{{', '.join(f'{key}: {value}' for key, value in values.items())}}}"


def unlisted(inventory: str, needs: Sequence[Need]) -> list[Need]:
    """Those of the `needs` that the text of an inventory does not name, not even in a comment."""
    names = {name.strip("\"' ") for name in re.findall(r"\bname: *([^,}\r\n]+)", inventory)}
    return [need for need in needs if need["name"] not in names]


def with_needs(inventory: str, needs: Sequence[Need]) -> str:
    """The text of an inventory with further `needs`; "" unless it still has the layout that `init` wrote."""
    head, *entries = (f"    {line}\n" for line in inventory_lines(needs))
    if re.search(rf"(?m)^[^#\n]*{VARIABLE}", inventory):
        place = re.search(
            rf"(?m)^    {VARIABLE}: *(#.*)?\n(?=(?: *#.*\n)*+(?:      - |    \w|\Z))", inventory
        )
    else:
        place, entries = re.search(r"(?m)^  vars:\n(?=    \w)", inventory), [head, *entries]
    return "".join([inventory[: place.end()], *entries, inventory[place.end() :]]) if place else ""
