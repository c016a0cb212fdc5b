"""Finds the project's release step, programs, and other commands of its own that a deployment runs."""

from __future__ import annotations

import math
import os
import re
from collections.abc import Iterable, Sequence
from dataclasses import dataclass, field
from pathlib import PurePosixPath

from ansible_collections.rabbitry.stack.plugins.module_utils.messages.masking import may_be_secret

from rabbitry.detect import packages, web
from rabbitry.detect.deployment.process import Command, Process, Stage
from rabbitry.detect.web import Site, Web

DJANGO = ("python", "-m", "django")
MIGRATE = (*DJANGO, "migrate", "--noinput")
DEFAULTS = "the stack's defaults"
# Commands of Django that write files beside the code; only the first one is safe in every project.
BUILDS = ("compilemessages", "makemigrations")
COLLECT = (*DJANGO, "collectstatic")
# In the name of a command of Django that makes static files, such as `compress` or `tailwind`.
STATIC = re.compile(r"compress|static|s[ac]ss|tailwind|webpack|vite|assets|js(i18n|_reverse)")
# Commands of Django that prepare nothing, unless they are given code by `-c`.
CHECKS = ("test", "check", "shell", "dbshell")
# The words of a command that ends, whatever starts it.
ENDS = re.compile(rf"migrat|upgrade|collectstatic|{BUILDS[0]}")
# A command line without pipes, redirections, variables, patterns or `||`.
PLAIN = re.compile(r"([\w ./:=,'\"-]|&&)+")


@dataclass(frozen=True)
class Step:
    """A command and its `file:line`; unless `is_taken`, it is a comment. A program has a `name`."""

    words: tuple[str, ...]
    where: str
    is_taken: bool = False
    name: str = ""


@dataclass
class Steps:
    """A project's release and build commands and programs, and the deployment commands they come from."""

    release: list[Step] = field(default_factory=list)
    build: list[Step] = field(default_factory=list)
    programs: list[Step] = field(default_factory=list)
    commands: list[Command] = field(default_factory=list)


def find(
    site: Site,
    processes: Sequence[Process],
    together: Iterable[Process],
    server: Web | None,
    has_worker: bool,
) -> Steps:
    """Find a project's commands: in the first of `processes` that is a declared release step, and in
    `together`, the processes that are deployed with its worker or web `server`. Unless it `has_worker` as a
    command of Celery, any program may be the one that starts the worker, and none is taken unasked.
    """
    steps, has_migrated = Steps(), False
    declared = next((process for process in processes if process.release), None)
    if declared:
        steps.commands = [*declared.commands]
        for step in _declared(site, declared):
            (steps.build if _makes_static_files(step.words) else steps.release).append(step)
    if site.django and not any("migrate" in command.words for command in steps.commands):
        is_default = not any(step.is_taken for step in steps.release)
        steps.release.insert(0, Step(MIGRATE, DEFAULTS, is_default))
    others = (process for process in together if process is not declared)
    for process in sorted(others, key=lambda process: process.turn or math.inf):
        for command in (*process.build, *process.commands):
            is_awaited = bool(process.turn) and command in process.commands
            words = _words(site, command)
            if not words or web.is_server(command) or "celery" in command.words:
                continue
            if words[:3] == DJANGO and (words[3] in CHECKS or "--check" in words) and "-c" not in words:
                continue
            if server and words[0] == "python" and server.application == _file_run(site, words):
                continue
            steps.commands.append(command)
            if _may_last(process, command):
                is_sure = process.lasts and command.is_certain and not command.is_background
                is_taken = bool(is_sure and has_worker and process.stage < Stage.DEVELOPMENT)
                if not any(step.words == words for step in steps.programs):
                    name = _free_name(process, command, words, steps.programs)
                    steps.programs.append(Step(words, command.where, is_taken, name))
                continue
            name = words[3] if words[:3] == DJANGO else ""
            is_static = _makes_static_files(words)
            is_build = is_static or name in BUILDS or (command in process.build and not name)
            chosen = steps.build if is_build else steps.release
            is_meant = (is_static or (is_awaited and not is_build)) and process.stage < Stage.DEVELOPMENT
            if words in (MIGRATE[:4], MIGRATE):
                # What the first script runs before the migrations stays before them.
                chosen.sort(key=lambda step: step.where == DEFAULTS and not has_migrated)
                has_migrated = True
            elif not any(step.words == words for step in chosen):
                chosen.append(
                    Step(words, command.where, (is_meant or name == BUILDS[0]) and command.is_certain)
                )
    steps.build = _with_collectstatic_in_its_place(steps.build)
    return steps


def _makes_static_files(words: tuple[str, ...]) -> bool:
    """Whether it is a command of Django that writes static files, which only a build command may do."""
    return words[:3] == DJANGO and bool(STATIC.search(words[3]))


def _with_collectstatic_in_its_place(build: Sequence[Step]) -> list[Step]:
    """The build commands with one `collectstatic` if others need its files, and else with none: the stack
    then runs it after all of them.
    """
    others = [step for step in build if step.words[:4] != COLLECT]
    at = next((at for at, step in enumerate(build) if step.words[:4] == COLLECT), len(build))
    if not any(_makes_static_files(step.words) for step in others[at:]):
        return others
    options = [word for word in build[at].words[4:] if word not in ("--noinput", "--no-input")]
    return [*others[:at], Step((*COLLECT, "--noinput", *options), build[at].where, True), *others[at:]]


def _may_last(process: Process, command: Command) -> bool:
    """Whether a command may never end: it is the last of a service, or runs in the background."""
    is_service = process.lasts is not False and process.stage < Stage.MENTION and not process.release
    is_last = is_service and command in process.commands[-1:]
    return (is_last or command.is_background) and not ENDS.search(" ".join(command.words))


def _file_run(site: Site, words: Sequence[str]) -> PurePosixPath | None:
    """The file that `python FILE` or `python -m MODULE` runs."""
    return site.file_of(words[2]) if words[1] == "-m" else site.source / words[1]


def _free_name(process: Process, command: Command, words: Sequence[str], others: Sequence[Step]) -> str:
    """The name of a program: that of its service, or else of what it runs."""
    runs = next((word for word in words[1:] if word not in DJANGO), words[0]).removesuffix(".py")
    text = ("" if command.is_background else process.name.text) or re.split("[./]", runs)[-1]
    name = re.sub(r"[^a-z0-9]+", "-", text.lower())[:30].strip("-") or "program"
    return f"{name}-{len(others) + 2}" if name in ("web", *(step.name for step in others)) else name


def _declared(site: Site, process: Process) -> list[Step]:
    """The commands of a release step such as a Procfile's `release:`; one `sh -c` if it needs a shell."""
    where, is_meant = process.name.where, process.stage < Stage.DEVELOPMENT
    is_here = process.name.file.parent == site.source
    if may_be_secret("", process.release):
        return [Step(("sh", "-c", "its command, with the secret in a variable"), where)]
    needs_shell = not PLAIN.fullmatch(process.release) or any(
        command.file != process.name.file or command.environment or command.place.directory != "/app"
        for command in process.commands
    )
    if needs_shell:
        return [Step(("sh", "-c", process.release), where, is_meant and is_here)]
    return [
        Step(words or command.words, where, is_meant and (is_here or bool(words)))
        for command in process.commands
        for words in [_words(site, command)]
    ]


def _words(site: Site, command: Command) -> tuple[str, ...]:
    """A deployment's command rewritten to run in a release, as a tuple of words; () if it does not run the
    project's code, or has a secret or an unknown variable.
    """
    program, rest = command.program, command.words[1:]
    if may_be_secret("", " ".join(rest)) or "$" in "".join(rest):
        return ()
    if program.endswith(".py"):
        program, rest = "python", command.words
    program, rest = (program, rest[1:]) if program == "python" and rest[:1] == ("-u",) else (program, rest)
    match program, rest:
        case ("django-admin", [_, *_]) if site.django:
            return (*DJANGO, *rest)
        case "python", [script, _, *_] if site.django and script.endswith("manage.py"):
            return (*DJANGO, *rest[1:])
        case "python", ["-m", module, _, *_] if module == "django" and site.django:
            return program, *rest
        case "python", ["-m", module, *_] if site.file_of(module):
            return program, *rest
        case "python", [script, *_] if file := command.place.file(site.files, script):
            is_deployed = file.is_relative_to(site.source)
            return (program, os.path.relpath(file, site.source), *rest[1:]) if is_deployed else ()
    is_own = program in ("alembic", "aerich", "flask", *packages.commands(site.files, site.source))
    return (program, *rest) if is_own else ()
