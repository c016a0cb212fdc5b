"""Checks that a host has a Python in which modules run, with the command that installs one."""

from __future__ import annotations

import shlex
from collections.abc import Callable, Iterator
from importlib import metadata

from ...module_utils.facts.preflight.answer import HostFacts
from ...module_utils.host.layout import PREFIXES
from ...module_utils.version import numbers
from ..fault import Fault
from ..supported import PYTHONS
from .macos import is_mac

NEEDED = numbers(PYTHONS[0])
# The newest Python in which modules run that were packed by any Ansible, and the Ansible for newer ones.
ADVISED, LATER_ANSIBLE = "3.14", (2, 22)
# (the command that installs a Python that works, its path), by package manager.
BY_MANAGER = {
    "apt": ("sudo apt-get install python3.11 python3.11-venv", "/usr/bin/python3.11"),
    "dnf": ("sudo dnf install python3.12", "/usr/bin/python3.12"),
    "": (
        "curl -LsSf https://astral.sh/uv/install.sh | sh && sudo env UV_PYTHON_INSTALL_DIR=/opt/python "
        f"UV_PYTHON_BIN_DIR=/usr/local/bin ~/.local/bin/uv python install {ADVISED}",
        f"/usr/local/bin/python{ADVISED}",
    ),
}
HOMEBREW = PREFIXES["arm64"]
# Prints `KEY VALUE` lines about a host's Pythons without needing one; $1 is the interpreter that was used,
# and $2 are the versions that work.
SURVEY = f"""
echo "used $("$1" -c 'import platform; print(platform.python_version())' 2>/dev/null)"
for version in $2; do
  for python in python$version {HOMEBREW}/bin/python$version; do
    "$python" -c '' 2>/dev/null && echo "works $(command -v "$python")"
  done
  apt-cache show "python$version-venv" 2>/dev/null | grep -q '^Version' && echo "apt $version"
done
command -v dnf >/dev/null && echo dnf yes
[ -x {HOMEBREW}/bin/brew ] && echo brew yes
echo end yes
"""


def judge_python(seen: HostFacts, host: str) -> Iterator[Fault]:
    """Yield a fault if the host's Python, as the probed facts `seen` report it, is too old. A Python that is
    too new never gets here, because the probe does not run in it.
    """
    version, path = seen["python"]["version"], seen["python"]["executable"]
    if () < numbers(version) < NEEDED:
        name = seen["os"]["name"] or seen["os"]["system"]
        message = f"host {host} ({name}) has Python {version} at {path}: {PYTHONS[0]} or newer is needed"
        by_manager = BY_MANAGER.get(seen["package_manager"], BY_MANAGER[""])
        yield Fault(
            message, _hint(*(_by_brew(seen["layout"]["prefix"]) if is_mac(seen) else by_manager), host)
        )


def judge_failed_module(shell: Callable[[str], str], interpreter: str, host: str) -> Fault | None:
    """After an Ansible module has failed on a host, return a fault if the Python at `interpreter` is to
    blame; else None. `shell` runs a command on the host and returns its output.
    """
    is_later = numbers(metadata.version("ansible-core")) >= LATER_ANSIBLE
    usable = PYTHONS if is_later else PYTHONS[: PYTHONS.index(ADVISED) + 1]
    output = shell(shlex.join(["sh", "-c", SURVEY, "sh", interpreter, " ".join(usable)]))
    # Of several lines with one key the last counts, which is that of the newest Python.
    found = dict(line.strip().partition(" ")[::2] for line in output.splitlines())
    version = found.get("used", "")
    if "end" not in found or NEEDED <= numbers(version)[:2] <= numbers(usable[-1]):
        return None
    has = f"Python {version}" if version else "no Python"
    message = f"host {host} has {has} at {interpreter}: {PYTHONS[0]} to {usable[-1]} is needed"
    if "works" in found:
        return Fault(message, f"write `ansible_python_interpreter: {found['works']}` for {host}")
    if "apt" in found:
        python = f"python{found['apt']}"
        return Fault(message, _hint(f"sudo apt-get install {python}-venv", f"/usr/bin/{python}", host))
    remedy = _by_brew(HOMEBREW) if "brew" in found else BY_MANAGER["dnf" if "dnf" in found else ""]
    return Fault(message, _hint(*remedy, host))


def _by_brew(prefix: str) -> tuple[str, str]:
    return f"{prefix}/bin/brew install python@{ADVISED}", f"{prefix}/bin/python{ADVISED}"


def _hint(command: str, interpreter: str, host: str) -> str:
    return f"{command}   # on that host; then write `ansible_python_interpreter: {interpreter}` for {host}"
