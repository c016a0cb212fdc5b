"""Warns of the known secrets and the modes for development that a server gets from the developer's `.env`."""

from __future__ import annotations

from collections.abc import Iterator

from ..schema.app_types import App
from ..stack.apps import variable_of
from . import development_values, dotenv_databases
from .application import Application


def warnings(app: App, source: Application) -> Iterator[str]:
    """Yield warnings, with their hints, about the values that the inventory does not replace."""
    given = {
        *(app["environment"] or {}),
        *(["SECRET_KEY", "DJANGO_SETTINGS_MODULE"] if app["django_settings"] else []),
    }
    variable = variable_of(app, "environment")
    for name, values in dotenv_databases.sent(source.entries):
        left = {key: text for key, text in values.items() if key not in given}
        found = development_values.of_dotenv(source.tree / name, left) if source.tree else {}
        if known := [f"{key} (as in {file})" for key, file in found.items() if file]:
            yield (
                f"your `{name}` is deployed too, with secrets that anyone who can read the project knows: "
                f"{', '.join(known)}\nhint: give each a new value in `{variable}`"
            )
        if modes := [f"{key}={values[key].strip()}" for key, file in found.items() if not file]:
            yield (
                f"your `{name}` is deployed too, with values meant for development: "
                f"{', '.join(modes)}\nhint: give each the server's value in `{variable}`, even if it is the "
                "same"
            )
