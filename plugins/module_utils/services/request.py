"""Carries out the arguments of the module `services`."""

from __future__ import annotations

import socket
from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import Any

from ..arguments.packages import ARGUMENTS as PACKAGES
from ..arguments.place import ARGUMENTS as PLACE
from ..arguments.services import ARGUMENTS as DOCUMENTED
from ..arguments.spec import defaults, extended
from ..host import accounts
from ..host.obstacles import explained
from ..messages.errors import HintedError
from ..packages.errors import PackageError
from ..records import seal
from ..records.changes import removal
from ..records.ledger import load_all
from . import lost_data, order, power_cut, put_back, restarts, sandbox, supervisor
from .control import Control
from .converge import Converge
from .data_dir import DataOptions
from .description import InvalidService, Service
from .readiness import NotStarted

TEXT, PATH, NUMBER = ({"type": kind, "required": True} for kind in ("str", "path", "int"))
DICTS = {"type": "list", "elements": "dict", "default": []}
SELINUX = {
    "ports": {**DICTS, "options": {"port": NUMBER, "type": TEXT}},
    "directories": {**DICTS, "options": {"path": PATH, "type": TEXT}},
}
ARGUMENTS = extended(
    DOCUMENTED,
    packages={"options": {name: PACKAGES[name] for name in ("names", "sources", "mask")}},
    place={"options": {name: argument for name, argument in PLACE.items() if name != "owner"}},
    selinux={"options": SELINUX},
)


class Failure(HintedError):
    """An error of the module `services` that is reported as it is, without the host's name added."""


def execute(arguments: Mapping[str, Any], check: bool) -> dict[str, Any]:
    """Carry out the arguments of the module `services`, or in check mode predict the changes; returns the
    module's result. Raises HintedError.
    """
    try:
        return _execute(arguments, check)
    except (Failure, PackageError):
        raise
    except (HintedError, OSError) as error:
        problem, place = explained(error), f" on {socket.gethostname()}"
        message = problem.message if isinstance(error, NotStarted) else problem.message + place
        raise Failure(message, problem.hint, problem.log) from None


def by_name(names: Sequence[str], state: str) -> None:
    """Start, stop, restart or remove the named services of this host's ledgers, as `state` says. Raises
    HintedError.

    The host stays set up for `deploy`, also where the supervisor keeps a service's state in its file.
    """
    if not names:
        return
    with seal.resealed_afterwards():
        execute({**defaults(ARGUMENTS), "names": list(names), "state": state}, check=False)


def _execute(arguments: Mapping[str, Any], check: bool) -> dict[str, Any]:
    control = supervisor.control(arguments["supervisor"])
    if arguments["services"] is None:
        return _result(control.kind, _change_recorded(arguments, control, check))
    return _result(control.kind, [_apply_description(arguments, control, check)])


def _apply_description(arguments: Mapping[str, Any], control: Control, check: bool) -> Converge:
    """Bring the host to what the module's `arguments` describe for one role: its packages, then its files,
    then its services. With `check` the changes are only predicted.
    """
    if not arguments["owner"]:
        raise Failure("`owner` is needed with `services`", hint="owner: celery_worker")
    services = [Service.from_vars(given) for given in arguments["services"]]
    _refuse_repeated(services)
    _refuse_unsupported(services, control)
    if (unit := arguments["sandbox"]) and control.kind == "systemd":
        services = [
            sandbox.relax(service, unit["options"], unit["relaxed"])
            if service.name == unit["service"]
            else service
            for service in services
        ]
    run = Converge(control, arguments["owner"], check)
    run.look_at_servers(arguments["data"])
    if arguments["data"] and arguments["state"] in ("started", "restarted"):
        _notice_loss(run, arguments["data"], services)
    if arguments["packages"]:
        run.install(arguments["packages"])
    if arguments["data"]:
        run.check_data(arguments["data"])
    way_back = put_back.WayBack(control, run.ledger.root, run.records, arguments["trial"])
    way_back.watch(run)
    run.place(arguments["place"], arguments["selinux"])
    way_back.try_server(run)
    if arguments["data"]:
        power_cut.flush_each_write(run, arguments["data"])
    if arguments["packages"]:
        run.record_packages()
    state = arguments["state"]
    if state in ("started", "restarted"):
        if not check:
            _refuse_unknown_accounts(services)
        with way_back.around_start([run]):
            with power_cut.mended(run, services, arguments["data"]):
                run.start(services, arguments["programs"], state == "restarted", arguments["prune"])
            if not check:
                # Other services are about to use a server, so it must not stay down until a later step.
                interrupted = run.servers.keys() & run.outcome.restarted
                run.wait([one for one in services if arguments["wait"] or one.name in interrupted])
    elif state == "present":
        run.describe(services, arguments["programs"], arguments["prune"])
    elif state == "stopped":
        run.stop(services)
    else:
        run.remove([service.name for service in services])
    return run


def _notice_loss(run: Converge, data: DataOptions, services: Sequence[Service]) -> None:
    """If the service that `data` describes has lost its files, say so, and save what can be saved.

    Raises HintedError if the disk for its data is not mounted.
    """
    lost_data.refuse_unmounted(data["service"], Path(data["path"]), run.control.kind)
    entry = run.ledger.find(lost_data.KIND, data["service"])
    service = next((one for one in services if one.name == data["service"]), None)
    if not (entry and service and entry["path"] == data["path"]):
        return
    if said := lost_data.recover(run.ledger, run.control, service, data["password"], check=run.check):
        run.outcome.notes.append(said)
        run.outcome.paths.append(data["path"])
        if not run.check:
            run.ledger.save()


def _change_recorded(arguments: Mapping[str, Any], control: Control, check: bool) -> list[Converge]:
    """Start, stop, restart or remove services that the ledgers already have, as the module's `arguments` say.
    They start in the order of their dependencies, and stop in reverse.
    """
    if arguments["state"] == "present":
        raise Failure("`services` is needed with `state: present`", hint="state: started")
    runs = {book.owner: Converge(control, book.owner, check) for book in load_all()}
    recorded = {s.name: (owner, s) for owner, run in runs.items() for s in run.recorded()}
    wanted = arguments["names"] or [
        n for n, (owner, _) in recorded.items() if arguments["owner"] in ("", owner)
    ]
    wanted = [
        name for name in wanted if name not in recorded or recorded[name][0] not in arguments["other_than"]
    ]
    unknown = [name for name in wanted if name not in recorded]
    # For `absent` an unknown service is already as wanted.
    if unknown and arguments["state"] != "absent":
        raise Failure(
            f"service `{unknown[0]}` is not known on {socket.gethostname()}",
            hint=f"known services: {', '.join(recorded)}",
        )
    if arguments["state"] == "started":
        wanted = _with_dependencies(wanted, {name: service for name, (_, service) in recorded.items()})
    names = [
        service.name
        for service in order.for_start([service for _, service in recorded.values()])
        if service.name in wanted and (arguments["servers"] or not order.is_server(service))
    ]
    state = arguments["state"]
    if state not in ("started", "restarted"):
        for name in reversed(names):
            owner, service = recorded[name]
            if state == "absent":
                runs[owner].remove([name])
                continue
            runs[owner].stop([service])
            if arguments["reason"] and name in runs[owner].outcome.stopped:
                runs[owner].outcome.reasons[name] = arguments["reason"]
        return list(runs.values())
    with put_back.WayBack(control).around_start([*runs.values()]):
        for owner, service in (recorded[name] for name in names):
            runs[owner].start([service], {}, state == "restarted", prune=False)
        for owner, run in runs.items() if arguments["wait"] and not check else ():
            run.wait([recorded[name][1] for name in names if recorded[name][0] == owner])
    return list(runs.values())


def _with_dependencies(names: Sequence[str], known: Mapping[str, Service]) -> list[str]:
    """The named services, and those on this host that they depend on."""
    with_dependencies = list(names)
    for name in with_dependencies:
        with_dependencies += [
            earlier for earlier in known[name].after if earlier in known and earlier not in with_dependencies
        ]
    return with_dependencies


def _refuse_unsupported(services: Sequence[Service], control: Control) -> None:
    for service in services:
        if service.memory_limit and not control.limits_memory():
            problem = f"{control.kind} cannot enforce its `memory_limit`"
            raise InvalidService(service.name, problem, "remove `memory_limit`")
        # Those of other services are the roles' own, for the systems that have systemd.
        if service.unit_options and service.name.startswith("stack-worker") and control.kind != "systemd":
            problem = f"{control.kind} has no unit for its `unit_options`"
            raise InvalidService(service.name, problem, "remove `unit_options`")


def _refuse_unknown_accounts(services: Sequence[Service]) -> None:
    """Raise InvalidService for an unknown user or group, with which supervisord would not start at all."""
    for service in services:
        for kind, name in (("user", service.user), ("group", service.group)):
            if name and not accounts.exists(kind, name):
                database = "passwd" if kind == "user" else kind
                hint = f"getent {database} {name}   # an application's comes with the role celery_app"
                raise InvalidService(service.name, f"the {kind} `{name}` does not exist", hint)


def _refuse_repeated(services: Sequence[Service]) -> None:
    names = [service.name for service in services]
    repeated = [name for name in names if names.count(name) > 1]
    if repeated:
        raise InvalidService(repeated[0], "is described twice")


def _result(kind: str, runs: Sequence[Converge]) -> dict[str, Any]:
    outcomes = [run.outcome for run in runs]
    lists = ("installed", "paths", "started", "restarted", "stopped", "removed", "enabled", "notes")
    result: dict[str, Any] = {key: [item for o in outcomes for item in getattr(o, key)] for key in lists}
    result |= {
        "changed": any(o.changed for o in outcomes),
        "diff": [d for run in runs for d in run.diff],
    }
    result["supervisor"] = kind
    remarks = [line for run in runs for line in removal(run.ledger.owner, run.outcome.removed, run.check)]
    remarks += [restarts.remark(*why) for outcome in outcomes for why in outcome.reasons.items()]
    if remarks:
        result["remarks"] = remarks
    faults = [fault for outcome in outcomes for fault in outcome.faults]
    if faults:
        listed = [{"message": f.message, "hint": f.hint, "log": list(f.log)} for f in faults]
        raise Failure(faults[0].message, hint=faults[0].hint, log=faults[0].log, faults=listed, **result)
    return result
