"""The command `backup`: saves a stack's data, inventory and passwords, or lists backups."""

from __future__ import annotations

import os
import re
import shlex
import time
from collections.abc import Iterator, Mapping
from pathlib import Path

from ansible_collections.rabbitry.stack.plugins.module_utils.backup import folder

from rabbitry import report
from rabbitry.ansible.current_model import current
from rabbitry.backup import catalog, keys, making
from rabbitry.connections import connect
from rabbitry.errors import StackError, listed
from rabbitry.projects import scope
from rabbitry.stack.environment import Environment
from rabbitry.stack.model import BROKER, Stack

# The queues in which tasks with a countdown wait for their time.
DELAYED = re.compile(r".*/celery_delayed_\d+")


def backup(environment: Environment, to: str = "", key: str = "", *, list: bool = False) -> None:
    """Write a backup into a new directory, and say what is missing.

    It is of the whole stack, also in a project's folder. StackError if it lacks a part that it should have.

    --to, -t: the directory to create; by default a new one in .state
    --key, -k: encrypt with the key in this file; `prompt` asks for the key
    --list: only list the backups that are stored on this machine and on the hosts
    """
    if list:
        _list(environment)
        return
    stack = current(environment)
    place = _new(Path(to).expanduser()) if to else making.new_place(environment)
    secret = keys.key(key, new=True) if key else None
    with report.progress() as progress:
        manifest = making.by_hand(environment, stack, place, secret, progress)
    if to:
        catalog.remember(environment, place)
    parts = (["definitions"] if making.has_definitions(stack) else []) + [f"{manifest['keys']} keys of Redis"]
    parts += [f"the data directory of `{file['app']}` on {file['host']}" for file in manifest["data"]]
    if names := scope.projects(environment, stack):
        report.line(f"the backup is of {listed(names)}")
    report.line(f"{', '.join(parts)}, inventory and passwords: {place}")
    report.note("not in the backup: your application's SQL database, if it has one")
    if BROKER in stack.managed:
        report.note(
            "not in the backup: the definitions of the managed RabbitMQ; `up` declares the stack's own"
        )
    for name in sorted(set(names) - {app.name for app in stack.apps}):
        report.note(f"not in the backup: the data directory of `{name}`, which was taken out of the stack")
    lacking = folder.file_remarks(manifest["remarks"])
    for remark in (*manifest["remarks"], *missing_messages(stack, manifest["messages"])):
        if remark not in lacking:
            report.note(remark)
    if not secret:
        report.note("the backup has unencrypted passwords, which only you can read; --key FILE encrypts them")
    key_option = f" --key {shlex.quote(key)}" if key else ""
    report.line(f"restore it, on hosts or in containers: ./inv restore {shlex.quote(str(place))}{key_option}")
    if lacking:
        message = f"the backup `{place}` is incomplete, and has only what is listed above"
        raise StackError(message, f"./inv backup{key_option}   # run it again when this is fixed", lacking)


def _new(place: Path) -> Path:
    """Check that the directory `place` can be created, create its parents, and return it. Raises StackError
    when it exists already or cannot be created.
    """
    try:
        place.mkdir(mode=0o700, parents=True)
        place.rmdir()
    except OSError as error:
        there = next(path for path in (place, *place.parents) if os.path.lexists(path))
        raise StackError(
            f"`{place}` cannot be created: {error.strerror}", f"ls -ld {shlex.quote(str(there))}"
        ) from error
    return place


def missing_messages(stack: Stack, waiting: Mapping[str, int | None]) -> Iterator[str]:
    """Yield a note for each queue whose waiting messages are not in the backup, with advice if
    there is any.
    """
    dead = {f"{app.vhost}/{app.dead_letters}" for app in stack.apps}
    consumed = {
        f"{app.vhost if stack.has_amqp else app.name}/{name}" for app in stack.apps for name in app.queues
    }
    if delayed := sum(number or 0 for name, number in waiting.items() if DELAYED.fullmatch(name)):
        yield f"not in the backup: {delayed} task{'' if delayed == 1 else 's'} with a countdown or a retry"
    for name, number in waiting.items():
        what = f"not in the backup: {number} message{'' if number == 1 else 's'} of queue {name}"
        if number is None:
            yield f"not in the backup: the uncounted messages of queue {name}, which is down"
        elif name in dead:
            yield f"{what}; they are dead letters, to send again or drop: ./inv dead-letters"
        elif name in consumed:
            yield f"{what}; let the workers empty the queue before a backup"
        elif not DELAYED.fullmatch(name) and not name.endswith("/rabbitry.ticks"):
            yield what


def _list(environment: Environment) -> None:
    """Print all backups, newest first."""
    stack = current(environment) if environment.stack.exists() else None
    hosts = connect.to_all(environment, stack, catalog.with_backups(stack)) if stack else []
    found, faults = catalog.entries(environment, hosts)
    if found:
        head = ("made", "age", "why", "keys", "data", "size", "encrypted", "left the host", "backup")
        report.table([_row(entry) for entry in found], head)
        report.line("\nrestore one: ./inv restore BACKUP")
    else:
        report.line(f"the environment `{environment.name}` has no backup; make one: ./inv backup")
    daily = next((entry for entry in found if entry.host), None)
    if daily and daily.host and not daily.is_taken:
        report.note(
            f"the newest daily backup is only on {daily.host.name}, and is lost with that host; "
            "`command` in `stack_backup` copies each one to another place"
        )
    report.warnings(faults)


def _row(one: catalog.Entry) -> tuple[str, ...]:
    manifest = one.manifest
    # Version 1.0.0 has noted only the last backup that left.
    left = "yes" if one.is_taken else "no" if manifest.get("schema", 1) > 1 else "not known"
    size = f"{one.size / 1e6:,.1f} MB" if one.size >= 1e6 else f"{one.size / 1e3:.0f} kB"
    return (
        time.strftime("%Y-%m-%d %H:%M", time.localtime(one.time)),
        catalog.age(one.time),
        one.reason + (", incomplete" if folder.file_remarks(manifest.get("remarks", ())) else ""),
        "-" if manifest.get("only_data") else f"{manifest['keys']:,}",
        "yes" if manifest.get("data") else "no",
        size,
        "yes" if manifest.get("encrypted") else "no",
        left if one.host else "-",
        one.source,
    )
