"""Makes Celery's settings from the inventory's variables; stack_settings.py reads them in the application."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any, NotRequired, TypedDict

from . import celery_versions
from .brokers import RABBITMQ, REDIS

# Seconds between a task's soft time limit, an exception, and its hard one, which kills the process; at most.
GRACE = 30
# Seconds that a worker needs to stop after its last task.
STOPPING = 15
# RabbitMQ's default consumer timeout in seconds; this stack never sets a shorter one.
CONSUMER_TIMEOUT = 1800
# Settings by which a client soon notices that its broker has become unreachable: with Celery's heartbeat of
# 120 s a worker would wait four minutes before it fails over.
BROKER_FAILOVER = {"broker_heartbeat": 10, "broker_connection_timeout": 3}
# redis-py checks the name in a certificate by itself only since 6.0.
REDIS_CHECKS = {"ssl_cert_reqs": "required", "ssl_check_hostname": True}


class SettingsDocument(TypedDict):
    """The file stack_settings.json; `settings` are Celery's, by their lower-case names."""

    schema: int
    exchange: str
    queue_type: str
    queues: list[str]
    master_port: NotRequired[int]
    settings: dict[str, Any]


def unacknowledged_seconds(longest_task: int, prefetch: int, longest_countdown: int) -> int:
    """Return for how long a message may stay unacknowledged, as a consumer or visibility timeout.

    That is while the worker runs `prefetch` earlier tasks and then its own. Where workers and not the broker
    hold countdown tasks, it stays so for `longest_countdown` before that.
    Raises ValueError unless the first two are whole numbers of at least 1.
    """
    for name, number in (("longest_task", longest_task), ("prefetch", prefetch)):
        if isinstance(number, bool) or not isinstance(number, int) or number < 1:
            raise ValueError(f"{name} is `{number}`, not a whole number of at least 1")
    return max(CONSUMER_TIMEOUT, (prefetch + 1) * longest_task) + longest_countdown


def soft_limit(time_limit: int) -> int:
    """The soft time limit in seconds for a hard one: 10 % shorter, but by 30 s at most."""
    return max(1, time_limit - min(GRACE, time_limit // 10))


def celery_settings(
    queues: Sequence[str],
    exchange: str = "tasks",
    queue_type: str = "",
    longest_task: int = 300,
    prefetch: int = 4,
    celery_set: str = "5.7",
    events: bool = True,
    brokers: int = 1,
    master: str = "",
    settings: Mapping[str, Any] | None = None,
    ca_file: str = "",
    broker: str = RABBITMQ,
    longest_countdown: int = 0,
    broker_tls: bool | None = None,
    backend_tls: bool | None = None,
    master_port: int = 0,
    visibility_timeout: int = 0,
) -> SettingsDocument:
    """Return the content of stack_settings.json, the Celery settings that the stack offers an application:
    {"schema", "exchange", "queue_type", "queues", "master_port", "settings"}, all of it JSON.

    The first queue is the default one. Without `queue_type` the Celery set decides it. `settings` are Celery
    settings by their lower-case names, and override ours. With several `brokers` a client fails over within
    seconds. `master` is the name of Redis' master in the sentinels, "" when there are none, and `master_port`
    the port of it that clients use. `ca_file` has the CAs of a broker and backend with TLS; which of them has
    it is said by `broker_tls` and `backend_tls`, by default both, and without a file the system's CAs count.
    `broker` is a kind of brokers.py beside this file; with Redis, `longest_countdown` are the seconds that a
    task may wait at a worker. A `visibility_timeout` replaces the one that follows from these.
    Raises ValueError for no queue, and for an unknown set.
    """
    if not queues or isinstance(queues, str):
        raise ValueError(f"queues is `{queues}`, not a list of at least one name")
    queue_type = queue_type or celery_versions.versions_of(celery_set)["queue_type"]
    wrong = [name for name in settings or {} if name != name.lower()]
    if wrong:
        raise ValueError(
            f"setting `{wrong[0]}`: Celery's settings have lower-case names, as `{wrong[0].lower()}`"
        )
    held = unacknowledged_seconds(longest_task, prefetch, longest_countdown if broker == REDIS else 0)
    visibility_timeout = visibility_timeout or held
    document: SettingsDocument = {
        "schema": 1,
        "exchange": exchange,
        "queue_type": queue_type,
        "queues": list(queues),
        "master_port": master_port,
        "settings": {
            **(BROKER_FAILOVER if brokers > 1 else {}),
            **_delivery(queues[0], exchange, queue_type, celery_set),
            **_worker_settings(longest_task, prefetch, events),
            **(_through_redis(visibility_timeout) if broker == REDIS else {}),
            **_results(visibility_timeout),
            **(_redis_failover(visibility_timeout, master, ca_file) if master else {}),
            **_encryption(
                ca_file,
                broker == RABBITMQ and (bool(ca_file) if broker_tls is None else broker_tls),
                bool(ca_file) if backend_tls is None else backend_tls,
            ),
            **(settings or {}),
        },
    }
    if not (master and master_port):
        del document["master_port"]
    return document


def _delivery(default: str, exchange: str, queue_type: str, celery_set: str) -> dict[str, Any]:
    delivery: dict[str, Any] = {
        "task_default_queue": default,
        "task_default_queue_type": queue_type,
        "task_default_exchange": exchange,
        # On a direct exchange RabbitMQ cannot hold countdown tasks: they fill the worker's prefetch
        # and plain tasks behind them wait.
        "task_default_exchange_type": "topic",
        "task_default_routing_key": default,
        "task_create_missing_queue_type": queue_type,
        "task_create_missing_queue_exchange_type": "topic",
        "broker_transport_options": {"confirm_publish": True},
        "broker_connection_retry_on_startup": True,
        "broker_connection_max_retries": None,
        "task_acks_late": True,
        "task_reject_on_worker_lost": True,
    }
    if celery_set == "5.6":
        # Celery 5.7's defaults: RabbitMQ is about to refuse queues that are neither durable nor exclusive.
        delivery |= {"control_queue_exclusive": True, "event_queue_exclusive": True}
    return delivery


def _through_redis(visibility_timeout: int) -> dict[str, Any]:
    """Settings for Redis as the broker, which knows nothing of acknowledgements: workers put a message back
    whose holder has not renewed it (rabbitry_redis.py) within the timeout.
    """
    return {
        "broker_transport_options": {
            "visibility_timeout": visibility_timeout,
            # Without it a client waits for ever when its connection breaks without a word.
            "socket_timeout": 30.0,
            "socket_connect_timeout": 5.0,
            "socket_keepalive": True,
        },
        # One that comes a second time, and has succeeded by then, is not run again.
        "worker_deduplicate_successful_tasks": True,
    }


def _encryption(ca_file: str, rabbitmq: bool, redis: bool) -> dict[str, Any]:
    """Settings by which a client checks RabbitMQ's certificate. Those for Redis are in its URL."""
    # 2 is ssl.CERT_REQUIRED. Without `server_hostname` no name is checked; None is the URL's host.
    checks = {**({"ca_certs": ca_file} if ca_file else {}), "cert_reqs": 2, "server_hostname": None}
    # redbeat would take the broker's, and fail on them.
    of_redis = {**REDIS_CHECKS, **({"ssl_ca_certs": ca_file} if ca_file else {})}
    return {
        **({"broker_use_ssl": checks} if rabbitmq else {}),
        **({"redbeat_redis_use_ssl": of_redis} if redis else {}),
    }


def _worker_settings(longest_task: int, prefetch: int, events: bool) -> dict[str, Any]:
    return {
        "task_soft_time_limit": soft_limit(longest_task),
        "task_time_limit": longest_task,
        "worker_prefetch_multiplier": prefetch,
        "worker_send_task_events": events,
        # On SIGQUIT or a second Ctrl+C, running tasks get these seconds and are then requeued.
        "worker_soft_shutdown_timeout": 10.0,
    }


def _results(visibility_timeout: int) -> dict[str, Any]:
    """Return Celery's settings for the result backend. They retry storing a result at least every second, so
    that it succeeds soon after Redis is back.
    """
    return {
        "result_backend_always_retry": True,
        "result_backend_max_retries": 60,
        "result_backend_base_sleep_between_retries_ms": 50,
        "result_backend_max_sleep_between_retries_ms": 1000,
        "result_backend_transport_options": {"visibility_timeout": visibility_timeout},
        "redis_socket_connect_timeout": 5.0,
        "redis_socket_keepalive": True,
        "redis_retry_on_timeout": True,
    }


def _redis_failover(visibility_timeout: int, master: str, ca_file: str) -> dict[str, Any]:
    """Return Celery's settings for a Redis behind Sentinel. Their short timeouts make a failover from a dead
    master take a second and not a minute.

    Without `retry: None` redis-py asks each sentinel ten times, up to 10 s apart. stack_settings.py adds the
    password, which it takes from the URL.
    """
    asking: dict[str, Any] = {"socket_timeout": 1.0, "socket_connect_timeout": 1.0, "retry": None}
    # The URL of a sentinel cannot say it; the one is for the sentinels, the other for the master.
    trust = {**REDIS_CHECKS, "ssl_ca_certs": ca_file}
    encryption = {"redis_backend_use_ssl": trust} if ca_file else {}
    asking |= {"ssl": True, **trust} if ca_file else {}
    return {
        **encryption,
        "result_backend_transport_options": {
            "visibility_timeout": visibility_timeout,
            "master_name": master,
            "sentinel_kwargs": asking,
        },
        "redis_socket_connect_timeout": 1.0,
        "redis_socket_timeout": 5.0,
    }
