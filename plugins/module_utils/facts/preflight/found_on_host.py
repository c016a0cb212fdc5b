"""Looks at an application's Python, directory and virtual environment that exist on the host already."""

from __future__ import annotations

import os
import pwd
import stat
import subprocess
from contextlib import suppress
from pathlib import Path

from ...host import programs
from ...host.accounts import name_of_id
from ...host.layout import HERE
from ...in_application import scheduler
from ...packing import pack
from ...records import ledger
from ...releases import import_check
from ...releases.error import DeploymentError
from ...services import supervisor
from ...virtualenv import chosen_python, python_download, requirements, uv
from .answer import AppOnHost, AppPython
from .request import AppRequest

# Seconds for a process that imports an application.
BEAT_SECONDS = 20
SHARED = "RABBITRY_BEAT_FAILOVER"


def own_beat_scheduler(service: str) -> str:
    """The `beat_scheduler` setting of the application that the beat service named `service` runs; "" if the
    application sets none.

    Also "" when there is no such beat, when several beats share its schedule already, and when the
    application cannot be imported, which other checks report.
    """
    entry = supervisor.recorded([service]).get(service)
    definition = entry.get("definition", {}) if entry else {}
    command = definition.get("command") or []
    if "-A" not in command or SHARED in definition.get("environment", {}):
        return ""
    working_dir = Path(definition.get("working_dir") or "/")
    python = Path(command[0]).with_name("python")
    program = (*pack.program(scheduler), command[command.index("-A") + 1])
    account, file = definition.get("user", ""), definition.get("environment_file", "")
    try:
        done = import_check.run(python, program, working_dir, account, file, BEAT_SECONDS)
    except (OSError, KeyError, subprocess.SubprocessError):
        return ""
    return str(import_check.document(done.stdout).get("table", ""))


DEADLINE = 20
NOBODY = "nobody"
READ = 'test -r "$1" && test -x "$1"'
VERSION = "import sys; print(*sys.version_info[:2])"


def inspect_application(application: AppRequest, mirror: str = "") -> AppOnHost:
    """Report the Python, directory, virtual environment and beat scheduler that an application has on this
    host, as its `user` sees them. uv would download a Python from `mirror`.
    """
    user = account(str(application.get("user") or ""))
    result: AppOnHost = {}
    if application.get("python") or application.get("wish"):
        result["python"] = interpreter(application, mirror, user)
    if application.get("existing"):
        place = Path(application["existing"])
        result["existing"] = {"fault": directory_fault(place, str(application.get("module") or ""), user)}
    if application.get("venv"):
        venv = Path(application["venv"])
        python = version(f"{venv}/bin/python", user)
        fault = "" if python else f"has no `bin/python` that the user `{user}` can run"
        result["venv"] = {"fault": fault, "version": python, "packages": requirements.installed(venv)}
    if application.get("beat"):
        result["beat"] = {"table": own_beat_scheduler(str(application["beat"]))}
    if application.get("run_as") or application.get("directories"):
        result.update(ownership(application))
    if names := application.get("needs"):
        result["lacks"] = [name for name in names if not _has(name)]
    return result


def _has(name: str) -> bool:
    """Whether this host has an absolute path, or else a program of that name."""
    return os.path.lexists(name) if name.startswith("/") else bool(programs.find(name))


def ownership(application: AppRequest) -> AppOnHost:
    """The application's chosen account and the owners of its directories, as far as they exist."""
    found: AppOnHost = {"owners": {}}
    # Preflight reports a ledger that cannot be read.
    with suppress(ledger.LedgerError, PermissionError):
        entries = (entry for one in ledger.load_all() for entry in one.entries)
        made = {(entry["kind"], entry["name"]) for entry in entries if entry.get("created")}
        for path in map(Path, application.get("directories", ())):
            if path.is_dir() and ("directory", str(path)) not in made:
                found["owners"][str(path)] = name_of_id("user", path.stat().st_uid)
        with suppress(KeyError):
            user = pwd.getpwnam(application.get("run_as", ""))
            found["account"] = {
                "group": name_of_id("group", user.pw_gid),
                "groups": [name_of_id("group", one) for one in os.getgrouplist(user.pw_name, user.pw_gid)],
                "is_ours": ("user", user.pw_name) in made,
            }
    return found


def interpreter(application: AppRequest, mirror: str, user: str) -> AppPython:
    """Path and version of the Python that the module `venv` will choose for the application, tried as the
    account `user`. For a Python that uv has yet to download from `mirror`, also what prevents that.
    """
    wanted = str(application.get("python") or "")
    home = Path(application.get("home") or HERE.home, application.get("folder") or "")
    # Choosing a Python starts it as root, and so does building an environment with it.
    for path in uv.of_version(wanted) if wanted else ():
        if writable := writable_part(Path(path), user):
            return {"path": path, "version": version(path, user), "writable": writable}
    try:
        python = chosen_python.for_application(home, wanted, application.get("wish"))
    except DeploymentError:
        path = uv.of_version(wanted)[0]
    else:
        if python.download:
            obstacle = python_download.obstacle(python.version, mirror, python.download)
            return {"path": python.path, "version": python.version, "obstacle": obstacle}
        path = python.path
    return {"path": path, "version": version(path, user)}


def writable_part(program: Path, user: str) -> str:
    """The file or folder by which `user` could replace a program that root starts; "" without one.

    The account that has become root for this run gains nothing by that, and does not count.
    """
    ids = import_check.account(user)
    if not ids.get("user") or user == os.environ.get("SUDO_USER"):
        return ""
    groups, real = {ids["group"], *ids["extra_groups"]}, Path(os.path.realpath(program))
    for path in (real, *real.parents, *program.parents):
        with suppress(OSError):
            status = path.stat()
            bits = stat.S_IWOTH | (stat.S_IWGRP if status.st_gid in groups else 0)
            if status.st_uid == ids["user"] or (status.st_mode & bits and not status.st_mode & stat.S_ISVTX):
                return str(path)
    return ""


def account(user: str) -> str:
    """The name of the account to run checks as: `user` if that account exists on this host, else `nobody`."""
    try:
        return pwd.getpwnam(user).pw_name
    except KeyError:
        return NOBODY


def version(path: str, user: str) -> str:
    """The version, such as "3.13", of the Python at `path`, run as the account `user`; "" when that fails."""
    done = _run([path, "-ISc", VERSION], user)
    return ".".join(done.split()) if done else ""


def directory_fault(place: Path, module: str, user: str) -> str:
    """Why the directory `place` cannot be an application's code directory, which the account `user` must be
    able to read and which must hold the Python `module`; "" when it can.
    """
    if not place.is_dir():
        return "is not a directory there"
    if _run(["/bin/sh", "-c", f"{READ} && echo yes", "sh", str(place)], user) is None:
        return f"cannot be read by the user `{user}`"
    name = module.partition(":")[0].replace(".", "/")
    if module and not any((place / file).is_file() for file in (f"{name}.py", f"{name}/__init__.py")):
        return f"has no module `{module}`"
    return ""


def _run(words: list[str], user: str) -> str | None:
    """The output of a program that runs as the user; None when it fails."""
    try:
        done = import_check.run_as(user, words, Path("/"), DEADLINE)
    except (OSError, subprocess.SubprocessError, KeyError):
        return None
    return None if done.returncode else done.stdout
