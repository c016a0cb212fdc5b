"""Tries new settings on a release that stays in use, before any of its services is restarted."""

from __future__ import annotations

import hashlib
import os
import shutil
import socket
from collections.abc import Iterable, Sequence
from pathlib import Path

from ...arguments.release import ReleaseArguments
from .. import repair
from ..commands import words_of
from ..error import DeploymentError, ServersNeededError
from ..import_check import import_check, trial_words
from ..origin import ANY_COMMIT, SHORT, stored
from ..refusals import ALL, refuse_addresses, refuse_development
from ..side_by_side import VersionedDirectory, target

ALLOWS = "allows for development:"


def conditions(params: ReleaseArguments, venv: str) -> list[str]:
    """What a release's note records of an import: environment, module, account and variables."""
    trial = [
        Path(venv).name,
        params["module"],
        params["user"],
        environment_checksum(params["environment_file"]),
    ]
    trial += [] if params["collectstatic"] else ["without collectstatic"]
    allowed = params["allow_development"]
    trial += [] if ALL in allowed else [" ".join([ALLOWS, *sorted(allowed)])]
    return trial + (["with beat"] if params["beat"] else [])


def has_passed(trial: Sequence[str], earlier: Iterable[Sequence[str]]) -> bool:
    """Whether an `earlier` import had the conditions `trial`, or these and a check for development."""
    return any(trial in (one, [word for word in one if not word.startswith(ALLOWS)]) for one in earlier)


def environment_checksum(environment_file: str) -> str:
    """A checksum of the application's environment file, to notice changed variables; "" without that file."""
    path = Path(environment_file)
    return hashlib.sha256(path.read_bytes()).hexdigest()[:16] if environment_file and path.exists() else ""


def check_programs(commands: Iterable[str | Sequence[str]], environment: Path) -> None:
    """Raise DeploymentError for a command whose program neither the virtual environment nor the host has.

    A program with a path is not looked for: it may lie in the release.
    """
    path = os.pathsep.join([f"{environment}/bin", os.environ.get("PATH", os.defpath)])
    for command in commands:
        program = words_of(command)[0]
        if "/" not in program and not shutil.which(program, path=path):
            raise DeploymentError(
                f"the program `{program}` is neither in the application's environment "
                f"nor on host {socket.gethostname()}",
                f"add the package that provides `{program}` to the application's packages",
                missing=program.removesuffix("-serve"),
            )


def try_in_use(
    params: ReleaseArguments, check: bool, replacing: str = f"./inv up {ANY_COMMIT}"
) -> dict[str, bool]:
    """Import the release in use with the settings in `params`, and return the result for the module.

    Raises DeploymentError, whose hint is the command for `replacing` the release by the source.
    """
    home = Path(params["home"])
    releases = VersionedDirectory(home, "release")
    if not (digest := repair.in_use(releases)) or check:
        return {"changed": False}
    is_tried = has_passed(conditions(params, target(home, "venv")), releases.facts(digest).tried)
    words = trial_words(params["pools"], has_beat=params["beat"], is_before_servers=params["before_servers"])
    try:
        check_programs(params["programs"], home / "venv")
        # These pools need a package of their own.
        if params["module"] and (not is_tried or {"gevent", "eventlet"} & {*params["pools"]}):
            place = (
                releases.path(digest),
                home / "venv/bin/python",
                params["user"],
                params["environment_file"],
            )
            imported, origin = import_check(params["module"], *place, words), stored(home, digest)
            refuse_development(params["module"], imported.development, params["allow_development"], origin)
            refuse_addresses(params["module"], imported.addresses)
    except ServersNeededError:
        return {"changed": False, "needs_servers": True}
    except DeploymentError as error:
        raise DeploymentError(
            f"release {digest[:SHORT]} stays on host {socket.gethostname()}, and does not work with the new "
            f"settings: {error.message}",
            f"{replacing}   # installs the current source with the new settings; or undo your change to them",
            error.log,
        ) from error
    return {"changed": False}
