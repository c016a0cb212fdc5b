"""The environment of a project on found servers: where it is kept, and which commands use it."""

from __future__ import annotations

import hashlib
import json
import os
import re
import shlex
from collections.abc import Iterable
from contextlib import suppress
from dataclasses import dataclass, replace
from pathlib import Path

from ansible_collections.rabbitry.stack.plugins.module_utils.host import files, trees

from rabbitry.dev_shared import dev_lock, dev_state
from rabbitry.dev_shared.dev_watch import DevWatch
from rabbitry.errors import Fault, StackError
from rabbitry.installation import OWN, for_this_installation, project_around, read_link
from rabbitry.stack import abilities, machine, project_folder
from rabbitry.stack.environment import DEFAULT, Environment
from rabbitry.stack.model import Stack
from rabbitry.stack.project_folder import SETTINGS, Project
from rabbitry.stack.traits import Invocation

# Only the playbook `client` reads it, for a project's settings and its lists of packages.
INVENTORY = """\
local:
  children:
    brokers: &here
      hosts:
        localhost: {ansible_connection: local, ansible_python_interpreter: "{{ ansible_playbook_python }}"}
    backends: *here
    workers: *here
    scheduler: *here
"""
# In hints about a server that does not work; `./inv init && ./inv up` is meant as it stands.
UP = re.compile(r"(?<!&& )\./inv (?:up|logs [\w-]+)(?:   # .*)?$", re.M)
RESTART = re.compile(r"\./inv restart\b.*$", re.M)


@dataclass(frozen=True)
class FoundEnvironment(Environment):
    """The environment of one project on found servers. `dev` writes its model, and no playbook does."""

    is_found = True
    is_agreed: bool = False
    """Whether `--yes` has answered the question before a server's first use."""

    @property
    def folder(self) -> Path:
        assert self.project is not None
        return Path(self.project.folder)

    @property
    def is_described(self) -> bool:
        return True

    @property
    def option(self) -> str:
        return ""

    @property
    def records(self) -> Path:
        """The folder that injected/rabbitry_records.py uses."""
        return self.state / "client" / self.app() / "records"

    def with_option(self, text: str) -> str:
        text = RESTART.sub(
            "./inv dev   # after Ctrl-C in its terminal; a save restarts its processes too", text
        )
        return super().with_option(UP.sub("./inv dev   # checks the project's servers again", text))

    def agreed(self) -> list[str]:
        """The URLs, without passwords, that the user has allowed `dev` to use."""
        with suppress(OSError, ValueError):
            return list(json.loads((self.state / "agreed.json").read_bytes()))
        return []

    def agree(self, urls: Iterable[str]) -> None:
        files.write(self.state / "agreed.json", json.dumps(sorted({*self.agreed(), *urls})).encode(), 0o600)


def of_folder(folder: Path) -> FoundEnvironment:
    """Return the environment that the project in `folder` has on found servers; it may not exist yet."""
    name = (re.sub(r"[^a-z0-9_]+", "-", folder.name.lower()).lstrip("0123456789_-")[:24]).rstrip("_-")
    name = f"{name}2" if name in ("app", "admin", "guest", "monitor", DEFAULT) else name or "project"
    root = machine.own_folder() / "found" / f"{name}-{hashlib.sha256(os.fsencode(folder)).hexdigest()[:8]}"
    project = Project(name, str(folder), str(SETTINGS), 1)
    return FoundEnvironment(DEFAULT, root / "inventory" / f"{DEFAULT}.yml", root, project=project)


def others_in_dev(found: FoundEnvironment) -> list[tuple[FoundEnvironment, int]]:
    """Return the environments of the user's other projects that `dev` runs on found servers, with its PID."""
    states = (root / found.state.relative_to(found.root) for root in found.root.parent.glob("*/"))
    folders = {Path(project.folder) for state in states for project in project_folder.recorded(state)}
    others = map(of_folder, sorted(folders - {found.folder}))
    return [(other, pid) for other in others if (pid := dev_lock.holder(other, other.app()))]


def is_in_stack(folder: Path) -> bool:
    """Whether the project in `folder` belongs to a stack of Rabbitry's, whose servers it then keeps."""
    link = read_link(folder)
    if not link:
        return False
    known = next((one for one in project_folder.recorded(link.state) if one.name == link.name), None)
    if not known or known.inventory:
        return bool(known)
    return known.copy(link.state).exists() and project_folder.linked(link) is not None


def for_command(command: Invocation) -> FoundEnvironment | None:
    """Return the environment of the current folder's project, if it is on found servers and `command` is
    for these. StackError for a command that needs a stack which the project lacks.
    """
    folder, traits, options = project_around(), command.traits, command.options
    found = of_folder(folder) if folder else None
    is_waiting = traits.found_servers == "awaits"
    if found and is_waiting and os.path.isdir(found.state):  # noqa: PTH112 - never raises
        # The first `dev` has yet to decide whether the project stays on found servers.
        DevWatch(found, found.app()).prepared()
    if not (found and os.path.isfile(found.stack)) or is_in_stack(found.folder):  # noqa: PTH113 - never raises
        return None
    if abilities.can(found, traits.needs):
        is_for_others = options.get("all") or options.get("app") not in (None, "", found.app())
        if is_for_others and machine_stack(found.folder):
            return None
        if traits.found_servers == "known" and traits.projects != "removes" and not found.agreed():
            unknown = Fault(f"`dev` has not found the servers of `{found.app()}` yet", "./inv dev")
            raise StackError.of(dev_state.faults(found, found.app()) or [unknown])
        return found
    if not (read_link(found.folder) or options.get("servers_only")):
        abilities.require(found, traits.needs, command=command.name)
    return None


def machine_stack(folder: Path, *, asks_docker: bool = False) -> Stack | None:
    """Return the model of the stack that Rabbitry has set up on this machine; None if the user has none."""
    named = (read_link(folder), machine.on_host(), machine.in_containers(DEFAULT) if asks_docker else None)
    states = [*(one.state for one in named if one and one.state), machine.own_folder() / ".state" / DEFAULT]
    for state in states:
        with suppress(StackError, OSError):
            if (state / "in-use.json").exists():
                return Stack.load(state / "stack.json")
    return None


def begin(folder: Path, settings: str, *, is_agreed: bool) -> FoundEnvironment:
    """Write the missing files of the project's environment, with the text `settings` for a project that has
    none, and return the environment.
    """
    found = replace(of_folder(folder), is_agreed=is_agreed)
    assert found.project is not None
    try:
        if not (folder / SETTINGS).exists():
            project_folder.make_own_folder(folder)
            files.write(folder / SETTINGS, for_this_installation(settings).encode(), 0o600)
        if not found.project.record(found.state).exists():
            found.inventory.parent.mkdir(parents=True, exist_ok=True)
            files.write(found.inventory, INVENTORY.encode())
            found.prepare()
            found.project.save(found.state)
    except OSError as error:
        path = Path(error.filename or folder)
        hint = f"ls -ld {shlex.quote(str(path.parent))}"
        raise StackError(f"`{path}` cannot be written: {error.strerror}", hint) from error
    return found


def forget(found: FoundEnvironment, settings: str) -> None:
    """Delete the environment, except what the project has written into its data directory. The project's
    `.rabbitry` goes too, if it has only the unedited text `settings`.
    """
    data = found.records.with_name("data")
    kept = [data, *data.parents] if data.is_dir() and any(data.iterdir()) else []
    paths = [path for one in kept[1:] if one.is_relative_to(found.root) for path in one.iterdir()]
    for path in (one for one in paths or [found.root] if one not in kept):
        with suppress(OSError):  # the command names what is left
            trees.delete(path)
    own = [found.folder / SETTINGS, found.folder / OWN / ".gitignore"]
    with suppress(OSError):
        is_unedited = own[0].read_bytes() == for_this_installation(settings).encode()
        if is_unedited and set((found.folder / OWN).iterdir()) == set(own):
            trees.delete(found.folder / OWN)
    with suppress(OSError):
        found.root.parent.rmdir()
        machine.own_folder().rmdir()
