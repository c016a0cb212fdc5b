"""Records the files with which a service was started, so that it is restarted only when one has changed."""

from __future__ import annotations

import hashlib
import json
import os
from collections.abc import Iterable, Mapping
from pathlib import Path
from typing import TypedDict

from ..host import files
from ..host.layout import is_darwin
from ..records.ledger import Ledger
from .control import State
from .description import RUN, Service

STARTED = Path(RUN) / "started"
# Seconds by which a start may seem too early: Linux tells it to 10 ms, `ps` in whole seconds.
SLACK, SLACK_OF_PS = 0.02, 2.0
SAME = 2  # seconds between two readings of one start time, which is computed from two clocks


class _Files(TypedDict, total=False):
    # {path: checksum}; earlier releases have recorded only the digest.
    files: dict[str, str]


class Start(_Files):
    """The record of a process, and of the files that it was started with."""

    pid: int
    since: float
    digest: str


def watched(service: Service) -> list[Path]:
    """The files and directories that a service reads when it starts."""
    environment_files = [service.environment_file] if service.environment_file else []
    return [Path(path) for path in dict.fromkeys([*environment_files, *service.watch])]


def checksums(service: Service, texts: Mapping[str, str]) -> dict[str, str]:
    """{path: checksum} of the service's own files (text by path) and of the files that it watches."""
    sums = {path: files.digest(text.encode()) for path, text in texts.items()}
    return sums | {str(path): _content(path) for path in watched(service)}


def total(sums: Mapping[str, str]) -> str:
    """One digest for all `checksums` of a service."""
    return hashlib.sha256(json.dumps(sums, sort_keys=True).encode()).hexdigest()


def outdated(service: Service, texts: Mapping[str, str], state: State, root: Path = STARTED) -> bool:
    """Whether a service's files have changed since its running process (`state`) was started: the
    supervisor's files for it, `texts` as {path: text}, or the files that it watches.

    The record is for one process. After a crash, a reboot or a manual restart there is a new one, which is
    outdated when a file changed after its start.
    """
    if recorded := of_process(service, state, root):
        return recorded["digest"] != total(checksums(service, texts))
    paths = [*map(Path, texts), *watched(service)]
    return any(_time_of_change(path) > _latest_start(state) for path in paths)


def of_process(service: Service, state: State, root: Path = STARTED) -> Start | None:
    """The record of the service's running process (`state`); None if it has none."""
    try:
        recorded: Start = json.loads(files.read(root / f"{service.name}.json") or b"{}")
        is_same = recorded["pid"] == state.pid and abs(recorded["since"] - state.since) < SAME
        return recorded if is_same and recorded["digest"] else None
    except (ValueError, KeyError, TypeError):
        return None


def is_recorded(service: Service, state: State, root: Path = STARTED) -> bool:
    """Whether the service's running process has a record of its start, which is written once it is ready."""
    return of_process(service, state, root) is not None


def reconstruct(service: Service, own_files: Iterable[str], state: State, ledger: Ledger) -> Start:
    """The record for a process that Rabbitry has not started, as after a reboot. Call it before any write.

    The process has read the files that are there now. One that was written after its start counts as the
    `ledger` declares it. `own_files` are the paths of the supervisor's files for the service.
    """
    sums = {}
    for path in (*map(Path, own_files), *watched(service)):
        entry, status = ledger.find("file", str(path)), _stat(path, follow=True)
        is_newer = status is None or status.st_mtime > _latest_start(state)
        sums[str(path)] = entry["sha256"] if entry and is_newer else _content(path)
    return _start(state, sums)


def record(service: Service, texts: Mapping[str, str], state: State, root: Path = STARTED) -> None:
    """Record the service's running process (`state`) with a checksum of its present files, to notice later
    changes. `texts` are the supervisor's files for it, as {path: text}.
    """
    start, previous = _start(state, checksums(service, texts)), of_process(service, state, root)
    if not previous or previous["digest"] != start["digest"]:
        save(service.name, start, root)


def save(name: str, start: Start, root: Path = STARTED) -> None:
    """Write the record of the service `name`."""
    files.make_directories(root)
    files.write(root / f"{name}.json", json.dumps(start).encode(), 0o600)


def forget(name: str, root: Path = STARTED) -> None:
    """Delete the record of the files that the service `name` was started with."""
    (root / f"{name}.json").unlink(missing_ok=True)
    if root.is_dir() and not any(root.iterdir()):
        root.rmdir()


def _start(state: State, sums: dict[str, str]) -> Start:
    return {"pid": state.pid, "since": state.since, "digest": total(sums), "files": sums}


def _latest_start(state: State) -> float:
    return state.since + (SLACK_OF_PS if is_darwin() else SLACK)


def _content(path: Path) -> str:
    """A digest of a file, a link's target, or all files in a directory."""
    link = str(path.resolve()) if path.is_symlink() else ""
    if path.is_file():
        return link + files.digest(path.read_bytes())
    if link or not path.is_dir():
        return link
    inside = (p for p in sorted(path.rglob("*")) if p.is_file() and "__pycache__" not in p.parts)
    return files.digest("".join(f"{p}\0{files.digest(p.read_bytes())}\n" for p in inside).encode())


def _time_of_change(path: Path) -> float:
    """When a path last changed, seconds since 1970, 0 when it is not there."""
    times = [stat.st_ctime for stat in (_stat(path, False), _stat(path, True)) if stat]
    if path.is_dir() and not path.is_symlink():
        times += [p.lstat().st_ctime for p in path.rglob("*") if "__pycache__" not in p.parts]
    return max(times, default=0)


def _stat(path: Path, follow: bool) -> os.stat_result | None:
    try:
        return path.stat(follow_symlinks=follow)
    except FileNotFoundError:
        return None
