"""Installs packages in a background process, which goes on when the module that started it has ended."""

from __future__ import annotations

import fcntl
import json
import os
import time
from collections.abc import Callable, Collection, Iterator, Sequence
from contextlib import suppress
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

from ..host import files, layout, programs
from ..messages.errors import Unexpected
from ..records.ledger import ROOT, Ledger
from . import hold_units, pins, side_effects
from .errors import PackageError, quoted, tail

STATE = Path(layout.HERE.state) / "packages"
POLL = 0.02  # seconds between two looks at a running transaction

Document = dict[str, Any]


@dataclass(frozen=True, kw_only=True)
class Transactions:
    """Starts and awaits package installations ("transactions"), each in its own background process.

    Each has three files in `state`: `ID.lock`, which its process keeps locked, `ID.json` and `ID.log`.
    When a process was killed, its files remain, and the next transaction records its packages and releases
    its units. The files are in /var/lib, since those in /run would not survive a reboot.
    """

    state: Path = STATE
    ledger: Path = ROOT
    runtime: Path = hold_units.RUNTIME
    host: side_effects.Host = field(default_factory=side_effects.Host)

    def start(
        self,
        owner: str,
        names: Sequence[str],
        mask: Sequence[str],
        sources: Sequence[str] = (),
        again: Sequence[str] = (),
    ) -> None:
        """Start to install the packages `names` in the background, and record them in the ledger `owner`. The
        systemd units in `mask` cannot start meanwhile; `sources` are repository files. Installations run in
        turn. The installed packages `again` get their files anew.
        """
        ledger = Ledger(owner, self.ledger)
        for made in files.make_directories(self.state):
            ledger.record("directory", str(made), created=True)
        ledger.save()
        self.state.chmod(0o700)
        path = self.state / f"{time.time_ns():020d}-{owner}.json"
        lock = self._create_lock(path)
        arguments = {"owner": owner, "names": list(names), "mask": list(mask), "sources": list(sources)}
        document = {**arguments, "again": list(again), **self._take_over_killed(path)}
        _write(path, document)
        child = os.fork()
        if child == 0:
            _detach(lambda: self._run(path, document))
        os.close(lock)  # the child process keeps the lock
        os.waitpid(child, 0)

    def _create_lock(self, path: Path) -> int:
        draft = path.with_suffix(".new")
        lock = os.open(draft, os.O_RDWR | os.O_CREAT | os.O_EXCL | os.O_CLOEXEC, 0o600)
        fcntl.flock(lock, fcntl.LOCK_EX)
        draft.rename(path.with_suffix(".lock"))  # other processes see the file only once it is locked
        return lock

    def _take_over_killed(self, path: Path) -> Document:
        """Merge the installations whose process was killed into the new one at `path`, so that it records
        their packages too. Returns what it inherits: the units that they held, and the host's state before
        them.
        """
        inherited: Document = {"held": [], "before": None, "error": None}
        for killed, document, alive in self._all():
            if not alive and not document["error"]:
                inherited["before"] = inherited["before"] or document["before"]
                inherited["held"] += document["held"]
                with path.with_suffix(".log").open("ab") as log:
                    log.write(_log(killed))
                files.flush(path.with_suffix(".log"))
                _remove(killed)
        return inherited

    def _run(self, path: Path, document: Document) -> None:
        """Install the packages of the transaction that `document` describes, and write an error to its JSON
        file `path`. This is called in the background process.
        """
        self._wait_for_older(path)
        try:
            document["before"] = document["before"] or self.host.snapshot()
            # After damage, a server may need further files that only its role brings back.
            held = hold_units.hold(document["mask"], self.runtime, also_active=bool(document["again"]))
            document["held"] = sorted({*document["held"], *held})
            _write(path, document)
            self.host.manager.log = path.with_suffix(".log")
            self._install(document["names"], document["again"], [*map(Path, document["sources"])])
            # The packages' scripts flush nothing that they write.
            files.flush_filesystems(*(self.host.root / parent for parent in layout.HERE.parents))
            self._settle(path, document)
            _remove(path)
        except PackageError as error:
            self._settle(path, document)
            failed = {"message": error.message, "hint": error.hint, "log": error.log}
            _write(path, {**document, "error": failed})
        except Exception as error:
            crash = Unexpected.of(error)
            failed = {"message": f"the package transaction failed: {crash.message}", "log": crash.log}
            _write(path, {**document, "error": failed})

    def _install(self, names: Sequence[str], again: Sequence[str], sources: Sequence[Path]) -> None:
        """Install what is missing, then the damaged packages `again` that have got no new version by that."""
        before = {**self.host.manager.installed()}
        if missing := pins.missing(names, before):
            self.host.manager.install(missing, sources)
        if damaged := [name for name in again if self.host.manager.installed().get(name) == before.get(name)]:
            self.host.manager.reinstall(damaged)

    def _wait_for_older(self, path: Path) -> None:
        for lock in sorted(self.state.glob("*.lock")):
            if lock.stem < path.stem:
                with suppress(FileNotFoundError), lock.open("rb") as stream:
                    fcntl.flock(stream, fcntl.LOCK_SH)

    def _settle(self, path: Path, document: Document) -> None:
        hold_units.release(document["held"], self.runtime)
        if document["before"] is not None:
            side_effects.record(document, _log(path).decode(errors="replace"), self.host, self.ledger)

    def _all(self) -> Iterator[tuple[Path, Document, bool]]:
        """Yield (path, content of its JSON file, whether its process runs) for each transaction, oldest
        first. An ended transaction is locked while the caller handles it.
        """
        for lock in sorted(self.state.glob("*.lock")) if self.state.is_dir() else []:
            path = lock.with_suffix(".json")
            with suppress(FileNotFoundError), lock.open("rb") as stream:
                try:
                    fcntl.flock(stream, fcntl.LOCK_SH | fcntl.LOCK_NB)
                    alive = False
                except BlockingIOError:
                    alive = True
                yield path, json.loads(path.read_bytes()), alive

    def running(self) -> set[str]:
        """Names of the packages in running transactions."""
        return {name for _, document, alive in self._all() if alive for name in document["names"]}

    def settle(self) -> None:
        """Clean up after installations whose process was killed: record their packages in the ledger, and let
        the systemd units start again that they had blocked.
        """
        for path, document, alive in self._all():
            if not alive and not document["error"]:
                self._settle(path, document)
                _remove(path)

    def failures(self, names: Collection[str] = ()) -> list[PackageError]:
        """Return the errors of failed transactions that were not reported yet, and delete their files. With
        `names`, only transactions that install one of these packages count.
        """
        errors = []
        for path, document, alive in self._all():
            if not alive and document["error"] and (not names or set(names) & set(document["names"])):
                errors.append(PackageError(**document["error"]))
                _remove(path)
        return errors

    def join(self, timeout: float) -> None:
        """Wait for all running transactions. Raises PackageError."""
        deadline = time.monotonic() + timeout
        while names := self.running():
            if time.monotonic() > deadline:
                hint = "ps -A -o pid,etime,args | grep -E '[a]pt-get|[d]pkg|[d]nf|[b]rew'"
                log = tail("".join(_log(path).decode(errors="replace") for path, _, _ in self._all()))
                raise PackageError(f"{quoted(sorted(names))}: not installed after {timeout:g} s", hint, log)
            time.sleep(POLL)
        for failed in self.failures():
            raise failed


def _write(path: Path, document: Document) -> None:
    files.write(path, json.dumps(document).encode(), 0o600)


def _log(path: Path) -> bytes:
    log = path.with_suffix(".log")
    return log.read_bytes() if log.exists() else b""


def _remove(path: Path) -> None:
    for suffix in (".json", ".log", ".lock"):
        path.with_suffix(suffix).unlink(missing_ok=True)


def _detach(act: Callable[[], None]) -> None:
    """Run `act` in a process that is independent of the caller's terminal and pipes; never returns."""
    status = 1
    try:
        programs.detach()  # otherwise the caller's ssh connection would stay open until the end
        if os.fork() != 0:
            os._exit(0)
        act()
        status = 0
    finally:
        os._exit(status)
