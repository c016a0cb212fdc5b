"""Looks at the certificate that each server of a stack shows, as its clients do."""

from __future__ import annotations

import socket
import ssl
from collections.abc import Iterator, Mapping
from contextlib import suppress
from dataclasses import dataclass
from datetime import datetime

from ansible_collections.rabbitry.stack.plugins.plugin_utils.certificates import reading

from rabbitry.stack.model import Encryption, Endpoint, Stack

TIMEOUT = 3.0


@dataclass(frozen=True)
class Served:
    """The TLS certificate that the endpoint `name` presents; `fault` is why clients refuse it, else "".

    `end`, `names` and `issuer` are None or empty when the server shows none.
    """

    name: str
    endpoint: Endpoint
    fault: str
    end: datetime | None = None
    names: tuple[str, ...] = ()
    issuer: str = ""


def served(stack: Stack, addresses: Mapping[str, tuple[str, int]]) -> Iterator[Served]:
    """Connect to each of the stack's TLS servers, and yield the certificate that it presents. `addresses`
    replaces the addresses of endpoints, as for Clients.

    The name that counts is the one by which the stack's own clients call the server.
    """
    seen = set()
    for name, endpoint in stack.endpoints_by_name().items():
        if stack.tls is None or not endpoint.tls or endpoint in seen or endpoint.on in stack.away:
            continue
        seen.add(endpoint)
        place = addresses.get(name, (endpoint.host, endpoint.port))
        yield _look(name, endpoint, place, stack.tls)


def _look(name: str, endpoint: Endpoint, place: tuple[str, int], encryption: Encryption) -> Served:
    fault = ""
    try:
        _handshake(place, endpoint.host, encryption.context())
    except ssl.SSLCertVerificationError as error:
        fault = error.verify_message.rstrip(".")
    except OSError as error:
        return Served(name, endpoint, f"no answer with TLS ({error.strerror or error})")
    anything = encryption.context(checks_name=False)
    anything.verify_mode = ssl.CERT_NONE
    try:
        shown = reading.read(ssl.DER_cert_to_PEM_cert(_handshake(place, endpoint.host, anything)))
    except OSError as error:
        return Served(name, endpoint, f"no answer with TLS ({error.strerror or error})")
    return Served(name, endpoint, fault, end=shown.end, names=shown.names, issuer=shown.issuer)


def _handshake(place: tuple[str, int], name: str, context: ssl.SSLContext) -> bytes:
    """Connect, and return the server's certificate as DER."""
    with (
        socket.create_connection(place, TIMEOUT) as plain,
        context.wrap_socket(plain, server_hostname=name) as connection,
    ):
        shown = connection.getpeercert(binary_form=True) or b""
        # RabbitMQ waits ten seconds for a client that leaves without a word, and logs an error.
        with suppress(OSError):
            connection.unwrap()
    return shown


def open_plain_ports(stack: Stack) -> list[Endpoint]:
    """Return the endpoints without TLS that accept connections, although they should be closed because all
    clients are to use TLS.

    Loopback addresses of other hosts cannot be asked from here.
    """
    found = []
    for endpoint in stack.tls.closed if stack.tls else ():
        if stack.is_remote_loopback(endpoint):
            continue
        try:
            socket.create_connection((endpoint.host, endpoint.port), TIMEOUT).close()
        except OSError:
            continue
        found.append(endpoint)
    return found
