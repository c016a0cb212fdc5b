"""Digests of an inventory and of what a run has read, by which a command knows that its answer holds."""

from __future__ import annotations

import hashlib
import os
import stat
from collections.abc import Collection, Iterable
from contextlib import suppress
from pathlib import Path

import yaml
from ansible_collections.rabbitry.stack.plugins.module_utils.host.files import statuses
from ansible_collections.rabbitry.stack.plugins.module_utils.releases.archive import IGNORED_DIRECTORIES
from ansible_collections.rabbitry.stack.plugins.plugin_utils import reads
from ansible_collections.rabbitry.stack.plugins.plugin_utils.reads import Read

from rabbitry.ansible.inventory import source_files, variables
from rabbitry.ansible.inventory_files import LOADER
from rabbitry.stack.abilities import runs_on
from rabbitry.stack.environment import Environment


def files(environment: Environment) -> list[Path]:
    """All files that Ansible reads as the environment's inventory."""
    return sorted({*environment.inventory_files, *filter(Path.is_file, source_files(environment))})


def is_lasting(environment: Environment, read: Read, began: float = 0.0) -> bool:
    """Whether an equal digest means an equal result of the run that has `read` this.

    Not if the inventory is a script or uses what cannot be recorded, if a path that the run has tested is
    something else now, or if the inventory was edited after the run `began`.
    """
    paths = files(environment)
    if read["unrecorded"] or any(os.access(path, os.X_OK) for path in paths):
        return False
    if began and any(path.stat().st_ctime >= began for path in paths):
        return False
    return all(reads.kind(path) == found for path, found in read["tested"].items())


def of_inventory(environment: Environment, read: Read, unused: Collection[str] = ()) -> str:
    """The digest of the inventory's files without the variables `unused`, and of the environment variables
    that Ansible or the run has `read`.
    """
    sources, whole = source_files(environment), ""
    for path in files(environment):
        # Ansible reports a file that it needs and cannot read; this may be another environment's.
        with suppress(OSError):
            text = path.read_text(encoding="utf-8", errors="surrogateescape")
            # In a file of hosts such a name is a group's.
            if unused and path not in sources and path.parent not in sources:
                text = _without(text, unused)
            whole += f"{path}\0{text}\0" if text or not unused else ""
    # Until the first `up` has written the model, no value means `hosts`.
    given = variables(environment) | {"RABBITRY_ON": runs_on(environment) or "hosts"}
    names = {*read["environment"], *(name for name in given if name.startswith("ANSIBLE_"))}
    whole += repr([(name, given.get(name)) for name in sorted(names)])
    return hashlib.sha256(whole.encode(errors="surrogateescape")).hexdigest()


def of_paths(
    paths: Iterable[str | Path],
    began: float = 0.0,
    sources: Iterable[Path] = (),
    unsent: Collection[str] = (),
) -> str:
    """The digest of files and folders; "" if a file was changed after `began`.

    A folder in one of the `sources` stands for its files too, except for the `unsent` paths.
    """
    total, roots = hashlib.sha256(), tuple(f"{source.resolve()}/" for source in sources)
    for name in dict.fromkeys(map(str, paths)):
        state, found = _state_of(Path(name), unsent, with_files=f"{name}/".startswith(roots))
        if began and any(status.st_ctime >= began for status in found):
            return ""
        # Unlike the time of modification, ctime cannot be kept by `cp -p`; a link may lead to another inode.
        of_files = [(status.st_ino, status.st_size, status.st_ctime_ns) for status in found]
        total.update(ascii((name, state, of_files)).encode())
    return total.hexdigest()


def _state_of(
    path: Path, unsent: Collection[str], *, with_files: bool
) -> tuple[object, list[os.stat_result]]:
    """Return what is at `path` unless it is a file, and the status of that file or of a folder's files."""
    try:
        if stat.S_ISREG((status := path.stat()).st_mode):
            return None, [status]
        inner = statuses(path)
    except OSError as error:
        return (error.errno, reads.kind(str(path))), []
    if unsent:
        inner = {
            name: status
            for name, status in inner.items()
            if f"{path}/{name}{'/' if stat.S_ISDIR(status.st_mode) else ''}" not in unsent
        }
    names = [name for name in inner if name not in IGNORED_DIRECTORIES]
    found = [status for status in inner.values() if with_files and not stat.S_ISDIR(status.st_mode)]
    return (names, path.is_symlink() and path.readlink()), found


def _without(text: str, unused: Collection[str]) -> str:
    """A file of variables without those that are `unused`. Any other text, such as a vault, stays whole."""
    with suppress(yaml.YAMLError, UnicodeError, RecursionError):
        root = yaml.compose(text, Loader=LOADER)
        if root is None or isinstance(root, yaml.MappingNode):
            kept = (pair for pair in (root.value if root else ()) if str(pair[0].value) not in unused)
            return "".join(yaml.serialize(key) + yaml.serialize(value) for key, value in kept)
    return text
