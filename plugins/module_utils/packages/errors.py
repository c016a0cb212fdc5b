"""Errors of package managers: the cause from their output, and a hint."""

from __future__ import annotations

import os
import re
import subprocess
from collections.abc import Callable, Iterable, Mapping, Sequence
from pathlib import Path

from ..host import programs
from ..messages.errors import HintedError
from ..messages.masking import without_logins

Hints = Iterable[tuple[re.Pattern[str], str]]


class PackageError(HintedError):
    """A package transaction failed; `log` holds its last lines, `hint` a command that can be pasted."""


def tail(text: str, lines: int = 30) -> list[str]:
    """The last non-empty lines of a log."""
    return [line.rstrip() for line in text.splitlines() if line.strip()][-lines:]


def quoted(names: Iterable[str]) -> str:
    """Names in backquotes, for a message."""
    return ", ".join(f"`{name}`" for name in names)


# The messages of apt-get, dnf and brew for an unknown package.
UNKNOWN = re.compile(
    r"(?:Unable to locate package|No match for argument:|No available formula with the name) \"?([^\s\"]+)"
    r"|Unable to find a match: (.+)"
)


def packages_to_blame(names: Iterable[str], said: str) -> str:
    """The quoted package names for the message of a failed installation: those that the output `said` reports
    as unknown, or else all of `names`.
    """
    unknown = [name for found in UNKNOWN.findall(said) for name in " ".join(found).split()]
    return quoted(dict.fromkeys(unknown) or names)


def failure(message: str, said: str, cause: Callable[[str], str], hints: Hints) -> PackageError:
    """Build, but do not raise, the error for a failed command: `message`, the reason that the function
    `cause` finds in the output `said`, and the first of the `hints` whose pattern matches that output.

    `cause` returns the reason in an error line, "" for any other line.
    """
    errors = [words for line in said.splitlines() if (words := cause(line))] or tail(said, 1)
    hint = next((found.expand(text) for pattern, text in hints if (found := pattern.search(said))), "")
    return PackageError(f"{message}: {errors[0]}" if errors else message, hint, tail(said))


def run(command: Sequence[str], environment: Mapping[str, str], log: Path) -> tuple[bool, str]:
    """Run a command; returns (whether it succeeded, its output), and appends the output to `log`."""
    # After a power cut, only the log says which packages are Rabbitry's.
    with os.fdopen(os.open(log, os.O_WRONLY | os.O_CREAT | os.O_APPEND | os.O_DSYNC, 0o600), "ab") as stream:
        start = stream.tell()
        done = programs.run(command, stdout=stream, stderr=subprocess.STDOUT, env=environment)
    with log.open("rb") as stream:
        stream.seek(start)
        return done.returncode == 0, without_logins(stream.read().decode(errors="replace"))
