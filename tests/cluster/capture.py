"""Records what passes between test hosts, and searches it for texts."""

from __future__ import annotations

import json
from collections.abc import Iterator
from contextlib import contextmanager

from tests.support import program
from tests.support.hosts import Host
from tests.support.wait import wait_until

FILE = "/srv/capture.out"
RECORD = """
import os, socket
wire = socket.socket(socket.AF_PACKET, socket.SOCK_RAW, socket.htons(3))
wire.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 2**23)
wire.bind(("eth0", 0))
while True:
    os.write(1, wire.recv(2**17))
"""
SEND = """
import socket, sys
socket.socket(type=socket.SOCK_DGRAM).sendto(sys.argv[2].encode(), (sys.argv[1], 9))
"""
SEARCH = """
import json, sys
seen = open(sys.argv[1], "rb").read()
print(json.dumps([name for name, text in json.load(sys.stdin).items() if text.encode() in seen]))
"""


def _found(host: Host, texts: dict[str, str]) -> list[str]:
    return json.loads(host.run(["python3", "-c", SEARCH, FILE], stdin=json.dumps(texts)).out)


def _is_recording(host: Host, sender: Host, name: str, text: str) -> bool:
    sender.run(["python3", "-c", SEND, name, text])
    return bool(_found(host, {text: text}))


@contextmanager
def capture(hosts: dict[str, Host], texts: dict[str, str]) -> Iterator[list[str]]:
    """Record the first host's traffic during the block. The list then has the names of the `texts` in it.

    A text that the second host sends in the clear, before and after the block, proves the recording.
    """
    (name, host), (_, sender), *_ = hosts.items()
    host.write(FILE, "")
    program.start(host, "capture", "root", FILE, ["python3", "-c", RECORD])
    found: list[str] = []
    try:
        wait_until(lambda: _is_recording(host, sender, name, "the capture begins"), 60)
        yield found
        wait_until(lambda: _is_recording(host, sender, name, "the capture ends"), 60)
    finally:
        host.run(["systemctl", "stop", "capture"])
    found += _found(host, texts)
