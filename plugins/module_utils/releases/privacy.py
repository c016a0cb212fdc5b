"""Says what other accounts may read of a release: only what a web server serves from it.

A release's note has these paths as `public`. One without that key is open as a whole, until the next
installation closes it. Files with secrets are closed in every case.
"""

from __future__ import annotations

import re
import stat
from collections.abc import Sequence
from pathlib import Path, PurePosixPath

from ..host import files
from ..records.release_note import NOTE
from .side_by_side import VersionedDirectory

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
    release = releases.path(digest).resolve()
    inside = [str(Path(static).relative_to(release))] if static and release in Path(static).parents else []
    return [str(PurePosixPath(part)) for part in (*named, *inside)]


def too_open(releases: VersionedDirectory, named: Sequence[str]) -> list[str]:
    """The complete releases that every account can read as a whole, although `named` does not ask for it."""
    complete = sorted(note.parent.name for note in releases.root.glob(f"*/{NOTE}"))
    is_asked = WHOLE in (str(PurePosixPath(part)) for part in named)
    return [] if is_asked else [digest for digest in complete if WHOLE in releases.facts(digest).public]


def served(releases: VersionedDirectory, digest: str) -> tuple[str, ...]:
    """The public paths of a complete release as absolute ones, each with a slash at its end."""
    release = releases.path(digest)
    public = [release / part for part in releases.facts(digest).public]
    # A path of the project may be a link to another one.
    real, targets = release.resolve(), [path.resolve() for path in public]
    public += [release / target.relative_to(real) for target in targets if target.is_relative_to(real)]
    return tuple(f"{path}/" for path in public)


def is_private(path: str, public: tuple[str, ...]) -> bool:
    """Whether a path in a release has a secret, or else is neither `public` nor on the way to such a path."""
    is_needed = f"{path}/".startswith(public) or any(one.startswith(f"{path}/") for one in public)
    return not is_needed or bool(SECRET_FILE.fullmatch(path.rpartition("/")[2])) or _is_key(path)


def _is_key(path: str) -> bool:
    status = files.status(Path(path)) if path.endswith(KEY_SUFFIXES) else None
    if status is None or not stat.S_ISREG(status.st_mode) or status.st_size >= LARGEST_KEY:
        return False
    try:
        return KEY in (files.read(Path(path)) or b"")
    except PermissionError:
        return True
