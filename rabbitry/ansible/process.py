"""Starts Ansible's programs, and reads a playbook's events while it runs."""

from __future__ import annotations

import json
import os
import re
import subprocess
import tempfile
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, field
from pathlib import Path
from typing import IO

from rabbitry.ansible.inventory import cause, command_line_variables, program, sources, variables
from rabbitry.controller import programs
from rabbitry.errors import INTERRUPTED as INTERRUPTED
from rabbitry.errors import Fault, StackError, not_reached, paging
from rabbitry.events import Event, Result, beside_log, faults, parse
from rabbitry.installation import product
from rabbitry.stack.environment import Environment

# What `ansible` prints for a host that it cannot reach.
UNREACHABLE = re.compile(r'UNREACHABLE!.*?"msg": "(.*?)(?:\\r|\\n|(?<!\\)")', re.DOTALL)


@dataclass(frozen=True, kw_only=True)
class Request:
    """What one start of `ansible-playbook` runs: `playbooks` one after another, each named as for
    `playbooks.run`, with the variables `extra`, on `hosts` or on all.
    """

    playbooks: Sequence[str]
    extra: Mapping[str, object] = field(default_factory=dict)
    hosts: Sequence[str] = ()
    check: bool = False
    secret: str | None = field(default=None, repr=False)
    """The password for becoming root that the user has typed."""

    def argv(self, environment: Environment) -> list[str]:
        argv = [program("ansible-playbook"), *sources(environment)]
        argv += ["--check", "--diff"] if self.check else ["--diff"]
        extra = {**command_line_variables(environment), **self.extra}
        argv += ["--extra-vars", json.dumps(extra)] if extra else []
        argv += [f"--limit={','.join(self.hosts)}"] if self.hosts else []
        argv += ["--become-password-file=-"] if self.secret is not None else []
        return [*argv, *(str(path_of(name, environment)) for name in self.playbooks)]


def path_of(playbook: str, environment: Environment) -> Path:
    return product(environment.root) / f"{playbook if '/' in playbook else f'playbooks/{playbook}'}.yml"


def play(
    environment: Environment, request: Request, log: Path, lock: int | None, listen: Callable[[Event], None]
) -> None:
    """Run playbooks and give their events to `listen`; StackError with every fault when a host fails or is
    unreachable. Ansible's output goes to the file `log`.
    """
    results: list[Result] = []
    playbook, hint = request.playbooks[-1], paging(log)
    with log.open("w", encoding="utf-8") as stream:
        process, events = _start(request.argv(environment), environment, stream, request.secret, lock)
        try:
            with events:
                for event in filter(None, map(parse, events)):
                    results += [event] if isinstance(event, Result) else []
                    listen(event)
            code = process.wait()
        except BaseException as error:
            _end(process)
            if isinstance(error, KeyboardInterrupt):
                message = f"the playbook `{playbook}` was interrupted"
                raise StackError(message, hint, exit_code=INTERRUPTED) from error
            raise
    if code:
        found = faults(results) or [_unexplained(playbook, code, log)]
        raise StackError.of(beside_log(fault, log) for fault in found)


@dataclass(frozen=True)
class Execution:
    """A command for a host. It reads `stdin` or the file `source`, and may write to the file `target`."""

    argv: Sequence[str]
    stdin: str = field(repr=False)
    source: Path | None
    target: Path | None
    secret: str | None = field(repr=False)
    """The password for becoming root that the user has typed."""


def execute(environment: Environment, host: str, task: Execution, seconds: float | None) -> programs.Answer:
    """Run a command as root on a host that only Ansible can log in to."""
    with tempfile.TemporaryDirectory(prefix="command-", dir=environment.state) as name:
        folder = Path(name).absolute()
        source, target = task.source or folder / "input", task.target or folder / "output"
        (folder / "input").write_text(task.stdin, encoding="utf-8")
        request = {"argv": list(task.argv), "input": str(source.absolute()), "output": str(target.absolute())}
        (folder / "request.json").write_text(json.dumps(request), encoding="utf-8")
        # An archive may be larger than a /tmp in memory.
        options = ["--extra-vars=ansible_remote_tmp=/var/tmp"] if task.source or task.target else []
        options += ["--module-name=rabbitry.stack.execute", "--args", json.dumps({"directory": str(folder)})]
        said = ad_hoc(environment, [host], options, task.secret, seconds)
        if lost := UNREACHABLE.search(said.output + said.errors) if said.code else None:
            raise StackError.of([not_reached(host, lost[1].strip())])
        if said.code:
            message = f"Ansible cannot run a command on host {host}{cause(said.output + said.errors)}"
            raise StackError(message, "./inv describe", said.lines[-10:])
        answer = json.loads((folder / "answer.json").read_text(encoding="utf-8"))
        output = "" if task.target else target.read_text(encoding="utf-8", errors="replace")
    return programs.Answer(answer["code"], output, answer["errors"])


def ad_hoc(
    environment: Environment,
    hosts: Sequence[str],
    options: Sequence[str],
    secret: str | None,
    seconds: float | None = None,
) -> programs.Answer:
    """Run one module as root; `options` name it and its arguments."""
    argv = [program("ansible"), *sources(environment), ",".join(hosts), "--become", *options]
    argv += ["--become-password-file=-"] if secret is not None else []
    return programs.run(argv, stdin=secret or "", environment=variables(environment), timeout=seconds)


def _start(
    argv: Sequence[str], environment: Environment, log: IO[str], secret: str | None, lock: int | None
) -> tuple[subprocess.Popen[str], IO[str]]:
    """Start Ansible, which reads the password from standard input and writes its events to a pipe.

    If this process is killed, the playbook needs a moment to end, so it has the lock too.
    """
    reader, writer = os.pipe()
    process = subprocess.Popen(
        argv,
        cwd=environment.root,
        env={
            **variables(environment),
            "RABBITRY_EVENTS": f"/dev/fd/{writer}",
            "RABBITRY_COMMAND": programs.typed_command(),
            "RABBITRY_PID": str(os.getpid()),
        },
        pass_fds=[writer] if lock is None else [writer, lock],
        stdin=subprocess.PIPE,
        stdout=log,
        stderr=subprocess.STDOUT,
        encoding="utf-8",
    )
    os.close(writer)
    assert process.stdin is not None
    with process.stdin:
        process.stdin.write(secret or "")
    return process, os.fdopen(reader, encoding="utf-8")


def _end(process: subprocess.Popen[str]) -> None:
    process.terminate()
    try:
        process.wait(timeout=10)
    except subprocess.TimeoutExpired:
        process.kill()
        process.wait()


def _unexplained(playbook: str, code: int, log: Path) -> Fault:
    """The fault when Ansible ended without a failed task, as with a syntax error or a killed process."""
    output = log.read_text(encoding="utf-8", errors="replace")
    lines = [line for line in output.splitlines() if line.strip()]
    return Fault(
        f"the playbook `{playbook}` {programs.describe_exit(code)}{cause(output)}", "", tuple(lines[-15:])
    )
