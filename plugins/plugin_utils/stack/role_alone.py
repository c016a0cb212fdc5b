"""Decides for a role in a user's own play what the plan decides under `up`.

Such a play has no state on the controller, so the facts come from the host, by the module
`installed_applications`.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import TypedDict, cast

from ...module_utils.releases.installed import InstalledApplication
from ..schema.app_keys import entry_defaults
from ..schema.app_types import DeclaredApp
from ..schema.stack_types import AppSettings, Worker
from .application_facts import AppFacts, in_present_form
from .fitting import LONGEST_TASK, Surroundings, fit_app
from .loader_variables import CELERY, STACK

# By name, "" for the only one; None in an entry point that has not asked the host.
Installed = Mapping[str, InstalledApplication] | None


class FittedWorkers(TypedDict):
    """The workers of a host with their queues, and the seconds of the longest task and of the time limit."""

    workers: list[Worker]
    longest_task: int
    time_limit: int


def celery_app_defaults(
    given: Mapping[str, str | bool], installed: Installed, app: str = "", has_settings: bool = False
) -> dict[str, str | bool]:
    """Complete the arguments of the filter `celery_loader_variables` for the application `app`.

    An application keeps the defaults that it was set up with, and a new one gets Celery's. A play that
    `has_settings` of its own for the application asks for the stack's.
    """
    if "defaults" in given:
        return dict(given)
    if installed is None or has_settings:
        return {"defaults": STACK, **given}
    facts = in_present_form(cast(AppFacts, installed.get(app, {})))
    return {
        "defaults": facts.get("defaults", CELERY),
        "queue_type": "quorum" if facts.get("has_quorum") else "",
        "limits_dead_letters": facts.get("limits_dead_letters", True),
        **given,
    }


def celery_fitted_workers(
    workers: Sequence[Worker], installed: Installed, app: str = "", longest_task: int = 0
) -> FittedWorkers:
    """Fit `workers` and their limits to the settings of the application `app`, as `up` does.

    `longest_task` is 0 unless the play sets it. With the stack's defaults nothing is fitted: a worker without
    queues consumes `default`, and each task is limited.
    """
    facts = cast(AppFacts, (installed or {}).get(app, {}))
    if facts.get("defaults") != CELERY:
        seconds = longest_task or LONGEST_TASK
        with_queues = [cast(Worker, {"queues": ["default"], **worker}) for worker in workers]
        return {"workers": with_queues, "longest_task": seconds, "time_limit": seconds}
    settings = {
        **entry_defaults(cast(AppSettings, {})),
        "workers": list(workers),
        "longest_task": longest_task,
    }
    fitted = fit_app(cast(DeclaredApp, settings), facts, Surroundings())
    for worker, given in zip(fitted["workers"], workers, strict=True):
        if also := given.get("also"):
            worker["also"] = list(dict.fromkeys([*also, *worker.get("also", ())]))
    return {
        "workers": fitted["workers"],
        "longest_task": fitted["longest_task"],
        "time_limit": fitted["time_limit"],
    }
