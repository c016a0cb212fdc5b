"""Says why an account cannot resolve a name or connect to an address."""

from __future__ import annotations

import ipaddress
import json
import subprocess
from contextlib import suppress

from ...host import ports, programs
from ...host.layout import is_darwin
from ...host.obstacles import Obstacle
from .trial import REFUSED, RESOLVE, TIMED_OUT, Failure

KEPT = "also put that rule into the firewall's own configuration"
SECONDS = 3
# The chains that packets between this host's own programs pass, with the word for the interface there.
HOOKS = {"input": "iif", "output": "oif"}


def obstacle(user: str, failure: Failure) -> Obstacle:
    """The obstacle for a name or an address that the account `user` has tried."""
    found: Obstacle = {"message": "", "command": "", "remark": "", "path": ""}
    if failure.action == RESOLVE:
        message = f"`{user}` cannot resolve `{failure.target}`: {failure.detail}"
        add = "echo '127.0.0.1 localhost' | sudo tee -a /etc/hosts"
        return {**found, "message": message, "command": add if failure.target == "localhost" else ""}
    host, _, port = failure.target.rpartition(":")
    message = f"`{user}` cannot connect to {failure.target}: {failure.detail}"
    if not _is_loopback(host):
        guess = "; its host is down, or a firewall drops the packets" if failure.detail == TIMED_OUT else ""
        return {**found, "message": message + guess}
    here = (host, "0.0.0.0", "::", *(("127.0.0.1", "::1") if host == "localhost" else ()))
    if not any(one["port"] == int(port) and one["address"] in here for one in ports.listeners()):
        return {
            **found,
            "message": message + ("; nothing listens there" if failure.detail == REFUSED else ""),
        }
    if commands := [] if is_darwin() else _opening_loopback():
        message += ", although a program listens there, and a firewall filters this host's own connections"
        return {**found, "message": message, "command": " && ".join(commands), "remark": KEPT}
    return {**found, "message": f"{message}, although a program listens there"}


def _is_loopback(host: str) -> bool:
    with suppress(ValueError):
        return ipaddress.ip_address(host).is_loopback
    return host == "localhost"


def _opening_loopback() -> list[str]:
    """The commands that let this host's own connections pass each chain of its firewall that refuses any."""
    commands = []
    with suppress(OSError, subprocess.TimeoutExpired):
        rules = programs.run(["iptables", "-S"], SECONDS).stdout.splitlines()
        for chain, option in (("INPUT", "-i"), ("OUTPUT", "-o")):
            if any(line.split()[1:2] == [chain] and ("DROP" in line or "REJECT" in line) for line in rules):
                commands.append(f"sudo iptables -I {chain} {option} lo -j ACCEPT")
    with suppress(OSError, ValueError, KeyError, subprocess.TimeoutExpired):
        items = json.loads(programs.run(["nft", "--json", "list", "ruleset"], SECONDS).stdout)["nftables"]
        refusing = {
            (rule["family"], rule["table"], rule["chain"])
            for rule in (item["rule"] for item in items if "rule" in item)
            if any({"drop", "reject"} & step.keys() for step in rule["expr"])
        }
        for one in (item["chain"] for item in items if "chain" in item):
            name = one["family"], one["table"], one["name"]
            is_of_iptables = bool(commands) and name[:2] == ("ip", "filter")
            if (
                one.get("hook") in HOOKS
                and (one.get("policy") == "drop" or name in refusing)
                and not is_of_iptables
            ):
                commands.append(f"sudo nft insert rule {' '.join(name)} {HOOKS[one['hook']]} lo accept")
    return commands
