"""One line of checksums over everything that decides what a host becomes, so that a change can be named."""

from __future__ import annotations

import hashlib
import json
from collections.abc import Mapping
from typing import Any

LENGTH = 32
# Where the controller has its own files, the way from one password to the next, and the way that packages
# take: no host becomes another.
UNDECIDING = {
    "stack_state_dir",
    "redis_former_password",
    "redis_default_login_changes",
    "rabbitmq_aside",
    "rabbitmq_newer_packages",
    "redis_newer_packages",
    "rabbitmq_drain_timeout",
    "rabbitmq_restored_export",
    "celery_app_cache",
    "celery_app_consumed",
    "celery_app_facts",
    "celery_app_uv",
    "stack_proxy",
    "stack_no_proxy",
    "stack_app_index",
    "celery_app_index",
    "backup_inventory",
    "watch_stack_file",
    "monitoring_files",
}
PARTS = {
    "variables": "the variables",
    "code": "the roles and plugins",
    "application": "the application's source",
    "system": "the host's system",
    "inventory": "the host's groups and peers",
}


def checksum(value: Any) -> str:
    """A short SHA-256 over a value that JSON can carry; the order of keys does not count."""
    # Keys that YAML took for truths or numbers are no texts yet, and cannot be sorted among texts.
    plain = json.loads(json.dumps(value, default=str))
    text = json.dumps(plain, sort_keys=True, separators=(",", ":"))
    return hashlib.sha256(text.encode()).hexdigest()[:LENGTH]


def release_digest(of_files: str, arguments: Mapping[str, object]) -> str:
    """The name of a release, by the digest of its files and the `arguments` of the module `release`."""
    digest = of_files
    if any(steps := [arguments.get(name) or [] for name in ("build_commands", "writable")]):
        # Built otherwise, the same files are another release, from which a rollback leads back.
        digest = checksum([digest, *steps])[:16]
    if public := arguments.get("public"):
        digest = checksum([digest, public])[:16]
    return digest


def compose(parts: Mapping[str, object]) -> str:
    """Build a host's digest: one line with a checksum for each named input of a run, "code=… inventory=…".
    Raises ValueError for a name that is not in PARTS.

    An input that exists several times has its own name after a colon: "application:shop=…".
    """
    strange = {name for name in parts if _kind(name) not in PARTS}
    if strange:
        raise ValueError(f"unknown parts of the digest: {sorted(strange)}")
    return " ".join(f"{name}={checksum(parts[name])}" for name in sorted(parts))


def differences(old: str, new: str, when: str = " since the last run") -> list[str]:
    """Say what changed between two digests of a host, one sentence for each input such as the variables or
    the code; [] when the digests are equal.
    """
    if old == new:
        return []
    changed = set(map(_kind, changed_parts(old, new)))
    return [f"{text} changed{when}" for name, text in PARTS.items() if name in changed] or [
        "the last run was a different kind of run"
    ]


def changed_parts(old: str, new: str) -> set[str]:
    """Return the names, such as `code`, whose checksums differ between two digests or are in only one."""
    before, after = parts_of(old), parts_of(new)
    return {name for name in before | after if before.get(name) != after.get(name)}


def with_checksum_from(old: str, new: str, part: str) -> str:
    """Return the digest `old` with one checksum, the one named `part`, taken from the digest `new`."""
    taken = {name: value for name, value in parts_of(new).items() if name == part}
    return " ".join(f"{name}={value}" for name, value in sorted((parts_of(old) | taken).items()))


def parts_of(text: str) -> dict[str, str]:
    """Parse a digest, "code=… inventory=…", into {name: checksum}."""
    return dict(pair.split("=", 1) for pair in text.split() if "=" in pair)


def _kind(name: str) -> str:
    return name.partition(":")[0]
