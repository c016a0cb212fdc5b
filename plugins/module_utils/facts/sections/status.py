"""The type of the quick evidence of a host."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field

from ...backup.shapes import Untaken
from ...releases.history import HistoryAnswer
from ...services.out_of_service import Absence
from ...stack.broker_figures import BrokerAnswer
from .host import HostMemory, NewPython, OfferedBroker, RunMark
from .rabbitmq import Dropped
from .redis import RedisAnswer
from .services import Attempt, FlowerAnswer, ServiceState
from .work import FlowRecord, QueueChanges, Tick, Work


@dataclass(frozen=True)
class Status:
    """What `status` and the watcher collect on a host: its services' states and the servers' figures. As the
    section `servers` of `doctor` it has only the fields up to `ticks`.
    """

    time: float = 0
    """When the servers were queried."""
    broker: BrokerAnswer | None = None
    backend: RedisAnswer | None = None
    """Like `broker` None on a host that does not ask it."""
    flower: Mapping[str, FlowerAnswer] = field(default_factory=dict)
    """By service."""
    attempts: Mapping[str, Attempt] = field(default_factory=dict)
    queue_history: QueueChanges = field(default_factory=QueueChanges)
    work: Mapping[str, Work] = field(default_factory=dict)
    """By application, if Redis has answered."""
    flow: Mapping[str, FlowRecord] = field(default_factory=dict)
    """By application."""
    in_use: Mapping[str, Mapping[str, str]] = field(default_factory=dict)
    """{host: {application: release}}."""
    maintenance: Mapping[str, Absence] = field(default_factory=dict)
    """By host."""
    backup: Untaken | None = None
    memory: HostMemory = field(default_factory=HostMemory)
    dropped: Sequence[Dropped] = ()
    offered_broker: OfferedBroker | None = None
    new_python: Mapping[str, NewPython | None] = field(default_factory=dict)
    """By application."""
    ticks: Mapping[str, Sequence[Tick]] = field(default_factory=dict)
    """By application."""
    host: str = ""
    services: Mapping[str, ServiceState] = field(default_factory=dict)
    versions: Mapping[str, Mapping[str, str]] = field(default_factory=dict)
    """{application: {package: version}}."""
    releases: Mapping[str, HistoryAnswer] = field(default_factory=dict)
    """{application: its deployments}, see `History.as_dict`."""
    run: RunMark = field(default_factory=RunMark)
    gone: Mapping[str, str] = field(default_factory=dict)
    """{host that is gone: what became of the connection to it}; only the watcher knows."""
    silent_for: int = 0
    """Seconds for which those hosts have left no note at least."""
