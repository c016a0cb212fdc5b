"""A fault with the command that helps, and the error from which all derive that report one."""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import dataclass
from typing import Any


@dataclass(frozen=True)
class Fault:
    """A problem to report to the user: `message` names the thing, its value and its host, and `hint` is a
    shell command that helps.

    `log` are the last lines of the failed service or program, oldest first. Of several warnings with
    the same `subject`, such as those of each worker about one task, one is enough.
    """

    message: str
    hint: str = ""
    log: tuple[str, ...] = ()
    subject: str = ""

    def as_dict(self) -> dict[str, Any]:
        """The fault as a dictionary for module results and events: {message, hint}, and `log` if it
        has one.
        """
        return {"message": self.message, "hint": self.hint} | ({"log": list(self.log)} if self.log else {})


class HintedError(Exception):
    """An error for the user: one sentence, a command or setting that helps, and the last lines of output.

    `result` has further keys for a module's result, such as all `faults`.
    """

    def __init__(self, message: str, hint: str = "", log: Iterable[str] = (), **result: Any) -> None:
        super().__init__(message)
        self.message = message
        self.hint = hint
        self.log = list(log)
        self.result = result

    @property
    def faults(self) -> tuple[Fault, ...]:
        """All faults, the error's own message first."""
        return (Fault(self.message, self.hint, tuple(self.log)),)


# The errors that end a module with a message instead of a traceback.
REPORTED = (HintedError, OSError, KeyError, ValueError)


def as_hinted(error: Exception) -> HintedError:
    """One of the REPORTED errors, as one with a message, a hint and a log."""
    return error if isinstance(error, HintedError) else HintedError(str(error))
