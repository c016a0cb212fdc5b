"""Clients check the name in Redis' certificate with every supported redis-py. This needs a package index."""

from __future__ import annotations

import json
import socketserver
import ssl
import subprocess
import threading
from contextlib import suppress

import pytest
from ansible_collections.rabbitry.stack.plugins.plugin_utils.stack.urls import redis_url

pytestmark = pytest.mark.long

# Prints for each URL the errors of the result backend, of the broker, and of redis-py itself.
CLIENTS = """
import json, sys, celery, redis
def error(connect):
    try:
        connect()
    except Exception as error:
        return str(error)
    return ""
def errors(url):
    app = celery.Celery(broker=url, backend=url)
    clients = (
        lambda: app.backend.client.ping(),
        lambda: app.connection_for_write().channel(),
        lambda: redis.Redis.from_url(url).ping(),
    )
    return [error(connect) for connect in clients]
print(json.dumps([errors(url) for url in sys.argv[1:]]))
"""


@pytest.fixture(scope="module")
def server(tmp_path_factory):
    """(the port, the CA) of a server with a certificate for `localhost`, which refuses each command."""
    folder = tmp_path_factory.mktemp("tls")
    certificate, key = folder / "redis.crt", folder / "redis.key"
    request = (
        "openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=localhost -addext subjectAltName=DNS:localhost"
    )
    subprocess.run([*request.split(), "-out", certificate, "-keyout", key], check=True, capture_output=True)
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(certificate, key)

    class Refusing(socketserver.BaseRequestHandler):
        def handle(self):
            with suppress(OSError), context.wrap_socket(self.request, server_side=True) as client:
                while client.recv(4096):
                    client.sendall(b"-ERR the password has arrived\r\n")

    with socketserver.ThreadingTCPServer(("127.0.0.1", 0), Refusing) as listening:
        listening.daemon_threads = True
        threading.Thread(target=listening.serve_forever, daemon=True).start()
        yield listening.server_address[1], str(certificate)
        listening.shutdown()


class TestEachCelery:
    def test_no_password_goes_to_a_server_of_another_name(self, python, server):
        port, ca_file = server
        urls = [redis_url("s3cret", host, port, ca_file=ca_file) for host in ("localhost", "127.0.0.1")]
        done = subprocess.run([python, "-c", CLIENTS, *urls], capture_output=True, check=True, timeout=120)
        right, other = json.loads(done.stdout)
        assert all("has arrived" in error for error in right), right
        assert all("mismatch" in error for error in other), other
