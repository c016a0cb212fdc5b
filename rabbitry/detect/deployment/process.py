"""What all kinds of deployment files are read into: processes, with their commands and variables."""

from __future__ import annotations

import enum
import posixpath
import re
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from pathlib import PurePosixPath

from rabbitry.detect.parsing.source_files import TOP, SourceFiles

PRODUCTION = ("production", "prod", "prd", "live", "deploy")
DEVELOPMENT = {"ci", "debug", "demo", "dev", "devel", "develop", "development", "local", "override"}
DEVELOPMENT |= {"e2e", "example", "examples", "test", "testing", "tests", "windows"}


class Stage(enum.IntEnum):
    """Whether a deployment file is meant for production, development or either; lower is preferred."""

    PRODUCTION = 0
    ANY = 1
    DEVELOPMENT = 2
    # What no deployment starts by itself: a service behind a profile.
    MENTION = 3


def stage_of(name: object) -> Stage:
    """Whether a path or name suggests production, development or neither, by words like `prod` or `dev`."""
    words = set(re.findall(r"[a-z0-9]+", str(name).lower()))
    if words & DEVELOPMENT and words.isdisjoint({*PRODUCTION} - {"deploy"}):
        return Stage.DEVELOPMENT
    return Stage.ANY if words.isdisjoint(PRODUCTION) else Stage.PRODUCTION


@dataclass(frozen=True)
class Stated:
    """A value found in a project, with file and line; `is_private` if from a file such as `.env`."""

    text: str
    file: PurePosixPath
    line: int = 0
    is_private: bool = False

    @property
    def where(self) -> str:
        """`file:line`, or the file alone if the line is not known."""
        return f"{self.file}:{self.line}" if self.line else str(self.file)


@dataclass(frozen=True)
class Place:
    """A process's working directory, and `mounts`, which map paths in its container to the project's."""

    directory: str = "/"
    mounts: tuple[tuple[str, PurePosixPath], ...] = ()

    @classmethod
    def at(cls, folder: PurePosixPath) -> Place:
        """The place of a process that runs in a folder of the project; Heroku calls that `/app`."""
        return cls("/app", (("/app", folder),))

    def absolute(self, path: str) -> str:
        """A path as seen from the working directory."""
        return posixpath.normpath(posixpath.join(self.directory, path))

    def moved(self, directory: str) -> Place:
        """The place after `cd`."""
        return replace(self, directory=self.absolute(directory))

    def candidates(self, path: str) -> list[PurePosixPath]:
        """The project paths that a path in the container may stand for, the latest mount's first."""
        full = PurePosixPath(self.absolute(path))
        return [own / full.relative_to(at) for at, own in reversed(self.mounts) if full.is_relative_to(at)]

    def file(self, files: SourceFiles, path: str) -> PurePosixPath | None:
        """The project's file at a path, if there is one."""
        return next((candidate for candidate in self.candidates(path) if files.has(candidate)), None)

    def folder(self) -> PurePosixPath:
        """The project's folder that is the working directory, or else the project's top."""
        return next(iter(self.candidates(".")), TOP)


def inside(folder: PurePosixPath, path: object) -> PurePosixPath | None:
    """Join `path` to a project `folder` and normalise it; None if the result is outside the project."""
    joined = PurePosixPath(posixpath.normpath(posixpath.join(folder, str(path))))
    return None if joined.is_absolute() or ".." in joined.parts else joined


@dataclass(frozen=True, eq=False)
class Command:
    """A command in a deployment file, without `wrappers` like `poetry run`; unknown variables stay as is.

    `is_certain` is false behind a condition that cannot be decided from the files. `is_background` is true
    for a command that a script starts with `&`.
    """

    words: tuple[str, ...]
    file: PurePosixPath
    line: int = 0
    place: Place = Place()
    environment: Mapping[str, Stated] = field(default_factory=dict)
    is_certain: bool = True
    wrappers: Sequence[str] = ()
    is_background: bool = False

    def stating(self, text: str) -> Stated:
        """A text with the file and line of this command."""
        return Stated(text, self.file, self.line)

    @property
    def where(self) -> str:
        return self.stating("").where

    @property
    def program(self) -> str:
        """The program's name without its folder; every Python is `python`."""
        return re.sub(r"^(python|pip)[\d.]*$", r"\1", posixpath.basename(self.words[0]))

    def pairs(self) -> Iterator[tuple[str, str]]:
        """(option, what may be its value) for each `--name value`, `--name=value` and `-nvalue`."""
        for word, following in zip(self.words[1:], [*self.words[2:], ""], strict=False):
            if re.match(r"-+\w", word):
                name = word.partition("=")[0] if word.startswith("--") else word[:2]
                yield name, word[len(name) :].removeprefix("=") or re.sub(r"^-.+", "", following)

    def options(self, *names: str) -> list[str]:
        """The known values of an option."""
        return [value for name, value in self.pairs() if name in names and value and "$" not in value]

    def option(self, *names: str) -> str:
        """The last value of an option, "" without one."""
        return "".join(self.options(*names)[-1:])


@dataclass(frozen=True, eq=False)
class Process:
    """A service of a compose file, a line of a Procfile or the like, with all commands that its start runs.

    Processes with the same `deployment` run together. `build` are the commands that make its image,
    `volumes` the paths that outlive its container, `unread` the keys whose files were not found.
    `release` is its command line, if the project declares it as the step before each release. `lasts`
    says whether its last command runs until it is stopped; None if the file does not say. `turn` is
    above 0 if others wait until it has ended; of such processes, those with a lower one run first.
    """

    name: Stated
    deployment: PurePosixPath
    stage: Stage
    commands: Sequence[Command] = ()
    image: Stated | None = None
    build: Sequence[Command] = ()
    volumes: Sequence[Stated] = ()
    unread: Sequence[Stated] = ()
    release: str = ""
    lasts: bool | None = None
    turn: int = 0
