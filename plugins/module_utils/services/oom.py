"""Which service the kernel kills first when memory runs out, and whether a service can have a limit."""

from __future__ import annotations

import os
from contextlib import suppress
from pathlib import Path

from ..host import processes
from . import order
from .description import Service

# Values of oom_score_adj: the kernel adds so many thousandths of the host's memory to what a process uses.
# Lowering takes a capability that unprivileged containers lack. Raising takes none, and a client's half of
# the memory is more than the share at which RabbitMQ stops taking messages.
CLIENT = 500
SERVERS = {order.RABBITMQ: -900, order.EPMD: -900, order.REDIS: -800, order.SENTINEL: -800}


def score(service: Service) -> int:
    """The service's oom_score_adj: the higher it is, the sooner the kernel kills the service when memory runs
    out.
    """
    return CLIENT if order.is_client(service) else SERVERS.get(service.name, 0)


def adjust(service: Service, pid: int) -> None:
    """Set oom_score_adj for all processes of a running service, as far as the host permits it."""
    for member in processes.family(pid, processes.table()):
        with suppress(OSError):
            (processes.PROC / str(member) / "oom_score_adj").write_text(str(score(service)))


def has_memory_controller(groups: Path = Path("/sys/fs/cgroup")) -> bool:
    """Whether control groups can limit memory here; without that systemd ignores `MemoryMax=` silently."""
    try:
        return "memory" in (groups / "cgroup.controllers").read_text(encoding="ascii").split()
    except OSError:  # version 1
        return os.access(groups / "memory/memory.limit_in_bytes", os.W_OK)


def tells_of_kills(groups: Path = Path("/sys/fs/cgroup")) -> bool:
    """Whether systemd learns that the kernel has killed a process, which takes control groups version 2."""
    return (groups / "cgroup.controllers").exists() and has_memory_controller(groups)
