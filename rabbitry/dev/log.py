"""The one log of `dev`: each line begins with the name of its process, in that process's colour."""

from __future__ import annotations

import threading
from collections import deque
from collections.abc import Sequence
from contextlib import suppress

from rabbitry import report
from rabbitry.errors import StackError

OWN = "dev"
COLOURS = ("cyan", "magenta", "green", "yellow", "blue")
# Lines that are kept while a debugger has the terminal.
HELD = 10_000


class Log:
    """Prints the output of all processes of `dev`, each line after its process's name; thread-safe."""

    def __init__(self) -> None:
        self._colours = {OWN: "bold"}
        self._lock = threading.Lock()
        self._waiting: deque[str] = deque(maxlen=HELD)
        self._is_held = False

    def expect(self, names: Sequence[str]) -> None:
        """Give each of these processes a colour, and make room for its name."""
        with self._lock:
            for name in names:
                self._colours.setdefault(name, COLOURS[(len(self._colours) - 1) % len(COLOURS)])

    def write(self, name: str, text: str) -> None:
        """Print the output of a process."""
        with self._lock:
            start = report.paint(f"{name:<{max(map(len, self._colours))}} |", self._colours[name])
            self._waiting += (f"{start} {line}" for line in report.plain(text).split("\n"))
            self._flush()

    def say(self, text: str) -> None:
        """Print a message of `dev` itself."""
        self.write(OWN, report.sentence_or_command(text, self._margin))

    @property
    def _margin(self) -> int:
        return max(map(len, self._colours)) + len(" | ")

    def failure(self, error: StackError, kind: str = "error") -> None:
        for fault in error.faults:
            self.write(OWN, report.wrapped(report.block(fault, kind, gap="\n"), self._margin))

    def hold(self, is_held: bool) -> None:
        """With `is_held`, buffer all output from now on; without it, print the buffer and go on printing."""
        with self._lock:
            self._is_held = is_held
            self._flush()

    def _flush(self) -> None:
        while self._waiting and not self._is_held:
            # The terminal may be closed, and the processes must not block at their output.
            with suppress(OSError):
                report.foreign(self._waiting.popleft())
