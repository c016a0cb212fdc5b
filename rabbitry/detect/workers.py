"""Reads a project's own `celery … worker` and `celery … beat` commands."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping
from dataclasses import dataclass, replace

from rabbitry.detect.deployment.deployments import Deployments, Start
from rabbitry.detect.deployment.process import Command, Stage, Stated
from rabbitry.detect.parsing.source_files import TOP, SourceFiles

POOLS = ("prefork", "solo", "threads", "eventlet", "gevent")
# {key in stack_workers: its options}
OPTIONS = {
    "queues": ("-Q", "--queues"),
    "pool": ("-P", "--pool"),
    "autoscale": ("--autoscale",),
    "concurrency": ("-c", "--concurrency"),
    "time_limit": ("--time-limit",),
    "soft_time_limit": ("--soft-time-limit",),
    "max_tasks_per_child": ("--max-tasks-per-child",),
    "max_memory_per_child": ("--max-memory-per-child",),
}
# The options that other variables stand for.
COMMON = ("-A", "--app", "-B", "--beat", "--scheduler")
# Files that are not followed, and in which a command may name the application or the scheduler.
MENTIONING = re.compile(
    r"(?i)(?!.*(test|example))([^/]+/){,2}(readme[^/]*|makefile|[^/]*\.(sh|service|conf|toml))"
)
APPLICATION = r"\bcelery +(?:worker +|-\S+ +(?:[^-\s]\S* +)?)*?(?:-A|--app)[ =]+([\w.:]*\w)"
SCHEDULER = r"\bcelery .* beat .*(?:-S|--scheduler)[ =]+([\w.:]*\w)"
DJANGO_SCHEDULER = "django_celery_beat.schedulers:DatabaseScheduler"


@dataclass(frozen=True)
class Worker:
    """A worker found in the project, for stack_workers; `keys` are its settings, such as `queues`."""

    name: str
    command: Command
    keys: Mapping[str, str | int | list[str]]

    @property
    def options(self) -> list[str]:
        """The options of the worker's command that the inventory carries over."""
        return [*COMMON, *(option for key in self.keys for option in OPTIONS[key])]


def is_worker(command: Command) -> bool:
    """Whether a command starts a worker."""
    return command.program == "celery" and "worker" in _arguments(command)


def is_beat(command: Command) -> bool:
    """Whether a command starts beat, by itself or inside a worker."""
    return command.program == "celery" and not {"beat", "-B", "--beat"}.isdisjoint(_arguments(command))


def from_celery_on(command: Command) -> Command:
    """A command from its word `celery` on, which may follow a program of the project's own."""
    at = command.words.index("celery") if "celery" in command.words else 0
    return replace(command, words=command.words[at:])


def hands_over_to_worker(command: Command) -> bool:
    """Whether a command starts a worker, by itself or through a program of the project's own."""
    return is_worker(from_celery_on(command))


def application(command: Command) -> str:
    """The Celery application that a command names, "" if it names none."""
    stated = command.environment.get("CELERY_APP")
    return command.option("-A", "--app") or (stated.text if stated else "")


def workers(deployments: Deployments, first: Start) -> list[Worker]:
    """The Workers that are deployed together with the worker command `first`, one per list of queues."""
    together = deployments.together(first.process)
    found: dict[str, Worker] = {}
    for start in deployments.starts(is_worker):
        if start.process in together and application(start.command) == application(first.command):
            name = re.sub(r"[^a-z0-9]+", "-", start.process.name.text.lower()).strip("-")
            name = re.sub(r"(^|-)(celery|worker|celeryworker)(?=-|$)", "", name).strip("-")
            name = name if re.fullmatch(r"[a-z][a-z0-9-]{0,30}", name) else "default"
            if name in [worker.name for worker in found.values()]:
                name = f"worker-{len(found) + 1}"
            found.setdefault(
                start.command.option("-Q", "--queues"), Worker(name, start.command, _keys(start))
            )
    return [*found.values()]


def mentioned(files: SourceFiles, pattern: str) -> Iterator[Stated]:
    """What the group of a `pattern` finds in the project's scripts, services and README."""
    for file in sorted(name for name in files.names if MENTIONING.fullmatch(str(name))):
        yield from (Stated(text, file) for text in re.findall(pattern, files.decoded(file)))


def scheduler(files: SourceFiles, deployments: Deployments) -> Stated | None:
    """The scheduler class that the project's first command for beat names. A worker's `-S` is none."""
    if beat := next((start.command for start in deployments.starts(is_beat)), None):
        named = beat.stating(beat.option("--scheduler", *(() if is_worker(beat) else ["-S"])))
    else:
        named = next(mentioned(files, SCHEDULER), Stated("", TOP))
    return replace(named, text=DJANGO_SCHEDULER) if named.text == "django" else named if named.text else None


def _arguments(command: Command) -> list[str]:
    """The words of a command without the values of the options that may be `worker` or `beat` too."""
    pairs = zip(command.words, command.words[1:], strict=False)
    return [word for before, word in pairs if before not in ("-A", "--app", "-Q", "--queues", "-n")]


def _keys(start: Start) -> dict[str, str | int | list[str]]:
    """The settings for stack_workers, such as `queues` and `pool`, from the options of a worker's command.
    One for development with `--pool solo` gives only its queues, as that pool is meant for a debugger.
    """
    given = {key: start.command.option(*names) for key, names in OPTIONS.items()}
    queues, pool, scale = (given.pop(key) for key in ("queues", "pool", "autoscale"))
    keys: dict[str, str | int | list[str]] = {}
    if queues:
        keys["queues"] = list(dict.fromkeys(re.findall(r"[^,\s]+", queues)))
    if start.process.stage >= Stage.DEVELOPMENT and pool == "solo":
        return keys
    is_prefork = pool not in POOLS[1:]
    for key, number in given.items():
        if re.fullmatch(r"[1-9][0-9]{0,8}", number) and (is_prefork or key == "concurrency"):
            keys[key] = int(number)
    if pool in POOLS:
        keys["pool"] = pool
    if is_prefork and re.fullmatch(r"[0-9]+,[0-9]+", scale):
        keys.pop("concurrency", None)
        keys["autoscale"] = scale
    return keys
