"""Checks that a host has enough disk space and memory for its services."""

from __future__ import annotations

from collections.abc import Container, Iterable, Iterator

from ...module_utils.facts.preflight.answer import HostFacts
from ...module_utils.host.machine import Disk, Memory
from ...module_utils.releases.archive import Entry
from ...module_utils.stack.groups import APPLICATION_GROUPS
from ..fault import Fault

MIB, BLOCK = 2**20, 4096
# MiB, about twice the measured use on Debian 13: packages below /usr, their archives and data below /var/lib.
PACKAGES = {
    "brokers": 250,
    "backends": 30,
    "workers": 20,
    "scheduler": 20,
    "dashboard": 20,
    "monitoring": 200,
}
DATA = {"brokers": 150, "backends": 50, "workers": 20, "scheduler": 10, "dashboard": 10, "monitoring": 100}
# MiB of an application's virtual environment, which the services of these groups share on a host.
APPLICATION = 300
# Bytes of a file's name in its directory and in a manifest.
LISTED = 512
# MiB for the ledgers and settings that any run may write.
RECORDS = 2
# MiB of resident memory of each idle service, rounded up; a worker has PROCESS more for each child process.
MEMORY = {"brokers": 200, "backends": 32, "workers": 80, "scheduler": 64, "dashboard": 80, "monitoring": 100}
PROCESS = 64


def judge_space(
    disks: Iterable[Disk],
    groups: Iterable[str],
    home: str,
    disk_limit: int,
    fresh: bool,
    host: str,
    places: tuple[str, str] = ("/usr", "/var/lib"),
    apps: int = 1,
    releases: int = 0,
) -> Iterator[Fault]:
    """Yield faults for disks that lack space for a `fresh` installation of `apps` applications or for new
    `releases`, or are below RabbitMQ's `disk_limit`. `places` are for packages and for the servers' data.

    `disks` are from the module `probe`, `disk_limit` and `releases` are in bytes. The needs of all paths on
    one device are added.
    """
    groups = set(groups)
    unpacked, data = places
    needs = {
        unpacked: sum(PACKAGES.get(group, 0) for group in groups),
        data: sum(DATA.get(group, 0) for group in groups),
    }
    needs[home] = needs.get(home, 0) + (APPLICATION * apps if groups & {*APPLICATION_GROUPS} else 0)
    devices: dict[int, list[Disk]] = {}
    for disk in disks:
        devices.setdefault(disk["device"], []).append(disk)
    for parts in devices.values():
        paths, free = [disk["path"] for disk in parts], parts[0]["free"]
        need = sum(needs.get(path, 0) for path in paths) * MIB if fresh else 0
        is_for_releases = home in paths and bool(groups & {*APPLICATION_GROUPS})
        if is_for_releases or data in paths:
            need = max(need, RECORDS * MIB + (releases if is_for_releases else 0))
        alarm = disk_limit if data in paths and "brokers" in groups else 0
        if free >= need + alarm:
            continue
        message = f"host {host} has {megabytes(free)} free for {', '.join(paths)}: "
        message += f"{megabytes(need + alarm)} are needed"
        if alarm:
            message += f", {megabytes(alarm)} of them by `stack_disk_free_limit`"
        yield Fault(message, f"sudo du -xhd2 {paths[0]} | sort -h | tail")


def release_bytes(entries: Iterable[Entry], present: Container[str] = (), *, copies: bool = False) -> int:
    """The most that a release needs: whole blocks for its files, bytecode, archive and stored contents.

    Files that are `present` on the host are hard links, unless the release needs `copies` of them.
    """

    def needed(entry: Entry) -> int:
        if entry.kind != "file" or entry.name not in present:
            return 4 * entry.size + 2 * BLOCK
        factor = 3 if entry.name.endswith(".py") else 1  # for the bytecode
        return LISTED + (factor * (entry.size + BLOCK) if copies else 0)

    return sum(map(needed, entries))


def judge_memory(
    memory: Memory, groups: Iterable[str], processes: int, fresh: bool, host: str
) -> list[Fault]:
    """Return a fault if the host has too little memory for its services. On a new host the available memory
    counts; where the stack already runs, the total does.
    """
    need = sum(MEMORY.get(group, 0) for group in groups) * MIB
    need += processes * PROCESS * MIB if "workers" in groups else 0
    have, word = (memory["available"], "available") if fresh else (memory["total"], "in all")
    if have >= need:
        return []
    message = (
        f"host {host} has {megabytes(have)} of memory {word}: its part of the stack needs {megabytes(need)}"
    )
    return [Fault(message, "ps -A -o rss,comm | sort -rn | head")]


def judge_limits(seen: HostFacts, limited: Iterable[tuple[str, str]], host: str) -> Iterator[Fault]:
    """Yield a fault for each (`worker` or `program`, name) in `limited` if the host cannot limit memory."""
    if seen["limits_memory"]:
        return
    supervisor = seen["supervisor"]
    why = "its cgroups have no memory controller" if supervisor == "systemd" else f"it has {supervisor}"
    for kind, own_name in limited:
        name = f"the {kind} `{own_name}`"
        instead = "; `max_memory_per_child` works everywhere" if kind == "worker" else ""
        yield Fault(
            f"host {host} cannot enforce the `memory_limit` of {name}: {why}",
            f"remove `memory_limit` from {name}{instead}",
        )


def megabytes(size: int) -> str:
    """Format a number of bytes for a message, as whole MiB, rounded down."""
    return f"{size // MIB} MiB"
