"""Lets Celery's own search try a module, in the environment of a project that runs as it is."""

from __future__ import annotations

from rabbitry.controller import programs
from rabbitry.dev import first_worker
from rabbitry.dev.as_it_is import AsItIs
from rabbitry.errors import StackError

# Celery has an application `default` in any process, which counts once it has tasks.
# A thread of the project must not delay the end.
PROGRAM = """\
import os, sys
from celery import Celery
from celery.app.utils import find_app
app = find_app(sys.argv[1])
if isinstance(app, Celery) and app.main == "default":
    app.loader.import_default_modules()
if isinstance(app, Celery) and (app.main != "default" or any(name[:7] != "celery." for name in app.tasks)):
    os._exit(0)
sys.exit("it has no Celery application")
"""


def failure(own: AsItIs) -> str:
    """Why `celery -A` finds no application in the module of `own`; "" if it finds one."""
    argv = [own.place.python, "-c", PROGRAM, own.module]
    try:
        answer = programs.run(
            argv, folder=own.place.folder, environment=own.variables(), timeout=first_worker.DEADLINE
        )
    except StackError as error:
        return error.message
    if not answer.code:
        return ""
    completed = first_worker.with_missing_variables(own, lines := answer.errors.splitlines())
    return failure(completed) if completed else first_worker.cause(lines)
