"""Looks at the certificates of this host's servers, as their clients see them and as they lie in files."""

from __future__ import annotations

import ssl
from collections.abc import Iterator
from contextlib import suppress
from functools import partial
from pathlib import Path
from typing import Any

from ...network import tls
from ...stack.model import Endpoint
from ..sections.services import Certificates, ServedCertificate
from .question import Question

TIMEOUT = 3.0
# What OpenSSL answers for a certificate with another name, or another address.
OTHER_NAME = (62, 64)


def collect(question: Question) -> Certificates | None:
    """The certificates of this host's servers; None for a stack without TLS."""
    if not question.stack.tls:
        return None
    trusted = question.stack.tls.trusted
    served = {name: served_certificate(end, trusted) for name, end in _tls_endpoints(question)}
    return Certificates(served, {} if question.docker else key_mismatches(tls.FOLDER))


def _tls_endpoints(question: Question) -> Iterator[tuple[str, Endpoint]]:
    """Yield each endpoint with TLS on this host, together with its name for messages."""
    stack = question.stack
    for broker in stack.brokers:
        ends = (("amqp", broker.amqp), ("management", broker.management))
        yield from ((name, end) for name, end in ends if _is_here(end, question))
    if question.runs("redis-server"):
        yield "redis", question.redis
    sentinels = stack.replication.sentinels if stack.replication else ()
    yield from (("sentinel", end) for end in sentinels if _is_here(end, question))
    for app in stack.apps:
        if app.flower and _is_here(app.flower, question):
            yield app.flower.service, app.flower


def _is_here(end: Endpoint, question: Question) -> bool:
    return end.on == question.host and end.tls


def served_certificate(end: Endpoint, trusted: str) -> ServedCertificate:
    """Connect to the endpoint `end`, trusting the CAs in `trusted`, and return the validity dates of its
    certificate, or the error of the verification or the connection.
    """
    seen, context = partial(ServedCertificate, end.host, end.port), tls.context(trusted)
    try:
        try:
            fields = _peer_certificate(end, context)
        except ssl.SSLCertVerificationError as error:
            if error.verify_code not in OTHER_NAME:
                raise
            # This connection may show another problem, such as that the certificate has expired.
            context.check_hostname = False
            names = [value for _, value in _peer_certificate(end, context).get("subjectAltName", ())]
            return seen(code=error.verify_code, error=error.verify_message, names=names)
    except ssl.SSLCertVerificationError as error:
        return seen(code=error.verify_code, error=error.verify_message)
    except OSError as error:
        return seen(code=-1, error=str(error.strerror or error))
    return seen(ssl.cert_time_to_seconds(fields["notBefore"]), ssl.cert_time_to_seconds(fields["notAfter"]))


def _peer_certificate(end: Endpoint, context: ssl.SSLContext) -> dict[str, Any]:
    with tls.connect(end.host, end.port, TIMEOUT, context) as connection:
        assert isinstance(connection, ssl.SSLSocket)
        fields = dict(connection.getpeercert() or {})
        # RabbitMQ waits ten seconds for a client that leaves without a word, and logs an error.
        with suppress(OSError):
            connection.unwrap()
    return fields


def key_mismatches(folder: Path) -> dict[str, str]:
    """Find the certificates in `folder` that do not match the key beside them; returns OpenSSL's error for
    each by its path.
    """
    found = {}
    for path in sorted(folder.glob("*.crt")):
        key = path.with_suffix(".key")
        if key.exists():
            try:
                ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER).load_cert_chain(path, key)
            except (ssl.SSLError, OSError) as error:
                found[str(path)] = str(error)
    return found
