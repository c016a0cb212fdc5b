"""Keeps an import from changing anything: it writes into a scratch folder, and reaches no server.

This guards against what applications usually do at import, and not against code that means harm.
"""

from __future__ import annotations

import builtins
import errno
import io
import os
import re
import shutil
import sys
from collections.abc import Callable
from contextlib import suppress
from pathlib import Path
from typing import Any

from ..writes import WRITING, real_path
from .no_network import refuse_connections

# Commands that only ask, such as the search for a library, or for the version of a program or a checkout.
ASKING = re.compile(
    r"\S+ (--?version|-V|version)|(\S*/)?(uname( .*)?|ldconfig -p|which \S+)"
    r"|(\S*/)?git( -C \S+)? (describe|rev-parse|rev-list|log|show|symbolic-ref --short)( [^;&|>]*)?"
)
# Modules of the standard library that start programs to describe the system.
DESCRIBING = ("ctypes.util", "platform", "uuid")
# {audit event that changes files: the positions of the paths among its arguments}
CHANGES = {name: [0] for name in ("mkdir", "remove", "rmdir", "chmod", "chown", "utime", "truncate")}
CHANGES |= {"rename": [0, 1], "link": [1], "symlink": [1]}
# A larger file is not copied before the import writes to it, and seems empty.
LARGEST = 64 * 2**20
# What was refused, in words.
REFUSED: list[str] = []


def command_of(event: str, arguments: tuple[Any, ...]) -> list[str]:
    """The words of the command that an audit event starts; [] for any other event."""
    if event not in ("subprocess.Popen", "os.exec", "os.posix_spawn", "os.system"):
        return []
    given = arguments[0 if event == "os.system" else 1]
    words = [*map(os.fsdecode, given)] if isinstance(given, (list, tuple)) else os.fsdecode(given).split()
    return words[2].split() if words[:2] == ["/bin/sh", "-c"] else words


def is_called_by(*modules: str) -> bool:
    """Whether one of these modules has caused the present call."""
    frame: Any = sys._getframe()
    while frame and frame.f_globals.get("__name__") not in modules:
        frame = frame.f_back
    return bool(frame)


class Scratch:
    """Redirects what Python code writes into the folder `top`, where it finds that again."""

    def __init__(self, top: str) -> None:
        self.top, self.written = os.path.realpath(top), set[str]()
        self.databases: list[str] = []
        self.folders: list[str] = []
        self._is_busy = False

    def is_own(self, path: Any) -> bool:
        """Whether a write to `path` changes no file of the user's."""
        real = real_path(path)
        return not real or real.startswith((self.top, "/dev/", "/proc/"))

    def place(self, path: Any, *, writes: bool) -> Any:
        """The path to use instead of `path`: its copy if there is one, or if the caller `writes`."""
        if self._is_busy or not (writes or self.written):
            return path
        self._is_busy = True
        try:
            real = real_path(path)
            if self.is_own(path) or not (writes or real in self.written):
                return path
            original, copy = Path(real), Path(self.top + real)
            if real not in self.written and original.parent.is_dir():
                copy.parent.mkdir(parents=True, exist_ok=True)
                if original.is_dir():
                    self.folders.append(real)
                    return path
                if original.is_file():
                    shutil.copyfile(real, copy) if original.stat().st_size < LARGEST else copy.touch()
            self.written.add(real)
            return str(copy)
        finally:
            self._is_busy = False

    def redirect(self, owner: object, name: str, writes: Callable[..., object], paths: int = 1) -> None:
        """Replace a function whose first arguments are `paths`; `writes` gets its further arguments."""
        function = getattr(owner, name)

        class Redirected:
            # Unlike a function it stays unbound as an attribute of a class, as the original does.
            def __call__(_, *given: Any, **options: Any) -> Any:
                is_write = bool(writes(*given[paths:], **options))
                if options.get("dir_fd") is None:
                    given = (*(self.place(one, writes=is_write) for one in given[:paths]), *given[paths:])
                return function(*given, **options)

        setattr(owner, name, Redirected())

    def _refuse(self, event: str, arguments: tuple[Any, ...]) -> None:
        if event in ("socket.connect", "socket.sendto", "socket.getaddrinfo"):
            # Looking up a name may take long, and only leads to a connection.
            if event != "socket.getaddrinfo" or arguments[1]:
                REFUSED.append("a connection")
                raise ConnectionRefusedError(errno.ECONNREFUSED, "`init` allows no connection")
        elif words := command_of(event, arguments):
            if not ASKING.fullmatch(" ".join(words)) and not is_called_by(*DESCRIBING):
                REFUSED.append(f"the program `{words[0]}`")
                raise PermissionError(errno.EACCES, "`init` starts no program", words[0])
        elif event == "open" and arguments[2] & WRITING:
            self._refuse_change(arguments[0])
        elif event.startswith("os."):
            for position in CHANGES.get(event[3:], ()):
                self._refuse_change(arguments[position], is_mkdir=event == "os.mkdir")

    def _refuse_change(self, path: Any, *, is_mkdir: bool = False) -> None:
        # The system refuses to make a folder that exists.
        if not self.is_own(path) and not (is_mkdir and os.path.lexists(path)):
            REFUSED.append(f"a change of `{os.fsdecode(path)}`")
            raise PermissionError(errno.EACCES, "`init` changes no file", os.fsdecode(path))

    def begin(self) -> None:
        """From now on, redirect writes, and refuse connections, programs and all other changes of files."""
        for owner in (builtins, io):
            self.redirect(owner, "open", lambda mode="r", *_, **__: {*mode} & {*"wax+"})
        self.redirect(os, "open", lambda flags, *_, **__: flags & WRITING)
        self.redirect(os, "stat", lambda *_, **__: False)
        for name in ("mkdir", "remove", "unlink", "chmod", "utime", "rename", "replace"):
            self.redirect(os, name, lambda *_, **__: True, 2 if name in ("rename", "replace") else 1)
        with suppress(ImportError):
            import sqlite3

            connect = sqlite3.connect

            def to_copy(database: Any, *given: Any, **options: Any) -> Any:
                name = os.fsdecode(database).removeprefix("file:").partition("?")[0]
                is_file = name not in ("", ":memory:") and "mode=memory" not in os.fsdecode(database)
                self.databases += [name] if name.startswith("/") else []
                return connect(self.place(name, writes=True) if is_file else database, *given, **options)

            sqlite3.connect = sqlite3.dbapi2.connect = to_copy
        refuse_connections()
        sys.addaudithook(self._refuse)
