"""Refuses the known secrets in a server's `.env`, and its web servers for development."""

from __future__ import annotations

import re
from collections.abc import Iterator

from ..fault import Fault
from ..schema.app_types import App
from ..schema.stack_types import Program
from ..stack.apps import variable_of
from . import development_values, dotenv_databases
from .application import Application

# Whole words only, and only options between `flask` and `run`: a project has commands and files of its own.
DEVELOPMENT_SERVER = re.compile(
    r"(?<![\w-])(?:(runserver)(?:_plus)?|(flask)(?: -\S+(?: [^\s-]\S*)?)* (run)|(fastapi dev))(?![\w.:-])"
)


def development_server(program: Program) -> str:
    """The words by which a program's command starts a web server for development; "" if it starts none."""
    command = program["command"]
    found = DEVELOPMENT_SERVER.search(command if isinstance(command, str) else " ".join(map(str, command)))
    return " ".join(filter(None, found.groups())) if found else ""


def faults(app: App, source: Application) -> Iterator[Fault]:
    """Yield a fault for what the inventory neither replaces nor allows.

    A mode for development in `.env` is judged on the host, whose import shows whether it is loaded.
    """
    allowed = app["allow_development"] or []
    given = {*allowed, *(app["environment"] or {}), *(["SECRET_KEY"] if app["django_settings"] else [])}

    def keeping(*names: str) -> str:
        return f"`{variable_of(app, 'allow_development')}: [{', '.join([*allowed, *names])}]`"

    for name, values in dotenv_databases.sent(source.entries):
        left = {key: text for key, text in values.items() if key not in given}
        found = development_values.of_dotenv(source.tree / name, left) if source.tree else {}
        if known := {key: file for key, file in found.items() if file}:
            listed = ", ".join(f"{key} (as in {file})" for key, file in known.items())
            yield Fault(
                f"your `{name}` is deployed too, with secrets that all who read the project know: {listed}",
                f"give each a new value in `{variable_of(app, 'environment')}`; "
                f"or keep them: {keeping(*known)}",
            )
    for program in app["programs"] or ():
        if program["name"] not in allowed and development_server(program):
            yield Fault(
                f"the program `{program['name']}` is a web server for development",
                "add gunicorn or uvicorn to your packages, and write its command into "
                f"`{variable_of(app, 'programs')}`; or keep it: {keeping(program['name'])}",
            )
