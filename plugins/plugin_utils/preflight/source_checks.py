"""Checks what a server would get from an application's source, for preflight and `deploy` without Ansible."""

from __future__ import annotations

from collections.abc import Mapping
from contextlib import suppress
from typing import cast

from ...module_utils.releases.archive import BundleError
from ..fault import Fault
from ..plan.inputs import is_server
from ..schema.app_types import App
from ..source import sent_values
from ..source.application import Application
from . import database

# The keys of an application that the checks may read, beside `environment`, `database_url` and `programs`.
KEYS = ("name", "label", "project", "django_settings", "allow_development")


def subject(app: App, given: Mapping[str, object]) -> App | None:
    """What the checks know of an application, without its secrets; None unless the host with the variables
    `given` is a server.
    """
    if not is_server(given):
        return None
    names = {
        "environment": dict.fromkeys(app["environment"] or (), ""),
        "database_url": bool(app["database_url"]),
        "programs": [
            {"name": one["name"], "command": sent_values.development_server(one)}
            for one in app["programs"] or ()
        ],
    }
    return cast(App, {key: value for key, value in app.items() if key in KEYS} | names)


def judge(app: App | None, source: Application) -> tuple[list[Fault], list[str]]:
    """The faults and the warnings about the source of an application, which is the result of `subject`."""
    # The source's own faults name a file that cannot be read.
    with suppress(BundleError):
        if app:
            return [*sent_values.faults(app, source)], [*database.of_developer(app, source.entries)]
    return [], []
