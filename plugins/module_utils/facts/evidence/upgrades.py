"""Collects what an upgrade of the system brings: another series of RabbitMQ, and another Python."""

from __future__ import annotations

from contextlib import suppress
from functools import lru_cache
from pathlib import Path

from ...host.new_python import mismatch
from ...packages import versions
from ...packages.dpkg import Dpkg
from ...packages.series_pins import FILE
from ...version import numbers
from ..sections.host import NewPython, OfferedBroker

SERVER = versions.WATCHED[0]
# What apt's choice depends on, below the root.
DECIDING = (versions.LISTS, "var/lib/dpkg/status", FILE.parent.relative_to("/"))


def offered_broker(root: Path = Path("/")) -> OfferedBroker | None:
    """The RabbitMQ of another series that apt offers in place of the installed one; None if there is none."""
    with suppress(OSError):
        return _offered_broker(root, tuple((root / name).stat().st_mtime_ns for name in DECIDING))
    return None


@lru_cache(maxsize=1)
def _offered_broker(root: Path, changed: tuple[int, ...]) -> OfferedBroker | None:
    """The watcher asks apt again only when its files have `changed`."""
    installed = Dpkg(root=root).installed()
    offered = versions.upgrades(root, installed).get(SERVER, "")
    if not offered or numbers(offered)[:2] <= (series := numbers(installed[SERVER])[:2]):
        return None
    chosen = versions.preferred([SERVER], with_series_pins=True).get(SERVER, "")
    return OfferedBroker(installed[SERVER], offered, is_held=numbers(chosen)[:2] == series)


def new_python(home: Path) -> NewPython | None:
    """What became of the Python of the virtualenv in an application's `home`; None if it is still there."""
    if not (said := mismatch(home / "venv")):
        return None
    return NewPython(said, is_ours=(home / "venv").resolve().is_relative_to(home.resolve() / "venvs"))
