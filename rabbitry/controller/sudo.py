"""Runs programs as root on this machine, by sudo; asks for the password at most once in a process.

The password stays in this process's memory and pipes, and is never in an argument, a variable or a file.
"""

from __future__ import annotations

import getpass
import re
import shlex
import threading
import time
from collections.abc import Sequence

from ansible_collections.rabbitry.stack.plugins.module_utils.host.programs import find

from rabbitry import report
from rabbitry.controller import programs
from rabbitry.errors import StackError

TRIES = 3
# For so long a ticket that was seen is not looked for again; sudo has just renewed it, for minutes.
TICKET_SECONDS = 2.0
# The words of sudo and of sudo-rs: that a password is needed or wrong, and that the user has no right at all.
ABOUT_PASSWORD = re.compile(r"password|authentication (is required|failed)|try again", re.I)
NO_RIGHT = re.compile(r"may not run sudo|not in the sudoers file|not allowed to|afraid I can't do that", re.I)
NEEDS_TERMINAL = re.compile(r"must have a tty")
CONTAINERS = "./inv up --on compose   # the stack in containers needs Docker, and no sudo"

_asking = threading.Lock()
_accepted: list[str] = []
_offered: list[str] = []
_seen_ticket: list[float] = []


def is_needed() -> bool:
    """Whether sudo is needed to manage the stack on this machine: not for root, and not on macOS."""
    return not (programs.is_root() or programs.is_mac())


def unattended(argv: Sequence[str]) -> tuple[list[str], str]:
    """Return the command that runs `argv` as root without a prompt, and the text to send to its standard
    input first (the password, or ""). If sudo needs a password, the user is asked now.
    """
    if not is_needed():
        return list(argv), ""
    if not _has_ticket():
        secret = _ask()
        # With `timestamp_timeout=0` sudo gives no ticket, and reads the password in each call.
        if not _has_ticket():
            return ["sudo", "--stdin", "--prompt=", "--", *argv], f"{secret}\n"
    return ["sudo", "--non-interactive", "--", *argv], ""


def offer(secret: str | None) -> None:
    """Remember a sudo password that is tried before the user is asked; None forgets it."""
    _offered[:] = [secret] if secret else []


def command(argv: Sequence[str]) -> list[str]:
    """Return `argv` with sudo before it if that is needed; for an interactive program, so sudo may prompt."""
    return ["sudo", "--", *argv] if is_needed() else list(argv)


def check() -> None:
    """Raise StackError if sudo is needed and cannot work: the user may not use it, or there is no terminal to
    ask for the password on.
    """
    if is_needed() and not _has_ticket():
        _check_can_ask()


def password() -> str | None:
    """The password that Ansible needs for sudo; None if it needs none.

    Sudo's ticket is for this terminal, and Ansible's processes leave the terminal, so the test does too.
    """
    if not is_needed() or _succeeds(["sudo", "--non-interactive", "true"], new_session=True):
        return None
    return _ask()


def _has_ticket() -> bool:
    """Whether sudo asks nothing now: it has a ticket for this terminal, or never asks this user."""
    if not _seen_ticket or time.monotonic() > _seen_ticket[0] + TICKET_SECONDS:
        _seen_ticket[:] = [time.monotonic()] if _succeeds(["sudo", "--non-interactive", "true"]) else []
    return bool(_seen_ticket)


def _succeeds(argv: Sequence[str], *, new_session: bool = False) -> bool:
    if not find("sudo"):
        raise StackError(
            f"the stack on this machine needs root, and `{getpass.getuser()}` cannot become root: "
            "sudo is not installed",
            CONTAINERS,
        )
    answer = programs.run(argv, new_session=new_session)
    if NEEDS_TERMINAL.search(answer.errors):
        line = shlex.quote(f"Defaults:{getpass.getuser()} !requiretty")
        raise StackError(
            "sudo on this machine has the setting `requiretty`, and Rabbitry calls sudo without a terminal",
            f"echo {line} | sudo EDITOR='tee -a' visudo",
        )
    return answer.code == 0


def _ask() -> str:
    with _asking:
        if not _accepted:
            _accepted.extend(secret for secret in _offered if _try(secret).code == 0)
        if not _accepted:
            _check_can_ask()
            _accepted.append(_ask_until_accepted())
        return _accepted[0]


def _check_can_ask() -> None:
    """Raise StackError if asking for the password is pointless: the user may not use sudo, or there is no
    terminal.
    """
    answer = programs.run(["sudo", "--non-interactive", "--validate"])
    if NO_RIGHT.search(answer.errors):
        raise _refusal(answer)
    if not report.has_keyboard():
        raise StackError(
            f"sudo on this machine needs the password of `{getpass.getuser()}`, and there is no terminal to "
            "ask on",
            f"{programs.typed_command()}   # at a terminal; over ssh, use `ssh -t`",
        )


def _ask_until_accepted() -> str:
    user = getpass.getuser()
    for _ in range(TRIES):
        secret = report.ask_secret(f"sudo password of {user}: ")
        answer = _try(secret)
        if answer.code == 0:
            return secret
        if NO_RIGHT.search(answer.errors) or not ABOUT_PASSWORD.search(answer.errors):
            raise _refusal(answer)
        report.note("sudo does not accept this password")
    raise StackError(
        f"sudo on this machine has refused {TRIES} passwords of `{user}`", programs.typed_command()
    )


def _try(secret: str) -> programs.Answer:
    # A ticket would let any password pass, so that is set aside for the test.
    answer = programs.run(["sudo", "--stdin", "--reset-timestamp", "--prompt=", "true"], stdin=f"{secret}\n")
    if answer.code == 0:
        # As after any sudo, the next commands at this terminal need no password for a while.
        programs.run(["sudo", "--stdin", "--prompt=", "--validate"], stdin=f"{secret}\n")
    return answer


def _refusal(answer: programs.Answer) -> StackError:
    return StackError(
        f"the stack on this machine needs root, and sudo does not let `{getpass.getuser()}` become root",
        CONTAINERS,
        answer.errors.splitlines()[-3:],
    )
