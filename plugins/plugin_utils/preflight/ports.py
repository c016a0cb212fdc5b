"""Finds the processes that hold a port that the stack needs."""

from __future__ import annotations

import shlex
from collections.abc import Iterable, Sequence
from dataclasses import dataclass

from ...module_utils.host.ports import Holder, Listener
from ..fault import Fault

ANY = {"0.0.0.0", "::", "*", ""}
# Servers that never run as root when Rabbitry has set them up.
DAEMONS = ("beam.smp", "redis-server", "celery")
LOOPBACK_NAMES = {"localhost": "127.0.0.1"}
MAPPED = "::ffff:"


@dataclass(frozen=True, kw_only=True)
class WantedPort:
    """A port that a part of the stack will listen on, and the variable that decides it ("" for none)."""

    number: int
    bind: str
    purpose: str
    variable: str = ""
    # Programs that may hold the port already: on a Mac the broker uses them, and systemd stops their unit.
    shared_with: tuple[str, ...] = ()

    @property
    def is_of_program(self) -> bool:
        return "programs (" in self.variable


def judge_ports(
    listeners: Iterable[Listener], wanted: Iterable[WantedPort], host: str, is_mac: bool = False
) -> list[Fault]:
    """A fault for each wanted port and each process outside the stack that holds it."""
    listeners = list(listeners)
    faults: dict[tuple[int, int | None], Fault] = {}
    for port in wanted:
        for listener in listeners:
            if listener["port"] != port.number or not overlap(listener["address"], port.bind):
                continue
            holders = [
                holder
                for holder in (listener, *listener["suspects"])
                if holder["program"] in port.shared_with
            ]
            if listener["ours"] or any(is_mac or _gives_way(holder) for holder in holders):
                continue
            faults.setdefault((port.number, listener["pid"]), held_port_fault(listener, port, host))
    return list(faults.values())


def _gives_way(holder: Holder) -> bool:
    """Whether a process that holds a port is ended anyway when the stack's service starts: a systemd unit or
    socket of the distribution, or a leftover of `rabbitmqctl`.
    """
    is_unit = holder["program"] == "systemd" or holder["unit"] == f"{holder['program']}.service"
    return bool(is_unit or holder.get("user") == "rabbitmq")


def overlap(one: str, other: str) -> bool:
    """Whether two listening addresses conflict, so that two servers cannot use the same port on them.

    A host name may resolve to any address, so it overlaps with everything.
    """
    plain = [LOOPBACK_NAMES.get(address, address).removeprefix(MAPPED) for address in (one, other)]
    if ANY & set(plain):
        # A server on all IPv6 addresses usually takes the port on IPv4 as well.
        return True
    named = any(not address.replace(".", "").isdigit() and ":" not in address for address in plain)
    return named or plain[0] == plain[1]


def firewall_notes(manager: str, ports: Sequence[int], others: Sequence[str], host: str) -> list[str]:
    """A note with the command that opens `ports` in firewalld to the addresses of the stack's `others`, for
    systems whose package `manager` is dnf.
    """
    if manager != "dnf" or not ports:
        return []
    # A rule takes only an address, and a zone for these hosts would close their other ports, such as ssh.
    rule = "rule family=$family source address=$ip port port=$port protocol=tcp accept"
    command = (
        f"for ip in $(getent ahosts {shlex.join(others or ['CLIENT'])} | cut -d' ' -f1 | sort -u); do "
        "case $ip in (*:*) family=ipv6;; (*) family=ipv4;; esac; "
        f"for port in {' '.join(map(str, ports))}; do "
        f'sudo firewall-cmd --permanent --add-rich-rule="{rule}"; done; done; sudo firewall-cmd --reload'
    )
    who = (
        "the stack's other hosts are blocked until you run this command; you can add clients to its list"
        if others
        else (
            "clients are blocked until you run this command, with the client's name or address in place of "
            "CLIENT"
        )
    )
    return [
        f"Rabbitry does not configure firewalld on host {host}: if it is running, {who}\nhint: {command}   "
        f"# on {host}"
    ]


def freeing_command(listener: Listener) -> str:
    """The command that ends the holder of a port, or shows it if it is not known."""
    if listener["pid"] is None:
        return f"sudo ss -ltnp 'sport = :{listener['port']}'"
    if listener["program"] == "docker-proxy":
        return f"docker stop $(docker ps -q --filter publish={listener['port']})"
    return f"sudo systemctl stop {listener['unit']}" if listener["unit"] else f"sudo kill {listener['pid']}"


def held_port_fault(listener: Listener, port: WantedPort, host: str) -> Fault:
    """The fault for one port and the process that holds it; no hint stops a service if the port can move."""
    command = freeing_command(listener)
    if listener["pid"] is None:
        several = " or ".join(
            f"{suspect['program']} (pid {suspect['pid']})" for suspect in listener["suspects"]
        )
        holder = f"a process of the account `{listener['user']}`" + (f", {several}," if several else "")
    else:
        shown = listener["program"] or "an unknown program"
        holder = f"{shown} (pid {listener['pid']}{', unit ' + listener['unit'] if listener['unit'] else ''})"
    message = f"port {port.number} on host {host}, needed for {port.purpose}, is held by {holder}"
    message += f" at {listener['address']}"
    if listener["user"] == "root" and listener["program"] in DAEMONS and not listener["unit"]:
        shown = f" (`{listener['command']}`)" if listener["command"] else ""
        message += f"; root started it by hand{shown}, so the files that it writes belong to root"
        command += " && ./inv up"
    elif port.is_of_program:
        programs = port.variable.rpartition(" (")[0]
        hint = (
            f"if that is your own web server and you want to keep it, write `{programs}: []` in your "
            "group_vars"
        )
        return Fault(message, f"{hint}; or give `{port.variable}` another number")
    elif port.variable and (listener["unit"] or listener["program"] == "docker-proxy"):
        return Fault(message, f"give `{port.variable}` another number; or, if nothing uses that: {command}")
    return Fault(
        message, f"{command}   # or give `{port.variable}` another number" if port.variable else command
    )
