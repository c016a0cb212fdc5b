"""The list of all checks."""

from __future__ import annotations

from collections.abc import Sequence
from types import ModuleType

from ...stack.model import App, Stack
from ..judge import Check, Judge
from ..known import KNOWN

# Imported by name, because a host gets only the files that are imported.
from . import (  # noqa: F401 - FILES has them
    application,
    backup,
    beat,
    beat_entries,
    celery,
    celery_app,
    celery_attempts,
    celery_dead_letters,
    celery_outcomes,
    celery_queues,
    celery_releases,
    celery_tasks,
    celery_unfinished,
    certificates,
    flower,
    host,
    host_memory,
    host_services,
    host_tools,
    macos,
    once,
    rabbitmq_node,
    rabbitmq_objects,
    rabbitmq_start,
    redis,
    redis_replication,
    watch,
)

FILES = [one for one in list(globals().values()) if isinstance(one, ModuleType)]
# Every public function with these annotations is a check.
SIGNATURES = [
    {"stack": "Stack", "evidence": "Evidence", "return": result}
    for result in ("Finding | None", "list[Finding]")
]


def checks() -> dict[str, Check]:
    """Every check by its slug, SERVICE/NAME: the function NAME in SERVICE.py or SERVICE_*.py."""
    return {
        f"{file.__name__.rpartition('.')[2].partition('_')[0]}/{name}": check
        for file in FILES
        for name, check in vars(file).items()
        if getattr(check, "__annotations__", None) in SIGNATURES and not name.startswith("_")
    }


def judge_of(stack: Stack, others: Sequence[App] = ()) -> Judge:
    """Create the Judge that runs all checks on the evidence of a stack."""
    return Judge(stack, checks(), {problem.slug: problem for problem in KNOWN}, others)
