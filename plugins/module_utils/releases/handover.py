"""Lets a worker finish its tasks before it is stopped, while a temporary worker consumes its queues."""

from __future__ import annotations

import os
import time
from collections.abc import Callable, Mapping
from contextlib import suppress
from dataclasses import replace
from pathlib import Path

from ..host import processes
from ..host.layout import TEMPORARY
from ..records import ledger, seal
from ..records.current_run import WAITING
from ..services import started_with, supervisor
from ..services.control import Control, State, alive
from ..services.converge import Converge
from ..services.description import Service
from .drain import LONG, Drain, Killed, Process
from .worker_check import Remote, option_value, temporary_node

# Seconds after its start within which a worker has taken no task yet.
STARTING = 0.5


def temporary_of(service: Service) -> Service:
    """The definition of the temporary worker that consumes a worker's queues while that worker is replaced.
    It has its own service name, node name and ready file.
    """
    name = service.name + TEMPORARY
    node = option_value(service, "-n")
    own = {node: temporary_node(node)}
    own[service.ready.file] = service.ready.file.replace(f"/{service.name}/", f"/{name}/")
    return replace(
        service,
        name=name,
        description=f"{service.description or service.name}, during a deployment",
        command=tuple(own.get(word, word) for word in service.command),
        environment={key: own.get(value, value) for key, value in service.environment.items()},
        runtime_dirs=tuple(
            name if directory == service.name else directory for directory in service.runtime_dirs
        ),
        ready=replace(service.ready, file=own[service.ready.file]),
        restart="on-failure",
        watch=(),
    )


def temporary_workers(ledgers: Path = ledger.ROOT) -> list[str]:
    """Names of this host's temporary workers, which consume a worker's queues while it is replaced."""
    return [name for name in supervisor.recorded(root=ledgers) if name.endswith(TEMPORARY)]


class Handover:
    """Lets workers finish their tasks before they stop, and manages the temporary workers that consume their
    queues meanwhile. `killed` lists the workers that it had to kill.

    With `gives_back` a worker finishes only the tasks that it has begun, and returns its reserved ones.
    """

    def __init__(
        self,
        control: Control,
        remote: Remote,
        ledgers: Path = ledger.ROOT,
        records: Path = started_with.STARTED,
        *,
        gives_back: bool = False,
    ) -> None:
        self.gives_back = gives_back
        self.control = control
        self.remote = remote
        self.ledgers = ledgers
        self.records = records
        self.killed: list[Killed] = []
        self.note = WAITING
        # {worker of a refused release: {task: seconds after which a run of it hangs}}, until it has ended.
        self.refused: dict[str, Mapping[str, float]] = {}

    def state(self, service: Service) -> State:
        return self.control.states([service])[service.name]

    def drain_of(self, service: Service, pid: int, cover: Callable[[], None] | None = None) -> Drain:
        def send(number: int) -> None:
            with suppress(ProcessLookupError):
                os.kill(pid, number)
            # A suspended process would not act on it.
            if processes.is_frozen(pid):
                processes.thaw(pid)

        process = Process(
            lambda: alive(pid),
            send,
            lambda: supervisor.log_of(self.control, service, 200),
            f"sudo kill -9 {pid}",
        )
        return Drain(service, process, self.remote, self.note, cover, self.refused.pop(service.name, {}))

    def end(
        self, service: Service, stop: Callable[[], None], cover: Callable[[], None] | None = None
    ) -> None:
        """Let a worker finish its tasks, then call `stop`, which returns when its process has ended.

        `cover` is called once if the tasks take long: before the worker stops consuming, if that is known.
        """
        if (state := self.state(service)).running:
            drain = self.drain_of(service, state.pid, cover)
            self.killed += filter(None, [drain.finish(gives_back=self.gives_back)])
            # If it has died meanwhile, its supervisor has started another process, which takes tasks.
            now = self.state(service) if time.time() - drain.began > LONG else state
            if now.running and now.pid != state.pid and now.has_run(STARTING):
                again = self.drain_of(service, now.pid, drain.cover)
                self.killed += filter(None, [again.finish(gives_back=True)])
        stop()

    def _converge(self, service: Service) -> Converge:
        """The object that starts or removes the temporary worker of `service`. It records that worker in the
        same ledger as `service`, so that `up` and `destroy` remove it too.
        """
        owners = (
            owned.owner for owned in ledger.load_all(self.ledgers) if owned.find("service", service.name)
        )
        return Converge(self.control, next(owners), False, self.ledgers, self.records)

    def has_temporary(self, service: Service) -> bool:
        return bool(supervisor.recorded([service.name + TEMPORARY], self.ledgers))

    def start_temporary(self, service: Service) -> Service:
        """Start the temporary worker that consumes the queues of the worker `service`, unless an interrupted
        run has left it running. Returns its definition.
        """
        temporary, converge = temporary_of(service), self._converge(service)
        self.remote.stands_in(temporary, service)
        if not self.state(temporary).running:
            with seal.resealed_afterwards(self.ledgers):
                converge.start([temporary], {}, restart=False, prune=False)
                converge.disable([temporary])
        return temporary

    def remove_temporary(self, service: Service, *, works: bool = True) -> None:
        """Remove the temporary worker of `service`, if there is one. It finishes its tasks first, unless
        `works` is false because it never came up.
        """
        if not self.has_temporary(service):
            return
        temporary = temporary_of(service)

        def remove() -> None:
            with seal.resealed_afterwards(self.ledgers):
                self._converge(service).remove([temporary.name])

        if works:
            self.end(temporary, remove)
        else:
            remove()
