"""Prints errors, progress, tables and answers; no other module prints."""

from __future__ import annotations

import getpass
import io
import json
import os
import re
import shutil
import sys
import time
from collections.abc import Callable, Iterable, Iterator, Sequence
from contextlib import contextmanager
from dataclasses import replace
from pathlib import Path
from typing import TextIO

from ansible_collections.rabbitry.stack.plugins.module_utils.messages import hints
from ansible_collections.rabbitry.stack.plugins.module_utils.messages.errors import HintedError

from rabbitry import terminal_text
from rabbitry.errors import INTERRUPTED, Fault, StackError
from rabbitry.events import Event, Play, Result, Task, Waiting, unprinted
from rabbitry.installation import as_typed, for_this_installation
from rabbitry.phase import Phase as Phase

Clock = Callable[[], float]

MARKS = {"x": "red", "?": "yellow", "+": "green", "=": "dim", "-": "dim"}
# The width of tables and pages where there is no terminal.
COLUMNS = 120
# The keys of JSON documents whose values may have a command of ours; other values may be users' data.
WITH_COMMANDS = ("hint", "command", "message")

# What completes the commands in a text.
_complete: Callable[[str], str] | None = None
# What is told a question when it is asked, and "" when it has its answer.
question_listeners: list[Callable[[str], None]] = []


def is_terminal(stream: TextIO) -> bool:
    """Whether `stream` may have colours and moving lines."""
    return stream.isatty() and "NO_COLOR" not in os.environ and os.environ.get("TERM") != "dumb"


def paint(text: str, colour: str, stream: TextIO | None = None) -> str:
    """`text` in a colour, for the functions of this module that print."""
    return terminal_text.coloured(text, colour) if is_terminal(stream or sys.stdout) else text


def width(stream: TextIO | None = None) -> int:
    """The columns that a line may have."""
    return shutil.get_terminal_size().columns if (stream or sys.stdout).isatty() else COLUMNS


def wrapped(text: str, margin: int = 0, stream: TextIO | None = None) -> str:
    """`text` with its commands completed, and its lines broken `margin` columns before a terminal's edge.

    In a pipe each sentence stays one line, for `grep`.
    """
    most = width(stream) - margin if (stream or sys.stdout).isatty() else sys.maxsize
    lines = completed(text).split("\n")
    return "\n".join(part for text in lines for part in terminal_text.wrapped(text, most))


def whole(text: str) -> str:
    """`text` marked so that `wrapped` breaks none of its lines but the remarks: it is there to be pasted."""
    mark = terminal_text.WHOLE if sys.stdout.isatty() or sys.stderr.isatty() else ""
    return re.sub(rf"(?m)^(?! *{hints.MARK})", mark, text)


def sentence_or_command(text: str, margin: int = 0) -> str:
    """A sentence `wrapped`; or a command with a remark, which stays whole and has the remark below it."""
    return wrapped(text if (shown := hints.printed(text, 2)) == text else whole(shown), margin)


def plain(text: str) -> str:
    """`text` without colours and other escape sequences."""
    return terminal_text.cleaned(text)


def complete_commands(complete: Callable[[str], str] | None) -> None:
    """From now on let `complete` add options to each `./inv COMMAND` that is printed; None ends that."""
    global _complete
    _complete = complete


def completed(text: str) -> str:
    """Return `text` with each `./inv` command adapted to this environment and installation, ready
    to paste.
    """
    return as_typed(for_this_installation(_complete(text) if _complete else text))


def spare_terminal() -> None:
    """Print `?` for characters that the terminal's encoding lacks, instead of failing."""
    for stream in (sys.stdout, sys.stderr):
        if isinstance(stream, io.TextIOWrapper):
            stream.reconfigure(errors="replace")


def line(text: str = "") -> None:
    """Print one line of a command's answer to standard output, `wrapped`."""
    foreign(wrapped(text))


def foreign(text: str) -> None:
    """Print a text that is not ours, such as a log, to standard output; commands in it stay as they are."""
    print(terminal_text.printable(text), flush=True)


def document(**content: object) -> None:
    """Print a command's answer as a JSON document."""
    foreign(json.dumps(_with_completed_commands({"schema": 1, **content}), indent=2))


def _with_completed_commands(value: object, key: object = None) -> object:
    if isinstance(value, dict):
        return {name: _with_completed_commands(inner, name) for name, inner in value.items()}
    if isinstance(value, list | tuple):
        return [_with_completed_commands(inner, key) for inner in value]
    return completed(value) if isinstance(value, str) and key in WITH_COMMANDS else value


def note(text: str, end: str = "\n") -> None:
    """Print a text to standard error, so that standard output has only the answer and can be piped."""
    print(terminal_text.printable(wrapped(text, stream=sys.stderr)), end=end, file=sys.stderr, flush=True)


def failure(error: HintedError) -> None:
    """Print all faults of an error, each with its message, log lines and hint."""
    blocks = [block(fault) for fault in error.faults]
    if len(blocks) > 1:
        blocks.append(paint(f"{len(blocks)} faults", "bold", sys.stderr))
    note("\n\n".join(blocks))


def warnings(notes: Iterable[Fault]) -> None:
    """Print warnings, which come after the answer; one without a hint asks for nothing, and is called a note.

    A warning that hosts keep as one text has its hint in a last line, after `hint: `.
    """
    for each in notes:
        unprinted.drop(each)
        message, _, mend = (each.message, "", each.hint) if each.hint else each.message.partition("\nhint: ")
        note("\n" + block(Fault(message, mend, each.log), "warning" if mend else "note"))


def block(fault: Fault, kind: str = "error", gap: str = "\n\n") -> str:
    """A fault as text, with `error:` or another `kind` at its beginning, and `gap` between its parts."""
    colour = {"error": "red", "note": "dim"}.get(kind, "yellow")
    parts = [f"{paint(kind + ':', colour, sys.stderr)} {fault.message}"]
    if fault.log:
        parts.append("\n".join(f"  {text}" for text in fault.log))
    if fault.hint:
        parts.append(hint(fault.hint, stream=sys.stderr))
    return gap.join(parts)


def hint(text: str, margin: str = "", stream: TextIO | None = None) -> str:
    """A hint as the lines of a screen, each after `margin`: `hint:` and the command, and its remark below."""
    lines = f"{paint('hint:', 'yellow', stream)} {hints.printed(text, len('hint: '))}".split("\n")
    return whole("\n".join(margin + one for one in lines))


def table(rows: Sequence[Sequence[str]], head: Sequence[str] = ()) -> None:
    """Print rows of cells in aligned columns, below an optional head."""
    for index, text in enumerate(aligned([head, *rows] if head else rows)):
        foreign(paint(text, "bold") if head and not index else text)


def aligned(rows: Sequence[Sequence[str]]) -> list[str]:
    """Rows of cells as lines with aligned columns."""
    rows = [[terminal_text.one_line(completed(cell)) for cell in row] for row in rows]
    widths = [max(map(len, column)) for column in zip(*rows, strict=True)]
    return ["  ".join(c.ljust(w) for c, w in zip(row, widths, strict=True)).rstrip() for row in rows]


def can_confirm() -> bool:
    """Whether somebody is there to answer a question."""
    return sys.stdin.isatty()


def confirm(question: str) -> bool:
    """Ask a yes-or-no question on the terminal; without a terminal the answer is no."""
    return can_confirm() and ask(f"{question} [y/N] ").lower() in ("y", "yes")


def ask(question: str) -> str:
    """Ask for a line on the terminal."""
    with _asking(question):
        note(question, end="")
        return sys.stdin.readline().strip()


def has_keyboard() -> bool:
    """Whether a password can be asked: this process has a terminal, even if standard input is a pipe."""
    try:
        Path("/dev/tty").open("rb").close()
    except OSError:
        return False
    return True


def ask_secret(question: str) -> str:
    """Ask for a password on the terminal, without echo; Ctrl-D gives up as Ctrl-C does."""
    try:
        with _asking(question):
            return getpass.getpass(question)
    except EOFError:
        raise KeyboardInterrupt from None


@contextmanager
def _asking(question: str) -> Iterator[None]:
    """Tell the `question_listeners` of a question, and then that it has its answer."""
    for tell in question_listeners:
        tell(question)
    yield
    for tell in question_listeners:
        tell("")


class Progress:
    """Prints the phases of a run: plays from the events that `hear` gets, and other steps by `step`."""

    def __init__(
        self, verbose: bool = False, draw: Callable[[str], None] | None = None, clock: Clock = time.monotonic
    ) -> None:
        self.verbose = verbose
        self._draw = draw or (lambda text: None)
        self._clock, self._began = clock, time.monotonic()
        self._phase: Phase | None = None
        self._remarks: list[str] = []
        self._printed = 0
        self._waits: set[Waiting] = set()
        self.leaves_failure_to_error = False
        """Whether a phase that fails is only called aborted, so that the error is the first to say why."""
        self.faults: list[Fault] = []
        """Those of tasks that succeeded all the same, such as a worker that had to be killed."""

    @property
    def seconds(self) -> float:
        """For how long the run has lasted."""
        return time.monotonic() - self._began

    def hear(self, event: Event) -> None:
        if isinstance(event, Waiting):
            for one in (replace(event, text=text) for text in event.text.splitlines()):
                if one not in self._waits:
                    self._waits.add(one)
                    note(f"  {one.host}: {terminal_text.one_line(one.text)}")
            return
        unprinted.hear(event)
        if isinstance(event, Play):
            self._begin_play(event)
        phase = self._phase
        match event:
            case Task(name) if phase:
                phase.task = name
            case Result(status=status) if phase and status != "skipped":
                phase.hosts[event.host] = None
                phase.results += 1
                phase.changed += status == "changed"
                phase.failed += event.is_bad
        if isinstance(event, Result) and not event.is_bad:
            self.faults += event.faults
            # They stand below the line of the current phase, each once in a run.
            self._remarks += [text for text in event.remarks if text not in self._remarks]
        if isinstance(event, Result) and (
            self.verbose or (event.is_bad and not self.leaves_failure_to_error)
        ):
            word = phase.change if phase and event.status == "changed" else event.status
            note(f"    {word:<11} {event.seconds:5.1f} s  {event.host}: {event.task}")
        if phase:
            self._draw(f"{phase.title}: {phase.task}" if phase.task else phase.title)

    def tell(self, text: str) -> None:
        """Show how far the current work is; only a terminal shows it."""
        self._draw(text)

    @contextmanager
    def step(self, name: str) -> Iterator[Phase]:
        """Show the block as a phase `name` of the progress, for work outside of a playbook. Yields the Phase,
        on which the caller sets `changed`.
        """
        phase = self._begin(name)
        self._draw(name)
        phase.results = 1
        try:
            yield phase
        except StackError as error:
            phase.failed = int(error.exit_code != INTERRUPTED)
            raise
        finally:
            self.end()

    def _begin_play(self, play: Play) -> None:
        """Begin the phase of a play; plays that follow each other under one name are one phase."""
        phase = self._phase
        if not phase or phase.name != play.name or phase.in_turn or play.in_turn:
            phase = self._begin(play.name, play.in_turn)
        phase.is_dry, phase.is_inner = play.is_dry, play.is_inner
        phase.remark = "" if play.is_dry else play.outcome

    def _begin(self, name: str, in_turn: bool = False) -> Phase:
        self.end()
        self._phase = Phase(name, self._clock(), in_turn=in_turn, after=_interruption())
        return self._phase

    def end(self) -> None:
        """Print the current phase, unless it had no results, or is an inner one that has succeeded."""
        phase, self._phase = self._phase, None
        # A phase that has begun after an interruption cleans up, and is not itself interrupted.
        if phase and _interruption() not in (None, phase.after):
            phase.is_unproven, phase.remark = True, "interrupted"
        if phase and phase.results and (self.verbose or phase.failed or not phase.is_inner):
            phase.seconds = self._clock() - phase.began
            phase.failure = "aborted" if self.leaves_failure_to_error else phase.failure
            note(paint(str(phase), MARKS[phase.mark], sys.stderr))
        for text in self._remarks[self._printed :]:
            note(f"  {terminal_text.one_line(text)}")
        self._printed = len(self._remarks)


def _interruption() -> BaseException | None:
    """The exception that is being handled, if it comes from Ctrl-C or another signal."""
    error = sys.exception()
    is_wrapped = isinstance(error, StackError) and error.exit_code == INTERRUPTED
    return error if is_wrapped or isinstance(error, KeyboardInterrupt) else None


@contextmanager
def progress(verbose: bool = False) -> Iterator[Progress]:
    """Print phases to standard error, on a terminal with an animation for the current one."""
    if not is_terminal(sys.stderr):
        shown = Progress(verbose)
        try:
            yield shown
        finally:
            shown.end()
        return
    from rich.console import Console
    from rich.markup import escape
    from rich.progress import Progress as Bar
    from rich.progress import SpinnerColumn, TextColumn, TimeElapsedColumn

    columns = SpinnerColumn(), TextColumn("{task.description}"), TimeElapsedColumn()
    bar = Bar(*columns, console=Console(stderr=True), transient=True, refresh_per_second=8)
    running = bar.add_task("")

    def draw(text: str) -> None:
        bar.start()
        bar.update(running, description=escape(terminal_text.one_line(text)))

    shown = Progress(verbose, draw)
    # The animation would overwrite a question; the next event starts it again.
    question_listeners.append(lambda _: bar.stop())
    try:
        yield shown
    finally:
        shown.end()
        question_listeners.pop()("")
