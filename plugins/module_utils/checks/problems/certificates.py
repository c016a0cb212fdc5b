"""Problems of TLS: what keeps clients from a server whose certificate they check."""

from __future__ import annotations

from datetime import UTC, datetime

from ...stack.model import Stack
from ..evidence import Evidence
from ..finding import Finding

HOUR = 3600
DAY = 24 * HOUR
# certbot renews with 30 of 90 days left, and step-ca too with a third left at the latest. So the same share
# counts for a certificate that lasts less.
SOON, SHARE = 21 * DAY, 21 / 90
# What OpenSSL answers for a certificate: it ended; it is for no server, or for another name or address. Any
# other answer is about who signed it.
ENDED, OTHER_NAME = (10,), (26, 62, 64)
UNKNOWN_CA = tuple({*range(1, 100)} - {*ENDED, *OTHER_NAME})
SERVICES = {"amqp": "rabbitmq-server", "management": "rabbitmq-server", "redis": "redis-server"}


def ended(stack: Stack, evidence: Evidence) -> Finding | None:
    """A server's TLS certificate has expired."""
    return _refused(evidence, ENDED, "has expired")


def other_name(stack: Stack, evidence: Evidence) -> Finding | None:
    """A server shows a certificate that is not for the name by which clients call it."""
    return _refused(evidence, OTHER_NAME, "is valid for {names}, but clients connect to `{host}`")


def unknown_ca(stack: Stack, evidence: Evidence) -> Finding | None:
    """A server's certificate is from a CA that clients do not trust, or lacks its intermediate ones."""
    return _refused(evidence, UNKNOWN_CA, "is not signed by a CA that clients trust")


def other_key(stack: Stack, evidence: Evidence) -> Finding | None:
    """A certificate file does not match the private key beside it, so no server can use it."""
    for path, said in evidence.certificates.files.items():
        return Finding(f"`{path}` does not match its private key", (said,))
    return None


def ends_soon(stack: Stack, evidence: Evidence) -> Finding | None:
    """A server's TLS certificate expires soon, and nothing has renewed it."""
    served = evidence.certificates.served
    ends = {
        name: seen.ends
        for name, seen in served.items()
        if seen.ends and seen.ends - evidence.time <= min(SOON, (seen.ends - seen.begins) * SHARE)
    }
    if not ends:
        return None
    name = min(ends, key=lambda server: ends[server])
    day, left = datetime.fromtimestamp(ends[name], UTC), time_left(ends[name] - evidence.time)
    return Finding(f"the certificate of {_service(name)} expires in {left}, on {day:%Y-%m-%d}")


def time_left(seconds: float) -> str:
    """A duration as text: in days, or in hours if it is less than two days."""
    return f"{seconds / DAY:.0f} days" if abs(seconds) >= 2 * DAY else f"{seconds / HOUR:.1f} hours"


def _refused(evidence: Evidence, codes: tuple[int, ...], fault: str) -> Finding | None:
    """One finding for all servers whose certificate OpenSSL refuses with one of the error `codes`; it names
    the first. `fault` may have the fields `names` and `host`.
    """
    refused = {name: seen for name, seen in evidence.certificates.served.items() if seen.code in codes}
    if not refused:
        return None
    seen, (first, *others) = next(iter(refused.values())), dict.fromkeys(map(_service, refused))
    fault = fault.format(names=", ".join(f"`{name}`" for name in seen.names) or "nobody", host=seen.host)
    wrong = f"the certificate of {first} at {seen.host}:{seen.port} {fault}"
    return Finding(wrong, (seen.error,), service="" if others else first, subject=first)


def _service(name: str) -> str:
    return SERVICES.get(name, name)
