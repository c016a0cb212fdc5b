"""Compares a server with the project that works, and lists what it will lack, each with its remedy."""

from __future__ import annotations

import json
from collections.abc import Iterator, Sequence
from pathlib import PurePosixPath

from ansible_collections.rabbitry.stack.plugins.plugin_utils.source.needs import Need, fault

from rabbitry.detect.project import Project
from rabbitry.detect.values import Kind
from rabbitry.detect.yaml_text import scalar

Row = tuple[str, str]

VARIABLE = "stack_app_needs"


def needs_of(project: Project) -> list[Need]:
    """All that a server may lack, except variables that `init` sets or asks for anyway."""
    if not (evidence := project.evidence):
        return []
    known = {entry.name for entry in project.environment if entry.kind not in (Kind.LEFT_OUT, Kind.DOTENV)}
    spelt = (need for need in (*evidence.paths(), *evidence.addresses()) if need.get("variable") not in known)
    return [*evidence.programs(), *evidence.packages(), *evidence.unsent_files(), *spelt]


def install_programs(project: Project, needs: Sequence[Need]) -> list[Need]:
    """Add the known packages of programs to the project's system packages; returns the other needs."""
    for need in (need for need in needs if "package" in need):
        project.installation.system.setdefault(need["package"], need["at"])
    return [need for need in needs if "package" not in need]


def rows(project: Project, needs: Sequence[Need]) -> Iterator[Row]:
    """A row for each need: an "edit" if `up` refuses a server without it, and else a "differs"."""
    source = "/".join((project.evidence.source if project.evidence else PurePosixPath()).parts)
    for need in needs:
        said = fault(need, source)
        unless = "unless the server has it, " if need["kind"] == "program" else ""
        yield "differs" if need.get("optional") else "edit", f"{said.message}: {unless}{said.hint}"


def inventory_lines(needs: Sequence[Need]) -> Iterator[str]:
    """The YAML lines by which `up` checks the `needs` on each server."""
    yield from (
        [f"{VARIABLE}:  # `up` checks these first; delete what a server can do without"] if needs else []
    )
    for need in needs:
        values = {key: scalar(one) if isinstance(one, str) else json.dumps(one) for key, one in need.items()}
        yield f"  - {{{', '.join(f'{key}: {value}' for key, value in values.items())}}}"
