"""The types of what facts.py and project.py find out about an application."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any, TypedDict, cast


class UnknownTask(TypedDict):
    """A task that a schedule entry or a route names, but that the application does not define.

    `kind` says where: schedule, table (that of django-celery-beat) or route. `name` is the entry's there.
    """

    kind: str
    name: str
    task: str
    queue: str
    is_foreign: bool
    """Whether its name begins with none of the project's packages."""
    is_sent_by_name: bool
    """Whether the code sends it by `send_task` or `signature`."""


class ServersFault(TypedDict, total=False):
    """The key that an address has only if its server is at fault, and not the application's settings."""

    remedy: str


class TriedAddress(ServersFault):
    """The result of connecting to a database, cache, Redis or broker that the application uses. `name` is the
    setting or variable that has the address; the login is left out.
    """

    name: str
    kind: str
    """Redis, database, cache or broker."""
    place: str
    database: str
    is_of_stack: bool
    error: str
    """Why it cannot be used with its login, or ""."""
    is_fatal: bool
    """Whether the application cannot work for that reason."""


class BadEntry(TypedDict):
    """A faulty entry of `beat_schedule`. `kind` is `arguments` if its task refuses them, or `minute` if its
    crontab has none; `detail` is the error, or the crontab's hours. For a handler that is connected too
    late, `name` is the handler and `kind` its signal.
    """

    name: str
    task: str
    kind: str
    detail: str


class RefusedSetting(TypedDict):
    """A setting with which a worker or beat cannot start. `setting` is Celery's name for it, `name` the
    application's spelling, and `where` its file and line.
    """

    setting: str
    name: str
    where: str
    error: str


@dataclass(frozen=True, kw_only=True)
class Project:
    """What importing an application showed about its code: its tasks' routes, defects and countdowns."""

    routes: Mapping[str, str] = field(default_factory=dict)
    """{task of the project: its queue, "" where that depends on its arguments}."""
    sends_to: Mapping[str, str] = field(default_factory=dict)
    """{queue that its tasks are sent to: one of these tasks}."""
    not_imported: Sequence[str] = ()
    """Modules that define tasks, and that a worker does not import."""
    unknown: Sequence[UnknownTask] = ()
    defects: Mapping[str, str] = field(default_factory=dict)
    """{task whose body can never run: coroutine, generator, needs_bind or needs_self}."""
    is_eager: bool = False
    rate_limits: Mapping[str, str] = field(default_factory=dict)
    """{task: its `rate_limit`} of those that may begin once a second or less often."""
    countdown: float = 0
    """The longest countdown in the code, in seconds."""
    countdown_file: str = ""
    workers_hold_countdowns: bool = True
    """False where RabbitMQ holds them, which takes quorum queues and no direct exchange."""
    is_table_unused: bool = False
    """Whether django-celery-beat is among Django's applications, and not the scheduler."""
    addresses: Sequence[TriedAddress] = ()
    other_database: str = ""
    """The database that Django uses in place of that of DATABASE_URL."""
    pool_options: Mapping[str, Mapping[str, str]] = field(default_factory=dict)
    """{task, or "" for the settings: {option that only some pools honour: the name that sets it}}."""
    small_child_memory: int = 0
    """`worker_max_memory_per_child` in KiB, if the imported application is larger."""
    need_heartbeat: Sequence[str] = ()
    """The tasks with `acks_late`, if the application sets a `broker_heartbeat` itself."""
    bad_entries: Sequence[BadEntry] = ()
    replaced_variables: Mapping[str, str] = field(default_factory=dict)
    """{variable that the stack sets and the import replaces: the file that does}."""
    old_broker: str = ""
    """The project's address of its broker, if the workers have another one."""
    left_behind: int = 0
    """Its tasks that wait there. A release's report has 0, since it must be the same at each import."""

    @classmethod
    def of(cls, facts: Mapping[str, object]) -> Project:
        """Build a Project from its JSON; unknown keys, as a later Rabbitry may write, are ignored."""
        known = {key: value for key, value in facts.items() if key in cls.__annotations__}
        return cls(**cast(Any, known))


@dataclass(frozen=True)
class CelerySettings:
    """The settings of Celery that the checks read; None where the application has none."""

    accept_content: Sequence[str] | None = None
    task_serializer: str | None = None
    task_ignore_result: bool | None = None
    task_acks_late: bool | None = None
    worker_enable_remote_control: bool | None = None


@dataclass(frozen=True)
class UrlVariable:
    """A URL in the environment, without its password, and the password's characters that need encoding."""

    url: str
    unquoted: list[str]


@dataclass(frozen=True)
class OverdueTask:
    """A task that runs beyond its own time limit, in a pool that does not end it; times are seconds."""

    node: str
    task: str
    id: str
    running: float
    limit: float


@dataclass
class AppFacts:
    """An application's environment, settings, tasks and connections, as facts.py finds them. The fields from
    `main` on are empty if it cannot be imported.
    """

    fault: str = ""
    """Why no facts could be collected."""
    python: str = ""
    packages: Mapping[str, str] = field(default_factory=dict)
    shadows: Sequence[str] = ()
    """Files that hide a package."""
    variables: Mapping[str, UrlVariable] = field(default_factory=dict)
    results_chosen: bool = False
    """Whether its environment sets the result backend, see celery_app_results."""
    hostname: str = ""
    """As in the names of its nodes."""
    error: str = ""
    """Why it cannot be imported, or ""."""
    mixed: Sequence[str] = ()
    """Sentences about old setting names among new ones."""
    unread: str = ""
    """Why a part of the facts of an imported application is missing, or ""."""
    main: str = ""
    broker: str = ""
    backend: str | None = None
    """Like `broker` a URL without a password, "" for none."""
    conf: CelerySettings = field(default_factory=CelerySettings)
    ignored: Sequence[str] = ()
    """Sentences about settings without effect."""
    tasks: Sequence[str] = ()
    schedule: Mapping[str, str] = field(default_factory=dict)
    """{entry: task}."""
    project: Project | None = None
    sends_to: Sequence[str] = ()
    broker_error: str = ""
    backend_error: str = ""
    """Like `broker_error` why it cannot connect, or ""."""
    nodes: Mapping[str, Sequence[str]] | None = None
    """{worker that answers: its queues}; None without a connection to the broker."""
    idle_with_countdowns: Mapping[str, int] = field(default_factory=dict)
    """{worker that runs nothing: tasks that it holds for later}."""
    overdue: Sequence[OverdueTask] = ()


@dataclass
class PrintedFacts(AppFacts):
    """What facts.py prints: also the settings of which the collector makes `ignored` and `mixed`."""

    ignored_settings: Sequence[dict[str, str]] = ()
    old_settings: Sequence[dict[str, str]] = ()
