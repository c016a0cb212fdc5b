"""Tells how this host's applications were set up, for a role alone or a checkout that does not know it."""

from __future__ import annotations

import contextlib
import json
import re
from pathlib import Path
from typing import Any, TypedDict, cast
from urllib.parse import unquote, urlsplit

from ..host import files
from ..host.layout import HERE
from ..network import tls
from ..records.release_note import Note
from ..redis.client import NotReady, Refused, Session
from ..services.environment_file import variables_in
from .side_by_side import VersionedDirectory, target

# In the application's home: the module and the report of code that is no release, from the role celery_app.
EXISTING = "existing.json"
DATABASE = re.compile(r"(?:rediss?|sentinel)://[^/]*/(\d+)")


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
    db: int
    with_keys: list[int]


def applications(
    configuration: Path = Path(HERE.configuration), *, asks_redis: bool = False
) -> dict[str, InstalledApplication]:
    """How each application of this host was set up, by its name; the name is "" if the stack has only one.

    With `asks_redis` the first one also has the databases `with_keys`.
    """
    paths = [*configuration.glob("celery.env"), *sorted(configuration.glob("celery-*.env"))]
    found: dict[str, InstalledApplication] = {}
    for path in paths:
        variables = variables_in(str(path))
        found[path.stem.partition("-")[2]] = app = application(variables)
        url = variables.get("RABBITRY_RESULT_BACKEND") or variables.get("CELERY_RESULT_BACKEND", "")
        if number := DATABASE.match(url):
            app["db"] = int(number[1])
            if asks_redis and len(found) == 1:
                app["with_keys"] = _with_keys(
                    url, has_ca=any(configuration.glob("certificates/celery*-ca.crt"))
                )
    return found


def _with_keys(url: str, *, has_ca: bool) -> list[int]:
    """The databases with keys of the Redis at an application's `url`; [] if it does not tell."""
    for node in map(urlsplit, url.split(";")):
        with contextlib.suppress(NotReady, Refused, OSError, ValueError):
            is_sentinel = node.scheme == "sentinel"
            context = tls.context() if node.scheme == "rediss" or (is_sentinel and has_ca) else None
            host, port = node.hostname or "", node.port or 0
            login = unquote(node.password or ""), context, unquote(node.username or "")
            if is_sentinel:
                with Session(host, port, *login) as sentinel:
                    master = cast("list[list[str]]", sentinel.call("SENTINEL", "MASTERS"))[0]
                host, port = master[master.index("ip") + 1], int(master[master.index("port") + 1])
            with Session(host, port, *login) as session:
                return [int(name[2:]) for name in session.info("keyspace")]
    return []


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
    note = VersionedDirectory(lib.parent, "release").note(release) if release else None
    if note and note.tried:
        found["module"] = note.tried[-1][1]
    if not note and (existing := files.json_or_empty(lib.parent / EXISTING)):
        found["module"], note = existing["module"], Note(report=existing["report"])
    if note and note.report is not None:
        return {**found, "report": note.report, "queues": note.report.get("queues", {})}
    if note and note.queues is not None:
        return {**found, "queues": note.queues}
    with contextlib.suppress(OSError, ValueError, KeyError):
        document = json.loads((lib / "stack_settings.json").read_text(encoding="utf-8"))
        if "RABBITRY_OWN_QUEUES" not in variables:
            found |= {"names": document["queues"], "queue_type": document["queue_type"]}
    return found
