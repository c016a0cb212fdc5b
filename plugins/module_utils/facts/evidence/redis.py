"""The collector of Redis, for both depths: its figures, and also its settings, locks and replicas."""

from __future__ import annotations

import json
import re
import time
from collections.abc import Iterator, Mapping
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, suppress
from dataclasses import asdict, replace

from ... import from_json
from ...redis import queues
from ...redis.client import NotReady, Refused, Session
from ...redis.keys import TICKS
from ...stack.broker_figures import BrokerAnswer
from ...stack.model import BACKEND, Endpoint, Replication
from ..sections.redis import Lock, RedisAnswer, RedisDetails, RedisGroup, Replica, Sentinel
from ..sections.work import Tick
from .question import Question

SETTINGS = (
    "dir",
    "dbfilename",
    "save",
    "appendonly",
    "maxmemory",
    "maxmemory-policy",
    "maxclients",
    "bind",
    "protected-mode",
)
# Seconds between two looks at locks: a task that just ends removes its lock meanwhile.
PAUSE = 0.4
# Seconds for a search through all keys, which stops early on a large server, and the keys of one step.
SCAN = 1.0
STEP = "1000"
MOST_LOCKS = 5


class _QuickSession(Session):
    timeout = 2.0


def collect(question: Question) -> RedisAnswer | None:
    """Ask this host's Redis, or a managed one, for its figures; None on a host that asks none."""
    return _quick_answer(question) if question.reaches(BACKEND) else None


def details(question: Question) -> RedisDetails | None:
    """Ask this host's Redis for all that `doctor` needs; None on a host without one."""
    if not question.runs(BACKEND):
        return None
    answer, replication = _full_answer(question), question.stack.replication
    return replace(answer, group=_group(question, replication)) if replication else answer


def _quick_answer(question: Question) -> RedisAnswer:
    end, (username, password) = question.redis, question.login("redis")
    try:
        with _QuickSession(end.host, end.port, password, question.context(end), username) as redis:
            try:
                return _figures(redis.info())
            except Refused as error:
                # The stack's own Redis has given it every right.
                if error.code != "ERR" and (error.code != "NOPERM" or BACKEND not in question.stack.managed):
                    raise
                return RedisAnswer(left_out=str(error))
    except Refused as error:
        return RedisAnswer(fault=str(error), code=error.code)
    except NotReady as error:
        if isinstance(error.__cause__, ConnectionRefusedError):
            return RedisAnswer(fault=f"redis-server refuses connections at {end.host}:{end.port}")
        return RedisAnswer(fault=f"redis-server is not ready: {error}")
    except ValueError as error:
        return RedisAnswer(fault=str(error))


def _figures(info: Mapping[str, str]) -> RedisAnswer:
    """Extract the version, clients, uptime, keys, memory and persistence figures from Redis' INFO."""
    values = {name: int(text) if text.isdigit() else text for name, text in info.items()}
    counts = (count for name in _databases(info) for count in re.findall(r"^keys=(\d+)", info[f"db{name}"]))
    is_read_only = info.get("slave_read_only") == "1"
    figures = {
        # Valkey's `redis_version` is the Redis release that it is compatible with.
        "versions": {"redis": info.get("valkey_version") or info.get("redis_version", "")},
        "clients": values.get("connected_clients"),
        "uptime": values.get("uptime_in_seconds"),
        "master": f"{info.get('master_host')}:{info.get('master_port')}" if is_read_only else "",
        "keys": sum(map(int, counts)),
    }
    return from_json.read(RedisAnswer, {**figures, "memory": values, "persistence": values})


def _databases(info: Mapping[str, str]) -> list[str]:
    """The numbers of the databases that have keys."""
    return [name.removeprefix("db") for name in info if re.fullmatch(r"db\d+", name)]


def _group(question: Question, replication: Replication) -> RedisGroup:
    password = question.login("redis")[1]

    def ask_node(end: Endpoint) -> Replica:
        try:
            with Session(end.host, end.port, password, question.context(end)) as redis:
                answer = redis.info("replication")
            master, link = answer.get("master_host", ""), answer.get("master_link_status", "up")
            return Replica(answer["role"], master, link)
        except (NotReady, Refused, KeyError) as error:
            return Replica(fault=str(error))

    def ask_sentinel(end: Endpoint) -> Sentinel:
        try:
            with Session(end.host, end.port, password, question.context(end)) as sentinel:
                return Sentinel(sentinel.pairs("SENTINEL", "MASTER", replication.master)["ip"])
        except (NotReady, Refused, KeyError) as error:
            return Sentinel(fault=str(error))

    nodes, sentinels = replication.nodes, replication.sentinels
    with ThreadPoolExecutor(8) as pool:
        return RedisGroup(
            dict(zip((end.on for end in nodes), pool.map(ask_node, nodes), strict=True)),
            dict(zip((end.on for end in sentinels), pool.map(ask_sentinel, sentinels), strict=True)),
        )


def broker_answer(question: Question) -> BrokerAnswer | None:
    """The figures of the queues when Redis is the broker; None if Redis does not answer, which `collect`
    reports.
    """
    apps = [asdict(app) for app in question.stack.apps]
    with suppress(NotReady, Refused), session(question, question.redis) as redis:
        answer = queues.count_tasks_and_consumers(redis, apps)
        with suppress(Refused):  # the account of a managed Redis may not scan
            for app in (one for one in apps if not one["servers_only"]):
                answer.queues = [*(answer.queues or ()), *queues.undeclared(redis, app)]
        return answer
    return None


def ticks(question: Question) -> dict[str, list[Tick]]:
    """The last ticks (beat's periodic heartbeat tasks) of each application that has a beat, by its name; {}
    if no Redis master answers.
    """
    if apps := [app for app in question.stack.apps if app.beat]:
        with suppress(NotReady, Refused), master(question) as redis:
            return {app.name: list(_ticks(redis, app.db)) for app in apps}
    return {}


def master(question: Question) -> Session:
    """A connection to the Redis that takes writes; this host's is tried first. Raises NotReady or Refused."""
    replicas = question.stack.replication.nodes if question.stack.replication else ()
    if not question.stack.endpoints.redis.port:
        raise NotReady("the project has no Redis")
    if not replicas:
        return session(question, question.stack.endpoints.redis)
    for end in sorted(replicas, key=lambda node: node.on != question.host):
        with suppress(NotReady, Refused), ExitStack() as opened:
            redis = opened.enter_context(session(question, end))
            if redis.info("replication")["role"] == "master":
                opened.pop_all()
                return redis
    raise NotReady("no Redis is the master")


def _ticks(redis: Session, database: int) -> Iterator[Tick]:
    redis.call("SELECT", str(database))
    answer = redis.call("LRANGE", TICKS, "0", "-1")
    for text in answer if isinstance(answer, list) else ():
        with suppress(ValueError, KeyError, TypeError):
            tick = json.loads(str(text))
            yield Tick(float(tick["time"]), str(tick.get("origin", "")))


def session(question: Question, end: Endpoint) -> Session:
    """A connection to one of the stack's Redis servers, logged in. Raises NotReady or Refused."""
    username, password = question.login("redis")
    redis = Session(end.host, end.port, password, question.context(end), username)
    redis.records = f"{question.stack.app.home}/records" if question.stack.found else ""
    return redis


def _full_answer(question: Question) -> RedisDetails:
    try:
        with session(question, question.redis) as redis:
            info = redis.info()
            return RedisDetails(
                **vars(_figures(info)),
                info=info,
                settings=_settings(redis),
                open=_is_open(redis),
                locks=_locks(redis, _databases(info)),
            )
    except NotReady as error:
        return RedisDetails(fault=str(error))
    except Refused as error:
        return RedisDetails(fault=str(error), code=error.code)


def _settings(redis: Session) -> dict[str, str]:
    """Read the Redis settings named in SETTINGS. It asks for all, since before version 7 `CONFIG GET` takes
    only one pattern.
    """
    return {name: value for name, value in redis.pairs("CONFIG", "GET", "*").items() if name in SETTINGS}


def _is_open(redis: Session) -> bool:
    flags = redis.pairs("ACL", "GETUSER", "default").get("flags", "")
    return "'nopass'" in flags


def _locks(redis: Session, databases: list[str]) -> list[Lock]:
    """The celery_once locks that still exist after a short pause, at most MOST_LOCKS. Their keys are left
    out, because they contain the tasks' arguments.
    """
    keys = {name: _keys(redis, name) for name in databases}
    if not any(keys.values()):
        return []
    time.sleep(PAUSE)
    locks = []
    for name in databases:
        redis.call("SELECT", name)
        for key in sorted(keys[name]):
            seconds_left = redis.call("TTL", key)
            if isinstance(seconds_left, int) and seconds_left != -2:
                locks.append(Lock(task_of(key), int(name), seconds_left, _idle_seconds(redis, key)))
    return locks[:MOST_LOCKS]


def _idle_seconds(redis: Session, key: str) -> int | None:
    try:
        seconds = redis.call("OBJECT", "IDLETIME", key)
    except Refused:  # Redis does not count idle time with an LFU policy
        return None
    return seconds if isinstance(seconds, int) else None


def task_of(key: str) -> str:
    """The task's name in the key of a celery_once lock, such as `qo_shop.tasks.bill_customer-7`."""
    named, dash, _ = key.removeprefix("qo_").partition("-")
    return named.rpartition("_")[0] if dash else named


def _keys(redis: Session, database: str) -> set[str]:
    redis.call("SELECT", database)
    deadline, cursor, found = time.monotonic() + SCAN, "", set[str]()
    while cursor != "0" and time.monotonic() < deadline:
        answer = redis.call("SCAN", cursor or "0", "MATCH", "qo_*", "COUNT", STEP)
        if not isinstance(answer, list) or not isinstance(answer[1], list):
            break
        found |= {str(key) for key in answer[1]}
        cursor = str(answer[0])
    return found
