"""Makes a service for each worker in `celery_worker_workers`, and checks the workers' options."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping, Sequence
from typing import Any
from urllib.parse import quote

from ...module_utils.services.description import unit_problems
from ...module_utils.stack.model_settings import POOLS_WITH
from ..fault import Fault
from ..schema.stack_types import Program, Worker
from ..schema.workers import WORKER
from ..sizes import is_size, size
from . import library
from .celery_settings import STOPPING, soft_limit

NAME = re.compile(r"[A-Za-z0-9][A-Za-z0-9_-]*")
AUTOSCALE = re.compile(r"\s*[0-9]+\s*,\s*[0-9]+\s*")
POOLS = ("prefork", "threads", "gevent", "eventlet", "solo")

KEYS = set(Worker.__annotations__)

# With AMQP heartbeats gevent and eventlet run only ten tasks a second on RabbitMQ. A solo worker sends no
# heartbeat while it runs a task, so the broker would close the connection and deliver the task again. These
# workers rely on TCP keepalive instead.
WITHOUT_HEARTBEAT = ("gevent", "eventlet", "solo")
# What providers ask for that count messages: a worker then sends none while it is idle.
QUIET = ("--without-heartbeat", "--without-gossip", "--without-mingle")
# Options of `celery worker` that the stack gives itself or cannot work with, and what to use in their place.
TAKEN: dict[tuple[str, ...], str] = {
    ("--hostname", "-n"): "the worker's `name`",
    ("--queues", "-Q", "--exclude-queues", "-X"): "the worker's `queues`",
    ("--pool", "-P"): "the worker's `pool`",
    ("--concurrency", "-c"): "the worker's `concurrency`",
    ("--loglevel", "-l"): "the worker's `log_level`",
    ("--include", "-I"): "Celery's setting `imports`",
    ("--beat", "-B"): "the stack's beat",
    ("--detach", "-D"): "nothing: the worker is a service",
    **{(f"--{key.replace('_', '-')}",): f"the worker's `{key}`" for key in POOLS_WITH},
}


def celery_worker_services(
    workers: Sequence[Worker],
    common: Mapping[str, object],
    command: Sequence[str],
    *,
    app: str,
    module: str,
    exact_keys: Sequence[str],
    run: str,
    longest_task: int,
    time_limit: int,
) -> list[dict[str, Any]]:
    """Return a service for each worker, named stack-worker-<name>, or stack-worker-<app>-<name>.

    Each has the keys of `common`, and `command` with its own words in place of those such as `$QUEUES`.
    In the directory `run` each worker writes a file when it is ready. `exact_keys` are routing keys that
    also end a longer one of the application, and that workers must therefore bind exactly. `time_limit` is
    for tasks without a limit of their own; 0 is none.
    Raises ValueError with every fault of every worker in one sentence each, joined by "; ".
    """
    messages = [fault for worker in workers for fault in faults(worker)]
    names = [worker.get("name") for worker in workers]
    messages += [f"worker `{name}` is listed twice" for name in dict.fromkeys(names) if names.count(name) > 1]
    if messages:
        raise ValueError("; ".join(messages))
    keys = {"RABBITRY_EXACT_KEYS": ",".join(map(quote, exact_keys))} if exact_keys else {}
    # A task's own limit wins over that of its worker.
    least_wait = 0 if time_limit == longest_task else longest_task
    return [
        {
            **common,
            "name": service,
            "description": f"Celery worker {worker['name']} of {module}",
            "command": command_line(command, worker, time_limit),
            "environment": {
                "RABBITRY_READY_FILE": f"{run}/{service}/ready",
                **keys,
                # The queues that it consumes beside those on its command line.
                **({"RABBITRY_ALSO": ",".join(map(quote, worker["also"]))} if worker.get("also") else {}),
            },
            "stop_timeout": max(worker.get("time_limit") or longest_task, least_wait) + STOPPING,
            "open_files": None,
            "memory_limit": memory_limit(worker),
            "runtime_dirs": [service],
            "ready": {"file": f"{run}/{service}/ready", "timeout": 60},
            # A solo worker cannot renew its ready file while it runs a task.
            "fresh": longest_task + STOPPING if worker.get("pool") == "solo" else None,
            **({"unit_options": worker["unit_options"]} if worker.get("unit_options") else {}),
        }
        for worker in workers
        for service in ["-".join(part for part in ("stack-worker", app, worker["name"]) if part)]
    ]


def memory_limit(entry: Worker | Program) -> int | None:
    """The bytes of a worker's or a program's `memory_limit`, None without one."""
    return size(entry["memory_limit"]) if entry.get("memory_limit") else None


def watched(home: str, beat: bool = False) -> list[str]:
    """The paths whose change makes a restart of workers and Flower necessary, or with `beat` one of beat."""
    settings = f"{home}/lib/stack_settings.json"
    return [f"{home}/venv", f"{home}/current", settings, *library.imported_paths(home, beat)]


def faults(worker: Worker) -> list[str]:
    """Return everything that is wrong with an entry of `celery_worker_workers`, a sentence each."""
    name = worker.get("name")
    if not isinstance(name, str) or not NAME.fullmatch(name):
        return [f"worker `{name}`: its name must be letters, digits, `-` and `_`"]
    pool, autoscale = worker.get("pool") or "prefork", worker.get("autoscale")
    checks = [
        (pool not in POOLS, f"pool `{pool}` is not one of {', '.join(POOLS)}"),
        (not worker.get("queues"), "consumes no queue"),
        (
            bool(autoscale) and not AUTOSCALE.fullmatch(str(autoscale)),
            f'autoscale `{autoscale}` is not `maximum,minimum`, such as "8,2"',
        ),
        (
            not is_size(worker.get("memory_limit") or 0),
            f"memory_limit `{worker.get('memory_limit')}` is not a size, as `2GB`",
        ),
        *((key not in KEYS, f"unknown key `{key}`") for key in worker),
    ]
    messages = [f"worker `{name}`: {sentence}" for is_wrong, sentence in checks if is_wrong]
    return messages or [fault.message for fault in misfits(worker, None)]


def misfits(worker: Worker, longest_task: int | None) -> Iterator[Fault]:
    """Yield a fault for each option of a worker that conflicts with its pool, another option or
    `stack_longest_task`.

    Celery does not report most of these: it ignores the option, or fails later when the pool grows.
    """
    name, pool = worker.get("name") or "?", worker.get("pool") or "prefork"
    for option, pools in POOLS_WITH.items():
        if worker.get(option) and pool not in pools:
            message = f"the worker `{name}` has `{option}`, which the pool `{pool}` does not support"
            yield Fault(message, f"remove `{option}` from the worker `{name}`, or write `pool: {pools[0]}`")
    if worker.get("autoscale"):
        most, fewest = parse_autoscale(worker["autoscale"])
        if worker.get("concurrency"):
            message = (
                f"the worker `{name}` has both `concurrency` and `autoscale`, but Celery uses only one of "
                "them"
            )
            yield Fault(message, f"remove `concurrency` or `autoscale` from the worker `{name}`")
        if most < fewest or most < 1:
            message = (
                f"the worker `{name}` scales from {fewest} to {most} processes: the maximum must come first"
            )
            yield Fault(message, f'write `autoscale: "{max(most, fewest, 1)},{min(most, fewest)}"`')
    yield from _further_faults(worker)
    hard, soft = worker.get("time_limit") or 0, worker.get("soft_time_limit") or 0
    if longest_task and hard > longest_task:
        message = f"the worker `{name}` lets a task run {hard} s: `stack_longest_task` is {longest_task} s"
        yield Fault(message, f"write `stack_longest_task: {hard}`")
    if soft and soft >= (hard or longest_task or soft + 1):
        limit = f"its time limit {hard} s" if hard else f"`stack_longest_task`, {longest_task} s"
        message = f"the worker `{name}` has the soft time limit {soft} s, not below {limit}"
        below = soft_limit(hard or longest_task or soft)
        yield Fault(message, f"write `soft_time_limit: {below}` for the worker `{name}`")


def _further_faults(worker: Worker) -> Iterator[Fault]:
    """Yield a fault for each of a worker's `arguments` and `unit_options` that cannot be used."""
    name, words = worker.get("name") or "?", worker.get("arguments") or []
    if isinstance(words, str):
        message = f"the worker `{name}` has `arguments` as a string, not as a list"
        yield Fault(message, f"write `arguments: {words.split()}`")
        words = []
    for word in map(str, words):
        option = word.partition("=")[0] if word.startswith("--") else word[:2]
        for instead in (instead for names, instead in TAKEN.items() if option in names):
            message = f"the worker `{name}` has `{option}` in its `arguments`: in its place use {instead}"
            yield Fault(message, f"remove `{option}` from the `arguments` of the worker `{name}`")
    for problem in unit_problems(worker.get("unit_options") or {}):
        yield Fault(f"the worker `{name}`: {problem}", "write it as `unit_options: {Service: [Nice=5]}`")


def parse_autoscale(autoscale: object) -> tuple[int, int]:
    """Parse a worker's `autoscale`, such as `8,2`, into (most processes, fewest processes)."""
    most, fewest = str(autoscale).split(",")
    return int(most), int(fewest)


def autoscale_option(worker: Worker) -> str:
    """The value of --autoscale, "" for none."""
    if not worker.get("autoscale"):
        return ""
    most, fewest = parse_autoscale(worker["autoscale"])
    # Before Celery 5.7 a gevent or eventlet pool that starts at size 0 never runs a task.
    return f"{most},{fewest if (worker.get('pool') or 'prefork') == 'prefork' else max(1, fewest)}"


def options(worker: Worker, time_limit: int) -> dict[str, int | str | None]:
    """Return a worker's command line options for concurrency and limits, as {option: value}; an empty value
    means not given. `time_limit` is the stack's default, 0 for none.
    """
    pool = worker.get("pool") or "prefork"
    hard = worker.get("time_limit") or (time_limit if pool in POOLS_WITH["time_limit"] else None)
    soft = worker.get("soft_time_limit") or (soft_limit(hard) if hard and pool == "prefork" else None)
    return {
        # A solo worker runs one task at a time; with a higher number Celery would prefetch too many.
        "--concurrency": 1 if pool == "solo" else worker.get("concurrency"),
        "--autoscale": autoscale_option(worker),
        "--time-limit": hard,
        "--soft-time-limit": soft,
        "--max-tasks-per-child": worker.get("max_tasks_per_child"),
        "--max-memory-per-child": worker.get("max_memory_per_child"),
    }


def without_heartbeat(worker: Worker) -> bool:
    """Whether the stack turns the worker's AMQP heartbeats off."""
    return worker.get("pool") in WITHOUT_HEARTBEAT and not worker.get("keeps_heartbeat")


def command_line(command: Sequence[str], worker: Worker, time_limit: int) -> list[str]:
    """Return the role's `command` with a worker's own words in place of those such as `$QUEUES`."""
    without_gossip = ["--without-gossip"] if worker.get("gossip") is False else []
    # A pool such as `threads` ignores this limit, but a deployment reads it there and ends its wait by it.
    limits = options(worker, time_limit) | {"--time-limit": worker.get("time_limit") or time_limit}
    own: dict[str, Sequence[str]] = {
        "$NODE": [f"{worker['name']}@%h"],
        "$QUEUES": [",".join(worker["queues"])],
        "$POOL": ["-P", worker["pool"]] if worker.get("pool") else [],
        "$LOG_LEVEL": [str(worker.get("log_level") or WORKER["log_level"].default).upper()],
        "$LIMITS": [f"{option}={value}" for option, value in limits.items() if value],
        "$WITHOUT": QUIET if worker.get("quiet") else without_gossip,
        "$ARGUMENTS": _arguments(worker),
    }
    return [word for given in command for word in own.get(given, [given])]


def _arguments(worker: Worker) -> list[str]:
    """A worker's `arguments`, with the setting that turns its heartbeats off if it needs that."""
    words = [str(word) for word in worker.get("arguments") or ()]
    if not without_heartbeat(worker):
        return words
    # Settings follow `--`, and of two for the same name the last one counts.
    at = words.index("--") if "--" in words else len(words)
    return [*words[:at], "--", "broker_heartbeat=0", *words[at + 1 :]]
