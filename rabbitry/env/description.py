"""What the roles give to an application, as the playbook `client` writes it into the environment's state."""

from __future__ import annotations

import json
import os
import tempfile
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from ansible_collections.rabbitry.stack.plugins.module_utils.host import files

from rabbitry import events
from rabbitry.ansible import inventory
from rabbitry.ansible.inventory_files import check_files
from rabbitry.controller import programs
from rabbitry.env.places import in_json, replace_places
from rabbitry.errors import StackError, editing
from rabbitry.found import description as on_found_servers
from rabbitry.found.environment import FoundEnvironment
from rabbitry.installation import product
from rabbitry.stack.environment import Environment

PLAYBOOK_FILE = "playbooks/client.yml"
# What the trial imports of `up` and `deploy` have found.
REPORTS = "applications.json"
# Seconds by which a time may change when it is written as that of a file.
PRECISION = 0.001


@dataclass(frozen=True)
class Service:
    """A worker, a beat or a program, with the paths of its host; `variables` are its own."""

    name: str
    command: Sequence[str]
    variables: Mapping[str, str]
    runtime_dirs: Sequence[str]

    @property
    def is_program(self) -> bool:
        return Path(self.command[0]).name == "launch"

    @property
    def queues(self) -> list[str]:
        """The queues on a worker's command line; [] for another service."""
        is_worker = self.name.startswith("stack-worker")
        return self.command[self.command.index("-Q") + 1].split(",") if is_worker else []


@dataclass(frozen=True, kw_only=True, repr=False)
class Description:
    """How an application is set up on its hosts: its variables, files, services and packages, for `env` and
    `dev`. roles/celery_app/tasks/client.yml names the role's variable behind each field.

    `directory` is its folder in the environment's state. `files` are {path on a host: content}. `containers`
    are the names of the brokers of a stack in containers.
    """

    directory: Path
    variables: Mapping[str, str]
    stated: Sequence[str]
    """The names of those variables that the application's settings ask for; the others are the stack's."""
    module: str
    scheduler: str
    files: Mapping[str, str]
    services: Sequence[Service]
    containers: Sequence[str]
    home: str
    run: str
    source: str
    requirements: str
    venv: str
    python: str
    python_mirror: str
    index: str
    lock: str
    release_commands: Sequence[str | Sequence[str]]

    @property
    def lib(self) -> Path:
        """Rabbitry's modules and the CA's file on this machine."""
        return self.directory / "lib"

    @property
    def data(self) -> Path:
        """The local folder that replaces the application's data directory, which only its account may use."""
        return self.directory / "data"

    @property
    def paths(self) -> dict[str, str]:
        """The local path for each host path of Rabbitry's modules, the data directory and the CA's file."""
        places = {f"{self.home}/lib": str(self.lib), self.variables["RABBITRY_DATA"]: str(self.data)}
        if authority := self.variables.get("RABBITRY_CA_FILE"):
            places[authority] = str(self.lib / Path(authority).name)
        return places


def last_input_change(environment: Environment) -> float:
    """Return the Unix time of the last change to the files that an application's Description is made from."""
    if isinstance(environment, FoundEnvironment):
        return environment.edited
    written = (environment.stack, environment.secrets, environment.state / REPORTS)
    return max(environment.edited, *(path.stat().st_mtime for path in written if path.exists()))


def _played(environment: Environment, app: str, directory: Path) -> Any:
    """Return the parsed description.json; the playbook that writes it runs only after a change."""
    path, changed = directory / "description.json", last_input_change(environment)
    # A clone may have been updated since, which no time of a file here tells.
    is_complete = b'"stated"' in (files.read(path) or b"")
    if not is_complete or abs(path.stat().st_mtime - changed) > PRECISION:
        directory.parent.mkdir(mode=0o700, exist_ok=True)
        play(environment, app, directory)
        if not path.exists():
            raise StackError(f"the inventory has no application `{app}` any more", "./inv up")
        # The playbook does not write a file that is the same, and the inputs may have changed meanwhile.
        os.utime(path, (changed, changed))
    return json.loads(path.read_text(encoding="utf-8"))


def describe(environment: Environment, app: str) -> Description:
    """Return how an application is set up on its hosts, and write its files into the local folder `lib`."""
    directory = environment.state / "client" / app
    if isinstance(environment, FoundEnvironment):
        data = on_found_servers.without_settings(environment) or _played(environment, app, directory)
        data = on_found_servers.with_own_variables(environment, data)
    else:
        data = _played(environment, app, directory)
    data["files"] = {file["path"]: file["content"] for file in data["files"]}
    data["services"] = [
        Service(
            service["name"],
            list(map(str, service["command"])),
            service.get("environment", {}),
            service["runtime_dirs"],
        )
        for service in data["services"]
    ]
    description = Description(directory=directory, **data)
    for folder in (description.lib, description.data):
        folder.mkdir(mode=0o700, exist_ok=True)
    for name, content in description.files.items():
        if name.endswith(".json"):
            content = in_json(content, lambda text: replace_places(text, description.paths))
        if files.read(target := description.lib / Path(name).name) != content.encode():
            files.write(target, content.encode(), 0o600)
    return description


def play(environment: Environment, app: str, directory: Path, more: Mapping[str, str] = {}) -> None:
    """Run the playbook `client`, which writes an application's description into `directory`, or with the
    variable `rabbitry_folder` among `more` the packages that the project there needs.
    Raises StackError when it fails.

    The playbook changes no host, so it needs neither sudo nor the lock of a run, and works during an `up`.
    """
    check_files(environment)
    given = {"rabbitry_client": app, "rabbitry_directory": str(directory), **more}
    argv = [inventory.program("ansible-playbook"), *inventory.sources(environment)]
    argv += ["--extra-vars", json.dumps(given | inventory.command_line_variables(environment))]
    argv.append(str(product(environment.root) / PLAYBOOK_FILE))
    with tempfile.NamedTemporaryFile("r", encoding="utf-8", dir=environment.state) as heard:
        variables = inventory.variables(environment) | {"RABBITRY_EVENTS": heard.name}
        done = programs.run(argv, folder=environment.root, environment=variables)
        results = [event for event in map(events.parse, heard) if isinstance(event, events.Result)]
    if done.code and (faults := events.faults(results)):
        raise StackError.of(faults)
    if done.code:
        message = f"`ansible-playbook` {programs.describe_exit(done.code)}{inventory.cause(done.errors)}"
        raise StackError(message, editing(environment.inventory), done.lines[-10:])


def local_path(environment: Environment, path: str) -> Path:
    """A path of the inventory on this machine; a relative one begins at the playbooks."""
    return Path(os.path.normpath(product(environment.root) / "playbooks" / Path(path).expanduser()))
