"""A command with its declared traits, as the entrance hands it to the guards."""

from __future__ import annotations

from rabbitry import tasks
from rabbitry.stack.traits import Invocation


def invocation(name: str, /, **options: object) -> Invocation:
    return Invocation(name, getattr(tasks, name).traits, options)
