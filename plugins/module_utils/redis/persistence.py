"""Finds out where Redis saves its data and whether the last save failed, and makes it save again."""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from ..host import files
from ..messages.errors import HintedError
from ..waiting import wait_while
from . import settings
from .client import NotReady, Refused, Session, context_of

SECONDS = 60.0  # for one save
POLL = 0.05


@dataclass(frozen=True)
class Server:
    """The address, configuration file and data directory of a Redis server, as its ledger entry has them."""

    host: str
    port: int
    config: str
    data: str

    @property
    def address(self) -> str:
        """Host and port, as in `127.0.0.1:6379`."""
        return f"{self.host}:{self.port}"

    def session(self, password: str) -> Session:
        """Connect to this Redis, with TLS if its configuration file says so; raises NotReady or Refused."""
        text = files.text_or_empty(Path(self.config))
        return Session(self.host, self.port, password, context_of(settings.parse(text), self.port))


class CannotSave(HintedError):
    """Redis tried to save its data and failed."""


def servers(entries: Iterable[Mapping[str, Any]]) -> list[Server]:
    """The Redis servers among the services of a ledger."""
    redis_servers = []
    for entry in entries:
        definition = entry.get("definition") or {}
        command = definition.get("command") or []
        address = (definition.get("ready") or {}).get("tcp", "")
        if entry["kind"] == "service" and entry["name"] == "redis-server" and len(command) > 1 and address:
            host, _, port = address.rpartition(":")
            redis_servers.append(
                Server(
                    host.strip("[]"), int(port), config_path(command), definition.get("working_dir") or "/"
                )
            )
    return redis_servers


def config_path(command: Sequence[str]) -> str:
    """The path of the configuration file that Rabbitry wrote, taken from Redis' command line: the first
    argument, or with replication the one after --include.
    """
    position = command.index("--include") + 1 if "--include" in command[:-1] else 1
    return str(command[position])


def writes_to(server: Server, password: str) -> dict[str, str]:
    """Ask the running Redis where it saves its data: {"dir", "dbfilename"}; {} when it does not answer or
    refuses the login.
    """
    try:
        with server.session(password) as session:
            return session.pairs("CONFIG", "GET", "dir") | session.pairs("CONFIG", "GET", "dbfilename")
    except (NotReady, Refused):
        return {}


def refuses_writes(server: Server, password: str) -> bool:
    """Whether Redis refuses writes because its last save failed; False when it does not answer."""
    try:
        with server.session(password) as session:
            return _failed(session)
    except (NotReady, Refused):
        return False


def save_again(server: Server, password: str, seconds: float = SECONDS) -> None:
    """Make a Redis that `refuses_writes` save again, unless it no longer answers. Raises CannotSave."""
    with suppress(NotReady, Refused), server.session(password) as session:
        # `SCHEDULE`: while the append-only file is rewritten a plain BGSAVE is refused.
        session.call("BGSAVE", "SCHEDULE")
        if wait_while(lambda: _failed(session), seconds, POLL):
            message = f"Redis at {server.address} still cannot save to `{server.data}`"
            raise CannotSave(message, "./inv logs redis-server")


def _failed(session: Session) -> bool:
    return session.info("persistence").get("rdb_last_bgsave_status") == "err"
