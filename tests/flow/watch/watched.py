"""A stack whose watcher tells a web address of the same host, and what that was told."""

from __future__ import annotations

import json
from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from dataclasses import dataclass
from typing import Any

import yaml

from tests.support.checkout import CLONE, Checkout
from tests.support.hosts import Host
from tests.support.program import entries, start

PORT = 8099
OUTPUT = "/srv/receiver.out"
DECIDED = f"{CLONE}/inventory/group_vars/local.yml"
# Prints the body of every POST, as a chat's web hook would take it.
RECEIVER = """\
import sys
from http.server import BaseHTTPRequestHandler, HTTPServer

class Hook(BaseHTTPRequestHandler):
    def do_POST(self):
        print("got", self.rfile.read(int(self.headers["Content-Length"])).decode(), flush=True)
        self.send_response(204)
        self.end_headers()

HTTPServer(("127.0.0.1", int(sys.argv[1])), Hook).serve_forever()
"""


NOTIFY = {"stack_watch_notify": [f"http://127.0.0.1:{PORT}/hook"]}


def receive(host: Host) -> None:
    """Take what the watcher of this host sends to the address in NOTIFY."""
    host.write("/srv/receiver.py", RECEIVER)
    start(host, "receiver", "nobody", OUTPUT, ["python3", "/srv/receiver.py", str(PORT)])


def findings(host: Host, state: str = "") -> list[dict[str, Any]]:
    """The findings in all messages of a host, or those that were `new`, told `again`, or `over`."""
    found = [finding for message in messages(host) for finding in message["findings"]]
    return [one for one in found if state in ("", one["state"])]


def messages(host: Host) -> list[dict[str, Any]]:
    """What the watcher of this host has sent."""
    return [json.loads(one) for one in entries(host, OUTPUT, "got")]


@dataclass(frozen=True)
class Watched:
    """A stack on a fresh host, and the messages of its watcher."""

    checkout: Checkout

    @classmethod
    @contextmanager
    def fresh(cls, decisions: Mapping[str, Any], groups: str = "") -> Iterator[Watched]:
        """A stack after its first `up`, with these variables, and `groups` behind those of the inventory."""
        with Checkout.fresh("watch") as checkout:
            host, inventory = checkout.host, f"{CLONE}/inventory/local.yml"
            host.write(DECIDED, yaml.safe_dump({**NOTIFY, **decisions}))
            host.write(inventory, host.read(inventory) + groups)
            receive(host)
            checkout.inv("up", seconds=600)
            yield cls(checkout)

    def messages(self) -> list[dict[str, Any]]:
        return messages(self.checkout.host)

    def told(self, state: str = "") -> list[dict[str, Any]]:
        """The findings of all messages, or those that were `new`, told `again`, or `over`."""
        return findings(self.checkout.host, state)

    def subjects(self, state: str) -> list[str]:
        return sorted(one["subject"] for one in self.told(state))
