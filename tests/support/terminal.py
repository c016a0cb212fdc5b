"""Terminals in test hosts: one for a single command, and a user's shell that stays open."""

from __future__ import annotations

import os
import pty
import re
import select
import subprocess
import termios
import time
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from dataclasses import dataclass

from rabbitry import terminal_text
from tests.support.hosts import Host
from tests.support.lived_in.watch import WATCH

PASSWORD = "open sesame"
# The questions of sudo, Ansible and the verbs for a password, and the verbs' questions for yes or no.
ASKS_PASSWORD = re.compile(rb"(password (of|for) \w+( on [\w., -]+)?|\] Password|BECOME password): $")
ASKS = re.compile(rb"\[y/N\] $")
GATHERING = 0.2
# So wide that no sentence for which a test looks is wrapped.
COLUMNS = 1000
PROMPT = re.compile(rb"<ended (\d+)>$")

# Runs a command on a terminal and answers what it asks: `prompt`, answers as JSON, command.
TERMINAL = """
import json, os, pty, sys
prompt, answers, command = sys.argv[1].encode(), json.loads(sys.argv[2]), sys.argv[3:]
pid, terminal = pty.fork()
if pid == 0:
    os.execvpe(command[0], command, {"COLUMNS": "1000", **os.environ})
heard = b""
while True:
    try:
        chunk = os.read(terminal, 4096)
    except OSError:
        break
    if not chunk:
        break
    os.write(1, chunk)
    heard += chunk
    if prompt in heard and answers:
        heard = b""
        os.write(terminal, answers.pop(0).encode() + b"\\n")
sys.exit(os.waitstatus_to_exitcode(os.waitpid(pid, 0)[1]))
"""


@dataclass(frozen=True)
class Screen:
    """A command's exit code, its lines as they stay, and how often it asked for a password."""

    rc: int
    text: str
    asked: int


@dataclass
class Running:
    """A command on a terminal: all that it has printed, and how much of the visible text was looked at."""

    terminal: int
    heard: bytes = b""
    seen: int = 0

    @property
    def text(self) -> str:
        return _visible(self.heard)

    def press(self, keys: str) -> None:
        os.write(self.terminal, keys.encode())

    def shows(self, *patterns: str, seconds: float = 180) -> str:
        """Wait until the new text has all patterns, and return it; sudo gets its password."""
        deadline = time.monotonic() + seconds
        while not all(found := [re.search(one, self.text[self.seen :]) for one in patterns]):
            assert not PROMPT.search(self.heard[-40:]), f"ended before {patterns}:\n{self.text[-6000:]}"
            is_ready = select.select([self.terminal], [], [], max(deadline - time.monotonic(), 0))[0]
            assert is_ready, f"not {patterns} after {seconds:g} s:\n{self.text[-6000:]}"
            # All that has come, and a moment's more: an animation writes many small parts.
            gathered = time.monotonic() + GATHERING
            while select.select([self.terminal], [], [], max(gathered - time.monotonic(), 0))[0]:
                self.heard += os.read(self.terminal, 65536)
            if ASKS_PASSWORD.search(self.heard[-200:]):
                self.press(f"{PASSWORD}\n")
        began, self.seen = self.seen, self.seen + max(one.end() for one in found)
        return self.text[began : self.seen]

    def ends(self) -> int:
        """Wait for the shell's prompt, and return the exit code."""
        return int(self.shows(r"<ended \d+>").rpartition(" ")[2][:-1])


@dataclass(frozen=True)
class Shell:
    """A user's shell on one terminal, so that sudo's ticket lasts from one command to the next."""

    terminal: int

    @classmethod
    @contextmanager
    def of(cls, host: Host, user: str) -> Iterator[Shell]:
        ours, theirs = pty.openpty()
        termios.tcsetwinsize(ours, (50, COLUMNS))
        variables = ("LANG=C.UTF-8", "TERM=xterm", "PS1=<ended $?>", "VIRTUAL_ENV_DISABLE_PROMPT=1")
        home = "/root" if user == "root" else f"/home/{user}"
        command = ["docker", "exec", "-it", "-u", user, "-w", home, host.name]
        command += ["env", *variables, "bash", "--norc", "--noediting"]
        with subprocess.Popen(command, stdin=theirs, stdout=theirs, stderr=theirs) as process:
            os.close(theirs)
            try:
                shell = cls(ours)
                shell._until_prompt((), (), 30)
                pid = shell.type("echo $$").text.split()[-1]
                try:
                    yield shell
                finally:
                    # Docker leaves the shell running when its client has gone.
                    host.run(f"kill -KILL {pid}", check=False)
            finally:
                process.kill()
                os.close(ours)

    def type(
        self,
        line: str,
        *,
        passwords: Sequence[str] = (PASSWORD,) * 9,
        answers: Sequence[str] = (),
        seconds: float = 300,
        check: bool = True,
    ) -> Screen:
        """Type a command and answer its questions; one that has no answer gets Ctrl-C."""
        WATCH.command([line])
        os.write(self.terminal, f"{line}\n".encode())
        screen = self._until_prompt(passwords, answers, seconds)
        print(f"$ {screen.text}")
        assert "Traceback" not in screen.text and PASSWORD not in screen.text, screen.text
        assert not check or screen.rc == 0, screen.text
        return screen

    def begin(self, line: str) -> Running:
        """Type a command that runs on."""
        WATCH.command([line])
        running = Running(self.terminal)
        running.press(f"{line}\n")
        return running

    def _until_prompt(self, passwords: Sequence[str], answers: Sequence[str], seconds: float) -> Screen:
        deadline, heard, asked = time.monotonic() + seconds, b"", 0
        to_type = {ASKS_PASSWORD: iter(passwords), ASKS: iter(answers)}
        while not (ended := PROMPT.search(heard[-40:])):
            is_ready = select.select([self.terminal], [], [], max(deadline - time.monotonic(), 0))[0]
            assert is_ready, f"no prompt after {seconds:g} s:\n{_visible(heard)}"
            heard += os.read(self.terminal, 65536)
            for question, lines in to_type.items():
                if question.search(heard[-200:]):
                    asked += question is ASKS_PASSWORD
                    answer = next(lines, None)
                    os.write(self.terminal, b"\x03" if answer is None else f"{answer}\n".encode())
        return Screen(int(ended[1]), _visible(heard[: -len(ended[0])]), asked)


def _visible(heard: bytes) -> str:
    """The text without what an animation has erased again."""
    text = re.sub(r"\r+\n", "\n", heard.decode(errors="replace"))
    text = re.sub(r"(?m)(?:^|(?<=\x1b\[1A)).*\n.*\x1b\[1A", "", text)
    return terminal_text.cleaned(re.sub(r"(?m)^.*\x1b\[2K|\r", "", text))


def add_user(host: Host, name: str, *groups: str) -> None:
    """Make an account with `PASSWORD`; in the group `sudo` it has Debian's ordinary right to become root."""
    host.run(["useradd", "--create-home", "--shell=/bin/bash", f"--groups={','.join(groups)}", name])
    host.run(["chpasswd"], stdin=f"{name}:{PASSWORD}\n")
