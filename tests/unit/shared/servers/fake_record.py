"""Hashes and sorted sets as Redis has them, for redis-py's methods and for the readers of module_utils."""

from __future__ import annotations


class FakeRedis:
    """`data` has a dictionary for each key; `expiring` are the keys with an expiry."""

    def __init__(self):
        self.data, self.expiring, self.is_down = {}, set(), False

    def pipeline(self):
        return Pipeline(self)

    def hset(self, key, field, value):
        self.data.setdefault(key, {})[field] = value.decode() if isinstance(value, bytes) else value

    def hget(self, key, field):
        return self.data.get(key, {}).get(field)

    def hgetall(self, key):
        return dict(self.data.get(key, {}))

    def hkeys(self, key):
        return list(self.data.get(key, {}))

    def hmget(self, key, *fields):
        return [self.hget(key, field) for field in fields]

    def hincrby(self, key, field, number):
        self.hset(key, field, int(self.hget(key, field) or 0) + number)

    def hdel(self, key, *fields):
        return sum(self.data.get(key, {}).pop(one, None) is not None for one in fields)

    def set(self, key, value, *_):
        self.data[key] = value

    def get(self, key):
        return self.data.get(key)

    def mget(self, *keys):
        return [self.get(key) for key in (keys[0] if isinstance(keys[0], list) else keys)]

    def hlen(self, key):
        return len(self.data.get(key, {}))

    zscore, zrem = hget, hdel

    def zadd(self, key, scores):
        self.data.setdefault(key, {}).update(scores)

    def zrange(self, key, first, last):
        scores = self.data.get(key, {})
        return sorted(scores, key=lambda one: (scores[one], one))[int(first) : int(last) + 1 or None]

    def zrevrange(self, key, first, last):
        return self.zrange(key, 0, -1)[::-1][first : last + 1]

    def zrangebyscore(self, key, least, most):
        return [one for one in self.zrange(key, 0, -1) if float(least) <= self.data[key][one] <= float(most)]

    def expire(self, key, _):
        self.expiring |= {key} & self.data.keys()

    def call(self, command, *words):
        if command == "ZADD" and words[1] == "XX":
            pairs = zip(words[3::2], map(float, words[2::2]), strict=True)
            return self.zadd(words[0], {one: score for one, score in pairs if one in self.data[words[0]]})
        if command == "ZADD":
            return self.zadd(words[0], dict(zip(words[2::2], map(float, words[1::2]), strict=True)))
        if command == "DEL":
            return self.data.pop(words[0], None)
        return None if command == "SELECT" else getattr(self, command.lower())(*words)

    def pairs(self, command, key, *words):
        if command == "ZRANGE":
            return {one: str(self.data[key][one]) for one in self.zrange(key, *words[:2])}
        if command == "ZRANGEBYSCORE":
            return {one: str(self.data[key][one]) for one in self.zrangebyscore(key, *words[:2])}
        return {field: str(value) for field, value in self.data.get(key, {}).items()}


class Pipeline:
    """A transaction: nothing happens before `execute`."""

    def __init__(self, redis):
        self.redis, self.commands = redis, []

    def __getattr__(self, name):
        def queue(*arguments):
            self.commands.append((getattr(self.redis, name), arguments))
            return self

        return queue

    def execute(self, raise_on_error=True):
        if self.redis.is_down:
            raise ConnectionError
        return [command(*arguments) for command, arguments in self.commands]
