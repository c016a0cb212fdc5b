"""Celery's loader on this stack (CELERY_LOADER): it decides of delivery what the application leaves open.

Whatever the application's own settings say wins. An application that reads no settings gets all of
stack_settings, by CELERY_CONFIG_MODULE.
"""

import logging
import os
from collections.abc import Iterable, Mapping
from typing import Any

import rabbitry_patches
from celery.app.utils import Settings
from celery.loaders.app import AppLoader
from kombu import Queue

# How the broker's certificate is checked; an application that reads no settings of the stack needs it too.
ENCRYPTION = ("broker_use_ssl", "redbeat_redis_use_ssl")
URLS = ("CELERY_BROKER_URL", "CELERY_RESULT_BACKEND", "RABBITRY_RESULT_BACKEND")
# The transport option that says after how many seconds Redis gives a task to another worker.
TRANSPORT, VISIBILITY = "broker_transport_options", "visibility_timeout"
# What only classic queues have: with one of these, a queue cannot be of the stack's type.
CLASSIC = {"x-max-priority", "x-queue-mode"}


class Loader(AppLoader):
    """Celery's own loader, which adds the stack's defaults to the settings that it reads."""

    def __init__(self, *args: Any, **options: Any) -> None:
        super().__init__(*args, **options)
        # An application has its loader before its first connection.
        rabbitry_patches.patch_client()

    def config_from_object(self, obj: Any, silent: bool = False) -> bool:
        found: bool = super().config_from_object(obj, silent)
        if self.app.configured:
            # `app.add_defaults` fails while settings are read for a second time.
            self.app.on_after_configure.connect(add_defaults)
        else:
            # Celery asks once it knows all that the application says, and before any receiver of that signal.
            self.app.add_defaults(lambda: defaults(self.app.conf))
        return found

    def on_worker_init(self) -> None:
        """Limit what is logged of each task."""
        if os.environ.get("RABBITRY_TASK_LOG") == "no":
            for name in ("celery.worker.strategy", "celery.app.trace"):
                logging.getLogger(name).setLevel(logging.WARNING)


def add_defaults(source: Settings, **_: object) -> None:
    """Complete the settings that an application has read anew."""
    source.add_defaults(defaults(source))


def old_name(name: str) -> str:
    """What Celery 3 called a setting that this file reads; applications may still use these names."""
    return name.replace("task_", "celery_", 1).upper()


def defaults(conf: Settings) -> dict[str, Any]:
    """The stack's queues and exchange, by the names of Celery's settings, as far as `conf` says nothing.

    Queues that the application declares itself are completed in place.
    """
    names = [name for name in os.environ.get("RABBITRY_QUEUES", "").split(",") if name]
    if not names:
        return {}
    kind = os.environ.get("RABBITRY_QUEUE_TYPE", "classic")
    own = Settings({}, conf.maps[:-1], keys=(old_name,), prefix=conf.prefix)
    if own.get("task_queue_max_priority"):
        # Celery gives it to each of its queues.
        kind = "classic"
    # Where the inventory names no queue, the stack consumes all that the application has.
    consumed = None if os.environ.get("RABBITRY_OWN_QUEUES") else names
    complete(own.get("task_queues") or (), consumed, kind)
    # Celery's default queue is `celery`: where the stack has one of that name, it is meant.
    given: dict[str, Any] = {
        **connection(own),
        "task_queues": [Queue(name, routing_key=name, queue_arguments=typed({}, kind)) for name in names],
        "task_default_queue": "celery" if "celery" in names else names[0],
        "task_default_queue_type": kind,
    }
    if not (own.get("task_default_exchange") or own.get("task_default_exchange_type")):
        given |= {"task_default_exchange": os.environ["RABBITRY_EXCHANGE"]}
        given |= {"task_default_exchange_type": "topic"}
    if kind != "classic" and not own.get("task_create_missing_queue_type"):
        given |= {"task_create_missing_queue_type": kind, "task_create_missing_queue_exchange_type": "topic"}
    return {name: value for name, value in given.items() if own.get(name) is None}


def connection(own: Settings) -> dict[str, Any]:
    """How a client connects to the stack's broker; transport options of its own are completed in place."""
    broker, *backends = (os.environ.get(name, "") for name in URLS)
    is_redis = broker.startswith("redis")
    is_encrypted = broker.startswith("amqps") or any(url.startswith("rediss") for url in backends)
    if not (is_redis or is_encrypted or os.environ.get("RABBITRY_CA_FILE")):
        return {}
    import stack_settings

    given = {name: getattr(stack_settings, name) for name in ENCRYPTION if hasattr(stack_settings, name)}
    if not is_redis:
        return given
    options = getattr(stack_settings, TRANSPORT)
    if own.get(TRANSPORT) is not None:
        own[TRANSPORT].setdefault(VISIBILITY, options[VISIBILITY])
    return {**given, TRANSPORT: options}


def typed(arguments: Mapping[str, Any] | None, kind: str) -> dict[str, Any]:
    """A queue's arguments with the type that it was declared with: RabbitMQ refuses any other."""
    given = dict(arguments or {})
    return given if CLASSIC & set(given) else {**given, "x-queue-type": kind}


def complete(queues: Iterable[Any], names: Iterable[str] | None, kind: str) -> None:
    """Give the application's own queues their type in the stack, and a binding where they have none.

    Without `names` all of them are the stack's.
    """
    if isinstance(queues, Mapping):
        # Celery's older form: {name: options of the queue}.
        for name, options in queues.items():
            if (names is None or name in names) and isinstance(options, dict):
                options["queue_arguments"] = typed(options.get("queue_arguments"), kind)
        queues = queues.values()
    for queue in queues:
        if not isinstance(queue, Queue):
            continue
        can_be_typed = queue.durable and not (queue.exclusive or queue.auto_delete or queue.max_priority)
        if can_be_typed and (names is None or queue.name in names):
            queue.queue_arguments = typed(queue.queue_arguments, kind)
        if not queue.exchange.name:
            # Celery binds it by the default queue's key, so that it gets the tasks of that one as well.
            queue.routing_key = queue.routing_key or queue.name
