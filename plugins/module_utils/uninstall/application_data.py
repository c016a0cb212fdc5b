"""Finds the applications' data directories on a host, and moves them to where `destroy` deletes nothing."""

from __future__ import annotations

import os
import shutil
import stat
import time
from collections.abc import Iterable, Sequence
from pathlib import Path

from ..gate import moved
from ..gate.hosts import Gate
from ..gate.ledgers import AllLedgers
from ..host import files, trees
from ..host.layout import HERE
from ..messages.errors import HintedError
from ..placement.uninstall_report import DataDirectory
from ..records import ledger, seal

# Not among the daily backups, of which old ones are deleted.
KEPT = Path(f"{HERE.prefix}/var/backups/rabbitry-data")


def find(state: Path) -> list[Path]:
    """The applications' data directories in Rabbitry's `state` directory that are not empty, also those of
    removed applications.
    """
    paths = sorted(filter(is_data, state.glob("*")))
    return [path for path in paths if trees.is_directory(path) and any(path.iterdir()) and _own(path)]


def is_data(path: Path) -> bool:
    """Whether a directory in Rabbitry's state directory is an application's data directory, by its name."""
    return path.name.partition("-")[0] == "data"


def _own(path: Path) -> list[Path]:
    """A data directory, or its parts around what is mounted in it: other hosts may use that too."""
    return trees.without(path, trees.mounts(path))


def keep(paths: Sequence[Path], env: str, check: bool, kept: Path = KEPT) -> list[DataDirectory]:
    """Move the applications' data directories `paths` into a new folder below `kept`, named after the
    environment `env`, where `destroy` does not delete them. No service may use them any more. Raises OSError.

    Returns the directories; with `check` nothing is moved, and `to` is `kept` itself.
    """
    if check or not paths:
        return [measure(path, str(kept)) for path in paths]
    files.make_directories(kept)
    # The files' owner is removed, and a later account may get the same id.
    kept.chmod(0o700)
    folder = kept / "-".join(filter(None, (env.replace(os.sep, "-"), time.strftime("%Y%m%d-%H%M%S"))))
    folder.mkdir(mode=0o700, exist_ok=True)
    entries = [measure(path, str(folder / path.name)) for path in paths]
    for path in paths:
        for part in _own(path):
            (target := folder / part.relative_to(path.parent)).parent.mkdir(parents=True, exist_ok=True)
            shutil.move(part, target, copy_function=_copy)
    return entries


def delete(name: str, ledgers: str = str(ledger.ROOT)) -> list[str]:
    """Delete what a removed application has written, also from the ledgers; returns the places behind links
    where something is left. Raises HintedError.
    """
    root = Path(ledgers)
    gate = Gate(AllLedgers(root))
    paths = [root.parent / f"{kind}-{name}" for kind in ("data", "beat", "flower")]
    others = set(root.parent.glob("*")) - set(paths)
    targets = [Path(os.path.realpath(link)) for path in paths for link in moved.links(path)]
    behind = [part for path in paths for part in moved.parts(path, moved.account(gate.ledgers, path), others)]
    gate.whole.update(behind, [path for path in paths if gate.made(path)])
    try:
        gate.delete_all([*paths, *behind])
    except OSError as error:
        raise HintedError(f"`{error.filename}` cannot be deleted: {error.strerror}") from error
    for path, why in gate.staying.items():
        raise HintedError(
            f"`{path}` stays, since {why}", f"./inv destroy --app {name} --delete-data   # once it is free"
        )
    with seal.resealed_afterwards(root):
        for each in ledger.load_all(root):
            for entry in each.entries:
                if any(Path(entry["name"]).is_relative_to(path) for path in paths):
                    each.forget(entry["kind"], entry["name"])
            each.save()
    return [str(target) for target in targets if target.is_file() or any(target.glob("*"))]


def measure(path: Path, to: str = "", behind: Iterable[Path] = ()) -> DataDirectory:
    """A data directory's entry in the uninstall report: its path, the number and size of its files, and the
    place `to` which it is moved. `behind` are its parts behind links.
    """
    parts = [*([] if path.is_symlink() else _own(path)), *behind]
    every = (one for part in parts for one in (part.rglob("*") if trees.is_directory(part) else [part]))
    # A running application deletes files meanwhile, such as SQLite's journal.
    sizes = [found.st_size for one in every if not one.is_dir() and (found := files.status(one))]
    return {"name": str(path), "files": len(sizes), "bytes": sum(sizes), "to": to}


def _copy(source: str, target: str) -> None:
    """Copy a file to another file system. Sockets and pipes have no content, and cannot be copied."""
    if stat.S_ISREG(os.lstat(source).st_mode):
        shutil.copy2(source, target)
