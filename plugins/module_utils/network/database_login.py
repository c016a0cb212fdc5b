"""Tries from this host the address of an application's database; at PostgreSQL it also logs in."""

from __future__ import annotations

import base64
import contextlib
import hashlib
import hmac
import re
import secrets
import shlex
import socket
import ssl
import struct
import unicodedata
from dataclasses import dataclass
from pathlib import Path
from typing import TypedDict
from urllib.parse import parse_qsl, unquote, urlsplit

SECONDS = 5
POSTGRESQL = ("postgres", "postgresql", "postgis", "psql", "pgsql")
PORTS = {**dict.fromkeys(POSTGRESQL, 5432), "mysql": 3306, "mariadb": 3306, "mssql": 1433, "oracle": 1521}
# Where libpq looks without a host.
SOCKETS = ("/var/run/postgresql", "/tmp")
PROTOCOL, ASK_FOR_TLS = 196608, 80877103
CLEAR, MD5, SASL, SASL_MORE, SASL_END = 3, 5, 10, 11, 12
# PostgreSQL's codes of errors, and `why` for each; no other one is a fault of the address.
CODES = {"28P01": "login", "28000": "access", "3D000": "database", "42501": "access", "08P01": "login"}
PAGE = "docs/database.md has the commands for PostgreSQL on the same host"
LOOPBACK = ("", "localhost", "127.0.0.1", "::1")


class DatabaseFault(TypedDict):
    """Why an application's database cannot be used; `connection_fault` lists the reasons."""

    why: str
    text: str
    place: str


@dataclass(frozen=True)
class Address:
    """A parsed database URL; `places` are its servers, each as (host or socket directory, port)."""

    kind: str
    places: list[tuple[str, int]]
    user: str
    password: str
    name: str
    options: dict[str, str]

    @classmethod
    def of(cls, url: str) -> Address:
        """Parse a database's URL. Raises ValueError, whose text may have a part of the password."""
        login, _, hosts = re.split("[/?#]", url.partition("://")[2])[0].rpartition("@")
        # `urlsplit` refuses a list of hosts that has an IPv6 address.
        parts = urlsplit(url.replace(hosts, "hosts") if "," in hosts else url)
        kind, options = parts.scheme.partition("+")[0], dict(parse_qsl(parts.query))
        if "@" in parts.path + parts.fragment or (not login and ":" in hosts and "@" in parts.query):
            raise ValueError("the password ends too early")
        places = []
        for place in hosts.split(","):
            one = urlsplit(f"//{place}")
            host = unquote(place.partition(":")[0]) if "%" in place else one.hostname
            port = one.port or int(options.get("port", "").partition(",")[0] or PORTS.get(kind, 0))
            places.append((options.get("host", "").partition(",")[0] or host or "", port))
        user, _, password = (unquote(part) for part in login.partition(":"))
        user, password = options.get("user", user), options.get("password", password)
        return cls(kind, places, user, password, unquote(parts.path[1:]), options)


class RefusedError(Exception):
    """The database server refused the connection; the arguments are (kind of fault, the server's message)."""


def connection_fault(url: str) -> DatabaseFault | None:
    """Connect to the database at `url`, and return why it cannot be used, without the password. Returns None
    if it answers, or cannot be tried.

    `why` is `name`, `refused`, `silent`, `socket`, `tls`, `login`, `access`, `database` or `answer`.
    """
    address = Address.of(url)
    if address.kind not in PORTS:
        return None
    faults = [_try(address, host, port) for host, port in address.places]
    return faults[0] if all(faults) else None


def diagnosis(seen: DatabaseFault, address: Address, variable: str, host: str) -> tuple[str, str]:
    """What the database at `address` does wrong, and a hint. `variable` has the address, tried on `host`."""
    server, port = address.places[0]
    user, name = shlex.quote(address.user), shlex.quote(address.name or address.user)
    is_here = address.kind in POSTGRESQL and (server in LOOPBACK or seen["why"] == "socket")
    reach = f"nc -zv {shlex.quote(server)} {port}   # on {host}"
    start = f"sudo systemctl start postgresql   # {PAGE}" if is_here else reach
    return {
        "name": ("has no address", f"getent hosts {shlex.quote(server)}   # on {host}"),
        "refused": ("refuses connections", start),
        "socket": ("does not exist", start),
        "silent": ("does not answer", reach),
        "tls": ("has no usable TLS", f"correct `sslmode` in `{variable}`"),
        "login": ("refuses the login", f"correct the user and the password in `{variable}`"),
        "access": ("refuses this host or user", f"allow {user} from {host} in the server's pg_hba.conf"),
        "database": (
            "lacks the database",
            f"sudo -u postgres createdb --owner {user} {name}   # on the database server",
        ),
    }.get(seen["why"], ("does not answer as PostgreSQL does", f"correct the port in `{variable}`"))


def _try(address: Address, host: str, port: int) -> DatabaseFault | None:
    if not host or host.startswith("/"):
        # A login there depends on the application's account, which may not exist yet.
        paths = [Path(folder, f".s.PGSQL.{port}") for folder in ([host] if host else SOCKETS)]
        is_there = address.kind not in POSTGRESQL or any(path.exists() for path in paths)
        return None if is_there else {"why": "socket", "text": "", "place": str(paths[0])}
    try:
        _reach(address, host, port)
    except RefusedError as error:
        why, text = error.args
    except socket.gaierror as error:
        why, text = "name", error.strerror or ""
    except ssl.SSLError as error:
        why, text = "tls", str(error.reason)
    except ConnectionRefusedError:
        why, text = "refused", ""
    except OSError as error:
        why, text = "silent", error.strerror or str(error)
    except (ValueError, KeyError, struct.error):
        why, text = "answer", ""
    else:
        return None
    return {"why": why, "text": text, "place": f"[{host}]:{port}" if ":" in host else f"{host}:{port}"}


def _reach(address: Address, host: str, port: int) -> None:
    mode = address.options.get("sslmode") or address.options.get("ssl") or "prefer"
    # With certificates of the application's own, the password is for a server that only it can verify.
    is_verified = mode not in ("disable", "allow", "prefer", "require") or any(
        name in address.options for name in ("sslcert", "sslrootcert", "channel_binding")
    )
    if address.kind not in POSTGRESQL or not address.user or is_verified:
        socket.create_connection((host, port), SECONDS).close()
        return
    try:
        _log_in(address, host, port, mode)
    except RefusedError as error:
        if error.args[0] != "access" or mode in ("disable", "require"):
            raise
        # As libpq does: pg_hba.conf may allow only connections without TLS.
        try:
            _log_in(address, host, port, "disable")
        except RefusedError:
            raise error from None


def _log_in(address: Address, host: str, port: int, mode: str) -> None:
    with contextlib.ExitStack() as stack:
        server = stack.enter_context(socket.create_connection((host, port), SECONDS))
        if mode != "disable":
            server.sendall(struct.pack("!II", 8, ASK_FOR_TLS))
            if (answer := _read(server, 1)) == b"S":
                context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
                context.check_hostname, context.verify_mode = False, ssl.CERT_NONE
                server = stack.enter_context(context.wrap_socket(server, server_hostname=host))
            elif answer != b"N":
                raise ValueError(answer)
            elif mode == "require":
                raise RefusedError("tls", "the server does not offer TLS")
        given = {"user": address.user, "database": address.name or address.user}
        given |= {name: address.options[name] for name in ("options",) if name in address.options}
        body = "".join(f"{name}\0{value}\0" for name, value in given.items()).encode()
        _send(server, b"", struct.pack("!I", PROTOCOL) + body + b"\0")
        _converse(server, address)


def _converse(server: socket.socket, address: Address) -> None:
    """Answer PostgreSQL's login messages until it is ready for a query, or asks for credentials that only the
    application has. Raises RefusedError when it refuses the login.
    """
    password, first = address.password.encode(), f"n=,r={secrets.token_hex(12)}"
    while True:
        kind, length = struct.unpack("!cI", _read(server, 5))
        if length > 1 << 16:
            raise ValueError(length)
        body = _read(server, length - 4)
        if kind == b"E":
            fields = {part[:1]: part[1:] for part in body.decode(errors="replace").split("\0")}
            if fields.get("C") in CODES:
                raise RefusedError(CODES[fields["C"]], fields.get("M", ""))
            return
        if kind == b"Z":
            _send(server, b"X", b"")
            return
        method = struct.unpack("!I", body[:4])[0] if kind == b"R" else 0
        if method in (0, SASL_END):
            continue
        if not password or method not in (CLEAR, MD5, SASL, SASL_MORE):
            return
        if method == CLEAR:
            _send(server, b"p", password + b"\0")
        elif method == MD5:
            inner = hashlib.md5(password + address.user.encode(), usedforsecurity=False).hexdigest()
            outer = hashlib.md5(inner.encode() + body[4:8], usedforsecurity=False).hexdigest()
            _send(server, b"p", f"md5{outer}\0".encode())
        elif method == SASL:
            _send(
                server, b"p", b"SCRAM-SHA-256\0" + struct.pack("!I", len(first) + 3) + f"n,,{first}".encode()
            )
        else:
            _send(server, b"p", scram_proof(address.password, first, body[4:].decode()).encode())


def scram_proof(password: str, first: str, challenge: str) -> str:
    """The client's last message of SCRAM-SHA-256 (RFC 7677), after its `first` and the server's answer."""
    given = dict(part.split("=", 1) for part in challenge.split(","))
    prepared = unicodedata.normalize("NFKC", password).encode()
    salted = hashlib.pbkdf2_hmac("sha256", prepared, base64.b64decode(given["s"]), int(given["i"]))
    key, last = hmac.digest(salted, b"Client Key", "sha256"), f"c=biws,r={given['r']}"
    signature = hmac.digest(hashlib.sha256(key).digest(), f"{first},{challenge},{last}".encode(), "sha256")
    proof = bytes(byte ^ signature[place] for place, byte in enumerate(key))
    return f"{last},p={base64.b64encode(proof).decode()}"


def _send(server: socket.socket, kind: bytes, body: bytes) -> None:
    server.sendall(kind + struct.pack("!I", len(body) + 4) + body)


def _read(server: socket.socket, count: int) -> bytes:
    content = b""
    while len(content) < count:
        if not (more := server.recv(count - len(content))):
            raise ValueError("the server has closed the connection")
        content += more
    return content
