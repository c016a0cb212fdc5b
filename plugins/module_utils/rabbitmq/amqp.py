"""A small AMQP client that declares objects and moves messages, so that hosts need no package for one."""

from __future__ import annotations

import ssl
import struct
from collections.abc import Mapping
from typing import Any

from ..network import tls

TIMEOUT = 5.0
Method = tuple[int, int]
START, TUNE, OPEN_OK, CLOSE = (10, 10), (10, 30), (10, 41), (10, 50)
CHANNEL_CLOSE, BLOCKED = (20, 40), (10, 60)
BEGIN, ROLLBACK, ROLLED_BACK = (90, 10), (90, 30), (90, 31)
CONFIRM, PUBLISH, GET, ACK = (85, 10), (60, 40), (60, 70), (60, 80)
# The most messages that `move` takes at a time, and the bytes after which it takes no further one.
BATCH, BATCH_BYTES = 200, 2**23
# The types of frames.
METHOD, HEADER, BODY = 1, 2, 3
# Codes of errors: of the login, of rights, of a missing object, and of one with other properties.
REFUSED, NOT_FOUND, DIFFERENT = 403, 404, 406
LAST = b"\xce"
# RabbitMQ does not read from a blocked connection: only its own heartbeats show it that the client has left.
HEARTBEAT = 60


class AmqpError(Exception):
    """The broker refuses something; `code` is AMQP's, and -1 for an answer that is not AMQP."""

    def __init__(self, code: int, text: str) -> None:
        super().__init__(text)
        self.code = code


class Connection:
    """An AMQP connection with one channel. Raises AmqpError for a refused login or vhost, and OSError."""

    def __init__(
        self,
        host: str,
        port: int,
        username: str,
        password: str,
        vhost: str,
        timeout: float = TIMEOUT,
        context: ssl.SSLContext | None = None,
    ) -> None:
        self._socket = tls.connect(host, port, timeout, context)
        self._has_channel = False
        # How many messages the channel has published; None until it asks for confirms.
        self._published: int | None = None
        try:
            self._socket.settimeout(timeout)
            self._log_in(username, password, vhost)
        except struct.error as error:
            self._socket.close()
            raise AmqpError(-1, f"the answer is not AMQP: {error}") from error
        except BaseException:
            self._socket.close()
            raise

    def __enter__(self) -> Connection:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    @property
    def port(self) -> int:
        """The port of this end, which is part of the connection's name at the broker."""
        return int(self._socket.getsockname()[1])

    def close(self) -> None:
        """Close the connection; errors, as from a broker that is already gone, are ignored."""
        try:
            self._write(0, CLOSE, struct.pack(">H", 200) + b"\0" + struct.pack(">HH", 0, 0))
            self._read()
        except (OSError, struct.error, AmqpError):
            pass
        finally:
            self._socket.close()

    def count(self, queue: str) -> tuple[int, int] | None:
        """The numbers of (messages, consumers) of a queue; None if the queue does not exist."""
        answer = self._declare_passively((50, 10), _short(queue))
        if answer is None:
            return None
        messages, consumers = struct.unpack(">II", answer[1 + answer[0] :])
        return messages, consumers

    def has_exchange(self, name: str) -> bool:
        """Whether there is an exchange of this name."""
        return self._declare_passively((40, 10), _short(name) + _short("topic")) is not None

    def _declare_passively(self, method: Method, names: bytes) -> bytes | None:
        """Ask the broker whether a queue or exchange exists, by the AMQP declare `method` in passive mode;
        `names` has its encoded name. Returns the broker's raw answer, or None when there is no such object.
        """
        try:
            return self.call(method, b"\0\0" + names + b"\x01" + _table({}))
        except AmqpError as error:
            if error.code == NOT_FOUND:
                return None
            raise

    def declare_exchange(self, entry: Mapping[str, Any]) -> None:
        """Declare an exchange, described as in RabbitMQ's definitions."""
        flags = _bits(False, entry["durable"], entry["auto_delete"], entry.get("internal", False))
        kind = _short(entry["type"])
        self.call((40, 10), b"\0\0" + _short(entry["name"]) + kind + flags + _table(entry["arguments"]))

    def declare_queue(self, entry: Mapping[str, Any], exclusive: bool = False) -> None:
        """Declare a queue, described as in definitions; an `exclusive` one ends with this connection."""
        flags = _bits(False, entry["durable"], exclusive, entry["auto_delete"])
        self.call((50, 10), b"\0\0" + _short(entry["name"]) + flags + _table(entry.get("arguments") or {}))

    def bind(self, entry: Mapping[str, Any]) -> None:
        """Bind a queue or an exchange to an exchange, described as in RabbitMQ's definitions."""
        method = (40, 30) if entry["destination_type"] == "exchange" else (50, 20)
        names = (entry["destination"], entry["source"], entry["routing_key"])
        self.call(method, b"\0\0" + b"".join(map(_short, names)) + b"\0" + _table(entry["arguments"]))

    def unbind(self, entry: Mapping[str, Any]) -> None:
        """Delete a binding of a queue; one that is not there is no error."""
        names = (entry["destination"], entry["source"], entry["routing_key"])
        self.call((50, 50), b"\0\0" + b"".join(map(_short, names)) + _table(entry["arguments"]))

    def try_publishing(self) -> None:
        """Publish four zero bytes in a transaction, and roll it back.

        The broker checks its alarms and the account's permission, and counts no unroutable message.
        """
        self.call(BEGIN, b"")
        # No client can declare a queue whose name begins so.
        self._write(1, PUBLISH, b"\0\0" + _short("") + _short("amq.rabbitry.nobody") + b"\0")
        self._write(1, (60, 0), struct.pack(">QH", 4, 0), HEADER)
        self._write(1, (0, 0), b"", BODY)
        self._write(1, ROLLBACK, b"")
        try:
            answer, rest = self._read()
        finally:
            # A broker that blocks does not answer the closing either.
            self._socket.settimeout(0.2)
        if answer == BLOCKED:
            raise AmqpError(0, f"it blocks all publishers ({rest[1:].decode(errors='replace')})")
        if answer != ROLLED_BACK:
            raise _error(rest) if answer == CHANNEL_CLOSE else AmqpError(0, "it rejects the message")

    def move(self, source: str, target: str) -> int:
        """Move some messages unchanged from one queue to another; returns how many, 0 if none was ready.

        A message leaves `source` only after the broker has confirmed it in `target`. After an error it may be
        in both, and the connection must be closed.
        """
        if self._published is None:
            self.call(CONFIRM, b"\0")
        first = last = self._published or 0
        messages, tag = self._take(source)
        for header, *body in messages:
            # The flag `mandatory` makes the broker return a message for a queue that is missing.
            self._write(1, PUBLISH, b"\0\0" + _short("") + _short(target) + _bits(True))
            self._write_frame(HEADER, 1, header)
            for part in body:
                self._write_frame(BODY, 1, part)
            last += 1
        self._published = last
        unconfirmed = set(range(first + 1, last + 1))
        while unconfirmed:
            answer, rest = self._read()
            if answer != ACK:
                why = "it blocks all publishers" if answer == BLOCKED else f"`{target}` refuses a message"
                raise _error(rest) if answer == CHANNEL_CLOSE else AmqpError(0, why)
            number, multiple = struct.unpack(">QB", rest)
            unconfirmed -= set(range(first, number + 1)) if multiple else {number}
        if messages:
            self._write(1, ACK, tag + _bits(True))
        return len(messages)

    def _take(self, queue: str) -> tuple[list[list[bytes]], bytes]:
        """Get a batch of messages without acknowledging them: (the frames of each, the last delivery tag)."""
        messages: list[list[bytes]] = []
        tag, size = b"", 0
        while len(messages) < BATCH and size < BATCH_BYTES:
            delivery = self.call(GET, b"\0\0" + _short(queue) + _bits(False))
            # The answer for an empty queue has only an empty text.
            if delivery == _short(""):
                break
            tag, frames = delivery[:8], [self._payload()]
            (left,) = struct.unpack(">Q", frames[0][4:12])
            size += left
            while left:
                frames.append(self._payload())
                left -= len(frames[-1])
            messages.append(frames)
        return messages, tag

    def call(self, method: Method, arguments: bytes) -> bytes:
        """Send an AMQP `method`, (class id, method id), with its encoded `arguments` on the channel, and
        return the encoded arguments of the answer. Raises AmqpError.
        """
        if not self._has_channel:
            self._write(1, (20, 10), b"\0")
            self._read()
            self._has_channel = True
        self._write(1, method, arguments)
        answer, rest = self._read()
        if answer == CHANNEL_CLOSE:
            # An error ends the channel; the next call opens another one.
            self._has_channel, self._published = False, None
            self._write(1, (20, 41), b"")
            raise _error(rest)
        return rest

    def _log_in(self, username: str, password: str, vhost: str) -> None:
        self._socket.sendall(b"AMQP\x00\x00\x09\x01")
        name, rest = self._read()
        if name == START:
            # With these the broker gives its reasons for refusing a login, and for blocking a sender.
            capabilities = {"authentication_failure_close": True, "connection.blocked": True}
            properties = _table({"capabilities": capabilities})
            plain = f"\0{username}\0{password}".encode()
            self._write(0, (10, 11), properties + _short("PLAIN") + _long(plain) + _short("en_US"))
            name, rest = self._read()
        if name == TUNE:
            self._write(0, (10, 31), rest[:6] + struct.pack(">H", HEARTBEAT))
            self._write(0, (10, 40), _short(vhost) + b"\0\0")
            name, rest = self._read()
        if name != OPEN_OK:
            raise AmqpError(-1, f"the answer was method {name[0]}.{name[1]}")

    def _write(self, channel: int, method: Method, arguments: bytes, frame: int = METHOD) -> None:
        self._write_frame(frame, channel, struct.pack(">HH", *method) + arguments)

    def _write_frame(self, frame: int, channel: int, payload: bytes) -> None:
        self._socket.sendall(struct.pack(">BHI", frame, channel, len(payload)) + payload + LAST)

    def _read(self) -> tuple[Method, bytes]:
        payload = self._payload()
        one, two = struct.unpack(">HH", payload[:4])
        if (one, two) == CLOSE:
            self._write(0, (10, 51), b"")
            raise _error(payload[4:])
        return (one, two), payload[4:]

    def _payload(self) -> bytes:
        """The content of the next frame that is not a heartbeat."""
        while True:
            _, _, size = struct.unpack(">BHI", self._exactly(7))
            if payload := self._exactly(size + 1)[:-1]:
                return payload

    def _exactly(self, count: int) -> bytes:
        data = b""
        while len(data) < count:
            part = self._socket.recv(count - len(data))
            if not part:
                raise ConnectionError("the connection was closed without an answer")
            data += part
        return data


def _error(arguments: bytes) -> AmqpError:
    code, length = struct.unpack(">HB", arguments[:3])
    return AmqpError(code, arguments[3 : 3 + length].decode(errors="replace"))


def _bits(*flags: bool) -> bytes:
    return bytes([sum(bool(flag) << place for place, flag in enumerate(flags))])


def _short(text: str) -> bytes:
    data = text.encode()
    return struct.pack(">B", len(data)) + data


def _long(data: bytes) -> bytes:
    return struct.pack(">I", len(data)) + data


def _table(values: Mapping[str, Any]) -> bytes:
    return _long(b"".join(_short(name) + _value(value) for name, value in values.items()))


def _value(value: Any) -> bytes:
    if isinstance(value, bool):
        return b"t" + bytes([value])
    if isinstance(value, int):
        return b"l" + struct.pack(">q", value)
    if isinstance(value, float):
        return b"d" + struct.pack(">d", value)
    if isinstance(value, Mapping):
        return b"F" + _table(value)
    if isinstance(value, (list, tuple)):
        return b"A" + _long(b"".join(map(_value, value)))
    return b"S" + _long(str(value).encode())
