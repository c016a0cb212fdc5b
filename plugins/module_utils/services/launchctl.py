"""Loads, unloads and looks up launchd jobs of the calling user by launchctl."""

from __future__ import annotations

import os
import plistlib
import re
from collections.abc import Mapping
from pathlib import Path
from typing import Any

from .control import SupervisorError, run

PROGRAM = "/bin/launchctl"
NO_SUCH_JOB = 113
# `launchctl print` for a domain that does not exist, since nobody is logged in at the screen.
NO_SUCH_DOMAIN = (112, 125)
STOPPING = 36  # `bootout` of a job that is being stopped
NOT_LOADED = 3
CONSOLE = Path("/dev/console")
# A job's own facts are indented by one tab; those of its parts have the same names and more tabs.
FACT = re.compile(r"^\t(state|pid|runs|last exit code) = (.*)$", re.MULTILINE)


def domains() -> tuple[str, str]:
    """The user's two launchd domains, gui/UID and user/UID; the first is the one to load new jobs into.

    gui/UID exists while the user is logged in at the screen; otherwise, as over ssh, jobs go to user/UID.
    Homebrew chooses in the same way.
    """
    uid = os.getuid()
    try:
        at_screen = CONSOLE.stat().st_uid == uid
    except OSError:
        at_screen = False
    gui, user = f"gui/{uid}", f"user/{uid}"
    return (gui, user) if at_screen else (user, gui)


def find(label: str) -> tuple[str, str]:
    """(domain of a loaded job, output of `launchctl print` for it); ("", "") when it is not loaded.

    Both domains are searched: a job loaded at login stays in gui/UID when the user logs in by ssh later.
    """
    for domain in domains() if label else ():
        done = run([PROGRAM, "print", f"{domain}/{label}"])
        if done.returncode == 0:
            return domain, done.stdout
        if done.returncode not in (NO_SUCH_JOB, *NO_SUCH_DOMAIN):
            said = done.stderr.strip() or f"exit status {done.returncode}"
            raise SupervisorError(f"launchd does not answer: {said}", f"launchctl print {domain}/{label}")
    return "", ""


def facts(text: str) -> Mapping[str, str]:
    """The facts in the output of `launchctl print`: state, pid, runs, last exit code."""
    return dict(reversed(FACT.findall(text)))


def pid(label: str) -> int:
    """The process id of a launchd job; 0 when it has no process, or is not loaded."""
    return int(facts(find(label)[1]).get("pid", "0"))


def disabled() -> set[str]:
    """The labels of the launchd jobs that the user has disabled permanently; both domains share this list."""
    text = run([PROGRAM, "print-disabled", domains()[0]]).stdout
    return set(re.findall(r'"(.+)" => (?:true|disabled)', text))


def load(label: str, path: str) -> None:
    """Load a property list. Raises SupervisorError."""
    domain = domains()[0]
    if label in disabled():
        _do("enable", f"{domain}/{label}")
    _do("bootstrap", domain, path)


def unload(label: str) -> None:
    """Unload a job, which also ends it, without waiting for that, if it is loaded."""
    domain, _ = find(label)
    if domain:
        _do("bootout", f"{domain}/{label}", accept=(0, NOT_LOADED, STOPPING))


def signal(label: str, name: str) -> None:
    """Send a signal such as SIGTERM to the process of a job, if it has one. The job stays loaded."""
    domain, _ = find(label)
    if domain:
        _do("kill", name, f"{domain}/{label}", accept=(0, NOT_LOADED, NO_SUCH_JOB))


def read(path: str) -> Mapping[str, Any]:
    """The contents of a property list; {} when it is missing or invalid."""
    try:
        contents = plistlib.loads(Path(path).read_bytes())
    except (OSError, ValueError, plistlib.InvalidFileException):
        return {}
    return contents if isinstance(contents, dict) else {}


def _do(*words: str, accept: tuple[int, ...] = (0,)) -> None:
    done = run([PROGRAM, *words], seconds=None)
    if done.returncode not in accept:
        said = done.stderr.strip() or f"exit status {done.returncode}"
        hint = f"plutil -lint {words[-1]}" if words[0] == "bootstrap" else f"launchctl print {words[-1]}"
        raise SupervisorError(f"`launchctl {' '.join(words)}` failed: {said}", hint)
