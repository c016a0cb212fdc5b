"""Tells how this host's applications were set up, for a role alone or a checkout that does not know it."""

from __future__ import annotations

import contextlib
import json
from pathlib import Path
from typing import Any, TypedDict

from ..layout import HERE
from ..services.environment_file import variables_in
from .shapes import Note
from .side_by_side import VersionedDirectory, target

# In the application's home: the module and the report of code that is no release, from the role celery_app.
EXISTING = "existing.json"


class InstalledApplication(TypedDict, total=False):
    """How an application was set up on this host."""

    defaults: str
    module: str
    has_quorum: bool
    has_classic: bool
    limits_dead_letters: bool
    report: dict[str, Any]
    queues: dict[str, dict[str, Any]]
    names: list[str]
    queue_type: str


def applications(configuration: Path = Path(HERE.configuration)) -> dict[str, InstalledApplication]:
    """How each application of this host was set up, by its name; the name is "" if the stack has only one."""
    paths = [*configuration.glob("celery.env"), *sorted(configuration.glob("celery-*.env"))]
    return {path.stem.partition("-")[2]: application(variables_in(str(path))) for path in paths}


def is_cluster_url(url: str) -> bool:
    """Whether Celery's broker URL names several nodes of RabbitMQ."""
    return url.startswith(("amqp", "pyamqp")) and ";" in url


def application(variables: dict[str, str]) -> InstalledApplication:
    """Reconstruct how an application was set up from its environment `variables` and its release in use, with
    the keys of plugin_utils/stack/application_facts.py.

    Of an earlier Rabbitry that looked for no queues there are the "names" and the "queue_type" of its own.
    """
    found: InstalledApplication = {"defaults": variables.get("RABBITRY_DEFAULTS", "stack")}
    if found["defaults"] != "stack" and variables.get("RABBITRY_QUEUE_TYPE") == "quorum":
        found["has_quorum"] = True
    url = variables.get("CELERY_BROKER_URL", "")
    if variables.get("RABBITRY_QUEUE_TYPE") == "classic" and is_cluster_url(url):
        found["has_classic"] = True
    if "RABBITRY_DEAD_LETTERS" in variables:
        found["limits_dead_letters"] = True
    lib = Path(variables.get("PYTHONPATH", "").partition(":")[0])
    release = Path(target(lib.parent, "current")).name
    note: Note = (VersionedDirectory(lib.parent, "release").note(release) if release else None) or {}
    if tried := note.get("tried"):
        found["module"] = tried[-1][1]
    if not note:
        with contextlib.suppress(OSError, ValueError, KeyError):
            existing = json.loads((lib.parent / EXISTING).read_text(encoding="utf-8"))
            found["module"], note = existing["module"], {"report": existing["report"]}
    if "report" in note:
        return {**found, "report": note["report"], "queues": note["report"].get("queues", {})}
    if "queues" in note:
        return {**found, "queues": note["queues"]}
    with contextlib.suppress(OSError, ValueError, KeyError):
        document = json.loads((lib / "stack_settings.json").read_text(encoding="utf-8"))
        if "RABBITRY_OWN_QUEUES" not in variables:
            found |= {"names": document["queues"], "queue_type": document["queue_type"]}
    return found
