"""The certificates of an environment: a CA and a pair for each host, among its other secrets.

What is over, or is to be made anew, is emptied: a missing file would be taken over from the hosts, as
passwords are. WANTED in `next-ca.key` asks the next run for a new CA.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from pathlib import Path

from ...module_utils import files
from ..locked_folder import locked
from ..passwords import CERTIFICATES
from . import authority, reading
from .authority import Pair

# The CA that signs; the one that will, once every client trusts it; the one that did.
CA, NEXT, FORMER = "ca", "next-ca", "former-ca"
HOSTS = "hosts"
WANTED = b"wanted"
EMPTY = Pair("", "")


@dataclass(frozen=True)
class Store:
    """The folder `certificates` in an environment's secrets; several processes may use it at once."""

    folder: Path

    def pair(self, host: str, names: Sequence[str]) -> Pair:
        """Return the host's certificate and key. New ones are issued when they are missing, expire soon, or
        no longer fit the names or the CA.
        """
        with locked(self.folder):
            ca = self._ca()
            kept = self._read(f"{HOSTS}/{host}")
            if kept and _is_still_valid(kept, ca, names):
                return kept
            pair = authority.issue(ca, host, names)
            self._write(f"{HOSTS}/{host}", pair)
            return pair

    def stored(self, host: str) -> Pair | None:
        """Return the host's stored certificate and key without renewing them; None if there are none."""
        return self._read(f"{HOSTS}/{host}")

    def trusted(self, make: bool = True) -> str:
        """The certificates of all CAs that clients are to trust, as one PEM text; `make` adds missing CAs."""
        if make:
            with locked(self.folder):
                self._ca()
                if files.read(self.folder / f"{NEXT}.key") == WANTED:
                    self._write(NEXT, authority.new_ca())
        return "".join(pair.certificate for name in (CA, NEXT, FORMER) if (pair := self._read(name)))

    def certificate(self, name: str) -> str:
        """The certificate of the CA `name`; "" if there is no such CA."""
        return (files.read(self.folder / f"{name}.crt") or b"").decode()

    def renew(self) -> None:
        """Let the next run issue a new certificate for each host."""
        for path in (self.folder / HOSTS).glob("*.crt"):
            path.write_text("")

    def ask_for_next(self) -> None:
        """The first step to a new CA: the next run makes one, and clients trust it too."""
        self._write(NEXT, Pair("", WANTED.decode()))

    def sign_with_next(self) -> None:
        """The second step: the new CA signs, and the former one stays trusted. It may be repeated."""
        if not self.certificate(FORMER):
            self._write(FORMER, self._whole(CA))
        self._write(CA, self._whole(NEXT))
        self._write(NEXT, EMPTY)

    def drop_former(self) -> None:
        """The third step: clients trust only the new CA."""
        self._write(FORMER, EMPTY)

    def _whole(self, name: str) -> Pair:
        return Pair(self.certificate(name), (self.folder / f"{name}.key").read_text(encoding="ascii"))

    def _ca(self) -> Pair:
        """Return the CA that signs, and create it if there is none. Raises ValueError when only its key is
        missing: clients trust that CA, so it is not replaced silently.
        """
        found = self._read(CA)
        if found is None:
            if (self.folder / f"{CA}.crt").exists():
                raise ValueError(f"the CA in `{self.folder}` has no key: copy {CA}.key back from a backup")
            found = authority.new_ca()
            self._write(CA, found)
        return found

    def _read(self, name: str) -> Pair | None:
        certificate, key = (files.read(self.folder / f"{name}.{ending}") for ending in ("crt", "key"))
        return Pair(certificate.decode(), key.decode()) if certificate and key else None

    def _write(self, name: str, pair: Pair) -> None:
        # The certificate says that the pair exists, so it is written last and emptied first.
        texts = [("key", pair.key), ("crt", pair.certificate)]
        for ending, text in texts if pair.certificate else reversed(texts):
            path = self.folder / f"{name}.{ending}"
            path.parent.mkdir(mode=0o700, parents=True, exist_ok=True)
            files.write(path, text.encode(), 0o600)


def _is_still_valid(pair: Pair, ca: Pair, names: Sequence[str]) -> bool:
    """Whether a host's certificate is valid for these names under `ca`, and not yet due for renewal."""
    fault = reading.fault(pair.certificate, pair.key, ca.certificate, names)
    return not fault and not reading.read(pair.certificate).is_due()


def of(secrets: str) -> Store:
    """Return the store of certificates in an environment's folder of secrets."""
    return Store(Path(secrets) / CERTIFICATES)
