"""Builds a release before it is used: links for what the application writes, build commands, static files."""

from __future__ import annotations

import os
import re
import tempfile
from collections.abc import Callable, Sequence
from dataclasses import dataclass, field, replace
from pathlib import Path

from .. import commands
from ..access import unshare_all, writable
from ..error import DeploymentError
from ..import_check import Imported
from ..shapes import StaticFiles
from . import data_folders
from .data_folders import DataFolders
from .missing_variables import MissingVariablesError

COLLECT = ("python", "-m", "django", "collectstatic", "--noinput")
DENIED = re.compile(
    r"Permission denied|Operation not permitted|Read-only file system|(unable to open|readonly) database"
)


@dataclass(frozen=True)
class Steps:
    """The inventory's settings for building a release: build commands, writable paths, `collectstatic`.
    Without `has_programs` no web program needs the static files.
    """

    commands: Sequence[Sequence[str]] = ()
    writable: Sequence[str] = ()
    collectstatic: bool = True
    has_programs: bool = False


@dataclass
class Build:
    """Builds one release: runs its build commands and `collectstatic`, and links the paths that the
    application writes to. The release is writable only while the application's own code runs in it.

    `done` are the marks of the steps that have run in it, and `linked` the paths that became links.
    `has_run` says that commands have run now, `collected` that the static files are in the release, and
    `uncollected` that `collectstatic` could not do its work.
    """

    steps: Steps
    place: commands.Place
    folders: DataFolders
    try_import: Callable[[], Imported]
    done: list[str] = field(default_factory=list)
    linked: list[str] = field(default_factory=list)
    notes: list[dict[str, str]] = field(default_factory=list)
    has_run: bool = False
    collected: bool = False
    uncollected: bool = False
    has_written: bool = False

    def run(self, *, is_new: bool) -> Imported:
        """Run the build steps that the release still lacks, and return the result of importing the
        application from it. A release that `is_new` is writable during its first import. Raises
        DeploymentError.
        """
        self.linked += self.folders.link_named(self.steps.writable)
        marks = commands.command_hashes(self.place.venv.name, self.steps.commands)
        is_due = not set(marks) <= set(self.done)
        imported = None
        try:
            imported = self._import(is_open=is_new)
        except DeploymentError as error:
            # The import may need what the commands generate.
            if not is_due or isinstance(error, MissingVariablesError):
                raise
        if is_due:
            self._run(self.steps.commands)
        if imported is None or is_due:
            imported = self._import(is_open=imported is None)
        self.done = [*marks, *self._collect(imported.writes.get("static") or {}, is_due)]
        if self.has_written:
            # Services will import it sealed.
            return self.try_import()
        return imported

    def _import(self, *, is_open: bool) -> Imported:
        """Import the application as a test, and replace the paths that it writes to by links to its data
        directory. With `is_open` the release is writable during the import.
        """
        try:
            with writable(self.place.release, self.folders.account if is_open else {}):
                imported = self.try_import()
        except DeploymentError as error:
            if not _is_denied(error) or (is_open and not unshare_all(self.place.release)):
                raise
            return self._import(is_open=True)
        writes = imported.writes
        self.has_written = is_open and bool(writes.get("made") or writes.get("opened"))
        folders, single = data_folders.paths_to_link(self.place.release, writes, self.folders.shipped)
        # Databases first: they keep their place in the data directory when their folder becomes a link.
        self.linked += self.folders.link([], imported.databases)
        linked = self.folders.link(folders, single)
        self.linked += linked
        if new := [f"`{name}`" for name in linked if not self.folders.was_linked(name)]:
            message = f"the application writes to {', '.join(new)} inside the project's folder"
            self.notes.append(
                {
                    "message": f"{message}; from now on these files are stored in {self.folders.data}",
                    "hint": "",
                }
            )
        return imported

    def _collect(self, static: StaticFiles, is_due: bool) -> list[str]:
        """Run Django's `collectstatic` with the settings `static`, unless it has run with these packages and
        no build command `is_due`. Returns a list with the hash that records this step; [] when the step is
        left out or fails harmlessly.
        """
        if not static:
            return []
        is_inside = Path(static["root"]).is_relative_to(self.place.release.resolve())
        if any(map(is_collectstatic, self.steps.commands)):
            self.collected = is_inside
            return []
        if not self.steps.collectstatic:
            return []
        if not is_inside and not static["writable"]:
            message = f"static files are not collected: `{self.place.user}` cannot write to {static['root']}"
            hint = f"celery_app_directories: [{static['root']}]   # or celery_app_collectstatic: false"
            self.notes += [{"message": message, "hint": hint}] if self.steps.has_programs else []
            self.uncollected = True
            return []
        command = [*COLLECT, *([f"--settings={static['settings']}"] if static["settings"] else [])]
        marks = commands.command_hashes(self.place.venv.name, [[*command, static["root"]]])
        try:
            if is_due or marks[0] not in self.done:
                self._run([command], Path(static["root"]))
        except DeploymentError as error:
            error.hint = (
                "put any commands that must run first, or `collectstatic` with your own options, into "
                "celery_app_build_commands; `celery_app_collectstatic: false` skips it"
            )
            error.result.pop("missing", "")
            if self.steps.has_programs:
                raise
            self.notes.append({"message": error.message, "hint": error.hint})
            self.uncollected = True
            return []
        self.collected = is_inside
        return marks

    def _run(self, words: Sequence[Sequence[str]], static: Path | None = None) -> None:
        """Run build commands on the release's own copies of its files, which the commands may change.

        `collectstatic` needs no copies to fill a `static` folder that is new, unless it runs a compiler.
        """
        self.has_run = True
        if static and not any(static.glob("[!.]*")):
            try:
                return self._run_as_account(words)
            except DeploymentError as error:
                if not _is_denied(error):
                    raise
        unshare_all(self.place.release)
        _touch(self.place.release.resolve(), static)
        return self._run_as_account(words)

    def _run_as_account(self, words: Sequence[Sequence[str]]) -> None:
        release, account = self.place.release, self.folders.account
        # Build tools keep caches in the home, and the account's own is read-only.
        with tempfile.TemporaryDirectory(prefix="rabbitry-") as home, writable(release, account):
            os.chown(home, account.get("user", -1), account.get("group", -1))
            commands.run_all(words, replace(self.place, home=home), "build")


def _is_denied(error: DeploymentError) -> bool:
    return bool(DENIED.search("\n".join([error.message, *error.log])))


def is_collectstatic(command: Sequence[str]) -> bool:
    """Whether a command is Django's `collectstatic` alone."""
    return "collectstatic" in command[1:4]


def _touch(release: Path, static: Path | None) -> None:
    """Set the modification time of the release's files to now, except for Python files and those in `static`:
    `collectstatic` skips a file that is older than its copy.
    """
    for folder, _, names in os.walk(release):
        if not static or not Path(folder).is_relative_to(static):
            for name in names:
                # Bytecode is valid for one time of its source.
                if not name.endswith((".py", ".pyc")):
                    os.utime(Path(folder, name), follow_symlinks=False)
