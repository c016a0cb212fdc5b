"""Puts a role's files back if a server worked with them, and exits with the new ones."""

from __future__ import annotations

import stat
from collections.abc import Iterator, Mapping
from contextlib import contextmanager, suppress
from dataclasses import replace
from pathlib import Path

from ..host import files
from ..messages.errors import HintedError
from .converge import Converge
from .data_dir import DataOptions
from .readiness import NotStarted, why_not_ready

RUNS_AGAIN = "it runs again with its earlier configuration"


class Earlier:
    """A role's working servers and its files, after `look_at_servers` and before the run changes them."""

    def __init__(self, run: Converge) -> None:
        self.run = run
        running = [one for one in run.recorded() if one.name in run.servers and not run.check]
        self.servers = {one.name: one for one in running if not why_not_ready(one.ready)}
        entries = run.ledger.entries if self.servers else []
        # The supervisor's files are written again from the services' descriptions.
        described = {path for entry in entries if entry["kind"] == "service" for path in entry["unit_path"]}
        self.files = [
            (entry, Path(entry["name"]).read_bytes(), status)
            for entry in entries
            if entry["kind"] == "file" and entry["name"] not in described
            if (status := files.status(Path(entry["name"]))) and stat.S_ISREG(status.st_mode)
        ]

    def was_interrupted(self, name: str) -> bool:
        """Whether this server worked, and the run has restarted it."""
        return name in self.servers and name in self.run.outcome.restarted

    @contextmanager
    def back_after_failure(self, programs: Mapping[str, str], data: DataOptions | None) -> Iterator[None]:
        """A block that restarts servers. If one exits or cannot start, all go back, and its error says so.

        A server that is only slow goes on starting, and new packages may have converted its data.
        """
        faults = self.run.outcome.faults
        try:
            yield
        except NotStarted as error:
            if self._restore(error.result["service"], programs, data):
                error.message += f"; {RUNS_AGAIN}"
            raise
        for number, fault in enumerate(faults):
            if fault.has_exited and self._restore(fault.service, programs, data):
                faults[number] = replace(fault, message=f"{fault.message}; {RUNS_AGAIN}")

    def _restore(self, failed: str, programs: Mapping[str, str], data: DataOptions | None) -> bool:
        run, servers = self.run, [*self.servers.values()]
        if not (self.was_interrupted(failed) and run.outcome.paths) or run.outcome.installed:
            return False
        with suppress(HintedError, OSError):  # the first error is the one to report
            again = Converge(run.control, run.ledger.owner, root=run.ledger.root, records=run.records)
            again.look_at_servers(data)
            for entry, content, status in (one for one in self.files if one[0]["name"] in run.outcome.paths):
                mode = stat.S_IMODE(status.st_mode)
                files.write(Path(entry["name"]), content, mode, status.st_uid, status.st_gid)
                again.ledger.forget("absent", entry["name"])
                again.ledger.record(**entry)
            again.start(servers, programs, restart=False, prune=False)
            again.wait(servers)
            return not again.outcome.faults
        return False
