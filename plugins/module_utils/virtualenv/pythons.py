"""Chooses the Python of an application on this host, and lets uv download one that the host lacks."""

from __future__ import annotations

import json
import os
import re
import stat
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from pathlib import Path

from ..host import files, programs
from ..host.layout import stable_path
from ..messages.masking import masked
from ..releases.error import DeploymentError
from . import uv

# The folder in an application's home for the Pythons that uv has downloaded; `3.12` in it is a link.
FOLDER = "pythons"
LAST_PATCH = 49
# Parts of the standard library that no service imports.
UNUSED = "/(test|tests|idlelib|lib2to3|tkinter|turtledemo|site-packages)/"


@dataclass(frozen=True)
class Wish:
    """The Python versions that a project allows: `versions` is like {"3.12": [first patch, last patch]}, and
    `text` is a sentence on why.

    Without `versions` it allows all.
    """

    versions: Mapping[str, Sequence[int]] = field(default_factory=dict)
    text: str = ""

    def allows(self, version: tuple[int, ...]) -> bool:
        """Whether a version such as (3, 12, 4) fits; () is that of a Python that cannot be run."""
        if not version or not self.versions:
            return bool(version)
        first, last = self.versions.get(f"{version[0]}.{version[1]}", (1, 0))
        return first <= min(version[2], LAST_PATCH) <= last

    def nearest(self, version: str) -> str:
        """The allowed Python version that is nearest to `version`; of two equally near ones the older."""
        return min(
            self.versions, key=lambda other: abs(int(other.split(".")[1]) - int(version.split(".")[1]))
        )


@dataclass(frozen=True)
class Python:
    """An interpreter and its version such as 3.12.

    With a `download`, which is uv's request for it, the path does not exist yet. `unfit` is the project's
    wish if this Python is against it.
    """

    path: str
    version: str
    download: str = ""
    unfit: str = ""


@dataclass(frozen=True)
class Earlier:
    """The Python of the virtual environment in use; `asked` is the requirement that led to its choice, None
    if that is not known.
    """

    path: str
    version: str
    asked: str | None


def asked(wanted: str, wish: Wish) -> str:
    """The requirement for an application's Python as a text: the inventory's `wanted`, else the versions that
    the project allows. While this text stays the same, the application keeps its Python.
    """
    return f"={wanted}" if wanted else json.dumps(wish.versions)


def choose(home: Path, wanted: str, wish: Wish, earlier: Earlier | None = None) -> Python:
    """Choose the Python for the application in `home`. That is the one that the inventory names in `wanted`,
    or else one that the project's `wish` allows, preferably the one in use (`earlier`), or else the system's.

    Raises DeploymentError for a path that is no Python 3.11 or newer.
    """
    if wanted and not re.fullmatch(r"3\.\d+", wanted):
        return _python_checked_against_wish(*uv.find_python(wanted), wish)
    if wanted:
        if int(wanted.split(".")[1]) < uv.OLDEST[1]:
            raise DeploymentError(
                f"Python 3.11 or newer is needed, not {wanted}", 'celery_app_python: "3.11"'
            )
        python = _fitting(home, Wish({wanted: [0, LAST_PATCH]}), [], wanted)
        return _python_checked_against_wish(python.path, python.version, wish, python.download)
    system, version = uv.find_python("")
    if not wish.versions:
        return Python(system, version)
    first = [system]
    if earlier and not (earlier.asked or "").startswith("="):
        path = earlier.path or system
        if earlier.asked in (None, asked("", wish)) and _minor(uv.full_version(path)) == earlier.version:
            return _python_checked_against_wish(path, earlier.version, wish)
        first.insert(0, path)
    return _fitting(home, wish, first, wish.nearest(version))


def _fitting(home: Path, wish: Wish, first: Sequence[str], best: str) -> Python:
    """The first Python on this host whose version `wish` allows, trying the paths `first` before others;
    without one, a Python of the version `best` that uv still has to download.
    """
    minors = dict.fromkeys([best, *wish.versions])
    for path in dict.fromkeys([*first, *(path for minor in minors for path in _paths(home, minor))]):
        if os.access(path, os.X_OK) and wish.allows(version := uv.full_version(path)):
            return Python(path, _minor(version))
    low, high = wish.versions[best]
    request = best if (low, high) == (0, LAST_PATCH) else f">={best}.{low},<={best}.{high}"
    return Python(download_path(home, best), best, request)


def _paths(home: Path, minor: str) -> Iterator[str]:
    # One that was downloaded comes first: a later package of the system must not move the application.
    yield download_path(home, minor)
    yield from map(stable_path, uv.of_version(minor))


def _python_checked_against_wish(path: str, version: str, wish: Wish, download: str = "") -> Python:
    fits = (version in wish.versions if download else wish.allows(uv.full_version(path))) or not wish.versions
    return Python(path, version, download, "" if fits else wish.text)


def _minor(version: tuple[int, ...]) -> str:
    return ".".join(map(str, version[:2]))


def download_path(home: Path, version: str) -> str:
    """Where the Python of this version is once uv has downloaded it."""
    return f"{home}/{FOLDER}/{version}/bin/python{version}"


def mirror_variables(mirror: str) -> dict[str, str]:
    """The environment variable that points uv to a Python mirror or a JSON list of downloads; {} for ""."""
    name = "UV_PYTHON_DOWNLOADS_JSON_URL" if is_list(mirror) else "UV_PYTHON_INSTALL_MIRROR"
    return {name: mirror} if mirror else {}


def is_list(mirror: str) -> bool:
    return mirror.partition("?")[0].endswith(".json")


def download(home: Path, python: Python, program: uv.Uv, mirror: str) -> None:
    """Let uv download the Python into the home, for every account to run; raises DeploymentError."""
    folder = home / FOLDER
    # uv would also put it on root's PATH.
    variables = {"UV_PYTHON_DOWNLOADS": "manual", "UV_PYTHON_INSTALL_BIN": "0", **mirror_variables(mirror)}
    tool = uv.Uv(program.path, {**program.environment, **variables, "UV_PYTHON_INSTALL_DIR": str(folder)})
    # A download without its link is unfinished, and a power cut may have emptied its files.
    is_unfinished = not (folder / python.version).exists() and any(folder.glob(f"cpython-{python.version}.*"))
    again = ["--reinstall"] if is_unfinished else []
    try:
        tool.run("python", "install", "--no-config", *again, python.download)
    except DeploymentError as error:
        causes = [line.partition(": ")[2] for line in error.log if "cause" in line.lower().partition(":")[0]]
        reason = ": ".join([error.message, *causes[-1:]])
        raise DeploymentError(
            masked(f"Python {python.version} cannot be downloaded: {reason}", [mirror]),
            "install it on the host, or name a mirror that has it in celery_app_python_mirror",
            masked(error.log, [mirror]),
        ) from error
    finally:
        # uv leaves a lock file that every account can write to.
        (folder / ".lock").unlink(missing_ok=True)
    found = [path for path in folder.glob(f"cpython-{python.version}.*") if not path.is_symlink()]
    newest = max(found, key=lambda path: path.stat().st_mtime)
    if not uv.full_version(interpreter := f"{newest}/bin/python{python.version}"):
        raise DeploymentError("the Python that uv has downloaded cannot be run", f"{interpreter} --version")
    # Services cannot write bytecode, and would compile the standard library at each start.
    library = newest / "lib" / f"python{python.version}"
    programs.run([interpreter, "-Im", "compileall", "-qq", "-x", UNUSED, str(library)], umask=0o022)
    make_readable(folder)
    files.flush_filesystems(folder)
    files.link(folder / python.version, newest.name)


def make_readable(folder: Path) -> None:
    """Let every account read all files below `folder`; uv gives them the modes from its cache, which depend
    on the umask of whoever filled it.
    """
    for path in (folder, *folder.rglob("*")):
        mode = path.lstat().st_mode
        wanted = 0o755 if mode & stat.S_IXUSR else 0o644
        if not stat.S_ISLNK(mode) and stat.S_IMODE(mode) != wanted:
            path.chmod(wanted)
