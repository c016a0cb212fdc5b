"""Who is master among several Redis, and when a server may be made a replica."""

from __future__ import annotations

import subprocess
from collections.abc import Callable
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.redis import replication
from ansible_collections.rabbitry.stack.plugins.module_utils.redis.client import NotReady, Refused
from ansible_collections.rabbitry.stack.plugins.module_utils.redis.replication import (
    CannotReplicate,
    Group,
    with_master_port,
)

SERVER, SENTINEL = 6379, 26379
MASTER = {"role": "master", "connected_slaves": "0"}
WITH_REPLICA = {
    "role": "master",
    "connected_slaves": "1",
    "slave0": "ip=b,port=6379,state=online,offset=1,lag=0",
}


class Net:
    """What answers where: {(node, port): answers}, by the first words of a question."""

    def __init__(self, **places: dict[str, Any]) -> None:
        self.places = {
            (name[0], SENTINEL if name.endswith("sentinel") else SERVER): answers
            for name, answers in places.items()
        }

    def open(self, host: str, port: int, password: str, *_: object) -> Talk:
        found = self.places.get((host, port))
        if found is None:
            raise NotReady("nobody")
        if password != found.get("password", "new"):
            raise Refused("no", "WRONGPASS")
        return Talk(found)


class Talk:
    def __init__(self, answers: dict[str, Any]) -> None:
        self.answers = answers

    def __enter__(self) -> Talk:
        return self

    def __exit__(self, *_: object) -> None: ...

    def info(self, section: str) -> dict[str, str]:
        return dict(self.answers.get(section, {}))

    def pairs(self, *words: str) -> dict[str, str]:
        return dict(self.answers["SENTINEL"])


@pytest.fixture
def net(monkeypatch: pytest.MonkeyPatch) -> Callable[..., Net]:
    def make(**places: dict[str, Any]) -> Net:
        made = Net(**places)
        monkeypatch.setattr(replication, "Session", made.open)
        return made

    return make


DATA = ["dump.rdb", "appendonlydir", "appendonly.aof"]


def group(*passwords: str) -> Group:
    return Group(
        name="stack",
        nodes=["a", "b", "c"],
        port=SERVER,
        sentinel_port=SENTINEL,
        passwords=passwords or ("new",),
    )


def sentinel(master: str, epoch: int) -> dict[str, Any]:
    return {"SENTINEL": {"ip": master, "config-epoch": str(epoch)}}


def test_on_a_first_set_up_the_first_node_is_master(net: Callable[..., Net]) -> None:
    net()
    assert group().master() == "a"


def test_the_newest_word_of_the_sentinels_counts(net: Callable[..., Net]) -> None:
    net(a_sentinel=sentinel("a", 3), b_sentinel=sentinel("c", 4), a={"replication": MASTER})
    assert group().master() == "c"


def test_without_sentinels_the_server_that_has_something_is_it(net: Callable[..., Net]) -> None:
    net(a={"replication": MASTER}, b={"replication": MASTER, "keyspace": {"db0": "keys=2,expires=0"}})
    assert group().master() == "b"
    net(a={"replication": MASTER, "keyspace": {"db0": "keys=9,expires=0"}}, b={"replication": WITH_REPLICA})
    assert group().master() == "b"
    net(c={"replication": {"role": "slave", "master_host": "b", "master_link_status": "down"}})
    assert group().master() == "b"


def test_the_former_password_lets_in_too(net: Callable[..., Net]) -> None:
    net(b_sentinel={**sentinel("b", 1), "password": "old"})
    assert group("new", "old").master() == "b" and group("new").master() == "a"


def test_a_server_with_data_of_its_own_is_made_no_replica(net: Callable[..., Net], tmp_path: Path) -> None:
    net(b={"replication": MASTER, "keyspace": {"db0": "keys=2,expires=0", "db3": "keys=5,expires=1"}})
    with pytest.raises(CannotReplicate, match="Redis at b has 7 keys, which it would lose as a replica of a"):
        replication.refuse_loss(group(), "b", "a", tmp_path, DATA)
    replication.refuse_loss(group(), "b", "b", tmp_path, DATA)


# The second one is how Redis 6.2 has it.
@pytest.mark.parametrize("written", ["appendonlydir/appendonly.aof.1.incr.aof", "appendonly.aof"])
def test_one_that_does_not_run_is_judged_by_its_files(
    net: Callable[..., Net], tmp_path: Path, written: str
) -> None:
    net()
    (tmp_path / "appendonlydir").mkdir()
    (tmp_path / "dump-of-another.rdb").write_text("REDIS")
    file = tmp_path / written
    file.touch()
    replication.refuse_loss(group(), "b", "a", tmp_path, DATA)
    file.write_text("*2")
    with pytest.raises(CannotReplicate, match="Redis at b has data in") as refusal:
        replication.refuse_loss(group(), "b", "a", tmp_path, DATA)
    subprocess.run(refusal.value.hint.partition(" && sudo ")[2], shell=True, check=True)
    replication.refuse_loss(group(), "b", "a", tmp_path, DATA)
    assert (tmp_path / "dump-of-another.rdb").exists()


def test_a_replica_may_be_one_again(net: Callable[..., Net], tmp_path: Path) -> None:
    net(b={"replication": {"role": "slave"}, "keyspace": {"db0": "keys=2,expires=0"}})
    replication.refuse_loss(group(), "b", "a", tmp_path, DATA)


def test_another_port_of_the_master_is_written_down_and_sentinel_finds_the_others_again() -> None:
    state = """\
port 26379
sentinel myid 5f
sentinel monitor stack 10.0.0.1 6379 2
sentinel config-epoch stack 4
sentinel known-replica stack 10.0.0.2 6379
sentinel known-sentinel stack 10.0.0.2 26379 7a
sentinel current-epoch 4
"""
    assert with_master_port(state, 6379) == state
    moved = with_master_port(state, 6380).splitlines()
    assert moved == [
        "port 26379",
        "sentinel myid 5f",
        "sentinel monitor stack 10.0.0.1 6380 2",
        # A sentinel that still has the former port does not talk this one into it.
        "sentinel config-epoch stack 4",
        "sentinel current-epoch 4",
    ]
    assert (
        with_master_port("# Redis\nreplicaof 10.0.0.1 6379\n", 6380) == "# Redis\nreplicaof 10.0.0.1 6380\n"
    )
    assert with_master_port("# a master's\n", 6380) == "# a master's\n"
