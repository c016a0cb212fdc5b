"""Who runs a command or a playbook, as hosts record it while the run is at work."""

from __future__ import annotations

import getpass
import socket
from pathlib import Path


def of_this_run(state: Path) -> dict[str, str]:
    """The user, machine, checkout and state folder of a run that has the lock of the folder `state`.

    The checkout is the user's folder with `.state`; an installed Rabbitry's own is the same for all runs.
    """
    checkout = state.parents[1] if state.parent.name == ".state" else state
    return {
        "user": getpass.getuser(),
        "machine": socket.gethostname(),
        "checkout": str(checkout.resolve()),
        "state": str(state.resolve()),
    }
