"""Turns a user's key into a key pair of age (https://age-encryption.org/v1), and encrypts with that program.

age takes a passphrase only from a terminal, so scrypt makes the private key of the user's key. A host gets
only the public key. That stays secret too, because whoever has it can write a file that decrypts.
"""

from __future__ import annotations

import contextlib
import functools
import hashlib
import shutil
import subprocess
import tempfile
from collections.abc import Iterable
from dataclasses import dataclass, field
from pathlib import Path
from typing import IO, Protocol

from ..host import programs
from ..host.layout import HERE

ALPHABET = "qpzry9x8gf2tvdw0s3jn54khce6mua7l"
GENERATOR = (0x3B6A57B2, 0x26508E6D, 0x1EA119FA, 0x3D4233DD, 0x2A1462B3)


class CannotEncrypt(Exception):
    """A file of a backup cannot be encrypted; the message is one sentence."""


class Encryption(Protocol):
    """The interface for encrypting a backup's files to the public key `recipient`, derived with `salt`."""

    @property
    def recipient(self) -> str: ...

    @property
    def salt(self) -> str: ...

    def encrypt(self, chunks: Iterable[bytes], target: IO[bytes]) -> None:
        """Write the chunks as one file of age. Raises CannotEncrypt, and what `chunks` raises."""


@functools.lru_cache(maxsize=8)
def private_key(key: bytes, salt: str) -> bytes:
    """Derive the 32 bytes of an X25519 private key from the user's backup key, with scrypt. A BOM and
    whitespace around the user's key are ignored.
    """
    text = key.decode(errors="surrogateescape").removeprefix("\ufeff").strip()
    secret = text.encode(errors="surrogateescape")
    return hashlib.scrypt(secret, salt=salt.encode(), n=2**15, r=8, p=3, maxmem=2**26, dklen=32)


def identity(key: bytes, salt: str) -> str:
    """The private key as age writes it: `AGE-SECRET-KEY-1…`."""
    return bech32("age-secret-key-", private_key(key, salt)).upper()


def fingerprint(recipient: str) -> str:
    """A short hash that identifies a public key without showing it; "" for an empty key."""
    return hashlib.sha256(recipient.encode()).hexdigest()[:16] if recipient else ""


def bech32(prefix: str, key: bytes) -> str:
    """A key of 32 bytes in the encoding of BIP 173."""
    number = int.from_bytes(key, "big") << 4
    digits = [number >> shift & 31 for shift in range(255, -1, -5)]
    check = 1
    for digit in [
        *(ord(letter) >> 5 for letter in prefix),
        0,
        *(ord(letter) & 31 for letter in prefix),
        *digits,
        *[0] * 6,
    ]:
        top, check = check >> 25, (check & 0x1FFFFFF) << 5 ^ digit
        for bit, generator in enumerate(GENERATOR):
            check ^= generator if top >> bit & 1 else 0
    digits += [(check ^ 1) >> shift & 31 for shift in range(25, -1, -5)]
    return f"{prefix}1{''.join(ALPHABET[digit] for digit in digits)}"


@dataclass(frozen=True)
class Program:
    """Encrypts with the host's program `age`."""

    recipient: str = field(repr=False)
    salt: str

    def encrypt(self, chunks: Iterable[bytes], target: IO[bytes]) -> None:
        # launchd's PATH lacks Homebrew's programs.
        program = shutil.which("age", path=f"{programs.search_path()}:{HERE.prefix}/bin")
        if program is None:
            raise CannotEncrypt("the program `age` is not installed")
        with tempfile.TemporaryDirectory() as folder, tempfile.TemporaryFile() as errors:
            recipients = Path(folder, "recipients")
            recipients.write_text(f"{self.recipient}\n", encoding="utf-8")
            command = [program, "--encrypt", "--recipients-file", str(recipients)]
            # If age ends early, its status and its message say why.
            with (
                contextlib.suppress(BrokenPipeError),
                subprocess.Popen(command, stdin=subprocess.PIPE, stdout=target, stderr=errors) as process,
            ):
                assert process.stdin is not None
                process.stdin.writelines(chunks)
            if process.wait():
                errors.seek(0)
                reason = errors.readline().decode(errors="replace").strip()
                raise CannotEncrypt(reason or f"age exited with status {process.returncode}")
