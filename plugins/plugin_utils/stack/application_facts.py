"""Remembers what was found out about each application; fitting.py makes of it what the inventory leaves open.

A file in the state folder holds it, by the label of each application.
"""

from __future__ import annotations

import json
from collections.abc import Iterable, Mapping, Sequence
from pathlib import Path
from typing import Any, Required, TypedDict, Unpack

from ...module_utils.host import files
from ...module_utils.version import numbers
from .. import dry_state
from ..locked_folder import locked
from .application_report import Queue, Report, SavedQueue
from .loader_variables import STACK

FILE = "applications.json"


class AppFacts(TypedDict, total=False):
    """The facts that earlier runs have saved about one application, such as its Celery version and its
    queues. A key is absent until a run has found its value.
    """

    pins: Mapping[str, str]
    """The versions of Celery, kombu and redis-py that it requires."""
    celery_set: str
    """What earlier releases saved in place of `pins`."""
    report: Mapping[str, Any]
    """That of its trial import, which `Report.of` reads."""
    queues: dict[str, SavedQueue]
    """Those of the report, and those that are kept beside them."""
    limit_before: int
    """Seconds of the longest task of the release before."""
    defaults: str
    """`celery` or `stack`, as it was set up."""
    has_quorum: bool
    """Whether the stack has given it quorum queues beside Celery's defaults."""
    has_classic: bool
    """Whether the stack has given it classic queues, which a cluster then keeps."""
    needs_quorum: bool
    """Whether its broker's file system cannot flush each write, so that classic queues are not safe there."""
    import_seconds: float
    """How long its last trial import took."""
    limits_dead_letters: bool
    """Whether it was set up with a limit for dead letters, which a new application gets."""
    db: int
    module: str
    with_keys: list[int]
    """What a host has said for numbers.py: its Redis database, its module, and the databases with keys."""


class ImportedApp(TypedDict, total=False):
    """Says where and how the report of an application's trial import is saved: the state `directory`, the
    application's `label`, and whether the run `deploys` it.
    """

    directory: Required[str]
    label: Required[str]
    defaults: str
    imposed_type: str
    deploys: bool
    keeps_backend: bool
    """Whether the plan follows a result backend of the application's own, once the import has shown one."""


def read(state: str) -> dict[str, AppFacts]:
    """The facts of each application by its label; {} when there is no readable file."""
    return {label: in_present_form(facts) for label, facts in _stored(state).items()}


def in_present_form(facts: AppFacts) -> AppFacts:
    """Add to stored facts what earlier releases meant by leaving a key out.

    They kept all dead letters, and gave classic queues to the Celery set 5.6. What is added is not saved, so
    that a host's own record can still fill the key.
    """
    implied: AppFacts = {"limits_dead_letters": False} if "defaults" in facts else {}
    types = {Queue.of(queue).type for queue in facts.get("queues", {}).values()}
    was_quorum = facts.get("has_quorum") or (facts.get("defaults") == STACK and "quorum" in types)
    if types and not was_quorum and numbers(facts.get("report", {}).get("celery", "")) < (5, 7):
        implied["has_classic"] = True
    return implied | facts


def _stored(state: str) -> dict[str, AppFacts]:
    saved: dict[str, AppFacts] = (
        files.json_or_empty(dry_state.state_for_run(Path(state)) / FILE) if state else {}
    )
    for app in files.json_or_empty(Path(state) / "stack.json").get("apps") or ():
        # An earlier release has written this description.
        if "defaults" not in app and {"name", "queues", "queue_type"} <= app.keys():
            earlier: AppFacts = {
                "defaults": STACK,
                "queues": queues_of_earlier_release(app["queues"], app["queue_type"]),
            }
            saved[app["name"]] = earlier | saved.get(app["name"], {})
    return saved


def with_servers_only(state: str) -> list[str]:
    """Return the labels of the applications for which the last run set up only the broker and the result
    backend, and no release or services.
    """
    apps = files.json_or_empty(Path(state) / "stack.json").get("apps") or ()
    return [app["name"] for app in apps if app.get("servers_only")]


def with_release(state: str) -> list[str]:
    """Return the labels of the applications for which the last run set up a release."""
    apps = files.json_or_empty(Path(state) / "stack.json").get("apps") or ()
    return [app["name"] for app in apps if not app.get("servers_only")]


def managed_accounts(state: str) -> dict[str, tuple[str, str]]:
    """Return {application: (user, virtual host)} of the last run, if that used a managed RabbitMQ."""
    stack = files.json_or_empty(Path(state) / "stack.json")
    apps = stack.get("apps", ()) if "rabbitmq-server" in stack.get("managed", ()) else ()
    return {app["name"]: (app["account"]["username"], app["vhost"]) for app in apps}


def queues_of_earlier_release(names: Iterable[str], queue_type: str) -> dict[str, SavedQueue]:
    """Return saved queues for these `names`, which an earlier Rabbitry version declared without importing the
    application.

    Its code may still send tasks to any of them, which only shows at run time, so they are kept.
    """
    queue: SavedQueue = {"task": "", "named_before": True, "arguments": {"x-queue-type": queue_type}}
    return {name: {**queue, "durable": True, "auto_delete": False} for name in names}


def knows_defaults(state: str, labels: Sequence[str]) -> bool:
    """Whether the state says with which defaults each application was set up."""
    known = read(state)
    return all("defaults" in known.get(label, {}) for label in labels)


def forget_classic(state: str) -> None:
    """Save that the stack was removed with its classic queues, so that a new cluster gets quorum queues."""
    for label in read(state):
        remember(state, label, has_classic=False)


def remember_report(app: ImportedApp, report: Mapping[str, Any]) -> bool:
    """Save the report of an application's trial import; returns whether the plan has to be made again.

    A deployment keeps the queues and the longest limit of the release before: its tasks may still wait or
    run, and the deployment may be taken back.
    """
    state, label = app["directory"], app["label"]
    with locked(dry_state.state_for_run(Path(state))) as directory:
        saved = _stored(state)
        before = saved.get(label, {})
        defaults: AppFacts = {"defaults": app["defaults"]} if "defaults" in app else {}
        queues = before.get("queues", {}) if before.get("defaults") == app.get("defaults") else {}
        kept = {
            name: queue for name, queue in queues.items() if app.get("deploys") or queue.get("named_before")
        }
        # The default queue stays the first.
        now: AppFacts = {
            **defaults,
            "report": dict(report),
            "queues": {**report["queues"], **kept, **report["queues"]},
        }
        # With Redis as the broker no type is imposed, and RabbitMQ may come back with its queues.
        kind = app.get("imposed_type") or ("quorum" if before.get("has_quorum") else "")
        now["has_quorum"] = app.get("defaults") != STACK and kind == "quorum"
        now["has_classic"] = app.get("imposed_type") == "classic"
        if in_present_form(before).get("limits_dead_letters", True):
            now["limits_dead_letters"] = True
        limits = [before.get("limit_before", 0), Report.of(before.get("report", {})).longest_task]
        now["limit_before"] = max(limits) if app.get("deploys") else 0
        return _save(directory, saved | {label: before | now}) and before | now != before


def remember(state: str, label: str, *, only_missing: bool = False, **facts: Unpack[AppFacts]) -> bool:
    """Save facts about an application in the state folder, and return whether the file changed. With
    `only_missing`, facts that are already saved stay as they are.
    """
    with locked(dry_state.state_for_run(Path(state))) as directory:
        saved = _stored(state)
        before = saved.get(label, {})
        return _save(directory, saved | {label: facts | before if only_missing else before | facts})


def _save(directory: Path, facts: Mapping[str, AppFacts]) -> bool:
    is_new = facts != files.json_or_empty(directory / FILE)
    if is_new:
        files.write(directory / FILE, f"{json.dumps(facts, indent=2)}\n".encode(), 0o600)
    return is_new
