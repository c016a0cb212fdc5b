"""Tells before a rollback which Celery an earlier environment has, and which queues its workers would get."""

from __future__ import annotations

from pathlib import Path
from typing import TypedDict

from ..host.layout import HERE
from ..releases.side_by_side import VersionedDirectory
from ..services.environment_file import variables_in
from .requirements import installed


class EarlierCelery(TypedDict):
    """The `version` of Celery, or "" without one, and whether the application has quorum queues today."""

    version: str
    has_quorum: bool


def celery_of(home: str, venv: str, configuration: Path = Path(HERE.configuration)) -> EarlierCelery:
    """Look at the environment with the digest `venv`, and at the variables of the application at `home`."""
    every = (variables_in(str(path)) for path in configuration.glob("celery*.env"))
    own = next((one for one in every if one.get("PYTHONPATH", "").partition(":")[0] == f"{home}/lib"), {})
    is_amqp = own.get("CELERY_BROKER_URL", "").startswith(("amqp", "pyamqp"))
    return {
        "version": installed(VersionedDirectory(Path(home), "venv").path(venv)).get("celery", ""),
        "has_quorum": is_amqp and own.get("RABBITRY_QUEUE_TYPE") == "quorum",
    }
