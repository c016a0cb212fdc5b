"""When beat sent each entry of its schedule last: read beside a running beat, left for the next one's start.

As a program: `read DIRECTORY` prints {entry: [time, how often]} as JSON; `leave DIRECTORY` takes such a
document from standard input. Beats that agree by Redis keep all this there; a table is the application's own.
"""

import dbm
import json
import shelve
import shutil
import sys
import tempfile
from collections.abc import Mapping
from datetime import datetime
from pathlib import Path
from types import SimpleNamespace
from typing import Any

from celery.beat import PersistentScheduler, Scheduler

SCHEDULE = "schedule"
LEFT = "restored.json"
# Beat may write while its file is copied.
TRIES = 5


class SyncedShelf(shelve.DbfilenameShelf):  # type: ignore[type-arg]
    """Beat's schedule file, whose `sync` writes to the disk with each of Python's databases.

    ndbm, which Debian 12's Python takes, writes only when it is closed. A killed beat would forget all that
    it has sent since its start, and a backup would not see it.
    """

    dict: Any

    def __init__(self, name: str, *, writeback: bool) -> None:
        super().__init__(name, writeback=writeback)
        self.name = name

    def sync(self) -> None:
        super().sync()
        if type(self.dict).__module__ == "_dbm":
            self.dict.close()
            self.dict = dbm.open(self.name, "c")  # noqa: SIM115 - `close` closes it


def persistence_of(scheduler: type) -> object:
    """Return the `persistence` of a scheduler class, with SyncedShelf in the place of Celery's `shelve`."""
    own = getattr(scheduler, "persistence", None)
    return SimpleNamespace(open=SyncedShelf) if own is shelve else own


def read(folder: Path) -> dict[str, tuple[str, int]] | None:
    """Read beat's schedule file in `folder`, and return {entry: (time of its last run, number of runs)}; None
    if there is no such file.
    """
    for left in reversed(range(TRIES)):
        try:
            return _copied(folder)
        except Exception:
            if not left:
                raise
    raise AssertionError


def _copied(folder: Path) -> dict[str, tuple[str, int]] | None:
    # What the file is called depends on the databases that this Python has.
    files = list(folder.glob(f"{SCHEDULE}*"))
    if not files:
        return None
    with tempfile.TemporaryDirectory() as place:
        for path in files:
            shutil.copy(path, place)
        with shelve.open(f"{place}/{SCHEDULE}") as found:
            entries: Mapping[str, Any] = found.get("entries", {})
            return {
                name: (entry.last_run_at.isoformat(), entry.total_run_count)
                for name, entry in entries.items()
            }


def leave(folder: Path, text: str) -> None:
    """Save last-run times, as JSON from `read`, in beat's folder, where the next beat loads them at its
    start.
    """
    part = folder / f".{LEFT}.part"
    part.write_text(text)
    part.replace(folder / LEFT)


def take_over(scheduler: Scheduler) -> None:
    """Load the last-run times that `leave` has saved into a starting scheduler, and delete their file.

    An entry that this scheduler has sent keeps the later time. For any other entry, what was due since is
    sent once at the start, as after any pause.
    """
    if not isinstance(scheduler, PersistentScheduler):
        return
    left = Path(scheduler.schedule_filename).with_name(LEFT)
    if not left.exists():
        return
    for name, (time, count) in json.loads(left.read_text()).items():
        if entry := scheduler.schedule.get(name):
            then = datetime.fromisoformat(time)
            if not entry.total_run_count or then.timestamp() > entry.last_run_at.timestamp():
                entry.last_run_at = then
            entry.total_run_count = max(entry.total_run_count, count)
    scheduler.sync()
    left.unlink()


def main(verb: str, folder: Path) -> None:
    """Run the verb `read` or `leave` on beat's folder, as beat's account: the schedule is a pickle."""
    # Entries may be of the application's own classes.
    sys.path.append(str(Path(__file__).parents[1] / "current"))
    if verb == "read":
        print(json.dumps(read(folder)))
    else:
        leave(folder, sys.stdin.read())


if __name__ == "__main__":
    main(sys.argv[1], Path(sys.argv[2]))
