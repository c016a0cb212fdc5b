"""Runs services as launchd agents of the calling user, and formulae by `brew services`."""

from __future__ import annotations

import plistlib
import sys
import time
from collections.abc import Sequence
from dataclasses import replace
from pathlib import Path
from typing import Any

from ..host import files
from ..host.layout import HERE, stable_path
from ..records import ledger
from ..waiting import wait_while
from . import brew_services, launchctl
from .brew_services import Job
from .control import Control, State, SupervisorError, log_path, process_start, waiting
from .description import CONTROL, LOGS, InvalidService, Service, launch_command

KEEP_ALIVE: dict[str, Any] = {"always": True, "on-failure": {"SuccessfulExit": False}, "never": False}
# With these session types a job can be loaded into gui/UID and user/UID; Homebrew sets the same.
SESSIONS = ["Aqua", "Background", "LoginWindow", "StandardIO", "System"]
# launchd's default PATH lacks Homebrew's directories.
PATH = f"{HERE.prefix}/bin:{HERE.prefix}/sbin:/usr/bin:/bin:/usr/sbin:/sbin"
# launchd rotates no log: this job does, for as long as any service is loaded.
ROTATION = "rabbitry.rotate-logs"
ROTATION_SECONDS = 60
# Seconds after which launchd is reported to kill a job that is unloaded, whatever its ExitTimeOut is.
LONGEST_EXIT = 60


def job_of(service: Service) -> Job:
    """The label and property list of the service's launchd job; for a formula Homebrew chooses them."""
    return brew_services.job(service.formula) if service.formula else _own(f"rabbitry.{service.name}")


def _own(label: str) -> Job:
    return Job(label, f"{HERE.agents}/{label}.plist")


def interpreter() -> str:
    """The Python that runs libexec/launch: not that of a virtual environment, which may be removed.

    The Python of macOS itself is too old.
    """
    return stable_path(getattr(sys, "_base_executable", "") or sys.executable)


def render(service: Service, enabled: bool = True) -> str:
    """The text of the property list; raises InvalidService for what launchd does not support.

    With enabled=False launchd does not load it at login.
    """
    if service.stop_signal != "TERM":
        raise InvalidService(service.name, f"launchd stops with TERM only, not with {service.stop_signal}")
    if not service.command:
        raise InvalidService(service.name, "launchd needs a `command`")
    if HERE.user and service.user not in ("root", HERE.user):
        raise InvalidService(
            service.name, f"launchd runs it as the user {HERE.user}, who cannot start it as {service.user}"
        )
    texts = [*service.command, *service.environment.values()]
    broken = [text for text in texts if CONTROL.search(text.replace("\n", "").replace("\t", ""))]
    if broken:
        raise InvalidService(
            service.name, f"a property list cannot carry the control character in {broken[0]!r}"
        )
    job: dict[str, Any] = {
        "Label": f"rabbitry.{service.name}",
        # launchd sets the limit of open files, below: the job itself may not raise it.
        "ProgramArguments": [interpreter(), "-IS", *launch_command(replace(service, open_files=0))],
        "WorkingDirectory": service.working_dir,
        "EnvironmentVariables": {"PATH": PATH, **service.environment, "RABBITRY_SERVICE": service.name},
        "RunAtLoad": True,
        "KeepAlive": KEEP_ALIVE[service.restart],
        "ThrottleInterval": max(1, round(service.restart_delay)),
        "ExitTimeOut": int(service.stop_timeout),
        "LimitLoadToSessionType": SESSIONS,
        "ProcessType": "Standard",
        "StandardOutPath": log_path(service),
        "StandardErrorPath": log_path(service),
    }
    if service.umask:
        job["Umask"] = int(service.umask, 8)
    if service.open_files:
        job["SoftResourceLimits"] = {"NumberOfFiles": service.open_files}
    if not enabled:
        job["Disabled"] = True
    return plistlib.dumps(job, sort_keys=False).decode()


POLL = 0.05


class Launchd(Control):
    """Controls launchd jobs of the user, whose property lists are in ~/Library/LaunchAgents.

    This needs no root. The services start when the user logs in, not at boot.
    """

    kind = "launchd"
    programs = ("launch", "rotate-logs")

    def __init__(self) -> None:
        self.directories = {LOGS: "0750", HERE.run: "0755"}
        if not Path(HERE.agents).is_dir():
            self.directories[HERE.agents] = "0755"  # an existing directory keeps the user's mode

    def files(self, service: Service, enabled: bool = True) -> dict[str, str]:
        if service.formula:
            return brew_services.files(service)
        return {job_of(service).plist: render(service, enabled)}

    def states(self, services: Sequence[Service]) -> dict[str, State]:
        disabled = launchctl.disabled()
        return {service.name: _state(service, disabled) for service in services}

    def reload(self, enable: Sequence[Service], disable: Sequence[Service]) -> None:
        """Nothing to do: launchd reads a property list when it is loaded, and at login."""

    def start(self, services: Sequence[Service]) -> None:
        self.stop(services)
        for service in services:
            for name in service.runtime_dirs:
                (Path(HERE.run) / name).mkdir(exist_ok=True)
            if service.formula:
                brew_services.start(service)
            else:
                job = job_of(service)
                launchctl.load(job.label, job.plist)
        _start_rotation()

    def stop(self, services: Sequence[Service]) -> None:
        own = [service for service in reversed(services) if not service.formula]
        _unload(own)
        self._wait_for_end(own)  # before the formulae, which are brokers that these jobs use
        for service in reversed(services):
            if service.formula and _is_known(service):
                brew_services.stop(service)

    def forget(self, services: Sequence[Service]) -> None:
        self.stop(services)

    def finish(self) -> None:
        """Remove the job that rotates the logs when no service is loaded any more."""
        entries = [entry for owned in ledger.load_all(ledger.ROOT) for entry in owned.entries]
        services = [Service.from_vars(entry["definition"]) for entry in entries if entry["kind"] == "service"]
        if not any(launchctl.find(job_of(service).label)[0] for service in services):
            launchctl.unload(ROTATION)
            Path(_own(ROTATION).plist).unlink(missing_ok=True)

    def _wait_for_end(self, services: Sequence[Service]) -> None:
        def running() -> list[Service]:
            return [service for service in services if launchctl.find(job_of(service).label)[0]]

        if left := wait_while(running, sum(service.stop_timeout for service in services) + 15, POLL):
            hint = f"launchctl print {launchctl.domains()[0]}/{job_of(left[0]).label}"
            raise SupervisorError(f"service `{left[0].name}` does not stop", hint)


def property_lists(services: Sequence[Service]) -> set[Path]:
    """The property lists that go when all these services do, including that of the logs' rotation."""
    return {Path(job.plist) for job in (*map(job_of, services), _own(ROTATION)) if job.plist}


def _unload(services: Sequence[Service]) -> None:
    """Unload jobs. One that may need longer than launchd waits, such as a worker, ends by a signal first."""
    # {label: (its process, when it is killed)}
    ending: dict[str, tuple[int, float]] = {}
    for service in services:
        label = job_of(service).label
        if service.stop_timeout > LONGEST_EXIT and (pid := launchctl.pid(label)):
            launchctl.signal(label, "SIGTERM")
            ending[label] = pid, time.monotonic() + service.stop_timeout
        else:
            launchctl.unload(label)
    while ending:
        time.sleep(POLL)
        for label, (pid, deadline) in list(ending.items()):
            if launchctl.pid(label) == pid:
                if time.monotonic() < deadline:
                    continue
                launchctl.signal(label, "SIGKILL")
            # At once, before the process that launchd starts in its place takes a task.
            launchctl.unload(label)
            del ending[label]


def _start_rotation() -> None:
    """Write and load the job that rotates the logs, unless it is loaded as it should be."""
    content = plistlib.dumps(
        {
            "Label": ROTATION,
            "ProgramArguments": [interpreter(), "-IS", f"{HERE.libexec}/rotate-logs", LOGS],
            "RunAtLoad": True,
            "StartInterval": ROTATION_SECONDS,
            "LimitLoadToSessionType": SESSIONS,
            "ProcessType": "Background",
            "StandardErrorPath": f"{LOGS}/rotate-logs.log",
        }
    )
    path = Path(_own(ROTATION).plist)
    if files.read(path) != content:
        files.write(path, content, 0o644)
        launchctl.unload(ROTATION)
        wait_while(lambda: launchctl.find(ROTATION)[0], 15, POLL)
    if not launchctl.find(ROTATION)[0]:
        launchctl.load(ROTATION, str(path))


def _is_known(service: Service) -> bool:
    """Whether `brew services` has to stop the service: it is loaded, or will be at the next login."""
    job = job_of(service)
    return Path(job.plist).is_file() or bool(launchctl.find(job.label)[0])


def _state(service: Service, disabled: set[str]) -> State:
    found = job_of(service)
    job, label = launchctl.read(found.plist), found.label
    enabled = bool(job) and not job.get("Disabled") and label not in disabled
    domain, text = launchctl.find(label)
    if not domain:
        # brew deletes the property list when it stops a formula, so a missing one means stopped.
        return State(state="stopped" if job or service.formula else "missing", enabled=enabled)
    facts = launchctl.facts(text)
    pid = int(facts.get("pid", "0"))
    exit_code = facts.get("last exit code", "").partition(":")[0]
    failed = exit_code not in ("", "0", "(never exited)")
    runs = int(facts.get("runs", "1"))
    if pid:
        state = "starting" if waiting(pid) else "running"
    elif job.get("KeepAlive"):
        state = "crashing" if failed else "starting"
    else:
        # launchd does not start it again without KeepAlive, which the formula rabbitmq does not set.
        state = "failed" if runs else "starting"
    return State(
        state=state,
        enabled=enabled,
        pid=pid,
        since=process_start(pid),
        restarts=max(0, runs - 1),
        reason=f"exit status {exit_code}" if failed else "",
    )
