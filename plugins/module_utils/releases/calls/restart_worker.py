"""Restarts one worker of this host in the same way as a deployment does, for `restart` and `maintenance`."""

from __future__ import annotations

import socket
from pathlib import Path
from typing import TypedDict

from ...errors import Fault, HintedError
from ...services import supervisor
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
    if not (entry := supervisor.recorded([name]).get(name)):
        raise HintedError(f"service `{name}` is not known on {socket.gethostname()}", "./inv up")
    service = supervisor.service_of_entry(entry)
    home = Path(service.working_dir).parent
    remote = Remote(Application(option_value(service, "-A"), service.user, service.environment_file), home)
    handover = Handover(supervisor.control(), remote, gives_back=True)
    rolling = Rolling(handover, service.ready.timeout)
    with alone_in(home):
        failed = rolling.confirm(service) if only_wait else rolling.restart(service)
    # After an exception the process goes on, so that no worker is left without its queues.
    remote.end()
    notes = rolling.notes + [worker.fault() for worker in handover.killed]
    return {"fault": failed.fault if failed else None, "notes": notes}
