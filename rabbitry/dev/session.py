"""One run of `dev`: starts the processes, and replaces them whenever their code or settings change."""

from __future__ import annotations

import time
from collections.abc import Callable, Iterable, Sequence
from contextlib import suppress
from dataclasses import replace
from pathlib import Path

from ansible_collections.rabbitry.stack.plugins.module_utils.messages.phrases import some

from rabbitry.controller import programs
from rabbitry.dev import causes, databases, dotenv_files, file_watcher, first_worker, workers
from rabbitry.dev.addresses import ELSEWHERE
from rabbitry.dev.commands import Command
from rabbitry.dev.debugger import Terminal
from rabbitry.dev.log import Log
from rabbitry.dev.processes import Process, Processes
from rabbitry.dev.web_pages import WebPages
from rabbitry.dev.workplaces import Stamp, Workplaces
from rabbitry.dev_shared import own_broker
from rabbitry.dev_shared.dev_state import DevState, Phase
from rabbitry.dev_shared.own_broker import Report
from rabbitry.errors import StackError
from rabbitry.projects import default_logins
from rabbitry.stack.environment import Environment
from rabbitry.stack.model import Stack

# Seconds for which the output of the processes waits for the first worker: all would show one failed import.
PATIENCE = 10.0

# Asks whether to turn the default logins on, for this reason, and does so; returns whether they are on now.
Offer = Callable[[str], bool]


class Session:
    """One run of `dev`: starts an application's processes, and restarts them after each change. The
    constructor prepares everything without changing the stack, and raises StackError when that fails.
    """

    def __init__(
        self, environment: Environment, stack: Stack, run: Path, log: Log, offer: Offer, *, debug: bool
    ) -> None:
        self._environment, self._app, self._log, self._offer = environment, stack.app.name, log, offer
        self._terminal = Terminal(run / "debugger", log) if debug else None
        self._workplaces = Workplaces(environment, stack, run, log, run / "debugger" if debug else None)
        self._place, self._own = self._workplaces.prepare(None)
        self._stamp: Stamp = (0.0, {})
        self._stamp = self._now()
        self._commands: Sequence[Command] = ()
        # The processes of the last start, when that was, and whether their first worker is still awaited.
        self._started: list[Process] = []
        self._began, self._is_starting = 0.0, False
        self._pages = WebPages([])
        # What was said of these processes.
        self._news: set[str] = set()
        # What was said of the commands and addresses, and is not said again while it holds.
        self._said: list[str] = []
        self._has_named_refusal = False
        self._line = ""
        self._tell("preparing")
        log.say(f"`{self._app}` from {self._place.folder}, with the packages of {self._place.venv}")
        if not self._own:
            databases.make(self._place, log)
        elif (last := own_broker.read(environment, self._app)) and not last.variables:
            # The worker reports again if this is no longer true. An address that was replaced is read anew.
            self._choose(last.report)

    def run(self, lock: int) -> None:
        """Run the processes until Ctrl-C; `lock` is the descriptor of the lock of `dev`."""
        self._processes, pending = Processes([lock], self._log, self._hear), set[Path]()
        try:
            watched = file_watcher.watch(self._workplaces.top)
            next(watched)
            self._log.say("each save restarts the processes; Ctrl-C stops them")
            if self._terminal:
                self._log.say("`--debug` turns the time limits of tasks off")
            self._start()
            for saved in watched:
                file_watcher.forget_bytecode(saved)
                pending.update(saved)
                if self._is_debugging:
                    if saved:
                        self._tell("outdated", "a task stands at a breakpoint")
                elif pending or self._now() != self._stamp:
                    self._take_up(sorted(pending))
                    pending.clear()
                elif self._is_starting:
                    self._follow_start()
                self._follow_processes()
        except KeyboardInterrupt:
            pass
        finally:
            self._processes.replace([], at_once=self._is_debugging)

    @property
    def _is_debugging(self) -> bool:
        return bool(self._terminal and self._terminal.is_lent)

    def _now(self) -> Stamp:
        with suppress(FileNotFoundError):
            return self._workplaces.stamp()
        return self._stamp

    def _tell(self, phase: Phase, reason: str = "", hint: str = "") -> None:
        self._state = DevState(phase, reason, hint=hint)
        self._state.save(self._environment, self._app)

    def _hear(self, line: str) -> None:
        """Check a line of a process's output for a refused default login, and print a hint the first time."""
        if not self._has_named_refusal and (fault := default_logins.refusal(self._place.stack, line, "dev")):
            self._has_named_refusal = True
            self._log.failure(StackError.of([fault]), "warning")

    def _planned(self) -> list[Command]:
        return self._own.commands() if self._own else self._place.commands()

    def _start(self, *, keeps: bool = False, waits: bool = True) -> None:
        """Start or restart the processes; their output is held back until `_follow_start` shows it.

        With `keeps` unchanged processes run on. With `waits` only the first worker starts while the broker
        is unknown.
        """
        own, self._commands = self._own, self._planned()
        # Workers that stop take no queue, although they may still end their tasks.
        self._tell(self._state.phase, self._state.reason)
        is_alone = waits and own and own.module and not own.broker
        if own and not keeps:
            first_worker.forget(own)
        self._started = self._processes.replace(self._commands[: 1 if is_alone else None], keeps=keeps)
        self._began, self._is_starting = time.monotonic(), True
        self._pages, self._news = WebPages(self._started), set()
        # Until a worker has reported, no other command knows the project's broker.
        self._tell("preparing" if self._own and not self._own.broker else "started")
        if not self._has_worker:
            self._show_output()
            fault = self._workplaces.no_application()
            self._log.failure(StackError.of([fault]), "warning")
            self._tell("failed", fault.message, fault.hint)

    @property
    def _has_worker(self) -> bool:
        return not self._own or any(command.is_worker for command in self._commands)

    def _follow_start(self) -> None:
        """Answer the first worker's report, and show the output once that worker is ready. If it has ended,
        start again or show why.
        """
        first, own, waited = self._started[0], self._own, time.monotonic() - self._began
        if own and (report := first_worker.take_report(own)):
            self._answer(report)
        elif first.is_ready:
            self._show_output()
            if own:
                # The project's own command may have a log level that does not say so.
                self._log.say(f"`{first.command.name}` takes tasks; `./inv call` lists them")
        elif first.code is None and not workers.refusal(first.command):
            if waited > PATIENCE and own and not own.broker:
                self._say_once([f"waiting for `{first.command.name}` to import the application"])
            if waited > PATIENCE:
                self._show_output(is_ready=False)
            if waited > first_worker.DEADLINE and self._state.phase == "preparing":
                self._start(keeps=True, waits=False)
                self._show_output(is_ready=False)
                self._tell("failed", f"`{first.command.name}` has not reported a Celery application")
        elif own and (completed := first_worker.with_missing_variables(own, first.last_lines)):
            self._own = completed
            self._start()
        else:
            self._fail(first)

    def _answer(self, report: Report) -> None:
        """Choose the addresses for a waiting worker, which goes on unless it needs other variables."""
        assert self._own is not None
        before = self._own.broker
        self._tell("preparing")
        self._choose(report)
        assert self._own.broker is not None
        is_same = not before or before.url == self._own.broker.url
        self._start(keeps=is_same)
        if is_same:
            first_worker.let_go_on(self._own)

    def _follow_processes(self) -> None:
        """Say what the workers have told, which process has ended by itself, and where the web page is."""
        told = [facts for process in self._started for facts in workers.facts_of(process.command)]
        if misfit := workers.misfit(told):
            self._warn_once(misfit, "warning")
        for process in (process for process in self._started if not process.is_held):
            self._say_once(workers.differences(process.command.name, workers.facts_of(process.command)))
        # Until the first worker has confirmed the broker, another process may end for an outdated one.
        for process in self._started[1:] if self._is_starting else self._started:
            if (refusal := workers.refusal(process.command)) and not self._is_starting:
                self._warn_once(refusal, "error")
            elif not refusal and not process.is_held:
                self._say_end(process)
        if not self._is_starting:
            self._follow_queues()
        # A worker that is not Celery's never gets ready.
        if not self._is_starting or self._state.phase == "failed":
            self._say_once(self._pages.news())

    def _follow_queues(self) -> None:
        """Once the workers are ready, tell `call` which queues they take, and name those that none takes."""
        own = self._own
        running = [one for one in self._started if one.command.is_worker and one.code is None]
        if not self._started or not all(one.is_ready for one in running):
            return
        told = [facts for process in running for facts in workers.facts_of(process.command)]
        taken = {name for facts in told for name in facts.queues} if own else {*self._place.queues}
        takes_new = not own or any("RABBITRY_LEAVES" in one.command.variables for one in running)
        sent = sorted({name for facts in told for name in facts.sent})
        state = replace(self._state, queues=sorted(taken), takes_new_queues=takes_new, sent=sent)
        state = replace(state, pages=dict(self._pages.urls))
        if state != self._state:
            self._state = state
            state.save(self._environment, self._app)
        if own and running:
            self._say_once(own.unconsumed(taken, () if takes_new else sent))

    def _say_end(self, process: Process) -> str:
        """Say once that a process has ended, with its known cause; returns the hint for that cause, or ""."""
        if process.code is None:
            return ""
        line = (
            f"`{process.command.name}` {programs.describe_exit(process.code)}; the next save starts it again"
        )
        if line not in (state := self._state).ended:
            needed = [*state.needed, line] if process.command.kind in ("beat", "web") else state.needed
            self._state = replace(state, ended=[*state.ended, line], needed=needed)
            self._state.save(self._environment, self._app)
        # After a signal, the last lines are about something else.
        has_failed = line not in self._news and 0 < process.code < 128
        cause = causes.known_cause(list(process.last_lines), self._place.venv) if has_failed else None
        if cause:
            self._warn_once(StackError.of([cause]), "error")
        self._say_once([line])
        return cause.hint if cause else ""

    def _say_once(self, lines: Iterable[str]) -> None:
        for line in lines:
            if line not in self._news:
                self._news.add(line)
                self._log.say(line)

    def _warn_once(self, error: StackError, kind: str) -> None:
        if error.message not in self._news:
            self._news.add(error.message)
            self._log.failure(error, kind)

    def _show_output(self, *, is_ready: bool = True) -> None:
        if is_ready or any(process.is_held for process in self._started):
            self._describe()
        for process in self._started:
            process.release()
        self._is_starting = not is_ready

    def _fail(self, first: Process) -> None:
        """Show the output of a first worker that has ended; the others would only repeat a failed import."""
        output, stopped = list(first.last_lines), workers.refusal(first.command)
        self._started, self._is_starting, self._pages = [], False, WebPages([])
        self._describe()
        first.release()
        self._processes.replace([])
        if misfit := workers.misfit(workers.facts_of(first.command)):
            self._warn_once(misfit, "warning")
        if stopped:
            self._log.failure(stopped)
            self._log.say("waiting for the next save")
            self._tell("failed", stopped.message, stopped.hint)
            return
        hint = self._say_end(first)
        self._own = self._own and replace(self._own, needs_dotenv=False)
        refusal = default_logins.refusal(self._place.stack, "\n".join(output), "dev")
        if refusal and self._own and self._offer(f"{refusal.message}."):
            self._prepare()
            self._start()
            return
        reason = f"its worker {programs.describe_exit(first.code or 0)}: {first_worker.cause(output)}"
        self._tell("failed", reason, hint or first_worker.edit_command(output, self._workplaces.top))

    def _choose(self, report: Report) -> None:
        """Choose the project's broker and result backend from its worker's `report`, and offer to turn the
        default logins on if its own URLs need them.
        """
        assert self._own is not None
        self._own, choice = self._workplaces.choose(self._own, report)
        if (url := choice.wants_default_logins) and self._offer(f"The project connects to {url}."):
            self._prepare()
            self._own, choice = self._workplaces.choose(self._own, report)
        self._line = choice.line

    def _describe(self) -> None:
        """Print the processes' command lines and how to send tasks to them, except for lines
        printed before.
        """
        lines = [f"{command.name}: {command.shown}" for command in self._commands]
        if self._own:
            lines += [*self._own.differences(self._commands), *self._own.notes(), *filter(None, [self._line])]
            lines += self._own.project.unloaded_app()
        else:
            if dotenv := self._place.dotenv:
                lines += [f"with the variables of {dotenv}", *dotenv_files.unread(dotenv)]
            lines.append(f"the workers use the stack's broker; {ELSEWHERE}")
        for line in lines:
            if line not in self._said:
                self._log.say(line)
        self._said = lines

    def _prepare(self) -> None:
        """Prepare folder, packages and commands again. If the project's variables have changed, its broker is
        forgotten, so that the next worker reports it anew.
        """
        before = self._own
        self._place, self._own = self._workplaces.prepare(before.broker if before else None)
        self._stamp = self._now()
        if before and self._own:
            self._own = replace(self._own, needed=before.needed, needs_dotenv=before.needs_dotenv)
            if (self._own.variables(), self._own.own_variables) != (before.variables(), before.own_variables):
                self._own = replace(self._own, broker=None, needed=frozenset(), needs_dotenv=False)

    def _take_up(self, saved: Sequence[Path]) -> None:
        """Restart the processes after files were saved or settings have changed. After an error, such as a
        syntax error, the old processes keep running.
        """
        log, top, lists, before = self._log, self._workplaces.top, self._stamp[1], self._state
        self._tell("preparing")
        self._stamp = self._now()
        listed = [path for path, moment in self._stamp[1].items() if lists.get(path) != moment]
        try:
            self._workplaces.note_saved(saved)
            if errors := file_watcher.syntax_errors(self._place.python, top, saved):
                raise StackError("a saved file has a syntax error", "", errors.splitlines())
            self._prepare()
            is_same = self._planned() == self._commands
        except StackError as error:
            log.failure(error)
            is_running = before.phase != "failed"
            log.say(f"{'the code from before runs on; ' if is_running else ''}waiting for the next save")
            self._tell("outdated" if is_running else "failed", error.message, error.hint)
            return
        if changed := list(dict.fromkeys([*saved, *listed])):
            name = changed[0].relative_to(top) if top in changed[0].parents else changed[0]
            log.say(f"{some([str(name)], 1, total=len(changed))} changed: restarting")
        elif not is_same:
            log.say("the stack's settings have changed: restarting")
        else:
            self._tell(before.phase, before.reason, before.hint)
            return
        self._start()
