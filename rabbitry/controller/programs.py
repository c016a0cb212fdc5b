"""Starts programs on this machine; only this module and ansible/process.py do that."""

from __future__ import annotations

import contextlib
import os
import platform
import re
import select
import selectors
import shlex
import signal
import subprocess
import sys
import tempfile
import threading
import time
from collections.abc import Callable, Generator, Iterator, Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import IO, Any, NoReturn

from ansible_collections.rabbitry.stack.plugins.module_utils.host.programs import find, search_path

from rabbitry.errors import StackError


@dataclass(frozen=True)
class Answer:
    """The exit code and the output of a program."""

    code: int
    output: str
    errors: str

    @property
    def lines(self) -> tuple[str, ...]:
        """All lines of its output, standard error last."""
        return (*self.output.splitlines(), *self.errors.splitlines())


class TooSlow(StackError):
    """Raised when a program has reached its time limit and was ended."""


def typed_command() -> str:
    """The command that the user has typed, for hints that repeat it."""
    return shlex.join(["./inv", *sys.argv[1:]])


def describe_exit(code: int) -> str:
    """An exit code in words, for messages."""
    return f"exited with status {code}" if code >= 0 else f"was killed by signal {-code}"


# Variables for the user's language and Python, which may disturb other programs.
FOREIGN = re.compile(r"LANG|LANGUAGE|LC_.*|PYTHON.*")


def inherited() -> dict[str, str]:
    """The environment variables for a program: the user's, but with messages in English and UTF-8."""
    kept = {name: value for name, value in os.environ.items() if not FOREIGN.fullmatch(name)}
    return {**kept, "PATH": search_path(), "LC_ALL": "en_US.UTF-8" if is_mac() else "C.UTF-8"}


def tools() -> dict[str, str]:
    """The variable PATH with the programs of this Python's environment before all others."""
    return {"PATH": f"{Path(sys.executable).parent}{os.pathsep}{search_path()}"}


def is_root() -> bool:
    return os.geteuid() == 0


def is_mac() -> bool:
    """Whether this machine runs macOS, where the stack needs no root."""
    return platform.system() == "Darwin"


def run(
    argv: Sequence[str],
    *,
    stdin: str = "",
    timeout: float | None = None,
    folder: Path | None = None,
    environment: Mapping[str, str] | None = None,
    new_session: bool = False,
) -> Answer:
    """Run a program and return its output; StackError when it is missing or takes too long.

    In a `new_session` the program has no terminal.
    """
    try:
        done = subprocess.run(
            argv,
            input=stdin,
            capture_output=True,
            encoding="utf-8",
            errors="replace",
            timeout=timeout,
            cwd=folder,
            env={**inherited(), **(environment or {})},
            start_new_session=new_session,
        )
    except OSError as error:
        raise _missing(argv, error) from error
    except subprocess.TimeoutExpired as error:
        raise TooSlow(f"`{argv[0]}` gave no answer within {timeout:g} s", shlex.join(argv)) from error
    return Answer(done.returncode, done.stdout, done.stderr)


def call(
    argv: Sequence[str],
    *,
    folder: Path | None = None,
    environment: Mapping[str, str] | None = None,
) -> int:
    """Run a program that uses this terminal; returns its exit code."""
    try:
        process = subprocess.Popen(argv, cwd=folder, env={**inherited(), **(environment or {})})
    except OSError as error:
        raise _missing(argv, error) from error
    try:
        return process.wait()
    except KeyboardInterrupt:
        # Ctrl-C also goes to the program, so wait until it has ended.
        return process.wait()


def start(
    argv: Sequence[str], *, folder: Path, environment: Mapping[str, str], keep: Sequence[int]
) -> subprocess.Popen[bytes]:
    """Start a program with these variables alone, with pipes for its input and all its output.

    It has no terminal, so Ctrl-C does not reach it. It inherits the descriptors `keep`.
    """
    return _piped(argv, cwd=folder, env=environment, pass_fds=keep, start_new_session=True)


def replace_process(argv: Sequence[str]) -> NoReturn:
    """Replace this process by a program, which takes over its terminal, pipes, signals and exit code."""
    words = list(argv)
    sys.stdout.flush()
    # Python ignores these signals, and the new program would inherit that.
    ignored = {number: signal.signal(number, signal.SIG_DFL) for number in (signal.SIGPIPE, signal.SIGXFSZ)}
    try:
        os.execvp(find(words[0]) or words[0], words)
    except OSError as error:
        raise _missing(words, error) from error
    finally:
        # This process goes on, and must not end at the next connection that a server closes.
        for number, handler in ignored.items():
            signal.signal(number, handler)


def follow(
    argv: Sequence[str],
    hear: Callable[[str], None],
    *,
    folder: Path,
    environment: Mapping[str, str],
    seconds: float,
) -> int:
    """Run a program and call `hear` with each line of its output at once; returns its exit code.

    The program and its child processes are ended after `seconds`, and if `hear` raises an error.
    """
    process = subprocess.Popen(
        argv,
        cwd=folder,
        env={**inherited(), **environment},
        stdin=subprocess.DEVNULL,
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        encoding="utf-8",
        errors="replace",
        start_new_session=True,
    )
    timer = threading.Timer(seconds, _end_group, [process.pid])
    timer.start()
    try:
        with process:
            assert process.stdout is not None
            for line in process.stdout:
                hear(line.rstrip("\n"))
    except BaseException:
        _end_group(process.pid)
        raise
    finally:
        timer.cancel()
    return process.returncode


def side_by_side(
    commands: Mapping[str, tuple[Sequence[str], str]],
) -> Generator[tuple[str, str | int], None, None]:
    """Run programs at once, and yield each one's name with each of its lines, and last with its exit code.

    `commands` has by name the words of a program and what it reads first. Its input then stays open until the
    generator is closed, which ends the programs.
    """
    with contextlib.ExitStack() as stack, selectors.DefaultSelector() as outputs:
        unfinished = dict.fromkeys(commands, b"")
        for name, (argv, stdin) in commands.items():
            process = stack.enter_context(_piped(argv, env=inherited()))
            stack.callback(_terminate, process)
            _send(process, stdin)
            assert process.stdout is not None
            outputs.register(process.stdout, selectors.EVENT_READ, (name, process))
        while outputs.get_map():
            for key, _ in outputs.select():
                name, process = key.data
                chunk = os.read(key.fd, 65536)
                *lines, unfinished[name] = (unfinished[name] + chunk).split(b"\n")
                lines += [unfinished[name]] if unfinished[name] and not chunk else []
                yield from ((name, line.decode(errors="replace")) for line in lines)
                if not chunk:
                    outputs.unregister(key.fileobj)
                    yield name, process.wait()


def _terminate(process: subprocess.Popen[bytes]) -> None:
    # A program of root's takes no signal, and ends with its input.
    with contextlib.suppress(PermissionError):
        process.terminate()


def _end_group(pid: int) -> None:
    with contextlib.suppress(ProcessLookupError):
        os.killpg(pid, signal.SIGTERM)


# Sends a line to a program, and returns the next line that it prints.
Talk = Callable[[str], str]


@contextlib.contextmanager
def background(argv: Sequence[str], *, ready: str, seconds: float, stdin: str = "") -> Iterator[Talk]:
    """Run a program in the background until the block ends; the block begins when it prints the line `ready`.

    StackError, with its standard error, when it ends before that or needs more than `seconds`. The block
    can talk to the program, which has as long for each answer and reads `stdin` first.
    """
    with tempfile.TemporaryFile() as errors, _piped(argv, env=inherited(), stderr=errors) as process:
        try:
            _send(process, stdin)
            if not _prints(process, ready.encode(), time.monotonic() + seconds):
                process.terminate()
                process.wait()
                errors.seek(0)
                lines = errors.read().decode(errors="replace").splitlines()
                raise StackError(f"`{argv[0]}` gave no answer within {seconds:g} s", "", lines)
            yield lambda line: _answer(process, line, seconds)
        finally:
            _terminate(process)


def _send(process: subprocess.Popen[bytes], text: str) -> None:
    assert process.stdin is not None
    with contextlib.suppress(BrokenPipeError):
        process.stdin.write(text.encode())
        process.stdin.flush()


def _answer(process: subprocess.Popen[bytes], line: str, seconds: float) -> str:
    assert process.stdout is not None
    _send(process, f"{line}\n")
    is_ready = select.select([process.stdout], [], [], seconds)[0]
    if not (answer := process.stdout.readline() if is_ready else b""):
        raise StackError(f"a program exited or gave no answer within {seconds:g} s", "./inv doctor")
    return answer.decode()


def _prints(process: subprocess.Popen[bytes], line: bytes, deadline: float) -> bool:
    """Whether a program prints a line before it ends and before the deadline."""
    assert process.stdout is not None
    output = b""
    while (left := deadline - time.monotonic()) > 0 and select.select([process.stdout], [], [], left)[0]:
        chunk = os.read(process.stdout.fileno(), 4096)
        output += chunk
        if line in output.splitlines():
            return True
        if not chunk:
            break
    return False


def _piped(
    argv: Sequence[str], stderr: int | IO[bytes] = subprocess.STDOUT, **options: Any
) -> subprocess.Popen[bytes]:
    """Start a program with pipes for its input and its output; StackError if it cannot be started."""
    try:
        return subprocess.Popen(argv, stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=stderr, **options)
    except OSError as error:
        raise _missing(argv, error) from error


def _missing(argv: Sequence[str], error: OSError) -> StackError:
    name = argv[0]
    return StackError(f"`{name}` cannot be started: {error.strerror}", f"command -v {name}")
