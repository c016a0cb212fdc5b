"""Finds out whether the shells of the user who has typed the command find RabbitMQ's tools."""

from __future__ import annotations

import os
import pwd
import re
import shutil
from pathlib import Path

from ansible_collections.rabbitry.stack.plugins.module_utils.facts.sections.host import CallersShell
from ansible_collections.rabbitry.stack.plugins.module_utils.host import layout
from ansible_collections.rabbitry.stack.plugins.module_utils.shell_path import startup_files
from ansible_collections.rabbitry.stack.plugins.module_utils.shell_path.user_files import User

from rabbitry.controller import programs
from rabbitry.errors import Fault, StackError

TOOL = "rabbitmqctl"
# Seconds for a shell's startup files, which may start anything.
SECONDS = 10
# In fish too, the quoted variable has colons.
ASK = 'printf "\\nrabbitry-path=%s\\n" "$PATH"'
ANSWER = re.compile(r"^rabbitry-path=(.*)$", re.MULTILINE)


def look() -> CallersShell | None:
    """What the caller's shells do with PATH; None if the present one finds the tool, or it is not installed.

    Only otherwise are shells started: a login shell, and one that inherits the right PATH, as in a terminal.
    """
    path = os.environ.get("PATH", "")
    folder = Path(layout.HERE.prefix or "/usr", "sbin")
    if shutil.which(TOOL, path=path) or not (folder / TOOL).exists():
        return None
    try:
        user = User.of(pwd.getpwuid(os.geteuid()).pw_name)
    except KeyError:
        return None
    if not user or startup_files.shell_name(user) not in startup_files.KNOWN:
        return None
    for options, inherited in ((["-l", "-i"], path), (["-i"], f"{path}{os.pathsep}{folder}")):
        if (new := _path_of(user, options, inherited)) is None:
            return None
        if not shutil.which(TOOL, path=new):
            return CallersShell(user.name, " ".join([user.shell, *options]), TOOL, lacking=new)
    return CallersShell(user.name, user.shell, TOOL, lacking=None)


def _path_of(user: User, options: list[str], inherited: str) -> str | None:
    """The PATH of a new shell of the user; None if it does not tell, as when a startup file starts tmux."""
    # After `su` or sudo, these may still lead to the startup files of another account.
    variables = {"PATH": inherited, "HOME": str(user.home)}
    variables |= {"ZDOTDIR": str(user.home), "XDG_CONFIG_HOME": "", "ENV": ""} if programs.is_root() else {}
    argv = [user.shell, *options, "-c", ASK]
    try:
        answer = programs.run(argv, timeout=SECONDS, environment=variables, new_session=True)
    except StackError:
        return None
    return next(reversed(ANSWER.findall(answer.output)), None)


def advice(seen: CallersShell | None) -> list[Fault]:
    """A warning with the way to a shell that finds the tool, if the present one does not."""
    if not seen:
        return []
    if seen.lacking is None:
        return [Fault(f"this shell does not find `{TOOL}`, but a new one does", "exec $SHELL -l")]
    message = f"the shell of `{seen.user}` does not find `{TOOL}`, and a new one will not either"
    return [Fault(message, "./inv fix host/command_not_found")]
