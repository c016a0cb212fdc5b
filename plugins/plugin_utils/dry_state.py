"""Gives a run in check mode a copy of the environment's state to write to, which is gone after the run."""

from __future__ import annotations

import hashlib
import shutil
import sys
from pathlib import Path

from .locked_folder import locked

# The folders to which a run writes. The others may be large, and the copy has links to them.
COPIED = ("secrets", "prometheus")


def state_for_run(state: Path) -> Path:
    """Return the state folder that this run reads and writes: a temporary copy in check mode, else
    `state`.
    """
    # The commands call this too, outside of any run, and Ansible takes a quarter of a second to import.
    if "ansible.context" not in sys.modules:
        return state
    from ansible import constants, context

    below = Path(constants.DEFAULT_LOCAL_TMP)
    if not context.CLIARGS.get("check") or state.is_relative_to(below):
        return state
    return _copy_of(state.resolve(), below)


def _copy_of(state: Path, below: Path) -> Path:
    """Return the run's copy of the state folder in `below`; the first task that asks for the copy
    makes it.
    """
    copy = below / f"state-{hashlib.sha256(bytes(state)).hexdigest()[:12]}"
    with locked(below):
        if not copy.exists():
            copy.mkdir(mode=0o700)
            for path in state.glob("*"):
                if path.name in COPIED:
                    shutil.copytree(path, copy / path.name)
                elif path.is_file():
                    shutil.copy(path, copy)
                else:
                    (copy / path.name).symlink_to(path)
    return copy
