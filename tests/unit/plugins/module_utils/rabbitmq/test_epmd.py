"""An epmd that holds the port is ended only if no node uses it."""

from __future__ import annotations

import socketserver
import threading

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.rabbitmq import epmd


@pytest.mark.parametrize(
    ("answer", "expected"),
    [
        (b"\0\0\x11\x11", b"nk"),
        (b"\0\0\x11\x11name ejabberd at port 5210\n", b"n"),
        (b"HTTP/1.1 400 Bad Request\r\n\r\n", b"n"),
    ],
    ids=["unused", "with a node", "another program"],
)
def test_only_an_unused_one_is_asked_to_end(answer, expected):
    asked = bytearray()

    class Epmd(socketserver.StreamRequestHandler):
        def handle(self):
            asked.extend(self.rfile.read(int.from_bytes(self.rfile.read(2))))
            self.wfile.write(b"OK" if asked.endswith(b"k") else answer)

    with socketserver.TCPServer(("127.0.0.1", 0), Epmd) as server:
        threading.Thread(target=server.serve_forever, args=(0.01,)).start()
        address = f"127.0.0.1:{server.server_address[1]}"
        epmd.end_unused(address)
        server.shutdown()
    epmd.end_unused(address)  # nothing listens any more
    assert asked == expected
