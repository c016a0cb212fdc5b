"""Finds the line of a project that a hint tells the user to edit."""

from __future__ import annotations

import shlex
from pathlib import Path

from rabbitry.stack.variable_files import from_here


def edit_command(folder: Path, text: str) -> str:
    """The command that opens the project's code or `.env` at the line with `text`. Unless exactly one line
    has it, the command lists the lines.
    """
    # Imported here, because `call` needs it only after a failure.
    from rabbitry.detect.parsing.source_files import SourceFiles

    files = SourceFiles.below(folder)
    commands = [
        f"$EDITOR +{number} {from_here(folder / name)}"
        for name in files.names
        if name.name.endswith((".py", ".env"))
        for number, line in enumerate(files.decoded(name).split("\n"), 1)
        if text in line
    ]
    grep = "grep -rnF --include='*.py' --include='*.env' --exclude-dir=site-packages"
    search = f"{grep} -e {shlex.quote(text)} {from_here(folder)}"
    return commands[0] if len(commands) == 1 else search
