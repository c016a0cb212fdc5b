"""What cannot work in an application's own code and settings. `up` and `deploy` warn of it too."""

from __future__ import annotations

import math
from collections.abc import Sequence

from ...in_application.fact_types import UnknownTask
from ...messages.phrases import shortened
from ...redis.databases import own_database
from ...releases.refusals import address_fault, left_behind_fault
from ...stack.model import BACKEND, BROKER, Stack, Worker
from ...stack.model_settings import POOLS_WITH
from ..evidence import Evidence
from ..finding import Finding

# {defect of a task: (what is wrong, the remedy)}
DEFECTS = {
    "coroutine": (
        "it is `async def`, and Celery does not await tasks",
        "make it a plain function that calls `asyncio.run(…)`",
    ),
    "generator": ("it has `yield`, and Celery does not iterate it", "let it return a list"),
    "needs_bind": ("its first parameter is `self`, but it has no `bind=True`", "give it `bind=True`"),
    "needs_self": (
        "it has `bind=True`, and no first parameter for the task",
        "give it `self` as its first parameter, or remove `bind=True`",
    ),
}
# {kind of a bad entry of the schedule: (what it does, the remedy)}
LATE = "`{name}` never adds its periodic tasks: it is connected to `{kind}` after Celery has sent that signal"
BAD_ENTRIES = {
    "arguments": (
        "beat's entry `{name}` can never send `{task}`: {detail}",
        "correct its `args` and `kwargs` in `beat_schedule`",
    ),
    "minute": (
        "beat's entry `{name}` sends `{task}` sixty times: once in every minute of hour {detail}",
        'give its `crontab` a `minute=0`, or `minute="0-59"` if you mean every minute',
    ),
    "on_after_configure": (LATE, "connect it to `on_after_finalize` instead, then: ./inv deploy"),
    "on_after_finalize": (
        LATE,
        "call `app.add_periodic_task` at the top level of its module, then: ./inv deploy",
    ),
}
PLACES = {
    "schedule": "beat's entry `{name}` sends the task `{task}`",
    "table": "the row `{name}` of beat's table sends the task `{task}`",
    "route": "`task_routes` has the task `{task}`",
}


def _first(sentences: Sequence[str], remedy: str, why: str = "") -> Finding | None:
    """Combine `sentences` on problems of one kind into one finding: the first is its message, the others are
    its evidence, and `remedy` is its command. None without a sentence.
    """
    return (
        Finding(sentences[0], tuple(shortened(sentences[1:])), command=remedy, why=why) if sentences else None
    )


def _importing(modules: Sequence[str]) -> str:
    listed = ", ".join(f'"{name}"' for name in modules[:5])
    return f"import the module where the Celery application is created: Celery(…, include=[{listed}])"


def no_tasks(stack: Stack, evidence: Evidence) -> Finding | None:
    """The workers import no task of the project."""
    project = evidence.app.project
    if not project or project.routes or not stack.app.workers:
        return None
    wrong = f"the workers of `{stack.app.module}` have none of the project's tasks"
    if not project.not_imported:
        return Finding(wrong)
    module = project.not_imported[0]
    remedy = f"{_importing(project.not_imported)}; or write `stack_app_module: {module}`"
    return Finding(f"{wrong}: they do not import `{module}`", command=remedy)


def unknown_task(stack: Stack, evidence: Evidence) -> Finding | None:
    """The schedule, beat's table or a route names a task that no worker has."""
    project = evidence.project
    unknown = [task for task in project.unknown if _is_lost(stack, evidence, task)]
    if not unknown:
        return None
    places = [PLACES[task["kind"]].format(name=task["name"], task=task["task"]) for task in unknown]
    sentences = [f"{place}, which `{stack.app.module}` does not have" for place in places]
    first = unknown[0]
    modules = [
        module for module in project.not_imported if f"{first['task']}.".startswith((f"{module}.", "*"))
    ]
    if modules:
        return _first(sentences, _importing(modules))
    if first["kind"] == "table":
        return _first(
            sentences, f"correct or delete `{first['name']}` in Django's admin, under Periodic tasks"
        )
    setting = "task_routes" if first["kind"] == "route" else "beat_schedule"
    return _first(sentences, f"import the module of `{first['task']}`, or correct its name in `{setting}`")


def _is_lost(stack: Stack, evidence: Evidence, task: UnknownTask) -> bool:
    """Whether a task that the application does not define is a problem: it is sent to the application's own
    workers, or nothing shows that it is meant for other workers.
    """
    if task["kind"] != "route" and not stack.app.beat:
        return False
    if any(task["queue"] in worker.queues for worker in stack.app.workers):
        return True
    consumed = {queue for queues in (evidence.app.nodes or {}).values() for queue in queues}
    return not (task["queue"] in consumed or (task["is_foreign"] and task["is_sent_by_name"]))


def eager(stack: Stack, evidence: Evidence) -> Finding | None:
    """The application has `task_always_eager` on, so its tasks run in the sender and never reach a worker."""
    if not evidence.project.is_eager:
        return None
    return Finding(
        f"`{stack.app.module}` has `task_always_eager` turned on, so its tasks never reach a worker"
    )


def task_never_runs(stack: Stack, evidence: Evidence) -> Finding | None:
    """A task's code can never run, because it is a coroutine or a generator, or its `self` does not fit
    `bind`.
    """
    defects = {task: DEFECTS[kind] for task, kind in evidence.project.defects.items()}
    if not defects:
        return None
    sentences = [f"the task `{task}` can never run: {wrong}" for task, (wrong, _) in defects.items()]
    return _first(sentences, next(iter(defects.values()))[1])


def rate_limit(stack: Stack, evidence: Evidence) -> Finding | None:
    """Tasks that wait for their rate limit fill a worker's prefetch, so that it takes no others."""
    project = evidence.project
    held: dict[str, tuple[Worker, str]] = {}
    for worker in stack.app.workers:
        tasks = [task for task, queue in project.routes.items() if queue in worker.queues]
        others = [task for task in tasks if task not in project.rate_limits]
        held |= {task: (worker, others[0]) for task in tasks if task in project.rate_limits and others}
    if not held:
        return None
    sentences = [
        f"the `rate_limit` of `{task}`, {project.rate_limits[task]}, delays `{other}` on the worker "
        f"`{worker.name}` whenever rate-limited tasks fill that worker's prefetch"
        for task, (worker, other) in held.items()
    ]
    remedy = (
        f'give `{next(iter(held))}` a `queue="limited"`, and that queue its own worker in `stack_workers`'
    )
    return _first(sentences, remedy)


def long_countdown(stack: Stack, evidence: Evidence) -> Finding | None:
    """The code has a countdown that is longer than RabbitMQ lets a worker hold a task."""
    project = evidence.project
    seconds = math.ceil(project.countdown)
    has = f"{project.countdown_file} sends a task with a countdown of {seconds} s"
    timeout = stack.app.consumer_timeout
    if project.workers_hold_countdowns and 0 < timeout < seconds:
        raised = "have its `consumer_timeout` raised, then " if BROKER in stack.managed else ""
        return Finding(
            f"{has}, and RabbitMQ disconnects a worker that holds a task for more than {timeout} s",
            command=f"{raised}write `stack_longest_countdown: {seconds}`",
        )
    return None


def full_of_countdowns(stack: Stack, evidence: Evidence) -> Finding | None:
    """A worker is idle while tasks wait, because tasks with a countdown or an ETA fill its prefetch."""
    app = evidence.app
    idle, queues = app.idle_with_countdowns, evidence.broker.queues_of(stack.app.vhost)
    for name in stack.app.queues:
        consumers = [node for node, consumed in (app.nodes or {}).items() if name in consumed]
        if not consumers or name not in queues or not all(node in idle for node in consumers):
            continue
        waiting = queues[name].ready + queues[name].unacknowledged - sum(idle[node] for node in consumers)
        if queues[name].ready and waiting > 0:
            return Finding(
                f"the worker `{consumers[0]}` holds {idle[consumers[0]]} countdown tasks and runs nothing, "
                f"while {waiting} wait in the queue `{name}`"
            )
    return None


def table_unused(stack: Stack, evidence: Evidence) -> Finding | None:
    """The project has django-celery-beat, but beat uses another scheduler and ignores its periodic tasks."""
    if not evidence.project.is_table_unused or not stack.app.beat:
        return None
    return Finding(
        f"`{stack.app.module}` has django-celery-beat installed but uses another scheduler, so the periodic "
        "tasks in its database are never sent"
    )


def pool_setting(stack: Stack, evidence: Evidence) -> Finding | None:
    """A worker's pool ignores a time or process limit of the application, or the memory limit is
    too small.
    """
    project = evidence.project
    found: dict[str, str] = {}
    for worker in stack.app.workers:
        for task, options in project.pool_options.items():
            ignored = [name for option, name in options.items() if worker.pool not in POOLS_WITH[option]]
            if ignored and (not task or project.routes.get(task) in worker.queues):
                names = " and ".join(f"`{name}`" for name in ignored)
                sentence = (
                    f"the pool `{worker.pool}` of the worker `{worker.name}` ignores {names} "
                    f"of `{task or stack.app.module}`"
                )
                found[sentence] = f"write `pool: prefork` for the worker `{worker.name}`, or remove {names}"
        if project.small_child_memory and worker.pool == "prefork":
            sentence = (
                f"`worker_max_memory_per_child` is {project.small_child_memory} KiB, less than "
                f"`{stack.app.module}` uses at startup, so every task gets a new process"
            )
            found[sentence] = "write it in KiB: 512 MiB are `worker_max_memory_per_child = 524288`"
    return _first(list(found), next(iter(found.values()), ""))


def solo_heartbeat(stack: Stack, evidence: Evidence) -> Finding | None:
    """The application's `broker_heartbeat` makes RabbitMQ deliver the long task of a solo worker again."""
    if not stack.has_amqp:
        return None
    sentences = [
        f"`{task}` is redelivered again and again if it runs longer than twice `broker_heartbeat`: the pool "
        f"`solo` of the worker `{worker.name}` sends no heartbeat during a task"
        for worker in stack.app.workers
        for task in evidence.project.need_heartbeat
        if worker.pool == "solo" and evidence.project.routes.get(task) in worker.queues
    ]
    remedy = "remove `broker_heartbeat` from the application's settings, or set it to 0"
    return _first(list(dict.fromkeys(sentences)), remedy)


def bad_entry(stack: Stack, evidence: Evidence) -> Finding | None:
    """A schedule entry has arguments that its task refuses or an hour and no minute, or is never added."""
    project = evidence.project
    if not project.bad_entries or not stack.app.beat:
        return None
    sentences = [BAD_ENTRIES[entry["kind"]][0].format(**entry) for entry in project.bad_entries]
    return _first(sentences, BAD_ENTRIES[project.bad_entries[0]["kind"]][1])


def shared_cache(stack: Stack, evidence: Evidence) -> Finding | None:
    """A cache has the Redis database of the tasks or of their results, and clearing it empties that."""
    app = stack.app
    held = {str(app.broker_db): "waiting tasks"} if not stack.has_amqp else {}
    held[str(app.db)] = "results, unfinished chords and Rabbitry's records"
    sentences = [
        f"the cache `{address['name']}` of `{app.module}` shares Redis database {address['database']} "
        f"with {held[address['database']]}: clearing the cache deletes them"
        for address in evidence.project.addresses
        if address["is_of_stack"] and address["database"] in held and "cache" in address["name"].lower()
    ]
    if not sentences:
        return None
    apps = (app, *evidence.other_apps)
    taken = [one.db for one in apps] + [one.broker_db for one in apps if not stack.has_amqp]
    if BACKEND not in stack.managed and own_database(app.db, taken) != app.db:
        return _first(sentences, "")
    why = "on a managed Redis" if BACKEND in stack.managed else "in this stack"
    remedy = "./inv help application/shared_cache   # shows how to give the cache a database that nobody uses"
    return _first([*sentences, f"{why}, `stack_app_redis_url` has the same database as the results"], remedy)


def address_unusable(stack: Stack, evidence: Evidence) -> Finding | None:
    """The application cannot connect or log in to a database, cache or Redis that its settings name."""
    failed = [address for address in evidence.project.addresses if address["error"]]
    faults = [address_fault(stack.app.module, address) for address in failed]
    if not faults:
        return None
    why = "the database is down, or refuses it" if "remedy" in failed[0] else ""
    return _first([fault.message for fault in faults], faults[0].hint, why)


def left_behind(stack: Stack, evidence: Evidence) -> Finding | None:
    """Tasks wait at the project's own address of its broker, and the workers have another one."""
    project = evidence.project
    if not project.left_behind:
        return None
    return Finding(left_behind_fault(stack.app.module, project.old_broker, project.left_behind).message)


def variable_replaced(stack: Stack, evidence: Evidence) -> Finding | None:
    """The application's import replaces variables that the stack sets."""
    names: dict[str, list[str]] = {}
    for name, file in evidence.project.replaced_variables.items():
        names.setdefault(file, []).append(f"`{name}`")
    sentences = [
        f"`{file}` overrides variables that the stack sets for `{stack.app.module}`: {', '.join(its)}"
        for file, its in names.items()
    ]
    remedy = "load that file without `override`, or name it in `stack_app_exclude`, then: ./inv deploy"
    return _first(sentences, remedy)


def foreign_database(stack: Stack, evidence: Evidence) -> Finding | None:
    """The application uses another database than the one that the stack gives it."""
    project, app = evidence.project, stack.app
    if project.other_database:
        return Finding(
            f"`{app.module}` uses the database `{project.other_database}`, and not that of DATABASE_URL",
            command=(
                "let `DATABASES` read DATABASE_URL, or set its variables to the parts of that URL: "
                "docs/database.md"
            ),
        )
    theirs = {other.db for other in evidence.other_apps}
    theirs |= {other.broker_db for other in evidence.other_apps if not stack.has_amqp}
    theirs |= {own_database(other.db) for other in evidence.other_apps if BACKEND not in stack.managed}
    # Default logins share the first database.
    theirs -= {app.db, app.broker_db, own_database(app.db), *([0] if stack.default_logins else [])}
    sentences = [
        f"`{address['name']}` of `{app.module}` uses database {address['database']} of the stack's Redis, "
        f"which is meant for another application; this one has database {app.db}"
        for address in project.addresses
        if address["is_of_stack"] and address["kind"] == "Redis" and address["database"] in map(str, theirs)
    ]
    remedy = "give it `{{ stack_app_redis_url }}` in `stack_app_environment`, which has its own database"
    return _first(sentences, remedy)
