"""The application and the workers of the scenes."""

import json
from contextlib import suppress

import celery
import celery.apps.worker


def shop(**settings):
    """An application that takes the stack's settings."""
    app = celery.Celery("shop")
    app.config_from_object("stack_settings")
    app.conf.update(settings)
    return app


def worker(app):
    """The consumer of a worker that was set up as by `celery worker -I rabbitry_probe`, and connected."""
    celery.signals.setup_logging.connect(lambda **_: None, weak=False)
    made = app.Worker(pool_cls="threads", include=["rabbitry_probe"], quiet=True, redirect_stdouts=False)
    made.on_start()
    made.consumer.connection = app.connection_for_read()
    return made.consumer


def start(consumer, name):
    """Start one of the consumer's steps; False when this Celery has none of that name."""
    steps = [step for step in consumer.blueprint.steps.values() if type(step).__name__ == name]
    for step in steps:
        step.start(consumer)
    return bool(steps)


class Reminders:
    """A worker with a prefetch of eight that has taken what it can of `count` tasks for tomorrow.

    It runs no task. `messages` are those that it has received.
    """

    def __init__(self, cluster, count):
        self.cluster, self.app, self.messages = cluster, shop(worker_concurrency=2), []

        @self.app.task(name="shop.remind")
        def remind(): ...

        self.send(count, countdown=86400)
        self.consumer = consumer = worker(self.app)
        celery.signals.task_received.connect(self.receive, weak=False)
        consumer.on_task_request = lambda request: None
        start(consumer, "Tasks")
        consumer.task_consumer.on_message = consumer.create_task_handler()
        consumer.task_consumer.consume()
        self.turn()

    def receive(self, request, **_):
        self.messages.append(request.message)

    def send(self, count, **options):
        for _ in range(count):
            task = self.app.amqp.as_task_v2(celery.uuid(), "shop.remind", **options)
            self.cluster.waiting.append((task.headers, json.dumps(task.body).encode()))

    def turn(self):
        for _ in range(200):
            with suppress(TimeoutError):
                self.consumer.connection.drain_events(timeout=0)
            callbacks, self.consumer.hub._ready = self.consumer.hub._ready, set()
            for callback in callbacks:
                callback()
