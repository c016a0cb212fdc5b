"""Chooses the package manager of this host."""

from __future__ import annotations

from pathlib import Path

from ..host import layout, programs, trees
from . import dpkg
from .apt import Apt
from .base_manager import NO_LOG, Manager
from .dnf import Dnf
from .errors import PackageError
from .homebrew_manager import Homebrew


def manager_or_none(log: Path = NO_LOG) -> Manager | None:
    """The package manager of this host (apt, dnf or Homebrew); None when the host has none of these.

    Debian comes first, since it may have dnf as well. On a Mac it is always Homebrew, which fails with a
    message of its own when it is not installed.
    """
    if layout.is_darwin():
        return Homebrew(log)
    if (dpkg.DATABASE / "status").exists() and programs.find("apt-get"):
        return Apt(log)
    if programs.find("dnf") and programs.find("rpm"):
        return Dnf(log)
    return None


def for_host(log: Path = NO_LOG) -> Manager:
    """The package manager of this host (apt, dnf or Homebrew). Raises PackageError when it has none
    of these.
    """
    if found := manager_or_none(log):
        return found
    raise PackageError(
        "this host has neither apt-get nor dnf: Rabbitry needs one of them to install packages",
        "cat /etc/os-release",
    )


def forget(manager: Manager, source: Path) -> None:
    """Remove the cached metadata of the repositories in a file; call this before the file is deleted."""
    for trace in manager.traces_of(source):
        trees.delete(trace)
