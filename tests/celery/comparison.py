"""Compares the settings of two runs, and judges the differences by the table that the stack declares."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from typing import Any

# {process: {"settings", "tasks"}}, where a process is a worker, beat or the sender.
Processes = Mapping[str, Mapping[str, Any]]
# The rows of `changes` in `describe --json`.
Table = Sequence[Mapping[str, Any]]
# The row for a queue that workers consume, and the application does not have.
FURTHER_QUEUE = "queue that is consumed too"
# Values that the table gives in words, since each process or host has its own, and what the words promise.
IN_WORDS = {
    "the worker's name": lambda found: found.stack.startswith(f"{found.process}@"),
    "in beat's directory": lambda found: found.stack.startswith("/var/lib/"),
    "$RABBITRY_DATA": lambda found: re.fullmatch(f"/var/lib/.+/{re.escape(found.plain)}", found.stack),
}


@dataclass(frozen=True)
class Difference:
    """A setting, or a key of one as `broker_transport_options.sep`, that a process has with another value."""

    process: str
    setting: str
    plain: Any
    stack: Any

    def __str__(self) -> str:
        return f"{self.process}: {self.setting} is {self.plain!r} under Celery, {self.stack!r} on the stack"


def differences(plain: Processes, stack: Processes) -> Iterator[Difference]:
    """What differs in the processes that both runs have."""
    for process in sorted(plain.keys() & stack.keys()):
        one, other = (_flat(run[process]["settings"]) for run in (plain, stack))
        for name in sorted(one.keys() | other.keys()):
            if one.get(name) != other.get(name):
                yield Difference(process, name, one.get(name), other.get(name))


def _flat(settings: Mapping[str, Any]) -> dict[str, Any]:
    flat = {}
    for name, value in settings.items():
        if name == "task_queues" and isinstance(value, list):
            value = {queue["name"]: queue for queue in value}
        is_nested = isinstance(value, dict)
        flat |= {f"{name}.{key}": one for key, one in value.items()} if is_nested else {name: value}
    return flat


def undeclared(plain: Processes, stack: Processes, table: Table) -> list[str]:
    """The differences that no row names, or that a row names with other values."""
    faults = []
    for found in differences(plain, stack):
        rows = [row for row in table if _is_about(row, found.setting)]
        if not rows:
            faults.append(str(found))
        elif not any(_has_the_values(row, found) for row in rows):
            faults.append(f"{found}, but the table says {rows[0]['celery']!r} and {rows[0]['ours']!r}")
    return faults


def untrue(plain: Processes, stack: Processes, table: Table) -> list[str]:
    """The settings of Celery that the table names, though no process has another value."""
    known, found = plain["sender"]["settings"], list(differences(plain, stack))
    rows = [row for row in table if row["setting"].partition(".")[0] in known]
    # The plain run has on its command line what a worker's entry in the inventory says.
    rows = [row for row in rows if row.get("variable") != "stack_workers"]
    # And it has in its environment the addresses that the application does not name.
    rows = [row for row in rows if row["celery"] or row["setting"] not in ("broker_url", "result_backend")]
    return [row["setting"] for row in rows if not any(_is_about(row, one.setting) for one in found)]


def _is_about(row: Mapping[str, Any], setting: str) -> bool:
    if row["setting"] == FURTHER_QUEUE:
        return setting == f"task_queues.{row['ours']}"
    return row["setting"] in (setting, setting.partition(".")[0])


def _has_the_values(row: Mapping[str, Any], found: Difference) -> bool:
    if row["setting"] == FURTHER_QUEUE:
        return found.plain is None
    before, after = (_flat({row["setting"]: row[side]}).get(found.setting) for side in ("celery", "ours"))
    if all(isinstance(value, list) for value in (before, after, found.plain, found.stack)):
        # A worker adds to some lists by itself.
        return sorted([*found.plain, *after], key=str) == sorted([*found.stack, *before], key=str)
    is_meant = IN_WORDS.get(str(after).removesuffix(f"/{before}"))
    return before == found.plain and (is_meant(found) if is_meant else after == found.stack)
