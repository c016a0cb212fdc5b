"""The types of the evidence about services: their states and processes, and what came of using them."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field


@dataclass(frozen=True)
class ServiceState:
    """The state of a service, with the fields of `State` in services/control.py; `state` is `unhealthy` if it
    hangs.
    """

    running: bool = False
    state: str = ""
    enabled: bool = False
    pid: int = 0
    since: float = 0
    restarts: int = 0
    reason: str = ""
    unit: str = ""
    """The package's unit of a service that does not run; its name may differ from the service's."""
    listens: Sequence[int] = ()
    from_: Sequence[int] = ()
    """The local ports of its connections."""
    frozen: bool = False
    """Whether a signal has stopped its process; only on hosts."""
    release: str = ""
    """The release that its process runs in; "" if that is not known."""
    linked: str = ""
    """The release that it would be started in now; "" for a service without releases."""
    container: str | None = None
    """Only in containers, as `environment_file` is; "" if it does not run."""
    environment_file: str | None = None


@dataclass(frozen=True)
class Pulse:
    """The states of a host's services, by their names."""

    services: Mapping[str, ServiceState] = field(default_factory=dict)


@dataclass(frozen=True)
class Process:
    """A process of one of the stack's programs, whoever started it."""

    pid: int
    user: str = ""
    name: str = ""
    command: str = ""
    service: str = ""
    """Its name in our supervisord, in launchd or in Docker."""
    unit: str = ""
    """Its name in systemd."""
    state: str = ""
    """The kernel's letter; T is stopped."""
    files: int = 0
    """Its limit of open files, 0 if unknown."""


@dataclass(frozen=True)
class FlowerAnswer:
    """Whether Flower's health check succeeds, or why it gave no answer."""

    healthy: bool | None = None
    fault: str = ""


@dataclass(frozen=True)
class Attempt:
    """What came of sending a message or requesting a page; `fault` is "" after a success."""

    fault: str = ""
    is_sure: bool = True
    """Whether the application's users meet that fault too."""
    command: str = ""
    """What mends the fault or shows its cause, if the answer tells."""


@dataclass(frozen=True)
class ServedCertificate:
    """A server's certificate as clients see it; times are seconds since 1970, or 0."""

    host: str = ""
    port: int = 0
    begins: float = 0
    ends: float = 0
    code: int = 0
    """OpenSSL's error, 0 for none, -1 without an answer with TLS."""
    error: str = ""
    names: Sequence[str] = ()
    """Those of a certificate that is for others."""


@dataclass(frozen=True)
class Certificates:
    """A host's TLS certificates: `served` has those that servers show, by endpoint, and `files` the error for
    each certificate file that does not match its key.
    """

    served: Mapping[str, ServedCertificate] = field(default_factory=dict)
    files: Mapping[str, str] = field(default_factory=dict)


@dataclass(frozen=True)
class DailyBackup:
    """The state of a host's daily backups: when the newest was made (0: never), when the next is due, and why
    the newest cannot be restored ("" if it can).
    """

    newest: float
    due: float
    fault: str
