"""A server that speaks TLS and nothing else, with a certificate of choice."""

from __future__ import annotations

import contextlib
import socket
import ssl
import threading
from collections.abc import Iterator
from pathlib import Path

from ansible_collections.rabbitry.stack.plugins.plugin_utils.certificates.authority import Pair

# Both lead to 127.0.0.1, and no certificate has them unless it is asked for. A Mac has no 127.0.0.2.
OTHER_ADDRESS, OTHER_NAME = "0.0.0.0", "127.1"


@contextlib.contextmanager
def serving(pair: Pair, folder: Path) -> Iterator[int]:
    """Shake hands with every client of the port that is yielded, and hang up."""
    certificate, key = folder / "server.crt", folder / "server.key"
    certificate.write_text(pair.certificate)
    key.write_text(pair.key)
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(certificate, key)
    with socket.create_server(("127.0.0.1", 0)) as listener:
        ending = threading.Event()

        def serve() -> None:
            while not ending.is_set():
                with listener.accept()[0] as connection, contextlib.suppress(OSError):
                    context.wrap_socket(connection, server_side=True).close()

        thread = threading.Thread(target=serve)
        thread.start()
        try:
            yield listener.getsockname()[1]
        finally:
            # A last client ends the wait. A Mac cannot shut a listening socket down.
            ending.set()
            socket.create_connection(listener.getsockname()).close()
            thread.join()
