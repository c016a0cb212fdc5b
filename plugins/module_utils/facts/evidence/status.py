"""Collects the quick evidence of a host, for `status` and the watcher: services, and figures of servers."""

from __future__ import annotations

import os
import re
import time
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field, replace
from pathlib import Path

from ... import from_json
from ...backup import listing
from ...checks.evidence import Evidence
from ...checks.flow import Flow
from ...checks.limits import SHORT
from ...host import ports, processes
from ...host.layout import HERE
from ...outcomes.summary import Reader
from ...records import current_run
from ...records.ledger import Entry
from ...releases.history import History, HistoryAnswer, Release
from ...services import out_of_service, supervisor
from ...services.readiness import hanging
from ...stack.broker_figures import BrokerAnswer
from ...stack.model import BROKER, WATCHER, Endpoint
from ...virtualenv import requirements
from ..sections.host import RunMark
from ..sections.services import Attempt, ServiceState
from ..sections.status import Status
from ..sections.work import FlowRecord, QueueChanges
from . import (
    attempts,
    dropped_messages,
    flow,
    flower,
    host_memory,
    queue_history,
    rabbitmq,
    redis,
    tasks,
    upgrades,
)
from .question import Question
from .rabbitmq_figures import TIMEOUT

BACKUP, BACKUP_SETTINGS = "stack-backup", Path(HERE.configuration) / "backup.json"
# Seconds before a second look at the queues, in which a worker has written what it has begun.
SECOND_LOOK = 2.5


PACKAGES = ("celery", "kombu", "redis", "flower")


def services(names: Sequence[str]) -> dict[str, ServiceState]:
    """The states of these services by their names."""
    states = from_json.read(dict[str, ServiceState], supervisor.states(names))
    recorded = supervisor.recorded(names)
    for name, entry in recorded.items():
        if states[name].running and (reason := hanging(supervisor.service_of_entry(entry))):
            states[name] = replace(states[name], state="unhealthy", reason=reason)
        elif not states[name].running:
            states[name] = replace(states[name], unit=supervisor.service_of_entry(entry).unit)
    listening = ports.ports_of({name: state.pid for name, state in states.items()})
    running = {name: process for name in names if (process := processes.find(states[name].pid))}
    links = {name: link for name in running if name in recorded and (link := _current(recorded[name]))}
    paths = processes.paths_of([running[name] for name in links])
    for name, link in links.items():
        directory = "".join(paths.get(running[name].pid, ())[:1])
        states[name] = replace(
            states[name], release=_release(directory), linked=_release(os.path.realpath(link))
        )
    return {
        name: replace(
            states[name],
            listens=listening[name]["listens"],
            from_=listening[name]["from"],
            frozen=name in running and running[name].state in ("T", "t"),
        )
        for name in names
    }


def _current(service: Entry) -> str:
    return next((path for path in service.get("watch", ()) if path.endswith("/current")), "")


def _release(directory: str) -> str:
    return found[1] if (found := re.search(r"/releases/([0-9a-f]{16})\b", directory)) else ""


@dataclass
class Memory:
    """What the watcher keeps between its polls. It repeats its `attempts` only a minute after `attempted`."""

    attempts: dict[str, Attempt] = field(default_factory=dict)
    attempted: float = 0.0
    queues: queue_history.QueueHistory = field(default_factory=queue_history.QueueHistory)
    readers: dict[str, Reader] = field(default_factory=dict)


def servers(
    question: Question, memory: Memory | None = None, states: Mapping[str, ServiceState] | None = None
) -> Status:
    """Query the broker, Redis and Flower for the figures that `status` and the watcher use; needs the
    passwords of `monitor` and `redis`.

    Only the watcher has a `memory`; others read what it counted. `states` saves asking the supervisor again.
    """
    broker, end, flows = _queues(question, is_watcher=memory is not None)
    if states is None:
        states = {} if question.docker or question.stack.found else services(question.services)
    running = releases_running(question, states)
    out = {} if question.docker else out_of_service.read(question.ledgers).hosts
    asks_for_all = question.reaches(question.stack.broker.service)
    speaks = broker is not None and broker.answered and asks_for_all
    if memory:
        queues = (broker.queues or ()) if broker and (speaks or end) else ()
        # A host that does not ask the broker may lack the password of `monitor`.
        asked = end or question.stack.endpoints.management
        api = question.management(asked, "monitor", TIMEOUT) if asked and queues else None
        history = memory.queues.collect(question, queues, api, time.time())
    else:
        history = queue_history.read(time.time()) if question.runs(WATCHER) else QueueChanges()
    kept = memory or Memory()
    if not 0 <= time.time() - kept.attempted < SHORT:
        sends = speaks and not (broker and broker.alarms)
        kept.attempts, kept.attempted = attempts.collect(question, states, sends=sends), time.time()
    found = Status(
        broker=broker,
        backend=redis.collect(question),
        flower=flower.collect(question),
        attempts=kept.attempts,
        queue_history=history,
        work=tasks.collect(question, memory.readers if memory else None) if asks_for_all else {},
        flow=flows,
        in_use={question.host: {} if question.host in out else {app: own[0] for app, own in running.items()}},
        maintenance=out,
        backup=listing.uncopied_backup(BACKUP_SETTINGS) if question.runs(BACKUP) else None,
        dropped=dropped_messages.collect(question),
        time=time.time(),
        ticks=redis.ticks(question) if speaks else {},
    )
    if question.docker or question.stack.found:
        return found
    # Only a stack that runs right on the host depends on its memory, and on an upgrade of its system.
    apps = [own.app for own in question.per_app() if own.services]
    return replace(
        found,
        memory=host_memory.collect(states),
        offered_broker=upgrades.offered_broker() if question.runs(BROKER) else None,
        new_python={app.name: upgrades.new_python(Path(app.home)) for app in apps},
    )


def _queues(
    question: Question, *, is_watcher: bool
) -> tuple[BrokerAnswer | None, Endpoint | None, dict[str, FlowRecord]]:
    """Ask the broker and the workers' records, and again if these leave a doubt; the watcher's next look is
    its second. Returns (the broker's answer, the management API that gave it, each application's flow).
    """
    is_last = is_watcher
    while True:
        broker, end = rabbitmq.collect(question)
        if not (broker and broker.answered and question.reaches(question.stack.broker.service)):
            return broker, end, {}
        flows = flow.collect(question, broker, everywhere=not is_watcher)
        seen = Evidence(question.host, time.time(), status=Status(broker=broker, flow=flows))
        if is_last or not any(Flow(own, seen).is_in_doubt for own in question.stack.per_app()):
            return broker, end, flows
        is_last = True
        time.sleep(SECOND_LOOK)


def releases_running(question: Question, states: Mapping[str, ServiceState]) -> dict[str, list[str]]:
    """{application: the releases that its processes on this host run, the linked one last}; {} in containers.

    Where no process tells, that is the linked release.
    """
    found = {}
    for own in () if question.docker else (one for one in question.per_app() if one.services):
        if linked := Release.linked(Path(own.app.home)).release:
            seen = {states[name].release for name in own.services if name in states} - {""}
            found[own.app.name] = sorted(seen or [linked], key=lambda release: (release == linked, release))
    return found


def take(question: Question) -> Status:
    """Collect everything that `status` shows of this host."""
    own = without_servers(question)
    found = servers(question, states=own.services)
    return replace(
        found, host=own.host, services=own.services, versions=own.versions, releases=own.releases, run=own.run
    )


def without_servers(question: Question) -> Status:
    """Collect this host's services and releases, for which no server is asked."""
    apps = question.stack.apps
    if question.stack.found:
        return Status(host=question.host)
    states = question.docker.services if question.docker else services(question.services)
    histories = releases({app.name: Path(app.home) for app in apps})
    for name, running in releases_running(question, states).items():
        histories[name]["running"] = running
    return Status(
        host=question.host,
        services=states,
        versions={app.name: versions(Path(app.home)) for app in apps},
        releases=histories,
        run=from_json.read(RunMark, {} if question.docker else current_run.last()),
    )


def versions(home: Path) -> dict[str, str]:
    """{package: version} of the PACKAGES in an application's environment."""
    found = requirements.installed(home / "venv")
    return {name: version for name, version in found.items() if name in PACKAGES}


def releases(homes: Mapping[str, Path]) -> dict[str, HistoryAnswer]:
    """The deployment history of each application on this host, by name; see `History.as_dict`."""
    return {name: History(home).as_dict() for name, home in homes.items() if (home / "current").is_symlink()}
