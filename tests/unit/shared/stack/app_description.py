"""An application's description for `env` and `dev`, with the loader's variables and services of the roles."""

from __future__ import annotations

from pathlib import Path
from typing import Any

from ansible_collections.rabbitry.stack.plugins.plugin_utils.stack.celery_settings import celery_settings
from ansible_collections.rabbitry.stack.plugins.plugin_utils.stack.loader_variables import (
    celery_loader_variables,
)

from rabbitry.env.description import Description

HOME, DATA = "/opt/rabbitry", "/var/lib/rabbitry/data"


def loader(defaults: str = "celery", queue_type: str = "", **settings: Any) -> dict[str, str]:
    return celery_loader_variables(celery_settings(["default"], **settings), defaults, queue_type)


def described(directory: Path, variables: dict[str, str] | None = None, **more: Any) -> Description:
    usual = {
        **loader(),
        "RABBITRY_OWN_QUEUES": "yes",
        "RABBITRY_DATA": DATA,
        "HOME": DATA,
        "PYTHONDONTWRITEBYTECODE": "1",
        "PYTHONPATH": f"{HOME}/lib:{HOME}/current:{HOME}/current/src",
        "CELERY_BROKER_URL": "amqp://app:pw@127.0.0.1:5672/app",
    }
    texts = dict.fromkeys(("source", "requirements", "venv", "python", "python_mirror", "index", "lock"), "")
    fields = {**texts, "files": {}, "services": [], "containers": [], "release_commands": []}
    fields |= {"stated": [], "module": "sample", "scheduler": "", **more}
    return Description(
        directory=directory, variables=usual | (variables or {}), home=HOME, run="/run/rabbitry", **fields
    )
