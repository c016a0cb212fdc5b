"""Checks of Redis."""

from __future__ import annotations

import pytest
import redis

from rabbitry.servers.check_result import Broken
from rabbitry.servers.clients import Clients
from rabbitry.servers.wait import Deadline, until

SERVICE = "redis-server"


@pytest.mark.smoke_check(needs=("redis",), shared=True, own="redis-server")
def test_redis_refuses_a_client_without_the_password(clients: Clients) -> None:
    """Redis refuses a client without the password."""
    if clients.stack.default_logins:
        try:
            clients.redis(username=None, password=None).config_get("dir")
        except redis.exceptions.NoPermissionError:
            return
        raise Broken(f"{SERVICE} takes `CONFIG` without a password", service=SERVICE, hint="./inv up")
    for password, how in ((None, "without a password"), ("wrong", "with a wrong password")):
        try:
            clients.redis(username=None, password=password).ping()
        except redis.AuthenticationError:
            continue
        except redis.ResponseError as error:
            if "WRONGPASS" in str(error) or "NOAUTH" in str(error):
                continue
            # `AUTH <password> called without any password configured`
            raise Broken(f"{SERVICE} has no password: {error}", service=SERVICE, hint="./inv up") from error
        raise Broken(f"{SERVICE} answers a client {how}", service=SERVICE, hint="./inv up")


@pytest.mark.smoke_check(needs=("redis",), shared=True, own="redis-server")
def test_redis_saves_its_data_to_disk(clients: Clients) -> None:
    """Redis saves its data to disk."""
    store = clients.redis()
    before = store.time()[0]
    if not store.info("persistence")["rdb_bgsave_in_progress"]:
        store.bgsave()

    def saved() -> dict[str, object] | None:
        info: dict[str, object] = store.info("persistence")
        return None if info["rdb_bgsave_in_progress"] else info

    info = until(saved, Deadline(5))
    if info is None:
        raise Broken(f"{SERVICE} has not finished a background save within 5 s", service=SERVICE)
    if info["rdb_last_bgsave_status"] != "ok" or int(str(info["rdb_last_save_time"])) < before:
        raise Broken(f"{SERVICE} cannot save its data: the background save failed", service=SERVICE)
    if info["aof_enabled"] and info["aof_last_write_status"] != "ok":
        raise Broken(f"{SERVICE} cannot write its append-only file", service=SERVICE)


@pytest.mark.smoke_check(needs=("redis",), shared=True, own="redis-server")
def test_redis_keeps_results_when_memory_runs_out(clients: Clients) -> None:
    """Redis keeps results when memory runs out."""
    policy = clients.redis().info("memory")["maxmemory_policy"]
    if policy != "noeviction":
        raise Broken(f"{SERVICE} may evict results: its eviction policy is {policy}", service=SERVICE)
