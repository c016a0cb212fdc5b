"""One run of `dev`: prepares the processes, and replaces them whenever their code or settings change."""

from __future__ import annotations

import json
import shlex
from collections.abc import Sequence
from contextlib import suppress
from pathlib import Path

from ansible_collections.rabbitry.stack.plugins.module_utils.in_application import trial
from ansible_collections.rabbitry.stack.plugins.module_utils.packing import pack
from ansible_collections.rabbitry.stack.plugins.module_utils.releases import import_check
from ansible_collections.rabbitry.stack.plugins.module_utils.releases.commands import words_of

from rabbitry.client import description as descriptions
from rabbitry.errors import StackError
from rabbitry.foreground import saves
from rabbitry.foreground.commands import Command, Workplace
from rabbitry.foreground.debugger import Terminal
from rabbitry.foreground.folder import working_folder
from rabbitry.foreground.log import Log
from rabbitry.foreground.packages import Packages
from rabbitry.foreground.processes import Processes
from rabbitry.hosts import programs
from rabbitry.stack.environment import Environment
from rabbitry.stack.model import Stack

Stamp = tuple[float, dict[Path, float]]


class Session:
    """Making one prepares everything, and changes nothing in the stack; StackError when that fails."""

    def __init__(self, environment: Environment, stack: Stack, run: Path, log: Log, *, debug: bool) -> None:
        self._environment, self._app, self._run, self._log = environment, stack.app.name, run, log
        self._terminal = Terminal(run / "debugger", log) if debug else None
        source = descriptions.describe(environment, self._app).source.removeprefix("existing:")
        self.folder = working_folder(descriptions.located(environment, source), stack.app.module, Path.cwd())
        # What was last seen, and what was last installed.
        self._stamp: Stamp = (0.0, {})
        self._followed = self._stamp
        self._place = self._prepared()
        self._commands: Sequence[Command] = self._place.commands()
        log.expect([command.name for command in self._commands])
        log.say(f"`{self._app}` from {self.folder}, with the packages of {self._place.venv}")
        self._make_databases()

    def _prepared(self) -> Workplace:
        environment = self._environment
        stack = Stack.load(environment.stack).only(self._app)
        description = descriptions.describe(environment, self._app)
        self._packages = Packages(environment, self._app, description, self.folder, self._log)
        self._stamp = self._now()
        venv, added = self._packages.prepare(follows=self._stamp != self._followed)
        self._followed = self._stamp
        return Workplace(
            stack=stack,
            description=description,
            folder=self.folder,
            venv=venv,
            added=added,
            run=self._run,
            debugger=self._terminal.address if self._terminal else None,
            queues=[*stack.app.queues, *stack.app.further_queues, *self._reported_queues()],
        )

    def _reported_queues(self) -> list[str]:
        """Those in the code at the last `up` or `deploy`; the inventory may leave some to other workers."""
        with suppress(OSError, ValueError, KeyError):
            reports = (self._environment.state / descriptions.REPORTS).read_text(encoding="utf-8")
            return list(json.loads(reports)[self._app]["queues"])
        return []

    def _now(self) -> Stamp:
        """When the settings and each list of packages last changed; these may lie outside of the folder."""
        try:
            lists = {path: path.stat().st_mtime for path in self._packages.lists}
            return descriptions.inputs(self._environment), lists
        except FileNotFoundError:  # an editor is replacing it
            return self._stamp

    def _make_databases(self) -> None:
        """Run the release commands if the database is an SQLite file that the folder lacks."""
        place, log = self._place, self._log
        if not (commands := [words_of(one) for one in place.description.release_commands]):
            return
        variables = place.variables()
        argv = [place.python, "-c", *pack.program(trial), place.stack.app.module]
        found = import_check.document(programs.run(argv, folder=self.folder, environment=variables).output)
        paths = [self.folder / name for name in found.get("databases", ())]
        has_server = not variables.get("DATABASE_URL", "sqlite").startswith("sqlite")
        if has_server or not paths or any(path.exists() and path.stat().st_size for path in paths):
            log.say(f"release commands are left to you: {'; '.join(map(shlex.join, commands))}")
            return
        for words in commands:
            log.say(f"{paths[0].name} is new: {shlex.join(words)}")
            done = programs.run(words, folder=self.folder, environment=variables)
            if done.code:
                message = f"`{shlex.join(words)}` {programs.ended(done.code)}"
                log.failure(StackError(message, "", done.lines[-15:]), "warning")

    def run(self, lock: int) -> None:
        """Run the processes until Ctrl-C; `lock` is the descriptor of the lock of `dev`."""
        processes, pending = Processes(self.folder, lock, self._log), set[Path]()
        try:
            watched = saves.watch(self.folder)
            next(watched)
            self._log.say("each save restarts the processes; Ctrl-C ends")
            processes.replace(self._commands)
            for saved in watched:
                saves.forget_bytecode(saved)
                pending.update(saved)
                if not self._is_debugging and (pending or self._now() != self._stamp):
                    self._take_up(sorted(pending), processes)
                    pending.clear()
        except KeyboardInterrupt:
            pass
        finally:
            processes.replace([], at_once=self._is_debugging)

    @property
    def _is_debugging(self) -> bool:
        return bool(self._terminal and self._terminal.is_lent)

    def _take_up(self, saved: Sequence[Path], processes: Processes) -> None:
        """Replace the processes; after a fault they run on as they are."""
        log, lists = self._log, self._stamp[1]
        self._stamp = self._now()
        listed = [path for path, time in self._stamp[1].items() if lists.get(path) != time]
        try:
            if errors := saves.syntax_errors(self._place.python, self.folder, saved):
                raise StackError("a saved file has a syntax error", "", errors.splitlines())
            self._place = self._prepared()
        except StackError as error:
            log.failure(error)
            log.say("the code from before runs on; waiting for the next save")
            return
        before, self._commands = self._commands, self._place.commands()
        if changed := list(dict.fromkeys([*saved, *listed])):
            name = changed[0].relative_to(self.folder) if self.folder in changed[0].parents else changed[0]
            log.say(f"{name}{f' and {len(changed) - 1} more' if changed[1:] else ''} changed: restarting")
        elif before != self._commands:
            log.say("the stack's settings have changed: restarting")
        else:
            return
        processes.replace(self._commands)
