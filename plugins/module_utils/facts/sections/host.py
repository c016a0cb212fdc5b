"""The types of the evidence about a host itself: its memory, disks and packages, and changes since `up`."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field

from ...host.machine import Disk
from ...host.ports import Listener
from ...messages.hints import Note
from ...records.ledger_entry import Difference


@dataclass(frozen=True)
class RunMark:
    """A command that is changing a host or did not finish there, see `current_run.last`."""

    verb: str = ""
    user: str = ""
    machine: str = ""
    checkout: str = ""
    since: float = 0
    age: float = 0
    at_work: bool = False
    whole: bool = True


@dataclass(frozen=True)
class CallersShell:
    """The shell of the user who has typed the command on this host, if that shell does not find `tool`."""

    user: str
    shell: str
    tool: str
    lacking: str | None
    """The PATH of a new shell, which was started as `shell`; None if new shells find the tool."""


# In the line of a FailedTool, before the PATH of sudo.
NOT_FOUND = "sudo looks for programs only in"


@dataclass(frozen=True)
class FailedTool:
    """A `command` with the tool of a `service` that has failed with these `lines`."""

    service: str
    command: str
    lines: Sequence[str]
    expired: str
    """The account to which the tool switches, if that has expired."""
    path: str
    """The PATH that the tool gets from /etc/environment, if that lacks the system's programs."""


@dataclass(frozen=True)
class FactsSection:
    """What the checks read of the facts that preflight collects too. A stack in containers has only `drift`
    and `additions`.
    """

    listeners: Sequence[Listener] = ()
    drift: Sequence[Difference] = ()
    additions: Sequence[Note] = ()
    by_hand: Sequence[Note] = ()
    suspicions: Sequence[Note] = ()
    run: RunMark | None = None
    env: str | None = None
    """It is "" until the first `up` has ended."""
    vendor: bool = False
    caller: CallersShell | None = None
    """The command adds it, for the machine on which it runs."""
    failed_tools: Sequence[FailedTool] = ()
    """Only `doctor` adds it."""


@dataclass(frozen=True)
class Kill:
    """A SIGKILL for a process of a service; `is_sure` if it is known to have come from the kernel."""

    service: str
    time: float
    is_sure: bool


@dataclass(frozen=True)
class HostMemory:
    """A host's memory in bytes; `available` includes caches and free swap."""

    total: int = 0
    available: int = 0
    users: Mapping[str, int] = field(default_factory=dict)
    """By service or name of a process, the largest first; only while memory is short."""
    kills: int = 0
    """How many processes the kernel has killed since the boot."""
    are_kills_own: bool = False
    """False in a container that sees only the count of the whole machine."""
    was_short: bool = False
    """Whether memory is short, or processes have lately waited for it. A kill frees memory at once."""
    killed: Sequence[Kill] = ()


@dataclass(frozen=True)
class OfferedBroker:
    """The versions of the installed RabbitMQ and of another series; `is_held` if apt would not install it."""

    installed: str
    offered: str
    is_held: bool


@dataclass(frozen=True)
class NewPython:
    """The words that say why a virtualenv has lost its Python, and whether Rabbitry has built it."""

    mismatch: str
    is_ours: bool


@dataclass(frozen=True)
class Selinux:
    """Whether SELinux is enforcing, and the lines of the audit log about the stack's programs."""

    enforcing: bool = False
    denials: Sequence[str] = ()


@dataclass(frozen=True)
class HomebrewLeftovers:
    """What `sudo brew services` has left: property lists that start formulae as root, and root's files."""

    daemons: Sequence[str]
    root_owned: Sequence[str]


@dataclass(frozen=True)
class System:
    """The facts of the machine that can disturb services."""

    overcommit: str = ""
    """vm.overcommit_memory, or ""."""
    disks: Sequence[Disk] = ()
    selinux: Selinux = field(default_factory=Selinux)
    flower: Mapping[str, int] = field(default_factory=dict)
    """{application: HTTP status of its Flower's first page without a login, 0 for no answer}."""
    homebrew: HomebrewLeftovers | None = None
