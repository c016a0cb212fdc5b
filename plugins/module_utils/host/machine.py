"""Reads the operating system, memory, disks, names and container runtime of a host, mostly from files."""

from __future__ import annotations

import os
import platform
import re
import shlex
import socket
import subprocess
from pathlib import Path
from typing import TypedDict

from ..waiting import in_time
from . import files

# Files that container runtimes create in their containers.
CONTAINER_MARKS = {".dockerenv": "docker", "run/.containerenv": "podman"}
# A cgroup without a limit has a number near 2**63 in its file.
NO_LIMIT = 1 << 60
# What counts as used in a cgroup, though the kernel takes it back when a process needs memory.
CACHES = ("active_file", "inactive_file", "slab_reclaimable")
# A line with a name, and a number at its end.
FIGURE = re.compile(r"^(\w+):?[ \t](?:.*[ \t])?(\d+)( kB)?$", re.MULTILINE)


class _OfLinux(TypedDict, total=False):
    wsl: bool
    # These two tell the release that a derived system is made of.
    base_codename: str
    debian_version: str


class System(_OfLinux):
    """An operating system, mostly by its os-release; `system` is `Linux` or `Darwin`."""

    system: str
    architecture: str
    id: str
    like: list[str]
    version: str
    codename: str
    name: str


class Memory(TypedDict):
    """A host's total and available memory, in bytes."""

    total: int
    available: int


class Disk(TypedDict):
    """The file system that has `path`, with its space in bytes."""

    path: str
    device: int
    free: int
    total: int


class HostName(TypedDict):
    """The host's name and the addresses that it resolves to, or else why it does not."""

    host_name: str
    addresses: list[str]
    resolve_error: str


def release(root: Path) -> System:
    """Identify the operating system, on Linux from the file os-release below `root`."""
    system, architecture = platform.system(), platform.machine()
    if system == "Darwin":
        version = platform.mac_ver()[0]
        return {
            "system": system,
            "architecture": architecture,
            "id": "macos",
            "like": [],
            "version": version,
            "codename": "",
            "name": f"macOS {version}",
        }
    values: dict[str, str] = {}
    for candidate in ("etc/os-release", "usr/lib/os-release"):
        if (root / candidate).is_file():
            values = parse_release((root / candidate).read_text(encoding="utf-8", errors="replace"))
            break
    return {
        "system": system,
        "architecture": architecture,
        "id": values.get("ID", ""),
        "like": values.get("ID_LIKE", "").split(),
        "version": values.get("VERSION_ID", ""),
        "codename": values.get("VERSION_CODENAME", ""),
        "name": values.get("PRETTY_NAME", values.get("NAME", system)),
        "base_codename": values.get("UBUNTU_CODENAME") or values.get("DEBIAN_CODENAME", ""),
        # Without the point release, which makes no other system.
        "debian_version": _text(root / "etc/debian_version").partition(".")[0],
        # Containers of Docker Desktop have WSL's kernel too, and are not shut down with it.
        "wsl": "microsoft" in _text(root / "proc/sys/kernel/osrelease").lower()
        and container(root) in ("", "wsl"),
    }


def _text(path: Path) -> str:
    return files.text_or_empty(path).strip()


def parse_release(text: str) -> dict[str, str]:
    """The variables of an os-release file; other lines are skipped, as the manual of the format says."""
    values = {}
    for line in text.splitlines():
        name, equals, value = line.strip().partition("=")
        if not equals or name.startswith("#"):
            continue
        try:
            values[name] = "".join(shlex.split(value))
        except ValueError:
            continue
    return values


def container(root: Path) -> str:
    """The container runtime that this host runs in ("docker", "lxc", …); "" outside of containers."""
    try:
        return (root / "run/systemd/container").read_text(encoding="utf-8").strip()
    except OSError:
        pass
    for mark, runtime in CONTAINER_MARKS.items():
        if (root / mark).exists():
            return runtime
    return environment_of(root, 1).get("container", "")


def environment_of(root: Path, pid: int) -> dict[str, str]:
    """The environment variables that a process was started with; {} without the right to read them."""
    try:
        raw = (root / "proc" / str(pid) / "environ").read_bytes()
    except OSError:
        return {}
    pairs = (item.partition(b"=") for item in raw.split(b"\0") if b"=" in item)
    return {key.decode(errors="replace"): value.decode(errors="replace") for key, _, value in pairs}


def memory(root: Path) -> Memory:
    """The memory of the host, at most as much as the container's own limit."""
    if platform.system() == "Darwin":
        answer = subprocess.run(
            ["/usr/sbin/sysctl", "-n", "hw.memsize"], capture_output=True, text=True, check=True, timeout=5
        )
        return {"total": int(answer.stdout), "available": int(answer.stdout)}
    sizes = figures(root / "proc/meminfo")
    total, available = sizes["MemTotal"], sizes.get("MemAvailable", sizes.get("MemFree", 0))
    limit, used = cgroup_memory(root)
    if limit is None:
        return {"total": total, "available": available}
    return {"total": min(total, limit), "available": max(0, min(available, limit - used))}


def figures(path: Path) -> dict[str, int]:
    """{name: number} of a file of the kernel such as /proc/meminfo, with sizes in bytes; {} if unreadable."""
    text = files.text_or_empty(path)
    return {name: int(number) * (1024 if unit else 1) for name, number, unit in FIGURE.findall(text)}


def cgroup_memory(root: Path) -> tuple[int | None, int]:
    """(memory limit, memory used except by caches) of the container in bytes; (None, 0) without a limit."""
    base = root / "sys/fs/cgroup"
    pairs = (
        ("memory.max", "memory.current"),
        ("memory/memory.limit_in_bytes", "memory/memory.usage_in_bytes"),
    )
    for limit_name, used_name in pairs:
        try:
            limit = (base / limit_name).read_text(encoding="ascii").strip()
            used = (base / used_name).read_text(encoding="ascii").strip()
        except OSError:
            continue
        if limit.isdigit() and int(limit) < NO_LIMIT:
            stat = figures((base / limit_name).with_name("memory.stat"))
            caches = sum(stat.get(f"total_{name}", stat.get(name, 0)) for name in CACHES)
            return int(limit), max(0, int(used) - caches)
    return None, 0


def disks(paths: list[str]) -> list[Disk]:
    """The disk of each path, or of its nearest parent that exists."""
    result: list[Disk] = []
    for path in paths:
        existing = Path(path)
        while not existing.exists():
            existing = existing.parent
        filesystem = os.statvfs(existing)
        result.append(
            {
                "path": path,
                "device": existing.stat().st_dev,
                "free": filesystem.f_bavail * filesystem.f_frsize,
                "total": filesystem.f_blocks * filesystem.f_frsize,
            }
        )
    return result


def resolve(name: str) -> tuple[list[str], str]:
    """The addresses of a host's name and "", or [] and why it does not resolve."""
    try:
        entries = socket.getaddrinfo(name, None, type=socket.SOCK_STREAM)
    except (OSError, UnicodeError) as error:
        return [], getattr(error, "strerror", "") or str(error)
    return sorted({str(entry[4][0]) for entry in entries}), ""


def host_name(deadline: float = 2.0) -> HostName:
    """The host's name and the addresses it resolves to.

    A name server that does not answer can block for long, so the lookup runs in a thread and is given up
    after `deadline` seconds. On a Mac nothing needs the name to resolve, so it is not looked up.
    """
    name = socket.gethostname()
    if platform.system() == "Darwin":
        return {"host_name": name, "addresses": [], "resolve_error": ""}

    late: tuple[list[str], str] = [], f"no answer within {deadline:g} s"
    addresses, why = in_time({name: lambda: resolve(name)}, deadline).get(name, late)
    return {"host_name": name, "addresses": addresses, "resolve_error": why}
