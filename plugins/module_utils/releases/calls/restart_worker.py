"""Restarts or stops a worker of this host after its tasks, for `restart` and `maintenance`."""

from __future__ import annotations

import socket
from pathlib import Path
from typing import TypedDict

from ...messages.errors import Fault, HintedError
from ...services import supervisor
from ...services.description import Service
from ..handover import Handover
from ..rolling import Rolling, alone_in
from ..worker_check import Application, Remote, option_value


class Restarted(TypedDict):
    """Why a restarted worker does not work, or None; and warnings, such as for a task that was killed."""

    fault: Fault | None
    notes: list[dict[str, str]]


def restart_worker(name: str, only_wait: bool = False) -> Restarted:
    """Replace the process of the worker service `name`, and wait until the new one takes tasks or has failed.

    With `only_wait` the new process has been started already.
    """
    service, handover = _handover(name)
    rolling, remote = Rolling(handover, service.ready.timeout), handover.remote
    with alone_in(remote.home):
        failed = rolling.confirm(service) if only_wait else rolling.restart(service)
    # After an exception the process goes on, so that no worker is left without its queues.
    remote.end()
    notes = rolling.notes + [worker.fault() for worker in handover.killed]
    return {"fault": failed.fault if failed else None, "notes": notes}


def finish_tasks(name: str, stops: bool) -> list[dict[str, str]]:
    """Do `Drain.finish_tasks` for the worker service `name`, if it runs."""
    service, handover = _handover(name)
    if not (state := handover.state(service)).running:
        return []
    drain = handover.drain_of(service, state.pid)
    return drain.finish_tasks(stops=stops, stopped=lambda: handover.control.stop([service]))


def _handover(name: str) -> tuple[Service, Handover]:
    if not (entry := supervisor.recorded([name]).get(name)):
        raise HintedError(f"service `{name}` is not known on {socket.gethostname()}", "./inv up")
    service = supervisor.service_of_entry(entry)
    application = Application(option_value(service, "-A"), service.user, service.environment_file)
    remote = Remote(application, Path(service.working_dir).parent)
    return service, Handover(supervisor.control(), remote, gives_back=True)
