"""Errors for users: each has one sentence, log lines and a command that helps."""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import dataclass


def listed(names: Iterable[str]) -> str:
    """Names in a sentence: `a`, `b`; or the word none."""
    return ", ".join(f"`{name}`" for name in names) or "none"


@dataclass(frozen=True)
class Fault:
    """One fault: `message` names the thing, its value and its host, `hint` is a command for a shell."""

    message: str
    hint: str = ""
    detail: tuple[str, ...] = ()
    """The last log lines of the failed service or program, oldest first."""


class StackError(Exception):
    """Ends a command with an error message instead of a traceback; `exit_code` is the exit code of `inv`."""

    def __init__(
        self,
        message: str,
        hint: str = "",
        detail: Iterable[str] = (),
        *,
        more: Iterable[Fault] = (),
        exit_code: int = 1,
    ) -> None:
        super().__init__(message)
        self.message = message
        self.hint = hint
        self.detail = tuple(detail)
        self.more = tuple(more)
        self.exit_code = exit_code

    @classmethod
    def of(cls, faults: Iterable[Fault], exit_code: int = 1) -> StackError:
        """The error that reports all `faults`, of which there must be at least one."""
        first, *rest = faults
        return cls(first.message, first.hint, first.detail, more=rest, exit_code=exit_code)

    @property
    def faults(self) -> tuple[Fault, ...]:
        """All faults, the error's own message first."""
        return (Fault(self.message, self.hint, self.detail), *self.more)
