"""The seal of a host: written when a converge ended whole, broken when the next one begins."""

from __future__ import annotations

import json
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from pathlib import Path

from ..host import files
from . import ledger

SCHEMA = 1
FACTS = "seal.applications.json"


def _paths(root: Path) -> tuple[Path, Path]:
    return root / "seal.json", root / "seal.broken.json"


def _read(path: Path) -> dict[str, str]:
    content = files.read(path)
    try:
        document = json.loads(content or b"{}")
        return (
            {"env": document["env"], "digest": document["digest"]} if document.get("schema") == SCHEMA else {}
        )
    except (ValueError, KeyError, AttributeError):
        return {}  # a damaged seal seals nothing


def current(root: Path = ledger.ROOT) -> dict[str, str]:
    """The host's seal, {env, digest}, which says that its last `up` finished; {} if it is not sealed."""
    return _read(_paths(root)[0])


def last(root: Path = ledger.ROOT) -> dict[str, str]:
    """The host's seal, {env, digest}, or else the last seal that was broken; {} if it never had one."""
    return current(root) or _read(_paths(root)[1])


def name_file(root: Path = ledger.ROOT) -> Path:
    """The file with the name of the host's environment. Unlike the seal, it can be read without root."""
    return root.parent / "environment.json"


def roster_file(root: Path = ledger.ROOT) -> Path:
    """The file that names all hosts of the stack, for every controller; it can be read without root."""
    return root.parent / "roster.json"


def keep_roster(text: str, root: Path = ledger.ROOT) -> None:
    """Write the file that names all hosts of the stack, unless this host has no stack."""
    if root.is_dir():
        files.write(roster_file(root), text.encode())


def read_facts(root: Path = ledger.ROOT) -> str:
    """The text that `keep_facts` has stored; "" without one."""
    return (files.read(root / FACTS) or b"").decode()


def keep_facts(text: str, root: Path = ledger.ROOT) -> None:
    """Store for other controllers what one has found out about the applications, if the host has a stack."""
    if root.is_dir():
        files.write(root / FACTS, text.encode(), 0o600)


def claim(env: str, root: Path = ledger.ROOT, state: str = "", project: str = "") -> None:
    """Record that this host belongs to the environment `env` of `project`, even if its first `up` does not
    finish.

    `state` is the environment's state directory if that is on this host; further projects find it that way.
    """
    document = {"schema": SCHEMA, "env": env, **({"project": project} if project else {})}
    before = {}
    with suppress(ValueError, TypeError):
        before = dict(json.loads(files.read(name_file(root)) or b"{}"))
    if state := state or (before.get("state", "") if before.get("env") == env else ""):
        document["state"] = state
    if before != document:
        files.write(name_file(root), (json.dumps(document) + "\n").encode())


def flush_host(root: Path = ledger.ROOT) -> None:
    """Wait until the disk has all that is in the ledgers' directories, such as the servers' first data."""
    entries = (entry for one in ledger.load_all(root) for entry in one.entries)
    files.flush_filesystems(root, *(Path(entry["name"]) for entry in entries if entry["kind"] == "directory"))


def seal(env: str, digest: str, root: Path = ledger.ROOT) -> None:
    """Record that `up` has finished on this host, with the environment and the digest of its inputs."""
    sealed, broken = _paths(root)
    document = {"schema": SCHEMA, "env": env, "digest": digest}
    if current(root) != {"env": env, "digest": digest}:
        with ledger.locked(root):
            if _read(broken) == {"env": env, "digest": digest}:
                broken.replace(sealed)  # this works on a full disk too
            else:
                files.write(sealed, (json.dumps(document) + "\n").encode(), 0o600)
    broken.unlink(missing_ok=True)


@contextmanager
def resealed_afterwards(root: Path = ledger.ROOT) -> Iterator[None]:
    """Restore the host's seal (the record that `up` finished) after a block that changes a ledger and so
    breaks it. An interrupted `deploy` can then run again.
    """
    sealed = current(root)
    yield
    if sealed:
        seal(sealed["env"], sealed["digest"], root)
