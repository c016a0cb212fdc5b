"""Mounts a folder of the neighbours in the application's data directory while `destroy` runs.

It is a bind mount from the same file system, which only the kernel's table of mounts shows. A host without
that directory, or without the right to mount, gets none.
"""

from __future__ import annotations

import re
from collections.abc import Sequence

from tests.support.docker import Result, docker
from tests.support.lived_in.watch import DESTROY, LEDGERS, WATCH, Watch

STATE, FOLDER = "/var/lib/rabbitry", "/srv/gazette-share"
POINT = f"{STATE}/data/gazette-share"
MOUNT = f"""
[ -d {LEDGERS} ] && [ -d {STATE}/data ] && [ ! -L {STATE}/data ] || exit 1
mkdir -p {FOLDER} {POINT} && echo upload >{FOLDER}/upload
mount --bind {FOLDER} {POINT} || {{ rmdir {POINT}; exit 1; }}
"""
# After a whole `destroy`, the two directories go that have stayed for the share's sake.
UNMOUNT = f"""
[ -f {FOLDER}/upload ] || echo emptied
[ -d {POINT} ] || echo moved
umount {POINT}; rmdir {POINT}
[ -d {LEDGERS} ] || rmdir {STATE}/data {STATE}
"""
OF_RABBITRY = re.compile(r"(\binv|\brabbitry) \w|ansible-playbook")

_mounted: set[str] = set()


def before_command(words: Sequence[str]) -> None:
    """Tell `WATCH` of a command, and have the share mounted from a `destroy` until that is over."""
    line = " ".join(words)
    for name in _mounted & WATCH.hosts.keys():
        # Any command but Rabbitry's may look at a `destroy` that is still running.
        if OF_RABBITRY.search(line) or _shell(name, f"[ -d {LEDGERS} ]").rc:
            _mounted.discard(name)
            harm = _shell(name, UNMOUNT).out.split()
            assert not harm, f"{name}: `destroy` has {harm[0]} the share at {POINT}"
    Watch.command(WATCH, words)
    for name, watched in list(WATCH.hosts.items()) if DESTROY.search(line) else ():
        if watched.lived_in and name not in _mounted and not _shell(name, MOUNT).rc:
            _mounted.add(name)


def _shell(container: str, script: str) -> Result:
    return docker("exec", container, "sh", "-c", script, check=False)
