"""Keeps systemd from starting units while their packages are installed."""

from __future__ import annotations

from collections.abc import Sequence
from pathlib import Path

from ..host import programs

RUNTIME = Path("/run/systemd/system")
NAME = "rabbitry-hold.conf"
# A condition and not a mask: a package does not enable a masked unit, and its scripts would fail to start it.
TEXT = "# Rabbitry installs packages: the unit waits.\n[Unit]\nConditionPathExists=!/\n"


def full_name(unit: str) -> str:
    """The unit's name with its type: `redis-server.service` for `redis-server`."""
    return unit if "." in unit else f"{unit}.service"


def hold(units: Sequence[str], runtime: Path = RUNTIME, *, also_active: bool = False) -> list[str]:
    """Keep the inactive systemd units among `units` from starting, and return their names. Active units may
    be restarted by their packages; with `also_active`, such a restart only stops them.

    Does nothing on a host without systemd.
    """
    if not units or not runtime.is_dir():
        return []
    wanted = [full_name(unit) for unit in units]
    states = dict(zip(wanted, programs.run(["systemctl", "is-active", *wanted]).stdout.split(), strict=True))
    held = [unit for unit in wanted if also_active or states[unit] != "active"]
    for unit in held:
        path = runtime / f"{unit}.d" / NAME
        path.parent.mkdir(exist_ok=True)
        path.write_text(TEXT, encoding="ascii")
    # A unit that keeps restarting is loaded, and its package would wait for a start that is under way.
    if busy := [unit for unit in held if states[unit] not in ("active", "inactive")]:
        programs.run(["systemctl", "daemon-reload"])
        programs.run(["systemctl", "stop", *busy])
    return held


def release(units: Sequence[str], runtime: Path = RUNTIME) -> None:
    """Let systemd start these units again, after `hold` has kept them from starting."""
    paths = [path for unit in set(units) if (path := runtime / f"{unit}.d" / NAME).exists()]
    for path in paths:
        path.unlink()
        if not any(path.parent.iterdir()):
            path.parent.rmdir()
    if paths:
        programs.run(["systemctl", "daemon-reload"])
