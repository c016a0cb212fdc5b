"""Evidence of what workers run and hold, and the overview of a stack with such workers."""

from __future__ import annotations

from rabbitry.stack.model import Stack
from tests.unit.shared.evidence.quick import quick
from tests.unit.shared.evidence.task_record import entry, work
from tests.unit.shared.evidence.typed import overview_of
from tests.unit.shared.stack.stack_document import document


def worker(*running, name="default@web1", quiet=0, **more):
    """A worker with two processes; `running` are the ages of its tasks."""
    tasks = [{"task": "shop.fetch", "seconds": seconds} for seconds in running]
    given = {"name": name, "queues": ["default"], "processes": 2, "reserved": 0, "is_silent": False}
    return {**given, "running": tasks, "age": 9000, "quiet": min(running) if running else quiet, **more}


def seen(*workers, answer=None, alerts=None, app=None, flow=None, **parts):
    plan = document() | {"alerts": alerts or {}}
    plan["apps"][0] |= {"longest_task": 300, **(app or {})}
    parts.setdefault("work", work({}, [entry(last=-5)]))
    record = {"app": {"workers": list(workers), **(flow or {})}}
    return overview_of(Stack.from_data(plan), {"localhost": quick(answer=answer, flow=record, **parts)})


def behind(**fields):
    return {"backlogs": {"default@web1": {"held": {}, "heads": {}, "full_for": 0, "received": 0, **fields}}}
