"""Turns the folders that an application writes to beside its code into links into its data directory."""

from __future__ import annotations

import json
import os
import shutil
from collections.abc import Collection, Iterable, Iterator, Mapping
from dataclasses import dataclass
from pathlib import Path, PurePosixPath

from ...host import files, trees
from ...host.accounts import acting_as
from ..error import DeploymentError
from ..manifest import Item, item_at
from ..shapes import Account, Writes

# In the data directory: the checksums of the files there as the project has last shipped them.
SHIPPED = ".rabbitry-shipped.json"


def has_code(folder: Path) -> bool:
    """Whether a folder has Python modules, which must stay in the release."""
    return any(folder.rglob("*.py"))


def outermost(names: Iterable[str]) -> list[str]:
    """The paths among `names` that are not inside another of these paths, sorted."""
    given = set(names)
    return sorted(name for name in given if given.isdisjoint(map(str, PurePosixPath(name).parents)))


def paths_to_link(release: Path, writes: Writes, shipped: Collection[str]) -> tuple[list[str], list[str]]:
    """Choose the paths of a release that must become links into the data directory, because the application
    `writes` to them; `shipped` are the paths of its source. Returns (folders, single files).
    """
    static = Path(writes.get("static", {}).get("root") or "/dev/null")

    def is_static(name: str) -> bool:
        path = release.resolve() / name
        return path.is_relative_to(static) or static.is_relative_to(path)

    def undated(name: str) -> str:
        """The parent of a folder that is named by a date or number, where the next such folder is made."""
        above = str(PurePosixPath(name).parent)
        has_letter = any(map(str.isalpha, PurePosixPath(name).name))
        return (
            name
            if has_letter or above == "." or has_code(release / above) or is_static(above)
            else undated(above)
        )

    made = [
        undated(name) for name in writes.get("made", ()) if (release / name).is_dir() and not is_static(name)
    ]
    folders = [*made, *writes.get("folders", ())]
    folders = [name for name in folders if not (release / name).is_file() and not has_code(release / name)]
    single = []
    for name in (*writes.get("opened", ()), *writes.get("files", ())):
        path, parent = PurePosixPath(name), str(PurePosixPath(name).parent)
        inner = [PurePosixPath(file) for file in shipped if file.startswith(f"{parent}/")]
        # A log is rotated in its folder, so that is linked too unless the project has other things in it.
        others = [
            file for file in inner if file.suffix != path.suffix and not file.name.startswith((".", "README"))
        ]
        if parent != "." and not others and not has_code(release / parent) and not is_static(parent):
            folders.append(parent)
        elif not (release / name).is_dir():
            single.append(name)
    kept = outermost([*folders, *single])
    return [name for name in kept if name in folders], [name for name in kept if name not in folders]


@dataclass(frozen=True)
class DataFolders:
    """Replaces the paths of a read-only release that the application writes to by links into its `data`
    directory; `account` has the ids of the application's account.

    `shipped` are the items of the project's source. `before` is the release in use, and `shipped_before` its
    items; what else it has in a folder is the application's data.
    """

    release: Path
    data: Path | None
    account: Account
    shipped: Mapping[str, Item]
    before: Path | None = None
    shipped_before: Mapping[str, Item] | None = None

    def link_named(self, names: Iterable[str]) -> list[str]:
        """Replace the paths of `celery_app_writable` by links into the data directory; returns the newly
        linked paths. Raises DeploymentError.
        """
        inside = [name for name in map(self._inside, names) if name]
        for name in inside:
            if has_code(self.release / name):
                raise DeploymentError(
                    f"celery_app_writable has `{name}`, but that folder contains Python modules, which must "
                    "stay read-only",
                    f"name a folder in it, or a single file, such as `{name}/upload`",
                )
        single = [name for name in inside if (self.release / name).is_file()]
        return self.link([name for name in inside if name not in single], single)

    def link(self, folders: Iterable[str], single: Iterable[str] = ()) -> list[str]:
        """Replace these folders and `single` files by links into the data directory; returns the newly linked
        paths. Raises DeploymentError.
        """
        if self.data is None:
            return []
        linked = [name for name in single if self._inside(name) == name]
        keep_databases(self.release, linked, self.data, self.account)
        for name in (name for name in outermost(folders) if self._inside(name) == name):
            self.fill(self.data, name)
            if trees.is_directory(self.release / name):
                trees.delete(self.release / name)
            files.make_directories((self.release / name).parent)
            (self.release / name).symlink_to(self.data / name)
            linked.append(name)
        return linked

    def was_linked(self, name: str) -> bool:
        """Whether the path `name` is already a link in the release that is in use."""
        return bool(self.shipped_before and self.before and (self.before / name).is_symlink())

    def _inside(self, name: str) -> str:
        """The path `name` relative to the release, with links resolved; "" if it leads out of the release, as
        a link into the data directory does.
        """
        path, release = (self.release / name).resolve(), self.release.resolve()
        return str(path.relative_to(release)) if release in path.parents else ""

    def fill(self, data: Path, name: str) -> None:
        """Create the folder `name` in the data directory, and copy two things into it: what the application
        has written to that folder of the release in use, and the new release's files of that folder.
        """
        try:
            with acting_as(**self.account):
                (data / name).mkdir(parents=True, exist_ok=True)
                if self.before and self.shipped_before is not None:
                    for file in _paths_below(self.before, name):
                        item = self.shipped_before.get(file)
                        if item is None or (self.before / file).is_symlink():
                            _copy(self.before / file, data / file)
                self._take_over(data, name)
        except OSError as error:
            raise DeploymentError(
                f"the folder `{name}` cannot be stored in {data}: {error.strerror}: `{error.filename}`",
                f"sudo ls -la {data / name}",
            ) from error

    def _take_over(self, data: Path, name: str) -> None:
        """Copy the files of the release's folder `name` that the data directory lacks. A file there that is
        unchanged since an earlier release shipped it is replaced by the new version.
        """
        record = data / SHIPPED
        last = files.json_or_empty(record)
        now = dict(last)
        for file in _paths_below(self.release, name):
            source, target = self.release / file, data / file
            item = item_at(source)
            if item == self.shipped.get(file) and item.content:
                is_other = last.get(file) not in (None, item.content) and target.is_file()
                if is_other and item_at(target).content == last[file]:
                    target.unlink()
                now[file] = item.content
            _copy(source, target)
        if now != last:
            files.write(record, json.dumps(now).encode(), 0o640)


def make_missing(data: Path, folders: Iterable[str], account: Account) -> None:
    """Create those `folders` in the data directory that are gone, since a release's links lead to them."""
    with acting_as(**account):
        for name in (name for name in folders if not os.path.lexists(data / name)):
            (data / name).mkdir(parents=True)


def _paths_below(release: Path, name: str) -> Iterator[str]:
    """Yield all paths below the release's folder `name`, parents first; nothing if it is behind a link."""
    if (release / name).resolve() == release.resolve() / name:
        for folder, folders, names in os.walk(release / name):
            yield from (str(Path(folder, entry).relative_to(release)) for entry in (*folders, *names))


def _copy(source: Path, target: Path) -> None:
    """Copy a file or link, or make a folder, unless something is there."""
    if os.path.lexists(target):
        return
    if source.is_symlink():
        target.symlink_to(source.readlink())
        return
    if source.is_dir():
        target.mkdir()
    elif source.is_file():
        target.parent.mkdir(parents=True, exist_ok=True)
        # Whole or not at all: the next run takes what is there for the application's own.
        unfinished = target.with_name(f".{os.getpid()}.rabbitry")
        shutil.copy(source, unfinished)
        files.flush(unfinished)
        unfinished.replace(target)


def keep_databases(release: Path, names: Iterable[str], data: Path, owner: Account) -> None:
    """Move the SQLite files `names` from a release to the directory `data`, where the account `owner` can
    write to them, and leave a link to each in the release.

    Files in `data` stay as they are: only the first release that has a file fills it. A release belongs to
    root and is removed later. `owner` has the ids `user` and `group` of the account that writes the files.
    """
    for name in names:
        path, moved = release / name, data / name.replace(os.sep, "-")
        content = files.read(path)
        if content is not None:
            if files.status(moved) is None:
                files.write(moved, content, 0o640, owner.get("user", -1), owner.get("group", -1))
            path.unlink()
        files.make_directories(path.parent)
        path.symlink_to(moved)
