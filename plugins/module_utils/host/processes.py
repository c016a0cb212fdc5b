"""Reads the processes of this host, from /proc or by `ps`, and stops those of the stack by their id."""

from __future__ import annotations

import os
import signal
import sys
import time
from collections.abc import Collection, Iterator, Mapping
from contextlib import suppress
from dataclasses import dataclass, replace
from pathlib import Path, PurePath

from ..waiting import wait_while
from . import files, programs
from .layout import is_darwin
from .machine import environment_of

PROC = Path("/proc")
GRACE = 15.0  # seconds between SIGTERM and SIGKILL
POLL = 0.02
# `lstart` prints five words in the locale C: Mon Nov 23 15:18:10 2026.
COLUMNS = "pid=,ppid=,uid=,stat=,lstart=,args="
STARTED = "%a %b %d %H:%M:%S %Y"


# Not kw_only: the probe also reads processes, on Pythons older than 3.10.
@dataclass(frozen=True)
class Process:
    """A process; `started` distinguishes it from a later process with the same id.

    `state` is the kernel's letter (T: stopped, Z: ended). `service` is the variable RABBITRY_SERVICE, which
    only `running` reads; "" without the right to do so, as in a container, and on macOS. There
    `arguments` are the command line, split at all blanks.
    """

    pid: int
    uid: int
    name: str
    arguments: tuple[str, ...]
    started: str
    parent: int = 0
    state: str = ""
    service: str = ""

    @property
    def since(self) -> float:
        """The time of its start in seconds since 1970, to 10 ms on Linux and to 1 s on macOS."""
        if sys.platform == "linux" and self.started.isdecimal():
            up = int(self.started) / os.sysconf("SC_CLK_TCK")
            return round(time.time() - time.clock_gettime(time.CLOCK_BOOTTIME) + up, 2)
        return time.mktime(time.strptime(self.started, STARTED))


def table(proc: Path = PROC) -> dict[int, Process]:
    """All processes of this host by id, in ascending order, which is mostly the order of their start."""
    if is_darwin():
        return by_ps()
    ids = sorted(int(path.name) for path in proc.glob("[0-9]*"))
    return {pid: process for pid in ids if (process := _read(pid, proc))}


def find(pid: int, proc: Path = PROC) -> Process | None:
    """The process with this id; None if there is none, or only a zombie."""
    process = None
    if pid > 0:
        process = by_ps(pid).get(pid) if is_darwin() else _read(pid, proc)
    return None if process is None or process.state in ("Z", "X") else process


def _read(pid: int, proc: Path) -> Process | None:
    folder = proc / str(pid)
    try:
        stat = (folder / "stat").read_text(encoding="utf-8", errors="replace")
        words = (folder / "cmdline").read_bytes().decode(errors="replace").rstrip("\0").split("\0")
        name, fields = stat[stat.index("(") + 1 : stat.rindex(")")], stat[stat.rindex(")") + 2 :].split()
        return Process(
            pid, folder.stat().st_uid, name, tuple(words), fields[19], int(fields[1]), state=fields[0]
        )
    except (OSError, ValueError, IndexError):  # it ended meanwhile
        return None


def by_ps(*pids: int) -> dict[int, Process]:
    """The processes of a Mac, or only those with the ids `pids`."""
    chosen = ["-p", ",".join(map(str, pids))] if pids else ["-A"]
    result = programs.run(["ps", *chosen, "-ww", "-o", COLUMNS], 20, env=programs.SYSTEM)
    return parse(result.stdout)  # ps ends with status 1 when it finds none


def parse(text: str) -> dict[int, Process]:
    """The processes in the output of `ps` with COLUMNS, without zombies."""
    processes = {}
    for line in text.splitlines():
        words = line.split()
        if len(words) >= 9 and words[0].isdecimal() and words[3][0] not in "ZX":
            pid, parent, uid = (int(word) for word in words[:3])
            name, arguments = PurePath(*words[9:10]).name, tuple(words[9:])
            processes[pid] = Process(pid, uid, name, arguments, " ".join(words[4:9]), parent, words[3][0])
    return processes


def ancestors(pid: int, known: Mapping[int, Process]) -> set[int]:
    """The ids of the process `pid` and its ancestors, looked up in the process table `known`."""
    found: set[int] = set()
    while pid in known and pid not in found:
        found.add(pid)
        pid = known[pid].parent
    return found | {pid}


def family(pid: int, known: Mapping[int, Process]) -> list[int]:
    """The ids of the process `pid` and its descendants, looked up in the process table `known`."""
    return [process for process in known if pid in ancestors(process, known)] if pid else []


def directory_of(pid: int, proc: Path = PROC) -> str:
    """A process's working directory on Linux; "" without the right to see it, as in a container."""
    with suppress(OSError):
        return str((proc / str(pid) / "cwd").readlink())
    return ""


def is_frozen(pid: int) -> bool:
    """Whether a signal has stopped the process."""
    return (process := find(pid)) is not None and process.state == "T"


def thaw(pid: int) -> None:
    """Let a frozen process and its descendants go on."""
    for member in family(pid, table()):
        with suppress(OSError):
            os.kill(member, signal.SIGCONT)


def running(proc: Path = PROC) -> Iterator[Process]:
    """The processes of this host, except this process, its ancestors, and those inside of containers."""
    known = table(proc)
    excluded, own = ancestors(os.getpid(), known), _namespace_depth(os.getpid(), proc)
    for pid, process in known.items():
        if pid not in excluded and _namespace_depth(pid, proc) == own:
            yield replace(process, service=environment_of(proc.parent, pid).get("RABBITRY_SERVICE", ""))


def paths_of(chosen: Collection[Process], proc: Path = PROC) -> dict[int, list[str]]:
    """{pid: a process's working directory, then the files that it has loaded}.

    A process is left out if it has ended, or if this account may not look at it.
    """
    if not is_darwin():
        return {process.pid: paths for process in chosen if (paths := _paths(process, proc))}
    return _by_lsof(chosen, "cwd,txt", "n")


def has_deleted_files(pid: int, folder: Path) -> bool:
    """Whether a process or one of its descendants has a deleted file below `folder` open."""
    known, below = table(), f"{folder.resolve()}/"
    members = [known[member] for member in family(pid, known)]
    if is_darwin():
        command = ["lsof", "-nPw", "-a", "-p", ",".join(str(one.pid) for one in members), "+L1", "-Fn"]
        return bool(members) and f"\nn{below}" in programs.run(command, 20, env=programs.SYSTEM).stdout
    listed = (_as_its_owner(one, f"readlink {PROC}/{one.pid}/fd/*") for one in members)
    paths = (path for text in listed for path in text.splitlines())
    return any(path.startswith(below) and path.endswith(" (deleted)") for path in paths)


def _as_its_owner(process: Process, line: str, proc: Path = PROC) -> str:
    """The output of a shell line about a process: root in a container may lack its account's rights."""
    try:
        user, group = (None, None) if os.geteuid() else (process.uid, (proc / str(process.pid)).stat().st_gid)
        return programs.run(
            ["sh", "-c", line], 20, env=programs.SYSTEM, user=user, group=group, cwd="/"
        ).stdout
    except (FileNotFoundError, PermissionError):
        return ""


def reading_pipes(chosen: Collection[Process]) -> set[int]:
    """The ids of those processes whose standard input is a pipe, as far as this account may look at them."""
    if is_darwin():
        return {pid for pid, types in _by_lsof(chosen, "0", "t").items() if {"PIPE", "FIFO"} & {*types}}
    found = set()
    for process in chosen:
        with suppress(OSError):
            if (PROC / f"{process.pid}/fd/0").is_fifo():
                found.add(process.pid)
    return found


def _by_lsof(chosen: Collection[Process], descriptors: str, field: str) -> dict[int, list[str]]:
    """{pid: one of lsof's fields for each of these descriptors of the process}."""
    pids = ",".join(str(process.pid) for process in chosen if os.geteuid() in (0, process.uid))
    command = ["lsof", "-nPw", "-a", "-p", pids, "-d", descriptors, f"-Fp{field}"]
    output = programs.run(command, 20, env=programs.SYSTEM).stdout if pids else ""
    blocks = (block.splitlines() for block in f"\n{output}".split("\np")[1:])
    return {int(pid): [line[1:] for line in lines if line[:1] == field] for pid, *lines in blocks}


def _paths(process: Process, proc: Path) -> list[str]:
    cwd, maps = (proc / str(process.pid) / name for name in ("cwd", "maps"))
    try:
        text = f"{cwd.readlink()}\n{os.fsdecode(maps.read_bytes())}"
    except PermissionError:
        if os.geteuid() or not process.uid:
            return []
        text = _as_its_owner(process, f"readlink {cwd} && cat {maps}", proc)
    except (FileNotFoundError, ProcessLookupError):
        return []
    return list(dict.fromkeys(line[line.index("/") :] for line in text.splitlines() if "/" in line))


def command_lines(proc: Path = PROC) -> list[tuple[int, tuple[str, ...]]]:
    """The ids and arguments of the `running` processes."""
    return [(process.pid, process.arguments) for process in running(proc)]


def _namespace_depth(pid: int, proc: Path) -> int:
    """How many process ids a process has: one, and one more for each container around it; 0 if unknown.

    The links in /proc/<pid>/ns would show the same, but root in a container may not read all of them.
    """
    status = files.text_or_empty(proc / str(pid) / "status")  # it may have ended, or this is a Mac
    return next((len(line.split()) for line in status.splitlines() if line.startswith("NSpid:")), 0)


def leftovers(uids: Collection[int], epmd: bool, configuration: str, proc: Path = PROC) -> list[Process]:
    """Find Rabbitry's processes that still run after its services were removed, supervisors first, by
    supervisord's `configuration` file and the services' `uids`; `epmd` includes Erlang's port mapper.

    These are supervisord with the file `configuration`, the processes that it started, all processes of the
    accounts `uids`, and with `epmd` the Erlang port mapper if no Erlang node uses it any more.
    """
    processes = list(running(proc))
    nodes = [p for p in processes if p.name.startswith("beam") and p.uid not in uids and not p.service]
    own = [p for p in processes if p.uid in uids or p.service or (p.name == "epmd" and epmd and not nodes)]
    supervisors = [p for p in processes if configuration in p.arguments]
    return list(dict.fromkeys([*supervisors, *own]))


def end(process: Process, grace: float = GRACE, proc: Path = PROC) -> bool:
    """Stop a process with SIGTERM, and after `grace` seconds with SIGKILL; False if it had already ended.

    Raises TimeoutError when it does not end even then.
    """

    def runs() -> bool:
        found = find(process.pid, proc)
        return found is not None and found.started == process.started

    if not runs():
        return False
    for signal_number, seconds in ((signal.SIGTERM, grace), (signal.SIGKILL, 5.0)):
        with suppress(ProcessLookupError):
            os.kill(process.pid, signal_number)
        if not wait_while(runs, seconds, POLL):
            return True
    raise TimeoutError(f"process {process.pid} (`{process.name}`) cannot be stopped")
