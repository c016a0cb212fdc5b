"""Packs, compares and unpacks directories of hosts, to and from files of this machine."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Literal

from ansible_collections.rabbitry.stack.plugins.module_utils.backup import folder

from rabbitry.connections import connect
from rabbitry.connections.connection import Connection, Streams
from rabbitry.controller import programs
from rabbitry.errors import StackError
from rabbitry.stack.model import App, Host

Action = Literal["pack", "digests", "unpack"]


@dataclass(frozen=True)
class Folder:
    """A directory on a host. If it belongs to `app` and the stack runs in containers, it is inside that
    application's containers.
    """

    connection: Connection
    path: str
    app: App | None = None

    @property
    def host(self) -> Host:
        return self.connection.host

    def __str__(self) -> str:
        return f"`{self.path}` on {self.host.name}"


def run(action: Action, files: Sequence[tuple[Folder, Path]]) -> list[str]:
    """Pack, checksum or unpack directories on their hosts, each to or from its paired file on this machine;
    returns the remarks of folder.py, which does the work.

    StackError when that fails for one of them.
    """
    connections = list({one.host.name: one.connection for one, _ in files}.values())
    connect.enter(connections)

    def on_host(connection: Connection) -> list[str]:
        own = [(one, file) for one, file in files if one.host == connection.host]
        return [remark for one, file in own for remark in _run(action, one, file)]

    return [remark for remarks in connect.at_once(connections, on_host) for remark in remarks]


def _run(action: Action, where: Folder, file: Path) -> list[str]:
    streams = Streams(source=file) if action == "unpack" else Streams(target=file)
    answer = where.connection.on_files(folder, [action, where.path], streams, where.app)
    lines = answer.errors.splitlines()
    if answer.code:
        done = "restored" if action == "unpack" else "read"
        reason = lines[-1] if lines else programs.describe_exit(answer.code)
        raise StackError(f"{where} cannot be {done}: {reason}", "./inv doctor")
    suffix = f" ({where.host.name})" if len(where.connection.stack.hosts) > 1 else ""
    return [line + suffix for line in folder.file_remarks(lines)]
