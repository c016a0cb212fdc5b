"""The projects that share the stack of one machine, as the state directory of its environment records them.

A project is in the stack from the first `up` that is run for it. Only a run for a project reads that
project's own files. Other runs use a copy of its settings and keep its release, so that neither an unfinished
edit nor a deleted folder gets in their way.
"""

from __future__ import annotations

import json
import os
import re
from dataclasses import asdict, dataclass, field
from pathlib import Path

from ..host import files
from ..messages.errors import HintedError

DIRECTORY = "projects"
SCHEMA = 1
# The environment variable by which a command tells its playbook which project the run is for.
VARIABLE = "RABBITRY_FOR_APP"
# The folder in a project with its settings and the inventories of its servers. `DEFAULTS` is the inventory
# source that gives these the settings, and `HOST_KEYS` has the public ssh keys of their hosts.
OWN, SETTINGS, DEFAULTS, HOST_KEYS = ".rabbitry", "settings.yml", "rabbitry.yml", "known_hosts"
# The variable with the secret environment variables of a project's environment. As `stack_app_environment`,
# they would replace those of the environment's own file.
SECRET_ENVIRONMENT = "secret_environment"
# The line of a project's settings below which variables count only where the project has a release.
FOR_RELEASES = "# For releases only"


@dataclass(frozen=True)
class Project:
    """The record of a project that shares this machine's stack. It is kept after the project's removal, so
    that no other project gets its data.

    `folder` is "" for a source that is no folder. `settings` is the file with its variables, absolute or
    relative to `folder`. `db` is its Redis database, and `ports` are {port in its settings: port that it
    has}. For a project from `new app`, `inventory` is the file of hosts that was written with it, and
    `checksum` the digest of that file. `vhost` and `user` are noted when it is taken out of the stack.
    The database `is_provisional` until the stack's next run, if Redis could not be asked whether it has keys.
    """

    name: str
    folder: str
    settings: str
    db: int
    ports: dict[str, int] = field(default_factory=dict, hash=False)
    inventory: str = ""
    checksum: str = ""
    vhost: str = ""
    user: str = ""
    is_provisional: bool = field(default=False, compare=False)

    @property
    def settings_file(self) -> Path:
        return Path(self.folder, self.settings)

    @property
    def is_detached(self) -> bool:
        """Whether the project's inventory was edited, so that its settings are for other hosts, such as
        production.
        """
        return bool(self.inventory) and files.digest(files.read(Path(self.inventory)) or b"") != self.checksum

    def record(self, state: Path) -> Path:
        return state / DIRECTORY / f"{self.name}.json"

    def copy(self, state: Path) -> Path:
        """The path of the copy of the project's settings from its last `up`; that file exists while the
        project is in the stack.
        """
        return state / DIRECTORY / f"{self.name}.yml"

    def leaving(self, state: Path) -> Path:
        """The path of the settings while a command has left the project halfway: from the beginning of its
        removal until its services are gone, and after an `up` that has failed.
        """
        return self.copy(state).with_suffix(".leaving")

    def save(self, state: Path) -> None:
        """Write the project's record into the environment's `state` directory. Raises OSError."""
        self.record(state).parent.mkdir(mode=0o700, exist_ok=True)
        optional = ("vhost", "user", "is_provisional")
        fields = {key: value for key, value in asdict(self).items() if value or key not in optional}
        document = json.dumps({"schema": SCHEMA, **fields}, indent=2)
        files.write(self.record(state), f"{document}\n".encode(), 0o600)


def project_of(folder: Path) -> Path | None:
    """The folder of the project whose `.rabbitry` is `folder`; None for any other folder."""
    return folder.parent if folder.name == OWN else None


def without_release_part(settings: str) -> str:
    """The text of a project's settings, as far as it counts while the project runs as it is."""
    return re.split(rf"(?:^|\r?\n|\r){FOR_RELEASES}", settings)[0]


def recorded(state: Path) -> list[Project]:
    """All projects of an environment, also removed ones, sorted by their Redis database. Raises HintedError
    for a damaged record.
    """
    folder = state / DIRECTORY
    paths = folder.glob("*.json") if os.access(folder, os.R_OK) else ()
    return sorted(map(_read, paths), key=lambda project: project.db)


def installed(state: Path) -> list[Project]:
    """The projects that are in the stack now. Raises HintedError for a damaged record."""
    return [project for project in recorded(state) if project.copy(state).exists()]


def _read(path: Path) -> Project:
    try:
        document = dict(json.loads(path.read_text(encoding="utf-8")))
        if document.pop("schema", None) != SCHEMA:
            raise ValueError("it is of another version of Rabbitry")
        return Project(**document)
    except (OSError, ValueError, TypeError) as error:
        raise HintedError(f"the record of a project, `{path}`, cannot be used: {error}") from error
