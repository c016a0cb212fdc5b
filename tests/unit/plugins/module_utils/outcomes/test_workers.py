"""A look reads one record for each worker, however many releases the day had."""

from __future__ import annotations

import json

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.outcomes import workers
from ansible_collections.rabbitry.stack.plugins.module_utils.redis.keys import OUTCOMES

from tests.unit.shared.servers.fake_record import FakeRedis

NOW = 1_800_000_000
NAMES = [f"default@web{number}" for number in range(300)]


class Counting(FakeRedis):
    fetched = 0

    def hget(self, key, field):
        self.fetched += 1
        return super().hget(key, field)

    def write(self, release, names, ago, stopped=False):
        """Store records as Rabbitry 1.3.0 does."""
        latest = [[NOW - ago - 9, 8, "succeeded"], [NOW - ago - 5, 1, "failed"]]
        runs = {"running": [], "latest": latest, "first_failed": 0, "first_longest": 1}
        record = {"started": 0, "time": NOW - ago, "stopped": stopped, "queues": ["a"], "tasks": {"t": runs}}
        for name in names:
            self.hset(f"{OUTCOMES}workers:{release}:v", name, json.dumps(record))
        self.zadd(f"{OUTCOMES}workers:times", {f"{release}:v": NOW - ago})


@pytest.mark.parametrize(("apart", "renamed"), [(120, False), (7200, False), (7200, True)])
def test_of_ten_releases_each_worker_is_read_once(apart, renamed):
    redis = Counting()
    for release in range(10):
        names = [f"{name}-{release}" for name in NAMES] if renamed else NAMES
        redis.write(release, names, release * apart, stopped=release > 0)
    found = workers.every(redis, NOW)
    assert len(found) == redis.fetched == 300
    assert found[0].tasks["t"].latest == [(NOW - 9, 8, "succeeded", "")]


def test_a_worker_that_froze_under_another_release_is_found_after_a_rollback():
    redis = Counting()
    redis.write("old", ["frozen"], 900, stopped=True)
    redis.write("new", ["frozen", "well"], 600)
    redis.write("old", ["well"], 1)
    assert {one.name: NOW - one.time for one in workers.every(redis, NOW)} == {"well": 1, "frozen": 600}


def test_a_worker_that_just_stopped_still_tells_its_backlog():
    redis = Counting()
    redis.write("old", ["one"], 10, stopped=True)
    redis.write("new", ["one"], 1)
    assert [one.has_stopped for one in workers.every(redis, NOW)] == [False, True]


def test_only_a_few_records_are_held_at_once_and_a_damaged_one_is_left_out():
    redis = Counting()
    redis.write("new", NAMES, 1)
    redis.hset(f"{OUTCOMES}workers:new:v", NAMES[0], "{")
    assert next(workers.of_release(redis, "new:v")).name == NAMES[1]
    assert redis.fetched == workers.BATCH
