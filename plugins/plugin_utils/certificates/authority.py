"""Signs certificates that OpenSSL, Erlang and Python accept, with a CA of the stack's own."""

from __future__ import annotations

import ipaddress
from collections.abc import Iterable
from dataclasses import dataclass
from datetime import UTC, datetime, timedelta

from cryptography import x509
from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.asymmetric import ec
from cryptography.x509.oid import ExtendedKeyUsageOID, NameOID

CA_DAYS, LEAF_DAYS = 7300, 3650
# How the name of each CA begins.
CA_NAME = "Rabbitry CA"
# Apple's systems refuse a server's certificate that lasts more than 825 days, even from a CA that the user
# trusts, unless it begins before July 2019. A browser on a Mac has to accept Flower's.
LEAF_BEGIN = datetime(2019, 6, 1, tzinfo=UTC)
# Clocks of hosts may be behind that of the controller.
EARLIER = timedelta(hours=1)
# The longest common name that a certificate can have.
LONGEST = 64
# How clients on the server's own host, and those that come through an ssh tunnel, call it.
LOOPBACK = ("localhost", "127.0.0.1", "::1")


@dataclass(frozen=True)
class Pair:
    """A certificate and its private key, both as PEM."""

    certificate: str
    key: str


def now() -> datetime:
    return datetime.now(UTC)


def new_ca(at: datetime | None = None) -> Pair:
    """Create a certificate authority with a unique name, so that clients can trust it beside its
    successor.
    """
    name = x509.NameAttribute(NameOID.COMMON_NAME, f"{CA_NAME} {x509.random_serial_number() % 16**8:08x}")
    return _self_signed(x509.Name([name]), ec.generate_private_key(ec.SECP256R1()), at)


def extended(ca: Pair) -> Pair:
    """Return the CA with a later end. Its name and key stay, so clients need not get it at once."""
    return _self_signed(x509.load_pem_x509_certificate(ca.certificate.encode()).subject, _key(ca), None)


def _key(ca: Pair) -> ec.EllipticCurvePrivateKey:
    key = serialization.load_pem_private_key(ca.key.encode(), None)
    assert isinstance(key, ec.EllipticCurvePrivateKey)
    return key


def _self_signed(name: x509.Name, key: ec.EllipticCurvePrivateKey, at: datetime | None) -> Pair:
    begin = (at or now()) - EARLIER
    identifier = x509.SubjectKeyIdentifier.from_public_key(key.public_key())
    certificate = (
        x509.CertificateBuilder()
        .subject_name(name)
        .issuer_name(name)
        .public_key(key.public_key())
        .serial_number(x509.random_serial_number())
        .not_valid_before(begin)
        .not_valid_after(begin + timedelta(days=CA_DAYS))
        .add_extension(x509.BasicConstraints(ca=True, path_length=0), critical=True)
        .add_extension(_usage(signs_certificates=True), critical=True)
        .add_extension(identifier, critical=False)
        .add_extension(
            x509.AuthorityKeyIdentifier.from_issuer_subject_key_identifier(identifier), critical=False
        )
        .sign(key, hashes.SHA256())
    )
    return _pair(certificate, key)


def issue(ca: Pair, host: str, names: Iterable[str], at: datetime | None = None) -> Pair:
    """Create a host's key and its certificate, signed by `ca`, for use as a server and as a client under
    these names and addresses.
    """
    end = (at or now()) + timedelta(days=LEAF_DAYS)
    issuer = x509.load_pem_x509_certificate(ca.certificate.encode())
    key = ec.generate_private_key(ec.SECP256R1())
    identifier = issuer.extensions.get_extension_for_class(x509.SubjectKeyIdentifier).value
    usages = [ExtendedKeyUsageOID.SERVER_AUTH, ExtendedKeyUsageOID.CLIENT_AUTH]
    certificate = (
        x509.CertificateBuilder()
        .subject_name(x509.Name([x509.NameAttribute(NameOID.COMMON_NAME, host[:LONGEST])]))
        .issuer_name(issuer.subject)
        .public_key(key.public_key())
        .serial_number(x509.random_serial_number())
        .not_valid_before(LEAF_BEGIN)
        .not_valid_after(min(end, issuer.not_valid_after_utc))
        .add_extension(x509.BasicConstraints(ca=False, path_length=None), critical=True)
        .add_extension(_usage(signs_certificates=False), critical=True)
        .add_extension(x509.ExtendedKeyUsage(usages), critical=False)
        .add_extension(x509.SubjectAlternativeName(alternatives(wanted_names(names))), critical=False)
        .add_extension(x509.SubjectKeyIdentifier.from_public_key(key.public_key()), critical=False)
        # Python 3.13 refuses certificates without it.
        .add_extension(
            x509.AuthorityKeyIdentifier.from_issuer_subject_key_identifier(identifier), critical=False
        )
        .sign(_key(ca), hashes.SHA256())
    )
    return _pair(certificate, key)


def wanted_names(names: Iterable[str]) -> list[str]:
    """Return the names to put into a certificate: the usable ones of `names` and those of loopback, each
    once.
    """
    usable = [name.split("%")[0] for name in names if name and name.isascii() and name != "*"]
    return list(dict.fromkeys([*usable, *LOOPBACK]))


def alternatives(names: Iterable[str]) -> list[x509.GeneralName]:
    """Convert host names and IP addresses to the subject alternative names of a certificate. An address must
    have the type IPAddress, because clients do not look for it among the DNS names.
    """
    found: list[x509.GeneralName] = []
    for name in names:
        try:
            found.append(x509.IPAddress(ipaddress.ip_address(name)))
        except ValueError:
            found.append(x509.DNSName(name))
    return found


def _usage(*, signs_certificates: bool) -> x509.KeyUsage:
    return x509.KeyUsage(
        digital_signature=not signs_certificates,
        key_cert_sign=signs_certificates,
        crl_sign=signs_certificates,
        content_commitment=False,
        key_encipherment=False,
        data_encipherment=False,
        key_agreement=False,
        encipher_only=False,
        decipher_only=False,
    )


def _pair(certificate: x509.Certificate, key: ec.EllipticCurvePrivateKey) -> Pair:
    text = key.private_bytes(
        serialization.Encoding.PEM, serialization.PrivateFormat.PKCS8, serialization.NoEncryption()
    )
    return Pair(certificate.public_bytes(serialization.Encoding.PEM).decode(), text.decode())
