"""Follows the first worker of a project that runs as it is, until that has reported the application."""

from __future__ import annotations

import json
import re
import shlex
from collections.abc import Iterable
from dataclasses import replace
from pathlib import Path

from ansible_collections.rabbitry.stack.plugins.module_utils.in_application.dev_loader import (
    ADDRESSES,
    FOUND,
    GO_ON,
)

from rabbitry.dev.as_it_is import AsItIs
from rabbitry.dev_shared.own_broker import Report

# Seconds for the import of the application.
DEADLINE = 60.0


def take_report(own: AsItIs) -> Report | None:
    """Read and delete the report for whose answer the project's first worker waits; None without one."""
    path = own.place.run / FOUND
    if not path.exists():
        return None
    report = Report.of(json.loads(path.read_bytes()))
    path.unlink()
    return report


def let_go_on(own: AsItIs) -> None:
    """Answer a worker's report: it may connect to the broker that `own.commands` has announced."""
    (own.place.run / GO_ON).touch()


def forget(own: AsItIs) -> None:
    """Delete the report and the answer of an earlier start."""
    for name in (FOUND, GO_ON):
        (own.place.run / name).unlink(missing_ok=True)


def with_missing_variables(own: AsItIs, output: Iterable[str]) -> AsItIs | None:
    """Return `own` set to supply the variable whose absence made the import fail: one of `.env`, or of the
    broker or result backend. None if the last line of the `output` names no missing one.
    """
    last, given = cause(output), own.variables().keys()
    # The code may read `.env` only if a further variable tells it to.
    if not own.needs_dotenv and set(re.findall(r"\w+", last)) & (own.own_variables.keys() - given):
        return replace(own, needs_dotenv=True)
    missing = {name for name in ADDRESSES.values() if name in last} - given
    return replace(own, needed=own.needed | missing) if missing else None


def cause(output: Iterable[str]) -> str:
    """The last line that a failed worker has printed."""
    return next((line.strip() for line in reversed(list(output)) if line.strip()), "it has printed nothing")


def edit_command(output: Iterable[str], top: Path) -> str:
    """The command that opens the last line of a traceback in the project's folder `top`; "" without one."""
    for file, line in reversed(re.findall(r'File "(.+)", line (\d+)', "\n".join(output))):
        if Path(file).is_relative_to(top) and file.endswith(".py") and "site-packages" not in file:
            return f"$EDITOR +{line} {shlex.quote(file)}   # a save starts the worker again"
    return ""
