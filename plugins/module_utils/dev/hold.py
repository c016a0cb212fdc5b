"""Stops an application's services for as long as `dev` has its lock, in a process that outlives `dev`.

The kernel releases that lock however `dev` ends, so `dev` has nothing to clean up. The services stay enabled:
a reboot starts them too.
"""

from __future__ import annotations

import fcntl
import json
import os
import signal
import sys
from collections.abc import Callable, Mapping, Sequence
from contextlib import suppress
from dataclasses import asdict, dataclass
from functools import partial
from pathlib import Path
from typing import IO

from ..containers import docker_cli
from ..host import processes, programs
from ..messages.errors import HintedError
from ..services import readiness, resting, started_with, supervisor

# Seconds for `docker stop`, which heeds each container's own stop timeout.
DAY = 86400.0


@dataclass(frozen=True)
class Rest:
    """The services that `dev` keeps stopped while it runs, with the user and the pid of that `dev`. `lock` is
    the file that `dev` has locked, and `mark` the file that tells others of the stop (see resting.py).

    `containers` are {service: its container} of a stack in containers, and empty on hosts.
    """

    services: Sequence[str]
    ports: Sequence[int]
    containers: Mapping[str, str]
    lock: Path
    mark: Path
    user: str
    pid: int


def hold(rest: Rest) -> None:
    """Stop the services that `rest` lists, and return once they have stopped. A forked process starts them
    again when `dev` ends. Raises HintedError.

    That process leaves {"faults": [{message, hint, log}]} in the mark for those who have it open.
    """
    lock, mark = rest.lock.open("rb"), _open_mark_file(rest)
    reader, writer = os.pipe()
    if not os.fork():
        try:
            programs.detach()
            # As at the end of a login: the services come back then too.
            signal.signal(signal.SIGTERM, lambda number, frame: sys.exit())
            _serve(rest, lock, mark, writer)
        finally:
            os._exit(0)
    os.close(writer)
    with os.fdopen(reader, encoding="utf-8") as answer:
        for fault in json.loads(answer.read() or '[{"message": "the services could not be stopped"}]'):
            raise HintedError(**fault)


def _open_mark_file(rest: Rest) -> IO[str]:
    """Open, lock and write the file `rest.mark`, waiting while an earlier `dev` restarts the services. Raises
    HintedError if another `dev` runs this application.
    """
    with suppress(ValueError):
        other = json.loads(resting.while_locked(rest.mark))
        if other["lock"] != str(rest.lock) and processes.find(other["pid"]):
            message = f"`dev` of {other['user']} (pid {other['pid']}) runs this application already"
            raise HintedError(message, f"kill {other['pid']}   # or press Ctrl-C in its terminal")
    rest.mark.parent.mkdir(exist_ok=True)
    while True:
        mark = rest.mark.open("a+", encoding="utf-8")
        fcntl.flock(mark, fcntl.LOCK_EX)
        # The earlier process deletes its file before it ends.
        if os.fstat(mark.fileno()).st_nlink:
            _write(mark, rest, None)
            return mark
        mark.close()


def _write(mark: IO[str], rest: Rest, faults: Sequence[Mapping[str, object]] | None) -> None:
    mark.truncate(0)
    mark.write(json.dumps({**asdict(rest), "faults": faults}, default=str))
    mark.flush()


def _serve(rest: Rest, lock: IO[bytes], mark: IO[str], writer: int) -> None:
    stop, start = (_stop_containers, _start_containers) if rest.containers else (_stop, _start)
    try:
        faults = _faults(partial(stop, rest))
        with suppress(BrokenPipeError), os.fdopen(writer, "w", encoding="utf-8") as answer:
            json.dump(faults, answer)
        fcntl.flock(lock, fcntl.LOCK_SH)
    finally:
        _write(mark, rest, _faults(partial(start, rest)))
        rest.mark.unlink(missing_ok=True)


def _faults(work: Callable[[], None]) -> list[dict[str, object]]:
    try:
        work()
    except HintedError as error:
        return [{"message": str(error), "hint": error.hint, "log": list(error.log)}]
    except Exception as error:  # this process has no output, and `dev` must not report a success
        return [{"message": f"{type(error).__name__}: {error}", "hint": "./inv up", "log": []}]
    return []


def _stop(rest: Rest) -> None:
    control, recorded = supervisor.control(), supervisor.recorded(rest.services)
    control.stop([supervisor.service_of_entry(recorded[name]) for name in rest.services if name in recorded])


def _start(rest: Rest) -> None:
    """Start the services in `rest` again after `dev`, except those that `down` or `destroy` has
    ended since.
    """
    control = supervisor.control()
    services = [supervisor.service_of_entry(entry) for entry in supervisor.recorded(rest.services).values()]
    before = control.states(services) if services else {}
    if not (
        due := [
            service
            for service in services
            if before[service.name].enabled and not before[service.name].running
        ]
    ):
        return
    began = readiness.before_start(control, due, before)
    control.start(due)
    ready, faults = readiness.wait(control, due, began)
    for service in (due_service for due_service in due if due_service.name in ready):
        started_with.record(service, control.files(service), ready[service.name])
    for fault in faults:
        raise HintedError(fault.message, fault.hint, fault.log)


def _containers(rest: Rest) -> list[str]:
    return [rest.containers[name] for name in rest.services if name in rest.containers]


def _stop_containers(rest: Rest) -> None:
    if containers := _containers(rest):
        docker_cli.run(["docker", "stop", *containers], DAY)


def _start_containers(rest: Rest) -> None:
    """Start the containers in `rest` again after `dev`, unless `down` or `destroy` has ended the
    stack since.
    """
    running = docker_cli.run(["docker", "ps", "--quiet", "--no-trunc"]).split()
    if set(running) & set(rest.containers.values()) and (containers := _containers(rest)):
        docker_cli.run(["docker", "start", *containers])
