"""Keeps the packages of `dev` as the project lists them, in the user's virtual environment or in its own."""

from __future__ import annotations

import hashlib
import json
import shutil
import tempfile
from collections.abc import Iterable, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, fields
from pathlib import Path
from typing import Any

from ansible_collections.rabbitry.stack.plugins.module_utils.host import files, trees
from ansible_collections.rabbitry.stack.plugins.module_utils.messages.errors import HintedError
from ansible_collections.rabbitry.stack.plugins.module_utils.messages.phrases import some
from ansible_collections.rabbitry.stack.plugins.module_utils.messages.tracebacks import essentials
from ansible_collections.rabbitry.stack.plugins.module_utils.virtualenv import (
    build,
    kept,
    pythons,
    requirements,
    uv,
)
from ansible_collections.rabbitry.stack.plugins.module_utils.virtualenv.requirements import Line
from ansible_collections.rabbitry.stack.plugins.plugin_utils.locked_folder import locked
from ansible_collections.rabbitry.stack.plugins.plugin_utils.source import own_commands
from ansible_collections.rabbitry.stack.plugins.plugin_utils.stack.celery_versions import lock_text

from rabbitry.ansible import inventory
from rabbitry.detect.installation import OF_ITS_TIME
from rabbitry.dev.folder import lists_in, own_venv, package_lists, up_to
from rabbitry.dev.log import Log
from rabbitry.env.description import Description, local_path, play
from rabbitry.errors import StackError
from rabbitry.found.environment import FoundEnvironment
from rabbitry.stack.environment import Environment

# A file in each environment of `dev` that was built to its end; it has the time of the last use.
COMPLETE = "complete"


@dataclass(frozen=True)
class Needed:
    """The Python packages that the project in a folder requires; the Ansible module `source` describes the
    fields.
    """

    set: str
    lock: str
    wanted: str
    leading: str
    package: str
    files: Mapping[str, str]
    wish: Mapping[str, Any]

    @property
    def lines(self) -> list[Line]:
        return requirements.lines(self.lock or self.wanted)


def lines_to_install(
    lines: Iterable[Line], before: Iterable[Line] | None, installed: Mapping[str, str]
) -> list[Line]:
    """Return the requirement `lines` to install into the user's virtual environment: those whose package is
    not `installed`, and those that are not among `before`, the lines of the last time.

    A version that the user has put there against an unchanged line stays. So does a part of the project,
    which may be an editable install. `before` is None the first time.
    """
    lines = [line for line in lines if not line.text.startswith("-") and line.name != own_commands.NAME]
    known = {line.text for line in (lines if before is None else before)}
    changed = [line for line in lines if line.text not in known and requirements.SENT not in line.text]
    return [line for line in lines if line in changed or (line.name and line.name not in installed)]


@dataclass(frozen=True)
class Packages:
    """Installs the Python packages that an application needs to run from its working folder under `dev`.

    `top` is the folder of a project that runs as it is, else None. Its environment is taken to work.
    """

    environment: Environment
    app: str
    description: Description
    folder: Path
    log: Log
    top: Path | None = None

    @property
    def lists(self) -> list[Path]:
        """The files that list the project's packages, such as requirements.txt or a lock file."""
        named = self.description.requirements
        return package_lists(self._home, local_path(self.environment, named) if named else None)

    @property
    def _home(self) -> Path:
        """The nearest folder of the project that lists packages, from the working folder upwards."""
        folders = up_to(self.folder, self.top or self.folder)
        return next((folder for folder in folders if lists_in(folder)), self.folder)

    @property
    def added(self) -> Path:
        """The folder for packages that the stack needs and the user's virtual environment lacks."""
        return self.description.directory / "added"

    def prepare(self, *, follows: bool) -> tuple[Path, list[Path]]:
        """Install the packages that have changed; returns the virtual environment, and the folders with
        further packages.

        Without `follows` the user's environment is left as it is, so that a failure is not repeated.
        """
        try:
            if venv := own_venv(self.folder, top=self.top):
                try:
                    if follows:
                        self._follow(venv)
                except HintedError as error:
                    # The user's environment may well have all that the code needs.
                    self.log.failure(_with_inventory_names(error), "warning")
            elif self.description.venv:
                venv = Path(self.description.venv)
            else:
                # `call` builds it too, where no `dev` runs.
                with locked(self.description.directory / "venvs"):
                    return self._built(), []
            return venv, self._add(venv)
        except HintedError as error:
            raise _with_inventory_names(error) from error

    def _follow(self, venv: Path) -> None:
        """Install into the user's virtual environment the requirements that are missing or have changed;
        nothing is removed.
        """
        record = self.description.directory / "installed.json"
        last = json.loads(files.read(record) or b"{}")
        before, digest = requirements.installed(venv), self._digest(str(venv))
        is_same = last.get("venv") == str(venv)
        if last.get("digest") == digest and set(last["names"]) <= before.keys():
            return
        if self.top and not is_same and "celery" in before:
            as_found: dict[str, object] = {"venv": str(venv), "digest": digest, "names": [], "text": None}
            files.write(record, json.dumps(as_found).encode(), 0o600)
            return
        needed, is_known = self._read(), is_same and last["text"] is not None
        lines = lines_to_install(needed.lines, requirements.lines(last["text"]) if is_known else None, before)
        with tempfile.TemporaryDirectory() as sent:
            program, options = self._uv(needed, sent), [line for line in needed.lines if line.is_option]
            if lines:
                named = some(line.name or line.text for line in lines)
                self.log.say(f"installing into {venv} what the project lists: {named}")
                _install(program, venv, [*options, *lines], *(["--no-deps"] if needed.lock else []))
            if needed.package:
                self._install_project(program, venv, needed)
        after = requirements.installed(venv)
        if new := [f"{name} {version}" for name, version in after.items() if before.get(name) != version]:
            self.log.say(f"installed into {venv}: {some(sorted(new))}")
        for line in requirements.unmet(needed.lines, after):
            if line.name in after and not line.marker:
                self.log.say(f"{venv} has {line.name} {after[line.name]}, and the project {line.version}")
        names = [line.name for line in needed.lines if line.name in after]
        now = {"venv": str(venv), "digest": digest, "names": names, "text": needed.lock or needed.wanted}
        files.write(record, json.dumps(now).encode(), 0o600)

    def _add(self, venv: Path) -> list[Path]:
        """Install the packages that the stack needs and `venv` lacks, such as the Redis client, into a
        separate folder; returns that folder in a list.
        """
        installed = requirements.installed(venv)
        lines = [line for line in requirements.lines(self.description.lock) if line.name not in installed]
        if self.top:
            # Any other package could change what the project does. The lock may be for a newer Python.
            # On found servers Rabbitry uses a Redis only where the project does.
            has_client = "redis" in installed or isinstance(self.environment, FoundEnvironment)
            lines = [] if has_client else requirements.lines("redis")
        recipe = f"{(venv / 'bin/python').resolve()}\n{requirements.joined(lines)}".encode()
        if files.read(self.added / "recipe.txt") != recipe:
            trees.delete(self.added)
            self.added.mkdir()
            if lines:
                alone = [] if self.top else ["--no-deps"]
                _install(self._uv(), venv, lines, *alone, "--target", str(self.added))
            files.write(self.added / "recipe.txt", recipe, 0o600)
        return [self.added]

    def _built(self) -> Path:
        """Return the virtual environment of `dev` itself, and build it first, like that of a release, if it
        is missing. Changed requirements get a new one.
        """
        description, home = self.description, self.description.directory
        venv = home / "venvs" / self._digest(description.lock, description.python)[:8]
        if (venv / COMPLETE).exists() and (venv / "bin/python").exists():
            (venv / COMPLETE).touch()
            return venv
        lacking = "none; to use your own, activate it first" if self.top else "none with Python 3.11 or newer"
        self.log.say(f"building a virtual environment, since the project has {lacking}")
        needed = self._read()
        with tempfile.TemporaryDirectory() as sent:
            program = self._uv(needed, sent)
            python, lock = self._python(needed, program), lock_text(f"{needed.set}.txt")
            trees.delete(venv)
            texts = lock, needed.wanted, python.path, python.version, needed.lock, needed.leading
            build.fill(venv, build.Recipe(*texts, install=needed.package), program)
            if needed.package:
                self._install_project(program, venv, needed)
        (venv / COMPLETE).touch()
        # Processes may still run in the one before.
        for old in sorted(venv.parent.glob(f"*/{COMPLETE}"), key=lambda path: path.stat().st_mtime)[:-2]:
            with suppress(OSError):
                trees.delete(old.parent, first=COMPLETE)
        return venv

    def _python(self, needed: Needed, program: uv.Uv) -> pythons.Python:
        """Find or download the project's Python; if it names none, preferably the one that `init` writes."""
        description, home, wish = self.description, self.description.directory, pythons.Wish(**needed.wish)

        def get(wanted: str) -> pythons.Python:
            # The release's Python may have been downloaded.
            found = (pythons.choose(place, wanted, wish) for place in (home, Path(description.home)))
            python = min(found, key=lambda python: bool(python.download))
            if python.download:
                (home / pythons.FOLDER).mkdir(exist_ok=True)
                pythons.download(home, python, program, description.python_mirror)
            return python

        of_its_time = OF_ITS_TIME.get(kept.series(needed.lock or needed.wanted))
        if of_its_time and self.top and not (description.python or wish.versions):
            with suppress(HintedError):
                return get(of_its_time)
        return get(description.python)

    def _install_project(self, program: uv.Uv, venv: Path, needed: Needed) -> None:
        """Install the project itself in editable mode, for one that can only be imported after
        installation.
        """
        alone = ["--no-deps"] if needed.lock else []
        program.run("pip", "install", "--quiet", "--python", str(venv), *alone, "-e", str(self._home))

    def _digest(self, *more: str) -> str:
        parts = [str(self.folder), *more, *(files.digest(path.read_bytes()) for path in self.lists)]
        return hashlib.sha256(json.dumps(parts).encode()).hexdigest()

    def _read(self) -> Needed:
        # The module decides whether a project is installed itself. Of one that runs as it is, it is a guess.
        package = self.description.module.partition(":")[0].partition(".")[0]
        is_installable = (self._home / "pyproject.toml").is_file() and any(self._home.glob(f"*/{package}/"))
        given = {"rabbitry_folder": str(self._home)}
        given |= {"celery_app_module": ""} if self.top and not is_installable else {}
        play(self.environment, self.app, self.description.directory, given)
        data = json.loads((self.description.directory / "packages.json").read_text(encoding="utf-8"))
        return Needed(*(data[key] for key in (field.name for field in fields(Needed))))

    def _uv(self, needed: Needed | None = None, sent: str = "") -> uv.Uv:
        """Return uv with the settings that it has on a host, after copying the project's package files into
        the folder `sent`.
        """
        wanted = f"{needed.wanted}\n{needed.lock}" if needed else ""
        variables = uv.environment("", self.description.index, wanted) | {requirements.SENT: sent}
        for name, path in needed.files.items() if needed else ():
            Path(sent, name).parent.mkdir(parents=True, exist_ok=True)
            shutil.copy(path, Path(sent, name))
        if needed and needed.lock:
            variables.setdefault("UV_INDEX_STRATEGY", "unsafe-best-match")
        return uv.Uv(inventory.program("uv"), variables)


def _install(program: uv.Uv, venv: Path, lines: Sequence[Line], *options: str) -> None:
    with tempfile.NamedTemporaryFile("w", encoding="utf-8", suffix=".txt") as listed:
        listed.write(requirements.joined(lines))
        listed.flush()
        program.run("pip", "install", "--quiet", "--python", str(venv), *options, "-r", listed.name)


def _with_inventory_names(error: HintedError) -> StackError:
    """The error for the user, who knows the roles' variables by their names in the inventory."""
    if isinstance(error, StackError):
        return error
    return StackError(error.message, error.hint.replace("celery_app_", "stack_app_"), essentials(error.log))
