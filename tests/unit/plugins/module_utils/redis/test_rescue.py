"""A Redis whose files were deleted counts as unable to write them only when a save has failed."""

from contextlib import nullcontext
from types import SimpleNamespace

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.redis import rescue
from ansible_collections.rabbitry.stack.plugins.module_utils.redis.client import Refused


class Redis:
    def __init__(self, folder, is_saving, then):
        self.folder, self.is_saving, self.then, self.status = folder, is_saving, then, "ok"

    def pairs(self, *words):
        return {words[-1]: {"dir": str(self.folder), "appendonly": "yes"}[words[-1]]}

    def call(self, _):
        if self.is_saving:
            raise Refused("ERR Background append only file rewriting already in progress")
        self.is_saving, self.status = self.then == "slow", "err" if self.then == "fails" else "ok"

    def info(self, _):
        return {"aof_rewrite_in_progress": f"{self.is_saving:d}", "aof_last_bgrewrite_status": self.status}


@pytest.mark.parametrize(
    ("is_saving", "then", "can_write"),
    [(False, "saves", True), (False, "slow", True), (True, "saves", True), (False, "fails", False)],
)
def test_a_slow_redis_is_not_a_failed_one(tmp_path, monkeypatch, is_saving, then, can_write):
    monkeypatch.setattr(rescue, "SECONDS", 0)
    redis = Redis(tmp_path.resolve(), is_saving, then)
    server = SimpleNamespace(data=str(tmp_path), session=lambda _: nullcontext(redis))
    assert rescue.write_again(server, "", check=False) is can_write
