"""Finds the addresses that a project's own files give to Celery's broker and result backend."""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator
from contextlib import suppress
from typing import NamedTuple
from urllib.parse import unquote, urlsplit

from .stack_servers import PORTS, place_of

BROKER, BACKEND = "broker", "(?:result_|celery_|\\b)backend"
# A setting and its URL, which may be the default of a variable.
GIVEN = r"""(?i){}(?:_url)?["'\]]*\s*(?::\s*\w+\s*)?[=:,]\s*"""
GIVEN += r"""(?:[\w.]+\(\s*["']\w+["'](?:\)\s*or|,)\s*(?:default\s*=\s*)?)?["']?"""
URL = r"""((?:redis|(?:py)?amqp)://[^\s"'{}$%;]*(?:%\w\w[^\s"'{}$%;]*)*)(?=[\s"';]|$)"""
# Files that may have such a setting, unless they are for tests.
FILES = re.compile(r"(?!(.*/)?(tests?|docs?)[/_.])(.*/)?(\.env|[^/]*\.(py|env|service))")


class Named(NamedTuple):
    """The address of a Redis or a RabbitMQ; `part` is its database or virtual host."""

    server: str
    host: str
    port: int
    part: str
    user: str

    @classmethod
    def of(cls, url: str) -> Named:
        """Parse the first of a broker's URLs. Raises ValueError, and KeyError for another kind of broker."""
        parts = urlsplit(url.partition(";")[0].removeprefix("py"))
        is_redis, usual = "amqp" not in parts.scheme, PORTS[parts.scheme]
        part = (parts.path.strip("/") or "0") if is_redis else (unquote(parts.path[1:]) or "/")
        place = place_of(parts.hostname, parts.port or usual)
        return cls("redis" if is_redis else "rabbitmq", *place, part, unquote(parts.username or ""))

    @property
    def is_on_host(self) -> bool:
        return self.host == "127.0.0.1"

    def __str__(self) -> str:
        scheme = "redis" if self.server == "redis" else "amqp"
        return f"{scheme}://{'localhost' if self.is_on_host else self.host}:{self.port}/{self.part}"


def urls_in(texts: Iterable[str], setting: str = BROKER) -> Iterator[str]:
    """Yield each valid URL that these texts of files give to the `setting`, outside of comments."""
    for text in texts:
        if "redis://" in text or "amqp://" in text:
            for url in re.findall(GIVEN.format(setting) + URL, re.sub(r"(?m)^\s*#.*", "", text)):
                with suppress(ValueError, KeyError):
                    Named.of(url)
                    yield url
