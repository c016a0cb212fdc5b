"""Finds the startup files in a user's home that set PATH for their shells."""

from __future__ import annotations

import os
import shutil
import subprocess
from pathlib import Path
from typing import Any, NamedTuple

from ..host import files, programs
from .user_files import User, rights_of

KNOWN = {"bash", "zsh", "sh", "dash", "ksh", "fish"}
# Every fish reads it, after the files in conf.d.
OF_FISH = ".config/fish/config.fish"
BASH_LOGIN = (".bash_profile", ".bash_login", ".profile")  # bash reads only the first that exists
ZSHENVS = ("/etc/zsh/zshenv", "/etc/zshenv")
STANDARD_PATH = "/usr/local/bin:/opt/homebrew/bin:/usr/bin:/bin"
TIMEOUT = 5  # seconds that a user's ~/.zshenv may take


class Startup(NamedTuple):
    """A shell startup file; `login` is whether login shells read it, rather than other interactive shells."""

    path: Path
    login: bool


def shell_name(user: User) -> str:
    """The name of the user's shell, such as `bash`."""
    return Path(user.shell).name


def startup_files(user: User, bash_login: str) -> list[Startup]:
    """The shell startup files in which to set a user's PATH: those of the user's own shell, and the existing
    ones of bash and zsh. `bash_login` names bash's login file if the user has none.
    """
    shell = shell_name(user)
    zsh = zsh_directory(user)
    with rights_of(user):
        logins = [name for name in BASH_LOGIN if files.status(user.home / name) is not None]
        of_zsh = [Startup(zsh / ".zprofile", True), Startup(zsh / ".zshrc", False)]
        of_bash = [
            Startup(user.home / (*logins, bash_login)[0], True),
            Startup(user.home / ".bashrc", False),
        ]
        own_files, other_files = (of_zsh, of_bash) if shell == "zsh" else (of_bash, of_zsh)
        if shell == "fish":
            own_files, other_files = [Startup(user.home / OF_FISH, False)], of_bash + of_zsh
        elif shell not in ("bash", "zsh"):  # sh, dash and ksh read only .profile
            own_files, other_files = [Startup(user.home / ".profile", True)], of_bash + of_zsh
        existing = [
            file for file in other_files if file not in own_files and files.status(file.path) is not None
        ]
    return own_files + existing


def zsh_directory(user: User) -> Path:
    """The directory of zsh's startup files: ZDOTDIR if a zshenv file sets it, else the user's home."""
    with rights_of(user):
        texts = [_text(Path(file)) for file in (*ZSHENVS, user.home / ".zshenv")]
    if b"ZDOTDIR" not in b"".join(texts):
        return user.home
    zsh = user.shell if shell_name(user) == "zsh" else shutil.which("zsh", path=STANDARD_PATH)
    if zsh is None or not os.access(zsh, os.X_OK):
        return user.home
    answer = _ask(zsh, user)
    return Path(answer) if answer.startswith("/") else user.home


def _text(path: Path) -> bytes:
    try:
        return path.read_bytes() if path.is_file() else b""
    except OSError:
        return b""


def _ask(zsh: str, user: User) -> str:
    """Run zsh as the user and return the ZDOTDIR that it prints; "" when it fails or takes too long."""
    account: dict[str, Any] = {}
    if os.geteuid() != user.uid:
        groups = os.getgrouplist(user.name, user.gid)
        account = {"user": user.uid, "group": user.gid, "extra_groups": groups}
    variables = {"HOME": str(user.home), "USER": user.name, "LOGNAME": user.name}
    try:
        result = programs.run(
            [zsh, "-c", 'print -r -- "${ZDOTDIR-}"'],
            TIMEOUT,
            env={**variables, "PATH": STANDARD_PATH},
            errors="surrogateescape",
            cwd="/",
            start_new_session=True,
            **account,
        )
    except (subprocess.TimeoutExpired, OSError):
        return ""
    return next(reversed(result.stdout.splitlines()), "")
