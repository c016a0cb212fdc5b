"""The environment variables by which rabbitry_loader.py adds settings to an application."""

from __future__ import annotations

import json
from collections.abc import Mapping, Sequence
from typing import Any

from .celery_settings import BROKER_FAILOVER, SettingsDocument

# What stands for a setting that the application leaves open: Celery's default, or what earlier releases gave.
CELERY, STACK = "celery", "stack"
TRANSPORT, RESULTS = "broker_transport_options", "result_backend_transport_options"
CONFIRMS, VISIBILITY = f"{TRANSPORT}.confirm_publish", f"{TRANSPORT}.visibility_timeout"
LATE = ("task_acks_late", "task_reject_on_worker_lost")
# Without these no certificate would be checked.
ENCRYPTION = ("broker_use_ssl", "redbeat_redis_use_ssl", "redis_backend_use_ssl")
SENTINELS = (
    *(f"{RESULTS}.master_name", f"{RESULTS}.sentinel_kwargs"),
    *("redis_socket_connect_timeout", "redis_socket_timeout"),
)
# The inventory's variables give these, and by default as Celery has them.
ASKED = {"worker_prefetch_multiplier": 4, "worker_send_task_events": False}


def celery_loader_variables(
    document: SettingsDocument,
    defaults: str = STACK,
    queue_type: str = "",
    acknowledge: str = "",
    scheduler: str = "",
    limits_dead_letters: bool = False,
) -> dict[str, str]:
    """Return the variables of an application's environment that tell the stack's loader what to add.

    `document` is the result of the filter `celery_settings`. With `defaults` `celery` the application gets
    only what the servers need, and `queue_type` if that is given; with `stack` it also gets the document's
    queues and exchange, and all its settings if it names no configuration. `acknowledge` is `early`, `late`
    or empty. `scheduler` is that of beat. `limits_dead_letters` is only recorded, for other checkouts.
    """
    follows_celery = defaults == CELERY
    settings = given_settings(document["settings"], follows_celery, acknowledge)
    return {
        **({} if follows_celery else {"CELERY_CONFIG_MODULE": "stack_settings"}),
        "CELERY_LOADER": "rabbitry_loader:Loader",
        "RABBITRY_DEFAULTS": defaults,
        "RABBITRY_SETTINGS": json.dumps(settings, sort_keys=True),
        "RABBITRY_QUEUES": ",".join(document["queues"]),
        "RABBITRY_QUEUE_TYPE": queue_type or ("classic" if follows_celery else document["queue_type"]),
        "RABBITRY_EXCHANGE": document["exchange"],
        # The trial import is repeated when a variable changes, and its report depends on these limits.
        "RABBITRY_LONGEST_TASK": str(document["settings"].get("task_time_limit") or ""),
        **({"RABBITRY_SCHEDULER": scheduler} if scheduler else {}),
        **({"RABBITRY_DEAD_LETTERS": "limited"} if limits_dead_letters else {}),
    }


def given_settings(offered: Mapping[str, Any], follows_celery: bool, acknowledge: str) -> dict[str, Any]:
    """Select from the `offered` Celery settings those that the stack's loader gives an application that does
    not set them itself. A name `a.b` is the key `b` of the setting `a`.
    """
    flat = dict(offered)
    for name in (TRANSPORT, RESULTS):
        flat |= {f"{name}.{key}": value for key, value in (flat.pop(name, None) or {}).items()}
    names = [*ENCRYPTION, CONFIRMS, VISIBILITY, *(SENTINELS if SENTINELS[0] in flat else ())]
    if follows_celery:
        names += [*BROKER_FAILOVER, *(name for name, usual in ASKED.items() if flat.get(name) != usual)]
    elif VISIBILITY in flat:
        names += [name for name in flat if name.startswith(TRANSPORT)]
    if acknowledge == "late":
        names += [*LATE, "worker_deduplicate_successful_tasks"]
    early = dict.fromkeys(LATE, False) if acknowledge == "early" and not follows_celery else {}
    return {name: flat[name] for name in names if name in flat} | early


def celery_app_variables(
    own: Mapping[str, object],
    home: str,
    always: Sequence[Mapping[str, object]],
    optional: Mapping[str, object],
) -> dict[str, object]:
    """Return an application's environment variables: its `own` win over those of the role.

    Of `optional`, the empty ones are not set. In PYTHONPATH the application's own paths come before the
    release in `home`, whose packages may be in `src/`.
    """
    variables = {name: value for part in always for name, value in part.items()}
    variables |= {name: value for name, value in optional.items() if value}
    own_paths = str(own.get("PYTHONPATH") or "").split(":")
    paths = [f"{home}/lib", *own_paths, f"{home}/current", f"{home}/current/src"]
    return {**variables, **own, "PYTHONPATH": ":".join(dict.fromkeys(filter(None, paths)))}
