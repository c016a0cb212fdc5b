"""Keeps a test without hosts away from the machine that it runs on, which may have a stack."""

from __future__ import annotations

import functools
import os
import platform
import re
import sys
import tempfile
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.host import layout
from ansible_collections.rabbitry.stack.plugins.module_utils.host import programs as host_programs

from tests.support.isolation import hidden_machine
from tests.support.repository import ROOT

# For the start of a program that Python runs with `-I` or `-S`.
HIDE = f"import sys; sys.path.insert(0, {str(Path(__file__).parent)!r}); import sitecustomize\n"
# On a Mac the product asks these for what Linux has in /proc.
IN_PLACE_OF_PROC = ("ps", "lsof", "sysctl")
# Variables that lead to the user's files, servers or stack.
USER_VARIABLES = re.compile(
    r"XDG_|RABBITRY_|CELERY_|DJANGO_|RABBITMQ_|REDIS|DATABASE_URL|SSH_|SUDO_|DBUS_|ZDOTDIR"
    r"|PIP_|UV_|VIRTUAL_ENV|(?i:\w+_proxy$)"
)


@contextmanager
def isolated(*programs: str) -> Iterator[None]:
    """Hide the machine from this process and from what it starts; `programs` are further tools to show."""
    temporary = tempfile.gettempdir()
    programs += IN_PLACE_OF_PROC if sys.platform == "darwin" else ()
    with tempfile.TemporaryDirectory(prefix="home-") as home, pytest.MonkeyPatch.context() as patch:
        folders = (sys.prefix, temporary, os.path.realpath(temporary))
        # A Python of pyenv or uv has a folder of its own, which Ansible looks at.
        folders += () if hidden_machine.EMPTY.match(sys.base_prefix) else (sys.base_prefix,)
        view = hidden_machine.View(str(ROOT), folders, programs, _folder("empty").name, os.getpid())
        for name in filter(USER_VARIABLES.match, list(os.environ)):
            patch.delenv(name)
        patch.setenv("PATH", os.pathsep.join([str(Path(sys.executable).parent), _tools(programs)]))
        patch.setattr(host_programs, "SYSTEM_FOLDERS", ())
        patch.setenv("HOME", home)
        patch.setenv("ANSIBLE_REMOTE_TMP", f"{home}/.ansible/tmp")  # Ansible asks a shell for `~USER`
        patch.setenv("PYTHONPATH", str(Path(__file__).parent))
        patch.setenv(hidden_machine.VARIABLE, repr(tuple(view)))
        hidden_machine.show_only(view)
        try:
            yield
        finally:
            hidden_machine.show_only(None)


def pretend_linux(patch: pytest.MonkeyPatch) -> None:
    """Let the code take this machine for Linux. Paths that were derived at an import stay a Mac's."""
    patch.setattr(platform, "system", lambda: "Linux")
    # Many modules have imported this object.
    for name, value in vars(layout.LINUX).items():
        patch.setitem(vars(layout.HERE), name, value)


@functools.cache
def _folder(name: str) -> tempfile.TemporaryDirectory[str]:
    """A folder that stays until this process ends."""
    return tempfile.TemporaryDirectory(prefix=f"{name}-")


@functools.cache
def _tools(programs: tuple[str, ...]) -> str:
    """Return a folder with links to the programs that a test may run: a shell finds no others."""
    folder = Path(_folder("-".join(["tools", *programs])).name)
    folder.chmod(0o755)  # root's tests run programs as `nobody`
    found = (path for one in os.get_exec_path() if os.access(one, os.R_OK) for path in Path(one).glob("*"))
    for path in found:
        is_wanted = hidden_machine.TOOLS.fullmatch(path.name) or path.name in programs
        if is_wanted and not (folder / path.name).is_symlink():
            (folder / path.name).symlink_to(path.absolute())
    return str(folder)
