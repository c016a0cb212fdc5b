"""Keeps the records of `call` and `schedule` in files, for a project on found servers without a Redis.

The workers and the commands run on one machine then. Both sides use the calls of redis-py that they would
use for Redis. Each key is a file with JSON, whose time of modification is when it expires.
"""

from __future__ import annotations

import fcntl
import json
import os
import time
from collections.abc import Iterator, Sequence
from contextlib import contextmanager, suppress
from pathlib import Path
from typing import Any
from urllib.parse import quote

PAUSE = 0.01
# Seconds for which a key stays that was given no time.
KEPT = 24 * 3600


class Records:
    """The keys in one folder. A pipeline is the same object, whose calls take effect at once."""

    def __init__(self, folder: str | Path) -> None:
        self._folder = Path(folder)

    def _path(self, key: str) -> Path:
        return self._folder / f"{quote(key, safe='')[:200]}.json"

    @contextmanager
    def _locked(self) -> Iterator[None]:
        with (self._folder / "lock").open("a") as lock:
            fcntl.flock(lock, fcntl.LOCK_EX)
            try:
                yield
            finally:
                # A child that was forked meanwhile has the descriptor too.
                fcntl.flock(lock, fcntl.LOCK_UN)

    def _read(self, key: str) -> Any:
        with suppress(FileNotFoundError, ValueError):
            if self._path(key).stat().st_mtime > time.time():
                return json.loads(self._path(key).read_bytes())
        return None

    def _write(self, key: str, value: object, seconds: float) -> None:
        self._path(key).write_text(json.dumps(value), encoding="utf-8")
        os.utime(self._path(key), (time.time() + seconds,) * 2)

    def get(self, key: str) -> Any:
        with self._locked():
            return self._read(key)

    def set(self, key: str, value: str, ex: float | None = None) -> None:
        """Store a text, and delete the keys that have expired."""
        with self._locked():
            for path in self._folder.glob("*.json"):
                if path.stat().st_mtime <= time.time():
                    path.unlink()
            self._write(key, value, ex or KEPT)

    def exists(self, key: str) -> bool:
        return self.get(key) is not None

    def delete(self, key: str) -> bool:
        with self._locked():
            was_there = self._read(key) is not None
            self._path(key).unlink(missing_ok=True)
        return was_there

    def expire(self, key: str, seconds: float) -> Records:
        with self._locked(), suppress(FileNotFoundError):
            os.utime(self._path(key), (time.time() + seconds,) * 2)
        return self

    def hset(self, key: str, field: str, value: str) -> Records:
        with self._locked():
            self._write(key, {**(self._read(key) or {}), field: value}, KEPT)
        return self

    def hmget(self, key: str, fields: Sequence[str]) -> list[str | None]:
        return list(map((self.get(key) or {}).get, fields))

    def rpush(self, key: str, value: str) -> Records:
        """Store the answer to a request, of which there is only one."""
        self.set(key, value)
        return self

    def blpop(self, keys: Sequence[str], timeout: float) -> tuple[str, str] | None:
        (key,), deadline = keys, time.monotonic() + timeout
        while (value := self.get(key)) is None and time.monotonic() < deadline:
            time.sleep(PAUSE)
        return (key, value) if value is not None and self.delete(key) else None

    def scan_iter(self, **_: object) -> Iterator[str]:
        """Only results are searched for, and these are not kept here."""
        return iter(())

    def pipeline(self) -> Records:
        return self

    def execute(self) -> None:
        return None
