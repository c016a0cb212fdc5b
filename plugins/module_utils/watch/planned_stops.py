"""Notifies this host's watcher that a command begins to stop services, or that it has ended."""

from __future__ import annotations

from collections.abc import Mapping
from contextlib import suppress
from pathlib import Path

from ..records import current_run, ledger


def say(who: Mapping[str, str], begins: bool, root: Path = ledger.ROOT) -> None:
    """Record that the command `who` {verb, user, machine, checkout} begins or has ended, so that the watcher
    sends no alerts while it stops services. See current_run.py.
    """
    # While another user's run is at work, the watcher is silent already.
    with suppress(current_run.Busy):
        if begins:
            current_run.begin(who, root, whole=False)
        else:
            current_run.leave(who, root)
