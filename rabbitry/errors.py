"""Errors for users: each has one sentence, log lines and a command that helps."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from dataclasses import replace

from ansible_collections.rabbitry.stack.plugins.module_utils.messages.errors import Fault as Fault
from ansible_collections.rabbitry.stack.plugins.module_utils.messages.errors import HintedError
from ansible_collections.rabbitry.stack.plugins.module_utils.messages.errors import Kind as Kind
from ansible_collections.rabbitry.stack.plugins.module_utils.messages.errors import editing as editing
from ansible_collections.rabbitry.stack.plugins.module_utils.messages.errors import not_reached as not_reached
from ansible_collections.rabbitry.stack.plugins.module_utils.messages.errors import paging as paging

# The exit code of a command that Ctrl-C or another signal has ended.
INTERRUPTED = 130


def listed(names: Iterable[str]) -> str:
    """Join names for a message, each in backticks, with commas between them; "none" if there are none."""
    return ", ".join(f"`{name}`" for name in names) or "none"


class StackError(HintedError):
    """Ends a command with an error message instead of a traceback; `exit_code` is the exit code of `inv`."""

    ending: Sequence[str] = ()
    """The lines after all faults and hints, which say what runs now."""

    def __init__(
        self,
        message: str,
        hint: str = "",
        log: Iterable[str] = (),
        *,
        more: Iterable[Fault] = (),
        exit_code: int = 1,
    ) -> None:
        super().__init__(message, hint, log)
        self._first = Fault(message)
        self.more = tuple(more)
        self.exit_code = exit_code

    @classmethod
    def of(cls, faults: Iterable[Fault], exit_code: int = 1, ending: Sequence[str] = ()) -> StackError:
        """The error that reports all `faults`, of which there must be at least one."""
        first, *rest = faults
        error = cls(first.message, first.hint, first.log, more=rest, exit_code=exit_code)
        error._first, error.ending = first, ending
        return error

    def with_faults(self, faults: Iterable[Fault]) -> StackError:
        """This error with other `faults`: its exit code and its last lines stay."""
        return StackError.of(faults, self.exit_code, self.ending)

    @property
    def faults(self) -> tuple[Fault, ...]:
        """All faults, the error's own message first."""
        return (replace(self._first, message=self.message, hint=self.hint, log=tuple(self.log)), *self.more)


class Crash(StackError):
    """Reports an exception that no code expects, here or on a host; the hint shows its traceback."""


class NoStack(StackError):
    """Raised when the environment has not been set up for the command; the user may have meant another."""


class UnknownEnvironment(StackError):
    """Raised for the name of no environment; `meant` is the one with the nearest spelling, or ""."""

    meant = ""
