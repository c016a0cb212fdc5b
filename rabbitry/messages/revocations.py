"""Checks what is to be revoked, and makes a revocation outlast the workers that have confirmed it."""

from __future__ import annotations

import re
import shlex
import time
from collections.abc import Iterator, Sequence

from ansible_collections.rabbitry.stack.plugins.module_utils.outcomes import revoked, unfinished

from rabbitry.errors import Fault, StackError
from rabbitry.messages import redis_session, results, workers
from rabbitry.servers.clients import Clients


def unusual(ids: Sequence[str]) -> list[str]:
    """Those of `ids` that are no UUID. They may be IDs all the same: an application can choose its own."""
    return [word for word in ids if not re.fullmatch(r"[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}", word)]


def refusals(clients: Clients, ids: Sequence[str]) -> Iterator[Fault]:
    """Yield a fault for each of `ids` that is a task's name, or whose task has ended.

    A task whose process was killed has failed, but revoking it is the way to end its finding.
    """
    names = workers.task_names(clients) if unusual(ids) else ()
    for word in ids:
        search = f"./inv tasks {shlex.quote(word)}"
        if any(f".{name}".endswith(f".{word}") for name in names):
            hint = f"{search}   # lists their IDs; `--empty QUEUE` deletes all tasks that wait"
            yield Fault(f"`--revoke` takes IDs, and `{word}` is the name of a task", hint)
        elif (state := results.record(clients, word).get("status")) in results.ENDED and not _is_unfinished(
            clients, word
        ):
            yield Fault(f"the task `{word}` has already finished: {state}", search)


def _is_unfinished(clients: Clients, identifier: str) -> bool:
    """Whether the workers' record lists a task as lost or as repeating."""
    if clients.stack.has_records_in_files:
        return False
    with redis_session.opened(clients) as redis:
        found = unfinished.read(redis, time.time())
    return any(run.id == identifier for run in (*found.lost, *found.repeated))


def store(clients: Clients, ids: Sequence[str]) -> str:
    """Store revoked tasks for the workers that start later; returns why that is not possible, or ""."""
    if clients.stack.has_records_in_files:
        return "no Redis stores it"
    try:
        with redis_session.opened(clients) as redis:
            revoked.add(redis, ids, time.time())
    except StackError as error:
        return error.message
    return ""
