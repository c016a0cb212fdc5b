"""The versions of Celery and its libraries that projects pin."""

from __future__ import annotations

# What each application pins. Celery 5.2 cannot be imported by this host's Python.
PINS = {
    "c53": {"celery": "5.3.6", "redis": "5.0.8"},
    "c54": {"celery": "5.4.0", "redis": "5.2.1", "flower": "2.0.1"},
    "c55": {"celery": "5.5.3", "kombu": "5.5.4", "tornado": "6.5.2"},
    "c56": {"celery": "5.6.3", "kombu": "5.6.2", "redis": "8.0.1"},
    "newer-kombu": {"celery": "5.6.3", "kombu": "5.7.0"},
    "older-newer-kombu": {"celery": "5.4.0", "kombu": "5.7.0"},
    "c57": {"celery": "5.7.0"},
}
