"""Carries out the arguments of the module `rollout`, and makes its result."""

from __future__ import annotations

import socket
from pathlib import Path
from typing import TypedDict

from ...arguments.rollout import RolloutArguments
from ...messages.errors import Fault, HintedError, Kind
from ...records.changes import removal
from ...services import supervisor
from ...stack.model_settings import SmokeTask
from ..error import DeploymentError
from ..handover import Handover
from ..history import Release
from ..rolling import Rolling
from ..rollout import UP, NoWayBack, Rollout, TakenBack
from ..trial import Judged, Trial
from ..worker_check import Application, Remote


class Switched(TypedDict):
    """The result of the module `rollout`, whose documentation describes it."""

    changed: bool
    hostname: str
    release: str
    venv: str
    replaced: list[str]
    remarks: list[str]
    notes: list[dict[str, str]]
    faults: list[dict[str, str]]
    judged: dict[str, Judged]
    failed_before: list[str]


def switch_services(params: RolloutArguments, check: bool = False) -> Switched:
    """Switch the services to the release, or with `check` only return whether anything would change. Raises
    HintedError with all `faults` when the release does not work.
    """
    application = Application(params["module"], params["user"], params["environment_file"])
    remote = Remote(application, Path(params["home"]))
    handover = Handover(supervisor.control(), remote, gives_back=params["by"] == "rollback")
    rolling = Rolling(handover, params["deadline"])
    try:
        result = _switch(params, application, rolling, check)
    except DeploymentError as error:
        remote.end()
        faults = [fault.as_dict() for fault in _faults_of(error, params["by"])]
        faults += [*(worker.fault() for worker in handover.killed), *_not_restarted(params["later"])]
        raise HintedError(str(error), faults=faults, notes=rolling.notes) from error
    # After any other error the process goes on, so that no worker is left without its queues.
    remote.end()
    return result


def _faults_of(error: DeploymentError, by: str) -> list[Fault]:
    """The error as faults for the command `by`. `deploy` itself says what runs, once all hosts are back."""
    if isinstance(error, TakenBack) and by == "deploy":
        return [
            Fault(error.fault.message, error.hint, tuple(error.log)),
            *([error.harm] if error.harm else []),
        ]
    kind: Kind = "no_way_back" if isinstance(error, NoWayBack) else ""
    return [Fault(error.message, error.hint, tuple(error.log), kind=kind)]


def _not_restarted(later: list[str]) -> list[dict[str, str]]:
    """Return a fault that names the `later` hosts, which a failed rollout did not reach; [] if there are
    none.
    """
    if not later:
        return []
    message = f"nothing was restarted on {', '.join(later)} yet"
    hint = "./inv up   # continues with them, once the host that failed is repaired"
    return [{"message": message, "hint": hint}]


def _switch(params: RolloutArguments, application: Application, rolling: Rolling, check: bool) -> Switched:
    home, handover = Path(params["home"]), rolling.handover
    release = (
        Release(params["release"], Path(params["venv"]).name) if params["release"] else Release.linked(home)
    )
    smoke_tasks = [*map(SmokeTask.of, params["smoke_tasks"])]
    trial = Trial(handover.remote, params["outcomes"], smoke_tasks)
    is_on_trial = params["by"] == "deploy" and not params["despite_failures"]
    rollout = Rollout(
        home,
        application,
        rolling,
        keep=params["keep"],
        owner=params["owner"],
        by=params["by"],
        run=params["run"],
        trial=trial if is_on_trial else None,
    )
    changed = rollout.predict(release, params["part"]) if check else rollout.put(release, params["part"])
    killed = [worker.fault() for worker in handover.killed]
    return {
        "changed": changed,
        "hostname": socket.gethostname(),
        "release": release.release,
        "venv": release.venv,
        "replaced": rollout.replaced,
        "remarks": removal(rollout.owner, rollout.removed),
        "notes": rolling.notes + trial.notes + (killed if params["by"] == UP else []),
        "faults": killed,
        "judged": trial.judged,
        "failed_before": rollout.failed_before,
    }
