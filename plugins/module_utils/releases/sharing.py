"""Lets a new release share its unchanged files with the release in use, by hard links.

`files.unshare` comes before each change of a shared file, except for a repair that all its names need.
"""

from __future__ import annotations

import os
import stat
from collections.abc import Collection, Iterator, Sequence
from contextlib import contextmanager, suppress
from dataclasses import dataclass
from pathlib import Path, PurePosixPath

from . import manifest, repair
from .manifest import Manifest
from .shapes import Account
from .side_by_side import VersionedDirectory
from .store import Store


@dataclass(frozen=True)
class BaseRelease:
    """The release at `path`, whose files a new release may share; `group` reads its closed files."""

    path: str
    recorded: Manifest
    group: int

    @classmethod
    def in_use(
        cls, releases: VersionedDirectory, account: Account, public: Sequence[str]
    ) -> BaseRelease | None:
        """The release in use; None if the application can write to it, or has further `public` paths now."""
        digest = repair.in_use(releases)
        recorded = Manifest.read(releases.records(digest))
        if recorded is None or recorded.only_code or not account.get("user"):
            return None
        is_as_open = {str(PurePosixPath(one)) for one in public} <= set(releases.facts(digest).public)
        return cls(str(releases.path(digest)), recorded, account["group"]) if is_as_open else None

    def link(self, name: str, wanted: Manifest, target: str) -> bool:
        """Make `target` a further name of the file `name`, if that is as `wanted`; returns whether it is."""
        item, mode, path = wanted.items[name], wanted.mode(name), f"{self.path}/{name}"
        if self.recorded.items.get(name) != item or (
            name in self.recorded.closed and name not in wanted.closed
        ):
            return False
        try:
            status = os.lstat(path)
            # It may be closed as a private file, which it is in the new release too.
            is_closed = (stat.S_IMODE(status.st_mode), status.st_gid) == (mode & 0o750, self.group)
            is_open = stat.S_IMODE(status.st_mode) == mode and name not in wanted.closed
            if (
                status.st_uid == os.geteuid()
                and (is_open or is_closed)
                and self.recorded.has(path, item, status)
            ):
                os.link(path, target)
                return True
        except OSError:
            pass  # not each file system has hard links
        return False

    def link_bytecode(self, release: Path, shared: Collection[str]) -> None:
        """Share the bytecode of the `shared` modules too, in place of any copy."""
        for folder in {name[: name.rfind("/") + 1] for name in shared if name.endswith(".py")}:
            with suppress(OSError), os.scandir(f"{self.path}/{folder}__pycache__") as found:
                if (cache := release / folder / "__pycache__").is_symlink():
                    continue
                cache.mkdir(exist_ok=True)
                cache.chmod(0o755)
                for entry in found:
                    if f"{folder}{entry.name.rpartition('.cpython-')[0]}.py" in shared:
                        (cache / entry.name).unlink(missing_ok=True)
                        os.link(entry.path, f"{cache}/{entry.name}", follow_symlinks=False)

    def replace_copies(self, release: Path, built: Manifest) -> None:
        """Share the files that a build has left as they were, or has made as it did before."""
        temporary, shared = release / f".{os.getpid()}.rabbitry", set()
        for name, item in built.items.items():
            path = f"{release}/{name}"
            if item.is_file and os.lstat(path).st_nlink == 1 and self.link(name, built, str(temporary)):
                temporary.replace(path)
                shared.add(name)
        self.link_bytecode(release, shared)


@contextmanager
def relinking(releases: VersionedDirectory, intact: Sequence[str]) -> Iterator[None]:
    """A block that adds or removes releases, after which the `intact` ones need not be read again."""
    try:
        yield
    except BaseException:
        # The run does not get to `history.prune`, and failed attempts must not fill the disk.
        with suppress(OSError):
            Store(releases.home).prune()
        raise
    finally:
        with suppress(OSError):
            for folder in filter(Path.is_dir, map(releases.records, intact)):
                (folder / manifest.RELINKED).touch(0o600)
