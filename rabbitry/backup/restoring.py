"""Works out what a backup would change in a running stack, says so, and does it."""

from __future__ import annotations

import contextlib
from collections.abc import Iterator
from dataclasses import dataclass, field
from pathlib import Path

from ansible_collections.rabbitry.stack.plugins.module_utils.backup import writer
from ansible_collections.rabbitry.stack.plugins.module_utils.backup.archive import (
    BEFORE_RESTORE,
    DEFINITIONS,
    HISTORY,
    KEYS,
)
from ansible_collections.rabbitry.stack.plugins.module_utils.backup.folder import NOT_BACKED_UP
from ansible_collections.rabbitry.stack.plugins.module_utils.messages.phrases import counted, some_names
from ansible_collections.rabbitry.stack.plugins.module_utils.rabbitmq.restore import Parts, names

from rabbitry.backup import beat_schedule, data_directories, definitions, host_folders, making, redis_keys
from rabbitry.backup.archive import Backup
from rabbitry.backup.shares import Shares
from rabbitry.errors import StackError
from rabbitry.report import Progress
from rabbitry.servers.clients import Clients
from rabbitry.stack.environment import Environment

EXAMPLES = 5


@dataclass
class Restoring:
    """One restore of a backup into a running stack. Call `compare` first, then `save` and `load` within
    `quiet`, then `resume_beat`.
    """

    environment: Environment
    clients: Clients
    backup: Backup
    scratch: Path
    overwrite: bool
    shares: Shares
    broker: definitions.Plan = field(default_factory=definitions.Plan)
    keys: dict[int, redis_keys.Counts] = field(default_factory=dict)
    data: data_directories.Plan = field(default_factory=data_directories.Plan)
    beat: writer.History = field(default_factory=dict)
    live_beat: writer.History | None = None

    def compare(self, progress: Progress) -> None:
        """Find what would change, and change nothing."""
        stack, backup = self.clients.stack, self.backup
        with progress.step("Compare") as phase:
            if backup.has_definitions and making.has_definitions(stack):
                self.broker = self._plan_broker()
            self.keys = self._keys(progress, check=True)
            self.data = data_directories.plan(
                self.environment, stack, backup, self.scratch, self.shares.takes
            )
            history = backup.read(HISTORY) if backup.has(HISTORY) else {}
            saved = {
                name: entries for name, entries in history.items() if entries and self.shares.takes(name)
            }
            if saved:
                self.live_beat = beat_schedule.read(self.environment, stack)
                self.beat = beat_schedule.newer_entries(stack, saved, self.live_beat)
            phase.remark = "the backup and the stack"

    def finish_earlier(self, progress: Progress) -> None:
        """Start the applications that an interrupted restore has stopped, unless files are still missing."""
        stack = self.clients.stack
        if not self.data.changes and (services := data_directories.left_stopped(self.environment, stack)):
            with progress.step("Start the application") as phase:
                data_directories.start_again(self.environment, stack, services)
                phase.changed = len(services)

    def _plan_broker(self) -> definitions.Plan:
        saved, live = self.backup.read(DEFINITIONS), definitions.read(self.clients)
        taken = self.shares.definitions(saved, live)
        return definitions.plan(taken, self.backup.manifest["time"], live, overwrite=self.overwrite)

    def _keys(self, progress: Progress, *, check: bool) -> dict[int, redis_keys.Counts]:
        manifest, stack = self.backup.manifest, self.clients.stack
        # A stack's own backup is older than all that it has; that of another stack may be newer.
        is_same_stack = (manifest["env"], manifest["runs_on"]) == (stack.env, stack.runs_on)
        is_own = is_same_stack and not self.broker.restored
        return redis_keys.restore(
            self.clients,
            self.shares.keys(redis_keys.parse_keys(self.backup.lines(KEYS), manifest["time"])),
            check=check,
            winner="backup" if self.overwrite else "stack" if is_own else "later end",
            tell=lambda done: progress.tell(f"Redis: {done:,} of {manifest['keys']:,} keys"),
        )

    @property
    def changes(self) -> bool:
        has_keys = any(of_db.added or of_db.replaced or of_db.schedules for of_db in self.keys.values())
        return has_keys or bool(self.broker.added or self.broker.replaced or self.data.changes or self.beat)

    @property
    def owners(self) -> list[str]:
        """The names of the applications and projects in which the restore changes anything."""
        shares, broker = self.shares, self.broker
        names = {shares.owner_of(db) for db, one in self.keys.items() if one.added or one.replaced}
        names |= {change.target.app.name for change in self.data.changes if change.target.app}
        names |= set(self.beat)
        for kind, entries in (*broker.added.items(), *broker.replaced.items()):
            names |= {shares.whose(kind, entry) for entry in entries}
        return sorted(names - {""})

    def rows(self) -> Iterator[tuple[str, str]]:
        """Yield the table rows that say what the restore will do, each a verb (`replaces`, `adds` …) and its
        object. What is replaced comes first.
        """
        broker, databases = self.broker, [(self.shares.title(db), of_db) for db, of_db in self.keys.items()]
        for title, keys in databases:
            if keys.replaced:
                examples = some_names(keys.examples, total=keys.replaced)
                yield "replaces", f"{counted(keys.replaced, 'key')} of {title}: {examples}"
        for change in self.data.changes:
            if change.replaced:
                yield (
                    "replaces",
                    f"{counted(len(change.replaced), 'file')} in {change.target}: "
                    f"{some_names(change.replaced)}",
                )
        yield from _of_broker("replaces", broker.replaced)
        for title, keys in databases:
            if keys.added:
                yield "adds", f"{counted(keys.added, 'key')} of {title}"
        for one in self.data.changes:
            if one.added:
                yield "adds", f"{counted(len(one.added), 'file')} in {one.target}: {some_names(one.added)}"
        yield from _of_broker("adds", broker.added)
        if self.beat or any(of_db.schedules for of_db in self.keys.values()):
            yield "adds", "when beat last sent its tasks, unless it has sent them since"
        if kept := sum(of_db.kept for of_db in self.keys.values()):
            yield "keeps", f"{counted(kept, 'key')} of Redis: the same, or newer in the stack"
        yield from _of_broker("keeps", broker.changed, ", as changed since")
        if ended := sum(of_db.ended for of_db in self.keys.values()):
            yield "leaves out", f"{counted(ended, 'key')} of Redis whose lifetime is over"
        yield from _of_broker("leaves out", broker.deleted, ", deleted since")
        for app, host in ((change.target.app, change.target.host) for change in self.data.changes):
            if app and app.services:
                yield "stops", f"the services of `{app.name}` on {host.name}, while its files are written"

    @contextlib.contextmanager
    def quiet(self, progress: Progress) -> Iterator[None]:
        """Stop the applications whose files change, so that none writes between `save` and `load`."""
        with contextlib.ExitStack() as running:
            if not self.data.changes:
                yield
                return
            folders = [change.target for change in self.data.changes]
            with progress.step("Stop the application") as phase:
                running.enter_context(data_directories.stopped(self.environment, self.clients.stack, folders))
                phase.changed = len(folders)
            yield
            with progress.step("Start the application") as phase:
                running.close()
                phase.changed = len(folders)

    def save(self, progress: Progress) -> Path:
        """Back up the servers and the directories that change, with the key of the restored backup."""
        place = making.new_place(self.environment, "-before-restore")
        with progress.step("Save") as phase:
            folders = [change.target for change in self.data.changes]
            data, remarks = data_directories.fetch(folders, self.scratch)
            unsaved = [text for text in remarks if text.startswith(NOT_BACKED_UP)]
            for change in self.data.changes:
                paths = [f"{change.target.path}/{name}`" for name in change.replaced]
                if lost := [text for text in unsaved for path in paths if path in text]:
                    raise StackError("a file that would be replaced cannot be saved first", "./inv up", lost)
            sources = writer.Sources(history=self.live_beat, data=data, remarks=remarks)
            key = self.backup.key
            making.write(self.environment, self.clients, place, BEFORE_RESTORE, key, sources, progress.tell)
            phase.changed, phase.remark = 1, place.name
        return place

    def load(self, progress: Progress) -> None:
        """Write the backup's RabbitMQ definitions, Redis keys and data files; call it within `quiet`."""
        if self.broker.added or self.broker.replaced or self.broker.restored:
            with progress.step("Definitions") as phase:
                # Somebody may have changed the broker while the question waited.
                wanted = self._plan_broker()
                if self.shares.only:
                    # The broker has not got all of the backup, so what it lacks was not deleted on purpose.
                    wanted.restored = {}
                definitions.load(self.clients, self.backup.read(DEFINITIONS), wanted)
                phase.changed = len(names(wanted.added)) + len(names(wanted.replaced))
        with progress.step("Redis") as phase:
            written = self._keys(progress, check=False).values()
            phase.changed = sum(of_db.added + of_db.replaced for of_db in written)
        if self.data.changes:
            with progress.step("Data directory") as phase:
                host_folders.run("unpack", [(change.target, change.file) for change in self.data.changes])
                phase.changed = sum(len(change.added) + len(change.replaced) for change in self.data.changes)

    def resume_beat(self, progress: Progress) -> None:
        """Give the running beats the backup's times of last runs, where these are newer than their own."""
        if self.beat:
            with progress.step("Schedule") as phase:
                beat_schedule.resume(self.environment, self.beat)
                phase.changed = len(self.beat)


def _of_broker(action: str, parts: Parts, ending: str = "") -> Iterator[tuple[str, str]]:
    """Yield the restore plan's rows for RabbitMQ's definitions: one for each user and permission, and for the
    first few other definitions.
    """
    access = names({kind: parts[kind] for kind in parts if kind in definitions.ACCESS})
    others = names({kind: parts[kind] for kind in parts if kind not in definitions.ACCESS})
    yield from ((action, f"{change}{ending}") for change in (*access, *others[:EXAMPLES]))
    if len(others) > EXAMPLES:
        yield action, f"{counted(len(others) - EXAMPLES, 'more definition')} of RabbitMQ{ending}"
