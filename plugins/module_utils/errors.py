"""The error from which those derive that tell the user what helps."""

from __future__ import annotations

from collections.abc import Iterable
from typing import Any


class HintedError(Exception):
    """Something failed: one sentence, a command or setting that helps, and the last lines of the output.

    `result` has further keys for a module's result, such as all `faults`.
    """

    def __init__(self, message: str, hint: str = "", log: Iterable[str] = (), **result: Any) -> None:
        super().__init__(message)
        self.message = message
        self.hint = hint
        self.log = list(log)
        self.result = result
