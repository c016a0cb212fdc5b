"""How a master hands over: no write between the last one that a replica has and the new master."""

from __future__ import annotations

import time
from collections.abc import Iterator
from contextlib import contextmanager
from typing import Any

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.redis import failover
from ansible_collections.rabbitry.stack.plugins.module_utils.redis.client import Refused
from ansible_collections.rabbitry.stack.plugins.module_utils.redis.failover import (
    catch_up,
    hand_over,
    let_all_stop,
)
from ansible_collections.rabbitry.stack.plugins.module_utils.redis.replication import CannotReplicate, Group


class Pair(Group):
    """Redis at `here` with a Sentinel beside it, and a replica that gets some bytes with each look."""

    def __init__(self, **facts: Any) -> None:
        super().__init__(name="stack", nodes=["here"], port=6379, sentinel_port=26379, passwords=["x"])
        state = {"role": "master", "replicas": 1, "state": "online", "behind": 0, "master": "here"}
        object.__setattr__(self, "state", state | {"refusals": [], "given_up": 0, "watched": True} | facts)
        object.__setattr__(self, "said", [])

    state: dict[str, Any]
    said: list[str]

    @contextmanager
    def session(self, node: str, port: int) -> Iterator[Any]:
        yield self if port == self.port or self.state["watched"] else None

    def info(self, section: str) -> dict[str, str]:
        state = self.state
        behind, state["behind"] = state["behind"], max(0, state["behind"] - 50)
        replica = f"ip=there,port=6379,state={state['state']},offset={500 - behind},lag=0"
        found = {
            "role": state["role"],
            "connected_slaves": str(state["replicas"]),
            "master_repl_offset": "500",
        }
        return found | ({"slave0": replica} if state["replicas"] else {})

    def pairs(self, *words: str) -> dict[str, str]:
        return {self.state["master"]: "6379"}

    def call(self, *words: str) -> str:
        self.said.append(" ".join(words))
        if words[:2] == ("SENTINEL", "FAILOVER"):
            assert not self.state["behind"], "a replica that lacks something would drop it"
            if self.state["refusals"]:
                raise Refused("not now", self.state["refusals"].pop())
            self.state["master"] = "here" if self.said.count(FAILOVER) <= self.state["given_up"] else "there"
        return "OK"


@pytest.fixture(autouse=True)
def _no_waiting(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(time, "sleep", lambda seconds: None)


HELD, FAILOVER = "CLIENT PAUSE 10000 WRITE", "SENTINEL FAILOVER stack"


def test_writes_wait_until_the_old_master_follows_the_new_one() -> None:
    pair = Pair(behind=120)
    assert hand_over(pair, "here", 5) == "there"
    assert pair.said == [HELD, FAILOVER, "REPLICAOF there 6379", "CONFIG REWRITE", "CLIENT UNPAUSE"]


def test_writes_go_on_while_sentinel_cannot_yet() -> None:
    pair = Pair(refusals=["NOGOODSLAVE"])
    assert hand_over(pair, "here", 5) == "there"
    assert pair.said[:4] == [HELD, FAILOVER, "CLIENT UNPAUSE", HELD]


def test_a_failover_that_sentinel_gives_up_is_asked_for_again(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(failover, "MOST_PAUSE", 0)
    pair = Pair(given_up=1)
    assert hand_over(pair, "here", 5) == "there"
    assert pair.said[1:6] == [FAILOVER, "CLIENT UNPAUSE", pair.said[0], FAILOVER, "REPLICAOF there 6379"]


def test_what_sentinel_refuses_for_good_is_said() -> None:
    pair = Pair(refusals=["NOPERM"])
    with pytest.raises(Refused, match="not now"):
        hand_over(pair, "here", 5)
    assert pair.said[-1] == "CLIENT UNPAUSE"


@pytest.mark.parametrize("facts", [{"role": "slave"}, {"replicas": 0}, {"watched": False}])
def test_nobody_has_to_take_over_from_a_replica_or_one_alone(facts: dict[str, Any]) -> None:
    pair = Pair(**facts)
    assert hand_over(pair, "here", 0) == ""
    assert pair.said == []


def test_no_write_waits_for_a_replica_that_gets_a_copy_of_everything() -> None:
    pair = Pair(state="wait_bgsave")
    with pytest.raises(CannotReplicate, match="the Redis at here:6379 took over within 0 s: none is online"):
        hand_over(pair, "here", 0)
    assert pair.said == []


class Follower(Pair):
    """A server that says this of its replication, one after the other."""

    def info(self, section: str) -> dict[str, str]:
        said: list[dict[str, str]] = self.state["answers"]
        return said.pop(0) if len(said) > 1 else said[0]


SILENT = {"role": "slave", "master_link_status": "down", "master_sync_in_progress": "0"}
COPYING, FOLLOWS = {**SILENT, "master_sync_in_progress": "1"}, {**SILENT, "master_link_status": "up"}


def test_a_copy_of_everything_may_take_its_time() -> None:
    follower = Follower(answers=[COPYING, COPYING, FOLLOWS])
    catch_up(follower, "here", 0)
    assert follower.state["answers"] == [FOLLOWS]
    catch_up(Follower(answers=[{"role": "master"}]), "here", 0)


def test_one_that_does_not_follow_is_named() -> None:
    with pytest.raises(CannotReplicate, match="the Redis at here:6379 does not follow its master after 0 s"):
        catch_up(Follower(answers=[SILENT]), "here", 0)


def test_a_master_takes_no_writes_any_more_before_its_whole_group_stops() -> None:
    pair = Pair(behind=120)
    assert let_all_stop(pair, "here", 5)
    assert pair.said == ["CLIENT PAUSE 5000 WRITE"] and not pair.state["behind"]


def test_a_replica_waits_until_its_master_has_stopped() -> None:
    follower = Follower(answers=[FOLLOWS, FOLLOWS, FOLLOWS, SILENT])
    assert let_all_stop(follower, "here", 5)
    assert follower.state["answers"] == [SILENT] and follower.said == []
