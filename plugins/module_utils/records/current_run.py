"""Who changes this host: written down when a run begins, taken away at its end.

A run that brings the host to what the inventory says leaves its note as unfinished until it has done so.
A deployment breaks the seal only for moments; its note lets the next one go on if it ends in such a moment.
"""

from __future__ import annotations

import errno
import json
import os
import time
from collections.abc import Mapping
from contextlib import suppress
from pathlib import Path
from typing import Any

from ..host import files
from ..host.layout import HERE
from . import ledger, seal

SCHEMA = 1
# Its directory is made before any role writes there.
OWNER = "site"
# Seconds after which a command renews its note, and for which the note counts without that.
RENEWAL, LEASE = 25.0, 90.0
# The lease of a playbook that was started without a command: only its records in a ledger renew its note.
PATIENCE = 1800.0
# Says what a task is waiting for. The task writes it again and again, so an older one no longer holds.
WAITING, WAITING_SECONDS = Path(f"{HERE.run}-waiting"), 10

DEPLOY = "deploy"
KEYS = ("at_work", "unfinished", "deploying")

Run = dict[str, Any]


class Busy(Exception):
    """Raised when a command from another checkout is changing this host; `run` describes it, as
    `last` does.
    """

    def __init__(self, run: Run) -> None:
        super().__init__(f"`{run.get('user')}` is running `{run.get('verb')}` on `{run.get('machine')}`")
        self.run = run


def last(root: Path = ledger.ROOT) -> Run:
    """The run of a command that is changing this host now, or else the last run if it did not finish; {} if
    there is neither.

    {verb, user, machine, checkout, since, age, at_work}: when it began, by the host's clock and in seconds
    before now, and whether it is at work.
    """
    at_work, unfinished, deploying = map(_read(root).get, KEYS)
    lives = at_work is not None and _age(root) < at_work.get("lease", PATIENCE)
    run = at_work if lives else unfinished or at_work or (None if seal.current(root) else deploying)
    return {**run, "age": time.time() - run["since"], "at_work": lives} if run else {}


def seal_in_force(root: Path = ledger.ROOT) -> dict[str, str]:
    """The host's seal, {env, digest}, which records that its last `up` finished; {} if it has none. A seal
    that was broken only by an unfinished deployment is still returned.
    """
    return seal.last(root) if "deploying" in _read(root) else seal.current(root)


def begin(
    who: Mapping[str, Any], root: Path = ledger.ROOT, *, whole: bool = True, force: bool = False
) -> None:
    """Record that a command begins to change this host, or with `whole` to set all of it up. `who` describes
    the run: {verb, user, machine, checkout, state}.

    With the further key `lease` it counts as at work for so many seconds after each `renew`.

    With `whole` the seal is broken, and the run counts as unfinished until `done`. Raises Busy while another
    state folder's run is at work, unless `force` is given.
    """
    if not whole and not root.is_dir():
        return  # nothing of ours is here
    with ledger.locked(root) as created:
        if not force:
            refuse_other(who, root)
        run = {**who, "since": time.time()}
        runs = {**_read(root), "at_work": {**run, "whole": whole}}
        if whole:
            runs = {"at_work": runs["at_work"], "unfinished": run}
        elif who["verb"] == DEPLOY and seal_in_force(root):
            runs["deploying"] = runs["at_work"]
        _write(root, runs, is_needed=whole or who["verb"] == DEPLOY)
        if whole:
            ledger.unseal(root)
    if created:
        one = ledger.Ledger(OWNER, root)
        for path in created:
            one.record("directory", str(path), created=True)
        one.save()


def refuse_other(who: Mapping[str, Any], root: Path = ledger.ROOT) -> None:
    """Raise Busy if a command from another state folder than that of the run `who` is changing this host."""
    there = last(root)
    if there.get("at_work") and not _is_own(there, who):
        raise Busy(there)


def renew(who: Mapping[str, Any], root: Path = ledger.ROOT) -> str:
    """Extend the time for which the run `who` counts as active, unless it has ended or was taken over.

    Returns what this host is waiting for, in words for the user; "" if it is not waiting.
    """
    at_work = _read(root).get("at_work")
    if at_work and _is_own(at_work, who):
        with suppress(FileNotFoundError):
            os.utime(root / ledger.RUN)
    return awaited()


def awaited(note: Path = WAITING) -> str:
    """What a task on this host is waiting for, in words; "" if none is waiting."""
    with suppress(OSError):
        if time.time() - note.stat().st_mtime < WAITING_SECONDS:
            return note.read_text(encoding="utf-8")
    return ""


def done(who: Mapping[str, Any], root: Path = ledger.ROOT) -> None:
    """Record that the run `who` has brought the host to what the inventory says, so no run is unfinished."""
    runs = _read(root)
    at_work = runs.get("at_work")
    if at_work and not _is_own(at_work, who):
        return  # it was taken over
    _write(root, _without(runs, "unfinished") if at_work and not at_work["whole"] else {})


def leave(who: Mapping[str, Any], root: Path = ledger.ROOT) -> None:
    """Record that the run `who` is no longer active on this host, whether it succeeded or not.

    Only a deployment that has come to its end says so under its own command.
    """
    left = _read(root)
    if left.get("at_work") and _is_own(left["at_work"], who):
        ended = ["at_work", "deploying"] if who["verb"] == DEPLOY else ["at_work"]
        _write(root, _without(left, *ended), is_needed=False)


def _without(runs: Mapping[str, Run], *keys: str) -> dict[str, Run]:
    return {key: run for key, run in runs.items() if key not in keys}


def _is_own(mark: Run, who: Mapping[str, object]) -> bool:
    """Whether a `mark` is from the state folder of the run `who`, whose lock lets no two runs overlap.

    A mark of an earlier version has only the checkout.
    """
    return all(
        mark.get(key) == who.get(key) for key in ("machine", "state" if "state" in mark else "checkout")
    )


def _age(root: Path) -> float:
    found = files.status(root / ledger.RUN)
    return time.time() - found.st_mtime if found else PATIENCE


def _read(root: Path) -> dict[str, Run]:
    try:
        document = json.loads(files.read(root / ledger.RUN) or b"{}")
        return {key: dict(document[key]) for key in KEYS if document.get(key)}
    except (ValueError, TypeError, AttributeError):
        return {}


def _write(root: Path, runs: Mapping[str, Run], *, is_needed: bool = True) -> None:
    path = root / ledger.RUN
    try:
        if runs:
            files.write(path, (json.dumps({"schema": SCHEMA, **runs}) + "\n").encode(), 0o600)
        else:
            path.unlink(missing_ok=True)
    except OSError as error:
        # One full disk must not keep all hosts from being rolled back, restarted or removed.
        if is_needed or error.errno not in (errno.ENOSPC, errno.EDQUOT):
            raise
