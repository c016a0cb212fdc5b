"""Puts a role's earlier files back if what worked with them fails with the new ones.

A record (placement/earlier.py) begins with the first file that a run changes, and outlasts the run: the step
that fails is often a later one. It ends when the services that read the files have started with them.
"""

from __future__ import annotations

import socket
from collections.abc import Callable, Collection, Iterator, Sequence
from contextlib import contextmanager, suppress
from dataclasses import dataclass, field, replace
from functools import partial
from pathlib import Path

from ..host.layout import TEMPORARY
from ..messages.errors import HintedError
from ..placement.earlier import DEFINITIONS, Earlier
from ..placement.server_trial import Trial, correction, refusal
from ..records.ledger import ROOT, Ledger
from . import order, readiness, started_with, supervisor
from .control import Control, State
from .converge import CRASHING_SECONDS, Converge
from .description import Service
from .readiness import NotStarted, ServiceFault

RUNS_AGAIN = "it runs again with its earlier configuration"
RUNS_ON = "it goes on running with the earlier one"
DECLARED_IN = {"stack-worker": "stack_workers", "stack-program": "stack_programs"}

# Restarts services, and returns whether they work.
Restart = Callable[[Sequence[Service]], bool]


@dataclass
class WayBack:
    """Keeps and uses the records of a host. `trial` is that of the server whose role is at work."""

    control: Control
    root: Path = ROOT
    records: Path = started_with.STARTED
    trial: Trial | None = None
    _begun: dict[str, Earlier] = field(default_factory=dict)

    def watch(self, run: Converge) -> None:
        """Save the files that `run` changes, unless it has installed packages, which may convert the data."""
        if not run.outcome.installed:
            run.files.before_change = partial(self.save, run.ledger.owner)
        elif not run.check:
            Earlier.load(run.ledger.owner, self.root).forget()

    def try_server(self, run: Converge) -> None:
        """Let a working server test the files that `run` has written. Raises NotStarted if it refuses them,
        after the earlier ones are back.
        """
        trial, earlier = self.trial, self._begun.get(run.ledger.owner)
        if not (trial and earlier and earlier.worked.get(name := trial["service"])):
            return
        service = self._services()[name]
        changed = {*service.watch} & {*run.outcome.paths}
        if changed and changed <= {*trial["reads"]} and (lines := refusal(trial, service.user)):
            hint = self._hint(earlier, ServiceFault("", log=tuple(lines), service=name))
            self._switch_to(earlier)
            earlier.forget()
            message = f"service `{name}` on {socket.gethostname()} refuses its new configuration; {RUNS_ON}"
            raise NotStarted(message, hint, lines)

    def save(self, owner: str, path: Path) -> None:
        """Save a file that the role `owner` is about to change, if any service reads that role's files."""
        if owner not in self._begun:
            self.forget_proven()
            earlier = self._begun[owner] = Earlier.load(owner, self.root)
            if not earlier.worked:
                earlier.worked = {one.name: self._works(one, state) for one, state in self._readers(owner)}
                earlier.services = [e for e in Ledger(owner, self.root).entries if e["kind"] == "service"]
        if (earlier := self._begun[owner]).worked:
            earlier.add(path)
            earlier.write()

    def forget_proven(self) -> None:
        """End each record whose services work with the present files; those that failed before need not."""
        for earlier in (one for one in Earlier.all(self.root) if one.owner not in self._begun):
            readers = self._readers(earlier.owner)
            expected = [(one, state) for one, state in readers if earlier.worked.get(one.name, True)]
            if all(self._is_proven(*reader) for reader in expected or readers):
                earlier.forget(but=DEFINITIONS)

    @contextmanager
    def around_start(self, runs: Sequence[Converge]) -> Iterator[None]:
        """A block in which `runs` start services. Those that fail go back, and their faults say so."""
        if any(run.check for run in runs):
            yield
            return
        self.forget_proven()
        try:
            yield
        except NotStarted as error:
            refused = ServiceFault(error.message, error.hint, service=error.result["service"])
            (fault,) = self.after([replace(refused, has_exited=True)])
            error.message, error.hint = fault.message, fault.hint
            raise
        faults = iter(self.after([fault for run in runs for fault in run.outcome.faults]))
        for run in runs:
            run.outcome.faults = [next(faults) for _ in run.outcome.faults]

    def after(self, faults: Sequence[ServiceFault], restart: Restart | None = None) -> list[ServiceFault]:
        """Go back for the `faults` of a start, and return them with what came of that.

        The files of a service's own role go back first, and the application's only if that is not enough.
        """
        self._begun.clear()
        hints: dict[str, str] = {}
        with suppress(HintedError, OSError):  # the first error is the one to report
            hints = self._go_back(faults, restart or self._restart) if faults else {}
            self.forget_proven()
        return [_mended(one, hints[one.service]) if one.service in hints else one for one in faults]

    def _go_back(self, faults: Sequence[ServiceFault], restart: Restart) -> dict[str, str]:
        """Returns {service that works again: the hint that names what to correct, if that is known}."""
        servers = [name for name, service in self._services().items() if order.is_server(service)]
        # A server that is only slow goes on starting.
        faults = [one for one in faults if one.has_exited or one.service not in servers]
        failed = {fault.service: fault for fault in faults}
        harmful = [one for one in Earlier.all(self.root) if self._has_harmed(one, failed)]
        undone: list[Earlier] = []
        replaced: list[Earlier] = []
        steps = [one for one in harmful if one.services], [one for one in harmful if not one.services]
        for step in filter(None, steps):
            hints = {name: self._hint(step[0], fault) for name, fault in failed.items()}
            undone += step
            replaced += map(self._switch_to, step)
            if restart(due := self._due(undone, failed)):
                for earlier in undone:
                    earlier.forget()
                left = self._services().keys() - {one.name for one in due}
                return {name: hints[name] for name in failed.keys() - left}
        # Files that were only slow may be the right ones, as when a server has moved.
        for later in () if any(fault.has_exited for fault in faults) else replaced:
            self._switch_to(later)
        return {}

    def _due(self, undone: Sequence[Earlier], failed: Collection[str]) -> list[Service]:
        """What to restart of the services that worked: the `failed` ones, and then the others of the `undone`
        roles that have stopped or run with the new files.
        """
        worked = [one for name, one in self._services().items() if any(e.worked.get(name) for e in undone)]
        own = {entry["name"] for earlier in undone for entry in earlier.services}
        others = self._states([one for one in worked if one.name in own and one.name not in failed])
        first = [one for one in worked if one.name in failed]
        return first + [one for one, state in others if not self._is_proven(one, state)]

    def _has_harmed(self, earlier: Earlier, failed: Collection[str]) -> bool:
        """Whether one of the `failed` services worked before this change, or has replaced one that did."""
        readers = {one.name for one, _ in self._readers(earlier.owner)}
        has_removed = any(works and name not in readers for name, works in earlier.worked.items())
        return any(earlier.worked.get(name, has_removed) for name in failed if name in readers)

    def _switch_to(self, earlier: Earlier) -> Earlier:
        """Give a role the files and services of a record, and restart nothing. Returns what it had."""
        run = Converge(self.control, earlier.owner, root=self.root, records=self.records)
        run.look_at_servers(None)
        later = Earlier(earlier.owner, self.root)
        later.services = [entry for entry in run.ledger.entries if entry["kind"] == "service"]
        # The supervisor's files are written from the services' descriptions.
        described = {path for entry in (*earlier.services, *later.services) for path in entry["unit_path"]}
        for name in earlier.saved.keys() - described:
            later.add(Path(name))
        earlier.restore(*later.saved)
        run.ledger.reload()
        if earlier.services:
            services = map(supervisor.service_of_entry, earlier.services)
            run.describe([one for one in services if not one.name.endswith(TEMPORARY)], {}, prune=True)
        return later

    def _restart(self, services: Sequence[Service]) -> bool:
        started = readiness.before_start(self.control, services, self.control.states(services))
        readiness.start(self.control, order.for_start(services))
        ready, faults = readiness.wait(self.control, services, started)
        for service in (one for one in services if one.name in ready):
            started_with.record(service, self.control.files(service), ready[service.name], self.records)
        return not faults

    def _hint(self, earlier: Earlier, fault: ServiceFault) -> str:
        """The hint that names the user's entries whose change the record `earlier` is about to undo."""
        if not earlier.services:
            return correction("stack_app_environment", earlier.changed_keys(".env"), fault.log)
        for variable, keys in self.trial["settings"].items() if self.trial else ():
            return correction(
                variable, [key for key in earlier.changed_keys(".conf") if key in keys], fault.log
            )
        variables = (variable for kind, variable in DECLARED_IN.items() if fault.service.startswith(kind))
        return "".join(
            f"correct the entry for `{fault.service}` in `{one}` in your group_vars" for one in variables
        )

    def _services(self) -> dict[str, Service]:
        entries = supervisor.recorded(root=self.root)
        return {name: supervisor.service_of_entry(entry) for name, entry in entries.items()}

    def _states(self, services: Sequence[Service]) -> list[tuple[Service, State]]:
        states = self.control.states(services) if services else {}
        return [(one, states[one.name]) for one in services if not one.name.endswith(TEMPORARY)]

    def _readers(self, owner: str) -> list[tuple[Service, State]]:
        """The services of a role, and those that read its files, with their states."""
        ledger = Ledger(owner, self.root)
        return self._states(
            [
                one
                for name, one in self._services().items()
                if ledger.find("service", name) or ledger.find("file", one.environment_file)
            ]
        )

    def _works(self, service: Service, state: State) -> bool:
        if not state.running or readiness.why_not_ready(service.ready, service.working_dir):
            return False
        is_checked = readiness.has_check(service.ready) or started_with.is_recorded(
            service, state, self.records
        )
        return is_checked or state.has_run(CRASHING_SECONDS)

    def _is_proven(self, service: Service, state: State) -> bool:
        is_outdated = started_with.outdated(service, self.control.files(service), state, self.records)
        return not is_outdated and self._works(service, state)


def _mended(fault: ServiceFault, hint: str) -> ServiceFault:
    return replace(fault, message=f"{fault.message.rstrip('.')}; {RUNS_AGAIN}", hint=hint or fault.hint)


@contextmanager
def around_build(home: str, owner: str, *, applies: bool, root: Path = ROOT) -> Iterator[None]:
    """A block that builds the application at `home`. If it fails, the files of the role `owner` go back, or
    else a reboot would start the release in use with variables that it was never imported with.
    """
    try:
        yield
    except (HintedError, OSError):
        with suppress(HintedError, OSError):  # the first error is the one to report
            if applies and Path(home, "current").exists() and Earlier.load(owner, root).saved:
                WayBack(supervisor.control(), root).forget_proven()
                earlier = Earlier.load(owner, root)
                earlier.restore(*earlier.saved)
                earlier.forget()
        raise
