"""Collects the warnings of Python and Ansible on a test host that our code uses something deprecated."""

from __future__ import annotations

from collections.abc import Sequence
from pathlib import Path
from typing import TYPE_CHECKING

if TYPE_CHECKING:
    from tests.support.hosts import Host

NOTES = "/srv/deprecations"
# Debian's Python imports this file, in each virtual environment too.
INSTALL = f"install -m 622 /dev/null {NOTES} && tee -a /etc/python3.*/sitecustomize.py >/dev/null"
# The logs of runs: in a clone, in a team's folder, and in a developer's data directory.
STATES = " ".join(
    f"{home}/{folder}/.state" for home in ("/root", "/home/*") for folder in ("*", ".local/share/rabbitry")
)
READ = (
    f'cat {NOTES}; for state in {STATES}; do grep -hs "^\\[DEPRECATION WARNING\\]" "$state"/*/log/*.log; done'
)


def program(path: str, filters: Sequence[str]) -> str:
    """The text for `sitecustomize` that writes to `path` what pytest's `filters` make an error."""
    source = Path(__file__).with_name("note_deprecations.py").read_text()
    return f"{source}\nnote_deprecations({path!r}, {list(filters)!r})\n"


def begin(host: Host, filters: Sequence[str]) -> None:
    """Make each Python that starts on the host from now on write its warnings down."""
    host.run(INSTALL, stdin=program(NOTES, filters))


def found(host: Host) -> list[str]:
    """Each warning since `begin`, once."""
    return [f"deprecated: {line}" for line in sorted(set(host.run(READ, check=False).out.splitlines()))]
