"""Tries at a managed Redis each command that a stack will use, on keys that belong to nobody."""

from __future__ import annotations

import uuid
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress

from ...redis.client import NotReady, Refused, Session
from ...redis.keys import CHECK
from .answer import ManagedFault
from .request import RedisNeeds

# {what the stack uses Redis for: the commands}. A word with `$` is a name of `names`. The commands between
# MULTI and EXEC are on keys of several hash slots where those of Celery or of the stack are.
USES = {
    "results": (
        "GET $slot1; GET $slot2; GET $slot3; MULTI; SETEX $result 9 x; SET $result x EX 9; PUBLISH $result x;"
        "EXEC; GET $result; EXPIRE $result 9; DEL $result; SUBSCRIBE $result; UNSUBSCRIBE $result"
    ),
    "chords": (
        "MULTI; ZADD $chord.j 1 x; ZCOUNT $chord.j -inf +inf; GET $chord.t; GET $chord.s; EXPIRE $chord.j 9;"
        "EXEC; ZRANGE $chord.j 0 -1; INCRBY $chord.t 1; EXPIRE $chord.t 9"
    ),
    "tasks": (
        "CLIENT SETNAME rabbitry; SADD $binding x; SMEMBERS $binding; SREM $binding x; LPUSH $queue x;"
        "RPUSH $queue x; LLEN $queue; LINDEX $queue 0; EXISTS $queue; RPOP $queue; BRPOP $queue $queue3 1;"
        "WATCH $held; MULTI; ZADD $index 1 x; HSET $held x x; EXEC; HGET $held x; HLEN $held; HVALS $held;"
        "ZREVRANGEBYSCORE $index 9 0; ZREM $index x; HDEL $held x; EVALSHA $script 1 $queue;"
        "PUBLISH $channel x; PSUBSCRIBE $channel; PUNSUBSCRIBE $channel"
    ),
    "ticks": "RPUSH $a x; LTRIM $a -1 -1; LRANGE $a 0 -1; EXPIRE $a 9; SET $b x EX 9; GET $b; TIME",
    "beats": (
        "SET $a x NX PX 9000; EVALSHA $script 1 $a; PTTL $a; PEXPIRE $a 9000; MULTI; HSET $b x x;"
        "ZADD $c 1 x; EXEC; HSETNX $b x x; HGET $b x; ZCARD $c; ZSCORE $c x; ZRANGEBYSCORE $c 0 9; SADD $d x;"
        "SMEMBERS $d"
    ),
    "outcomes": (
        "MULTI; HINCRBY $a x 1; HSET $a y x; ZADD $b 1 x; EXPIRE $a 9; HLEN $a; EXEC; HGETALL $a; HGET $a x;"
        "ZRANGE $b 0 -1; ZREVRANGE $b 0 -1; ZRANGEBYSCORE $b 0 9; ZREM $b x; HDEL $a x; DEL $a;"
        "HKEYS $a; HMGET $a x; SET $c x EX 9; GET $c"
    ),
    "calls": (
        "SET $a x EX 9; EXISTS $a; DEL $a; MULTI; RPUSH $b x; EXPIRE $b 9; EXEC; BLPOP $b 1; HSET $c x x;"
        "HMGET $c x"
    ),
    "search": "SCAN 0 COUNT 1; MGET $a $b; HSCAN $a 0; LRANGE $a 0 -1",
    "backup": "DBSIZE; SCAN 0 COUNT 1; DUMP $a; PTTL $a; TIME",
    "restore": "RESTORE $a 9 x",
    "figures": "INFO",
    "consumers": "CLIENT LIST",
}
# Answers of a server that would have run the command, or that repeat an earlier refusal.
HARMLESS = ("NOSCRIPT", "payload version or checksum", "previous errors", "without MULTI")
OF_CLUSTER = ("CROSSSLOT", "MOVED", "cluster mode")
WRITES = ("ZADD", "SADD", "HSET", "HINCRBY", "LPUSH", "RPUSH", "INCRBY", "SET", "SETEX")
# Connections at a time: a Redis far away needs seconds for all trials one after another.
AT_ONCE = 4

Connect = Callable[[], Session]


def missing_abilities(connect: Connect, place: RedisNeeds) -> list[ManagedFault]:
    """Try at a managed Redis the databases and commands that the stack needs according to `place`, and return
    a fault for each problem. `connect` opens a session. Raises NotReady or Refused when nothing works.

    `why` is `database`, `eviction`, or with the key "use" `cluster` or `command`.
    """
    found: list[ManagedFault] = []
    with connect() as redis:
        missing = {number: text for number in place["databases"] if (text := _select(redis, number))}
        found += [
            {"why": "database", "text": text, "database": str(number)} for number, text in missing.items()
        ]
        if (policy := _eviction(redis)) not in ("", "noeviction"):
            found.append({"why": "eviction", "text": policy})
    if not place["databases"] or (first := place["databases"][0]) in missing:
        return found

    def refusals(use: str) -> list[ManagedFault]:
        database = place["tasks_database"] if use == "tasks" else first
        return _try_commands(connect, use, first if database in missing else database, place)

    try:
        with ThreadPoolExecutor(AT_ONCE) as pool:
            by_use = list(pool.map(refusals, place["uses"]))
    except (NotReady, Refused):
        # The provider's limit may leave room for one connection only.
        by_use = list(map(refusals, place["uses"]))
    return found + [fault for refused in by_use for fault in refused]


def _select(redis: Session, database: int) -> str:
    """Select a Redis database and write a test key. Returns the server's error if it has no such database,
    else ""; raises Refused if the key cannot be written.
    """
    try:
        redis.call("SELECT", str(database))
    except Refused as error:
        if error.code != "ERR":
            raise
        return str(error)
    try:
        redis.call("SET", CHECK + uuid.uuid4().hex, "", "EX", "1")
    except Refused as error:
        # The trials name a cluster.
        if error.code not in OF_CLUSTER:
            raise
    return ""


def _eviction(redis: Session) -> str:
    """The server's `maxmemory-policy`; "" if it does not tell."""
    with suppress(Refused):
        return redis.info("memory").get("maxmemory_policy", "")
    with suppress(Refused):
        return redis.pairs("CONFIG", "GET", "maxmemory-policy").get("maxmemory-policy", "")
    return ""


def names(place: RedisNeeds, database: int) -> dict[str, str]:
    """Make up random keys and channels for trying commands at a managed Redis, as {placeholder in USES:
    name}. They have the key prefixes in `place`, as the real names do, since Redis may grant rights by
    pattern.
    """
    own, results, tasks = CHECK + uuid.uuid4().hex, place["result_prefix"], place["tasks_prefix"]
    return {
        **{f"${name}": f"{own}:{name}" for name in "abcd"},
        **{f"${name}": f"{tasks}{own}:{name}" for name in ("queue", "queue3", "held", "index")},
        **{f"$chord.{end}": f"{results}celery-taskset-meta-{own}.{end}" for end in "jts"},
        # These three hash tags are in different thirds of a cluster's slots.
        **{f"$slot{n}": f"{results}celery-task-meta-{own}{{{tag}}}" for n, tag in enumerate("abc", 1)},
        "$result": f"{results}celery-task-meta-{own}",
        "$binding": f"{tasks}_kombu.binding.{own}",
        "$channel": f"{tasks}/{database}.{own}",
        "$script": "0" * 40,
    }


def _try_commands(connect: Connect, use: str, database: int, place: RedisNeeds) -> list[ManagedFault]:
    """Run in a Redis database the commands that the feature `use`, such as `results`, needs; `place` has the
    key prefixes. Returns a list with one fault that names all refused commands, or [] when none is refused.
    """
    known = names(place, database)
    commands = [[known.get(word, word) for word in part.split()] for part in USES[use].split(";")]
    refused: dict[str, str] = {}
    with connect() as redis:
        redis.call("SELECT", str(database))
        for words in commands:
            name = "|".join(words[: 2 if words[0] == "CLIENT" else 1]).lower()
            try:
                redis.call(*words)
            except Refused as error:
                if not any(text in str(error) for text in HARMLESS):
                    refused[name] = str(error)
            except NotReady as error:
                # A proxy hangs up at a command that it does not know.
                refused[name] = str(error)
                break
        for key in {words[1] for words in commands if words[0] in WRITES}:
            with suppress(Refused, NotReady):
                redis.call("DEL", key)
    of_cluster = [text for text in refused.values() if any(sign in text for sign in OF_CLUSTER)]
    if not refused:
        return []
    why, text = ("cluster", of_cluster[0]) if of_cluster else ("command", next(iter(refused.values())))
    return [{"why": why, "use": use, "text": text, "commands": " ".join(refused)}]
