"""The generated passwords of this checkout, and whether they are those of a stack that is there already."""

from __future__ import annotations

import hashlib
import json
import shlex
import time
from collections.abc import Collection, Iterable, Mapping
from pathlib import Path
from typing import Any

from ..module_utils.facts.preflight.answer import HostFacts
from ..module_utils.host import files
from ..module_utils.records.passwords import read
from ..module_utils.stack.groups import APPLICATION_GROUPS
from .fault import Fault

SECRETS = "secrets"
# Below SECRETS.
CERTIFICATES, NUMBERS = "certificates", "numbers"
# They sign for any name, so no host gets them, and not every checkout has them.
CA_KEYS = f"{CERTIFICATES}/*ca.key"
# The suffix of a file that Ansible's lookup `password` keeps beside a password while it reads or writes it.
LOCK = ".ansible_lockfile"
# What the services have had since the last `up`.
IN_USE = "in-use.json"
# What this checkout has had: the digests of all sets, and the names of the files.
KNOWN = "known-passwords.json"
SCHEMA = 1
# A host keeps those that its services work with; what is not named here is the broker's.
PLACES = {
    NUMBERS: {"brokers", "backends", *APPLICATION_GROUPS},
    "redis": {"backends"},
    "flower": {"dashboard"},
    "secret_key": {*APPLICATION_GROUPS},
    "secret_keys": {*APPLICATION_GROUPS},
}


def read_generated(state: Path) -> dict[str, str]:
    """Read the generated passwords and keys in the state's folder `secrets`, as {relative path: text}; not
    the keys of CAs.
    """
    folder = state / SECRETS
    return {
        str(path.relative_to(folder)): path.read_text(encoding="utf-8")
        for path in sorted(folder.rglob("*"))
        if path.is_file()
        and not path.name.startswith(".")
        and path.suffix != LOCK
        and not path.match(CA_KEYS)
    }


def flush(state: Path) -> None:
    """Wait until the generated passwords are on the disk; Ansible's lookup does not. Raises OSError."""
    paths = [state / SECRETS / name for name in read_generated(state)]
    files.flush(*paths, *{folder for path in paths for folder in (path.parent, path.parent.parent)})


def drop_emptied(state: Path) -> None:
    """Remove the passwords that a power cut has emptied, and Ansible's locks of them. Raises OSError.

    The run then takes them from the hosts, or makes new ones. Certificates stay: an empty one was given up
    on purpose, and must not come back from a host.
    """
    for path in (state / SECRETS).rglob("*"):
        if path.is_relative_to(state / SECRETS / CERTIFICATES):
            continue
        if not path.is_symlink() and path.is_file() and not path.stat().st_size:
            path.unlink(missing_ok=True)


def digest(found: Mapping[str, str]) -> str:
    """Return one SHA-256 over all password files; "" for none. It reveals no password, because most of them
    are random.
    """
    return hashlib.sha256(json.dumps(found, sort_keys=True).encode()).hexdigest() if found else ""


def for_host(state: Path, groups: Collection[str]) -> dict[str, Any]:
    """Return the record of passwords that a host in these groups keeps: the files that its services need, the
    digest of all password files, and the time.
    """
    found = read_generated(state)
    own = {
        name: text
        for name, text in found.items()
        if PLACES.get(Path(name).parts[0], {"brokers"}) & set(groups)
    }
    return {"set": digest(found), "since": time.time(), "files": own}


def read_history(state: Path) -> dict[str, set[str]]:
    """Read which passwords this checkout has had: `sets` are the digests of every set of passwords so far,
    `files` the file names of the latest set. Both are empty without a valid record.
    """
    try:
        document = json.loads(files.read(state / KNOWN) or b"")
        return {key: set(document[key]) for key in ("sets", "files")}
    except (ValueError, KeyError, TypeError):
        return {"sets": set(), "files": set()}


def remember(state: Path, *sets: str) -> None:
    """Add the digest of the current generated passwords, and the further digests `sets`, to this checkout's
    history of passwords in the folder `state`.
    """
    before, now = read_history(state), read_generated(state)
    after = {"sets": before["sets"] | {*sets, digest(now)} - {""}, "files": set(now)}
    if after != before:
        document = {"schema": SCHEMA, **{key: sorted(names) for key, names in after.items()}}
        files.write(state / KNOWN, (json.dumps(document) + "\n").encode(), 0o600)


def is_new(state: Path) -> bool:
    """Whether this checkout has never set the stack up, so that no service uses the passwords that it has."""
    return not read_history(state)["sets"] and not (state / IN_USE).exists()


def is_lacking(state: Path) -> bool:
    """Whether this checkout may lack a password of the stack: it has never set the stack up, or one of its
    password files is gone.
    """
    return is_new(state) or bool(read_history(state)["files"] - set(read_generated(state)))


def lacks_numbers(state: Path, names: Iterable[str]) -> bool:
    """Whether one of these entries of `stack_apps` has no record of its numbers in this checkout."""
    return not all((state / SECRETS / NUMBERS / f"{name}.json").exists() for name in names)


def take_over(state: Path, found: Iterable[bytes], *, every: bool = False) -> bool:
    """Save the passwords `found` on hosts in this checkout's `secrets`, and return whether any was written.
    Existing files are replaced only with `every` or in a new checkout. If hosts disagree, the newer password
    wins.
    """
    kept = sorted(
        (found_set for found_set in map(read, found) if found_set), key=lambda record: float(record["since"])
    )
    every = every or is_new(state)
    taken = False
    for name, text in {name: text for record in kept for name, text in record["files"].items()}.items():
        path = state / SECRETS / name
        if not path.resolve().is_relative_to((state / SECRETS).resolve()) or (path.exists() and not every):
            continue
        path.parent.mkdir(mode=0o700, parents=True, exist_ok=True)
        files.write(path, text.encode(), 0o600)
        taken = True
    if taken and every:
        # What services had before these is not known here.
        (state / IN_USE).unlink(missing_ok=True)
        remember(state, *(record["set"] for record in kept))
    return taken


def judge(seen: HostFacts, state: Path, env: str, host: str) -> list[Fault]:
    """Return a fault if the stack on the host has passwords that this checkout never had; else []. `seen` are
    the host's probed facts, and `state` is the checkout's state folder for the environment `env`.
    """
    mine, there = digest(read_generated(state)), seen["passwords"]
    replace = "to replace them: ./inv up --new-passwords"
    if there:
        if there in {mine, *read_history(state)["sets"]}:
            return []
        message = f"the passwords of the stack on host {host} were changed from another checkout"
        return [Fault(message, f"./inv secrets --fetch   # or, {replace}")]
    if not (mine and is_new(state) and (seen["env"] == env or seen["unrecorded"])):
        return []
    message = (
        f"the stack on host {host} was set up from another checkout, and this one does not have its passwords"
    )
    return [Fault(message, f"scp -rp OTHER:rabbitry/.state/{env} .state/   # or, {replace}")]


def judge_contained(values: str, state: Path, project: str) -> list[Fault]:
    """Return a fault when existing containers were set up from another checkout, which has their passwords.
    `values` is the path of their .env file.
    """
    if not values or not is_new(state):
        return []
    owner = Path(values).parents[1]
    if owner == state.resolve():
        return []
    try:
        (owner / SECRETS).stat()
    except PermissionError:
        """It is another user's."""
    except OSError:
        return []  # nobody knows them any more
    message = (
        f"the containers of `{project}` were set up from another checkout, and their passwords are in "
        f"`{owner}`"
    )
    replace = "to replace them: ./inv up --on compose --new-passwords"
    return [Fault(message, f"cp -rp {shlex.quote(str(owner))} .state/   # or, {replace}")]
