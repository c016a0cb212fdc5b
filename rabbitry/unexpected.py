"""What a command does with an exception that no code expects: it reports it, or takes the full way."""

from __future__ import annotations

import os
import tempfile
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from dataclasses import dataclass
from functools import cache

from ansible_collections.rabbitry.stack.plugins.module_utils.messages.errors import HintedError, Unexpected

from rabbitry import report
from rabbitry.errors import Crash, Fault, paging

# A command may try the same shortcut several times.
_told: set[str] = set()


def saved(error: Unexpected) -> Crash:
    """The error for the screen. Its hint names a temporary file with the traceback, which only this user can
    read; if that cannot be written, the traceback is on the screen.
    """
    with suppress(OSError):
        path = _file_with("\n".join([error.message, *error.log, ""]))
        return Crash(error.message, f"{paging(path)}   # the traceback, for a bug report")
    return Crash(error.message, "", error.log)


@cache
def _file_with(text: str) -> str:
    descriptor, name = tempfile.mkstemp(".log", "rabbitry-traceback-")
    with os.fdopen(descriptor, "w", encoding="utf-8", errors="replace") as stream:
        stream.write(text)
    return name


@dataclass
class Shortcut:
    """The state of a shortcut. Once it `has_changed` something, the full way cannot replace it any more."""

    has_changed: bool = False


@contextmanager
def shortcut() -> Iterator[Shortcut]:
    """A block that only saves time. An unexpected exception, here or on a host, ends it with a warning, and
    the code after the block takes the full way. Errors that are meant for the user pass.
    """
    state = Shortcut()
    try:
        yield state
    except Exception as error:
        is_expected = isinstance(error, HintedError | BrokenPipeError) and not isinstance(error, Crash)
        if is_expected or state.has_changed:
            raise
        crash = error if isinstance(error, Crash) else saved(Unexpected.of(error))
        if crash.message not in _told:
            _told.add(crash.message)
            message = f"a shortcut has failed, so this command takes longer: {crash.message}"
            report.warnings([Fault(message, crash.hint, tuple(crash.log))])
