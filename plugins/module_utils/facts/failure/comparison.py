"""Says in one sentence how a file, account, package or service on this host differs from its ledger entry."""

from __future__ import annotations

import stat
from collections.abc import Callable, Mapping
from pathlib import Path

from ...host import accounts, files
from ...host.accounts import name_of_id
from ...packages import managers
from ...records.ledger import Entry
from ...records.ledger_entry import Missing, WrongPermissions

EMPTY = "is empty"


def _attributes(entry: Entry) -> str | None:
    status = files.behind_link(Path(entry["name"])).lstat()
    actual = {
        "mode": files.mode_of(status),
        "user": name_of_id("user", status.st_uid),
        "group": name_of_id("group", status.st_gid),
    }
    for key, value in actual.items():
        if entry.get(key) not in (None, "", value):
            return WrongPermissions(f"`{entry['name']}` has {key} `{value}`, not `{entry.get(key)}`")
    return None


def _file(entry: Entry) -> str | None:
    try:
        content = files.read(Path(entry["name"]))
    except files.Refused as refused:
        return refused.message
    if content is None:
        return Missing(f"`{entry['name']}` is missing")
    if files.digest(content) != entry.get("sha256"):
        return f"`{entry['name']}` has been modified" if content else Missing(f"`{entry['name']}` {EMPTY}")
    return _attributes(entry)


def _directory(entry: Entry) -> str | None:
    # Without an owner it is recorded only for `destroy`; what is needed in it has entries of its own.
    if not entry.get("user"):
        return None
    status = files.status(files.behind_link(Path(entry["name"])))
    if status is None or not stat.S_ISDIR(status.st_mode):
        return Missing(f"the directory `{entry['name']}` is missing")
    return _attributes(entry)


def _link(entry: Entry) -> str | None:
    path = Path(entry["name"])
    if not path.is_symlink():
        return Missing(f"the link `{path}` is missing")
    target = str(path.readlink())
    return (
        None
        if target == entry.get("target")
        else f"`{path}` points to `{target}`, not to `{entry.get('target')}`"
    )


def _absent(entry: Entry) -> str | None:
    return (
        f"`{entry['name']}` exists again, although Rabbitry removed it"
        if files.status(Path(entry["name"]))
        else None
    )


def _account(entry: Entry) -> str | None:
    is_there = accounts.exists(entry["kind"], entry["name"])
    return None if is_there else f"the {entry['kind']} `{entry['name']}` is missing"


def _package(entry: Entry) -> str | None:
    # Without a version it came as a dependency, which the package manager may drop.
    if "version" not in entry:
        return None
    manager = managers.manager_or_none()
    version = manager.installed().get(entry["name"]) if manager else None
    if version is None:
        return Missing(f"the package `{entry['name']}` is not installed")
    if entry["version"] != version:
        return f"the package `{entry['name']}` is version {version}, not {entry['version']}"
    return None


def _service(entry: Entry) -> str | None:
    units = entry.get("unit_path") or []
    for path in [units] if isinstance(units, str) else units:
        if files.status(Path(path)) is None:
            return Missing(f"`{path}` of the service `{entry['name']}` is missing")
    return None


Checks = Mapping[str, Callable[[Entry], str | None]]
CHECKS: Checks = {
    "file": _file,
    "directory": _directory,
    "link": _link,
    "absent": _absent,
    "user": _account,
    "group": _account,
    "package": _package,
    "service": _service,
}


def drift(entry: Entry, checks: Checks = CHECKS) -> str | None:
    """How the host differs from a ledger entry, in one sentence; None when it does not, or `checks` has
    nothing for its kind.
    """
    check = checks.get(str(entry["kind"]))
    try:
        return check(entry) if check else None
    except PermissionError:  # without root, as on a Mac
        return WrongPermissions(f"`{entry['name']}` cannot be read")
