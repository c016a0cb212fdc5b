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
from ..history import History, Release
from ..rolling import Rolling
from ..rollout import UP, NoWayBack, Rollout, TakenBack
from ..trial import Judged, Trial
from ..worker_check import Application, Remote


class Switched(TypedDict):
    """The result of the module `rollout`, whose documentation describes it."""

    changed: bool
    hostname: str
    release: str
    remarks: list[str]
    notes: list[dict[str, str]]
    faults: list[dict[str, str]]
    judged: dict[str, Judged]
    failed_before: list[str]
    switched: str


def switch_services(params: RolloutArguments, check: bool = False) -> Switched:
    """Switch the services to the release, or with `check` only return whether anything would change. Raises
    HintedError with all `faults` when the release does not work.
    """
    home, by = Path(params["home"]), params["by"]
    application = Application(params["module"], params["user"], params["environment_file"])
    remote = Remote(application, home)
    handover = Handover(supervisor.control(), remote, gives_back=by == "rollback")
    rolling = Rolling(handover, params["deadline"])
    wanted = Release(params["release"], Path(params["venv"]).name) if params["release"] else None
    wanted = wanted or (History(home).without(params["run"]) if by == "rollback" else Release.linked(home))
    trial = Trial(remote, params["outcomes"], [*map(SmokeTask.of, params["smoke_tasks"])])
    rollout = Rollout(home, application, rolling, params["keep"], params["owner"], by, params["run"])
    rollout.trial = None if by == "rollback" or params["despite_failures"] else trial
    try:
        changed = wanted is not None and (rollout.predict if check else rollout.put)(wanted, params["part"])
    except DeploymentError as error:
        remote.end()
        faults = [_fault_of(error, by).as_dict(), *(worker.fault() for worker in handover.killed)]
        faults += [] if isinstance(error, TakenBack) else _not_restarted(params["later"])
        raise HintedError(
            str(error), faults=faults, notes=rolling.notes, switched=rollout.switched
        ) from error
    # After any other error the process goes on, so that no worker is left without its queues.
    remote.end()
    killed = [worker.fault() for worker in handover.killed]
    return {
        "changed": changed,
        "hostname": socket.gethostname(),
        "release": (wanted or Release.linked(home)).release,
        "remarks": removal(rollout.owner, rollout.removed),
        "notes": rolling.notes + trial.notes + (killed if by == UP else []),
        "faults": killed,
        "judged": trial.judged,
        "failed_before": rollout.failed_before,
        "switched": rollout.switched,
    }


def _fault_of(error: DeploymentError, by: str) -> Fault:
    """The error as a fault for the command `by`. A deployment says what runs once all hosts are back."""
    message = error.fault.message if isinstance(error, TakenBack) and by != "rollback" else error.message
    kind: Kind = "no_way_back" if isinstance(error, NoWayBack) else ""
    return Fault(message, error.hint, tuple(error.log), kind=kind)


def _not_restarted(later: list[str]) -> list[dict[str, str]]:
    """Return a fault that names the `later` hosts, which a failed rollout did not reach; [] if there are
    none.
    """
    if not later:
        return []
    message = f"nothing was restarted on {', '.join(later)} yet"
    hint = "./inv up   # continues with them, once the host that failed is repaired"
    return [{"message": message, "hint": hint}]
