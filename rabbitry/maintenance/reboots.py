"""Reboots a remote host by its systemd, and waits until it is back."""

from __future__ import annotations

import shlex
from collections.abc import Iterator
from contextlib import suppress

from ansible_collections.rabbitry.stack.plugins.module_utils.maintenance import boot
from ansible_collections.rabbitry.stack.plugins.module_utils.packing.call import Call
from ansible_collections.rabbitry.stack.plugins.module_utils.waiting import wait_while

from rabbitry.ansible import ssh_login
from rabbitry.connections.connection import Connection
from rabbitry.controller import programs
from rabbitry.errors import Fault, StackError
from rabbitry.stack import absent

# Seconds for one question, between two of them, and for a host to come back.
SECONDS, PAUSE, DEADLINE = 15.0, 3.0, 900.0


def identity(connection: Connection) -> str:
    """Return an identifier of the host's current boot, which changes at each reboot."""
    return str(connection.call(Call.of(boot.identity), SECONDS))


def refusals(connection: Connection) -> Iterator[Fault]:
    """Yield a fault if the host cannot be rebooted from here: it has no systemd, or is this machine."""
    host = connection.host
    name = shlex.quote(host.name)
    by_hand = f"./inv maintenance {name}   # then reboot it yourself, and: ./inv maintenance {name} --end"
    if not host.is_local and host.supervisor != "systemd":
        yield Fault(f"host {host.name} has no systemd, by which it could be rebooted", by_hand)
    elif host.is_local or identity(connection) == boot.identity():
        yield Fault(f"host {host.name} is this machine, whose reboot would interrupt this command", by_hand)


def is_due(connection: Connection, before: str) -> bool:
    """Whether the host still has to reboot: it answers, and its boot identifier is still `before`."""
    return _identity_now(connection) == before


def reboot(connection: Connection, before: str) -> None:
    """Reboot the host, unless its boot identifier has already changed from `before`, and wait until it is
    back. Raises StackError when it does not come back.
    """
    name = connection.host.name
    if is_due(connection, before):
        # The connection may end before the command does.
        with suppress(ssh_login.Refused):
            answer = connection.run(["systemctl", "reboot"], seconds=SECONDS)
            if answer.code not in (0, ssh_login.FAILED):
                hint = connection.by_hand("sudo systemctl reboot")[1]
                raise StackError(f"`systemctl reboot` failed on host {name}", hint, answer.lines[-10:])
    if wait_while(lambda: _identity_now(connection) in ("", before), DEADLINE, PAUSE):
        message = f"host {name} has not come back from its reboot within {DEADLINE / 60:g} minutes"
        raise StackError(
            message, f"{programs.typed_command()}   # when it runs; it stays in maintenance until then"
        )


def _identity_now(connection: Connection) -> str:
    """Return the identifier of the host's current boot; "" while the host does not answer."""
    absent.forget_lost(connection.environment)
    try:
        connection.enter()
    except ssh_login.Refused:
        # The host was away already when this command tested its logins.
        ssh_login.forget(connection.environment)
        return ""
    try:
        return identity(connection)
    except StackError:
        return ""
