"""Brings a host to the packages, files and services of one role, and changes only what differs."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

from ..host import files, processes
from ..host.layout import HERE, TEMPORARY
from ..messages.phrases import some_names
from ..packages import managers
from ..packages.contents import Contents
from ..packages.request import Request
from ..placement import selinux
from ..placement.arguments import Arguments
from ..placement.permissions import Trees
from ..placement.place import Placement
from ..rabbitmq import epmd
from ..records import ledger
from ..records.ledger import Ledger
from . import data_dir, lost_data, order, readiness, restarts, resting, started_with, supervisor
from .control import Control, State
from .data_dir import DataOptions
from .description import RUN, Service
from .readiness import ServiceFault
from .shared_directories import shared_directories


def install_supervisor(control: Control) -> None:
    """Install the supervisor's packages and record them in the ledger. Raises PackageError.

    The distribution's own unit is masked meanwhile, so that it does not start.
    """
    units = [f"{name}.service" for name in control.packages]
    Request(owner=SHARED, names=control.packages, mask=units).converge(check=False)


def _awake(services: Sequence[Service]) -> list[Service]:
    """The services that may be started: all but those paused for `dev` or for a host's maintenance."""
    at_rest = resting.services()
    return [service for service in services if service.name not in at_rest]


@dataclass
class Outcome:
    """What a run changed, or in check mode would change: packages, paths, and services by what was done to
    them. It also has the faults of services that did not become ready, and {server: why it is restarted}.
    """

    installed: list[str] = field(default_factory=list)
    paths: list[str] = field(default_factory=list)
    started: list[str] = field(default_factory=list)
    restarted: list[str] = field(default_factory=list)
    stopped: list[str] = field(default_factory=list)
    removed: list[str] = field(default_factory=list)
    enabled: list[str] = field(default_factory=list)
    faults: list[ServiceFault] = field(default_factory=list)
    notes: list[str] = field(default_factory=list)
    reasons: dict[str, str] = field(default_factory=dict)

    @property
    def changed(self) -> bool:
        """Whether anything was changed."""
        services = self.started, self.restarted, self.stopped, self.removed, self.enabled
        return any((self.installed, self.paths, *services))


SHARED = "service"  # the ledger for files that all services share
CRASHING_SECONDS = 5  # a service that has crashed repeatedly must run this long to count as running
ROOT = HERE.owner


class Converge:
    """Changes the services of one owner (a role) under one supervisor."""

    def __init__(
        self,
        control: Control,
        owner: str,
        check: bool = False,
        root: Path = ledger.ROOT,
        records: Path = started_with.STARTED,
    ) -> None:
        self.control = control
        self.check = check
        self.records = records
        self.ledger, self.shared = Ledger(owner, root), Ledger(SHARED, root)
        self.files = Placement(self.ledger, check)
        self.shared_files = Placement(self.shared, check)
        self.outcome = Outcome()
        self.before_start: dict[str, readiness.BeforeStart] = {}
        # {service that starts without data: its data directory}
        self.first_starts: dict[str, str] = {}
        # {running server: what it was started with}, from before this run has written anything.
        self.servers: dict[str, started_with.Start] = {}
        self.login: restarts.Login | None = None

    def look_at_servers(self, data: DataOptions | None) -> None:
        """Find out what the owner's running servers were started with. Without this call, `start` takes
        none of their files for changed. `data` has the login by which a broker is asked whether it works.
        """
        self.login = {"username": data["username"], "password": data["password"]} if data else None
        self.servers = restarts.running_servers(
            self.recorded(), self.control, self.ledger, self.records, self.check
        )

    def install(self, packages: Mapping[str, Any]) -> None:
        """Install packages, or wait for them; `packages` are arguments of the module `packages`."""
        contents = Contents.read(self.ledger)
        contents.restore(self.files.changes, creates=True)
        again = contents.lacking()
        if again:
            reason = f"{some_names(again)} must be installed again, since files are missing"
            self.outcome.reasons |= dict.fromkeys(self.servers.keys() & {order.RABBITMQ, order.REDIS}, reason)
        result = Request.read({**packages, "owner": self.ledger.owner, "again": again}).converge(self.check)
        if again or result["missing"]:
            Contents.read(self.ledger).restore(self.files.changes, creates=True)
        self.outcome.installed += [*result["missing"], *again]
        self.outcome.paths += result["paths"]
        self.files.changes.diff += result["diff"]
        # The transaction is another process, and has recorded the accounts and directories of its packages.
        self.ledger.reload()

    def record_packages(self) -> None:
        """Record the paths of the server's packages, once the role has placed its own."""
        if manager := managers.manager_or_none():
            Contents(self.ledger).record(manager, check=self.check)
            self._save()

    def check_data(self, data: DataOptions) -> None:
        """Raise DataElsewhere if the service that `data` describes would start empty while its data is in
        another directory; otherwise record its data directories in the ledger.
        """
        data_dir.check(data, [*data_dir.recorded(self.ledger), Path(data["usual"])], self.control.kind)
        data_dir.record(self.ledger, [Path(path) for path in data["brought"]])
        written = [pattern for pattern in data["content"] if pattern not in data["unused"]]
        lost_data.expect(self.ledger, data["service"], data["path"], written)

    def place(self, needed: Arguments | None, labels: selinux.WantedLabels | None = None) -> None:
        """Create the accounts, directories, files and links in `needed`, and set the SELinux `labels`."""
        try:
            if needed:
                self.files.all(needed)
            if labels and selinux.enabled():
                selinux.Labels(
                    ledger=self.ledger, changes=self.files.changes, install=self._install_tool
                ).converge(**labels)
        finally:
            self._save()  # also what was created before a failure
        self.outcome.paths += self.files.changes.names

    def _install_tool(self, name: str) -> None:
        self._save()  # `install` reads the ledger again
        self.install({"names": [name]})

    def start(
        self, services: Sequence[Service], shared: Mapping[str, str], restart: bool, prune: bool
    ) -> None:
        """Write the services' files and the `shared` helper programs, then start the stopped services and
        restart the changed ones, or with `restart` all. With `prune` the role's other services are removed.
        """
        texts = {service.name: self.control.files(service) for service in services}
        before = self.describe(services, shared, prune)
        for name in [name for name, state in before.items() if processes.is_frozen(state.pid)]:
            self.outcome.started.append(name)
            if not self.check:
                processes.thaw(before[name].pid)
        due = [s for s in _awake(services) if restart or self._needs_start(s, texts[s.name], before[s.name])]
        self.outcome.started += [s.name for s in due if not before[s.name].pid]
        self.outcome.restarted += [s.name for s in due if before[s.name].pid]
        if due and not self.check:
            self.launch(due, before)

    def launch(self, services: Sequence[Service], before: Mapping[str, State]) -> None:
        """Start or restart described services, whose states are `before`."""
        for service in services:
            if service.name == order.EPMD and not before[service.name].pid:
                epmd.end_unused(service.ready.tcp)
        self.before_start.update(readiness.before_start(self.control, services, before))
        readiness.start(self.control, services)

    def first_start(self, name: str) -> str:
        """The data directory of a service that began without data and has not been ready since; else ""."""
        entry = self.ledger.find("service", name)
        return self.first_starts.get(name) or (entry.get("first_start", "") if entry else "")

    def describe(
        self, services: Sequence[Service], shared: Mapping[str, str], prune: bool
    ) -> dict[str, State]:
        """Write the services' files and the `shared` helper programs, and enable the services without
        starting them. With `prune` the role's other services are removed.

        `shared` are {path: text} of programs that all services use. Returns each service's state before.
        """
        if not self.check and not self.control.installed():
            install_supervisor(self.control)
            self.outcome.paths += self.control.packages
        for path, mode in self.control.directories.items():
            self.shared_files.directory(
                {"path": path, "mode": mode, "user": ROOT["user"], "group": ROOT["group"]}
            )
        for path, text in shared.items():
            if Path(path).name in self.control.programs:
                self._write(self.shared_files, path, text, "0755")
        for path, text in self.control.main_files.items():
            self._write(self.shared_files, path, text)
        self._place_shared_directories(services)
        if prune:
            self._prune({service.name for service in services})
        packaged = [s for s in services if s.unit and not self.ledger.find("service", s.name)]
        written = [p for service in services for p in self._describe(service, self.control.files(service))]
        adjusted = [service for service in services if self._write_side_files(service)]
        self._save()
        before = self.control.states(services)
        if self.control.kind == "systemd":
            for service in (one for one in packaged if before[one.name].enabled):
                self.ledger.record("unit", service.unit, enabled=True)
                self._save()
        disabled = [s for s in services if not before[s.name].enabled]
        self.outcome.enabled += [s.name for s in disabled]
        is_stale = written or adjusted or any(state.stale for state in before.values())
        if not self.check and (disabled or is_stale):
            self.control.reload(disabled, [])
            for service in (
                adjusted_service for adjusted_service in adjusted if before[adjusted_service.name].pid
            ):
                self.control.apply_side_files(service, before[service.name].pid)
        return before

    def wait(self, services: Sequence[Service]) -> None:
        """Wait until the services are ready, and record the files that they run with. Each service that does
        not become ready adds a fault to `outcome`.
        """
        states, faults = readiness.wait(self.control, _awake(services), self.before_start)
        self.outcome.faults += faults
        for service in services:
            if service.name in states:
                state = states[service.name]
                # A server that was left running may still need a restart for a change.
                if not (order.is_server(service) and started_with.is_recorded(service, state, self.records)):
                    started_with.record(service, self.control.files(service), state, self.records)
                self.outcome.notes += filter(None, [readiness.redirect_warning(service)])
                lost_data.remember(self.ledger, service.name)
                if directory := self.first_start(service.name):
                    files.flush_filesystems(Path(directory))
                    self.first_starts.pop(service.name, None)
                    self._record(service, self.control.files(service))
                    self._save()

    def stop(self, services: Sequence[Service]) -> None:
        """Stop the services and disable their start at boot; no files are deleted."""
        states = self.control.states(services)
        existing = [s for s in services if states[s.name].state != "missing"]
        stopped = [s for s in existing if states[s.name].state not in ("stopped", "failed")]
        disabled = [s for s in existing if states[s.name].enabled]
        self.outcome.stopped += [s.name for s in {s.name: s for s in (*stopped, *disabled)}.values()]
        self._describe_disabled(disabled)
        if not self.check:
            if stopped:
                self.control.stop(stopped)
            if disabled:
                self.control.reload([], disabled)
            self.control.finish()

    def disable(self, services: Sequence[Service]) -> None:
        """Disable the start of services at boot; they go on running."""
        self._describe_disabled(services)
        if not self.check:
            self.control.reload([], services)

    def _describe_disabled(self, services: Sequence[Service]) -> None:
        for service in services:
            texts = self.control.files(service, enabled=False)
            if texts != self.control.files(service):
                self._describe(service, texts)
                self._write_side_files(service)
        self._save()

    def remove(self, names: Sequence[str]) -> None:
        """Stop the services and delete their files."""
        entries = [e for e in (self.ledger.find("service", name) for name in names) if e]
        if entries and not self.check:
            self.files.before_change(Path(entries[0]["unit_path"][0]))
            supervisor.remove(entries[0], *entries[1:])
        for entry in entries:
            self.ledger.forget("service", entry["name"])
            self.ledger.forget(lost_data.KIND, entry["name"])
            for name in supervisor.service_of_entry(entry).runtime_dirs:
                self.shared.forget("tree", f"{RUN}/{name}")
            for path in entry["unit_path"]:
                replaced = self.ledger.find("file", path)
                if replaced and replaced.get("original") and not self.check:
                    ledger.restore(Path(path), replaced["original"], self.ledger.root)
                self.ledger.forget("file", path)
                if not Path(path).parent.exists():  # that of systemd's drop-ins
                    self.ledger.forget("directory", str(Path(path).parent))
                self.outcome.paths.append(path)
        self.outcome.removed += [entry["name"] for entry in entries]
        self._save()

    @property
    def diff(self) -> list[dict[str, str]]:
        """The changes of files in the form that Ansible shows."""
        return [*self.shared_files.changes.diff, *self.files.changes.diff]

    def recorded(self) -> list[Service]:
        """The owner's services from the ledger."""
        return [supervisor.service_of_entry(e) for e in self.ledger.entries if e["kind"] == "service"]

    def _place_shared_directories(self, services: Sequence[Service]) -> None:
        trees = Trees(self.shared, self.shared_files.changes)
        items = shared_directories(services, self.shared.root, self.control.directories, ROOT)
        trees.refuse(items)
        before = len(self.shared_files.changes.names)
        trees.place(items)
        self.outcome.paths += self.shared_files.changes.names[before:]

    def _needs_start(self, service: Service, texts: Mapping[str, str], state: State) -> bool:
        if state.state not in ("running", "starting") or not state.pid:
            return True
        if state.restarts >= readiness.CRASHES and not state.has_run(CRASHING_SECONDS):
            return True
        if order.is_server(service):
            started = self.servers.get(service.name)
            reason = restarts.declared_change(started, service, texts, self.ledger) if started else ""
            if reason := reason or restarts.failure(service, self.ledger, self.login):
                self.outcome.reasons[service.name] = reason
            return bool(reason)
        if any(path in self.outcome.paths for path in texts):
            return True
        if started_with.outdated(service, texts, state, self.records):
            return True
        # It writes its ready file only once, so it would never count as ready again.
        was_ready = started_with.is_recorded(service, state, self.records) or state.has_run(
            service.ready.timeout
        )
        return bool(service.ready.file) and was_ready and not Path(service.ready.file).exists()

    def _prune(self, wanted: set[str]) -> None:
        entries = [e for e in self.ledger.entries if e["kind"] == "service"]
        # A temporary worker that runs may have long tasks: the rollout removes it after them.
        names = {name + TEMPORARY for name in wanted}
        if temporary := [one for one in self.recorded() if one.name in names]:
            wanted |= {name for name, state in self.control.states(temporary).items() if state.pid}
        self.remove(
            [e["name"] for e in entries if e["name"] not in wanted or e["supervisor"] != self.control.kind]
        )

    def _write_side_files(self, service: Service) -> list[str]:
        data = self.ledger.find(lost_data.KIND, service.name)
        texts = self.control.side_files(service, data["path"] if data else "")
        return [path for path, text in texts.items() if self._write(self.files, path, text)]

    def _describe(self, service: Service, texts: Mapping[str, str]) -> list[str]:
        written = [path for path, text in texts.items() if self._write(self.files, path, text)]
        self._record(service, texts, self.first_start(service.name))
        return written

    def _record(self, service: Service, texts: Mapping[str, str], first_start: str = "") -> None:
        self.ledger.record(
            "service",
            service.name,
            supervisor=self.control.kind,
            unit_path=[*texts, *self.control.side_files(service)],
            watch=[str(path) for path in started_with.watched(service)],
            definition=service.definition(),
            created=True,
        )
        if first_start:
            self.ledger.amend("service", service.name, first_start=first_start)

    def _write(self, placed: Placement, path: str, text: str, mode: str = "0644") -> bool:
        folder = str(Path(path).parent)
        entry = placed.ledger.find("directory", folder)
        # Whoever can write to the folder of a unit's drop-ins can have root run anything.
        if folder.endswith(".service.d") and (entry["created"] if entry else not Path(folder).exists()):
            earlier = len(placed.changes.names)
            placed.directory({"path": folder, "mode": "0755", "user": ROOT["user"], "group": ROOT["group"]})
            self.outcome.paths += placed.changes.names[earlier:]
        before = len(placed.changes.names)
        placed.file(
            {"path": path, "content": text, "mode": mode, "user": ROOT["user"], "group": ROOT["group"]}
        )
        differs = len(placed.changes.names) > before
        self.outcome.paths += [path] if differs else []
        return differs

    def _save(self) -> None:
        if not self.check:
            self.ledger.save()
            self.shared.save()
