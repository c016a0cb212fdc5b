"""Builds wheels on the controller, and reads the files and dependencies in a package file."""

from __future__ import annotations

import os
import re
import tarfile
import tempfile
import zipfile
from collections.abc import Callable, Iterator, Sequence
from email import message_from_bytes
from email.message import Message
from functools import partial
from pathlib import Path

from ...module_utils.host import files, trees
from ...module_utils.releases import archive
from ...module_utils.virtualenv.requirements import normalised
from . import folder
from .commands import Tools
from .error import CommandError, NoVersionError

# The cache keeps this many wheels, more than one project needs; others are built again.
KEPT = 200
VERSIONED = "SETUPTOOLS_SCM_PRETEND_VERSION=1.0 ./inv up"
UNKNOWN_VERSION = re.compile(r"unable to detect version|getting the version|Versioning for this project")
# The lines that explain a failed build, the most useful kind first.
REASONS = (
    re.compile(r"fatal error: .+"),
    re.compile(r"^(?!cause: ).*\bnot found$"),
    re.compile(
        r"(?:[\w.]*(?:Error|Exception|Exit)|error|ERROR)\b[^:]*: (?!Failed to build `|subprocess-exited).+"
    ),
    re.compile(r"(?<=cause: ).+"),
)
EXTRA = re.compile(r"""\s*(?:\band\s+)?\bextra\s*==\s*["'](?P<name>[^"']+)["']""")


def checksum(path: Path) -> str:
    """The first 16 hexadecimal digits of the file's SHA-256; OSError when it cannot be read."""
    return files.checksum(path)[:16]


def contents(path: Path) -> dict[str, Callable[[], bytes]]:
    """List the files in a wheel or source archive as {file name: a function that reads it}. Names in a source
    archive are without its top folder.

    CommandError when the archive is damaged, OSError when it cannot be read.
    """
    try:
        if path.name.endswith(".tar.gz"):
            with tarfile.open(path, mode="r:gz") as opened:
                names = [member.name for member in opened if member.isfile()]
        else:
            with zipfile.ZipFile(path) as zipped:
                names = [name for name in zipped.namelist() if not name.endswith("/")]
    except (tarfile.TarError, zipfile.BadZipFile, EOFError) as error:
        raise CommandError(f"it is not a valid package file: {error}", f"ls -l {path}") from error
    below = {name: name if path.suffix == ".whl" else name.partition("/")[2] for name in names}
    return {shown: partial(_read, path, name) for name, shown in below.items()}


def _read(path: Path, name: str) -> bytes:
    if path.name.endswith(".tar.gz"):
        with tarfile.open(path, mode="r:gz") as opened:
            file = opened.extractfile(name)
            return file.read() if file else b""
    with zipfile.ZipFile(path) as zipped:
        return zipped.read(name)


def metadata(path: Path) -> Message:
    """The metadata of a wheel, such as its `Requires-Python`."""
    read = next((read for name, read in contents(path).items() if name.endswith(".dist-info/METADATA")), None)
    return message_from_bytes(read() if read else b"")


def needs(path: Path) -> Iterator[tuple[str, str]]:
    """(extra, requirement) for each dependency of a wheel, where extra is "" for those without an extra.

    Each extra also comes once with the requirement "".
    """
    message = metadata(path)
    for extra in message.get_all("Provides-Extra") or ():
        yield normalised(str(extra)), ""
    for line in map(str, message.get_all("Requires-Dist") or ()):
        extra_match = EXTRA.search(line)
        text = EXTRA.sub("", line).strip().rstrip(";").strip()
        yield normalised(extra_match["name"]) if extra_match else "", text


def of_folder(root: Path, tools: Tools) -> Path:
    """Build the wheel of a package's folder."""
    return of_entries(folder.read(root), tools, root)


def of_entries(entries: list[archive.Entry], tools: Tools, root: Path) -> Path:
    """Build a wheel from a copy of these files, so that the build leaves nothing behind in `root`."""

    def unpacked(folder: Path) -> Path:
        archive.unpack(entries, folder / "source")
        return folder / "source"

    with tempfile.TemporaryDirectory(prefix="rabbitry-") as folder:
        return _cached_or_built_wheel(archive.digest(entries), lambda: unpacked(Path(folder)), tools, root)


def of_archive(path: Path, tools: Tools) -> Path:
    """The path of a wheel: `path` itself, or built from a source archive."""
    return (
        path if path.suffix == ".whl" else _cached_or_built_wheel(checksum(path), lambda: path, tools, path)
    )


def _cached_or_built_wheel(key: str, source: Callable[[], Path], tools: Tools, shown: Path) -> Path:
    """Return the path of the wheel that is cached under the checksum `key`, or build it from the path that
    `source()` returns. `shown` stands for that path in error messages.
    """
    with tools.locked("wheels") as cache:
        folder = cache / key
        if not list(folder.glob("*.whl")):
            with tempfile.TemporaryDirectory(dir=cache) as build_folder:
                source_path = source()
                try:
                    tools.uv(
                        "build",
                        "--wheel",
                        "--no-create-gitignore",
                        f"--out-dir={build_folder}",
                        str(source_path),
                    )
                except CommandError as error:
                    log = [line.replace(str(source_path), str(shown)) for line in error.log]
                    message = f"it cannot be built: {reason(log) or error}"
                    if UNKNOWN_VERSION.search("\n".join(log)):
                        raise NoVersionError(message, VERSIONED, log) from error
                    raise CommandError(message, f"uv build --wheel --out-dir=/tmp {shown}", log) from error
                (wheel,) = Path(build_folder).glob("*.whl")
                folder.mkdir(exist_ok=True)
                files.flush(wheel)
                wheel.rename(folder / wheel.name)
        os.utime(folder)
        _remove_old(cache)
        return next(folder.glob("*.whl"))


def reason(log: Sequence[str]) -> str:
    """The line of a build's output that says why it failed; "" when there is none."""
    for pattern in REASONS:
        reasons = [match[0] for line in log if (match := pattern.search(line.strip()))]
        if reasons:
            return reasons[-1]
    return ""


def _remove_old(cache: Path) -> None:
    """Remove the wheels that have not been used for the longest time."""
    folders = sorted(cache.iterdir(), key=lambda folder: folder.stat().st_mtime, reverse=True)
    for old in folders[KEPT:]:
        trees.delete(old)
