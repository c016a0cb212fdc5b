"""A project that `dev` runs as it is, and the report of its application."""

from __future__ import annotations

from collections.abc import Mapping
from pathlib import Path

from rabbitry.detect.dev_commands import Development
from rabbitry.dev import dotenv_files
from rabbitry.dev.as_it_is import AsItIs
from rabbitry.dev.commands import Workplace
from rabbitry.dev_shared.own_broker import Report
from rabbitry.env.description import Service
from tests.unit.shared.projects.layouts import laid
from tests.unit.shared.stack.app_description import described
from tests.unit.shared.stack.stack_document import stack

TASKS = {"tasks.py": 'from celery import Celery\n\napp = Celery("tasks")\n'}


def project(folder: Path, files: Mapping[str, str], stated: frozenset[str] = frozenset()) -> AsItIs:
    laid(folder / "shop", files)
    (folder / "run").mkdir()
    found = Development.below(folder / "shop")
    variables = {"CELERY_RESULT_BACKEND": "redis://:pw@127.0.0.1/1"}
    place = Workplace(
        stack=stack(),
        description=described(folder, variables, services=[Service("stack-beat", ["celery"], {}, [])]),
        folder=found.folder,
        venv=folder / "shop/.venv",
        added=[],
        run=folder / "run",
        debugger=None,
        queues=[],
        dotenv=dotenv_files.nearest([found.folder]),
    )
    return AsItIs(place=place, project=found, stated=stated, broker=None, port=8000)


def report(broker: str, backend: str = "") -> Report:
    flags = dict.fromkeys(("has_schedule", "has_unused_table", "is_eager"), False)
    return Report(broker=broker, backend=backend, queues=("celery",), unconsumed=(), client={}, **flags)
