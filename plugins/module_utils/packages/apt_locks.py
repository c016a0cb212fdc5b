"""Waits while another process holds a lock of apt or dpkg, and tells a command on the controller about it."""

from __future__ import annotations

import re
import time
from collections.abc import Callable
from contextlib import suppress
from pathlib import Path

SECONDS, PAUSE = 300, 2.0
# apt's own DPkg::Lock::Timeout covers neither the package lists nor the archives, nor a call of dpkg itself.
HELD = (
    re.compile(r"^E: Could not get lock (?P<lock>.+?)\. It is held by (?P<holder>process .+)", re.MULTILINE),
    re.compile(r"^E: Could not get lock (?P<lock>.+?) - open \(11: ", re.MULTILINE),
    re.compile(r"^dpkg: error: (?P<lock>dpkg .+?) (?:was|is) locked by (?P<holder>another .+)", re.MULTILINE),
)


def when_free(run: Callable[[], tuple[bool, str]], note: Path) -> tuple[bool, str]:
    """Call `run` again, for at most SECONDS, while it fails because a lock is held; returns its last answer.

    `run` returns whether its program has succeeded, and its output. Meanwhile the file `note` says what is
    waited for: see `current_run.awaited`.
    """
    deadline = time.monotonic() + SECONDS
    has_waited = False
    try:
        while True:
            done, said = run()
            if done or not (lock := held_lock(said)) or time.monotonic() >= deadline:
                return done, said
            has_waited = True
            with suppress(OSError):
                note.write_text(f"waiting up to {SECONDS // 60} minutes for {lock}", encoding="utf-8")
            time.sleep(PAUSE)
    finally:
        if has_waited:
            with suppress(OSError):
                note.unlink()


def held_lock(said: str) -> str:
    """The lock and its holder, if the output of apt-get or dpkg says that another process has it; else ""."""
    for pattern in HELD:
        if found := pattern.search(said):
            return f"{found['lock']}, which {found.groupdict().get('holder', 'another process')} holds"
    return ""
