"""The values of an imported application's settings as JSON, and which of them are its own or the stack's."""

from __future__ import annotations

import sys
from collections.abc import Mapping
from datetime import timedelta
from typing import Any

# The other settings are those of single result backends, and most of them are logins.
REPORTED = ("task_", "worker_", "beat_", "broker_", "result_", "event_", "control_", "redis_", "security_")
REPORTED_TOO = ("accept_content", "timezone", "enable_utc", "imports", "include")
# These have keys of their own in the report, or may hold the arguments of tasks.
NOT_REPORTED = ("task_queues", "task_routes", "task_annotations", "beat_schedule")
HIDDEN = "********"


def as_json(value: Any, name: str = "") -> Any:
    """Convert the value of the setting `name` to JSON that is the same at each import. Secrets are hidden,
    and of a URL only the scheme is left.
    """
    # `dev` imports this folder without its parent, for the queues alone.
    from ..messages.masking import is_secret

    if value is None or isinstance(value, bool):
        return value
    if is_secret(name):
        return HIDDEN
    if isinstance(value, (int, float)):
        return value if abs(value) < float("inf") else str(value)
    if isinstance(value, str):
        return value.partition("://")[0] + "://" if "://" in value else value
    if isinstance(value, timedelta):
        return value.total_seconds()
    if isinstance(value, Mapping):
        return {str(key): as_json(inner, str(key)) for key, inner in value.items()}
    if isinstance(value, (set, frozenset)):
        return sorted((as_json(inner) for inner in value), key=str)
    if isinstance(value, (list, tuple, range)):
        return [as_json(inner) for inner in value]
    kind = value if isinstance(value, type) else type(value)
    return f"{kind.__module__}:{kind.__name__}"


def effective_settings(app: Any) -> dict[str, Any]:
    """{lower-case name: value} of Celery's settings, however the application spells them."""
    from celery.app.defaults import DEFAULTS

    names = [name for name in DEFAULTS if name.startswith(REPORTED) or name in REPORTED_TOO]
    return {name: getattr(app.conf, name, None) for name in sorted(names) if name not in NOT_REPORTED}


def added_settings(app: Any) -> dict[str, dict[str, Any]]:
    """The settings that the stack's loader has changed and the application has not overridden. Each has the
    value without the stack in `celery`, and the stack's value in `ours`.

    A key of a dictionary is named `broker_transport_options.confirm_publish`.
    """
    from celery.app.defaults import DEFAULTS

    added = {}
    for name, ours in getattr(app.loader, "added", {}).items():
        setting, _, key = name.partition(".")
        usual, now = DEFAULTS.get(setting), app.conf.get(setting)
        if key:
            usual, now = (usual or {}).get(key), (now or {}).get(key)
        # By identity: kombu's queues are equal by their names alone.
        if (now is ours if name == "task_queues" else now == ours) and ours != usual:
            shown = [queue.name for queue in ours] if name == "task_queues" else ours
            added[name] = {"celery": as_json(usual, key), "ours": as_json(shown, key)}
    for name in ("broker_url", "result_backend"):
        # Celery takes these from the environment, whatever the settings say.
        if (own := app.conf.get(name)) and own != (used := getattr(app.conf, name)):
            added[name] = {"celery": as_json(own), "ours": as_json(used)}
    return dict(sorted(added.items()))


def own_settings(app: Any, settings: Mapping[str, Any], added: Mapping[str, Any]) -> list[str]:
    """The names of those `settings` that the application itself sets to other values than Celery's defaults.
    `added` are the settings that the stack has changed, which do not count.
    """
    from celery.app.defaults import DEFAULTS

    offered = vars(sys.modules["stack_settings"]) if "stack_settings" in sys.modules else {}
    # By its name: Celery derives some settings from others, and takes the URLs from the environment.
    given = {name: app.conf.get(name) for name in settings if name not in added}
    return [name for name, value in given.items() if value not in (DEFAULTS[name], offered.get(name, ...))]


def own_names(app: Any) -> list[str]:
    """The names of all Celery settings that the application itself sets to other values than the defaults."""
    return own_settings(app, effective_settings(app), added_settings(app))
