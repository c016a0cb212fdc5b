"""The steps on a host of a deployment that runs without Ansible.

The functions import what they need: each call is a process of its own.
"""

from __future__ import annotations

import base64
import socket
import tempfile
from collections.abc import Callable, Mapping, Sequence
from pathlib import Path
from typing import TYPE_CHECKING, TypedDict, cast

from ...messages.errors import REPORTED
from ...records import current_run, seal

if TYPE_CHECKING:
    from ...arguments.release import ReleaseArguments
    from ...arguments.rollout import RolloutArguments
    from ..history import InUse


class StepResult(TypedDict, total=False):
    """The keys that `deploy` reads of the results of the modules `release` and `rollout`."""

    changed: bool
    hostname: str
    notes: Sequence[Mapping[str, object]]
    faults: Sequence[Mapping[str, object]]
    # Of a failure.
    failed: bool
    msg: str
    hint: str
    log: list[str]
    missing: str
    # Of `build`.
    digest: str
    venv: str
    report: Mapping[str, object]
    import_seconds: float


class Locked(TypedDict):
    """What a host runs at the moment when it is locked, and its `offer` of the files that it has."""

    in_use: InUse | None
    offer: str


def lock(who: Mapping[str, object], home: str) -> Locked | None:
    """Mark the host as busy with the run `who`, which deploys the application at `home`; None if another run
    is at work, or the host is out of service.
    """
    from ...services import out_of_service
    from ..history import in_use
    from ..transfer import offer

    try:
        out_of_service.read().refuse()
        current_run.begin(who, whole=False)
    except (current_run.Busy, *REPORTED):
        return None
    return {"in_use": in_use(home), "offer": offer(Path(home))}


def build(params: ReleaseArguments, archive: str) -> StepResult:
    """Build a release and run its commands, while the old release runs on. `archive` has in base64 what the
    host's offer lacks, and may be "" if the host has the release.
    """
    from ..installing.install import converge

    # Also after a failure the running services are as they were.
    with seal.resealed_afterwards(), tempfile.TemporaryDirectory(prefix="rabbitry-") as folder:
        path = Path(folder, "release.tar.gz")
        path.write_bytes(base64.b64decode(archive))
        return _as_result(lambda: converge({**params, "archive": str(path)}, check=False))


def switch(params: RolloutArguments) -> StepResult:
    """Put the release in use, and restart the services one by one."""
    from .switch_services import switch_services

    return _as_result(lambda: switch_services(params))


def finish(who: Mapping[str, object], digest: str) -> None:
    """Record that the host has the new release, by its `digest`, and that the run `who` has ended."""
    seal.seal(seal.last()["env"], digest)
    current_run.done(who)
    current_run.leave(who)


def _as_result(step: Callable[[], Mapping[str, object]]) -> StepResult:
    try:
        return cast(StepResult, step())
    except REPORTED as caught:
        from ...host.obstacles import explained

        error = explained(caught)
        said = {"msg": error.message, "hint": error.hint, "log": error.log, "hostname": socket.gethostname()}
        return cast(StepResult, {"failed": True, **said, **error.result})
