"""The work of the patches for Redis, which rabbitry_patches.py describes and applies."""

from __future__ import annotations

import json
import logging
import math
import os
import sys
import time
from collections.abc import Callable
from functools import partial, partialmethod
from pathlib import Path
from random import SystemRandom
from threading import Thread
from typing import Any
from urllib.parse import unquote, urlsplit

from celery.backends import redis as backends
from celery.backends.redis import RedisBackend, redis
from rabbitry_loader import OFFERED, Own

# Seconds for which a process waits for Redis, as `describe` says; and at most between two attempts.
PATIENCE, PAUSE = 300.0, 1.0
CLAIM = "redis.call('SET', ckey, claim_token"
# The most seconds between two renewals: other clients return messages too, by kombu's timeout of an hour.
RAREST = 300.0
# Seconds until a renewal that has failed is tried again, and for an answer of Redis.
RETRY, TIMEOUT = 1.0, 10.0
# Messages in one command, during which Redis serves nobody else.
AT_ONCE = 1000

logger = logging.getLogger("rabbitry_patches")


class Outages:
    """Repeats a process' commands while Redis is away or loads its data.

    The `seconds` count for an outage, and not for each command: after them tasks run at their usual pace.
    """

    def __init__(self, seconds: float) -> None:
        self.seconds = seconds
        self.first_failure = self.last_failure = -math.inf

    def repeat(self, command: Callable[..., Any], *args: Any, **options: Any) -> Any:
        while True:
            try:
                answer = command(*args, **options)
            except (redis.ConnectionError, redis.TimeoutError) as error:
                if isinstance(error, redis.AuthenticationError) or not self.may_wait(error):
                    raise
                # Not in step: before Celery 5.7 two parts that end a chord together both send its callback.
                time.sleep(SystemRandom().uniform(0, PAUSE))
            else:
                self.last_failure = -math.inf
                return answer

    def may_wait(self, error: Exception) -> bool:
        now = time.monotonic()
        if now - self.last_failure > PATIENCE:
            self.first_failure = now
            logger.warning("Results wait up to %.0f s for Redis: %s", self.seconds, error)
        self.last_failure = now
        return now - self.first_failure < self.seconds

    def cover(self, backend: Any) -> Any:
        """Make the client of a Redis `backend` wait, and return the backend."""
        if isinstance(backend, RedisBackend):
            client = backend.client
            client.execute_command = partial(self.repeat, client.execute_command)
            client.pipeline = partial(self.pipeline, client.pipeline)
        return backend

    def pipeline(self, make: Callable[..., Any], *args: Any, **options: Any) -> Any:
        pipe = make(*args, **options)

        def attempt(commands: list[Any], *args: Any, **options: Any) -> Any:
            pipe.command_stack = list(commands)  # a pipeline that fails forgets them
            return type(pipe).execute(pipe, *args, **options)

        def execute(*args: Any, **options: Any) -> Any:
            run = partial(attempt, pipe.command_stack, *args, **options)
            # On a new connection nothing would be watched.
            return run() if pipe.watching else self.repeat(run)

        pipe.execute = execute
        return pipe


def patience(app: Any) -> float:
    """The seconds to wait for Redis: PATIENCE, unless the application limits its retries itself."""
    # Only the first reading of a setting completes `app.conf`.
    retries, conf = app.conf.get("result_backend_max_retries"), app.conf
    if Own(conf.maps[:-1], conf.prefix).get("result_backend_always_retry") is False:
        return 0
    if retries in (None, math.inf, getattr(sys.modules.get(OFFERED), "result_backend_max_retries", None)):
        return PATIENCE
    return float(retries * conf.get("result_backend_max_sleep_between_retries_ms", 10_000) / 1000)


def wait_for_redis(app: Any) -> None:
    """Make the application's result backend wait in this process, where each thread has its own.

    `result_backend_always_retry` leaves chords out, and would also hold up a web request that reads a result.
    """
    if seconds := patience(app):
        outages, make = Outages(seconds), app._get_backend
        outages.cover(app.backend)
        app._get_backend = lambda: outages.cover(make())
        if script := getattr(backends, "CHORD_PART_RETURN_LUA", ""):
            # Celery 5.7: a chord's last part that has lost the answer must recognise its own claim.
            backends.CHORD_PART_RETURN_LUA = script.replace(CLAIM, f"done_marker == claim_token or {CLAIM}")
    # As from Celery 5.5 on; without it `result_backend_always_retry` has no effect.
    if "exception_safe_to_retry" not in vars(RedisBackend):
        RedisBackend.exception_safe_to_retry = lambda self, error: isinstance(error, self.connection_errors)


def renew(consumer: Any) -> None:
    """Begin the visibility timeout of a worker's unacknowledged messages anew, if they are still in Redis.

    As with RabbitMQ, a lost connection ends the hold: the worker has dropped those, which must return.
    """
    qos = (tasks := consumer.task_consumer) and tasks.channel.qos
    if not (tags := qos and sorted(set(qos._delivered) - qos._dirty)):
        return
    timeouts = {"socket_timeout": TIMEOUT, "socket_connect_timeout": TIMEOUT}
    with consumer.app.connection_for_read(transport_options=timeouts) as connection:
        channel = connection.channel()
        for first in range(0, len(tags), AT_ONCE):
            times = dict.fromkeys(tags[first : first + AT_ONCE], time.time())
            channel.client.zadd(channel.unacked_index_key, times, xx=True)


def keep_renewing(consumer: Any, interval: float) -> None:
    pause = interval
    while True:
        time.sleep(pause)
        try:
            renew(consumer)
            pause = interval
        except Exception as error:
            if pause == interval:
                logger.warning("The worker cannot renew its hold on its tasks, and tries again: %r", error)
            pause = min(RETRY, interval / 2)


def renew_holds(worker: Any) -> None:
    """Renew in a thread: the worker's loop stands still during a task of the pool `solo`, and in a stop."""
    timeout = (worker.app.conf.broker_transport_options or {}).get("visibility_timeout") or 3600
    arguments = worker.consumer, min(RAREST, timeout / 4)
    Thread(target=keep_renewing, args=arguments, name="rabbitry-holds", daemon=True).start()


def use_port_for_clients() -> None:
    """Make Sentinel name the stack's master with the port that its clients use."""
    from redis.sentinel import Sentinel

    stack = json.loads(Path(__file__).with_name("stack_settings.json").read_text(encoding="utf-8"))
    master = stack["settings"].get("result_backend_transport_options", {}).get("master_name")
    usual = Sentinel.discover_master

    def discover_master(self: Sentinel, service_name: str, *args: Any, **options: Any) -> Any:
        found = usual(self, service_name, *args, **options)
        return (
            (found[0], stack["master_port"]) if service_name == master and "master_port" in stack else found
        )

    Sentinel.discover_master = discover_master


def add_missing_user() -> None:
    """Give the user in the stack's URL to each connection that has this user's password, and no user."""
    login = urlsplit(os.environ.get("CELERY_RESULT_BACKEND") or os.environ["RABBITRY_RESULT_BACKEND"])

    def connect(self: Any, usual: Callable[..., Any], *args: Any, **options: Any) -> Any:
        if not self.username and self.password == unquote(login.password or ""):
            self.username = login.username
        return usual(self, *args, **options)

    for kind in (redis.Connection, redis.asyncio.Connection):
        kind.connect = partialmethod(connect, kind.connect)
