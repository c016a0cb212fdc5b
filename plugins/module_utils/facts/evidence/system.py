"""Facts of the machine that can disturb services: kernel settings, disks, SELinux, Homebrew."""

from __future__ import annotations

import re
from pathlib import Path

from ...host import files, machine
from ...host.layout import HERE
from ...services import brew_services
from ...services.control import tail
from ..sections.host import HomebrewLeftovers, Selinux, System
from . import flower
from .question import Question

# Directories in which services write; missing ones are left out.
WRITTEN = ("var/lib/rabbitmq", "var/lib/redis", "var/log", "var/lib/rabbitry", "opt/rabbitry", "tmp")
AUDIT_LINES = 400
# A program in brackets is one that systemd was starting.
DENIED = re.compile(
    r'avc:\s+denied.*comm="\(?(?:beam\.smp|epmd|redis-server|valkey-server|celery|flower|launch)\)?"'
)
FORMULAE = ("rabbitmq", "redis", "valkey", "erlang")
PARENTS = ("Cellar", "opt", "etc", "var/lib", "var/log", "var/db")


def collect(question: Question, root: Path = Path("/")) -> System:
    """Collect the machine's memory overcommit, disks, SELinux and Homebrew, and Flower's HTTP status."""
    disks = machine.disks([str(path) for name in WRITTEN if (path := root / name).exists()])
    return System(
        overcommit=files.text_or_empty(root / "proc/sys/vm/overcommit_memory").strip(),
        disks=disks,
        selinux=_selinux(root),
        flower=flower.first_pages(question),
        homebrew=homebrew(Path(HERE.prefix), root) if HERE.prefix else None,
    )


def _selinux(root: Path) -> Selinux:
    enforcing = files.text_or_empty(root / "sys/fs/selinux/enforce").strip() == "1"
    lines = tail(str(root / "var/log/audit/audit.log"), AUDIT_LINES) if enforcing else []
    return Selinux(enforcing, [line for line in lines if DENIED.search(line)][-10:])


def homebrew(prefix: Path, root: Path = Path("/"), owner: int = 0) -> HomebrewLeftovers:
    """Find what `sudo brew services` has left: launchd daemons, and the stack's files below Homebrew's
    `prefix` that belong to the user id `owner`.
    """
    daemons = [str(path) for name in FORMULAE for path in brew_services.daemons(name, root)]
    owned = [
        path
        for parent in PARENTS
        for name in FORMULAE
        for path in (prefix / parent).glob(f"{name}*")
        if path.lstat().st_uid == owner
    ]
    return HomebrewLeftovers(daemons, [str(path) for path in owned])
