"""Notices that a server's data is gone, and lets the server begin anew without it."""

from __future__ import annotations

import os
import signal
import time
from contextlib import suppress
from pathlib import Path

from .. import files, seal
from ..ledger import Entry, Ledger
from ..ledger_entry import Missing
from .control import Control
from .data_dir import content
from .description import Service

KIND = "data"


def expect(ledger: Ledger, service: str, path: str, patterns: list[str]) -> None:
    """Record where a service keeps its data, and the `patterns` of the data's names."""
    entry = ledger.find(KIND, service)
    if not entry or (entry["path"], entry["patterns"]) != (path, patterns):
        ledger.record(KIND, service, path=path, patterns=patterns)


def remember(ledger: Ledger, service: str) -> None:
    """Record the files of a service that is ready; its data is lost when all of them are gone.

    Where the data is a folder, the files in it count: a running server makes the folder itself again.
    """
    if entry := ledger.find(KIND, service):
        top = Path(entry["path"])
        names = content(top, entry["patterns"])
        inner = (path for name in names for path in (top / name).glob("*") if path.is_file())
        names = sorted(str(path.relative_to(top)) for path in inner) or names
        if names != entry.get("holds", []) or _was_moved(entry):
            # A restart changes these files too, and `deploy` must not ask for an `up` after it.
            with seal.resealed_afterwards(ledger.root):
                ledger.amend(KIND, service, holds=names, since=time.time())
                ledger.save()


def _was_moved(entry: Entry) -> bool:
    """Whether `rebuild` has moved the data aside since it was recorded."""
    path = Path(entry["path"])
    return any(one.stat().st_ctime > entry.get("since", 0) for one in path.parent.glob(f"{path.name}.[0-9]*"))


def sentence(entry: Entry) -> str | None:
    """What the service of this ledger entry has lost; None if its data is there, or `rebuild` moved it."""
    path, names = Path(entry["path"]), entry.get("holds", [])
    try:
        if not names or any(files.status(path / name) for name in names):
            return None
        if _was_moved(entry):
            return None
    except PermissionError:  # without root; the folder's mode is reported
        return None
    return Missing(
        f"the data of `{entry['name']}` is lost: `{path / Path(names[0]).parts[0]}` is gone or empty"
    )


def begin_anew(ledger: Ledger, control: Control, service: Service) -> None:
    """Stop a service whose data is lost. It is killed, since it would try to save to files that are gone."""
    if pid := control.states([service])[service.name].pid:
        with suppress(ProcessLookupError):
            os.kill(pid, signal.SIGKILL)
        control.stop([service])
    ledger.amend(KIND, service.name, holds=[])
