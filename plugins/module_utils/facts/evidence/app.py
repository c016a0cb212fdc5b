"""Collects facts from an application: imported by its own Python, as its own user, with its environment.

Only the imported application shows which settings it really uses.
"""

from __future__ import annotations

import subprocess
from collections.abc import Mapping
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any

from ... import from_json
from ...host import programs
from ...host.layout import LINUX
from ...in_application import facts
from ...in_application.fact_types import AppFacts
from ...messages.phrases import NO_PYTHON
from ...packing import pack
from ...records import ledger
from ...releases import import_check, unheeded_settings
from ...services import deadlines, supervisor
from ...services.environment_file import secrets_in
from .question import DockerFacts, Question

# Seconds for a process that imports an application, on a busy machine.
DEADLINE = 13.0


def deadline(question: Question) -> float:
    """The timeout in seconds for importing this host's applications, from the slowest import that `up`
    measured.
    """
    releases = [f"{of_app.app.home}/current" for of_app in question.per_app()]
    return max((deadlines.for_release(DEADLINE, release) for release in releases), default=DEADLINE)


def collect(question: Question) -> dict[str, AppFacts]:
    """Import each application that has a service on this host, and return its facts by its name.

    Raises TimeoutError after `deadline`.
    """
    questions = [of_app for of_app in question.per_app() if of_app.services]
    try:
        with ThreadPoolExecutor(max(1, len(questions))) as pool:
            return dict(
                zip((of_app.app.name for of_app in questions), pool.map(_ask, questions), strict=True)
            )
    except subprocess.TimeoutExpired as error:
        raise TimeoutError(f"the application took longer than {error.timeout:g} s") from error


def _ask(question: Question) -> AppFacts:
    """Import one application in a subprocess and return its facts, or a `fault` if that fails. Raises
    subprocess.TimeoutExpired.
    """
    if question.docker:
        return _in_container(question, question.docker)
    home = Path(question.app.home)
    python = home / "venv/bin/python"
    if not python.exists():
        return AppFacts(fault=f"`{python}` {NO_PYTHON}")
    definition = _definition(question)
    working_dir = definition.get("working_dir", "")
    directory = Path(working_dir) if working_dir and Path(working_dir).is_dir() else Path("/")
    workers = [worker.name for worker in question.app.workers]
    program = (*pack.program(facts), question.app.module, *workers)
    file = definition.get("environment_file", "")
    # A failed `up` may have left an environment without a service, and root must not run that.
    user = definition.get("user") or "nobody"
    try:
        done = import_check.run(python, program, directory, user, file, deadline(question))
    except (KeyError, OSError) as error:
        return AppFacts(fault=f"the application cannot be inspected: {error}")
    return read(done.stdout, done.stderr, question.app.module)


def _in_container(question: Question, docker: DockerFacts) -> AppFacts:
    """Collect an application's facts in the first of its running containers; a `fault` if none runs."""
    states = docker.services
    running = [name for name in question.services if name in states and states[name].container]
    chosen = [name for name in running if name.startswith("stack-") and states[name].state != "paused"]
    if not chosen:
        return AppFacts(fault="no container of the application runs")
    state, app = states[chosen[0]], question.app
    launch = [f"{LINUX.libexec}/launch", "--environment-file", str(state.environment_file), "--"]
    workers = [worker.name for worker in app.workers]
    program = [f"{app.home}/venv/bin/python", "-c", *pack.program(facts), app.module, *workers]
    argv = ["docker", "exec", str(state.container), *launch, *program]
    done = programs.run(argv, DEADLINE)
    return read(done.stdout, done.stderr, app.module)


def secrets_of(question: Question) -> list[str]:
    """Return the secrets in the applications' environments, which have to be masked."""
    return [value for of_app in question.per_app() for value in _secrets_of(of_app)]


def _secrets_of(question: Question) -> list[str]:
    try:
        return secrets_in(_definition(question)["environment_file"])
    except (KeyError, ledger.LedgerError):
        return []


def read(output: str, errors: str, module: str = "") -> AppFacts:
    """Parse an application's facts from the output of facts.py, ignoring what the application printed before
    them. Without facts, returns a `fault` with the last line of `errors`.
    """
    if answer := import_check.document(output):
        found = from_json.read(AppFacts, answer)
        found.ignored = [
            one["message"] for one in unheeded_settings.notes(module, answer["ignored_settings"])
        ]
        found.mixed = [*map(unheeded_settings.describe_renaming, answer["old_settings"])]
        return found
    return AppFacts(fault=(errors.strip().splitlines() or ["the application printed nothing"])[-1])


def _definition(question: Question) -> Mapping[str, Any]:
    """The definition of one of the application's services, with user, directory and environment."""
    recorded = supervisor.recorded(question.services, question.ledgers)
    definitions = [entry.get("definition", {}) for entry in recorded.values()]
    return next((definition for definition in definitions if definition.get("environment_file")), {})
