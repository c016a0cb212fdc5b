"""The one list of who uses each Redis database, virtual host and user: for choosing, restoring, deleting."""

from __future__ import annotations

import json
import re
import shlex
from collections.abc import Iterator
from pathlib import Path

from ansible_collections.rabbitry.stack.plugins.module_utils.gate.servers import (
    DATABASE,
    USER,
    VHOST,
    Part,
    Uses,
    database,
)
from ansible_collections.rabbitry.stack.plugins.module_utils.in_application.fact_types import TriedAddress
from ansible_collections.rabbitry.stack.plugins.module_utils.redis.databases import given_databases
from ansible_collections.rabbitry.stack.plugins.module_utils.stack.default_logins import GUEST, GUEST_VHOST

from rabbitry.detect.parsing.source_files import SourceFiles
from rabbitry.dev_shared import own_broker
from rabbitry.dev_shared.own_broker import AMQP, REDIS, Address
from rabbitry.errors import StackError
from rabbitry.stack import owners, project_folder
from rabbitry.stack.environment import Environment
from rabbitry.stack.model import BACKEND, BROKER, Stack
from rabbitry.stack.owners import Owner

# The number of a database in a project's files: in the URL of a Redis on this machine or at a host from a
# variable, as an argument of a client, or as the value of a setting.
NAMED = re.compile(
    r"""(?:redis|valkey)s?://(?:[^@\s/]{0,200}@)?(?:localhost|127\.|0\.0\.0\.0|\[::1\]|[{$%])
        [^\s/]{0,200}/(?:\?db=)?(\d{1,2})\b
    | Redis\([^()]{0,300}\bdb\s*=\s*(\d{1,2})\b
    | redis\w{0,40}(?:db|database)\w{0,10}["']?\ *[=:,]\ *["']?(\d{1,2})\b""",
    re.I | re.X,
)
COMMENT = re.compile(r"^[ \t]*#.*", re.M)
KINDS = {BACKEND: (DATABASE,), BROKER: (VHOST, USER)}


def of_stack(environment: Environment, stack: Stack | None) -> Uses:
    """Find who uses each part of the servers now: by the numbers and names that the stack has given, and by
    what each project's files name and its last import has shown. `stack` is None before the first `up`.
    """
    # Every command imports this module, and few need the inventory's schema.
    from ansible_collections.rabbitry.stack.plugins.plugin_utils.inventory.numbers import read

    uses = Uses([kind for service in (stack.managed if stack else ()) for kind in KINDS[service]])
    uses.add(GUEST, [Part(VHOST, GUEST_VHOST), Part(USER, GUEST)])
    projects = project_folder.recorded(environment.state)
    for owner in owners.every(environment, stack) if stack else map(owners.of_project, projects):
        uses.add(owner.name, parts_of(owner, stack))
        numbers = (address["database"] for address in imported(environment, owner.name))
        uses.add(owner.name, map(database, filter(str.isdecimal, numbers)))
        uses.add(owner.name, _seen_by_dev(environment, owner.name))
    for project in projects:
        uses.add(project.name, [database(project.db), *named_in(project.folder)])
    try:
        records = read(environment.state)
    except ValueError as error:
        raise StackError(str(error), "./inv secrets --fetch") from error
    for name, record in records.items():
        uses.add(name, map(database, [record.db, *record.former]))
    return uses


def parts_of(owner: Owner, stack: Stack | None) -> list[Part]:
    """The parts of the servers that the stack gives an application or a project."""
    if stack and not stack.has_amqp:
        return [*map(database, given_databases(owner.db, stack.apps[0].broker_db != stack.apps[0].db))]
    return [database(owner.db), Part(VHOST, owner.vhost), Part(USER, owner.user)]


def named_in(folder: str) -> set[Part]:
    """The Redis databases that the code and the `.env` files in a project's folder name; "" is no folder."""
    if not folder:
        return set()
    files = SourceFiles.below(Path(folder))
    names = (name for name in files.names if name.suffix == ".py" or name.name.startswith(".env"))
    texts = (files.decoded(name) for name in names)
    return {
        database("".join(numbers))
        for text in texts
        if re.search("redis|valkey", text, re.I)
        for numbers in NAMED.findall(COMMENT.sub("", text))
    }


def imported(environment: Environment, name: str) -> list[TriedAddress]:
    """The addresses of the stack's Redis that the trial import of an application's release has met.

    StackError if they cannot be read: a database that the application uses would count as unused.
    """
    path = environment.state / "applications.json"
    try:
        addresses = json.loads(path.read_bytes())[name]["report"]["project"]["addresses"]
    except (FileNotFoundError, KeyError):
        return []
    except (OSError, ValueError) as error:
        raise StackError(
            f"`{path}` cannot be read: {error}", f"rm {shlex.quote(str(path))} && ./inv up"
        ) from error
    return [address for address in addresses if address["is_of_stack"] and address["kind"] == "Redis"]


def _seen_by_dev(environment: Environment, name: str) -> Iterator[Part]:
    """Yield where a project that runs as it is has its tasks and results, on a server of this machine."""
    for address in map(Address.of, addresses_under_dev(environment, name)):
        if address.host not in ("localhost", "::1", "0.0.0.0") and not address.host.startswith("127."):
            continue
        if address.kind == AMQP:
            yield from (Part(VHOST, address.place), Part(USER, address.user))
        elif address.kind == REDIS and address.place.isdecimal():
            yield database(address.place)


def addresses_under_dev(environment: Environment, name: str) -> list[str]:
    """The URLs of broker and result backend that `dev` has last chosen for a project that runs as it is."""
    if not (chosen := own_broker.read(environment, name)):
        return []
    backend = chosen.variables.get("CELERY_RESULT_BACKEND", chosen.report.backend)
    return [chosen.url, backend] if backend else [chosen.url]
