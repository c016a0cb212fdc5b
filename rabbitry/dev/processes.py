"""Starts and stops the processes of `dev`, and copies their output to the log."""

from __future__ import annotations

import sys
import threading
from collections import deque
from collections.abc import Callable, Iterator, Sequence
from contextlib import suppress

from ansible_collections.rabbitry.stack.plugins.module_utils.dev import keeper
from ansible_collections.rabbitry.stack.plugins.module_utils.messages.phrases import shortened
from ansible_collections.rabbitry.stack.plugins.module_utils.packing import pack
from ansible_collections.rabbitry.stack.plugins.module_utils.packing.call import ISOLATED

from rabbitry import report
from rabbitry.controller import programs
from rabbitry.dev import workers
from rabbitry.dev.commands import Command, allow_open_files
from rabbitry.dev.log import HELD, Log

# Gets each line that a process has printed.
Listener = Callable[[str], None]
# The headings of the lists in a Celery worker's banner, and the commands that show them whole.
LISTS = {" -------------- [queues]": "./inv status --json", "[tasks]": "./inv call"}


def with_short_banner(lines: Iterator[str]) -> Iterator[str]:
    """A process's lines, with only the first queues and tasks in the banner of a Celery worker."""
    items: list[str] = []
    has_all = ""
    for line in lines:
        if has_all and report.plain(line).lstrip().startswith((". ", ".> ")):
            items.append(line)
            continue
        if items:
            yield from shortened(items, 3, report.completed(has_all))
        items, has_all = [], LISTS.get(report.plain(line), "")
        yield line


class Process:
    """One running process of `dev`. It runs under keeper.py, which holds the lock of `dev` until the process
    and its children have ended.

    Its output is kept back until `release`.
    """

    def __init__(self, command: Command, locks: Sequence[int], log: Log, listener: Listener) -> None:
        self.command, self._log, self._listener = command, log, listener
        self._held: deque[str] = deque(maxlen=HELD)
        self.last_lines: deque[str] = deque(maxlen=20)
        self.is_held, self._is_asked, self._lock = True, False, threading.RLock()
        self.code: int | None = None
        """Its exit code, once it has ended and all its output was read."""
        for path in filter(None, (command.ready_file, workers.facts_file(command))):
            path.unlink(missing_ok=True)
        allow_open_files(command.variables.get("RABBITRY_OPEN_FILES", ""))
        argv = [sys.executable, ISOLATED, *pack.local_arguments(keeper), *command.argv]
        self._keeper = programs.start(argv, folder=command.folder, environment=command.variables, keep=locks)
        self._reader = threading.Thread(target=self._copy, daemon=True)
        self._reader.start()

    @property
    def pid(self) -> int:
        return self._keeper.pid

    @property
    def is_ready(self) -> bool:
        """Whether a worker takes tasks."""
        return bool(self.command.ready_file and self.command.ready_file.exists())

    def _copy(self) -> None:
        assert self._keeper.stdout is not None
        with self._keeper.stdout as output:
            for line in with_short_banner(line.decode(errors="replace").rstrip() for line in output):
                with self._lock:
                    self._held.append(line)
                    self.last_lines.append(line)
                    self._flush()
        self.code = self._keeper.wait()

    def _flush(self) -> None:
        while self._held and not self.is_held:
            self._log.write(self.command.name, line := self._held.popleft())
            self._listener(line)

    def release(self) -> None:
        """Print the output that was kept back, and from now on each line as it comes."""
        with self._lock:
            self.is_held = False
            self._flush()

    def ask_to_end(self, *, at_once: bool = False) -> None:
        assert self._keeper.stdin is not None
        if not self._is_asked:
            self._is_asked = True
            with suppress(BrokenPipeError), self._keeper.stdin as pipe:
                pipe.write(b"!" if at_once else b"")

    def wait(self) -> None:
        self._keeper.wait()
        # A process that has left the group may keep the pipe open.
        self._reader.join(1)


class Processes:
    """The running processes, by their names; `locks` are descriptors that each keeps open."""

    def __init__(self, locks: Sequence[int], log: Log, listener: Listener) -> None:
        self._locks, self._log, self._listener = locks, log, listener
        self._running: dict[str, Process] = {}

    def replace(
        self, commands: Sequence[Command], *, at_once: bool = False, keeps: bool = False
    ) -> list[Process]:
        """End all running processes, start each of `commands` once the old process of the same name has
        ended, and return the processes. `at_once` asks the old ones to end immediately; with `keeps` those
        run on whose command is the same.
        """
        self._log.expect([command.name for command in commands])
        kept = {
            name
            for name, process in self._running.items()
            if keeps and process.code is None and process.command in commands
        }
        for name in self._running.keys() - kept:
            self._running[name].ask_to_end(at_once=at_once)
        for name in self._running.keys() - {command.name for command in commands}:
            self._running.pop(name).wait()
        for command in (command for command in commands if command.name not in kept):
            if old := self._running.get(command.name):
                old.wait()
            self._running[command.name] = Process(command, self._locks, self._log, self._listener)
        return [self._running[command.name] for command in commands]
