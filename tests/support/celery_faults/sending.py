"""The scenes in which a task is sent to a broker that is blocked, silent or away."""

import json
import os
import time
from contextlib import suppress
from copy import copy

import kombu.utils.functional
import redis
from amqp.exceptions import PreconditionFailed
from broker import Endless
from kombu.exceptions import OperationalError
from redis_scenes import Away
from workers import shop, worker


def send(app, **options):
    """What becomes of a send: `sent`, `hangs`, or the end of its error."""
    time.sleep = kombu.utils.functional.sleep = lambda _: None
    try:
        app.send_task("shop.sell", ignore_result=True, **options)
    except Endless:
        return "hangs"
    except Exception as error:
        return str(error).rpartition("the task ")[2] if type(error) is OperationalError else "fails"
    return "sent"


def confirm_timeout(cluster):
    """Three sends of a web server in an alarm and one after it, and how many messages the broker has got."""
    app, cluster.has_alarm = shop(), True
    seen = [send(app), send(app), send(app, queue="math")]
    if "hangs" in seen:
        return "hangs"
    cluster.end_alarm()
    return [*seen, send(app), len(cluster.published)]


def closing_in_an_alarm(cluster):
    app, cluster.has_alarm = shop(), True
    with app.connection_for_write() as connection:
        return send(app, connection=connection)


def silent_broker(cluster):
    """A send that gets no answer and the next one, and how many messages the broker has got."""
    app, cluster.unconfirmed = shop(), 1
    return [send(app), send(app), len(cluster.published)]


def killed_home(cluster):
    """A send to a classic queue whose node was killed, one to another queue, and how many have arrived."""
    app, cluster.homeless = shop(), {"math"}
    return [send(app, queue="math"), send(app), len(cluster.published)]


def new_leader(cluster, **options):
    """A send while the cluster replaces a lost host, and how many messages the broker has got."""
    app, cluster.election = shop(), 12
    return [send(app, **options), len(cluster.published)]


def new_leader_with_timeout(cluster):
    return new_leader(cluster, timeout=5)


def after_a_channel_error(cluster):
    """Whether a send is confirmed after the broker has closed the channel."""
    app, cluster.inequivalent = shop(), {"math"}
    with app.connection_for_write() as connection:
        send(app, connection=connection)
        try:
            connection.default_channel.queue_declare("math")
        except PreconditionFailed:
            return [send(app, connection=connection), cluster.published[-1][1]]
    return None


def options_assigned_late(cluster):
    """Whether sends are confirmed if the application replaces its options, and if it turns confirms off."""
    os.environ["RABBITRY_SETTINGS"] = json.dumps({"broker_transport_options.confirm_publish": True})
    for options in ({"max_retries": 3}, {"confirm_publish": False}):
        app = shop()
        assert app.conf.broker_transport_options["confirm_publish"]
        app.conf.broker_transport_options = options
        send(app, connection=app.connection_for_write())
    return [is_confirmed for _, is_confirmed in cluster.published]


def from_a_worker(cluster, settings=None, **options):
    app = worker(shop(broker_connection_timeout=0.001, **settings or {})).app
    cluster.refusals = 5000
    return "sent" if send(app, **options) == "sent" else "lost"


def waiting_sends(cluster):
    """What becomes of a worker's send while the broker refuses many connections."""
    return from_a_worker(cluster)


def own_retry_policy(cluster):
    return from_a_worker(cluster, {"task_publish_retry_policy": {"max_retries": 1}})


def no_retry(cluster):
    return from_a_worker(cluster, retry=False)


def full_queue(cluster):
    """A worker's send that the queue refuses."""
    cluster.refusing = {"tasks"}
    return send(worker(shop()).app) not in ("sent", "hangs")


def refusing_redis(cluster):
    """What becomes of a worker's send after each of these answers, with Redis as the broker."""
    os.environ["CELERY_BROKER_URL"], server, seen = "redis://r1/15", Away(), []
    app = worker(shop(broker_connection_timeout=0.001)).app
    send(app)
    for error in (
        redis.BusyLoadingError("Redis is loading the dataset in memory"),
        redis.ResponseError("command not allowed when used memory > 'maxmemory'."),
        redis.ResponseError("WRONGTYPE Operation against a key holding the wrong kind of value"),
        redis.AuthenticationError("invalid username-password pair or user is disabled."),
    ):
        # One error that is raised again and again keeps each attempt's connection, and so its open files.
        server.errors = [copy(error) for _ in range(2000)]
        seen.append("sent" if send(app) == "sent" else "fails")
    return seen


def worker_with_tls(cluster, settings=None, **options):
    """A worker's send in an alarm, and how many messages the broker has got."""
    app, cluster.has_alarm, cluster.socket_timeout = worker(shop(**settings or {})).app, True, 4
    return [send(app, **options), len(cluster.published)]


def worker_with_read_timeout(cluster):
    return worker_with_tls(
        cluster, {"broker_transport_options": {"confirm_publish": True, "read_timeout": 20}}
    )


def worker_with_timeout(cluster):
    return worker_with_tls(cluster, timeout=20)


def soft_limit_in_an_alarm(cluster):
    """Whether a worker can close the channel of a send that was interrupted, as kombu does at any error."""
    app, cluster.has_alarm = worker(shop()).app, True
    connection = app.connection_for_write()
    with suppress(Endless):
        connection.Producer().publish("task", exchange="tasks")
    with suppress(Endless):
        connection.release()
        return "closed"
    return "hangs"


def reply_after_a_task(cluster):
    """A reply in an alarm, by a worker whose own process has sent a task before, as with the pool threads."""
    consumer = worker(shop())
    node = consumer.app.control.mailbox.Node("default@web1", channel=consumer.connection.channel())
    send(consumer.app)
    cluster.has_alarm = True
    with suppress(Endless):
        node.reply("pong", "reply.celery.pidbox", "asker", "ticket")
        return "sent"
    return "hangs"


def reply_in_an_alarm(cluster):
    """A worker's reply to a command, and then its send of a task, when an alarm has begun."""
    app, cluster.has_alarm = worker(shop()).app, True
    app.connection_for_write().Producer().publish("pong", exchange="reply.celery.pidbox")
    return send(app)
