"""Runs services under systemd. Their defaults, such as the restart delay, are in description.py."""

from __future__ import annotations

import re
import time
from collections.abc import Sequence
from pathlib import Path

from ..placement import selinux
from . import oom, order
from .control import Control, State, SupervisorError, process_start, run, waiting
from .description import CONTROL, LAUNCH, InvalidService, Service, launch_options, unit_problems

HEADER = "# Written by Rabbitry; changes made here are overwritten.\n"
PLAIN = re.compile(r"[A-Za-z0-9_@:,./=+-]+\Z")
RESTART = {"always": "always", "on-failure": "on-failure", "never": "no"}
ESCAPES = {"\\": "\\\\", '"': '\\"', "\n": "\\n", "\r": "\\r", "\t": "\\t"}
# Only options that systemd skips by itself in containers that forbid them, and none that hides users' files.
SANDBOX = (
    "NoNewPrivileges=yes",
    "ProtectSystem=full",
    "ProtectControlGroups=yes",
    "ProtectKernelModules=yes",
    "ProtectKernelTunables=yes",
    "RestrictSUIDSGID=yes",
    "LockPersonality=yes",
)
# By default journald drops a service's lines beyond some hundred a second, errors too. 0 means that default.
ALL_LINES = ("LogRateLimitIntervalSec=1s", "LogRateLimitBurst=1000000")
# The units of servers that an application may use, as the distributions name them. `After=` starts none of
# them, and means nothing for one that the host lacks.
SERVER_UNITS = (
    *(order.RABBITMQ, order.REDIS, order.SENTINEL, "redis", "valkey", "valkey-server"),
    *("postgresql", "mariadb", "mysql", "mysqld"),
)


def word(text: str) -> str:
    """One word for a unit file, quoted where needed; `%` is doubled, since systemd expands it."""
    if PLAIN.match(text):
        return text
    escaped = "".join(ESCAPES.get(c, f"\\x{ord(c):02x}" if CONTROL.match(c) else c) for c in text)
    return '"' + escaped.replace("%", "%%") + '"'


def command(words: list[str] | tuple[str, ...]) -> str:
    """A command line for ExecStart=, where `$` would also be expanded."""
    return " ".join(word(w).replace("$", "$$") for w in words)


def unit_name(service: Service) -> str:
    """The name of the unit that runs the service."""
    return service.unit or f"{service.name}.service"


def unit_path(service: Service) -> str:
    """The path of the service's unit file, or of Rabbitry's drop-in when the service has a packaged unit."""
    unit = f"/etc/systemd/system/{unit_name(service)}"
    return f"{unit}.d/rabbitry.conf" if service.unit else unit


def render(service: Service) -> str:
    """The text of the unit file, or of the drop-in when the service has a packaged `unit`.

    A drop-in does not set command, account and directory: the package does. Raises InvalidService.
    """
    sections = {"Unit": _unit(service), "Service": _service(service)}
    if not service.unit:
        sections["Install"] = ["WantedBy=multi-user.target"]
    for problem in unit_problems(service.unit_options):
        raise InvalidService(service.name, problem)
    for name, lines in service.unit_options.items():
        sections.setdefault(name, []).extend(lines)
    return HEADER + "\n".join("\n".join([f"[{name}]", *lines, ""]) for name, lines in sections.items())


def render_side(service: Service, data: str = "") -> str:
    """The text of the drop-in that sets the service's start order and OOM score; "" when it needs none.

    A server starts only when the disk of its `data` directory is mounted.
    """
    if not oom.score(service):
        return ""
    score = f"OOMScoreAdjust={oom.score(service)}"
    if not order.is_client(service):
        mounts = f"RequiresMountsFor={word(str(Path(data).resolve()))}\n" if data else ""
        wants = f"[Unit]\nWants={delay_unit(service)}\n{mounts}\n" if delay_unit(service) else ""
        return f"{HEADER}{wants}[Service]\n{score}\n"
    after = " ".join(f"{name}.service" for name in SERVER_UNITS)
    # By default systemd stops the whole service when the kernel has killed one of its processes.
    return f"{HEADER}[Unit]\nAfter={after}\n\n[Service]\n{score}\nOOMPolicy=continue\n"


def delay_unit(service: Service) -> str:
    """The name of the helper unit that delays each stop of RabbitMQ or Redis by a second, so that workers
    stop first; "" for other services.
    """
    return f"rabbitry-delay-{service.name}.service" if service.name in (order.RABBITMQ, order.REDIS) else ""


def render_delay(service: Service) -> str:
    """The text of a unit that delays each stop of a server by a second.

    `systemctl stop SERVER WORKER` asks for one stop after the other, and `After=` orders only stops that have
    not begun. During the delay the worker's stop arrives, and the server's then waits for it.
    """
    unit = unit_name(service)
    return (
        f"{HEADER}[Unit]\nDescription=Lets workers that stop with {service.name} end first\n"
        f"PartOf={unit}\nAfter={unit}\nStartLimitIntervalSec=0\n\n"
        "[Service]\nType=oneshot\nRemainAfterExit=yes\nExecStop=/bin/sleep 1\n"
    )


def _unit(service: Service) -> list[str]:
    after = " ".join(f"{name}.service" for name in service.after)
    lines = [] if service.unit else [f"Description={_plain(service.description or service.name)}"]
    if after or not service.unit:
        lines.append(f"After={' '.join(filter(None, ['network.target', after]))}")
    if after:
        lines.append(f"Wants={after}")
    return [*lines, "StartLimitIntervalSec=0"]


def _service(service: Service) -> list[str]:
    lines = [f"Environment={word(f'{key}={value}')}" for key, value in service.environment.items()]
    if service.environment_file:
        lines.append(f"EnvironmentFile={_plain(service.environment_file)}")
    if service.ready.file:
        # A file left over from the last run would make the next start look ready.
        lines.append(f"ExecStartPre=-+/bin/rm -f {command([service.ready.file])}")
    waiting = launch_options(service)
    if service.unit:
        if waiting:
            lines.append(f"ExecStartPre={command([LAUNCH, *waiting, '--', '/bin/true'])}")
    else:
        # SELinux does not let systemd start programs below a home, where an environment may be; LAUNCH is
        # allowed and can start them. It also applies the PATH and the limit of an application's variables.
        launched = waiting or selinux.enabled() or "/venv/bin/" in service.command[0]
        start = [LAUNCH, *waiting, "--", *service.command] if launched else service.command
        group = [f"Group={service.group}"] if service.group else []
        lines = [
            "Type=exec",
            f"User={service.user}",
            *group,
            f"WorkingDirectory={_plain(service.working_dir)}",
            *lines,
        ]
        lines += [f"ExecStart={command(start)}", f"KillSignal=SIG{service.stop_signal}", "KillMode=mixed"]
    lines += [f"Restart={RESTART[service.restart]}", f"RestartSec={service.restart_delay}"]
    lines.append(f"TimeoutStopSec={service.stop_timeout}")
    if service.open_files:
        lines.append(f"LimitNOFILE={service.open_files}")
    if service.memory_limit:
        # With swap a service at its limit would slow the host down instead of losing a process.
        lines += [f"MemoryMax={service.memory_limit}", "MemorySwapMax=0"]
    if service.umask:
        lines.append(f"UMask={service.umask}")
    if service.runtime_dirs:
        lines.append("RuntimeDirectory=" + " ".join(f"rabbitry/{name}" for name in service.runtime_dirs))
    if order.is_client(service):
        lines += ALL_LINES
    return lines if service.unit else [*lines, *SANDBOX]


def _plain(text: str) -> str:
    return text.replace("%", "%%")


PROPERTIES = (
    "LoadState,ActiveState,SubState,MainPID,NRestarts,UnitFileState,NeedDaemonReload,"
    "Result,ExecMainCode,ExecMainStatus,Job"
)
STATES = {
    "active": "running",
    "reloading": "running",
    "activating": "starting",
    "deactivating": "stopping",
    "inactive": "stopped",
    "failed": "failed",
}
# systemd's exit codes for failures before the command was started (systemd.exec, "Process Exit Codes").
SETUP_FAILURES = {
    200: "cannot enter its directory",
    203: "cannot execute its command",
    216: "its group is unknown",
}
SETUP_FAILURES |= {217: "its user is unknown", 226: "cannot set up its sandbox"}


class Systemd(Control):
    """Controls systemd by systemctl, with one call for all services."""

    kind = "systemd"

    def files(self, service: Service, enabled: bool = True) -> dict[str, str]:
        return {unit_path(service): render(service)}

    def side_files(self, service: Service, data: str = "") -> dict[str, str]:
        texts = {}
        if text := render_side(service, data):
            texts[f"/etc/systemd/system/{unit_name(service)}.d/rabbitry-order.conf"] = text
        if unit := delay_unit(service):
            texts[f"/etc/systemd/system/{unit}"] = render_delay(service)
        return texts

    def apply_side_files(self, service: Service, pid: int) -> None:
        oom.adjust(service, pid)
        if unit := delay_unit(service):
            run(["systemctl", "--no-block", "start", unit])

    def limits_memory(self) -> bool:
        return oom.has_memory_controller()

    def states(self, services: Sequence[Service]) -> dict[str, State]:
        if not services:
            return {}
        shown = run(["systemctl", "show", f"--property={PROPERTIES}", "--", *map(unit_name, services)])
        if shown.returncode:
            raise SupervisorError(f"systemd does not answer: {_last(shown.stderr)}", "systemctl status")
        blocks = [
            dict(line.split("=", 1) for line in b.splitlines() if "=" in line)
            for b in shown.stdout.split("\n\n")
        ]
        return {service.name: _state(block) for service, block in zip(services, blocks, strict=True)}

    def reload(self, enable: Sequence[Service], disable: Sequence[Service]) -> None:
        # Enable first and reload then: in the other order units would keep NeedDaemonReload=yes.
        for action, services in (("enable", enable), ("disable", disable)):
            if services:
                self._do(action, services, "--no-reload", "--quiet")
        self._do("daemon-reload", [])

    def start(self, services: Sequence[Service]) -> None:
        programs = Path(LAUNCH).parent
        selinux.restore([programs, *programs.glob("*")])
        if delays := [unit for service in services if (unit := delay_unit(service))]:
            # During a delay the old process would still answer, as if it were the new one.
            run(["systemctl", "stop", *delays])
        self._do("restart", services, "--no-block")

    def stop(self, services: Sequence[Service]) -> None:
        self._do("stop", list(reversed(services)), seconds=60 + sum(s.stop_timeout for s in services))

    def forget(self, services: Sequence[Service]) -> None:
        states = self.states(services)
        existing = [s for s in services if states[s.name].state != "missing"]
        if existing:
            self.stop(existing)
            self._do("disable", existing, "--no-reload", "--quiet")
            # systemd has already unloaded units that just stopped, and `reset-failed` would fail for them.
            now = self.states(existing)
            if failed := [s for s in existing if now[s.name].state == "failed"]:
                self._do("reset-failed", failed)

    def log_command(self, service: Service) -> str:
        if service.log_files:
            return f"sudo tail -n 100 {' '.join(service.log_files)}"
        return f"sudo journalctl -u {unit_name(service)} -n 100 --no-pager"

    def log(self, service: Service, lines: int, position: float | None = None) -> list[str]:
        options = ["--output=cat", "--no-pager", f"--lines={lines}"]
        options += [f"--since=@{position:.3f}"] if position else []
        # With `--since` and without `--reverse`, some versions print the first lines and not the last.
        done = run(["journalctl", "--unit", unit_name(service), *options, "--reverse"])
        return [line.rstrip() for line in done.stdout.splitlines()[::-1]] if done.returncode == 0 else []

    def log_since(self, service: Service, lines: int, moment: float) -> list[str]:
        return self.log(service, lines, moment)

    def _do(self, action: str, services: Sequence[Service], *options: str, seconds: float = 120) -> None:
        units = [unit_name(service) for service in services]
        command = ["systemctl", *options, action, *units]
        done = run(command, seconds)
        if done.returncode:
            raise SupervisorError(
                f"`{' '.join(command)}` failed: {_last(done.stderr)}", f"systemctl status {' '.join(units)}"
            )

    def log_position(self, service: Service) -> float:
        return time.time()


def enable_again(unit: str) -> None:
    """Enable a unit without starting it, unless it is gone or masked. Raises SupervisorError."""
    if run(["systemctl", "is-enabled", "--", unit]).stdout.strip() != "disabled":
        return
    done = run(["systemctl", "enable", "--quiet", "--", unit])
    if done.returncode:
        raise SupervisorError(f"`{unit}` cannot be enabled: {_last(done.stderr)}", f"systemctl status {unit}")


def _state(block: dict[str, str]) -> State:
    state = STATES.get(block["ActiveState"], "starting")
    if block["LoadState"] == "not-found":
        state = "missing"
    elif block["SubState"] in ("auto-restart", "auto-restart-queued"):
        state = "crashing"
    elif state in ("stopped", "failed") and block.get("Job"):
        state = "starting"  # its start waits for that of a server
    pid = int(block.get("MainPID", "0"))
    if state == "running" and waiting(pid):
        state = "starting"
    return State(
        state=state,
        enabled=block["UnitFileState"].startswith("enabled"),
        pid=pid,
        since=process_start(pid),
        restarts=int(block.get("NRestarts", "0")),
        reason=_reason(block),
        stale=block["NeedDaemonReload"] == "yes",
    )


def _reason(block: dict[str, str]) -> str:
    if block["LoadState"] not in ("loaded", "not-found"):
        return f"its unit is {block['LoadState']}"
    code, status = block.get("ExecMainCode", "0"), int(block.get("ExecMainStatus", "0"))
    if code == "1" and status in SETUP_FAILURES:
        return SETUP_FAILURES[status]
    if code == "1":
        return f"exit status {status}"
    return (
        f"killed by signal {status}" if code in ("2", "3") else block.get("Result", "").replace("success", "")
    )


def _last(text: str) -> str:
    return next(iter(reversed(text.strip().splitlines())), "it printed no message")
