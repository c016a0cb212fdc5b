"""Adapts a running Sentinel when hosts were added or removed: its quorum, and the servers it knows."""

from __future__ import annotations

import time
from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass

from ..network import tls
from ..waiting import wait_while
from .client import Session, wait
from .replication import CannotReplicate

POLL = 0.2
# Seconds after which Sentinel notices that a server was stopped.
GRACE = 5.0
DOWN = ("s_down", "disconnected")


@dataclass(frozen=True, kw_only=True)
class Watch:
    """Keeps the Sentinel at `host` as it is declared: for the master called `name`, it must have the `quorum`
    and know no other servers than the `nodes`.
    """

    name: str
    host: str
    port: int
    nodes: Sequence[str]
    quorum: int
    password: str
    tls: bool = False

    def changes(self, session: Session) -> dict[str, str]:
        """Describe how the Sentinel differs from what is declared, by these keys: `quorum` (old -> new),
        `left` (undeclared servers that are stopped), `strangers` (undeclared ones that run).
        """
        quorum = session.pairs("SENTINEL", "MASTER", self.name)["quorum"]
        undeclared = {address: alive for address, alive in self._known(session) if address not in self.nodes}
        left, running = (
            sorted(address for address in undeclared if undeclared[address] == alive)
            for alive in (False, True)
        )
        differences = {"left": ", ".join(left), "strangers": ", ".join(running)}
        differences["quorum"] = "" if int(quorum) == self.quorum else f"{quorum} -> {self.quorum}"
        return {name: text for name, text in differences.items() if text}

    def follow(self, seconds: float, *, check: bool = False) -> dict[str, str]:
        """Set the Sentinel's quorum and make it forget removed servers; returns the differences found. Raises
        NotReady when Sentinel does not answer within `seconds`.

        Sentinel can only forget all other servers at once, which also aborts a failover. So call this for one
        host after the other. It waits until there is a master before, and until Sentinel has found enough
        servers again after; CannotReplicate when that takes too long. Removed servers that still run are not
        forgotten, since Sentinel would find them again.
        """
        deadline = time.monotonic() + seconds
        context = tls.context() if self.tls else None
        with wait(self.host, self.port, self.password, seconds, context) as session:
            differences = self.changes(session)
            if check:
                return differences
            if differences.keys() & {"left", "strangers"}:
                self._wait(
                    lambda: self._has_master(session), deadline, "has no master among the remaining hosts"
                )
            grace_end = time.monotonic() + min(seconds, GRACE)
            while "strangers" in differences and time.monotonic() < grace_end:
                time.sleep(POLL)
                differences = self.changes(session)
            if "quorum" in differences:
                session.call("SENTINEL", "SET", self.name, "quorum", str(self.quorum))
            if "left" in differences:
                session.call("SENTINEL", "RESET", self.name)
                self._wait(lambda: self._has_found_others(session), deadline, "finds too few other sentinels")
        return differences

    def _wait(self, condition: Callable[[], bool], deadline: float, otherwise: str) -> None:
        if wait_while(lambda: not condition(), deadline - time.monotonic(), POLL):
            raise CannotReplicate(
                f"Sentinel at {self.host}:{self.port} {otherwise}",
                f"redis-cli -h {self.host} -p {self.port} --askpass SENTINEL MASTER {self.name}",
            )

    def _has_master(self, session: Session) -> bool:
        facts = session.pairs("SENTINEL", "MASTER", self.name)
        return facts["ip"] in self.nodes and facts["flags"] == "master"

    def _has_found_others(self, session: Session) -> bool:
        facts = session.pairs("SENTINEL", "MASTER", self.name)
        return int(facts["num-other-sentinels"]) + 1 >= self.quorum and int(facts["num-slaves"]) > 0

    def _known(self, session: Session) -> Iterator[tuple[str, bool]]:
        """(address, whether it answers) of each sentinel and replica that this Sentinel knows."""
        for kind in ("SENTINELS", "REPLICAS"):
            answer = session.call("SENTINEL", kind, self.name)
            for fields in answer if isinstance(answer, list) else []:
                flat = [str(word) for word in fields] if isinstance(fields, list) else []
                facts = dict(zip(flat[::2], flat[1::2], strict=True))
                yield facts["ip"], not any(flag in facts["flags"] for flag in DOWN)
