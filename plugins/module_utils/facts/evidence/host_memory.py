"""Collects how much memory a Linux host has left, what uses the rest, and which services were killed."""

from __future__ import annotations

import json
import re
import subprocess
import time
from collections import Counter
from collections.abc import Iterator, Mapping
from contextlib import suppress
from pathlib import Path

from ...checks.limits import RECENT_KILL, is_short_of_memory
from ...host import files, machine, processes, programs
from ...services import oom, supervisor, supervisord, systemd
from ..sections.host import HostMemory, Kill
from ..sections.services import ServiceState

# systemd's messages that the kernel has killed a process of a unit, and that a unit's process has ended.
OOM_KILL, PROCESS_EXIT = "fe6faa94e7774663a0da52717891d8ef", "98e322203f7a4ed290d09fe03c09fe15"
# How a process ends by SIGKILL, and how a start script ends whose program did.
KILLED = (("killed", "9"), ("exited", "137"))
IN_FILES = "files in memory, as in a tmpfs"
MOST_USERS = 3
# Per cent of the last minutes in which processes have waited for memory. A busy host has a tenth of it.
MUCH_WAITING = 0.3


def collect(states: Mapping[str, ServiceState], root: Path = Path("/")) -> HostMemory:
    """Collect the memory of this host, whose services have these `states`; empty where /proc does not tell.

    Processes are only read while memory is short, and logs only if the kernel has ever killed one.
    """
    figures = machine.figures(root / "proc/meminfo")
    if "MemAvailable" not in figures:
        return HostMemory()
    sizes = machine.memory(root)
    is_limited = sizes["total"] < figures["MemTotal"]
    available = sizes["available"] + (0 if is_limited else figures.get("SwapFree", 0) + _zfs_cache(root))
    kills, is_own = _kill_count(root)
    is_short = is_short_of_memory(available, sizes["total"])
    return HostMemory(
        total=sizes["total"],
        available=available,
        users=_users(states, root, 0 if is_limited else figures.get("Shmem", 0)) if is_short else {},
        kills=kills,
        are_kills_own=is_own,
        was_short=is_short or _waiting(root) >= MUCH_WAITING,
        killed=[*_killed(states)] if kills else [],
    )


def _zfs_cache(root: Path) -> int:
    """The bytes that ZFS gives back on demand; the kernel does not count them as available."""
    figures = machine.figures(root / "proc/spl/kstat/zfs/arcstats")
    return max(0, figures.get("size", 0) - figures.get("c_min", 0))


def _waiting(root: Path) -> float:
    """Per cent of about the last five minutes in which a process of this host has waited for memory."""
    text = files.text_or_empty(root / "sys/fs/cgroup/memory.pressure")
    return max(map(float, re.findall(r"avg300=([\d.]+)", text)), default=0.0)


def _kill_count(root: Path) -> tuple[int, bool]:
    """How many processes the kernel has killed since the boot, and whether all of them were this host's."""
    in_container = bool(machine.container(root))
    for name in ("memory.events", "memory/memory.oom_control") if in_container else ():
        if "oom_kill" in (figures := machine.figures(root / "sys/fs/cgroup" / name)):
            return figures["oom_kill"], True
    return machine.figures(root / "proc/vmstat").get("oom_kill", 0), not in_container


def _users(states: Mapping[str, ServiceState], root: Path, in_files: int) -> dict[str, int]:
    """{service, or name of other processes: bytes that only swap could free} of the largest users."""
    known = processes.table(root / "proc")
    services = {
        member: name for name, state in states.items() for member in processes.family(state.pid, known)
    }
    sizes = Counter({IN_FILES: in_files})
    for pid, process in known.items():
        folder = root / "proc" / str(pid)
        # Forked processes share pages. Only the first file divides these, but it takes more rights.
        size = machine.figures(folder / "smaps_rollup").get("Pss_Anon")
        size = size or machine.figures(folder / "status").get("RssAnon", 0)
        sizes[services.get(pid, process.name)] += size
    return dict((+sizes).most_common(MOST_USERS))


def _killed(states: Mapping[str, ServiceState]) -> Iterator[Kill]:
    """Yield the recent kills of the services' processes, as far as their supervisor has logged them."""
    if supervisor.detect() == "systemd":
        recorded = supervisor.recorded(list(states))
        units = {systemd.unit_name(supervisor.service_of_entry(one)): name for name, one in recorded.items()}
        yield from in_journal(_journal(), units, tells=oom.tells_of_kills())
        return
    for name, (_, how) in supervisord.crashes().items():
        if name in states and how in ("terminated by SIGKILL", "exit status 137"):
            moment = states[name].since or time.time()
            yield Kill(name, moment, is_sure=False)


def _journal() -> str:
    """systemd's recent messages about ended and killed processes, as lines of JSON."""
    options = ["--boot", f"--since=@{time.time() - RECENT_KILL:.0f}", "--output=json", "--no-pager"]
    matches = ["_PID=1", f"MESSAGE_ID={OOM_KILL}", f"MESSAGE_ID={PROCESS_EXIT}"]
    with suppress(OSError, subprocess.TimeoutExpired):
        return programs.run(["journalctl", *options, *matches], 3, env=programs.SYSTEM).stdout
    return ""


def in_journal(text: str, units: Mapping[str, str], *, tells: bool) -> Iterator[Kill]:
    """Yield the kills in the journal's JSON `text`; `units` has the service of each unit.

    Where systemd `tells` of the kernel's kills, any other SIGKILL was somebody else's.
    """
    for entry in (json.loads(line) for line in text.splitlines() if line.startswith("{")):
        is_sure = entry["MESSAGE_ID"] == OOM_KILL
        is_possible = not tells and (entry.get("EXIT_CODE"), entry.get("EXIT_STATUS")) in KILLED
        if (service := units.get(entry.get("UNIT"))) and (is_sure or is_possible):
            yield Kill(service, int(entry["__REALTIME_TIMESTAMP"]) / 1e6, is_sure=is_sure)
