"""Runs Homebrew without questions, and reads the installed formulae from its directories."""

from __future__ import annotations

import subprocess
from collections.abc import Mapping
from pathlib import Path
from typing import IO, Any

from ..host import downloads, files, programs
from ..host.layout import HERE, Layout

ENVIRONMENT = {
    "HOMEBREW_NO_AUTO_UPDATE": "1",
    "HOMEBREW_NO_INSTALL_UPGRADE": "1",
    "HOMEBREW_NO_INSTALL_CLEANUP": "1",
    "HOMEBREW_NO_INSTALLED_DEPENDENTS_CHECK": "1",
    "HOMEBREW_NO_AUTOREMOVE": "1",  # remove only formulae that the ledger names
    "HOMEBREW_NO_ENV_HINTS": "1",
    "HOMEBREW_NO_ANALYTICS": "1",
    "HOMEBREW_NO_COLOR": "1",
    "HOMEBREW_NO_EMOJI": "1",
    "HOMEBREW_NO_ASK": "1",
    "HOMEBREW_SERVICES_NO_DOMAIN_WARNING": "1",
    "NONINTERACTIVE": "1",
    "LC_ALL": "C",
}


def environment(domain: str = "") -> dict[str, str]:
    """The environment variables for brew; `domain` is the launchd domain for `brew services`."""
    variables = {**downloads.environment(), **ENVIRONMENT}
    variables.pop("SSH_TTY", None)
    if domain.startswith("user/"):
        # brew chooses this domain when it runs over ssh, which it detects by SSH_TTY; Ansible's ssh has no
        # terminal.
        variables["SSH_TTY"] = "none"
    return variables


def run(
    *words: str, here: Layout = HERE, domain: str = "", seconds: float = 1800, log: IO[bytes] | None = None
) -> subprocess.CompletedProcess[str]:
    """Run `brew WORDS` in the user's home, since brew refuses directories that it may not read.

    All output is in `stdout`, or in `log` when that is given. Raises OSError without brew, and
    subprocess.TimeoutExpired after `seconds`.
    """
    output = {"stdout": log or subprocess.PIPE, "stderr": subprocess.STDOUT}
    place = {"env": environment(domain), "cwd": here.user_home or "/"}
    return programs.run([f"{here.prefix}/bin/brew", *words], seconds, **output, **place)


class Cellar:
    """Reads the installed Homebrew formulae from the directories below Homebrew's `prefix`, since `brew list`
    takes a second.
    """

    def __init__(self, prefix: Path) -> None:
        self.prefix = prefix

    def versions(self) -> dict[str, str]:
        """{formula: installed version}; where several are installed, the version that PREFIX/opt links to."""
        by_formula = {}
        for rack in self._racks():
            kegs = sorted(keg.name for keg in rack.iterdir() if keg.is_dir() and not keg.name.startswith("."))
            opt = self.prefix / "opt" / rack.name
            linked = opt.readlink().name if opt.is_symlink() else ""
            if kegs:
                by_formula[rack.name] = linked if linked in kegs else kegs[-1]
        return by_formula

    def keg(self, name: str) -> Path:
        """The directory of an installed formula's version."""
        return self.prefix / "Cellar" / name / self.versions()[name]

    def receipt(self, name: str) -> Mapping[str, Any]:
        """An installed formula's receipt, which brew writes at the installation; {} when it is missing."""
        return files.json_or_empty(self.keg(name) / "INSTALL_RECEIPT.json")

    def needs(self, name: str) -> set[str]:
        """The names of all formulae that the installed formula `name` needs at run time, directly or not."""
        listed = self.receipt(name).get("runtime_dependencies") or []
        return {str(formula.get("full_name", "")).rpartition("/")[2] for formula in listed}

    def _racks(self) -> list[Path]:
        root = self.prefix / "Cellar"
        return sorted(rack for rack in root.iterdir() if rack.is_dir()) if root.is_dir() else []
