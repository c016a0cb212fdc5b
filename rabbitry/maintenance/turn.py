"""Takes one host out of the stack and brings it back. Every step can be repeated after an interruption."""

from __future__ import annotations

import json
from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass, replace
from typing import Any

from ansible_collections.rabbitry.stack.plugins.module_utils.checks import maintenance
from ansible_collections.rabbitry.stack.plugins.module_utils.packing.call import Call
from ansible_collections.rabbitry.stack.plugins.module_utils.services.out_of_service import Absence
from ansible_collections.rabbitry.stack.plugins.plugin_utils import run_owner

from rabbitry import report
from rabbitry.ansible import run_log
from rabbitry.connections import connect
from rabbitry.connections.connection import Connection
from rabbitry.dev_shared import dev_lock
from rabbitry.errors import Fault, StackError, listed
from rabbitry.report import Progress
from rabbitry.roster import marks
from rabbitry.smoke.proof import prove
from rabbitry.stack import absent, secrets
from rabbitry.stack.environment import Environment
from rabbitry.stack.model import BACKEND, BROKER, Host, Stack


@dataclass(frozen=True)
class Turn:
    """Takes one host out of the stack for maintenance, and brings it back."""

    environment: Environment
    stack: Stack
    host: Host

    @property
    def connection(self) -> Connection:
        return connect.to(self.environment, self.stack, self.host)

    def check(self, gone: Collection[str], patience: float = 0.0) -> Sequence[str]:
        """Check that the host may be taken out now, else raise StackError. Returns the reasons why the whole
        stack stops without the host; empty if it keeps running.

        `gone` are the hosts that are out already. A cluster has `patience` seconds to become whole.
        """
        name = self.host.name
        for app in self.stack.apps:
            dev_lock.refuse(self.environment, "maintenance", app.name)
        self.connection.enter()
        with run_log.new(self.environment, "maintenance"):
            who = run_owner.of_this_run(self.environment.state)
            self.connection.call(Call("maintenance.services", "refuse_other_run", {"who": who}))
            verdict = self._ask_servers("judge", gone=sorted(gone), seconds=patience)
        if verdict["refusals"]:
            hint = f"./inv maintenance {min(gone)} --end" if gone else "./inv doctor"
            raise StackError(f"host {name} has to stay: {'; '.join(verdict['refusals'])}", hint)
        return list(verdict["stops"])

    def take_out(self, absence: Absence, progress: Progress) -> None:
        """Stop all of the host's services but its watcher, so that no task is lost or runs twice."""
        name = self.host.name
        untold = marks.write(self.environment, self.stack, self.host, absence)
        report.warnings(untold)
        with progress.step(f"Let the workers finish{'' if absence.stops_stack else f' on {name}'}") as phase:
            stopped = self._on_clients(absence, Call("maintenance.services", "stop_clients", {}))
            phase.changed = sum(map(len, stopped))
        if self._has(BACKEND) and self.stack.replication:
            with progress.step(f"Hand over Redis on {name}") as phase:
                master = self._ask_servers("hand_over_redis")
                phase.changed, phase.remark = int(bool(master)), master and f"the master is {master}"
        if self._has(BROKER) and not absence.stops_stack:
            with progress.step(f"Drain the broker on {name}") as phase:
                phase.changed = self._move_workers() + len(self._ask_servers("drain"))
        if self._has(BROKER) or self._has(BACKEND):
            with progress.step(f"Stop the servers on {name}") as phase:
                phase.changed = len(self.connection.call(Call("maintenance.services", "stop_servers", {})))

    def start_servers(self, absence: Absence, progress: Progress) -> None:
        """Start the host's servers, and wait until they have the data of the others."""
        name = self.host.name
        marks.write(self.environment, self.stack, self.host, replace(absence, returning=True))
        if self._has(BROKER) or self._has(BACKEND):
            with progress.step(f"Start the servers on {name}") as phase:
                self._ask_servers("join")
                phase.changed = 1

    def start_workers(self, out: Mapping[str, Absence], progress: Progress) -> None:
        """Start the host's workers and other remaining services, end its maintenance, and check that tasks
        run. `out` has the hosts in maintenance.
        """
        name, absence = self.host.name, out[self.host.name]
        others = {host: absence for host, absence in out.items() if host != name}
        with progress.step(f"Start the workers{'' if absence.stops_stack else f' on {name}'}") as phase:
            phase.changed = len(self._on_clients(absence, Call("maintenance.services", "start_clients", {})))
        if untold := marks.write(self.environment, self.stack, self.host, None):
            again = f"./inv maintenance {name} --end   # when all hosts answer"
            report.warnings([*untold, Fault(f"not every watcher knows that {name} is back", again)])
        if not any(absence.stops_stack for absence in others.values()):
            absent.leave_out(self.environment, others)
            prove(self.environment, self.stack, progress)

    def _move_workers(self) -> int:
        """Restart other hosts' workers that consume at this broker; returns how many.

        The drain would close their connections, and the tasks that they run would be delivered again.
        """
        ports = set(self._ask_servers("consumers"))
        workers = [
            worker for app in self.stack.apps for worker in app.workers if worker.host != self.host.name
        ]
        hosts = [host for host in self.stack.hosts if host.name in {worker.host for worker in workers}]
        if not ports or not hosts:
            return 0

        def connected(connection: Connection) -> list[str]:
            names = [worker.service for worker in workers if worker.host == connection.host.name]
            states = connection.call(
                Call("facts.evidence.status", "services", {"names": names}), marks.SECONDS
            )
            return [name for name, state in states.items() if ports & set(state["from"])]

        found = connect.each(connect.to_all(self.environment, self.stack, hosts), connected).answers
        moving = [(self.stack.host(host), name) for host, names in found.items() for name in names]
        if moving:
            self._ask_servers("refuse_new_clients")
        for host, name in moving:
            report.warnings(connect.to(self.environment, self.stack, host).restart_worker(name))
        return len(moving)

    def _on_clients(self, absence: Absence, call: Call) -> list[Any]:
        """Run `call` on the host in maintenance, or on all hosts if the whole stack stops without it; returns
        the results.
        """
        hosts = connect.to_all(
            self.environment, self.stack, self.stack.hosts if absence.stops_stack else [self.host]
        )
        results = connect.each(hosts, lambda connection: connection.call(call))
        if results.faults:
            raise StackError.of(results.faults)
        return list(results.answers.values())

    def _has(self, service: str) -> bool:
        return service in {one.name for one in self.host.services}

    def _ask_servers(self, function: str, **arguments: object) -> Any:
        """The result of a function of module_utils/maintenance/servers.py on the host."""
        roles = [role for role, service in (("admin", BROKER), ("redis", BACKEND)) if self._has(service)]
        names, known = [self.stack.accounts[role].secret for role in roles], secrets.read(self.environment)
        question = {
            "stack": json.loads(self.environment.stack.read_text(encoding="utf-8")),
            "secrets": {name: known[name] for name in names},
            "host": self.host.name,
        }
        return self.connection.call(
            Call("maintenance.servers", function, {"question": question, **arguments})
        )


def costs(stack: Stack, host: str, stops: Sequence[str], gone: Collection[str]) -> list[str]:
    """Return sentences for the user about what will not work while `host` is in maintenance; `stops` are from
    `Turn.check`.
    """
    if stops:
        return [f"the whole stack stops while {host} is out, and takes no tasks: {', and '.join(stops)}"]
    sentences = []
    for app in stack.apps:
        of = f" of {app.name}" if len(stack.apps) > 1 else ""
        before, after = (maintenance.unserved(app, hosts) for hosts in (gone, {host, *gone}))
        if queues := [name for name in after.queues if name not in before.queues]:
            sentences.append(
                f"tasks{of} wait in {listed(queues)} while {host} is out: it has their only worker"
            )
        if after.schedule and not before.schedule:
            sentences.append(f"no scheduled task{of} is sent while {host} is out: it has the only beat")
    return sentences
