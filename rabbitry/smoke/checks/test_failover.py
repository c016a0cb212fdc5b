"""Checks of replicated Redis: the sentinels agree on a master, and the replicas follow it."""

from __future__ import annotations

import pytest
import redis

from rabbitry.servers.check_result import Broken
from rabbitry.servers.clients import Clients
from rabbitry.servers.wait import Deadline, until
from rabbitry.stack.model import Stack

SERVICE = "redis-sentinel"
HINT = "./inv doctor"


@pytest.mark.smoke_check(shared=True)
def test_enough_sentinels_name_the_same_master(clients: Clients, stack: Stack) -> None:
    """Enough Sentinels name the same master."""
    group = stack.replication
    if group is None:
        pytest.skip("this stack has one Redis")
    answers, silent = {}, []
    for sentinel in group.sentinels:
        try:
            answers[sentinel.on] = clients.sentinel(sentinel.on)
        except redis.RedisError as error:
            silent.append(f"{sentinel.on} ({error})")
    count = len(group.sentinels)
    if len(answers) <= count // 2:
        raise Broken(
            f"{len(answers)} of {count} sentinels answer, which is not a majority; silent: "
            f"{', '.join(silent)}",
            service=SERVICE,
            hint=HINT,
        )
    masters = {str(facts["ip"]) for facts in answers.values()}
    if len(masters) > 1:
        names = ", ".join(f"{host} says {facts['ip']}" for host, facts in answers.items())
        raise Broken(f"the sentinels name several masters: {names}", service=SERVICE, hint=HINT)
    for host, facts in answers.items():
        if facts["is_odown"] or facts["is_sdown"]:
            raise Broken(
                f"the sentinel of {host} considers the master {facts['ip']} down", service=SERVICE, hint=HINT
            )


@pytest.mark.smoke_check(needs=("redis",), shared=True)
def test_the_other_redis_follow_the_master(clients: Clients, stack: Stack) -> None:
    """The Redis replicas follow the master."""
    group = stack.replication
    if group is None:
        pytest.skip("this stack has one Redis")
    wanted = len(group.nodes) - 1

    def following() -> int:
        facts = clients.redis().info("replication")
        slaves = [one for name, one in facts.items() if name.startswith("slave") and isinstance(one, dict)]
        return sum(one["state"] == "online" for one in slaves)

    if until(lambda: following() >= wanted, Deadline(4)) is None:
        raise Broken(
            f"{following()} of {wanted} other Redis follow the master {clients.redis_endpoint}",
            service="redis-server",
            hint=HINT,
        )
