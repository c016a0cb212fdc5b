"""An environment is one stack: its inventory, and a private directory for its passwords, model and logs."""

from __future__ import annotations

import hashlib
import json
import os
import re
import shlex
from dataclasses import dataclass, replace
from pathlib import Path
from typing import ClassVar

from ansible_collections.rabbitry.stack.plugins.module_utils.host import files
from ansible_collections.rabbitry.stack.plugins.module_utils.messages import hints, slips
from ansible_collections.rabbitry.stack.plugins.module_utils.stack import projects

from rabbitry import report
from rabbitry.errors import NoStack, StackError, UnknownEnvironment, listed
from rabbitry.installation import (
    IS_INSTALLED,
    MARK,
    OWN,
    check_version,
    installed_at,
    link_around,
    project_around,
)
from rabbitry.installation import ROOT as ROOT
from rabbitry.stack import machine, project_folder, state_access, variable_files
from rabbitry.stack.project_folder import Project

DEFAULT = "local"
RUNS_ON = ("hosts", "compose")
SUFFIXES = (".yml", ".yaml", ".ini", "")
NOT_INVENTORIES = {"group_vars", "host_vars"}
# The YAML files in a project's folder `.rabbitry` that are for all of its environments.
SHARED_FILES = (projects.SETTINGS, projects.DEFAULTS)
# Variables by which an environment asks for servers beside those that this machine has.
OWN_SERVERS = {"stack_runs_on", "stack_amqp_port", "stack_management_port", "stack_redis_port"}


@dataclass(frozen=True)
class Environment:
    """One named stack, such as `local`, with its inventory. Its directory `state` has the generated files
    (passwords, model, logs), and mode 0700. `root` is a checkout, a team's folder or a project's `.rabbitry`.
    """

    name: str
    inventory: Path
    root: Path = ROOT
    on: str = ""
    """`--on` from the command line, `hosts` or `compose`; "" if the inventory decides it."""
    project: Project | None = None
    """The project that the command is for, of those that share the stack."""
    adds_rabbitmq: bool = False
    """Whether the user has just agreed to RabbitMQ for a stack that has only Redis."""
    is_found: ClassVar[bool] = False
    """Whether this is a project on servers that `dev` has found, which has no stack."""

    def app(self, named: str = "") -> str:
        """Return the name of the application that a command is for: `named`, else that of the command's
        project, else "".
        """
        return named or (self.project.name if self.project else "")

    @property
    def project_folder(self) -> Path | None:
        """The folder of the project whose servers these are; None for any other environment."""
        return projects.project_of(self.root)

    @property
    def settings(self) -> Path | None:
        """The file with the variables of the command's project."""
        if self.project_folder:
            return self.root / projects.SETTINGS
        return self.project.settings_file if self.project else None

    @property
    def state(self) -> Path:
        return self.root / ".state" / self.name

    @property
    def stack(self) -> Path:
        """The file with the stack's model, which the playbook `describe` writes."""
        return self.state / "stack.json"

    @property
    def inventory_files(self) -> list[Path]:
        """The inventory, and the files with its variables and with those of the command's project."""
        place = self.inventory if self.inventory.is_dir() else self.inventory.parent
        folders = [place / "group_vars", place / "host_vars", *([place] if place == self.inventory else [])]
        # Ansible follows links to folders, and `rglob` does not.
        walks = (step for folder in folders for step in os.walk(folder, followlinks=True))
        found = [Path(folder, name) for folder, _, names in walks for name in names]
        files = {*found, self.inventory, *([self.settings] if self.settings else [])}
        return sorted(path for path in files if path.is_file())

    @property
    def edited(self) -> float:
        """When the inventory or Rabbitry itself was last changed, in seconds since 1970."""
        times = [path.stat().st_mtime for path in (self.inventory, *self.inventory_files)]
        return max(installed_at(), *times)

    @property
    def is_described(self) -> bool:
        """Whether the model was written since the inventory was last edited."""
        return self.stack.exists() and self.stack.stat().st_mtime >= self.edited

    def mark_described(self) -> None:
        """Mark the model as up to date: `describe` does not write the file again if nothing changed."""
        self.stack.touch()

    @property
    def secrets(self) -> Path:
        return self.state / "secrets.json"

    @property
    def in_use(self) -> Path:
        """The file with the passwords that the services use since the last `up`; the next `up` needs them."""
        return self.state / "in-use.json"

    @property
    def lock(self) -> Path:
        """The file that a running command locks; the kernel releases the lock when its process ends."""
        return self.state / "lock"

    @property
    def log(self) -> Path:
        return self.state / "log"

    @property
    def option(self) -> str:
        """The options that a command needs for this environment: "", ` --env NAME`, ` -i FILE` or both."""
        if self.project_folder:
            is_here = self.project_folder == project_around()
            return f" --env {self.name}" if is_here else f" -i {shlex.quote(str(self.inventory))}"
        if self.project and not self._is_in_project_folder and self.project.inventory:
            return f" --env {self.project.name}"
        if self._is_in_project_folder:
            return ""
        path, shown = self.inventory.absolute(), shlex.quote(str(self.inventory))
        if _name_of(path, self.root) != self.name:
            return f" --env {self.name} -i {shown}"
        if path.parent != (self.root / "inventory").resolve():
            return f" -i {shown}"
        return "" if self.name == DEFAULT else f" --env {self.name}"

    @property
    def _is_in_project_folder(self) -> bool:
        link = link_around() if self.project else None
        return link is not None and (link.state, link.name) == (self.state, self.app())

    def with_option(self, text: str) -> str:
        """`text` with this environment's options in each command that names no environment itself, and with
        the paths of its files of variables.
        """
        text = variable_files.with_paths(text, self.name, self.inventory, self.settings)
        # Until the model says where the stack runs, a command without `--on` means the hosts.
        return hints.with_environment_option(
            text, self.option, self.on if self.on and not self.stack.exists() else ""
        )

    def select(self) -> Environment:
        """Make this the environment of the running command: printed hints get its options.

        StackError when its state belongs to another user.
        """
        report.complete_commands(self.with_option)
        state_access.check(self.root, self.state)
        return self

    def prepare(self) -> None:
        """Create the state directories, to which other users have no access, and which git ignores."""
        top = self.root / ".state"
        try:
            for path in (self.root, top, self.state, self.log):
                path.mkdir(mode=0o700, exist_ok=True)
            if not (top / ".gitignore").exists():
                files.write(top / ".gitignore", b"*\n")
        except OSError as error:
            raise StackError(
                f"`{top}` cannot be written: {error.strerror}",
                f"sudo chown -R $(id -un) {shlex.quote(str(top))}",
            ) from error


def find(name: str = "", inventory: str = "", root: Path = ROOT, on: str = "") -> Environment:
    """The environment called `name`, or the one for the inventory file or directory `inventory`.

    With both it is the environment `name` with its state and passwords, but with the other inventory; its own
    inventory must exist too. `on` is where the stack runs: hosts or compose. In a project's folder the
    default is the project's environment, and the command is for that project.
    """
    if on not in ("", *RUNS_ON):
        raise StackError(f"`--on {on}` is neither hosts nor compose", "./inv up --on compose")
    found = _of_servers(name, inventory) or (None if inventory else _of_project(name, root, on))
    return replace(found or _found(name, inventory, root), on=on)


def find_or_machines(name: str = "", on: str = "", root: Path = ROOT) -> Environment:
    """As `find`, but in a folder that has no such environment the one of this machine's stack, if it has that
    name. A team's folder means only its own environments.
    """
    try:
        return find(name, root=root, on=on)
    except StackError:
        wanted, is_teams = name or DEFAULT, (root / MARK).exists() and not link_around()
        if not IS_INSTALLED or is_teams or on not in ("", *RUNS_ON) or name in server_names(project_around()):
            raise
        found = machine.in_containers(wanted) or machine.on_host()
        home = found.state.parents[1] if found and found.state else machine.own_folder()
        if wanted not in names(home):
            raise
        return replace(plain(wanted, home), on=on)


def plain(name: str, root: Path) -> Environment:
    """The environment called `name` in `root`, for no project, wherever the command runs."""
    return _found(name, "", root)


def _of_servers(name: str, inventory: str) -> Environment | None:
    """The environment of a project's servers that the name or the inventory file means, if any."""
    if inventory and IS_INSTALLED:
        path = Path(inventory).expanduser().resolve()
        folder = projects.project_of(path.parent) if name in ("", path.stem) else None
        name = path.stem
    else:
        folder = None if inventory else project_around()
    if not folder or name not in server_names(folder):
        return None
    environment = of_servers(folder, name)
    for path in (environment.root / file for file in SHARED_FILES):
        if not path.is_file():
            hint = f"./inv init --env {name}   # writes a new one; in a clone, ask for it to be committed"
            raise StackError(f"the environment `{name}` needs `{path}`, which is missing", hint)
    check_version(environment.root)
    return environment


def of_servers(folder: Path, name: str) -> Environment:
    """The environment `name` of the project in `folder`, whether or not it has its file yet."""
    return Environment(name, folder / OWN / f"{name}.yml", folder / OWN)


def server_names(folder: Path | None) -> list[str]:
    """The environments that the project in `folder` describes, sorted."""
    paths = (folder / OWN).glob("*.yml") if folder else ()
    return sorted(path.stem for path in paths if path.name not in SHARED_FILES and _is_name(path.stem))


def _of_project(name: str, root: Path, on: str) -> Environment | None:
    """The environment with the project of this folder, or with the one that `new app NAME` has added."""
    link = link_around()
    if link and link.root == root and name in ("", link.env):
        if project := project_folder.linked(link):
            return replace(plain(link.env, root), project=project)
        message = f"`{link.folder}` is not the folder of the project `{link.name}`, which it names"
        raise StackError(message, "./inv init   # makes it a separate project")
    for shared in (plain(other, root) for other in names(root) if name and other != name):
        for project in project_folder.recorded(shared.state):
            if project.name == name and project.inventory and _shares(project, shared, on):
                return replace(shared, project=project)
    return None


def _shares(project: Project, shared: Environment, on: str) -> bool:
    """Whether a `project` that `new app` has created belongs to the stack of the environment `shared`, rather
    than having a stack of its own.
    """
    if project.is_detached or not shared.in_use.exists():
        return False
    if project.copy(shared.state).exists():
        return True
    try:
        is_elsewhere = on not in ("", json.loads(shared.stack.read_bytes())["runs_on"])
        stated = variable_files.stack_variables(project.settings_file.read_text("utf-8", "replace"))
    except (OSError, ValueError, KeyError):
        return False
    has_servers = OWN_SERVERS & stated.keys()
    return not (is_elsewhere or has_servers or replace(shared, name=project.name).stack.exists())


def _found(name: str, inventory: str, root: Path) -> Environment:
    if inventory:
        environment = _from_path(Path(inventory).expanduser(), root)
        return replace(environment, name=plain(name, root).name) if name else environment
    wanted = name or DEFAULT
    for path in (root / "inventory" / f"{wanted}{suffix}" for suffix in SUFFIXES):
        if path.exists() and _is_name(wanted) and not _is_mark(path):
            return Environment(wanted, path, root)
    raise _missing(wanted, root)


def _missing(wanted: str, root: Path) -> StackError:
    """The error for an environment that does not exist, with the next step for the current kind of folder."""
    known, project = known_names(root), project_around()
    is_outside = IS_INSTALLED and not (root / MARK).exists()
    add = (
        f"./inv init --env {wanted} --host USER@HOST" if project or is_outside else f"./inv new app {wanted}"
    )
    if project and wanted == DEFAULT:
        return NoStack(f"the project in `{project}` has no stack on this machine", "./inv dev")
    if is_outside and not project:
        message = f"`{root}` is not set up for Rabbitry yet: it has no `{OWN}` and no `{MARK}`"
        return StackError(message, add if wanted != DEFAULT and _is_name(wanted) else "./inv init")
    spellings = [name for name in known if slips.is_slip(wanted, name)]
    # As `production` for `prod`.
    spellings += [name for name in known if name.startswith(wanted) or wanted.startswith(name)]
    meant = next(iter(spellings), "" if _is_name(wanted) else DEFAULT)
    error = UnknownEnvironment(
        f"no environment `{wanted}`; known: {listed(known)}", f"./inv status --env {meant}" if meant else add
    )
    error.meant = meant
    return error


def known_names(root: Path = ROOT) -> list[str]:
    """The environments that `--env` can name in the current folder, sorted."""
    return sorted({*names(root), *server_names(project_around())})


def other_environments() -> list[str]:
    """The user's environments that a command without `--env` does not mean."""
    link = link_around()
    default = link.env if link else DEFAULT
    return [name for name in known_names() if name != default and _may_have_stack(name)]


def _may_have_stack(name: str) -> bool:
    """Whether an environment is the user's own. A checkout has examples, and a project's stack may be in a
    team's folder with other environments.
    """
    if project := project_around():
        return name in server_names(project)
    return IS_INSTALLED or plain(name, ROOT).stack.exists()


def names(root: Path = ROOT) -> list[str]:
    """The environments that have an inventory, sorted."""
    paths = (path for path in (root / "inventory").glob("*") if path.suffix in SUFFIXES)
    return sorted({path.stem for path in paths if _is_name(path.stem) and not _is_mark(path)})


def _is_mark(path: Path) -> bool:
    """Whether a file of `inventory/` is the one with the defaults, which has no hosts."""
    return path.name == MARK.name and b"rabbitry.stack.defaults" in path.read_bytes()


def _from_path(path: Path, root: Path) -> Environment:
    if not path.exists() and not path.is_absolute():
        path = root / path
    if not path.exists():
        raise StackError(
            f"no inventory `{path}`; known: {listed(names(root))}",
            f"cp inventory/example.yml {shlex.quote(str(path))}",
        )
    path = path.resolve()
    return Environment(_name_of(path, root), path, root)


def _name_of(path: Path, root: Path) -> str:
    """The environment's name for an inventory, if the user gives none."""
    name = re.sub(r"[^a-z0-9_-]+", "-", path.stem.lower()).strip("-") or "inventory"
    # Inventories with the same name in different folders are different stacks.
    if path.parent != (root / "inventory").resolve() or name != path.stem:
        name += "-" + hashlib.sha256(str(path).encode()).hexdigest()[:6]
    return name


def _is_name(name: str) -> bool:
    return bool(re.fullmatch(r"[a-z0-9][a-z0-9_-]*", name)) and name not in NOT_INVENTORIES
