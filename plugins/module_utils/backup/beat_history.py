"""Starts the program that reads or restores beat's last runs, with no more rights than beat has.

The application's account may own that Python and its packages, so root's rights go before it starts.
"""

from __future__ import annotations

import subprocess
from collections.abc import Sequence
from pathlib import Path

from ..host import programs
from ..messages.errors import HintedError
from ..releases.import_check import run_as

SECONDS = 120


def run(home: str, folder: str, user: str, history: str = "", through: Sequence[str] = ()) -> str:
    """Return the last runs in beat's `folder` as JSON, or leave those of `history` there for its next start.

    `home` is the application's directory and `user` beat's account. `through` is the command that runs
    another one in beat's container, which has its own account. Raises HintedError.
    """
    program = [f"{home}/venv/bin/python", "-B", f"{home}/lib/rabbitry_schedule.py"]
    words = [*program, "leave" if history else "read", folder]
    try:
        if through:
            done = programs.run([*through, *words], SECONDS, input=history)
        else:
            done = run_as(user, words, Path("/"), SECONDS, history)
    except (OSError, KeyError, subprocess.TimeoutExpired) as error:
        cause, lines = str(error), []
    else:
        if not done.returncode:
            return done.stdout
        lines = done.stderr.strip().splitlines()
        cause = lines[-1] if lines else f"status {done.returncode}"
    action = "written" if history else "read"
    raise HintedError(f"`{folder}` cannot be {action} as user `{user}`: {cause}", "./inv doctor", lines[-15:])
