"""Puts a role's files back if RabbitMQ, Redis or Flower ran with them, and exits with the new ones."""

from __future__ import annotations

import stat
from collections.abc import Iterator, Mapping
from contextlib import contextmanager, suppress
from dataclasses import replace
from pathlib import Path

from ..host import files
from ..messages.errors import HintedError
from . import order
from .converge import Converge
from .data_dir import DataOptions
from .readiness import NotStarted

RUNS_AGAIN = "it runs again with its earlier configuration"


class Earlier:
    """The services and files of a role before a run changes them."""

    def __init__(self, run: Converge) -> None:
        self.run = run
        self.services = [s for s in run.recorded() if order.is_server(s) or s.name.startswith(order.FLOWER)]
        entries = run.ledger.entries if self.services and not run.check else []
        # The supervisor's files are written again from the services' descriptions.
        described = {path for entry in entries if entry["kind"] == "service" for path in entry["unit_path"]}
        self.files = [
            (entry, Path(entry["name"]).read_bytes(), status)
            for entry in entries
            if entry["kind"] == "file" and entry["name"] not in described
            if (status := files.status(Path(entry["name"]))) and stat.S_ISREG(status.st_mode)
        ]

    def restore(self, programs: Mapping[str, str], data: DataOptions | None) -> bool:
        """Write the earlier files, and start the services with them; returns whether all are ready."""
        run = self.run
        again = Converge(run.control, run.ledger.owner, root=run.ledger.root, records=run.records)
        again.look_at_servers(data)
        with suppress(HintedError, OSError):  # the first error is the one to report
            for entry, content, status in (one for one in self.files if one[0]["name"] in run.outcome.paths):
                mode = stat.S_IMODE(status.st_mode)
                files.write(Path(entry["name"]), content, mode, status.st_uid, status.st_gid)
                again.ledger.forget("absent", entry["name"])
                again.ledger.record(**entry)
            again.start(self.services, programs, restart=False, prune=False)
            again.wait(self.services)
            return not again.outcome.faults
        return False


@contextmanager
def after_failure(earlier: Earlier, programs: Mapping[str, str], data: DataOptions | None) -> Iterator[None]:
    """A block that restarts services. If one exits or cannot start, all go back, and its error says so.

    A server that is only slow goes on starting, and new packages may have converted its data.
    """
    outcome = earlier.run.outcome

    def is_restored(name: str) -> bool:
        ran = name in outcome.restarted and any(one.name == name for one in earlier.services)
        return ran and bool(outcome.paths) and not outcome.installed and earlier.restore(programs, data)

    try:
        yield
    except NotStarted as error:
        if is_restored(error.result["service"]):
            error.message += f"; {RUNS_AGAIN}"
        raise
    for number, fault in enumerate(outcome.faults):
        if fault.has_exited and is_restored(fault.service):
            outcome.faults[number] = replace(fault, message=f"{fault.message}; {RUNS_AGAIN}")
