"""Lets test hosts come back when their systemd reboots, which ends a container."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager

from tests.support.docker import docker
from tests.support.failover.three_hosts import Three


@contextmanager
def coming_back(three: Three) -> Iterator[None]:
    """Docker starts each host again that ends within the block."""
    names = [host.name for host in three.site.targets.values()]
    docker("update", "--restart=always", *names)
    try:
        yield
    finally:
        docker("update", "--restart=no", *names)


def boots(three: Three) -> dict[str, str]:
    """{host: when its container has started}."""
    return {
        name: docker("inspect", "--format={{.State.StartedAt}}", host.name).out
        for name, host in three.site.targets.items()
    }
