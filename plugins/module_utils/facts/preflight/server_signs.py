"""The type of the tables by which a RabbitMQ or a Redis is recognised on a host."""

from __future__ import annotations

from typing import TypedDict


class _OfLinux(TypedDict, total=False):
    account: str
    programs: tuple[str, ...]
    units: tuple[str, ...]


class ServerSigns(_OfLinux):
    """How to recognise a RabbitMQ, Redis or Valkey on a host, which would be the stack's `server`.

    `data` are paths that Rabbitry would use too. `files` are not in the package, so somebody has written
    them. `shipped` are files of the package, which count when they were changed. `start` is the program that
    shows that the server is installed.
    """

    server: str
    title: str
    package: str
    service: str
    start: str
    data: tuple[str, ...]
    files: tuple[str, ...]
    shipped: tuple[str, ...]
