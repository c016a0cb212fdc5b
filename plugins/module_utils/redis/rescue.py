"""Writes the data of a running Redis to disk again, after its files were deleted."""

from __future__ import annotations

from contextlib import suppress
from pathlib import Path

from ..host import files
from ..waiting import wait_while
from .client import NotReady, Refused, Session
from .persistence import SECONDS, Server

BUSY = ("aof_rewrite_scheduled", "aof_rewrite_in_progress", "rdb_bgsave_in_progress")


def write_again(server: Server, password: str, *, check: bool) -> bool:
    """Have a Redis write its files itself; False if it cannot, as when its directory was deleted.

    A Redis that needs longer than SECONDS goes on alone. With `check` it is only asked whether it still has
    that directory.
    """
    with suppress(NotReady, Refused), server.session(password) as session:
        live = session.pairs("CONFIG", "GET", "dir") | session.pairs("CONFIG", "GET", "appendonly")
        has_directory = live.get("dir") == str(Path(server.data).resolve())
        if check or not has_directory:
            return has_directory
        has_log = live["appendonly"] == "yes"
        # Redis refuses to begin a second save.
        if _stays_busy(session):
            return True
        session.call("BGREWRITEAOF" if has_log else "BGSAVE")
        result = "aof_last_bgrewrite_status" if has_log else "rdb_last_bgsave_status"
        return _stays_busy(session) or session.info("persistence").get(result) == "ok"
    return False


def _stays_busy(session: Session) -> bool:
    """Wait up to SECONDS for Redis to finish saving; returns whether it still saves."""
    return bool(wait_while(lambda: "1" in map(session.info("persistence").get, BUSY), SECONDS))


def from_memory(server: Server, password: str, *, check: bool) -> bool:
    """Copy the memory of a Redis into the file that it reads at its next start; False if it does not listen.

    Redis cannot do that itself if its directory is gone. It takes no more writes, so it must be restarted.
    With `check` it is only asked. Raises NotReady or Refused if it listens, and does not give its data.
    """
    try:
        with server.session(password) as session:
            live = session.pairs("CONFIG", "GET", "append*") | session.pairs("CONFIG", "GET", "dbfilename")
            if check:
                return True
            # A snapshot is a valid append-only file, and Redis 7 moves such a file into its own folder.
            name = live.get("appendfilename", "appendonly.aof") if live["appendonly"] == "yes" else ""
            target = Path(server.data, name or live["dbfilename"])
            session.call("CONFIG", "SET", "repl-diskless-sync", "yes")
            session.call("CONFIG", "SET", "repl-diskless-sync-delay", "0")
            with suppress(Refused):  # before Redis 6.2
                session.call("CLIENT", "PAUSE", f"{SECONDS * 1000:.0f}", "WRITE")
            files.make_directories(target.parent)
            files.write(target, session.snapshot(), 0o640)
    except NotReady as error:
        if isinstance(error.__cause__, ConnectionRefusedError):
            return False
        raise
    return True
