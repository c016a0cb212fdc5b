"""Looks at the certificates of this host's servers, as their clients see them and as they lie in files."""

from __future__ import annotations

import ssl
from collections.abc import Iterator, Mapping
from contextlib import suppress
from pathlib import Path
from typing import Any

from .. import tls
from .question import Question

TIMEOUT = 3.0
# What OpenSSL answers for a certificate with another name, or another address.
OTHER_NAME = (62, 64)


def collect(question: Question) -> dict[str, Any] | None:
    """Return {"served": {endpoint: see `look`}, "files": {path: why its key does not fit}}.

    None for a stack without TLS.
    """
    if not question.stack.get("tls"):
        return None
    trusted = question.stack["tls"]["trusted"]
    return {
        "served": {name: look(end, trusted) for name, end in _ends(question)},
        "files": {} if question.docker else misfits(tls.FOLDER),
    }


def _ends(question: Question) -> Iterator[tuple[str, Mapping[str, Any]]]:
    """The endpoints with TLS on this host, by names for messages."""
    stack = question.stack
    for broker in stack["brokers"]:
        yield from (
            (name, broker[name]) for name in ("amqp", "management") if _is_here(broker[name], question)
        )
    if question.runs("redis-server"):
        yield "redis", question.redis
    group = stack.get("replication") or {"sentinels": ()}
    yield from (("sentinel", end) for end in group["sentinels"] if _is_here(end, question))
    for app in stack["apps"]:
        if app["flower"] and _is_here(app["flower"], question):
            yield app["flower"]["service"], app["flower"]


def _is_here(end: Mapping[str, Any], question: Question) -> bool:
    return bool(end["on"] == question.host and end.get("tls"))


def look(end: Mapping[str, Any], trusted: str) -> dict[str, Any]:
    """Return {"host", "port", "begins", "ends", "code": OpenSSL's or 0, "error", "names"}.

    Times are seconds since 1970, or 0. `names` are those of a certificate that is for others.
    The code is -1 when there is no answer with TLS.
    """
    place = {"host": end["host"], "port": int(end["port"])}
    seen: dict[str, Any] = {**place, "begins": 0, "ends": 0, "code": 0, "error": "", "names": []}
    context = tls.context(trusted)
    try:
        shown = _shown(place, context)
        seen["begins"], seen["ends"] = map(ssl.cert_time_to_seconds, (shown["notBefore"], shown["notAfter"]))
    except ssl.SSLCertVerificationError as error:
        seen |= {"code": error.verify_code, "error": error.verify_message}
        if error.verify_code in OTHER_NAME:
            context.check_hostname = False
            seen["names"] = [value for _, value in _shown(place, context).get("subjectAltName", ())]
    except OSError as error:
        seen |= {"code": -1, "error": str(error.strerror or error)}
    return seen


def _shown(place: Mapping[str, Any], context: ssl.SSLContext) -> dict[str, Any]:
    with tls.connect(place["host"], place["port"], TIMEOUT, context) as connection:
        assert isinstance(connection, ssl.SSLSocket)
        shown = dict(connection.getpeercert() or {})
        # RabbitMQ waits ten seconds for a client that leaves without a word, and logs an error.
        with suppress(OSError):
            connection.unwrap()
    return shown


def misfits(folder: Path) -> dict[str, str]:
    """{path of a certificate: what OpenSSL says} of those that do not belong to the key beside them."""
    found = {}
    for path in sorted(folder.glob("*.crt")):
        key = path.with_suffix(".key")
        if key.exists():
            try:
                ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER).load_cert_chain(path, key)
            except (ssl.SSLError, OSError) as error:
                found[str(path)] = str(error)
    return found
