"""Makes a backup from the controller: finds the ways to what belongs in it, and gives them to the writer."""

from __future__ import annotations

import contextlib
import json
import shlex
from collections.abc import Callable, Iterator, Sequence
from datetime import datetime
from pathlib import Path

from ansible_collections.rabbitry.stack.plugins.module_utils.backup import age, archive, writer
from ansible_collections.rabbitry.stack.plugins.module_utils.backup.folder import NOT_BACKED_UP
from ansible_collections.rabbitry.stack.plugins.module_utils.backup.shapes import Manifest

from rabbitry.ansible import playbooks
from rabbitry.backup import beat_schedule, controller_files, data_directories, definitions, redis_keys
from rabbitry.backup.keys import Key
from rabbitry.errors import StackError
from rabbitry.report import Progress
from rabbitry.servers import reach, redis_queues
from rabbitry.servers.clients import Clients
from rabbitry.servers.failure_cause import count
from rabbitry.stack import owners, secrets
from rabbitry.stack.environment import Environment
from rabbitry.stack.model import BROKER, Stack


def new_place(environment: Environment, suffix: str = "") -> Path:
    """A directory for a backup of this moment, in the environment's state."""
    return archive.free_place(environment.state / "backup", datetime.now(), suffix)


@contextlib.contextmanager
def scratch(environment: Environment) -> Iterator[Path]:
    """A private directory for archives on their way from and to the hosts, until the block ends."""
    try:
        with archive.staging_directory(environment.state / "backup") as folder:
            yield folder
    except OSError as error:
        hint = f"df -h {shlex.quote(str(environment.state))} /var/tmp"
        raise StackError(f"a file of the backup cannot be copied: {error}", hint) from error


def by_hand(
    environment: Environment, stack: Stack, place: Path, key: Key | None, progress: Progress
) -> Manifest:
    """Write a complete backup for the command `backup`, and return its manifest. What could not be read is
    listed in the manifest's remarks.
    """
    sources = writer.Sources()
    with scratch(environment) as folder, reach.opened(environment, stack) as there:
        sources.remarks += _of_absent_hosts(stack, there.stack.away)
        stack, addresses = there.stack, there.addresses
        with progress.step("Files of the hosts") as phase:
            _read_hosts(environment, stack, sources, folder)
            phase.remark = "read"
        with progress.step("Backup") as phase:
            clients = Clients(stack, secrets.read(environment), addresses)
            manifest = write(environment, clients, place, archive.BY_HAND, key, sources, progress.tell)
            phase.changed, phase.remark = 1, "written"
    return manifest


def _of_absent_hosts(stack: Stack, away: Sequence[str]) -> list[str]:
    """Return a remark for each unreachable host in `away` whose application files the backup lacks."""
    return [
        f"{NOT_BACKED_UP}: the applications' files on {host.name}, which cannot be reached"
        for host in map(stack.host, away)
        if any(stack.app_of(service.name) for service in host.services)
    ]


def _read_hosts(environment: Environment, stack: Stack, sources: writer.Sources, folder: Path) -> None:
    """Add to `sources`, the backup's contents, the last run times of beat's schedule and the applications'
    data directories, which are downloaded into `folder`.
    """
    try:
        sources.history = beat_schedule.read(environment, stack)
    except StackError as error:
        _remark(sources, "the last runs of beat's schedule", error)
    for name in (name for name, entries in (sources.history or {}).items() if entries is None):
        sources.remarks.append(
            f"the schedule of `{name}` is in a database, which is saved only from the data directory"
        )
    for number, app in enumerate(stack.apps):
        (own := folder / str(number)).mkdir()
        try:
            data, remarks = data_directories.fetch(
                data_directories.of(environment, stack.only(app.name)), own
            )
        except StackError as error:
            _remark(sources, f"the data directory of `{app.name}`", error)
        else:
            sources.data = [*sources.data, *data]
            sources.remarks += remarks


def _remark(sources: writer.Sources, what: str, error: StackError) -> None:
    if error.exit_code == playbooks.INTERRUPTED:
        raise error
    sources.remarks.append(f"{NOT_BACKED_UP}: {what}: {error.message}")


def write(
    environment: Environment,
    clients: Clients,
    place: Path,
    reason: str,
    key: Key | None,
    sources: writer.Sources,
    tell: Callable[[str], None],
) -> Manifest:
    """Write a backup of the servers, the controller's files and the data collected in `sources` into the
    directory `place`, and return its manifest. `reason` is recorded in it; `tell` gets progress texts.
    """
    stack, packed = clients.stack, controller_files.pack(environment)
    sources.controller = json.dumps(packed, indent=1).encode()
    sources.redis = redis_keys.source(clients)
    if has_definitions(stack):
        sources.broker = definitions.management(clients)
    else:
        sources.messages = {name: number for name, number in _waiting(clients) if number}
    app_hosts = sorted({folder.host.name for folder in data_directories.of(environment, stack)})
    every = owners.every(environment, stack)
    origin = writer.Origin(stack.env, packed["path"], stack.runs_on, reason, app_hosts, owners=every)
    try:
        return writer.write(place, origin, sources, key.for_age() if key else None, tell)
    except (OSError, age.CannotEncrypt) as error:
        hint = f"df -h {shlex.quote(str(place.parent))}"
        raise StackError(f"the backup `{place}` cannot be written: {error}", hint) from error
    except writer.FAULTS as error:
        raise StackError(f"no backup was made: {error}", "./inv status") from error


def has_definitions(stack: Stack) -> bool:
    """Whether the stack has a RabbitMQ of its own."""
    return stack.endpoints.management is not None and BROKER not in stack.managed


def _waiting(clients: Clients) -> Iterator[tuple[str, int | None]]:
    """Yield the name and the number of waiting tasks of each application's queues, in Redis or in a managed
    RabbitMQ.
    """
    for stack in clients.stack.per_app():
        own = Clients(stack, clients.secrets, clients.addresses)
        for queue in stack.app.queues:
            if stack.has_amqp:
                yield f"{stack.app.vhost}/{queue}", count(own, queue)[1]
            else:
                yield f"{stack.app.name}/{queue}", redis_queues.length(own, queue)
