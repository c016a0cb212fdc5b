"""A small Redis client, so that hosts need no package for one."""

from __future__ import annotations

import ssl
import time
from collections.abc import Iterator, Mapping, Sequence
from contextlib import suppress
from typing import Self

from ..network import tls
from ..stack.default_logins import REDIS_USER
from .keys import of_project

PAUSE = 0.05
TIMEOUT = 5.0
# The code of a Refused for a server with a certificate that is not for it, or by another CA.
CERTIFICATE = "CERTIFICATE"
OPEN = "without any password configured"

Reply = str | int | list["Reply"] | None


class NotReady(Exception):
    """Redis does not answer yet: it is not running, or still loads its data."""


class Refused(Exception):
    """Redis answered with an error that no retry solves; `code` is its first word, like `WRONGPASS`."""

    def __init__(self, message: str, code: str = "", answer: str = "") -> None:
        super().__init__(message)
        self.code = code
        self.answer = answer


class Session:
    """A connection to Redis, logged in as `username` or else `default`, with TLS if there is a `context`.

    Without a password there is no login. Raises NotReady or Refused.
    """

    # What becomes of texts that are not UTF-8, and the seconds that an answer may take.
    errors = "replace"
    timeout = TIMEOUT
    # If set, a command gets the key of the project with this folder of records: see `of_project`.
    records = ""

    def __init__(
        self, host: str, port: int, password: str, context: ssl.SSLContext | None = None, username: str = ""
    ) -> None:
        self.address = f"{host}:{port}"
        try:
            self._socket = tls.connect(host, port, self.timeout, context)
        except ssl.SSLCertVerificationError as error:
            reason = error.verify_message
            message = f"the certificate of Redis at {self.address} is refused: {reason}"
            raise Refused(message, CERTIFICATE) from error
        except OSError as error:
            raise NotReady(f"no answer from {self.address} ({error})") from error
        self._answers = self._socket.makefile("rb")
        try:
            if password:
                self._login(username, password)
            self._ping()
        except BaseException:
            self.close()
            raise

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    @property
    def certificate(self) -> bytes:
        """The server's certificate, as DER; b"" without TLS."""
        return (self._socket.getpeercert(True) or b"") if isinstance(self._socket, ssl.SSLSocket) else b""

    def close(self) -> None:
        """End the connection."""
        self._answers.close()
        self._socket.close()

    def _login(self, username: str, password: str) -> None:
        try:
            self.call("AUTH", *([username] if username else []), password)
        except Refused as refused:
            if OPEN not in str(refused):
                raise
            # Everybody is logged in already. With `stack_default_logins` the password is another user's.
            with suppress(Refused):
                self.call("AUTH", REDIS_USER, password)

    def _ping(self) -> None:
        try:
            pong = self.call("PING")
        except Refused as refused:
            if refused.code == "MISCONF":
                return  # Redis cannot save, and so refuses PING, but not the commands used here
            raise
        if pong != "PONG":
            raise Refused(f"{self.address} does not answer like Redis: `{str(pong)[:60]}`")

    def call(self, *words: str) -> Reply:
        """Send a command and return the answer. Raises NotReady for a lost connection, Refused for errors."""
        if self.records and words[1:]:
            words = (words[0], of_project(words[1], self.records), *words[2:])
        try:
            self._socket.sendall(command(*words, errors=self.errors))
            return self._read()
        except OSError as error:
            raise NotReady(f"no answer from {self.address} ({error})") from error

    def pairs(self, *words: str) -> dict[str, str]:
        """Send a command whose answer is a list of names and values in turn; returns {name: value}."""
        answer = self.call(*words)
        flat = [str(part) for part in answer] if isinstance(answer, list) else []
        return dict(zip(flat[::2], flat[1::2], strict=True))

    def info(self, section: str = "default") -> dict[str, str]:
        """Run Redis' command INFO, and return the fields of one `section` as {name: value}."""
        text = str(self.call("INFO", section))
        return dict(line.split(":", 1) for line in text.splitlines() if ":" in line)

    def snapshot(self) -> Iterator[bytes]:
        """Yield the server's data in the RDB format, as a replica gets it with `repl-diskless-sync`."""
        self.call("REPLCONF", "capa", "eof")
        try:
            self._socket.sendall(command("SYNC"))
            # Empty lines keep the connection open until the snapshot begins.
            head = next((line.strip() for line in self._answers if line.strip()), b"")
            if not head.startswith(b"$EOF:"):
                raise Refused(f"Redis at {self.address} sends no snapshot: {head[:60]!r}")
            end, rest = head.removeprefix(b"$EOF:"), b""
            while rest != end:
                if not (block := self._answers.read1()):
                    raise NotReady(f"{self.address} closed the connection")
                rest += block
                yield rest[: -len(end)]
                rest = rest[-len(end) :]
        except OSError as error:
            raise NotReady(f"no answer from {self.address} ({error})") from error

    def _read(self) -> Reply:
        line = self._answers.readline().decode(errors="replace").strip()
        kind, rest = line[:1], line[1:]
        if not line:
            raise NotReady(f"{self.address} closed the connection")
        if kind == "-":
            if rest.startswith(("LOADING", "BUSY ")):
                raise NotReady(f"Redis at {self.address} is loading its data")
            raise Refused(f"Redis at {self.address} answers `{rest}`", rest.split()[0], rest)
        if kind == "+":
            return rest
        if kind == ":":
            return int(rest)
        if kind == "$":
            return None if rest == "-1" else self._answers.read(int(rest) + 2)[:-2].decode(errors=self.errors)
        if kind == "*":
            return [self._read() for _ in range(int(rest))]
        raise Refused(f"{self.address} does not answer like Redis: `{line[:60]}`")


def wait(
    host: str, port: int, password: str, seconds: float, context: ssl.SSLContext | None = None
) -> Session:
    """Return a session as soon as Redis is ready. Raises NotReady after `seconds`, Refused at once."""
    deadline = time.monotonic() + seconds
    while True:
        try:
            return Session(host, port, password, context)
        except NotReady as error:
            if time.monotonic() >= deadline:
                raise NotReady(f"{error} after {seconds:g} s") from error
        time.sleep(PAUSE)


def context_of(declared: Mapping[str, Sequence[str]], port: int) -> ssl.SSLContext | None:
    """The TLS context for connecting to `port` if Redis' `declared` settings make it the TLS port,
    else None.
    """
    return tls.context() if list(declared.get("tls-port", ())) == [str(port)] else None


def command(*words: str, errors: str = "strict") -> bytes:
    """Return a command in Redis' protocol; its words may have any characters."""
    parts = [word.encode(errors=errors) for word in words]
    return b"*%d\r\n" % len(parts) + b"".join(b"$%d\r\n%s\r\n" % (len(part), part) for part in parts)
