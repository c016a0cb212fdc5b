"""The groups of a stack's inventory, and which role runs on the hosts of which."""

from __future__ import annotations

# {group: what its hosts do}
PURPOSES = {
    "brokers": "runs RabbitMQ",
    "backends": "runs Redis",
    "workers": "runs the Celery workers",
    "scheduler": "runs beat",
    "dashboard": "runs Flower",
    "monitoring": "runs Prometheus",
}
SERVER_GROUPS = ("brokers", "backends")
APPLICATION_GROUPS = ("workers", "scheduler", "dashboard")
# A host belongs to the stack if it is in one of these.
STACK_GROUPS = (*SERVER_GROUPS, *APPLICATION_GROUPS)

APPLICATION = "celery_app"
# {role that runs a program from an application's release: groups whose hosts have it}
PROGRAMS = {"celery_worker": ("workers",), "celery_beat": ("scheduler",), "flower": ("dashboard",)}
# The same for all roles that a group decides, in the order in which they run.
ROLES: dict[str, tuple[str, ...]] = {
    APPLICATION: APPLICATION_GROUPS,
    "shell_path": STACK_GROUPS,
    "rabbitmq": ("brokers",),
    "redis": ("backends",),
    **PROGRAMS,
}
