"""What an import of a project has shown in the environment where it works, in the terms of its files."""

from __future__ import annotations

import re
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from pathlib import PurePosixPath

from ansible_collections.rabbitry.stack.plugins.module_utils.in_application.observing.uses import Uses

from rabbitry.detect.deployment import dotenv
from rabbitry.detect.deployment.process import Stage, Stated, stage_of
from rabbitry.detect.parsing.source_files import SourceFiles

# Variables that each shell has, and that a server has in its own way.
OF_SHELL = re.compile(
    r"(\w*_)?PATH|HOME|USER(NAME)?|LOGNAME|HOSTNAME|SHELL|PWD|TERM\w*|COLORTERM|COLUMNS|LINES|LANG\w*|LC_\w+"
    r"|TZ|TE?MP(DIR)?|(NO|FORCE)_COLOR|XDG_\w+|PYTHON\w+|VIRTUAL_ENV\w*|SSL_\w+|\w+_CA_BUNDLE|(?i:\w+_proxy)|_"
)
SHELL, VIRTUALENV = PurePosixPath("your shell"), PurePosixPath("your virtualenv")


@dataclass(frozen=True)
class Observation:
    """The `uses` of an import in the virtual environment `venv`, as that is shown to the user.

    `shell` has the variables that the import got from the user's shell.
    """

    uses: Uses
    venv: str
    shell: Mapping[str, str]

    @property
    def python(self) -> Stated | None:
        """The version of the Python that works, without its path: the settings go into git."""
        return Stated(self.uses.python, VIRTUALENV) if self.uses.python else None

    def further_modules(
        self, files: SourceFiles, known: Sequence[PurePosixPath], django_settings: Stated | None
    ) -> list[PurePosixPath]:
        """The imported files that no `import` line leads to, except settings that a server will not have."""
        own = self.uses.django_settings
        module = own.replace(".", "/") if django_settings and own != django_settings.text else ""
        others = (f"/{module}.py", f"/{module}/__init__.py") if module else ()
        names = {*map(PurePosixPath, self.uses.modules)} & files.names - {*known}
        return sorted(
            name for name in names if stage_of(name) != Stage.DEVELOPMENT and not f"/{name}".endswith(others)
        )

    def in_dotenv(self, files: SourceFiles) -> dict[str, Stated]:
        """{variable: value} from the project's files such as `.env` that the import has opened."""
        top = files.root.resolve()
        paths = (path for path in map(PurePosixPath, self.uses.read) if dotenv.NAME.search(path.name))
        read = (dotenv.read(files, path.relative_to(top)) for path in paths if path.is_relative_to(top))
        return {name: stated for found in read for name, stated in found.items() if stated.text}

    def writes_beside_packages(self, files: SourceFiles) -> bool:
        """Whether the import makes something in the project, but in none of its packages."""
        top = files.root.resolve()
        paths = map(PurePosixPath, (*self.uses.made, *self.uses.written))
        inside = (path.relative_to(top) for path in paths if path.parent.is_relative_to(top))
        return any(
            all(folder / "__init__.py" not in files.names for folder in (path, *path.parents))
            for path in inside
        )

    def variables(self) -> dict[str, Stated]:
        """{variable that the import has asked for: the place that did}."""
        return {
            name: _at(place) for name, place in self.uses.variables.items() if not OF_SHELL.fullmatch(name)
        }

    def of_shell(self) -> dict[str, Stated]:
        """The variables that the import has read from the user's shell."""
        names = self.variables().keys() & self.shell.keys()
        return {name: Stated(self.shell[name], SHELL, is_private=True) for name in names}


def _at(place: str) -> Stated:
    file, _, line = place.rpartition(":")
    return Stated("", PurePosixPath(file), int(line))
