"""The certificates of an environment: a CA and a pair for each host, among its other secrets.

What is over, or is to be made anew, is emptied: a missing file would be taken over from the hosts, as
passwords are. WANTED in `next-ca.key` asks the next run for a new CA. No host gets the key of a CA, so a
colleague's clone may lack it.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from pathlib import Path

from ...module_utils.host import files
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
        no longer fit the names or the CA. Raises ValueError if that needs a key that this clone lacks.
        """
        with locked(self.folder):
            ca = self._ca()
            kept = self._read(f"{HOSTS}/{host}")
            is_valid = kept and not reading.fault(kept.certificate, kept.key, ca.certificate, names)
            if kept and is_valid and not (ca.key and reading.read(kept.certificate).is_due()):
                return kept
            if not ca.key:
                raise ValueError(
                    f"host {host} needs a new certificate, and {self.lacking_key(CA)}; if it is lost, "
                    "undo the change and run `./inv certificates --new-ca`"
                )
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
        return "".join(map(self.certificate, (CA, NEXT, FORMER)))

    def certificate(self, name: str) -> str:
        """The certificate of the CA `name`; "" if there is no such CA."""
        return (files.read(self.folder / f"{name}.crt") or b"").decode()

    def lacking_key(self, name: str) -> str:
        """Say that this clone cannot sign with the CA `name`; "" if it can, or if there is no such CA."""
        if self._whole(name).key or not self.certificate(name):
            return ""
        path = self.folder / f"{name}.key"
        return f"this clone lacks the CA's key `{path}`, which the clone that made it and its backups have"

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
        """Return the CA `name`; its key is "" if this clone has none, or that of an earlier CA."""
        found = self._read(name)
        is_whole = found and reading.is_key_of(found.certificate, found.key)
        return found if found and is_whole else Pair(self.certificate(name), "")

    def _ca(self) -> Pair:
        """Return the CA that signs; create it if there is none, and extend it if it is due. Clients trust it,
        so it is not replaced because its key is missing.
        """
        found = self._whole(CA)
        if not found.certificate or (found.key and reading.read(found.certificate).is_due()):
            found = authority.extended(found) if found.key else authority.new_ca()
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


def of(secrets: str) -> Store:
    """Return the store of certificates in an environment's folder of secrets."""
    return Store(Path(secrets) / CERTIFICATES)
