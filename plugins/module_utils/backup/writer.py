"""Writes one backup; `./inv backup`, `./inv restore` and the daily service all call `write`."""

from __future__ import annotations

import json
import time
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from contextlib import closing
from dataclasses import asdict, dataclass, field
from pathlib import Path
from typing import Any, cast

from ..host.files import flush
from ..rabbitmq import queue_totals
from ..rabbitmq.management_api import ApiError, Management
from ..redis.client import NotReady, Refused
from . import age, archive, redis_keys
from .owner import Owner
from .shapes import Manifest

FAULTS = (age.CannotEncrypt, OSError, ApiError, NotReady, Refused)

# {application: {entry of the schedule: [time of the last run, number of runs]}, or None without a file}.
History = Mapping[str, Mapping[str, Any] | None]


@dataclass(frozen=True)
class Origin:
    """What a backup is of, and why it was made.

    `inventory` is a path in the folder of Rabbitry. `app_hosts` are all hosts with data directories. A daily
    backup has only those of its `host`; with `only_data` it has nothing of the servers. `owners` say
    whose each database, virtual host and user is.
    """

    env: str
    inventory: str
    runs_on: str
    reason: str
    app_hosts: Sequence[str] = ()
    host: str = ""
    only_data: bool = False
    owners: Sequence[Owner] = ()


@dataclass(frozen=True)
class Data:
    """The data directory of an application on a host, as a tar archive."""

    host: str
    app: str
    chunks: Iterable[bytes]


@dataclass
class Sources:
    """What goes into a backup.

    `controller` has the inventory and the passwords. `messages` are {queue: number} where no `broker` tells
    them. `remarks` are sentences about what is missing; reading `data` may still add some.
    """

    broker: Management | None = None
    redis: redis_keys.Redis | None = None
    history: History | None = None
    controller: bytes = b""
    is_controller_encrypted: bool = False
    data: Sequence[Data] = ()
    messages: Mapping[str, int | None] = field(default_factory=dict)
    remarks: list[str] = field(default_factory=list)


def write(
    place: Path,
    origin: Origin,
    sources: Sources,
    encryption: age.Encryption | None,
    tell: Callable[[str], None] = lambda text: None,
) -> Manifest:
    """Write a backup of `sources` into the directory `place`, and return its manifest. `origin` says of which
    environment it is and why; `tell` is called with progress texts. Raises one of FAULTS.

    The directory `place` only appears when the backup is complete.
    """
    facts: Manifest = {
        **cast(Manifest, asdict(origin)),
        "time": time.time(),
        "rabbitmq": "",
        "keys": 0,
        "data": [],
        "messages": sources.messages,
    }
    with archive.staging_directory(place.parent) as folder:
        files = archive.Archive(folder, encryption)
        if sources.broker:
            definitions, facts["messages"] = _broker(sources.broker)
            facts["rabbitmq"] = definitions.get("rabbitmq_version", "")
            files.write(archive.DEFINITIONS, [json.dumps(definitions, indent=1).encode()])
        if sources.redis:
            facts["keys"] = _write_keys(files, sources.redis, tell)
        if sources.history is not None:
            files.write(archive.HISTORY, [json.dumps(sources.history, indent=1).encode()])
        if sources.controller:
            files.write(
                archive.CONTROLLER, [sources.controller], is_encrypted=sources.is_controller_encrypted
            )
        for number, data in enumerate(sources.data, 1):
            tell(f"the data directory of {data.app} on {data.host}")
            files.write(f"data-{number}.tar", data.chunks)
            facts["data"].append({"file": f"data-{number}.tar", "host": data.host, "app": data.app})
        manifest = files.end({**facts, "remarks": sources.remarks})
        flush(folder)
        folder.rename(place)
        flush(place.parent)
    return manifest


def _broker(api: Management) -> tuple[dict[str, Any], dict[str, int | None]]:
    """Read RabbitMQ's definitions and the number of messages in each queue that is not empty. The numbers are
    keyed by `vhost/queue`, with None for a queue that is down.
    """
    with closing(api):
        definitions = api.definitions()
        queues = queue_totals.queues(lambda path: api.request("GET", path))
    waiting = {f"{queue['vhost']}/{queue['name']}": queue.get("messages") for queue in queues}
    return definitions, {name: count for name, count in waiting.items() if count != 0}


def _write_keys(files: archive.Archive, redis: redis_keys.Redis, tell: Callable[[str], None]) -> int:
    """Write the keys of Redis; returns their number."""
    count = 0

    def chunks(session: redis_keys.Pipelined) -> Iterator[bytes]:
        nonlocal count
        sizes = redis_keys.databases(session, redis)
        for database in sizes:
            for lines in redis_keys.batches(session, database, is_encrypted=files.encryption is not None):
                count += len(lines)
                tell(f"{count:,} of {sum(sizes.values()):,} keys")
                yield b"".join(lines)

    with redis_keys.master(redis) as session:
        files.write(archive.KEYS, chunks(session))
    return count
