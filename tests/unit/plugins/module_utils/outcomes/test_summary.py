"""The summary has each run once, and a reader that comes again asks only for the buckets that can change."""

from __future__ import annotations

from ansible_collections.rabbitry.stack.plugins.module_utils.outcomes.summary import REREAD, Reader, summaries

START = 20_000 * 86400


class Redis:
    """Has the buckets of one success and one failure every ten minutes, from START until `now`."""

    def __init__(self):
        self.now, self.asked = 0, 0

    def pairs(self, command, key):
        self.asked += 1
        seconds, start = map(int, key.split(":")[2:])
        runs = len(range(-(-max(start, START) // 600) * 600, min(start + seconds, self.now + 1), 600))
        return {f"t\tr\tv\t{name}": str(runs) for name in ("succeeded", "failed:OSError")} if runs else {}


def test_each_run_is_in_one_period():
    redis, reader = Redis(), Reader()
    for now in range(START + 3 * 86400 - 200, START + 3 * 86400 + 4000, 100):
        redis.now = now
        (task,) = summaries(reader.buckets(redis, now), (), now)
        runs = (now - START) // 600 + 1
        assert sum(one.succeeded for one in task.periods) == sum(one.failed for one in task.periods) == runs
        assert task.hour.failed in (6, 7)


def test_a_second_look_is_short():
    redis, reader = Redis(), Reader()
    redis.now = START + 5000
    for later, asked in ((0, 94), (15, 4), (REREAD, 94)):
        redis.asked = 0
        reader.buckets(redis, redis.now + later)
        assert redis.asked == asked
