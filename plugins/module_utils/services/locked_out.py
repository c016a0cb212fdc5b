"""Finds a RabbitMQ that runs but has stopped working, as after a time without access to its files.

Its database does not recover from that, while its port stays open. The other services recover or end.
"""

from __future__ import annotations

import subprocess

from .. import programs
from ..layout import HERE
from . import order, readiness
from .description import Service

SECONDS = 60


def needs_restart(service: Service) -> bool:
    """Whether the service is a RabbitMQ that listens and fails its own check; that takes about a second."""
    if service.name != order.RABBITMQ or readiness.why_not_ready(service.ready):
        return False
    command = [f"{HERE.prefix or '/usr'}/sbin/rabbitmq-diagnostics", "--quiet", "check_virtual_hosts"]
    try:
        return bool(programs.run(command, SECONDS, cwd="/").returncode)
    except (OSError, subprocess.TimeoutExpired):  # a slow broker is not a broken one
        return False
