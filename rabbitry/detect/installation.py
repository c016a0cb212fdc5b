"""Finds how a project's image installs it: its Python, requirements file, dependency groups and extras."""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, field
from pathlib import PurePosixPath

from ansible_collections.rabbitry.stack.plugins.module_utils.virtualenv.requirements import normalised
from packaging.specifiers import InvalidSpecifier, SpecifierSet

from rabbitry.detect import packages
from rabbitry.detect.deployment.process import Command, Process, Stage, Stated, stage_of
from rabbitry.detect.parsing.source_files import SourceFiles, table

IMAGE = re.compile(r"python[:-]?3\.([0-9]{1,2})(?![0-9])")
# The oldest Python 3 that an application can have.
OLDEST = 11
# {series of Celery: the newest Python at its release, or the oldest that an application can have}.
OF_ITS_TIME = {"5.2": "3.11", "5.3": "3.11", "5.4": "3.12"}
# Packages of an image that have the same name in every release of Debian and Ubuntu, and matter at run time.
PORTABLE = {"ffmpeg", "gdal-bin", "gettext", "ghostscript", "git", "graphviz", "imagemagick", "libmagic1"}
PORTABLE |= {"pandoc", "poppler-utils", "tesseract-ocr"}


@dataclass
class Installation:
    """A project's requirements, constraints, groups, extras and system packages, and what names each."""

    requirements: Stated | None = None
    groups: dict[str, PurePosixPath] = field(default_factory=dict)
    extras: dict[str, PurePosixPath] = field(default_factory=dict)
    constraints: dict[str, str] = field(default_factory=dict)
    system: dict[str, str] = field(default_factory=dict)
    working: frozenset[str] = frozenset()
    """The packages of the working environment, if they stand for a lock that cannot be read."""

    def required_names(self, files: SourceFiles, home: PurePosixPath) -> set[str]:
        """The names of all Python packages that get installed for the project in the folder `home`."""
        file = PurePosixPath(self.requirements.text) if self.requirements else None
        return packages.required_names(files, home, file, self.groups, self.extras) or {*self.working}

    def add(self, files: SourceFiles, home: PurePosixPath, package: str, *, is_guess: bool = False) -> None:
        """Select the dependency group or extra with `package`, if the project in folder `home` lacks it.

        If it `is_guess` that the package is needed, none for development is selected.
        """
        if package in self.required_names(files, home) or self.requirements or packages.is_plain(files, home):
            return
        for chosen, offered in ((self.groups, packages.groups), (self.extras, packages.extras)):
            having = [name for name, names in offered(files, home).items() if package in names]
            if having := [name for name in having if not is_guess or stage_of(name) != Stage.DEVELOPMENT]:
                chosen[min(having, key=stage_of)] = home / "pyproject.toml"
                return


def of(files: SourceFiles, home: PurePosixPath, build: Sequence[Command]) -> Installation:
    """The Installation that an image's `build` commands make for the project in the folder `home`."""
    found = Installation()
    groups, extras = packages.groups(files, home), packages.extras(files, home)
    for command in build:
        if command.program in ("apt", "apt-get", "apk"):
            found.system |= dict.fromkeys(PORTABLE.intersection(command.words), command.where)
        elif command.program in ("pip", "uv", "poetry") and command.is_certain:
            for name in _groups(command, groups):
                found.groups |= {name: command.file} if normalised(name) in groups else {}
            for name in _extras(command, extras):
                found.extras |= {name: command.file} if normalised(name) in extras else {}
            limits = (command.place.file(files, one) for one in command.options("-c", "--constraint"))
            found.constraints |= dict.fromkeys(map(str, filter(None, limits)), command.where)
            for path in command.options("-r", "--requirement"):
                file = command.place.file(files, path)
                is_better = not found.requirements or stage_of(file) < stage_of(found.requirements.text)
                is_list = file and file.suffix == ".txt"
                if is_list and is_better and "celery" in packages.required_names(files, home, file):
                    found.requirements = command.stating(str(file))
    if not build:
        named = (name for name in groups if stage_of(name) == Stage.PRODUCTION and name != "deploy")
        found.groups = dict.fromkeys(named, home / "pyproject.toml")
    if found.requirements or packages.is_plain(files, home):
        found.groups, found.extras = {}, {}
    found.add(files, home, "celery")
    return found


def own_python(files: SourceFiles, home: PurePosixPath) -> Stated | None:
    """The Python version that a file such as .python-version asks for in the folder `home`; else None."""
    for name in (
        folder / one for folder in (home, *home.parents) for one in (".python-version", "runtime.txt")
    ):
        if found := re.search(r"3\.[0-9]+", files.decoded(name)):
            return Stated(found[0], name)
    document = files.toml(home / "pyproject.toml")
    wanted = table(document, "project").get("requires-python")
    wanted = wanted or table(document, "tool", "poetry", "dependencies").get("python")
    return Stated(str(wanted), home / "pyproject.toml") if wanted else None


def image_python(process: Process | None, own: Stated | None) -> Stated | None:
    """The Python version of a process's container image, raised to the oldest supported one. None if it is
    unknown, or if `own`, the version that the project's files ask for, overrules it.
    """
    image = process.image if process and process.stage < Stage.MENTION else None
    found = IMAGE.search(image.text) if image else None
    if not image or not found or (own and own.file.name != "pyproject.toml"):
        return None
    version = f"3.{max(int(found[1]), OLDEST)}"
    try:
        allowed = SpecifierSet(re.sub(r"^\^|^(?=\d)", ">=", own.text) if own else "")
    except InvalidSpecifier:
        return None
    is_allowed = any(f"{version}.{patch}" in allowed for patch in range(30))
    return Stated(version, image.file, image.line) if is_allowed else None


def working_python(works: Stated | None, own: Stated | None) -> Stated | None:
    """The Python version in which the application `works`, raised to the oldest supported one. None if it is
    unknown, or if `own`, the version that the project's files ask for, overrules it.
    """
    if not works or (own and own.file.name != "pyproject.toml"):
        return None
    return Stated(f"3.{max(int(works.text[2:]), OLDEST)}", works.file)


def pinned_python(files: SourceFiles, listing: PurePosixPath) -> Stated | None:
    """The Python version as old as the Celery pinned in the requirements file `listing`; else None.

    Packages of that time have no wheels for a later Python, and many do not build there.
    """
    found = re.search(r"(?im)^celery(?:\[.*\])? *== *(5\.[0-9]+)", files.decoded(listing))
    return Stated(OF_ITS_TIME[found[1]], listing) if found and found[1] in OF_ITS_TIME else None


def _option_values(command: Command, *names: str) -> list[str]:
    return [name for value in command.options(*names) for name in re.findall(r"[\w.-]+", value)]


def _groups(command: Command, offered: dict[str, set[str]]) -> Iterator[str]:
    only = _option_values(command, "--only", "--only-group")
    left_out = {*map(normalised, _option_values(command, "--without", "--no-group"))}
    # Without an option uv and Poetry install the group for development, and the project may import from it.
    is_sync = (command.program, *command.words[1:2]) in (("uv", "sync"), ("poetry", "install"))
    has_dev = is_sync and not only and {"--no-dev", "--no-default-groups"}.isdisjoint(command.words)
    usual = list(offered) if "--all-groups" in command.words else (["dev"] if has_dev else [])
    wanted = (*only, *_option_values(command, "--group", "--with"), *usual)
    return (name for name in wanted if normalised(name) not in left_out)


def _extras(command: Command, offered: dict[str, set[str]]) -> Iterator[str]:
    yield from (
        offered if "--all-extras" in command.words else _option_values(command, "--extra", "--extras", "-E")
    )
    for word in command.words:
        if found := re.fullmatch(r"(?:\.|/)[\w./-]*\[(.+)\]", word):
            yield from re.findall(r"[\w.-]+", found[1])
