"""A Redis in this process for commands that read results and queues; it notes its largest answer."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from dataclasses import dataclass, field
from typing import Any


@dataclass
class Store:
    """`meanwhile` is what other clients do after each answer about a list."""

    texts: dict[str, bytes] = field(default_factory=dict)
    lists: dict[bytes, list[bytes]] = field(default_factory=dict)
    unacked: list[bytes] = field(default_factory=list)
    meanwhile: Callable[[], object] = lambda: None
    largest: int = 0

    def get(self, name: str) -> bytes | None:
        return self.texts.get(name)

    def scan_iter(self, match: str = "", count: int = 0, _type: str = "") -> Iterator[Any]:
        return iter(self.lists if _type == "list" else self.texts)

    def mget(self, names: list[str]) -> list[bytes]:
        return self._answer([self.texts[name] for name in names])

    def llen(self, key: bytes) -> int:
        return len(self.lists[key])

    def lindex(self, key: bytes, place: int) -> bytes | None:
        return next(iter(self.lists[key][place:]), None)

    def lrange(self, key: bytes, first: int, last: int) -> list[bytes]:
        answer = self._answer(self.lists[key][first : last + 1])
        self.meanwhile()
        return answer

    def hscan_iter(self, name: str) -> Iterator[tuple[int, bytes]]:
        return enumerate(self.unacked)

    def _answer(self, texts: list[bytes]) -> list[bytes]:
        self.largest = max(self.largest, sum(map(len, texts)))
        return texts
