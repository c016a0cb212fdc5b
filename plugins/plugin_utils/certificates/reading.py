"""Reads certificates, and says in one sentence what is wrong with one."""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import dataclass
from datetime import datetime, timedelta
from itertools import pairwise

from cryptography import x509
from cryptography.exceptions import InvalidSignature
from cryptography.hazmat.primitives import serialization

from . import authority

# A certificate of the stack's CA is replaced when less than this is left, so that each run leaves more than
# five years. Other CAs replace theirs when less than this share of the lifetime is left.
LEFT, SHARE = timedelta(days=6 * 365), 1 / 3


@dataclass(frozen=True)
class Certificate:
    """What a certificate says: whom it is for, by whom, and from when until when."""

    subject: str
    issuer: str
    names: tuple[str, ...]
    begin: datetime
    end: datetime

    @property
    def renewal(self) -> datetime:
        """The time after which the certificate should be replaced."""
        is_own = self.issuer.startswith(authority.CA_NAME)
        return self.end - (LEFT if is_own else (self.end - self.begin) * SHARE)

    def is_due(self, at: datetime | None = None) -> bool:
        """Whether the certificate is due for renewal."""
        return (at or authority.now()) > self.renewal


def read(text: str) -> Certificate:
    """Parse the first certificate in a PEM text. Raises ValueError when the text has none."""
    found = x509.load_pem_x509_certificate(text.encode())
    return Certificate(
        subject=_common_name(found.subject),
        issuer=_common_name(found.issuer),
        names=tuple(str(name.value) for name in _names(found)),
        begin=found.not_valid_before_utc,
        end=found.not_valid_after_utc,
    )


def fault(
    certificate: str,
    key: str,
    ca: str,
    names: Iterable[str] = (),
    at: datetime | None = None,
    own: bool = True,
) -> str:
    """Return a text that says why a server cannot use this certificate and key, or why clients that trust
    `ca` would reject the certificate for the host `names`; "" if nothing is wrong.

    The text ends a sentence that begins with the certificate. `certificate` may be followed by those of
    intermediate CAs. One of the stack's `own` must have the names of loopback as well.
    """
    try:
        chain = x509.load_pem_x509_certificates(certificate.encode())
        trusted = x509.load_pem_x509_certificates(ca.encode())
    except ValueError:
        return "cannot be read: it and its CA's certificate must be in PEM format"
    try:
        private = serialization.load_pem_private_key(key.encode(), None)
    except (TypeError, ValueError):
        return "has a key that cannot be read: it must be PEM, without a password"
    if private.public_key() != chain[0].public_key():
        return "does not match its private key"
    at = at or authority.now()
    if chain[0].not_valid_after_utc <= at:
        return f"expired on {chain[0].not_valid_after_utc:%Y-%m-%d}"
    if chain[0].not_valid_before_utc > at:
        return f"is not valid before {chain[0].not_valid_before_utc:%Y-%m-%d}"
    if not _is_signed(chain, trusted):
        return f"was signed by `{_common_name(chain[-1].issuer)}`, which is not the CA that clients trust"
    wanted = authority.alternatives(authority.wanted_names(names) if own else names)
    missing = [str(name.value) for name in wanted if not _covers(_names(chain[0]), name)]
    return f"is not valid for {', '.join(f'`{name}`' for name in missing)}" if missing else ""


def is_key_of(certificate: str, key: str) -> bool:
    """Whether `key` is the private key of `certificate`; both are PEM."""
    try:
        public = serialization.load_pem_private_key(key.encode(), None).public_key()
        return public == x509.load_pem_x509_certificate(certificate.encode()).public_key()
    except (TypeError, ValueError):
        return False


def _is_signed(chain: list[x509.Certificate], trusted: list[x509.Certificate]) -> bool:
    """Whether the chain leads to a trusted CA: each certificate is signed by the next, and the last one is
    trusted itself or signed by a trusted CA.
    """
    if not all(_signed_by(signed, signer) for signed, signer in pairwise(chain)):
        return False
    return chain[-1] in trusted or any(_signed_by(chain[-1], ca) for ca in trusted)


def _signed_by(one: x509.Certificate, signer: x509.Certificate) -> bool:
    try:
        one.verify_directly_issued_by(signer)
    except (ValueError, TypeError, InvalidSignature):
        return False
    return True


def _covers(names: Iterable[x509.GeneralName], wanted: x509.GeneralName) -> bool:
    """Whether a certificate's names include the `wanted` name, literally or by a wildcard:
    `*.example.org`.
    """
    texts = {str(name.value).lower() for name in names if isinstance(name, type(wanted))}
    name = str(wanted.value).lower()
    return bool(texts & {name, f"*.{name.partition('.')[2]}"})


def _names(found: x509.Certificate) -> list[x509.GeneralName]:
    try:
        return list(found.extensions.get_extension_for_class(x509.SubjectAlternativeName).value)
    except x509.ExtensionNotFound:
        return []


def _common_name(name: x509.Name) -> str:
    """Return the common name (CN) of a subject or issuer, or its whole distinguished name if it has no CN."""
    common = name.get_attributes_for_oid(x509.NameOID.COMMON_NAME)
    return str(common[0].value) if common else name.rfc4514_string()
