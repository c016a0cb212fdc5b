"""Celery's loader on this stack (CELERY_LOADER): it adds the stack's settings below the application's own.

It reads only environment variables, which plugin_utils/stack/loader_variables.py describes. The attribute
`added` of an application's loader has each setting that it gave; `./inv describe` shows them.
"""

from __future__ import annotations

import json
import logging
import os
import time
from collections.abc import Iterable, Mapping, Sequence
from functools import lru_cache
from importlib import import_module
from typing import Any
from urllib.parse import unquote, urlsplit

import rabbitry_patches
from celery.app.defaults import NAMESPACES, flatten
from celery.app.utils import Settings
from celery.loaders.app import AppLoader
from celery.signals import before_task_publish, celeryd_after_setup, worker_process_init
from kombu import Exchange, Queue
from kombu.transport import TRANSPORT_ALIASES

OFFERED = "stack_settings"
# What only classic queues have: with one of these, a queue cannot be of the stack's type.
CLASSIC = {"x-max-priority", "x-queue-mode"}
TYPE = "x-queue-type"
SENTINELS = "result_backend_transport_options.sentinel_kwargs"
CONFIRMS = "broker_transport_options.confirm_publish"
# The header with the time at which a task was sent, in seconds since 1970.
SENT = "rabbitry_sent"


class Loader(AppLoader):
    """A Celery loader that reads an application's configuration as usual, and adds the stack's settings to
    it.
    """

    def __init__(self, *args: Any, **options: Any) -> None:
        super().__init__(*args, **options)
        self.added: dict[str, Any] = {}
        # What stands in for the configuration of an application that names none.
        self.in_place: dict[str, Any] = {}
        self.gives_queues = True
        # An application has its loader before its first connection.
        rabbitry_patches.patch_client()
        # For workers that are started by hand, and for children that are spawned, as on macOS.
        for signal in (celeryd_after_setup, worker_process_init):
            signal.connect(rabbitry_patches.patch_for_redis)
        if CONFIRMS in stack_settings():
            import_module("rabbitry_sending").confirm_by_default(self.app)
        if records_outcomes():
            before_task_publish.connect(stamp, weak=False)
        if TRANSPORT_ALIASES["amqps"].startswith("kombu."):
            TRANSPORT_ALIASES["amqps"] = "rabbitry_tls:Transport"

    def config_from_object(self, obj: Any, silent: bool = False) -> bool:
        found: bool = super().config_from_object(obj, silent)
        self.in_place, self.gives_queues = {}, True
        if self.app.configured:
            # `app.add_defaults` fails while settings are read for a second time.
            self.app.on_after_configure.connect(self.add_defaults)
        else:
            # Celery asks once it knows all that the application says, and before any receiver of that signal.
            self.app.add_defaults(lambda: self.defaults(self.app.conf))
        return found

    def read_configuration(self, env: str = "CELERY_CONFIG_MODULE") -> Any:
        """Return the configuration of an application that does not call `config_from_object`: the module that
        `env` names, which may be the stack's own; None without one.
        """
        self.app.on_after_configure.connect(self.add_defaults)
        self.gives_queues = follows_celery()
        module = os.environ.get(env)
        if module and module != OFFERED:
            return super().read_configuration(env)
        if module:
            offered = import_module(OFFERED)
            self.in_place = {
                name: getattr(offered, name) for name in offered.__all__ if name != "stack_queue"
            }
        # At once, since an earlier receiver of that signal may make tasks, which copy their settings.
        self.in_place.update({name: value for name, value in stack_settings().items() if "." not in name})
        return self.in_place or None

    def add_defaults(self, source: Settings, **_: object) -> None:
        source.add_defaults(self.defaults(source))

    def defaults(self, conf: Settings) -> dict[str, Any]:
        """Return the stack's values for the settings that the application leaves unset in `conf`. Its own
        queues and option dictionaries are completed in place.
        """
        own = Own([layer for layer in conf.maps[:-1] if layer is not self.in_place], conf.prefix)
        wanted = {**stack_settings(), **(queue_settings(own) if self.gives_queues else {})}
        whole = {name: value for name, value in wanted.items() if "." not in name}
        given = {name: value for name, value in whole.items() if own.get(name) is None}
        self.added = {
            **{name: value for name, value in self.in_place.items() if own.get(name) is None},
            **given,
        }
        for name in wanted.keys() - whole.keys():
            setting, _, key = name.partition(".")
            options = own.get(setting)
            if options is None:
                options = self.in_place.get(setting) or given.setdefault(setting, {})
            if key not in options:
                options[key] = self.added[name] = wanted[name]
        if scheduler := os.environ.get("RABBITRY_SCHEDULER"):
            # It wins over the settings, as `celery beat -S` does.
            conf.update(dict.fromkeys(own.names("beat_scheduler")[:-1], scheduler))
            self.added["beat_scheduler"] = scheduler
        return given

    def on_worker_init(self) -> None:
        """Prepare a worker or beat: its sends wait for the broker, what needs a result backend is turned off
        if there is none, and so is the task log if that is asked for.
        """
        from celery.backends.base import DisabledBackend

        rabbitry_patches.patch_service(self.app)
        conf = self.app.conf
        if conf.get("worker_deduplicate_successful_tasks") and isinstance(self.app.backend, DisabledBackend):
            # Celery would ask the missing backend about each redelivered task, and fail it.
            conf.worker_deduplicate_successful_tasks = False
        if os.environ.get("RABBITRY_TASK_LOG") == "no":
            for name in ("celery.worker.strategy", "celery.app.trace"):
                logging.getLogger(name).setLevel(logging.WARNING)


class Own:
    """The Celery settings that the application sets itself, without the defaults of Celery and of
    the stack.
    """

    def __init__(self, sources: Sequence[Any], prefix: str | None) -> None:
        self.sources, self.prefix = sources, prefix or ""

    def names(self, setting: str) -> list[str]:
        """Return the names under which an application may give a setting: with its namespace prefix, plain,
        and as in Celery 3.
        """
        prefixed = (self.prefix + setting).upper() if self.prefix.isupper() else self.prefix + setting
        return [prefixed, setting, old_name(setting)]

    def get(self, setting: str) -> Any:
        values = (source.get(name) for source in self.sources for name in self.names(setting))
        return next((value for value in values if value is not None), None)


@lru_cache(maxsize=None)
def old_name(setting: str) -> str:
    """What Celery 3 called a setting; applications may still use these names."""
    option = dict(flatten(NAMESPACES)).get(setting)
    return min(option.old if option and option.old else [setting]).upper()


def records_outcomes() -> bool:
    return os.environ.get("RABBITRY_TASK_OUTCOMES") != "no"


def stamp(headers: dict[str, Any] | None = None, **_: object) -> None:
    """Add the time of sending to a task's headers, so that a worker can tell how long the task has waited."""
    if headers is not None:
        headers[SENT] = time.time()


def follows_celery() -> bool:
    """Whether settings that the application leaves unset get Celery's defaults, not those of
    stack_settings.
    """
    return os.environ.get("RABBITRY_DEFAULTS") == "celery"


def stack_settings() -> dict[str, Any]:
    """Return the Celery settings that the stack gives the application, from RABBITRY_SETTINGS. A name `a.b`
    is the key `b` of the setting `a`.
    """
    settings: dict[str, Any] = json.loads(os.environ.get("RABBITRY_SETTINGS") or "{}")
    if SENTINELS in settings:
        url = os.environ.get("CELERY_RESULT_BACKEND") or os.environ.get("RABBITRY_RESULT_BACKEND", "")
        settings[SENTINELS]["password"] = unquote(urlsplit(url.partition(";")[0]).password or "") or None
    return settings


def queue_settings(own: Own) -> dict[str, Any]:
    """Return the Celery settings that make the application use the stack's queues and exchange. `own` are the
    application's own settings, whose queues get their type and binding in place.
    """
    names = [name for name in os.environ.get("RABBITRY_QUEUES", "").split(",") if name]
    kind = os.environ.get("RABBITRY_QUEUE_TYPE", "classic")
    if not names:
        return {}
    if own.get("task_queue_max_priority"):
        # Celery gives it to each of its queues.
        kind = "classic"
    # Where the inventory names no queue, the stack consumes all that the application has.
    is_listed = not os.environ.get("RABBITRY_OWN_QUEUES")
    # Celery's default queue is `celery`: where the stack has one of that name, it is meant.
    default = "celery" if "celery" in names else names[0]
    if follows_celery():
        is_redirected = is_listed and not own.get("task_queues")
        return {**({"task_default_queue": default} if is_redirected else {}), **replicated(own, kind)}
    complete(own.get("task_queues") or (), names if is_listed else None, kind)
    given: dict[str, Any] = {
        "task_queues": [Queue(name, routing_key=name, queue_arguments={TYPE: kind}) for name in names],
        "task_default_queue": default,
        "task_default_queue_type": kind,
        **topic_exchange(own),
    }
    if kind != "classic" and not own.get("task_create_missing_queue_type"):
        given.update(task_create_missing_queue_type=kind, task_create_missing_queue_exchange_type="topic")
    return given


def topic_exchange(own: Own) -> dict[str, Any]:
    """Return the settings that make the stack's topic exchange the default, since RabbitMQ delays no
    countdown tasks on a direct exchange; {} if the application sets its own.
    """
    if own.get("task_default_exchange") or own.get("task_default_exchange_type"):
        return {}
    return {"task_default_exchange": os.environ["RABBITRY_EXCHANGE"], "task_default_exchange_type": "topic"}


def replicated(own: Own, kind: str) -> dict[str, Any]:
    """Return the settings that make the application's queues quorum queues, and give its declared queues that
    type; {} if `kind` is not `quorum`.
    """
    from celery.app.amqp import AMQP

    if kind != "quorum":
        return {}
    complete(own.get("task_queues") or (), None, kind)
    # With `task_create_missing_queue_exchange_type` the topic exchange would have the queue's name, and
    # RabbitMQ would refuse a sender without this loader, which declares a direct one of that name.
    AMQP.autoexchange = staticmethod(lambda _: Exchange(os.environ["RABBITRY_EXCHANGE"], type="topic"))
    return {"task_default_queue_type": kind, "task_create_missing_queue_type": kind, **topic_exchange(own)}


def typed(arguments: Mapping[str, Any] | None, kind: str, *, can_be: bool = True) -> dict[str, Any]:
    """Return a queue's `arguments` with the `x-queue-type` that the stack declares, since RabbitMQ refuses
    any other. `kind` is the stack's queue type, and `can_be` whether this queue can have it.
    """
    given = dict(arguments or {})
    can_be = can_be and not CLASSIC & set(given)
    if follows_celery():
        # A queue without a type would get the virtual host's, which is `kind`.
        return {TYPE: kind if can_be else "classic", **given}
    return {**given, TYPE: kind} if can_be else given


def complete(queues: Iterable[Any], names: Iterable[str] | None, kind: str) -> None:
    """Give the application's `queues` the stack's queue type `kind`, and a routing key where they have no
    binding, in place. Only the queues in `names` get the type, or all if it is None.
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
        can_be = queue.durable and not (queue.exclusive or queue.auto_delete or queue.max_priority)
        if names is None or queue.name in names:
            queue.queue_arguments = typed(queue.queue_arguments, kind, can_be=can_be) or None
        if not (queue.exchange and queue.exchange.name) and not queue.bindings:
            # Celery binds it by the default queue's key, so that it gets the tasks of that one as well.
            queue.routing_key = queue.routing_key or queue.name
