"""Runs the servers' command-line tools as `sudo` does, and finds out why one fails."""

from __future__ import annotations

import re
import shutil
import subprocess
import time
from collections.abc import Sequence
from contextlib import suppress
from pathlib import Path

from ...host import files, programs
from ...host.layout import HERE
from ...rabbitmq import epmd
from ...stack.model import BROKER
from ..sections.host import NOT_FOUND, FailedTool

SECONDS = 15.0
MOST_LINES = 4
# The commands need no server, and change no file. RabbitMQ's other tools have the same wrapper.
COMMANDS = {"rabbitmq-server": ("rabbitmqctl", "version"), "redis-server": ("redis-cli", "--version")}
# The account to which that wrapper switches by `su`, which reads /etc/environment.
ACCOUNT = "rabbitmq"
PATH_LINE = re.compile(r"""^(?:export )?PATH=["']?(.*?)["']?$""", re.MULTILINE)
DAY = 86400


def failing(services: Sequence[str], root: Path = Path("/")) -> list[FailedTool]:
    """Run the tools of those `services` that are servers, and return the ones that fail."""
    found: list[FailedTool] = []
    for service in (name for name in services if name in COMMANDS):
        if service == BROKER and not epmd.has_node(epmd.ADDRESS):
            continue  # The tool would start an epmd, which stays and takes the port of the stack's own.
        tool, *words = COMMANDS[service]
        folders = [Path(HERE.prefix, name) for name in ("sbin", "bin")] if HERE.prefix else []
        path = next((str(one / tool) for one in folders if (one / tool).exists()), programs.find(tool))
        # A missing program is damage to its package, and Valkey's has another name.
        switches = tool == "rabbitmqctl" and not HERE.prefix
        if path and (lines := (_not_found_by_sudo(tool) if switches else []) or _error_of([path, *words])):
            found.append(
                FailedTool(
                    service=service,
                    command=" ".join([*(["sudo"] if switches else []), tool, *words]),
                    lines=lines,
                    expired=ACCOUNT if switches and _has_expired(ACCOUNT, root) else "",
                    path=_unusable_path(root) if switches else "",
                )
            )
    return found


def _not_found_by_sudo(tool: str) -> list[str]:
    """The line that says so, if sudo's own PATH lacks the folder of a tool; else []."""
    with suppress(OSError, subprocess.TimeoutExpired):
        path = programs.run(["sudo", "-n", "/usr/bin/printenv", "PATH"], SECONDS).stdout.strip()
        if path and not shutil.which(tool, path=path):
            return [f"{NOT_FOUND} {path}"]
    return []


def _error_of(command: Sequence[str]) -> list[str]:
    """The first lines that a command prints if it fails; [] if it works, or is only slow."""
    try:
        done = programs.run(command, SECONDS, env={**programs.environment(), "ERL_CRASH_DUMP_SECONDS": "0"})
    except subprocess.TimeoutExpired:
        return []
    except OSError as error:
        return [f"{command[0]}: {error.strerror}"]
    lines = [line for line in dict.fromkeys(f"{done.stderr}\n{done.stdout}".splitlines()) if line.strip()]
    return (lines[:MOST_LINES] or [f"exit status {done.returncode}"]) if done.returncode else []


def _has_expired(account: str, root: Path) -> bool:
    rows = (line.split(":") for line in files.text_or_empty(root / "etc/shadow").splitlines())
    ends = [row[7] for row in rows if row[0] == account and row[7:]]
    return any(end.isdigit() and int(end) * DAY <= time.time() for end in ends)


def _unusable_path(root: Path) -> str:
    """The PATH of /etc/environment if it lacks the system's programs; else ""."""
    path = next(reversed(PATH_LINE.findall(files.text_or_empty(root / "etc/environment"))), "")
    return "" if {"/usr/bin", "/bin"} & {*path.split(":")} else str(path)
