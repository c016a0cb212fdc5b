"""Closes releases to other accounts, except for what a web server serves from them.

A release's note has these paths as `public`. One without that key is from a time when all of it was open, so
a proxy may serve any of its files, and of the releases after it. Files with secrets are closed in every case.
"""

from __future__ import annotations

import os
import re
import stat
from collections.abc import Iterator, Sequence
from pathlib import Path, PurePosixPath

from ..phrases import some_names
from .access import unshare
from .shapes import Account
from .side_by_side import NOTE, VersionedDirectory

WHOLE = "."
# By name; Python modules with their bytecode.
SECRET_FILE = re.compile(
    r"\.env.*|.*\.(env|key|p12|pfx|jks|keystore)|id_(rsa|ecdsa|ed25519)|\.(netrc|pgpass|pypirc|npmrc|secrets.*)"
    r"|(local_settings|settings_local|secrets?|credentials|client_secret.*)\.(.*pyc?|json|ya?ml|toml|ini|cfg)"
)
# By content: a key for TLS, or that of a cloud's service account.
KEY, KEY_SUFFIXES, LARGEST_KEY = b"PRIVATE KEY-----", (".pem", ".json"), 2**15


def public_paths(releases: VersionedDirectory, digest: str, named: Sequence[str], static: str) -> list[str]:
    """The paths of a new release that other accounts, such as a web server's, may read. `named` are those
    from the inventory, `static` is Django's STATIC_ROOT or "".
    """
    earlier = [public_of(releases, other) for other in _complete(releases) if other != digest]
    if not named and earlier and all(WHOLE in paths for paths in earlier):
        return [WHOLE]
    release = releases.path(digest).resolve()
    inside = [str(Path(static).relative_to(release))] if static and release in Path(static).parents else []
    return [str(PurePosixPath(part)) for part in (*named, *inside)]


def exposed_paths(releases: VersionedDirectory) -> list[Path]:
    """The files and folders of all releases that other accounts can read, and should not."""
    return [path for digest in _complete(releases) for path in _exposed_paths(releases, digest)]


def close(releases: VersionedDirectory, account: Account) -> None:
    """Make all files of the releases unreadable for other accounts than the application's, except the public
    ones that a web server serves. Other accounts may then enter each complete release, to reach these.
    """
    shut(exposed_paths(releases), account)
    for path in map(releases.path, _complete(releases)):
        if not path.stat().st_mode & stat.S_IXOTH:
            os.chown(path, -1, os.getegid() if account else -1)
            path.chmod(0o755)


def shut(paths: Sequence[Path], account: Account) -> None:
    """Restrict these paths to their owner and the application's group; without an `account` to the owner
    alone, since a Mac has one group for all of its users.
    """
    for path in paths:
        unshare(path)
        os.chown(path, -1, account.get("group", -1))
        path.chmod(path.stat().st_mode & (0o750 if account else 0o700))


def note_on(paths: Sequence[Path]) -> dict[str, str]:
    """The {message, hint} that tells the user which paths other accounts can no longer read."""
    return {
        "message": f"closed to other accounts, which could read them until now: {some_names(paths)}",
        "hint": "",
    }


def _complete(releases: VersionedDirectory) -> list[str]:
    return sorted(note.parent.name for note in releases.root.glob(f"*/{NOTE}"))


def public_of(releases: VersionedDirectory, digest: str) -> list[str]:
    """The paths of a complete release that other accounts may read."""
    return list((releases.note(digest) or {}).get("public", [WHOLE]))


def _exposed_paths(releases: VersionedDirectory, digest: str) -> Iterator[Path]:
    release = releases.path(digest)
    public = [release / part for part in public_of(releases, digest)]
    # A path of the project may be a link to another one.
    public += [
        release / path.resolve().relative_to(release.resolve()) for path in public if _is_in(path, release)
    ]
    return _below(str(release), tuple(f"{path}/" for path in public))


def _is_in(path: Path, release: Path) -> bool:
    return path.resolve().is_relative_to(release.resolve())


def _below(folder: str, public: tuple[str, ...]) -> Iterator[Path]:
    """Yield the paths below `folder` that other accounts can access although they are secret or not `public`.
    A folder with nothing public is yielded without its content.
    """
    is_public = f"{folder}/".startswith(public)
    for entry in sorted(os.scandir(folder), key=lambda one: one.name):
        if entry.is_symlink() or entry.name == NOTE:
            continue
        is_needed = is_public or any(served.startswith(f"{entry.path}/") for served in public)
        is_private = not is_needed or _is_secret(entry)
        if (is_private or entry.is_dir()) and entry.stat().st_mode & 0o007:
            yield from [Path(entry)] if is_private else _below(entry.path, public)


def _is_secret(entry: os.DirEntry[str]) -> bool:
    may_be_key = entry.name.endswith(KEY_SUFFIXES) and entry.is_file() and entry.stat().st_size < LARGEST_KEY
    return bool(SECRET_FILE.fullmatch(entry.name)) or (may_be_key and KEY in Path(entry).read_bytes())
