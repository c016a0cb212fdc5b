"""Gives each application of the inventory its Redis database and its place once, and records them.

The records lie among the generated passwords, so that hosts, other clones and backups get them in the same
way. A record stays when its application is removed, since its data does. A project's is in `projects/`.
"""

from __future__ import annotations

import json
from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import asdict, dataclass, field, replace
from itertools import count
from pathlib import Path

from ...module_utils.host import files
from ...module_utils.host.layout import SAMPLE_MODULE
from ...module_utils.redis.databases import LAST_DATABASE, given_databases, own_database
from ...module_utils.stack import projects
from .. import dry_state
from ..fault import Fault
from ..locked_folder import locked
from ..passwords import IN_USE, NUMBERS, SECRETS, lacks_numbers, read_history
from ..schema.stack_types import AppEntry, StackVariables
from ..stack import application_facts, brokers
from ..stack.apps import ONLY, OWN_KEYS
from ..stack.managed_addresses import managed_server

# In place of the database of an application for which none is left.
NONE_LEFT = -1


@dataclass(frozen=True)
class Record:
    """The numbers of one application. `place` orders the applications, and is added to the port of Flower.

    `first` is the database that `stack_backend_url` has named: the others move with it. `former` are
    databases that it has left by another `db`. Of an application that only a host has named, `place` is None.
    """

    db: int
    module: str = ""
    place: int | None = None
    first: int | None = None
    former: list[int] = field(default_factory=list)
    is_renamed: bool = False
    """Whether the record of another name has these numbers now."""


@dataclass(frozen=True)
class Numbers:
    """The entries of `stack_apps` by their places, each with `db` and `flower_port`, and the database of a
    stack's single application. `records` has the removed applications too.
    """

    entries: list[AppEntry]
    only_db: int
    records: dict[str, Record]
    of_projects: Collection[int] = ()
    in_open: tuple[str, int] | None = None
    """The entry that has database 0 without having asked for it, and a free database."""

    @property
    def reserved(self) -> list[int]:
        """The databases of the projects, and those that applications have left."""
        return [*self.of_projects, *(db for record in self.records.values() for db in record.former)]

    @property
    def lacks_first(self) -> str:
        """The application whose virtual host was the default one, if it was removed; else ""."""
        first = [label for label, record in self.records.items() if record.place == 0]
        is_gone = self.entries and not any(entry["name"] in first for entry in self.entries)
        return first[0] if first and is_gone else ""


def described(state: Path) -> dict[str, Record]:
    """What stack.json says of the applications that were set up. It also has those that are only declared."""
    in_use = files.json_or_empty(state / IN_USE)
    apps = files.json_or_empty(state / "stack.json").get("apps") or ()
    return {
        one["name"]: Record(one["db"], one.get("module", ""))
        for one in apps
        if one.get("account", {}).get("secret") in in_use
    }


def read(state: Path) -> dict[str, Record]:
    """The record of each application of the inventory, or else what the hosts or stack.json have said of it.

    Raises ValueError for a damaged record.
    """
    facts = application_facts.read(str(state)).items()
    on_hosts = {label: Record(one["db"], one.get("module", "")) for label, one in facts if "db" in one}
    # With `celery_app_result_backend` all applications have one address, which says nothing of their numbers.
    named = [record.db for label, record in on_hosts.items() if label != ONLY]
    seen = described(state) | (on_hosts if len(set(named)) == len(named) else {})
    found = {
        label: record
        for label, record in seen.items()
        if (label, record.module) != (ONLY, SAMPLE_MODULE)
        and not (state / projects.DIRECTORY / f"{label}.json").exists()
    }
    for path in sorted((dry_state.state_for_run(state) / SECRETS / NUMBERS).glob("[!.]*.json")):
        try:
            found[path.stem] = Record(**json.loads(path.read_bytes()))
        except (OSError, ValueError, TypeError) as error:
            raise ValueError(f"the record `{path}` cannot be used: {error}") from error
    return {label: record for label, record in found.items() if not record.is_renamed}


def knows_applications(state: Path, names: Sequence[str]) -> bool:
    """Whether no host has to say how these entries of `stack_apps`, or the single application, are set up."""
    is_recorded = not lacks_numbers(dry_state.state_for_run(state), names)
    return is_recorded and application_facts.knows_defaults(str(state), names or [ONLY])


def save(state: Path, records: Mapping[str, Record]) -> None:
    """Write the records that have changed. Raises OSError."""
    for label, record in records.items():
        with locked(dry_state.state_for_run(state) / SECRETS / NUMBERS) as folder:
            path, content = folder / f"{label}.json", f"{json.dumps(asdict(record))}\n".encode()
            if files.read(path) != content:
                files.write(path, content, 0o600)


def of_state(stack: StackVariables, state: Path) -> Numbers:
    """Number the applications of a stack by what its `state` has. Raises ValueError for a damaged record."""
    facts = application_facts.read(str(state))
    with_keys = {db for one in facts.values() for db in one.get("with_keys", ())}
    if (sample := facts.get(ONLY, {})).get("module") == SAMPLE_MODULE:
        with_keys -= set(given_databases(sample.get("db", 0), True))
    of_projects = [project.db for project in projects.recorded(state)]
    return give(stack, read(state), of_projects, with_keys, read_history(state)["files"])


def give(
    stack: StackVariables,
    known: Mapping[str, Record],
    of_projects: Collection[int] = (),
    with_keys: Collection[int] = (),
    passwords: Collection[str] = (),
) -> Numbers:
    """Return the numbers of a stack's applications: each keeps the `known` ones, unless it sets `db` itself.
    A new one gets a database that no application or project has ever had, and that is not among `with_keys`.
    `passwords` are the names of those that the stack has been set up with.
    """
    first, declared = managed_server(str(stack["stack_backend_url"] or ""))["db"], stack["stack_apps"] or []
    # Preflight reports an invalid value in an entry, which is None.
    if not all(entry.get("name") and entry.get("db", 0) is not None for entry in declared):
        return Numbers(declared, first, {})
    if not declared and (not known.keys() - {ONLY} or (of_projects and not stack["stack_app_source"])):
        return Numbers([], first, {}, of_projects)
    entries = declared or [{"name": ONLY, "module": stack["stack_app_module"] or ""}]
    records = {label: _moved(record, first) for label, record in known.items()}
    renamed = {}
    for entry in entries:
        if entry["name"] not in records and (label := _former_label(entry, entries, records)):
            records[entry["name"]] = records.pop(label)
            renamed[label] = replace(records[entry["name"]], is_renamed=True)
        elif not declared and stack["stack_backend_url"] and ONLY not in records:
            records[ONLY] = Record(first)
        record = records.get(entry["name"])
        if (db := entry.get("db")) is not None and (not record or record.db != db):
            former = sorted({*record.former, record.db} - {db}) if record else []
            records[entry["name"]] = replace(record or Record(db), db=db, former=former)

    new = {entry["name"] for entry in entries if "db" in entry or entry["name"] not in records}
    is_split = brokers.kind_of(stack) != brokers.RABBITMQ and stack["stack_broker_database"] != "shared"
    without_own = {entry["name"] for entry in declared if OWN_KEYS not in str(entry)}
    with_own = [*of_projects, *(record.db for label, record in records.items() if label not in without_own)]
    taken = {*with_keys, *(() if stack["stack_backend_url"] else map(own_database, with_own))}
    last = LAST_DATABASE // 2 if is_split else max(LAST_DATABASE, first + len(entries) - 1)

    def free_databases() -> list[int]:
        had = [*of_projects, *(db for record in records.values() for db in (record.db, *record.former))]
        used = taken | {db for results in had for db in given_databases(results, is_split)}
        free = [db for db in range(first, last + 1) if used.isdisjoint(given_databases(db, is_split))]
        # Every login of the stack's own Redis opens database 0, so that is given last.
        return sorted(free, key=lambda db: db == 0 and not stack["stack_backend_url"])

    for position, entry in enumerate(entries):
        if entry["name"] not in records:
            free = free_databases()
            # Of an application without a release no host tells the number. Earlier releases gave it this one.
            if f"user/{entry.get('user') or entry['name']}" in passwords:
                free.sort(key=lambda db: db != first + position)
            records[entry["name"]] = Record(next(iter(free), NONE_LEFT))
    records |= {entry["name"]: replace(records[entry["name"]], module=_module(entry)) for entry in entries}
    records = dict(_placed(records, entries, first, new))

    def filled(entry: AppEntry) -> AppEntry:
        record, port = records[entry["name"]], stack["stack_flower_port"]
        found: AppEntry = {**entry, "db": record.db}
        if port is not None:
            found.setdefault("flower_port", port + (record.place or 0))
        return found

    ordered = sorted(declared, key=lambda entry: records[entry["name"]].place or 0)
    only_db = first if declared else records[ONLY].db
    if not declared and not stack["stack_app_source"] and ONLY not in known:
        del records[ONLY]  # the sample leaves nothing that is worth a database
    unasked = [entry["name"] for entry in declared if "db" not in entry and records[entry["name"]].db == 0]
    in_open = (unasked[0], next(iter(free_databases()), NONE_LEFT)) if unasked else None
    return Numbers([*map(filled, ordered)], only_db, renamed | records, of_projects, in_open)


def judge_open(numbers: Numbers, stack: StackVariables, backends: int) -> list[Fault]:
    """Return a fault if an application's neighbours can read its results, because these are in database 0.

    Clients that Rabbitry does not run may know that number, so only the user can move them. `backends` is the
    number of hosts with Redis. Where the applications have no users of their own, no other number would help.
    """
    is_separated = backends == 1 and not (stack["stack_backend_url"] or stack["stack_default_logins"])
    if not (numbers.in_open and is_separated and len(stack["stack_apps"] or ()) > 1):
        return []
    name, free = numbers.in_open
    message = f"the application `{name}` has Redis database 0, which the other applications can read"
    move = f"move its data to the free database {free} as docs/team.md says; or " if free > 0 else ""
    return [Fault(message, f"{move}to accept that, write `db: 0` into its entry in `stack_apps`")]


def _moved(record: Record, first: int) -> Record:
    by = 0 if record.first is None else first - record.first
    return replace(record, db=record.db + by, former=[db + by for db in record.former])


def _module(entry: AppEntry) -> str:
    return entry.get("module") or entry["name"].replace("-", "_")


def _former_label(entry: AppEntry, entries: Sequence[AppEntry], records: Mapping[str, Record]) -> str:
    """The label under which an application was recorded, or "". A renamed entry is known by its `db`. A
    stack's single application has no name, so it is known by its module when it becomes an entry, and back.
    """
    for label in sorted(records.keys() - {one["name"] for one in entries}):
        is_same_module = ONLY in (label, entry["name"]) and records[label].module == _module(entry)
        if is_same_module or records[label].db == entry.get("db"):
            return label
    return ""


def _placed(
    records: Mapping[str, Record], entries: Sequence[AppEntry], first: int, new: Collection[str]
) -> Iterator[tuple[str, Record]]:
    """Yield each record with a place: its own, the one that its database shows, or a free one. The database
    of the `new` ones, or one that the user has set, shows no place.
    """
    taken = {record.place for record in records.values()}
    positions = {entry["name"]: at for at, entry in enumerate(entries) if entry["name"] in new}
    for label, record in sorted(records.items(), key=lambda pair: pair[0] in positions):
        place = positions.get(label, record.db - first) if record.place is None else record.place
        if record.place is None and (place in taken or place < 0):
            place = next(number for number in count() if number not in taken)
        taken.add(place)
        yield label, replace(record, place=place, first=first)
