"""The names and numbers of docs/contributing/outcomes.md that the record's writer and its reader both need.

Applications import this file as `rabbitry_record_format`, so it imports nothing of ours.
"""

from __future__ import annotations

import json
import os
import socket
from collections.abc import Sized
from datetime import datetime, timezone
from pathlib import Path

MINUTE, HOUR, DAY = 60, 3600, 86400
# {seconds of a bucket: how many are kept, with the present one}.
KEPT = {MINUTE: 61, HOUR: 25, DAY: 8}
# Upper bounds in seconds of the histograms of waiting and run time.
BOUNDS = (0.01, 0.1, 0.5, 1.0, 5.0, 15.0, 60.0, 300.0, 1800.0)
MICROSECONDS = 1e6
# The hashes of the exceptions that have ended a task, and of those after which it was tried again.
FAILURES, RETRIES = "failures", "retries"
# The hashes of the counters that only grow, of the schedule's entries, and of the messages of failed tasks.
TOTAL, ENTRIES, FAILED_ENTRIES, MESSAGES = "total", "entries", "entries:failed", "messages"
# How many messages are kept, and how many bytes of them.
MOST_MESSAGES, MOST_BYTES_OF_MESSAGES = 10_000, 32 * 2**20
# The hashes of the runs of each worker.
WORKERS = "workers"
# The sorted set of the `RELEASE:VIRTUALENV` that have a hash of workers, by the time of a recent write.
RELEASES = f"{WORKERS}:times"
# Of how many of its first runs of a task, and of its latest ones, a worker notes more than the number.
FIRST, LATEST = 20, 50
# Seconds after which an idle worker writes its runs again, to show that it is there.
HEARTBEAT = 20
# What a kept message has in place of an exception while its task runs, and after its worker was killed.
UNFINISHED = "(unfinished)"
# The hashes of the tasks that each process runs, and of those that began and did not end.
RUNNING, LOST = "running", "lost"
# The hashes of the latest start of each message that the broker has delivered again, and of how many it had.
STARTS, START_COUNTS = "starts", "starts:counts"
# The sorted set of the identifiers that `tasks --revoke` has revoked, and the seconds for which they stay.
REVOKED, REVOKED_KEPT = "revoked", 30 * DAY
# Why a task is lost whose worker's process is gone.
KILLED = "its worker was killed"
# Why a task is lost whose worker lives on; Celery reports it as a failure, and so it is counted.
PROCESS_KILLED = "its process was killed"
# Reasons for discarding a message. The other reasons are the names of exceptions, such as `DecodeError`.
EXPIRED, WAS_REVOKED, DUPLICATE, UNEXPLAINED = "Expired", "Revoked", "Duplicate", "Unexplained"
# The reasons that a person or the application has asked for.
ON_PURPOSE = (WAS_REVOKED, DUPLICATE)
# The name under which messages without a task's name are counted.
NO_TASK = "(no task)"
# The key in a worker's answer to `inspect stats` with the names of the tasks that it has refused.
REFUSED = "rabbitry_refused"
# The counter in `total` of the successes that began after a task's last failure.
IN_A_ROW = "succeeded in a row"
# Times in `total`: of a task's last failure, of its last outcome that was not a retry after an exception, and
# of the first such retry after that.
LAST_FAILURE, LAST_OTHER, RETRYING_SINCE = "last failure", "last other outcome", "retrying since"
# The time in `total` of the slowest success among a task's first runs in the latest worker that had one.
WARM_UP = "warm-up"
# The counters of a success that spans two minutes: one for the minute of its start, one for that of its end.
ENDED_LATER, BEGAN_EARLIER = "ended later", "began earlier"
# The beginning of the key of a task's result, if the application keeps its results in the same database.
RESULT = "celery-task-meta-"


def label_of(release: str, venv: str) -> str:
    """What a kept message says of the release and the virtual environment under which its task ran."""
    return "-".join(digest[:8] for digest in (release, venv) if digest)


def is_busy(running: Sized, processes: int) -> bool:
    """Whether each of a worker's processes runs a task; a worker that does not tell their number has one."""
    return len(running) >= max(1, processes)


def has_result(stored: str | bytes | None, start: float) -> bool:
    """Whether a task's `stored` result shows that its run from `start` has ended."""
    try:
        result = json.loads(stored or "")
        done = datetime.fromisoformat(result["date_done"])
        moment = done.replace(tzinfo=done.tzinfo or timezone.utc).timestamp()  # noqa: UP017 - for Python 3.8
        return result["status"] in ("SUCCESS", "FAILURE", "REVOKED") and moment >= start
    except (ValueError, KeyError, TypeError):
        return False


def pid_space() -> str:
    """Return what processes have in common that see each other's IDs: one boot of a host or a container."""
    try:
        boot = Path("/proc/sys/kernel/random/boot_id").read_text(encoding="ascii").strip()
        return f"{socket.gethostname()} {boot} {Path('/proc/self/ns/pid').stat().st_ino}"
    except OSError:
        return socket.gethostname()


def birth(pid: int) -> str:
    """Return what tells a process from a later one with its ID: "" if that is unknown, "Z" for a zombie."""
    try:
        fields = Path(f"/proc/{pid}/stat").read_bytes().rpartition(b")")[2].decode().split()
        return "Z" if fields[0] == "Z" else fields[19]
    except (OSError, IndexError):
        return ""


def process_runs(space: str, pid: int, born: str) -> bool | None:
    """Whether the process with this `pid_space`, ID and `birth` runs; None if it is in another space."""
    if space != pid_space() or pid <= 0:
        return None
    try:
        os.kill(pid, 0)
    except ProcessLookupError:
        return False
    except PermissionError:
        pass
    return birth(pid) in (born, "")
