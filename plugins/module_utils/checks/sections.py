"""The types of the evidence: what the collectors in module_utils/facts/evidence return, and the checks read.

Keys may be absent: at the quick depth, after a fault, and in files of earlier releases. Readers fill them in
from the constants NO_…, as in `(NO_STATUS | status)["idle"]`, and use neither `get` nor `in`, with which mypy
accepts a misspelt key.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import TypedDict, cast

from ..backup.shapes import Untaken
from ..facts.failure.facts import Access
from ..host.machine import Disk
from ..in_application.fact_types import AppFacts, CelerySettings
from ..outcomes.stranded import Stranded as Stranded
from ..outcomes.workers import Backlog
from ..releases.history import HistoryAnswer
from .facts_section import FactsSection, RunMark
from .server_sections import BrokerAnswer, Dropped, RedisAnswer

# The local ports of a service's connections; the key is a keyword of Python.
_Connections = TypedDict("_Connections", {"from": list[int]}, total=False)


class ServiceState(_Connections, total=False):
    """The state of a service, with the fields of `State` in services/control.py; `state` is `unhealthy` if it
    hangs.
    """

    running: bool
    state: str
    enabled: bool
    pid: int
    since: float
    restarts: int
    reason: str
    unit: str
    """The package's unit of a service that does not run; its name may differ from the service's."""
    listens: list[int]
    frozen: bool
    """Whether a signal has stopped its process; only on hosts."""
    release: str
    """The release that its process runs in; "" if that is not known."""
    linked: str
    """The release that it would be started in now; "" for a service without releases."""
    container: str | None
    """Only in containers, as `environment_file` is; "" if it does not run."""
    environment_file: str


class Pulse(TypedDict):
    """The states of a host's services, by their names."""

    services: dict[str, ServiceState]


class Process(TypedDict):
    """A process of one of the stack's programs, whoever started it."""

    pid: int
    user: str
    name: str
    command: str
    service: str
    """Its name in our supervisord, in launchd or in Docker."""
    unit: str
    """Its name in systemd."""
    state: str
    """The kernel's letter; T is stopped."""
    directory: str
    files: int
    """Its limit of open files, 0 if unknown."""


class FlowerAnswer(TypedDict, total=False):
    """Whether Flower's health check succeeds, or why it gave no answer."""

    healthy: bool
    fault: str


class Tick(TypedDict):
    """One heartbeat task that beat sent: its Unix time, and its sender as pid@host."""

    time: float
    origin: str


class QueueChanges(TypedDict, total=False):
    """How long tasks have waited and how many dead letters are new, as lower bounds from the watcher."""

    waits: dict[str, dict[str, float]]
    """{vhost: {queue: seconds of its oldest task}}."""
    new_dead_letters: dict[str, int]
    """By vhost."""
    idle: dict[str, dict[str, float]]
    """{vhost: {queue: seconds in which its workers hold tasks and have ended none}}."""


class Attempt(TypedDict, total=False):
    """What came of sending a message or requesting a page; `fault` is "" after a success."""

    fault: str
    is_sure: bool
    """Whether the application's users meet that fault too."""
    command: str
    """What mends the fault or shows its cause, if the answer tells."""


class WorkRecord(TypedDict, total=False):
    """The task statistics and the schedule that an application's workers and beat have recorded, as JSON."""

    tasks: Sequence[object]
    schedule: object
    entries: Sequence[object]
    totals: Sequence[object]
    unfinished: object
    kept: int
    """How many tasks have failed during a deployment, and were not sent again."""


class RunningTask(TypedDict):
    task: str
    seconds: float


class WorkerLoad(TypedDict):
    """What a worker has last said of itself; `running` begins with the oldest task."""

    name: str
    queues: list[str]
    processes: int
    reserved: int
    """Tasks that are due, and wait inside the worker."""
    running: list[RunningTask]
    is_silent: bool
    """Whether it has missed its heartbeats."""
    age: float
    quiet: float
    """Seconds since it has last begun or ended a task, or else since its start."""


class Stray(TypedDict):
    """A queue with tasks and without a consumer, in a `place` where the application has no workers."""

    place: str
    queue: str
    waiting: int


class FlowRecord(TypedDict, total=False):
    """What shows, beside the broker's figures, whether an application's work flows."""

    workers: list[WorkerLoad]
    backlogs: dict[str, Backlog]
    """By worker; one of Rabbitry 1.3.0 has none."""
    oldest: dict[str, float]
    """{queue in Redis: the age of its oldest task}, if the senders have said when they sent."""
    readers: int | None
    """How many workers wait for tasks, if Redis is the broker and tells."""
    strays: list[Stray]
    stranded: list[Stranded]
    is_starting: bool
    """Whether `dev` is starting the workers, as after a save."""
    unseen: dict[str, str]
    """{what could not be looked at: why}."""


class Kill(TypedDict):
    """A SIGKILL for a process of a service; `is_sure` if it is known to have come from the kernel."""

    service: str
    time: float
    is_sure: bool


class HostMemory(TypedDict, total=False):
    """A host's memory in bytes; `available` includes caches and free swap."""

    total: int
    available: int
    users: dict[str, int]
    """By service or name of a process, the largest first; only while memory is short."""
    kills: int
    """How many processes the kernel has killed since the boot."""
    are_kills_own: bool
    """False in a container that sees only the count of the whole machine."""
    was_short: bool
    """Whether memory is short, or processes have lately waited for it. A kill frees memory at once."""
    killed: list[Kill]


class OfferedBroker(TypedDict):
    """The versions of the installed RabbitMQ and of another series; `is_held` if apt would not install it."""

    installed: str
    offered: str
    is_held: bool


class NewPython(TypedDict):
    """The words that say why a virtualenv has lost its Python, and whether Rabbitry has built it."""

    mismatch: str
    is_ours: bool


class Status(TypedDict, total=False):
    """What `status` and the watcher collect on a host: its services' states and the servers' figures. As the
    section `servers` of `doctor` it has only the keys up to `ticks`.
    """

    time: float
    broker: BrokerAnswer | None
    backend: RedisAnswer | None
    """Like `broker` None on a host that does not ask it."""
    flower: dict[str, FlowerAnswer]
    """By service."""
    idle: dict[str, dict[str, float]]
    """That of `queue_history`."""
    attempts: dict[str, Attempt]
    queue_history: QueueChanges
    work: dict[str, WorkRecord]
    """By application."""
    flow: dict[str, FlowRecord]
    """By application."""
    in_use: dict[str, dict[str, str]]
    """{host: {application: release}}."""
    maintenance: Mapping[str, Mapping[str, object]]
    """{host: the fields of its `Absence`}."""
    backup: Untaken | None
    memory: HostMemory
    dropped: list[Dropped]
    offered_broker: OfferedBroker | None
    new_python: dict[str, NewPython | None]
    """By application."""
    ticks: dict[str, list[Tick]]
    """By application."""
    host: str
    services: dict[str, ServiceState]
    versions: dict[str, dict[str, str]]
    """{application: {package: version}}."""
    releases: Mapping[str, HistoryAnswer]
    """{application: its deployments}, see `History.as_dict`."""
    run: RunMark
    gone: dict[str, str]
    """{host that is gone: what became of the connection to it}; only the watcher knows."""
    silent_for: int
    """Seconds for which those hosts have left no note at least."""


class Selinux(TypedDict):
    """Whether SELinux is enforcing, and the lines of the audit log about the stack's programs."""

    enforcing: bool
    denials: list[str]


class HomebrewLeftovers(TypedDict):
    """What `sudo brew services` has left: property lists that start formulae as root, and root's files."""

    daemons: list[str]
    root_owned: list[str]


class System(TypedDict, total=False):
    """The facts of the machine that can disturb services."""

    clock: float
    overcommit: str
    """vm.overcommit_memory, or ""."""
    disks: list[Disk]
    selinux: Selinux
    flower: dict[str, int]
    """{application: HTTP status of its Flower's first page without a login, 0 for no answer}."""
    homebrew: HomebrewLeftovers | None


class ServedCertificate(TypedDict, total=False):
    """A server's certificate as clients see it; times are seconds since 1970, or 0."""

    host: str
    port: int
    begins: float
    ends: float
    code: int
    """OpenSSL's error, 0 for none, -1 without an answer with TLS."""
    error: str
    names: list[str]
    """Those of a certificate that is for others."""


class Certificates(TypedDict, total=False):
    """A host's TLS certificates: `served` has those that servers show, by endpoint, and `files` the error for
    each certificate file that does not match its key.
    """

    served: dict[str, ServedCertificate]
    files: dict[str, str]


class DailyBackup(TypedDict):
    """The state of a host's daily backups: when the newest was made (0: never), when the next is due, and why
    the newest cannot be restored ("" if it can).
    """

    newest: float
    due: float
    fault: str


class Sections(TypedDict, total=False):
    """The evidence of a host, by section. A section is absent if it was not collected, and None if it does
    not apply to the host.
    """

    facts: FactsSection | None
    pulse: Pulse | None
    logs: dict[str, list[str]] | None
    """{service: the last lines of its log}."""
    access: dict[str, Access] | None
    """{failing service: what its account cannot do}."""
    processes: Sequence[Process] | None
    backup: DailyBackup | None
    servers: Status | None
    system: System | None
    rabbitmq: BrokerAnswer | None
    redis: RedisAnswer | None
    app: dict[str, AppFacts] | None
    """By application."""
    certificates: Certificates | None
    peers: dict[str, str] | None
    """{other host that gives this one no sign of life: what became of the connection to it}."""


class HostDocument(TypedDict):
    """All that `doctor` collects on a host, as JSON. `faults` has the error of each section that failed."""

    schema: int
    host: str
    time: float
    seconds: float
    sections: Sections
    faults: dict[str, str]


NO_SERVICE: ServiceState = {
    "running": False, "state": "", "enabled": False, "pid": 0, "since": 0, "restarts": 0, "reason": "",
    "listens": [], "from": [], "frozen": False, "container": None, "environment_file": "",
    "release": "", "linked": "", "unit": "",
}  # fmt: skip
NO_FLOWER: FlowerAnswer = {"healthy": True, "fault": ""}
NO_QUEUE_CHANGES: QueueChanges = {"waits": {}, "new_dead_letters": {}, "idle": {}}
NO_WORK: WorkRecord = {
    "tasks": [], "schedule": None, "entries": [], "totals": [], "unfinished": {}, "kept": 0,
}  # fmt: skip
NO_FLOW: FlowRecord = {
    "workers": [], "readers": None, "strays": [], "is_starting": False, "unseen": {},
    "backlogs": {}, "oldest": {}, "stranded": [],
}  # fmt: skip
NO_STATUS: Status = {
    "time": 0.0, "broker": None, "backend": None, "flower": {}, "idle": {}, "queue_history": {}, "work": {},
    "in_use": {}, "maintenance": {}, "backup": None, "ticks": {}, "host": "", "services": {}, "versions": {},
    "releases": {}, "run": {}, "gone": {}, "silent_for": 0, "flow": {}, "attempts": {}, "memory": {},
    "offered_broker": None, "new_python": {}, "dropped": [],
}  # fmt: skip
NO_MEMORY: HostMemory = {
    "total": 0, "available": 0, "users": {}, "kills": 0, "are_kills_own": False, "killed": [],
    "was_short": False,
}  # fmt: skip
NO_SYSTEM: System = {
    "clock": 0.0, "overcommit": "", "disks": [], "selinux": {"enforcing": False, "denials": []}, "flower": {},
    "homebrew": None,
}  # fmt: skip
NO_CERTIFICATE: ServedCertificate = {
    "host": "", "port": 0, "begins": 0, "ends": 0, "code": 0, "error": "", "names": [],
}  # fmt: skip
NO_CERTIFICATES: Certificates = {"served": {}, "files": {}}
NO_CELERY_SETTINGS = cast(CelerySettings, dict.fromkeys(CelerySettings.__annotations__))
NO_APP_FACTS: AppFacts = {
    "python": "", "packages": {}, "shadows": [], "variables": {}, "results_chosen": False, "hostname": "",
    "error": "", "main": "", "broker": "", "backend": None, "conf": NO_CELERY_SETTINGS,
    "tasks": [], "schedule": {}, "project": {}, "sends_to": [],
    "broker_error": "", "backend_error": "", "nodes": None, "idle_with_countdowns": {}, "ignored": [],
    "mixed": [], "fault": "", "unread": "", "overdue": [],
}  # fmt: skip
NO_SECTIONS: Sections = {
    "facts": None, "pulse": None, "logs": None, "processes": None, "backup": None, "servers": None,
    "system": None, "rabbitmq": None, "redis": None, "app": None, "certificates": None, "peers": None,
    "access": None,
}  # fmt: skip
