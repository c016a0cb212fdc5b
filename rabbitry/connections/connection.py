"""The one way by which commands reach a host. Its kinds are in local.py, ssh.py and container.py."""

from __future__ import annotations

import contextlib
import shlex
from abc import ABC, abstractmethod
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path
from types import ModuleType
from typing import TYPE_CHECKING, Any

from ansible_collections.rabbitry.stack.plugins.module_utils.messages.errors import HintedError, Unexpected
from ansible_collections.rabbitry.stack.plugins.module_utils.packing import pack
from ansible_collections.rabbitry.stack.plugins.module_utils.packing.call import ISOLATED, Call
from ansible_collections.rabbitry.stack.plugins.module_utils.services import log_lines
from ansible_collections.rabbitry.stack.plugins.module_utils.services.log_lines import Line, Wanted
from ansible_collections.rabbitry.stack.plugins.plugin_utils.guard import environment_in as environment_in

from rabbitry import report, unexpected
from rabbitry.ansible import host_lock
from rabbitry.connections import supervisors
from rabbitry.controller import programs
from rabbitry.errors import Fault, StackError
from rabbitry.events import Waiting
from rabbitry.installation import PRODUCT, as_typed, for_this_installation
from rabbitry.stack.environment import Environment
from rabbitry.stack.model import App, Endpoint, Host, Stack

if TYPE_CHECKING:
    from ansible_collections.rabbitry.stack.plugins.module_utils.facts.evidence.question import DockerFacts

# Prints whose stack a host has. It is for the shell, because playbooks also run it before there is a Python.
WHOSE_STACK = PRODUCT / "plugins/plugin_utils/host_environment.sh"
UNREADABLE = "unreadable"
# Runs a server's own program, also for a login without the directories of Homebrew or of the system.
WITH_SBIN = 'PATH="$PATH:/usr/sbin:/opt/homebrew/sbin:/usr/local/sbin" exec "$0" "$@"'
# Runs a program, and ends it when standard input is closed. Without a terminal, ssh sends it no signal.
UNTIL_INPUT_ENDS = 'exec 3<&0; { cat <&3; kill $$; } >/dev/null 2>&1 & exec "$@"'

Address = tuple[str, int]


@dataclass(frozen=True)
class Command:
    """A command for this machine, and what it must read first from standard input, such as a password."""

    argv: Sequence[str]
    stdin: str = ""


@dataclass(frozen=True)
class Streams:
    """Local files for a command's standard streams: it reads `source`, and writes its output to `target`."""

    source: Path | None = None
    target: Path | None = None

    def around(self, argv: Sequence[str]) -> list[str]:
        """Wrap the command `argv` in a shell that redirects its streams to these files; the content of
        `source` follows what is on standard input.
        """
        words = list(argv)
        if self.source:
            words = ["sh", "-c", 'cat - "$0" | "$@"', str(self.source.absolute()), *words]
        if self.target:
            words = ["sh", "-c", 'umask 077; exec "$@" >"$0"', str(self.target.absolute()), *words]
        return words


NO_FILES = Streams()


class Connection(ABC):
    """The connection to one host of a stack. It runs commands and Python functions there, with the rights
    that the files of the host's services need.

    Every method raises StackError when the host cannot be reached or refuses these rights.
    """

    def __init__(self, environment: Environment, stack: Stack, host: Host) -> None:
        self.environment, self.stack, self.host = environment, stack, host

    @abstractmethod
    def enter(self) -> None:
        """Get access now. That may ask for a password, which a progress display would disturb."""

    @abstractmethod
    def _privileged(self, argv: Sequence[str]) -> Command:
        """Return the local command that runs `argv` on the host with privileges, without any prompt."""

    @abstractmethod
    def _on_terminal(self, argv: Sequence[str], *, has_terminal: bool) -> list[str]:
        """Return the local command that runs `argv` on the host with privileges and with the user's terminal,
        on which sudo may ask for a password.
        """

    @abstractmethod
    def _unprivileged(self, argv: Sequence[str]) -> list[str] | None:
        """Return the local command that runs `argv` on the host with the user's own rights; None if only
        Ansible can log in.
        """

    @abstractmethod
    def _python(self, *, privileged: bool = True) -> list[str]:
        """The words that start Python on the host."""

    def needs_ansible(self) -> bool:
        """Whether each command on the host takes a start of Ansible, because only that can log in there."""
        return False

    def check_terminal(self) -> None:  # noqa: B027
        """Raise StackError if it is already known that an interactive command cannot become root here."""

    def run(
        self, argv: Sequence[str], *, stdin: str = "", seconds: float | None = None, files: Streams = NO_FILES
    ) -> programs.Answer:
        """Run a command on the host. The time at a password prompt is not in `seconds`."""
        command = self._privileged(argv)
        return programs.run(files.around(command.argv), stdin=command.stdin + stdin, timeout=seconds)

    def output(self, argv: Sequence[str]) -> str:
        """Run a command on the host and return its standard output; raises StackError when it fails."""
        answer = self.run(argv)
        if answer.code:
            message = f"`{shlex.join(argv)[:100]}` {programs.describe_exit(answer.code)} on {self.host.name}"
            raise StackError(message, "./inv status", answer.lines[-15:])
        return answer.output

    def call(self, call: Call, seconds: float | None = None) -> Any:
        """Run a function of module_utils on the host and return its result. The code is sent along, so the
        host needs no file of Rabbitry.
        """
        words, stdin = self._serving(call)
        try:
            return self._result(call, self.run([*self._python(), *words], stdin=stdin, seconds=seconds))
        except programs.TooSlow as error:
            raise self._too_slow(seconds) from error

    def peek(self, call: Call, seconds: float) -> Any:
        """Run a function of module_utils on the host with the user's own rights, so without a password, and
        return its result; None if only Ansible can log in.
        """
        words, stdin = self._serving(call)
        argv = self._unprivileged([*self._python(privileged=False), *words])
        try:
            return argv and self._result(call, programs.run(argv, stdin=stdin, timeout=seconds))
        except programs.TooSlow as error:
            raise self._too_slow(seconds) from error

    def _serving(self, call: Call) -> tuple[list[str], str]:
        """Return the arguments and the standard input with which Python on the host carries out `call`."""
        return call.packed()

    def _program(self, module: ModuleType) -> list[str]:
        """Return Python's arguments that run a module of module_utils and leave standard input to it."""
        return [ISOLATED, "-c", *pack.program(module)]

    def _result(self, call: Call, answer: programs.Answer) -> Any:
        try:
            return call.result(answer.output, answer.errors)
        except Unexpected as error:
            on_host = Unexpected(f"on host {self.host.name}: {error.message}", log=error.log)
            raise unexpected.saved(on_host) from error
        except HintedError as error:
            message = error.message
            if self.host.name not in message:
                message += f" on host {self.host.name}"
            raise StackError(message, error.hint or "./inv up", error.log) from error

    def _too_slow(self, seconds: float | None) -> StackError:
        return StackError(f"host {self.host.name} gave no answer within {seconds:g} s", "./inv doctor")

    def facts(self, *, logs: bool) -> DockerFacts | None:
        """Return what Docker knows of the stack's containers, for the checks; None for a host without
        containers.
        """
        return None

    def whose_stack(self) -> str:
        """Ask the host which environment's stack it has, and return the output of the script WHOSE_STACK.
        That is "" if the host cannot be reached, and UNREADABLE if only Ansible can log in.
        """
        output = self.run_as_user(WHOSE_STACK.read_text(encoding="utf-8"))
        return UNREADABLE if output is None else output

    def run_as_user(self, script: str) -> str | None:
        """Run a shell script on the host with the user's own rights, and return its output; None if only
        Ansible can log in.

        It is "" for a host that cannot be reached, of which `lost` knows from then on.
        """
        argv = self._unprivileged(["sh", "-c", script])
        try:
            return programs.run(argv, timeout=15.0).output if argv else None
        except StackError:
            return ""

    def lost(self) -> Fault | None:
        """Return the fault if this command has already failed to reach the host; else None."""
        return None

    def is_known_as_own(self, answer: str) -> bool:
        """Whether the host is known to have this environment's stack, so that no playbook has to check that;
        `answer` is the result of `whose_stack`.
        """
        # A model that is up to date was written after the guard had passed.
        return UNREADABLE not in answer.split() or self.environment.is_described

    @contextlib.contextmanager
    def addresses(self, endpoints: Mapping[str, Endpoint]) -> Iterator[dict[str, Address]]:
        """Yield, by name, the addresses at which this machine reaches the host's servers, where these differ
        from the endpoints; any tunnels stay open until the block ends.
        """
        yield {}

    def tunnel_command(self, endpoints: Mapping[str, Endpoint]) -> str:
        """The command with which a user reaches these servers from this machine; "" if none is needed."""
        return ""

    def by_hand(self, line: str) -> tuple[str, str]:
        """Return two texts for a message that tells the user to run `line` on the host: ` on HOST` ("" for
        this machine), and the command to type.
        """
        return "", line

    def stop(self, names: Sequence[str]) -> None:
        """Stop services, and wait until they have ended."""
        if argv := supervisors.control(self.host, "stop", names):
            self.output(argv)
        else:
            self.switch(names, "stopped")

    def restart(self, name: str) -> None:
        """Restart a service."""
        if argv := supervisors.control(self.host, "restart", [name]):
            self.output(argv)
        else:
            self.switch([name], "restarted")

    def restart_worker(self, name: str, *, only_wait: bool = False) -> list[Fault]:
        """Replace a worker as `deploy` does, and return warnings once the new process takes tasks.

        With `only_wait` that process has been started already. Raises StackError if it does not work.
        """
        with self._telling():
            return self._restart_worker(name, only_wait=only_wait)

    def finish_tasks(self, name: str, *, stops: bool) -> list[Fault]:
        """Wait for a worker's tasks while it takes others; with `stops`, stop it after its tasks."""
        with self._telling():
            return [Fault(note["message"], note["hint"]) for note in self._finish_tasks(name, stops=stops)]

    def _telling(self) -> contextlib.AbstractContextManager[None]:
        """Print what the host waits for, until the block ends."""
        hear = report.Progress().hear
        return host_lock.renewing(lambda: hear(Waiting(self.host.name, self._awaited())))

    def _awaited(self) -> str:
        return str(self.call(Call("records.current_run", "awaited", {}), 30))

    def _finish_tasks(self, name: str, *, stops: bool) -> list[dict[str, str]]:
        return list(
            self.call(Call("releases.calls.restart_worker", "finish_tasks", {"name": name, "stops": stops}))
        )

    def _restart_worker(self, name: str, *, only_wait: bool) -> list[Fault]:
        call = Call("releases.calls.restart_worker", "restart_worker", {"name": name, "only_wait": only_wait})
        answer = self.call(call)
        notes = [Fault(**note) for note in answer["notes"]]
        if fault := answer["fault"]:
            raise StackError(fault["message"], fault["hint"], fault["log"], more=notes)
        return notes

    def switch(self, names: Sequence[str], state: str) -> None:
        """Put services into the state `started`, `stopped` or `restarted` as `up` and `down` do."""
        self.call(Call("services.request", "by_name", {"names": names, "state": state}))

    def log(self, names: Sequence[str], count: int) -> list[str]:
        """The last lines of each service's log; of several services, each has a heading."""
        return self.output(supervisors.logs(self.host, names, count)).splitlines()

    def timed_log(self, names: Sequence[str], wanted: Wanted) -> list[Line]:
        """Return the log lines of the services `names` that pass the filter `wanted`, with their times."""
        host = self.host
        call = Call.of(
            log_lines.read, supervisor=host.supervisor, names=names, folder=host.logs, wanted=wanted
        )
        return [Line(**line) for line in self.call(call)]

    def follow_command(self, names: Sequence[str], count: int) -> Command:
        """The command that prints the services' logs without a terminal, until its input is closed."""
        argv = supervisors.logs(self.host, names, count, follow=True)
        return self._privileged(["sh", "-c", UNTIL_INPUT_ENDS, "sh", *argv])

    def follow(self, names: Sequence[str], count: int) -> int:
        """Print the services' logs until Ctrl-C; returns the exit code."""
        self.check_terminal()
        argv = supervisors.logs(self.host, names, count, follow=True)
        return programs.call(self._on_terminal(argv, has_terminal=True))

    def broker_flushes(self) -> str:
        """Whether each write of this host's RabbitMQ is flushed: `yes`, `no`, `impossible` or `unknown`."""
        return self.peek(Call("facts.evidence.rabbitmq_files", "flushes", {}), 5) or "unknown"

    def server_output(self, service: str, argv: Sequence[str]) -> str:
        """Run a server's own tool, such as rabbitmqctl, where `service` runs, and return its output."""
        return self.output(["sh", "-c", WITH_SBIN, *argv])

    def in_release(self, app: App, command: Sequence[str], *, has_terminal: bool) -> list[str]:
        """The command for the user's terminal that runs `command` as the application, in its release."""
        self.check_terminal()
        argv = [*self._python(privileged=False), *self._in_release(app, command)]
        return self._on_terminal(argv, has_terminal=has_terminal)

    def piped(self, app: App, command: Sequence[str]) -> Command:
        """Return the local command that runs `command` as the application, in its release, with standard
        streams that are pipes of the caller.
        """
        return self._privileged([*self._python(), *self._in_release(app, command)])

    def _in_release(self, app: App, command: Sequence[str]) -> list[str]:
        from ansible_collections.rabbitry.stack.plugins.module_utils.releases import user_command

        return [*self._program(user_command), app.home, *self._hints(), self.host.name, *command]

    def _hints(self) -> tuple[str, str]:
        """Return Rabbitry's program name and the option that chooses the environment, from which code on the
        host builds the commands in its hints.
        """
        return as_typed(for_this_installation("./inv ")).strip(), self.environment.option

    def data_directory(self, app: App) -> str:
        """The directory that `RABBITRY_DATA` names for an application."""
        from ansible_collections.rabbitry.stack.plugins.module_utils.backup import folder

        return folder.of_application(f"{self.prefix}/var/lib/rabbitry", "data", app.name, app.home)

    @property
    def prefix(self) -> str:
        """What stands before /etc and /var in Rabbitry's paths: Homebrew's prefix on a Mac."""
        return self.host.logs.removesuffix("/var/log/rabbitry")

    def on_files(
        self, module: ModuleType, arguments: Sequence[str], files: Streams, app: App | None = None
    ) -> programs.Answer:
        """Run a Python module of module_utils as a program on the host, where it sees the files of `app` if
        one is given, and return its exit code and output. `files` are local files for its input and output.
        """
        return self.run([*self._python(), *self._program(module), *arguments], files=files)
