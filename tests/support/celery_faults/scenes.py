"""Causes the fault of each patch, in whichever Python runs this file; no scene opens a socket.

Reads a list of [scene, variables] and prints what each scene returns. Each runs in a process of its own.
"""

import faulthandler
import json
import logging
import multiprocessing
import os
import re
import sys
import threading
from concurrent.futures import ProcessPoolExecutor, ThreadPoolExecutor
from contextlib import suppress
from functools import partial
from importlib.util import find_spec
from types import SimpleNamespace
from unittest.mock import Mock

import celery
import celery.apps.worker
import kombu
import redis
import sending
from amqp.exceptions import MessageNacked, ResourceLocked
from broker import Cluster, Endless
from celery.utils.imports import symbol_by_name
from kombu.transport import pyamqp
from redis_scenes import missing_user, renewed_holds, result_retries, spawned_child  # noqa: F401 - they are scenes
from workers import Reminders, shop, start, worker

LOG = []


def events(consumer):
    """The dispatcher that the worker makes for its events."""
    consumer.amqheartbeat = 0  # the stand-in has no descriptor for the loop
    start(consumer, "Events")
    return consumer.event_dispatcher


def refused_commands(cluster):
    """A web server revokes a task, while the first node is down."""
    cluster.down, cluster.refusing = {"q1"}, {"celery.pidbox"}
    try:
        shop().control.revoke("a")
    except (Endless, MessageNacked):  # the oldest py-amqp raises; with the others kombu repeats
        return "refused"
    return f"sent {len(cluster.published)} by {cluster.connects[-1]}"


def refused_messages(cluster):
    """The exchanges whose refusal reaches the sender."""
    cluster.refusing = {"celery.pidbox", "reply.celery.pidbox", "celeryev", "tasks", ""}
    producer, found = shop().connection_for_write().Producer(), []
    for name in sorted(cluster.refusing):
        try:
            producer.publish("text", exchange=name)
        except MessageNacked:
            found.append(name)
    return found


def own_transport(cluster):
    """Whether a class in `broker_transport` is in use before and after a failover."""
    own = type("Own", (pyamqp.Transport,), {})
    connection = shop(broker_transport=own).connection_for_write()
    before = isinstance(connection.transport, own)
    connection.maybe_switch_next()
    return [before, isinstance(connection.transport, own)]


def sentinel_port(cluster):
    """The ports at which a web server looks for the stack's master, and for another one."""
    state = {"ip": "10.0.0.1", "port": 6379, "is_master": True, "is_sdown": False, "is_odown": False}
    state["num-other-sentinels"] = 2
    redis.Redis.sentinel_masters = lambda *_, **__: {"stack": state, "another": state}
    pool = shop().backend.client.connection_pool
    return [pool.get_master_address()[1], pool.sentinel_manager.discover_master("another")[1]]


def delivery_limit(cluster):
    """How often a task that always kills its child is given back, of 30 times; and the failures stored."""
    app, failures, said = shop(), [], []

    @app.task(name="shop.leak")
    def task(number): ...

    task.backend = SimpleNamespace(mark_as_failure=lambda name, why, **_: failures.append([name, str(why)]))
    worker(app)
    is_redis = os.environ["CELERY_BROKER_URL"].startswith("redis")
    while len(said) < 30 and all(said):
        headers, properties, body, _ = app.amqp.as_task_v2("a", task.name, (1,))
        headers |= {} if is_redis or not said else {"x-acquired-count": len(said)}
        message = SimpleNamespace(headers=headers, properties=properties, delivery_info={}, body=body)
        request = symbol_by_name(task.Request)(
            message, app=app, task=task, decoded=True, on_reject=lambda _, __, requeue: said.append(requeue)
        )
        request.reject(requeue=True)
    return [sum(said), failures]


def unconfirmed_events(cluster):
    """Whether a confirm is waited for: of the worker's event, of a task's own event, of a task."""
    app = shop(event_exchange="audit")
    events(worker(app)).send("worker-heartbeat")
    with app.events.default_dispatcher() as own:
        own.send("task-progress")
    app.send_task("shop.sell", ignore_result=True)
    return [confirmed for _, confirmed in cluster.published]


def running_tasks(cluster):
    """The jobs whose ends a pool still waits for after a lost connection."""
    from celery.concurrency.asynpool import RUN, AsynPool

    worker(shop())
    pool = Mock(_state=RUN, synack=False, _active_writers=set(), _cache={})
    for name in ("begun", "waiting"):
        pool._cache[name] = job = Mock(_accepted=name == "begun", _writer=lambda: None, ready=lambda: False)
        job.discard = partial(pool._cache.pop, name)
    pool._all_inqueues, pool._fileno_to_inq, pool._busy_workers = set(), {}, set()
    AsynPool.flush(pool)
    return [*pool._cache]


def gathered_events(cluster):
    """Messages for the events of ten tasks, with a turn of the loop after each: at once, and later."""
    consumer = worker(shop())
    dispatcher, hub = events(consumer), consumer.hub
    for _ in range(10):
        for name in ("received", "started", "succeeded"):
            dispatcher.send(f"task-{name}")
        for callback in list(hub._ready):
            callback()
        hub._ready.clear()
    at_once = len(cluster.published)
    for scheduled in hub.timer.queue:
        scheduled.entry()
    return [at_once, len(cluster.published)]


def last_events(cluster):
    """Messages of events before and after the worker's loop ends."""
    consumer = worker(shop())
    events(consumer).send("task-succeeded")
    before = len(cluster.published)
    consumer.hub.close()
    return [before, len(cluster.published)]


def countdown_prefetch(cluster):
    """How many of twenty tasks for tomorrow a worker takes."""
    return len(Reminders(cluster, 20).messages)


def lost_host(cluster):
    """How many of twenty tasks for tomorrow a worker holds, and how many would stay with a lost host."""
    cluster.version = os.environ.get("RABBITMQ", cluster.version)
    Reminders(cluster, 20)
    return [cluster.held(), cluster.held() - cluster.held(also_cancelled=False)]


def backlog_after_countdowns(cluster):
    """Forty countdown tasks end before a backlog. The most of its tasks that the worker has reserved at once,
    how many it has in the end, and how many tasks were ever with a cancelled consumer.
    """
    reminders, most, cancelled = Reminders(cluster, 40), 0, 0
    reminders.send(200)
    for number in range(100):
        message = reminders.messages[number]
        message.ack() if number % 3 else message.reject()
        reminders.turn()
        most = max(most, cluster.held() - max(0, 39 - number))
        cancelled += cluster.held() - cluster.held(also_cancelled=False)
    return [most, cluster.held(), cancelled]


def command_queue(cluster):
    """A worker loses its node, and listens for commands at the next one."""
    consumer = worker(shop())
    start(consumer, "Control")
    cluster.down = {"q1"}
    consumer.connection.maybe_switch_next()
    try:
        start(consumer, "Control")
    except (ResourceLocked, kombu.exceptions.InconsistencyError):
        return "refused"
    return f"listens at {cluster.connects[-1]}"


def short_mingle(cluster):
    """Whether a starting worker waits for answers: alone, beside another worker, and while a node is down."""
    consumer, asked, waited = worker(shop()), [], []
    consumer.app.control.inspect = lambda **_: SimpleNamespace(hello=lambda *_: asked.append("hello"))
    for cluster.unbound, cluster.refusing in (({"celery.pidbox"}, ()), ((), ()), ((), {"celery.pidbox"})):
        asked.clear()
        start(consumer, "Mingle")
        waited.append(bool(asked))
    return waited


def delayed_delivery(cluster):
    """The nodes at which a worker of the second one declares the queues of countdown tasks."""
    consumer = worker(shop())
    consumer.connection.maybe_switch_next()
    return sorted(set(cluster.connects)) if start(consumer, "DelayedDelivery") else "no such step"


def exact_bindings(cluster):
    """The queues that a countdown task with the routing key `bulk.mails` reaches, and one with `mails`."""
    os.environ["RABBITRY_EXACT_KEYS"] = "mails"
    from stack_settings import stack_queue

    queues = [stack_queue("mails"), stack_queue("bulk.mails")]
    if not start(worker(shop(task_queues=queues, task_default_queue="mails")), "DelayedDelivery"):
        return "no such step"

    def reached(key):
        patterns = [(queue, one.replace(".", r"\.").replace("*", "[^.]+")) for queue, one in cluster.bindings]
        found = {queue for queue, one in patterns if re.fullmatch(one.replace("#", ".*"), "0." * 28 + key)}
        return sorted(found & {"mails", "bulk.mails"})

    return [reached("bulk.mails"), reached("mails")]


def missing_queues(cluster):
    """The arguments of a queue that an application with Celery's defaults only names."""
    os.environ["RABBITRY_DEFAULTS"] = "celery"
    return celery.Celery("shop").amqp.queues["mails"].queue_arguments


def short_countdowns(cluster):
    """The seconds for which the broker is to hold tasks with countdowns of half a second, and of five."""
    app, keys = shop(), []
    celery.signals.before_task_publish.connect(lambda routing_key, **_: keys.append(routing_key), weak=False)
    try:
        for countdown in (0.5, 5):
            app.send_task("shop.sell", countdown=countdown, ignore_result=True)
    except ValueError:
        return "refused"
    return [int("0" + re.sub(r"\D", "", key), 2) for key in keys]


def retried(came_by, headers=None):
    """What a worker publishes for the retry of a task that has come by this exchange and routing key."""
    app, sent = shop(), []

    @app.task(name="shop.report", ignore_result=True)
    def report(): ...

    worker(app)
    celery.signals.before_task_publish.connect(lambda **message: sent.append(message), weak=False)
    delivery = dict(zip(("exchange", "routing_key"), came_by, strict=True))
    report.push_request(id="a", args=(), called_directly=False, delivery_info=delivery, headers=headers)
    report.retry(countdown=2, throw=False)
    return sent[0]


def retry_queue(cluster):
    """The queues of the retries of a task of the queue `math`: its first one, and one after a countdown."""
    ways = ("tasks", "math"), ("celery_delayed_0", "0." * 26 + "1.0.math")
    return [retried(way)["routing_key"].rpartition(".")[2] for way in ways]


def retry_headers(cluster):
    """Which of a task's headers its retry has: those that RabbitMQ added with a countdown, and its own."""
    headers = {"x-death": [], "x-first-death-queue": "celery_delayed_1", "customer": 7}
    return sorted(headers.keys() & retried(("tasks", "default"), headers)["headers"].keys())


def quorum_prefetch(cluster):
    """Whether a worker of a queue with priorities asks RabbitMQ 3 for a prefetch of the whole channel."""
    cluster.version = "3.10.8"
    app = shop(task_queues=[kombu.Queue("default", routing_key="default", max_priority=9)])
    app.amqp.queues.select(["default"])
    start(worker(app), "Tasks")
    return cluster.is_prefetch_global


def shared_lock(cluster):
    """Whether another thread extends beat's lock while the broker holds up a message."""
    import rabbitry_redbeat

    extended = threading.Event()

    def execute(client, command, *words, **options):
        if command == "EVALSHA" and threading.current_thread() is not threading.main_thread():
            extended.set()
        return 1

    redis.Redis.execute_command = execute
    app = shop(redbeat_redis_url="redis://r1", redbeat_redis_options={})
    scheduler = SimpleNamespace(app=app, lock_key="lock", lock_timeout=6, max_interval=1)
    scheduler.connection = SimpleNamespace(connected=True)
    if find_spec("redbeat"):
        from redbeat.schedulers import acquire_distributed_beat_lock

        acquire_distributed_beat_lock(SimpleNamespace(scheduler=scheduler))
    else:  # as that function does
        scheduler.lock = redis.Redis("r1").lock("lock", timeout=6, sleep=1)
        scheduler.lock.acquire()
    rabbitry_redbeat.LOOP = 0.01
    rabbitry_redbeat.blocked.set()
    with rabbitry_redbeat.holding(scheduler), suppress(redis.exceptions.LockError, AttributeError):
        if "shared_lock" in sys.modules["rabbitry_patches"].applied:
            extended.wait(30)
        else:  # no thread of ours tries it then
            ThreadPoolExecutor().submit(scheduler.lock.extend, 6).result()
    return extended.is_set()


def settings_read_twice(cluster):
    """The default queue and exchange that the loader leaves an application with, after each reading."""
    app, found = celery.Celery("shop"), []
    for settings in ({"task_serializer": "json"}, {"CELERY_DEFAULT_QUEUE": "math"}):
        app.config_from_object(settings)
        found.append([app.conf.task_default_queue, app.conf.task_default_exchange])
    return found


def only_settings(cluster):
    """The functions and classes of the libraries that an import of the stack's modules replaces."""
    import celery.app.amqp
    import celery.app.events

    owners = pyamqp.Connection, redis.Sentinel, celery.app.amqp.AMQP, celery.app.events.Events, celery.Task
    before = [dict(vars(owner)) for owner in owners]
    for name in ("stack_settings", "stack_django", "rabbitry_patches", "rabbitry_probe", "rabbitry_beat"):
        __import__(name)
    return [owner.__name__ for owner, was in zip(owners, before, strict=True) if vars(owner) != was]


def a_web_server(cluster):
    shop().send_task("shop.sell", ignore_result=True)


def a_worker(cluster):
    """A worker after the statement in the variable `BEFORE`, which stands for another release."""
    exec(os.environ.get("BEFORE", ""))
    events(worker(shop())).send("worker-heartbeat")
    return len(cluster.published)


def play(case):
    # A scene without an end says where it is, and does not outlive the tests.
    faulthandler.dump_traceback_later(120, exit=True)
    scene, variables = case
    os.environ.update(variables)
    handler = logging.Handler()
    handler.emit = lambda record: LOG.append(record.getMessage())
    logging.getLogger("rabbitry_patches").addHandler(handler)
    logging.getLogger("rabbitry_patches").setLevel(logging.INFO)
    seen = (globals().get(scene) or getattr(sending, scene))(Cluster())
    applied = getattr(sys.modules.get("rabbitry_patches"), "applied", ())
    return {"seen": seen, "applied": sorted(applied), "log": LOG, "celery": celery.VERSION[:3]}


if __name__ == "__main__":
    played = []
    for case in json.load(sys.stdin):
        with ProcessPoolExecutor(1, multiprocessing.get_context("fork")) as pool:
            played.append(pool.submit(play, case).result())
    # Only now: a child that is forked later would print its copy of the buffer too.
    print(json.dumps(played))
