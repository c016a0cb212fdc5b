"""Starts and stops the processes of `dev`, and copies their output to the log."""

from __future__ import annotations

import sys
import threading
from collections.abc import Sequence
from contextlib import suppress
from pathlib import Path

from ansible_collections.rabbitry.stack.plugins.module_utils.foreground import keeper
from ansible_collections.rabbitry.stack.plugins.module_utils.packing import pack
from ansible_collections.rabbitry.stack.plugins.module_utils.packing.call import ISOLATED

from rabbitry.foreground.commands import Command
from rabbitry.foreground.log import Log
from rabbitry.hosts import programs


class Process:
    """A command under keeper.py, which has the lock of `dev` until the command's processes are gone."""

    def __init__(self, command: Command, folder: Path, lock: int, log: Log) -> None:
        argv = [sys.executable, ISOLATED, *pack.in_place(keeper), *command.argv]
        self._keeper = programs.start(argv, folder=folder, environment=command.variables, keep=[lock])
        self._is_asked = False
        self._reader = threading.Thread(target=self._copy, args=(command.name, log), daemon=True)
        self._reader.start()

    def _copy(self, name: str, log: Log) -> None:
        assert self._keeper.stdout is not None
        with self._keeper.stdout as output:
            for line in output:
                log.write(name, line.decode(errors="replace").rstrip())
        code = self._keeper.wait()
        if not self._is_asked:
            log.say(f"`{name}` {programs.ended(code)}; the next save starts it again")

    def ask_to_end(self, *, at_once: bool = False) -> None:
        assert self._keeper.stdin is not None
        if not self._is_asked:
            self._is_asked = True
            with suppress(BrokenPipeError), self._keeper.stdin as pipe:
                pipe.write(b"!" * at_once)

    def wait(self) -> None:
        self._keeper.wait()
        # A process that has left the group may keep the pipe open.
        self._reader.join(1)


class Processes:
    """The running processes, by their names."""

    def __init__(self, folder: Path, lock: int, log: Log) -> None:
        self._folder, self._lock, self._log = folder, lock, log
        self._running: dict[str, Process] = {}

    def replace(self, commands: Sequence[Command], *, at_once: bool = False) -> None:
        """End all processes, and start each command as soon as its predecessor has ended."""
        self._log.expect([command.name for command in commands])
        for process in self._running.values():
            process.ask_to_end(at_once=at_once)
        for name in self._running.keys() - {command.name for command in commands}:
            self._running.pop(name).wait()
        for command in commands:
            if old := self._running.get(command.name):
                old.wait()
            self._running[command.name] = Process(command, self._folder, self._lock, self._log)
