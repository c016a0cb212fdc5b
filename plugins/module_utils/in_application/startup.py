"""Uses an application's settings as its worker and its beat do when they start, without a server."""

from __future__ import annotations

import logging
import os
from collections.abc import Callable, Iterator
from functools import partial
from typing import Any

from .fact_types import RefusedSetting
from .settings import find_in_files, spellings

Use = tuple[str, Callable[[], object]]
# The schemes of URLs without TLS, and the ports at which TLS is usual whatever the scheme.
PLAIN, TLS_PORTS = ("amqp", "pyamqp", "redis"), (5671,)


def refused_settings(app: Any, *, has_beat: bool) -> list[RefusedSetting]:
    """List the settings with which a worker, or with `has_beat` also beat, cannot start or send a task. Each
    has its name, its file and line, and the error.
    """
    errors: dict[str, str] = {}
    for setting, use in (*_of_worker(app), *(_of_beat(app) if has_beat else ())):
        try:
            use()
        except Exception as error:
            text = " ".join(str(error).split())
            text = text if type(error) is UnusableError else f"{type(error).__name__}: {text}"
            # A later use fails for the same reason, as a schedule does for its time zone.
            if not any(text.endswith(earlier) or earlier.endswith(text) for earlier in errors.values()):
                errors.setdefault(setting, text)
    names = {setting: spellings(app, setting) for setting in errors}
    places = find_in_files({name for spelled in names.values() for name in spelled}) if errors else {}
    return [
        {"setting": setting, "name": name, "where": places.get(name, ""), "error": error}
        for setting, error in errors.items()
        for name in [next((name for name in names[setting] if name in places), setting)]
    ]


class UnusableError(Exception):
    """Raised when a setting cannot be used; its message is a complete explanation for the user."""


def _of_worker(app: Any) -> Iterator[Use]:
    from celery.concurrency import get_implementation
    from celery.utils.imports import symbol_by_name
    from celery.utils.time import rate
    from kombu import compression, serialization
    from kombu.utils.functional import maybe_evaluate

    conf = app.conf
    yield "timezone", lambda: app.timezone
    for name in ("task_serializer", "result_serializer", "event_serializer"):
        yield name, partial(_use_serializer, conf.get(name))
    for name in ("accept_content", "result_accept_content"):
        yield name, partial(serialization.prepare_accept_content, conf.get(name))
    if conf.task_compression:
        yield "task_compression", partial(compression.get_encoder, conf.task_compression)
    yield "broker_use_ssl", partial(_use_tls, conf.broker_use_ssl, conf.broker_read_url)
    yield "broker_transport_options", lambda: dict(conf.broker_transport_options)
    yield "redis_backend_use_ssl", partial(_use_tls, conf.get("redis_backend_use_ssl"), conf.result_backend)
    yield "result_backend", partial(_use_backend, app)
    yield "task_queues", lambda: app.amqp.queues
    yield "task_routes", lambda: [*map(maybe_evaluate, app.amqp.router.routes)]
    yield "worker_pool", partial(get_implementation, conf.worker_pool)
    for name in ("worker_consumer", "worker_autoscaler", "worker_timer"):
        yield name, partial(symbol_by_name, conf.get(name))
    for name in ("worker_log_format", "worker_task_log_format"):
        yield name, partial(logging.Formatter, conf.get(name))
    yield (
        "task_default_rate_limit",
        partial(_explained, f"`{conf.task_default_rate_limit}`", rate, conf.task_default_rate_limit),
    )
    for name, task in sorted(app.tasks.items()):
        if task.rate_limit != conf.task_default_rate_limit:
            yield "rate_limit", partial(_explained, f"`{task.rate_limit}` of `{name}`", rate, task.rate_limit)


def _explained(subject: str, use: Callable[..., object], *arguments: object) -> None:
    """Call `use` with the arguments; if it fails, raise UnusableError with a message that names `subject`."""
    try:
        use(*arguments)
    except Exception as error:
        raise UnusableError(f"{subject} fails with {type(error).__name__}: {error}") from error


def _use_serializer(name: str) -> None:
    from kombu.exceptions import EncodeError, SerializerNotInstalled
    from kombu.serialization import dumps

    try:
        dumps({}, name)
    except EncodeError as error:
        # A serializer of the application's own may refuse this body and take those of tasks.
        if isinstance(error.__cause__, SerializerNotInstalled):
            raise error.__cause__ from None


def _use_tls(options: object, url: object) -> None:
    from kombu.utils.url import parse_url

    scheme = str(url).partition("://")[0]
    if options and scheme in PLAIN and parse_url(str(url).partition(";")[0])["port"] not in TLS_PORTS:
        raise UnusableError(f"it asks for TLS, but the server's address is {scheme}://, without TLS")


def _use_backend(app: Any) -> None:
    """Load the result backend's class, so that a bad setting raises its error. Only the stack's Redis backend
    is also instantiated, because another backend may create tables.
    """
    from celery.app.backends import by_url

    url = app.conf.result_backend
    by_url(app.backend_cls or url, app.loader)
    if url and url == os.environ.get("CELERY_RESULT_BACKEND") and not app.conf.get("redis_backend_use_ssl"):
        _ = app.backend


def _of_beat(app: Any) -> Iterator[Use]:
    yield "beat_scheduler", partial(_scheduler, app)
    yield "beat_schedule", partial(_use_schedule, app)


def _scheduler(app: Any) -> Any:
    from celery.utils.imports import load_extension_class_names, symbol_by_name

    aliases = dict(load_extension_class_names("celery.beat_schedulers"))
    return symbol_by_name(app.conf.beat_scheduler, aliases=aliases)


def _use_schedule(app: Any) -> None:
    """Build each entry of `beat_schedule` and ask when it is due; raises UnusableError for a bad one. This is
    skipped for a scheduler with its own entry class.
    """
    from celery.beat import ScheduleEntry

    def use(name: str, entry: Any) -> None:
        ScheduleEntry(**dict(entry, name=name, app=app)).is_due()

    if getattr(_scheduler(app), "Entry", None) is ScheduleEntry:
        for name, entry in (app.conf.beat_schedule or {}).items():
            _explained(f"its entry `{name}`", use, name, entry)
