"""Finds the master of replicated Redis servers, by the sentinels or the servers themselves."""

from __future__ import annotations

import re
import shlex
from collections.abc import Callable, Iterator, Sequence
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path
from typing import TypeVar

from ..host.trees import move_command
from ..messages.errors import HintedError
from ..network import tls
from .client import NotReady, Refused, Session

Answer = TypeVar("Answer")
# The lines of Redis and of Sentinel that have the master's port.
MASTER = re.compile(r"^((?:replicaof|slaveof|sentinel monitor \S+) \S+) (\d+)", re.M)


class CannotReplicate(HintedError):
    """Data would be lost, or no replica can become master; `hint` is a command that can be pasted."""


@dataclass(frozen=True, kw_only=True)
class Group:
    """Replicated Redis servers, each with a Sentinel on its host; `passwords` are tried in this order.

    With `tls` all of them speak it.
    """

    name: str
    nodes: Sequence[str]
    port: int
    sentinel_port: int
    passwords: Sequence[str]
    tls: bool = False

    def master(self) -> str:
        """The address of the Redis master, as the sentinels name it, or else the servers themselves; the
        first node when none answers.
        """
        with ThreadPoolExecutor(max(1, len(self.nodes))) as pool:
            by_sentinels = [answer for answer in pool.map(self._of_sentinel, self.nodes) if answer]
            if by_sentinels:
                return max(by_sentinels)[1]
            by_servers = [answer for answer in pool.map(self._of_server, self.nodes) if answer]
        return max(by_servers, key=lambda pair: pair[0])[1] if by_servers else self.nodes[0]

    def _watched(self, node: str) -> dict[str, str]:
        """What the Sentinel on a node knows of the master; {} when it does not say."""
        question = ("SENTINEL", "MASTER", self.name)
        return self.ask(node, self.sentinel_port, lambda session: session.pairs(*question)) or {}

    def _of_sentinel(self, node: str) -> tuple[int, str] | None:
        """Ask the Sentinel on a node for (configuration epoch, master's address); None without an answer."""
        facts = self._watched(node)
        return (int(facts["config-epoch"]), facts["ip"]) if facts else None

    def master_port(self, node: str) -> int:
        """The master's port according to the Sentinel on a node; 0 when that gives no answer."""
        return int(self._watched(node).get("port", 0))

    def not_following(self, master: str) -> list[str]:
        """The nodes whose Sentinel or Redis names another server than `master` as the master; nodes that do
        not answer are left out.
        """

        def is_late(node: str) -> bool:
            answers = (self._of_sentinel(node), self._of_server(node))
            return any(answer and answer[1] != master for answer in answers)

        return [node for node in self.nodes if is_late(node)]

    def _of_server(self, node: str) -> tuple[int, str] | None:
        """Ask the Redis on a node which server is master: (weight of the answer, master's address), or None.
        Working replication weighs more than the number of keys.
        """

        def ask(session: Session) -> tuple[int, str]:
            replication = session.info("replication")
            if replication["role"] != "master":
                return int(replication["master_link_status"] == "up") * 10**9, replication["master_host"]
            return int(replication["connected_slaves"]) * 10**9 + count_keys(session), node

        return self.ask(node, self.port, ask)

    def ask(self, node: str, port: int, question: Callable[[Session], Answer]) -> Answer | None:
        """Call `question` with a session to the Redis or Sentinel at node:port, and return its result; None
        when the server does not answer or refuses.
        """
        with self.session(node, port) as session:
            try:
                return question(session) if session else None
            except (NotReady, Refused):
                return None

    @contextmanager
    def session(self, node: str, port: int) -> Iterator[Session | None]:
        """A session with a Redis or Sentinel; None when it does not answer or refuses all passwords."""
        context = tls.context() if self.tls else None
        for password in self.passwords:
            try:
                session = Session(node, port, password, context)
            except Refused:
                continue
            except NotReady:
                break
            with session:
                yield session
            return
        yield None


def count_keys(session: Session) -> int:
    """The number of keys in all databases of a server."""
    keyspace = session.info("keyspace")
    return sum(
        int(text.split(",")[0].removeprefix("keys=")) for name, text in keyspace.items() if name[:2] == "db"
    )


def port_in(text: str) -> int:
    """The master's port in a configuration that Redis or Sentinel has rewritten; 0 when the text names no
    master, as on the master itself.
    """
    found = MASTER.search(text)
    return int(found[2]) if found else 0


def with_master_port(text: str, port: int) -> str:
    """Return the configuration `text` of a Redis or Sentinel with the master's port set to `port`.

    When it had another one, all servers of the group change theirs, and Sentinel has to find them again.
    """
    moved = MASTER.sub(rf"\g<1> {port}", text)
    if moved == text:
        return text
    return "".join(line for line in moved.splitlines(keepends=True) if not line.startswith("sentinel known-"))


def holds_data(path: Path) -> bool:
    """Whether a data file of a stopped Redis has any data."""
    # Since Redis 7 the append-only file is a directory.
    files = path.glob("*.incr.aof") if path.is_dir() else filter(Path.exists, [path])
    return any(file.stat().st_size for file in files)


def refuse_loss(group: Group, own: str, master: str, directory: Path, names: Sequence[str]) -> None:
    """Raise CannotReplicate when this host's Redis has data that it would lose as a replica of `master`.

    `own` is its address in the `group`, and `names` are its data files in `directory`.
    """
    if own == master:
        return
    count = group.ask(
        own, group.port, lambda s: count_keys(s) if s.info("replication")["role"] == "master" else 0
    )
    if count or (count is None and any(holds_data(directory / name) for name in names)):
        aside = move_command(directory, names, '"$f.before"')
        what = f"{count} keys" if count else f"data in `{directory}`"
        raise CannotReplicate(
            f"Redis at {own} has {what}, which it would lose as a replica of {master}",
            f"sudo systemctl stop redis-server && sudo sh -c {shlex.quote(aside)}",
        )
