"""The result of a probe: a promise that the stack keeps, or the cause why it does not."""

from __future__ import annotations

from dataclasses import asdict, dataclass
from typing import Any

# The first words of the reason when a promise is skipped because somebody else runs the server.
LEFT_OUT = "left out"


class Broken(Exception):
    """A broken promise: the cause in one sentence, the service that causes it and a command that helps."""

    def __init__(self, cause: str, *, service: str = "", hint: str = "") -> None:
        super().__init__(cause)
        self.cause = cause
        self.service = service
        self.hint = hint or (f"./inv logs {service}" if service else "")


class Alarm(Broken):
    """RabbitMQ has raised an alarm and blocks every publisher, so other probes that publish are not tried."""


class Unreachable(Broken):
    """No server answers at `address` (host:port), so other probes that need it are not tried."""

    def __init__(self, cause: str, *, address: str, service: str = "", hint: str = "") -> None:
        super().__init__(cause, service=service, hint=hint)
        self.address = address


@dataclass(frozen=True, kw_only=True)
class Promise:
    """One line in the output of `smoke`, or of the proof in `up`.

    `seconds` is the duration of the probe. `tried` is false when the probe was left out because of an earlier
    fault; such a promise is not `kept`.
    """

    name: str
    kept: bool
    seconds: float
    tried: bool = True
    cause: str = ""
    service: str = ""
    hint: str = ""
    details: str = ""
    remark: str = ""
    """A note on a promise that was kept, such as that the workers are slow."""
    title: str = ""
    """The sentence that is printed; `name` is for `--json` and never changes."""

    def as_dict(self) -> dict[str, Any]:
        """The promise for `--json`, with rounded seconds and without title and traceback."""
        document = asdict(self)
        del document["details"], document["title"]
        return document | {"seconds": round(self.seconds, 3)}
