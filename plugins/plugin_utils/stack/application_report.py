"""What the trial import has found in an application; module_utils/in_application/report.py writes it."""

from __future__ import annotations

import math
from collections.abc import Mapping, Sequence
from dataclasses import asdict, dataclass, field, fields
from typing import Any, TypedDict

from ...module_utils.stack.model_settings import PLAIN, TRANSPORT_OPTIONS, Client
from .celery_settings import GRACE

LIMITS = ("time_limit", "soft_time_limit")
# Values of `result_backend` with which no chord can end.
WITHOUT_CHORDS = (None, "", "disabled", "disabled://", "rpc", "rpc://")


class SavedQueue(TypedDict, total=False):
    """An application's queue as it is saved in JSON. `named_before` marks a queue that an earlier Rabbitry
    version declared without importing the application.
    """

    task: str
    arguments: Mapping[str, object]
    durable: bool
    auto_delete: bool
    bindings: Sequence[Mapping[str, str]]
    keys: Sequence[str]
    of_one_worker: bool
    named_before: bool


class AddedSetting(TypedDict):
    """A Celery setting that the stack gave an application which left it unset: `celery` is Celery's default,
    and `ours` the stack's value.
    """

    celery: object
    ours: object


class Wire(TypedDict, total=False):
    """How an application's task messages are encoded, and the prefix of its result keys in Redis."""

    content_type: str
    content_encoding: str
    result_prefix: str


class ScheduleEntry(TypedDict):
    """An entry of `beat_schedule`; `options` are Celery's."""

    task: str
    schedule: object
    options: Mapping[str, object]


@dataclass(frozen=True)
class Binding:
    """How a queue gets tasks: the name and the type of an exchange, and a routing key."""

    exchange: str
    type: str
    key: str


@dataclass(frozen=True, kw_only=True)
class Queue:
    """A queue as the application declares it."""

    task: str = ""
    """The first task that is sent to it; "" for a queue that is only declared."""
    arguments: Mapping[str, Any] = field(default_factory=dict)
    durable: bool = True
    auto_delete: bool = False
    bindings: Sequence[Binding] = ()
    keys: Sequence[str] = ()
    """Its routing keys other than its name."""
    of_one_worker: bool = False
    """Whether each worker declares one for itself, as for a broadcast."""

    @classmethod
    def of(cls, data: SavedQueue) -> Queue:
        bindings = tuple(Binding(**binding) for binding in data.get("bindings", ()))
        return cls(**{**_known(cls, data), "bindings": bindings})

    @property
    def type(self) -> str:
        return str(self.arguments.get("x-queue-type", "classic"))


@dataclass(frozen=True)
class Limit:
    """One of an application's time limits: its seconds, the option or setting that gives it, and its task (""
    if it applies to all tasks).
    """

    seconds: int
    option: str
    task: str = ""

    @property
    def longest_run(self) -> int:
        """The most seconds that a task can run under this limit; after a soft limit it may go on for GRACE
        more.
        """
        return self.seconds + (GRACE if "soft" in self.option else 0)


@dataclass(frozen=True, kw_only=True)
class Report:
    """What the trial import found in one Celery application object: its settings, tasks, queues and schedule.
    An empty `Report()` stands for an application that was not imported yet.

    Values are JSON: a URL is only its scheme (`rpc://`), a class is `module:name`, a duration is seconds, and
    a password is stars.
    """

    celery: str = ""
    """Celery's version."""
    name: str = ""
    settings: Mapping[str, Any] = field(default_factory=dict)
    """The effective settings by their lower-case names, with scheduler, serializers and transport options."""
    own: Sequence[str] = ()
    """Those that the application sets itself: neither Celery's defaults nor the stack's values."""
    added: Mapping[str, AddedSetting] = field(default_factory=dict)
    """Those that the stack's loader has given it."""
    imports_stack_settings: bool = False
    wire: Wire = field(default_factory=Wire)
    tasks: Mapping[str, Mapping[str, Any]] = field(default_factory=dict)
    """{task of the project: the options in which it differs from the settings}."""
    routes: Mapping[str, str] = field(default_factory=dict)
    """{task: its queue}, as far as that does not depend on its arguments."""
    queues: Mapping[str, Queue] = field(default_factory=dict)
    """Those that it declares or sends tasks to, the default queue first."""
    schedule: Mapping[str, ScheduleEntry] = field(default_factory=dict)
    others: Mapping[str, Report] = field(default_factory=dict)
    """The project's further Celery objects, which no worker runs, by `module:attribute`."""

    @classmethod
    def of(cls, data: Mapping[str, Any]) -> Report:
        """Build a Report from its JSON form, ignoring unknown keys."""
        queues = {name: Queue.of(queue) for name, queue in data.get("queues", {}).items()}
        others = {place: cls.of(other) for place, other in data.get("others", {}).items()}
        return cls(**{**_known(cls, data), "queues": queues, "others": others})

    def says(self, setting: str) -> Any:
        """The value that the application itself gives to a setting; None if it gives none."""
        return self.settings[setting] if setting in self.own else None

    @property
    def limits(self) -> list[Limit]:
        """The time limits that the application sets itself, in its settings, its tasks and its schedule."""
        found = [(self.says(f"task_{option}"), f"task_{option}", "") for option in LIMITS]
        with_options = [
            *self.tasks.items(),
            *((entry["task"], entry["options"]) for entry in self.schedule.values()),
        ]
        found += [(options.get(option), option, task) for task, options in with_options for option in LIMITS]
        return [
            Limit(math.ceil(seconds), option, task)
            for seconds, option, task in found
            if isinstance(seconds, int | float) and seconds > 0
        ]

    @property
    def longest_task(self) -> int:
        """The most seconds that the application's own time limits let a task run; 0 if it has none."""
        return max((limit.longest_run for limit in self.limits), default=0)


def client_of(report: Report) -> dict[str, object]:
    """Return for stack.json what a client must know to send tasks to the application, such as its serializer
    and transport options.
    """
    settings, transport = report.settings, report.settings.get("broker_transport_options") or {}
    accepted = settings.get("accept_content") or ["json"]
    client = Client(
        serializer=str(settings.get("task_serializer", "json")),
        accepts_json="json" in accepted or PLAIN.content_type in (*accepted, report.wire.get("content_type")),
        control_exchange=str(settings.get("control_exchange", "celery")),
        has_chords=settings.get("result_backend", True) not in WITHOUT_CHORDS,
        **report.wire,
        **{name: transport[name] for name in TRANSPORT_OPTIONS if transport.get(name)},
    )
    return {**asdict(client), "priority_steps": list(client.priority_steps)}


def _known(kind: type, data: Mapping[str, Any]) -> dict[str, Any]:
    return {declared.name: data[declared.name] for declared in fields(kind) if declared.name in data}
