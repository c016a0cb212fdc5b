"""Writes files and processes below a directory, as Linux shows them below /."""

from __future__ import annotations

import os
from pathlib import Path


def write(path: Path, content: str) -> None:
    """A file with its directories."""
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text(content)


def process(
    root: Path,
    pid: int,
    name: str,
    words: list[str],
    inodes: tuple[int, ...] = (),
    group: str = "",
    env: str = "",
    namespaces: int = 0,
    parent: int = 1,
) -> None:
    """A process with its command line, open sockets, control group and environment.

    `namespaces` counts those in which it has an id. With 0 it has no such file, like the reader below `root`.
    """
    folder = root / "proc" / str(pid)
    write(folder / "stat", f"{pid} ({name}) S {parent} " + " ".join(str(number) for number in range(5, 30)))
    if namespaces:
        write(folder / "status", f"Name:\t{name}\nNSpid:\t" + "\t".join([str(pid)] * namespaces) + "\n")
    write(folder / "cmdline", "\0".join(words) + "\0")
    write(folder / "cgroup", f"0::{group}\n")
    write(folder / "environ", env)
    (folder / "fd").mkdir()
    for place, inode in enumerate(inodes):
        (folder / "fd" / str(place)).symlink_to(f"socket:[{inode}]")


class FakeProc:
    """A /proc of made-up processes, all of this user. `root` is a folder with the name `proc`."""

    def __init__(self, root: Path) -> None:
        self.root = root
        self.add(os.getpid(), "python")
        (root / "self").symlink_to(str(os.getpid()))
        (root / "cpuinfo").touch()

    def add(
        self, pid: int, name: str, *words: str, env: str = "", namespaces: int = 1, parent: int = 1
    ) -> None:
        more = {"env": f"HOME=/\0{env}\0", "namespaces": namespaces, "parent": parent}
        process(self.root.parent, pid, name, list(words or (name,)), **more)
