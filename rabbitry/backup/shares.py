"""Gives each part of a backup to the application or project that had it, or leaves it out."""

from __future__ import annotations

import json
from collections.abc import Callable, Collection, Iterable, Iterator, Sequence
from dataclasses import dataclass, field
from pathlib import PurePath

from ansible_collections.rabbitry.stack.plugins.module_utils.backup.archive import CONTROLLER
from ansible_collections.rabbitry.stack.plugins.module_utils.gate.servers import Uses, database
from ansible_collections.rabbitry.stack.plugins.module_utils.rabbitmq.objects import IDENTITY, Fields
from ansible_collections.rabbitry.stack.plugins.module_utils.redis.databases import own_database
from ansible_collections.rabbitry.stack.plugins.module_utils.stack import projects

from rabbitry.backup.archive import Backup
from rabbitry.backup.definitions import CLUSTER, GLOBAL
from rabbitry.backup.redis_keys import Saved
from rabbitry.errors import listed
from rabbitry.stack import owners, project_folder
from rabbitry.stack.environment import Environment
from rabbitry.stack.model import Stack
from rabbitry.stack.owners import Owner


@dataclass
class Shares:
    """Decides which application or project owns each Redis database and RabbitMQ definition in a backup, and
    whether it is restored. Owners `then` (in the backup) and `now` are matched by name.

    `only` is the project that the restore is for, or "". What has no owner is the whole stack's. `ask` gets a
    question about a database without a recorded owner that one of the `projects` has now. `uses` says who
    else uses a database.
    """

    then: Sequence[Owner]
    now: Sequence[Owner]
    projects: Collection[str]
    only: str
    ask: Callable[[str], bool]
    uses: Uses = field(default_factory=Uses)
    _targets: dict[int, int | None] = field(default_factory=dict)
    _gone: set[str] = field(default_factory=set)
    _others: set[str] = field(default_factory=set)
    _lines: dict[str, None] = field(default_factory=dict)

    @classmethod
    def of(
        cls, environment: Environment, stack: Stack, backup: Backup, ask: Callable[[str], bool], uses: Uses
    ) -> Shares:
        names = {project.name for project in project_folder.recorded(environment.state)}
        return cls(
            recorded_owners(backup), owners.every(environment, stack), names, environment.app(), ask, uses
        )

    @property
    def are_named(self) -> bool:
        """Whether the restore plan has to name owners, because the stack has projects or several owners."""
        return bool(self.projects) or len(self.now) > 1

    def takes(self, name: str) -> bool:
        """Whether the data of the application or project `name` is restored; "" stands for data that belongs
        to the whole stack. A name that is left out is noted for `remarks`.
        """
        if name and name not in {owner.name for owner in self.now}:
            self._gone.add(name)
        elif self.only not in ("", name):
            self._others.add(name)
        else:
            return True
        return False

    def keys(self, saved: Iterable[Saved]) -> Iterator[Saved]:
        """Yield the saved Redis keys to restore, each moved to the database that its owner has now."""
        for key in saved:
            if key.db not in self._targets:
                self._targets[key.db] = self._unless_shared(self._target(key.db))
            if (db := self._targets[key.db]) is not None:
                yield key._replace(db=db)

    def _unless_shared(self, db: int | None) -> int | None:
        """Leave out a database in which a restore for one project would replace the keys of another."""
        others = self.uses.users(database(db), beside=self.only) if self.only and db is not None else []
        if not others:
            return db
        self._lines[f"left out: Redis database {db}, which is also used by {listed(others)}"] = None
        self._others.update(others)
        return None

    def _target(self, db: int) -> int | None:
        if former := _owner(self.then, db):
            if not self.takes(former.name):
                return None
            results = next(owner.db for owner in self.now if owner.name == former.name)
            return results if db == former.db else own_database(results, [owner.db for owner in self.now])
        name = self.owner_of(db)
        if not self.takes(name):
            return None
        # A project's number may have been another's, and so may that of an application that had another one.
        is_doubtful = name in self.projects or name in {owner.name for owner in self.then}
        unknown = f"the backup does not say whose Redis database {db} was"
        if is_doubtful and not self.ask(f"`{name}` has it now, and {unknown}. Was it `{name}`'s?"):
            self._lines[f"left out: keys that may not be `{name}`'s: {unknown}; without `--yes` it asks"] = (
                None
            )
            return None
        return db

    def owner_of(self, db: int) -> str:
        """Return the application or project that has the Redis database `db` now; "" if none has."""
        return owner.name if (owner := _owner(self.now, db)) else ""

    def title(self, db: int) -> str:
        """Return what the restore plan calls the Redis database `db`, such as "Redis of `shop`"."""
        if not (name := self.owner_of(db)):
            return f"Redis database {db}"
        return f"Redis of `{name}`" if self.are_named else "Redis"

    def definitions(self, saved: Fields, live: Fields) -> Fields:
        """Those of RabbitMQ's definitions `saved` that are to be restored to a broker that has `live`."""
        taken = {
            kind: [entry for entry in saved.get(kind) or [] if self._takes(kind, entry)] for kind in IDENTITY
        }
        users = {user["name"] for user in (*taken["users"], *(live.get("users") or []))}
        for kind in ("permissions", "topic_permissions"):
            taken[kind] = [permission for permission in taken[kind] if permission["user"] in users]
        taken[GLOBAL] = [
            parameter
            for parameter in saved.get(GLOBAL) or []
            if not self.only or parameter["name"] == CLUSTER
        ]
        return {**saved, **taken}

    def _takes(self, kind: str, entry: Fields) -> bool:
        name, having = self.whose(kind, entry), _having(self.now, kind, entry)
        if not self.takes(name):
            return False
        if having and name not in having:
            what = f"user `{entry['name']}`" if kind == "users" else f"virtual host `{_vhost(kind, entry)}`"
            self._lines[f"left out: the {what} of `{name}`, which {listed(having)} has now"] = None
            return False
        return True

    def whose(self, kind: str, entry: Fields) -> str:
        """The owner of an entry of RabbitMQ's definitions; "" for the stack's own."""
        names = _having(self.then, kind, entry) or _having(self.now, kind, entry) or [""]
        return self.only if self.only in names else names[0]

    def remarks(self, command: str) -> Iterator[str]:
        """Yield lines that tell the user what the restore has left out so far; `command` is the restore's
        command line, for hints.
        """
        for name in sorted(self._gone):
            yield f"left out: all of `{name}`, which the stack does not have; add it, and restore again"
        yield from self._lines
        if others := sorted(self._others - {""}):
            yield f"only `{self.only}` is restored; for {listed(others)} too: {command} --all"
        elif self._others:
            yield f"only `{self.only}` is restored; for what belongs to no project too: {command} --all"


def recorded_owners(backup: Backup) -> list[Owner]:
    """Return the applications and projects that a backup records, with their databases, users and virtual
    hosts. A backup from an earlier version of Rabbitry records at most its projects.
    """
    if "owners" in backup.manifest:
        return [Owner(**owner) for owner in backup.manifest["owners"]]
    state = backup.read(CONTROLLER).get("state", ()) if backup.has(CONTROLLER) else ()
    records = [
        json.loads(file["text"]) for file in state if PurePath(file["path"]).parent.name == projects.DIRECTORY
    ]
    return [Owner(record["name"], record["db"], record["name"], record["name"]) for record in records]


def _owner(every: Sequence[Owner], db: int) -> Owner | None:
    """Who has a Redis database for its results, or else for its own keys."""
    return ({own_database(one.db): one for one in every} | {one.db: one for one in every}).get(db)


def _having(every: Sequence[Owner], kind: str, entry: Fields) -> list[str]:
    if kind == "users":
        return [owner.name for owner in every if owner.user == entry["name"]]
    return [owner.name for owner in every if owner.vhost == _vhost(kind, entry)]


def _vhost(kind: str, entry: Fields) -> str:
    return str(entry["name"] if kind == "vhosts" else entry.get("vhost", ""))
