"""Tells the user once that a stack is larger than the size that docs/figures.md states."""

from __future__ import annotations

from contextlib import suppress

from rabbitry import report
from rabbitry.errors import Fault
from rabbitry.stack.environment import Environment

# {what is counted: (the most that was measured, what suffers first beyond it)}.
MEASURED = {
    "hosts": (20, "each command takes longer with every further host"),
    "workers": (300, "`status` and the watcher need more time and memory"),
    "files": (30_000, "`up` and `deploy` take longer"),
}


def note_excess(environment: Environment, **counts: int) -> None:
    """Print a note for each of the `counts` that is above MEASURED, unless it was printed before."""
    for what, count in counts.items():
        (most, effect), shown = MEASURED[what], environment.stack.with_name(f"many-{what}-shown")
        if count > most and not shown.exists():
            message = f"the stack has {count:,} {what}, and Rabbitry is measured up to {most:,}: {effect}"
            report.warnings([Fault(message, "")])
            # Without the file the note is only printed once more.
            with suppress(OSError):
                shown.touch()
