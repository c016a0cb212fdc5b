"""The scenes of scenes.py in which Redis is away, or holds a worker's messages."""

import asyncio
import json
import os
import threading
from types import SimpleNamespace

import celery
import redis
import redis.asyncio
from workers import shop, worker


class Away:
    """A Redis that answers each command with the next of `errors`, and then works."""

    def __init__(self):
        self.errors, self.done = [], []

        def execute(pipe, **_):
            commands, pipe.command_stack = pipe.command_stack, []
            for words, _options in commands:
                self.command(*words)
            return [1, 1, None, None]

        redis.Redis.execute_command = lambda _, *words, **__: self.command(*words)
        redis.client.Pipeline.execute = execute

    def command(self, name, *words):
        if self.errors:
            raise self.errors.pop()
        self.done.append((name, *words))
        return [1, 0, None, 0] if name == "EVALSHA" else None

    def fate(self, action, *errors):
        self.errors, self.done = list(errors), []
        try:
            action()
        except Exception:
            return "lost"
        return "stored" if {"SET", "SETEX", "ZADD", "EVALSHA"} & {one[0] for one in self.done} else "nothing"


def result_retries(cluster):
    """What becomes of a result and of a chord's part in a restart, and of a result after a wrong password."""
    import rabbitry_redis

    rabbitry_redis.PAUSE, server, app = 0, Away(), celery.Celery("shop")
    app.conf.update(json.loads(os.environ.get("SETTINGS", "{}")))
    worker(app)
    restart = redis.BusyLoadingError(), redis.ConnectionError()
    part, seen = SimpleNamespace(id="a", group="g", group_index=0), []

    def run():
        seen.append(server.fate(lambda: app.backend.store_result("a", 5, "SUCCESS"), *restart))
        seen.append(server.fate(lambda: app.backend.on_chord_part_return(part, "SUCCESS", 5), *restart))
        seen.append(
            server.fate(lambda: app.backend.store_result("a", 5, "SUCCESS"), redis.AuthenticationError())
        )

    # Each thread has a backend of its own.
    thread = threading.Thread(target=run)
    thread.start()
    thread.join()
    return seen


def spawned_child(cluster):
    """What becomes of a result in a restart: in a web server, and then in a child that inherits nothing."""
    server, app, seen = Away(), celery.Celery("shop"), []
    for _ in range(2):
        seen.append(server.fate(lambda: app.backend.store_result("a", 5, "SUCCESS"), redis.ConnectionError()))
        celery.signals.worker_process_init.send(sender="default@web1")
    return seen


def renewed_holds(cluster):
    """How often a worker renews its messages, and by which command, if it has acknowledged one of two."""
    import rabbitry_redis

    os.environ["CELERY_BROKER_URL"], server = "redis://r1/15", Away()
    redis.Redis.ping = lambda _: True
    rabbitry_redis.keep_renewing = lambda consumer, interval: server.done.append(("every", interval))
    consumer = worker(shop(broker_transport_options={"visibility_timeout": 60}))
    for thread in threading.enumerate():
        if thread.name == "rabbitry-holds":
            thread.join()
    if not server.done:
        return []
    channel = consumer.connection.channel()
    channel.do_restore, consumer.task_consumer = False, SimpleNamespace(channel=channel)
    channel.qos._delivered.update(done=None, held=None)
    channel.qos.ack("done")
    rabbitry_redis.renew(consumer)
    (_, interval), (command, key, option, _time, *tags) = server.done[0], server.done[-1]
    return [interval, command, key, option if isinstance(option, str) else option.decode(), tags]


def missing_user(cluster):
    """The users of clients with the application's password, with another one, and with their own user."""

    async def connect(self):
        return self.username

    os.environ["CELERY_RESULT_BACKEND"] = "redis://rabbitry-shop:a%2Fb@r1/1"
    redis.Connection.connect, redis.asyncio.Connection.connect = lambda self: self.username, connect
    assert shop().loader
    return [
        redis.Connection(password="a/b").connect(),
        redis.SSLConnection(password="a/b").connect(),
        asyncio.run(redis.asyncio.Connection(password="a/b").connect()),
        redis.Connection(password="other").connect(),
        redis.Connection(username="own", password="a/b").connect(),
    ]
