"""Runs services under Rabbitry's own supervisord, on hosts without an init system."""

from __future__ import annotations

import http.client
import re
import shlex
import shutil
import socket
import time
import xmlrpc.client
from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import Any, TypedDict

from ..waiting import wait_while
from . import oom, order
from .control import Control, State, SupervisorError, alive, log_path, process_start, run, tail, waiting
from .description import CONTROL, LOGS, RUN, InvalidService, Service, launch_command

CONF = "/etc/rabbitry/supervisord.conf"
PROGRAMS = "/etc/rabbitry/supervisor.d"
SOCKET = f"{RUN}/supervisor.sock"
PIDFILE = f"{RUN}/supervisord.pid"
RUNTIME_FILES = (SOCKET, PIDFILE, f"{RUN}/supervisor.lock")
LOG = f"{LOGS}/supervisord.log"
HEADER = "; Written by Rabbitry; changes made here are overwritten.\n"
RESTART = {"always": "true", "on-failure": "unexpected", "never": "false"}
SPECIAL = re.compile(r"\s[;#]|%\(here\)s")

MAIN = f"""{HEADER}
[unix_http_server]
file={SOCKET}
chmod=0700

[supervisord]
logfile={LOG}
logfile_maxbytes=1MB
logfile_backups=3
childlogdir={LOGS}
pidfile={PIDFILE}
identifier=rabbitry
user=root

[rpcinterface:supervisor]
supervisor.rpcinterface_factory=supervisor.rpcinterface:make_main_rpcinterface

[supervisorctl]
serverurl=unix://{SOCKET}

[include]
files={PROGRAMS}/*.conf
"""


def program_path(name: str) -> str:
    """The path of a service's configuration file for supervisord."""
    return f"{PROGRAMS}/{name}.conf"


def render(service: Service, autostart: bool = True) -> str:
    """The text of a service's configuration file for supervisord; with `autostart` the service starts when
    supervisord does. Raises InvalidService for values that the format does not support.
    """
    if service.group and service.group != service.user:
        problem = f"supervisord cannot run user `{service.user}` with group `{service.group}`"
        raise InvalidService(service.name, problem, f"sudo usermod --gid {service.group} {service.user}")
    if not service.command:
        raise InvalidService(service.name, "supervisord needs a `command`")
    options = {
        "command": _command(service),
        "user": service.user,
        "directory": _value(service, "working_dir", service.working_dir),
        "environment": _environment(service),
        "autostart": "true" if autostart else "false",
        "autorestart": RESTART[service.restart],
        "exitcodes": "0",
        # A process that ends sooner counts as a failed start, which is repeated at growing intervals.
        "startsecs": str(max(3, round(service.restart_delay))),
        "startretries": "1000000",
        "stopsignal": service.stop_signal,
        "stopwaitsecs": str(service.stop_timeout),
        "stopasgroup": "false",
        "killasgroup": "true",
        "priority": _priority(service),
        "redirect_stderr": "true",
        "stdout_logfile": log_path(service),
        "stdout_logfile_maxbytes": "10MB",
        "stdout_logfile_backups": "3",
    }
    if service.umask:
        options["umask"] = service.umask
    lines = [f"[program:{service.name}]", *(f"{key}={value}" for key, value in options.items())]
    # supervisord ignores this section: libexec/supervisor-start reads it to create directories after a
    # reboot.
    lines += ["", f"[rabbitry:{service.name}]", f"runtime_dirs={' '.join(service.runtime_dirs)}"]
    return HEADER + "\n".join([*lines, ""])


def _priority(service: Service) -> str:
    """The service's `priority` for supervisord, which stops the highest numbers first when it ends."""
    if order.is_client(service) or service.name == order.WATCHER:
        return "300"
    return "200" if service.after else "100"


def _command(service: Service) -> str:
    words = launch_command(service)
    for word in words:
        if CONTROL.search(word):
            problem = f"supervisord does not support the control character in `command` word {word!r}"
            raise InvalidService(service.name, problem)
    # Even within quotes the parser ends a line at a blank before `;` or `#`, and replaces %(here)s. Closing
    # and reopening the quotes splits such sequences.
    return SPECIAL.sub(lambda found: found[0][0] + "''" + found[0][1:], shlex.join(words)).replace("%", "%%")


def _environment(service: Service) -> str:
    values = {"RABBITRY_SERVICE": service.name, **service.environment}
    return ",".join(f"{key}={_quote(service, key, value)}" for key, value in values.items())


def _quote(service: Service, key: str, text: str) -> str:
    quote = '"' if '"' not in text else "'"
    if quote in text or text.strip("\"'") != text:
        raise InvalidService(
            service.name,
            f"supervisord does not support the quotes in `environment.{key}`",
            f"put {key} into a file and name it in `environment_file`",
        )
    return quote + _value(service, f"environment.{key}", text) + quote


def _value(service: Service, key: str, text: str) -> str:
    if CONTROL.search(text) or SPECIAL.search(text):
        problem = (
            f"supervisord does not support a control character, ` ;`, ` #` or `%(here)s` in `{key}`: {text!r}"
        )
        raise InvalidService(service.name, problem, "put it into a file and name that in `environment_file`")
    return text.replace("%", "%%")


SECONDS = 30
LOG_LINES = 1000


class UnixConnection(http.client.HTTPConnection):
    """A connection to an HTTP server at a Unix socket."""

    def __init__(self, path: str, seconds: float) -> None:
        super().__init__("localhost", timeout=seconds)
        self.path = path

    def connect(self) -> None:
        self.sock = socket.socket(socket.AF_UNIX)
        self.sock.settimeout(self.timeout)
        self.sock.connect(self.path)


class _Transport(xmlrpc.client.Transport):
    def make_connection(self, host: Any) -> http.client.HTTPConnection:
        return UnixConnection(SOCKET, SECONDS)


def call(method: str, *arguments: Any) -> Any:
    """Call a method of supervisord's XML-RPC API and return its result. Raises OSError when supervisord does
    not run, and xmlrpc's Fault when it refuses.
    """
    # Connect anew each time: an old connection is broken after supervisord was restarted.
    with xmlrpc.client.ServerProxy("http://localhost/RPC2", transport=_Transport()) as proxy:
        return getattr(proxy.supervisor, method)(*arguments)


class ProcessInfo(TypedDict):
    """The state of one program as supervisord's API reports it, with only the keys that Rabbitry reads."""

    name: str
    statename: str
    exitstatus: int
    pid: int
    spawnerr: str


def processes() -> dict[str, ProcessInfo]:
    """{name: process information} of supervisord's programs; empty when it does not run."""
    return {info["name"]: info for info in _ask("getAllProcessInfo") or ()}


def pid() -> int:
    """The pid of the running supervisord; 0 when none answers, as while it ends."""
    return int(_ask("getPID") or 0)


def _ask(method: str) -> Any:
    try:
        return call(method)
    except (OSError, http.client.HTTPException, xmlrpc.client.Fault):
        return None


def crashes() -> dict[str, tuple[int, str]]:
    """{program: (number of crashes since it was last stopped, how it last ended)}, from supervisord's log."""
    by_program: dict[str, tuple[int, str]] = {}
    for line in tail(LOG, LOG_LINES):
        head, _, rest = line.partition(": ")
        action, (name, _, how) = head.rpartition(" ")[2], rest.partition(" ")
        if action in ("exited", "spawnerr"):
            by_program[name] = (by_program.get(name, (0, ""))[0] + 1, how.strip("()").partition(";")[0])
        elif action == "stopped":
            by_program[name] = (0, "")
        elif "supervisord started with pid" in line:
            by_program.clear()
    return by_program


STARTER = "/opt/rabbitry/libexec/supervisor-start"
LEFTOVERS = "/opt/rabbitry/libexec/end-leftovers"
STATES = {
    "STOPPED": "stopped",
    "STARTING": "running",
    "RUNNING": "running",
    "BACKOFF": "crashing",
    "STOPPING": "stopping",
    "EXITED": "stopped",
    "FATAL": "failed",
    "UNKNOWN": "failed",
}
END_SECONDS = 20
YOUNG_SECONDS = 1  # a process that has run this long counts as running, even before `startsecs`
ENDED = ("stopped", "crashing", "failed", "missing")


class Supervisord(Control):
    """Controls supervisord over its socket; the script `supervisor-start` starts supervisord itself."""

    kind = "supervisord"
    main_files: Mapping[str, str] = {CONF: MAIN}
    packages = ("supervisor",)
    directories: Mapping[str, str] = {LOGS: "0750"}
    programs = ("launch", "supervisor-start", "end-leftovers")

    def files(self, service: Service, enabled: bool = True) -> dict[str, str]:
        return {program_path(service.name): render(service, enabled)}

    def side_files(self, service: Service, data: str = "") -> dict[str, str]:
        # libexec/launch reads it.
        return {f"{PROGRAMS}/{service.name}.oom_score_adj": f"{oom.score(service)}\n"}

    def apply_side_files(self, service: Service, pid: int) -> None:
        oom.adjust(service, pid)

    def installed(self) -> bool:
        return shutil.which("supervisord", path="/usr/local/bin:/usr/bin:/bin") is not None

    def states(self, services: Sequence[Service]) -> dict[str, State]:
        information = processes()
        ended = crashes() if information else {}
        return {s.name: _state(s, information.get(s.name), *ended.get(s.name, (0, ""))) for s in services}

    def reload(self, enable: Sequence[Service], disable: Sequence[Service]) -> None:
        """Nothing to do: `start` reads the files, which also say whether a program starts at boot."""

    def start(self, services: Sequence[Service]) -> None:
        names = [service.name for service in services]
        alive_before = pid()
        self._stop(services)
        for service in services:
            if service.ready.file:
                Path(service.ready.file).unlink(missing_ok=True)
        # No time limit: the script first ends leftover processes, which may have long stop times.
        _do([STARTER], "supervisord does not start")
        if alive_before:
            self._renew(names)
        for name in names:
            _change("startProcess", name, "started", "ALREADY_STARTED")

    def stop(self, services: Sequence[Service]) -> None:
        self._stop(services)
        self._end_leftovers([service.name for service in services])

    def _stop(self, services: Sequence[Service]) -> None:
        for priority in sorted({_priority(service) for service in services}, reverse=True):
            self._stop_together([service for service in services if _priority(service) == priority])

    def _stop_together(self, services: Sequence[Service]) -> None:
        by_name = {service.name: service for service in services}
        if not pid():
            return

        def running() -> list[str]:
            # Each time: a program that has just died is NOT_RUNNING, and supervisord then starts it again.
            for name in reversed(by_name):
                _change("stopProcess", name, "stopped", "NOT_RUNNING", "BAD_NAME")
            return [name for name, state in self.states(services).items() if state.state not in ENDED]

        if left := wait_while(running, max((s.stop_timeout for s in services), default=0) + 15):
            hint = self.log_command(by_name[left[0]])
            raise SupervisorError(f"service `{left[0]}` does not stop", hint)

    def forget(self, services: Sequence[Service]) -> None:
        self.stop(services)
        for name in set(processes()).intersection(service.name for service in services):
            call("removeProcessGroup", name)

    def finish(self) -> None:
        process = pid()
        if process and all(info["pid"] == 0 for info in processes().values()):
            call("shutdown")
            # Wait for the end of the process, since it deletes its socket and pid file last.
            if wait_while(lambda: alive(process), END_SECONDS, 0.02):
                raise SupervisorError(f"supervisord did not exit within {END_SECONDS} s", f"ps -p {process}")
        if not pid():
            self._end_leftovers([])
            for name in RUNTIME_FILES:
                Path(name).unlink(missing_ok=True)

    def _end_leftovers(self, names: Sequence[str]) -> None:
        if Path(LEFTOVERS).exists():
            _do([LEFTOVERS, "--keep-below", str(pid()), *names], "leftover processes do not exit")

    def _renew(self, names: Sequence[str]) -> None:
        """Make supervisord read its files again, and load the changed programs."""
        try:
            added, changed, _removed = call("reloadConfig")[0]
        except xmlrpc.client.Fault as fault:
            said = fault.faultString
            raise SupervisorError(f"supervisord refuses its files: {said}", f"sudo tail {LOG}") from None
        for name in names:
            if name in changed:
                call("removeProcessGroup", name)
            if name in changed or name in added:
                call("addProcessGroup", name)


def _change(method: str, name: str, done: str, *harmless: str) -> None:
    """Start or stop the program `name` by supervisord's API `method`, without waiting. Raises
    SupervisorError, which says that it cannot be `done` ("started"), unless the refusal has one of the
    `harmless` codes.
    """
    try:
        call(method, name, False)
    except xmlrpc.client.Fault as fault:
        if not any(word in fault.faultString for word in harmless):
            raise SupervisorError(f"service `{name}` cannot be {done}: {fault.faultString}") from None


def _do(command: Sequence[str], problem: str) -> None:
    done = run(command, seconds=None)
    if done.returncode:
        raise SupervisorError(done.stderr.strip() or problem, f"sudo tail {LOG}")


def _state(service: Service, info: ProcessInfo | None, crashed: int, how: str) -> State:
    path = Path(program_path(service.name))
    text = path.read_text(encoding="utf-8") if path.is_file() else ""
    enabled = "\nautostart=true\n" in text
    if info is None:
        return State(state="stopped" if text else "missing", enabled=enabled)
    state, status, process = STATES[info["statename"]], info["exitstatus"], info["pid"]
    if info["statename"] == "EXITED":
        is_restarted = service.restart == "always" or (service.restart == "on-failure" and status)
        state = "crashing" if is_restarted else "failed" if status else "stopped"
    since = process_start(process)
    is_young = info["statename"] == "STARTING" and time.time() - since < YOUNG_SECONDS
    if state == "running" and (is_young or waiting(process) or not alive(process)):
        state = "starting"
    reason = "" if state == "running" else how or info["spawnerr"]
    return State(state=state, enabled=enabled, pid=process, since=since, restarts=crashed, reason=reason)
