"""Connections with TLS to the stack's own servers, whose certificates are checked with their names."""

from __future__ import annotations

import socket
import ssl
from http.client import HTTPConnection, HTTPSConnection
from pathlib import Path

from ..host.layout import HERE

# The roles put the certificates of their servers there, and NAME-ca.crt with the CAs that clients trust.
FOLDER = Path(HERE.configuration, "certificates")
# How clients check a chain: Python since 3.13; and Python before it, as well as Celery's client of RabbitMQ
# under any Python. Each takes chains that the other one refuses.
OLDER = ssl.VERIFY_X509_TRUSTED_FIRST
NEWEST = OLDER | ssl.VERIFY_X509_STRICT | ssl.VERIFY_X509_PARTIAL_CHAIN


def context(ca: str = "", folder: Path = FOLDER) -> ssl.SSLContext:
    """An SSL context for clients that trusts the CAs in the PEM text `ca`. Without `ca` it trusts the CAs
    that the roles put on this host, or else the system's.
    """
    found = [path.read_text(encoding="ascii") for path in sorted(folder.glob("*-ca.crt"))]
    trusted = ca or "".join(found)
    return ssl.create_default_context(cadata=trusted or None)


def with_flags(client: ssl.SSLContext, flags: ssl.VerifyFlags) -> ssl.SSLContext:
    """Set how an SSL context verifies certificate chains (OLDER or NEWEST), and return the context."""
    client.verify_flags = flags
    return client


def connect(host: str, port: int, timeout: float, context: ssl.SSLContext | None = None) -> socket.socket:
    """A connection to a server, with TLS if there is a context. Raises OSError."""
    connection = socket.create_connection((host, port), timeout)
    if context is None:
        return connection
    try:
        return context.wrap_socket(connection, server_hostname=host)
    except BaseException:
        connection.close()
        raise


def served_certificate(host: str, port: int, timeout: float) -> bytes:
    """The certificate that a server shows, whoever signed it, as DER; b"" when it shows none."""
    anything = ssl.create_default_context()
    anything.check_hostname, anything.verify_mode = False, ssl.CERT_NONE
    try:
        with connect(host, port, timeout, anything) as connection:
            assert isinstance(connection, ssl.SSLSocket)
            return connection.getpeercert(binary_form=True) or b""
    except OSError:
        return b""


def http(host: str, port: int, timeout: float, context: ssl.SSLContext | None = None) -> HTTPConnection:
    """A client of an HTTP server, with TLS if there is a context."""
    if context is None:
        return HTTPConnection(host, port, timeout=timeout)
    return HTTPSConnection(host, port, timeout=timeout, context=context)
