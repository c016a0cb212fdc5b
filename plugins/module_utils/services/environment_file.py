"""Writes environment files that systemd's EnvironmentFile= and a shell's `.` read with the same result."""

from __future__ import annotations

import re
import shlex
from collections.abc import Mapping
from pathlib import Path

from ..messages.masking import secrets_of

NAME = re.compile(r"[A-Za-z_][A-Za-z0-9_]*")

# The characters that both systemd and shells unescape within double quotes.
ESCAPED = re.compile(r'(["\\`$])')


def environment_file(variables: Mapping[str, object]) -> str:
    r"""Return `NAME="value"` lines in the order of `variables`.

    Every value is quoted: `a"b$c` becomes `"a\"b\$c"`; a newline is kept. Raises ValueError for a name
    that is invalid in a shell, and for a value with a NUL byte.
    """
    lines = []
    for name, value in variables.items():
        if not NAME.fullmatch(name):
            raise ValueError(f"`{name}` is not a valid name of a variable: letters, digits and _ only")
        if "\0" in str(value):
            raise ValueError(f"environment variable `{name}` holds a NUL byte")
        escaped = ESCAPED.sub(r"\\\1", str(value))
        lines.append(f'{name}="{escaped}"\n')
    return "".join(lines)


def variables_in(path: str) -> dict[str, str]:
    """The variables of an environment file; empty for a file that is missing or cannot be read."""
    try:
        # Read as bytes: reading as text would change \r\n in values.
        words = [word.partition("=") for word in shlex.split(Path(path).read_bytes().decode())]
    except (OSError, ValueError):
        return {}
    return {name: re.sub(r"\\([$`])", r"\1", value) for name, _, value in words}


def secrets_in(path: str) -> list[str]:
    """The secrets in an environment file: values of variables named like a secret, and passwords in URLs."""
    return secrets_of(variables_in(path))
