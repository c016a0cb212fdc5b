"""What the inventory and the roles ask for; `cryptography` is loaded for stacks with TLS only."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from pathlib import Path

FILES = ("certificate", "key", "ca")


def host_certificate(
    secrets: str, host: str, names: Sequence[str], source: Mapping[str, str] | None = None, make: bool = True
) -> dict[str, str]:
    """Return the TLS files of a host whose clients call it by any of `names`: {certificate, key, ca}, all
    PEM. They are the user's own files in `source`, or else those in the folder `secrets`, which `make`
    creates or renews.

    `source` has paths of this machine by the same keys. Raises ValueError. Without `make` nothing is written,
    and a host without a certificate gets {}.
    """
    if source:
        return read_files(source)
    from . import store

    found = store.of(secrets)
    pair = found.pair(host, names) if make else found.stored(host)
    return {"certificate": pair.certificate, "key": pair.key, "ca": found.trusted(make)} if pair else {}


def read_files(source: Mapping[str, str], names: Sequence[str] = FILES) -> dict[str, str]:
    """Read the user's own TLS files, whose paths `stack_tls_source` gives, and return their texts by key.
    Raises ValueError for a file that is not named or cannot be read.
    """
    texts = {}
    for name in names:
        path = str(source.get(name) or "")
        try:
            texts[name] = Path(path).read_text(encoding="ascii")
        except (OSError, ValueError) as error:
            why = f"`{path}` cannot be read: {getattr(error, 'strerror', None) or error}"
            raise ValueError(
                f"`{name}` of `stack_tls_source`: {why if path else 'no file is named'}"
            ) from error
    return texts


def trusted_certificates(secrets: str, source: Mapping[str, str] | None = None, make: bool = True) -> str:
    """Return the CAs that clients of the stack are to trust, as one PEM text: from the user's own file in
    `source`, or else from the folder `secrets`, where `make` creates missing CAs.
    """
    if source:
        # Hosts with clients only need not have the others.
        return read_files(source, ["ca"])["ca"]
    from . import store

    return store.of(secrets).trusted(make)
