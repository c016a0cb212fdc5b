"""Refuses a host that has lost the ledgers of its services, until the user asks to write them anew."""

from __future__ import annotations

from ...module_utils.probe import unrecorded
from ...module_utils.probe.answer import HostFacts
from ..fault import Fault
from .macos import layout_of

LOSS = (
    "New records do not know what the host had before the first `up`, so `destroy` then leaves the packages, "
    "accounts and files that are there now."
)


def judge(seen: HostFacts, host: str, *, writes_anew: bool) -> tuple[list[Fault], list[str]]:
    """Return (faults, warnings) about the services on a host that no ledger lists."""
    if not seen["unrecorded"]:
        return [], []
    message = unrecorded.sentence(host, seen["unrecorded"], f"{layout_of(seen)['state']}/ledger")
    if writes_anew:
        return [], [f"{message}; `--full` writes them anew. {LOSS}"]
    # The folder may be on a disk that is not mounted.
    back = "If a backup or an unmounted disk has that folder, put it back instead of following the hint."
    return [Fault(message, unrecorded.HINT, (back, LOSS))], []
