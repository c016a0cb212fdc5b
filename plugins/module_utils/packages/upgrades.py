"""Finds upgrades of the packages that the stack uses on this host."""

from __future__ import annotations

import tempfile
from pathlib import Path

from . import managers
from .versions import version_sort_key

# {package of the Debian or the Red Hat family: role that upgrades it}. Erlang's libraries and Redis' tools
# are upgraded with these, as their dependencies.
ROLES = {
    "rabbitmq-server": "rabbitmq",
    "erlang-base": "rabbitmq",
    "erlang-erts": "rabbitmq",
    "erlang": "rabbitmq",
    "redis-server": "redis",
    "redis": "redis",
    "valkey": "redis",
    "valkey-server": "redis",
    "supervisor": "service",
}


def upgrades(check: bool) -> dict[str, dict[str, str]]:
    """Fetch the package lists, and return {name: {installed, candidate}} with the present and the newer
    version of each installed package of RabbitMQ, Erlang, Redis and Supervisor.

    `candidate` is "" when there is no newer version. With check=True the host's own lists are not changed.
    Raises PackageError.
    """
    manager = managers.for_host()
    installed = {name: version for name, version in manager.installed().items() if name in ROLES}
    with tempfile.TemporaryDirectory(prefix="rabbitry-lists-") as folder:
        directory = Path(folder)
        directory.chmod(0o755)  # apt-get downloads as the user `_apt`
        manager.log = directory / "log"
        available = manager.newest(list(installed), directory / "lists" if check else None)
    found = {}
    for name, current in installed.items():
        is_newer = name in available and version_sort_key(available[name]) > version_sort_key(current)
        found[name] = {"installed": current, "candidate": available[name] if is_newer else ""}
    return found
