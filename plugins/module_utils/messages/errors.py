"""A fault with the command that helps, and the error from which all derive that report one."""

from __future__ import annotations

import shlex
import shutil
from collections.abc import Iterable, Mapping
from contextlib import suppress
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any, Literal

# The faults that some code treats differently from others.
Kind = Literal[
    "",
    "unreachable",
    "other_commit",
    "needs_deploy",
    "needs_plan",
    "no_export",
    "smoke_task_waits",
    "in_doubt",
    "no_way_back",
]


@dataclass(frozen=True)
class Fault:
    """A problem to report to the user: `message` names the thing, its value and its host, and `hint` is a
    shell command that helps.

    `log` are the last lines of the failed service or program, oldest first. Of several warnings with
    the same `subject`, such as those of each worker about one task, one is enough.
    Code decides by `kind`, `host` and `subject`, never by the text.
    """

    message: str
    hint: str = ""
    log: tuple[str, ...] = ()
    subject: str = ""
    kind: Kind = ""
    host: str = field(default="", compare=False)

    @staticmethod
    def from_dict(data: Mapping[str, Any]) -> Fault:
        """The fault in a module's result or an event, where any key may be missing."""
        texts = {key: str(data.get(key) or "") for key in ("message", "hint", "subject", "host")}
        return Fault(**texts, log=tuple(map(str, data.get("log") or ())), kind=data.get("kind", ""))

    def as_dict(self) -> dict[str, Any]:
        """The fault as a dictionary for module results and events: {message, hint}, and what else it has."""
        more = {"log": list(self.log), "subject": self.subject, "kind": self.kind, "host": self.host}
        return {"message": self.message, "hint": self.hint} | {key: more[key] for key in more if more[key]}


def not_reached(host: str, reason: str, hint: str = "", log: tuple[str, ...] = ()) -> Fault:
    """The fault for a host that cannot be reached."""
    message = f"host {host} cannot be reached: {reason}"
    return Fault(message, hint or f"ssh {host} true", log, kind="unreachable", host=host)


def editing(path: Path | str, key: str = "", line: int = 0) -> str:
    """The command that edits a file: at `line`, or where it has the YAML `key`."""
    with suppress(OSError):
        rows = Path(path).read_text("utf-8-sig", "replace").splitlines() if key else ()
        line = next((at for at, row in enumerate(rows, 1) if row.lstrip().startswith(f"{key}:")), line)
    return "$EDITOR " + shlex.join([f"+{line}", str(path)] if line else [str(path)])


def paging(path: Path | str) -> str:
    """The command that shows a file; a minimal system has no `less`."""
    return shlex.join(["less" if shutil.which("less") else "more", str(path)])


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


class Unexpected(HintedError):
    """An exception that no code expects. The message has its type and place, and `log` its traceback."""

    @staticmethod
    def of(error: BaseException) -> Unexpected:
        """Describe an exception without the values that it may quote, which may be secrets."""
        from .tracebacks import without_values

        kind, place, text, lines = without_values(error)
        return Unexpected(f"unexpected {kind} in {place}{f': {text}' if text else ''}", log=lines)


# The errors that a step of a deployment answers as its result, like a module.
REPORTED = (HintedError, OSError, KeyError, ValueError)


def as_hinted(error: Exception) -> HintedError:
    """Any error as one with a message, a hint and a log. An OSError says enough about the host by itself."""
    if isinstance(error, HintedError):
        return error
    return HintedError(str(error)) if isinstance(error, OSError) else Unexpected.of(error)
