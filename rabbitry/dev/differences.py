"""Says in which variables the processes of `dev` differ from a command that the user types."""

from __future__ import annotations

import re
from collections.abc import Mapping, Sequence

from ansible_collections.rabbitry.stack.plugins.module_utils.messages.phrases import shortened, some

from rabbitry.dev.commands import Command

# What `dev` sets for every project, and docs/reference/dev.md lists.
ALWAYS = re.compile(
    r"RABBITRY_.*|CELERY_(LOADER|WORKER_INCLUDE)|PYTHON(BREAKPOINT|PATH|UNBUFFERED)|PATH|PORT|VIRTUAL_ENV"
)
OWN = "set by `dev`"
# The variables that a line names.
MOST = 8


def of_variables(
    commands: Sequence[Command], shell: Mapping[str, str], origins: Mapping[str, Mapping[str, str]]
) -> list[str]:
    """Lines that name the variables in which a command differs from the `shell`; values may be secrets.

    `origins` are {file: its variables}; what none of them has is from `dev`.
    """
    users: dict[tuple[str, str], dict[str, None]] = {}
    for command in commands:
        for name in sorted({*shell, *command.variables}):
            if (value := command.variables.get(name)) != shell.get(name):
                files = (f"from {file}" for file, given in origins.items() if given.get(name) == value)
                origin = "unset by `dev`" if value is None else next(files, OWN)
                if origin != OWN or not ALWAYS.fullmatch(name):
                    users.setdefault((origin, name), {})[command.name] = None
    lines: dict[str, list[str]] = {}
    for (origin, name), names in users.items():
        whom = "" if len(names) == len(commands) else f" for {some(names)}"
        lines.setdefault(f"variables {origin}{whom}", []).append(name)
    return [f"{start}: {' '.join(shortened(names, MOST))}" for start, names in sorted(lines.items())]
