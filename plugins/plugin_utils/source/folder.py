"""Reads an application's folder, without the files that git ignores or the user excludes."""

from __future__ import annotations

import os
from collections.abc import Iterable, Sequence
from pathlib import Path

from ...module_utils.releases import archive
from . import git_origin
from .patterns import Patterns
from .project import FOREIGN, PACKAGE_LISTS

# Files that an application needs even if git ignores them: generated code, local settings, keys.
NEEDED = Patterns(
    [
        *(".env*", "*.env", ".envs/", "instance/"),
        *("*.py", "*.so", "*.mo"),
        *("*.toml", "*.yaml", "*.yml", "*.json", "*.ini", "*.cfg", "*.conf", "*.pem", "*.key", "*.crt"),
        *("!*.log", "!*.db", "!*.sqlite*"),
    ]
)
# Files that decide a release also if they are not in it.
DECIDING = Patterns(
    [*(one for one in PACKAGE_LISTS if "/" not in one), *FOREIGN, "runtime.txt", ".git*", "*.whl", "*.tar.gz"]
)


def without_effect(sources: Iterable[tuple[str, Sequence[str]]]) -> list[str]:
    """The paths beside a release's files that do not matter to it; that of a folder ends with a slash.

    `sources` are pairs of the arguments `root` and `exclude` of `read`, whose errors it raises.
    """
    present, sent = set[str](), set[str]()
    for root, exclude in sources:
        own = {
            f"{root}/{one.name}{'/' if one.kind == 'directory' else ''}" for one in read(Path(root), exclude)
        }
        sent |= own
        for folder in (f"{root}/", *(path for path in own if path.endswith("/"))):
            present |= {
                f"{one.path}/" if one.is_dir(follow_symlinks=False) else one.path
                for one in os.scandir(folder)
            }
    return sorted(path for path in present - sent if not DECIDING.match(Path(path).name, False))


def read(
    root: Path, exclude: Sequence[str] = (), status: git_origin.Status | None = None
) -> list[archive.Entry]:
    """Read the files below `root` that go into a release, sorted by name, without those that git ignores or
    the .gitignore patterns in `exclude` match. `status` saves asking git again, and gets the ignored paths of
    submodules and other repositories inside. Raises BundleError and CommandError.
    """
    excluded = Patterns(exclude)
    known = (status or git_origin.status(root)).ignored
    ignored = set(known)

    def is_left_out(name: str, is_directory: bool) -> bool:
        is_excluded = excluded.match(name, is_directory)
        if is_excluded is None:
            is_excluded = name in ignored and not NEEDED.match(name, is_directory)
        is_entered = is_directory and not is_excluded and Path(name).name not in archive.IGNORED_DIRECTORIES
        if is_entered and (root / name / ".git").exists():
            known.extend(inner := [f"{name}/{path}" for path in git_origin.status(root / name).ignored])
            ignored.update(inner)
        return is_excluded

    return archive.read(root, is_left_out)
