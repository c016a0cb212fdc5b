"""The result of a probe: a check that passed, or the cause of its failure."""

from __future__ import annotations

from dataclasses import asdict, dataclass
from typing import Any

# How the reason begins when a check is skipped because the server is managed or the workers are busy.
LEFT_OUT = "left out"
NOT_TRIED = "not tried: "
# Fields that have another name in `--json`.
JSON_KEYS = {"passed": "kept"}


class Broken(Exception):
    """A failed check: the cause in one sentence, the service that causes it and a command that helps."""

    def __init__(self, cause: str, *, service: str = "", hint: str = "") -> None:
        super().__init__(cause)
        self.cause = cause
        self.service = service
        self.own_hint = hint

    @property
    def hint(self) -> str:
        return self.own_hint or (f"./inv logs {self.service}" if self.service else "")


class NotTried(Broken):
    """A check that was left out, because something that it needs has failed."""

    def __init__(self, cause: str, *, service: str = "", hint: str = "") -> None:
        super().__init__(NOT_TRIED + cause, service=service, hint=hint)


class Alarm(Broken):
    """RabbitMQ has raised an alarm and blocks every publisher, so other probes that publish are not tried."""


class Unreachable(Broken):
    """No server answers at `address` (host:port), so other probes that need it are not tried."""

    def __init__(self, cause: str, *, address: str, service: str = "", hint: str = "") -> None:
        super().__init__(cause, service=service, hint=hint)
        self.address = address


@dataclass(frozen=True, kw_only=True)
class CheckResult:
    """The result of one check of `smoke`.

    `seconds` is the duration of the probe. `tried` is false when the probe was left out because of an earlier
    fault; such a check has not `passed`.
    """

    name: str
    passed: bool
    seconds: float
    tried: bool = True
    cause: str = ""
    service: str = ""
    hint: str = ""
    remark: str = ""
    """A note on a check that passed, such as that the workers are slow."""
    title: str = ""
    """The sentence that is printed; `name` is for `--json` and never changes."""
    group: str = ""
    """The heading below which it is printed."""

    def as_dict(self) -> dict[str, Any]:
        """The result for `--json`, with rounded seconds and without title and group."""
        document = {JSON_KEYS.get(key, key): value for key, value in asdict(self).items()}
        del document["title"], document["group"]
        return document | {"seconds": round(self.seconds, 3)}
