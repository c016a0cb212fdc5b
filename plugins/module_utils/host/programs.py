"""Runs programs of this host, and captures what they print."""

from __future__ import annotations

import os
import shutil
import subprocess
from collections.abc import Sequence
from typing import Any

SYSTEM_FOLDERS = ("/usr/sbin", "/usr/bin", "/sbin", "/bin", "/usr/local/sbin", "/usr/local/bin")
# Environment variables for programs of the system whose output is read.
SYSTEM = {"PATH": os.pathsep.join(SYSTEM_FOLDERS), "LC_ALL": "C"}
# What the controller has sent for programs that download, as JSON in this argument: see host/downloads.py.
DOWNLOAD_ARGUMENT = "download_variables"
download_variables: dict[str, str] = {}


def search_path() -> str:
    """PATH, and then the system's folders that it lacks, as it does after `su` or under cron."""
    given = filter(None, os.environ.get("PATH", "").split(os.pathsep))
    return os.pathsep.join(dict.fromkeys([*given, *SYSTEM_FOLDERS]))


def find(name: str) -> str | None:
    """The path of the program that `run` would start; None if it is not installed."""
    return shutil.which(name, path=search_path())


def environment() -> dict[str, str]:
    """This process's environment variables, with a PATH that has the system's programs."""
    return {**os.environ, "PATH": search_path()}


def run(
    command: Sequence[str], seconds: float | None = None, **options: Any
) -> subprocess.CompletedProcess[str]:
    """Run a program without input, and capture its output and errors as text. A failing exit status raises
    nothing.

    `options` are other ones for subprocess.run. Raises OSError, and TimeoutExpired after so many seconds.
    """
    usual: dict[str, Any] = {} if "input" in options else {"stdin": subprocess.DEVNULL}
    usual |= {"stdout": subprocess.PIPE, "stderr": subprocess.PIPE, "text": True, "errors": "replace"}
    return subprocess.run(command, timeout=seconds, check=False, **{"env": environment(), **usual, **options})


def detach() -> None:
    """Detach this forked process from its terminal, its caller's pipes and its working directory."""
    os.setsid()
    os.chdir("/")
    nothing = os.open(os.devnull, os.O_RDWR)
    for descriptor in range(3):
        os.dup2(nothing, descriptor)
