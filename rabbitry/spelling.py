"""Tells how the user has typed the program. Whichever Python has Invoke runs this file, from 3.9 on."""

from __future__ import annotations

import os
import shutil
from pathlib import Path

# The variable by which `./inv` learns that the user has typed another program.
VARIABLE = "RABBITRY_TYPED"


def of(program: str) -> str:
    """The words by which the user has started the file `program`; "" unless PATH finds it by its name."""
    name = Path(program).name
    if not (found := shutil.which(name)) or Path(found).resolve() != Path(program).resolve():
        return ""
    # uv sets this variable, and only its own programs have the environment on PATH.
    return f"uv run {name}" if "UV_RUN_RECURSION_DEPTH" in os.environ else name
