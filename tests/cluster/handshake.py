"""Asks a client on a test host why it refuses the certificates of the servers."""

from __future__ import annotations

import json
from typing import Any

from tests.support.hosts import Host

# A handshake by the rules of the system's Python, with the CAs in a file; prints what is refused.
HANDSHAKE = """\
import json, socket, ssl, sys
context, refused = ssl.create_default_context(cafile=sys.argv[1] or None), {}
for port in map(int, sys.argv[3:]):
    try:
        with socket.create_connection((sys.argv[2], port)) as plain:
            context.wrap_socket(plain, server_hostname="127.0.0.1").close()
    except OSError as error:
        refused[port] = getattr(error, "verify_message", "") or str(error)
print(json.dumps(refused))
"""


def refused(
    host: Host,
    ports: tuple[int, ...],
    ca: str = "/etc/rabbitry/certificates/celery-ca.crt",
    at: str = "127.0.0.1",
) -> Any:
    """{port: why a client refuses the server} for a client that trusts the CAs in a file."""
    return json.loads(host.run(["python3", "-c", HANDSHAKE, ca, at, *map(str, ports)]).out)
