"""The errors for an imported application that must not run: by its settings, addresses or secrets."""

from __future__ import annotations

import socket
from collections.abc import Sequence
from dataclasses import replace
from pathlib import Path

from ..in_application.development import DevelopmentValue
from ..in_application.fact_types import RefusedSetting, TriedAddress
from ..messages.errors import Fault
from ..messages.phrases import counted
from .error import DeploymentError
from .failure import Failure, diagnose
from .origin import Origin

# In place of the names of allowed values for development, on the developer's own machine.
ALL = "*"
NO_TLS = "delete `{name}` from the application's settings; `stack_tls` gives the stack TLS"
HINTS = {
    "beat_scheduler": "correct `stack_app_scheduler` if it is set, else `{name}` in the application's source",
    "broker_use_ssl": NO_TLS,
    "redis_backend_use_ssl": NO_TLS,
    "result_backend": "correct `{name}`, or write `stack_app_results: redis` for the stack's Redis",
}


def refuse_settings(module: str, refused: Sequence[RefusedSetting], release: Path) -> None:
    """Raise a DeploymentError that names each `refused` setting, with which the application `module` cannot
    start; does nothing if there is none.
    """
    faults, failures = [], []
    for setting in refused:
        where = f" ({setting['where']})" if setting["where"] else ""
        cause = f"`{setting['name']}`{where}: {setting['error']}"
        failures.append(replace(diagnose(setting["error"], release), cause=cause))
        message = f"`{module}` cannot start with its setting {cause}"
        hint = HINTS.get(setting["setting"], "correct `{name}` in the application's source")
        faults.append(Fault(message, failures[-1].hint or hint.format(name=setting["name"])))
    if faults:
        raise _error(faults, failures[0])


def refuse_addresses(module: str, addresses: Sequence[TriedAddress]) -> None:
    """Raise a DeploymentError if the application `module` cannot use a server that it needs, such as its
    database. `addresses` are the results of trying its servers; the error names each fatal one.
    """
    host = socket.gethostname()
    if faults := [address_fault(module, address, host) for address in addresses if address["is_fatal"]]:
        raise _error(faults, Failure())


def refuse_development(
    module: str, loaded: Sequence[DevelopmentValue], allowed: Sequence[str], origin: Origin
) -> None:
    """Raise a DeploymentError that names each `loaded` value for development that is not `allowed`.

    A secret counts if it stands in a file that the source's `origin` shares: code that git does not
    ignore, or another file of the commit.
    """
    found, names = [], []
    for value in (one for one in loaded if one["name"] not in allowed and ALL not in allowed):
        shared = [
            file
            for file in value["files"]
            if file not in origin["ignored"]
            and (file.endswith(".py") or (origin["commit"] and file not in origin["uncommitted"]))
        ]
        if value["mode"] or shared:
            what = f"is {value['mode']}" if value["mode"] else f"is a secret that stands in `{shared[0]}`"
            found.append(f"`{value['name']}` {what}")
            names.append(value["name"])
    if found:
        cause = f"values for development on host {socket.gethostname()}: {', '.join(found)}"
        line = f"stack_app_allow_development: [{', '.join([*allowed, *names])}]"
        hint = (
            "let the code read each from a variable, and give that the server's value in "
            f"`stack_app_environment`; or keep them: `{line}`"
        )
        raise DeploymentError(f"`{module}` has loaded {cause}", hint).because(cause, ())


def address_fault(module: str, address: TriedAddress, host: str = "") -> Fault:
    """The message and hint for a server `address`, such as its database's or cache's, that the application
    `module` cannot use from `host`.
    """
    name, kind = address["name"], address["kind"]
    server = f"the stack's {kind}" if address["is_of_stack"] else f"the {kind}"
    source = f" from {host}" if host else ""
    message = (
        f"`{module}` cannot use {server} at {address['place']}{source}, as set in `{name}`: "
        f"{address['error']}"
    )
    if "remedy" in address:
        return Fault(message, address["remedy"])
    if kind == "broker":
        return Fault(message, f"correct or delete `{name}` in the application's settings")
    if kind == "cache":
        return Fault(message, f"start that server, or correct the address of `{name}`")
    variable = "stack_app_database_url" if kind == "database" else "stack_app_redis_url"
    return Fault(
        message,
        f"let `{name}` take its address and password from a variable, and set that variable: "
        f'`stack_app_environment: {{NAME: "{{{{ {variable} }}}}"}}`; docs/database.md shows other ways',
    )


def _error(faults: Sequence[Fault], first: Failure) -> DeploymentError:
    every = {"faults": [fault.as_dict() for fault in faults]} if faults[1:] else {}
    error = DeploymentError(faults[0].message, faults[0].hint, (), missing=first.module, **every)
    return error.because(first.cause, first.variables)


def left_behind_fault(module: str, address: str, count: int) -> Fault:
    """The fault of tasks that wait at the `address` that an application has without the stack."""
    return Fault(
        f"{counted(count, 'task')} of `{module}` {'waits' if count == 1 else 'wait'} at {address}, the "
        "project's own broker, which the stack's workers do not use",
        "./inv help application/left_behind   # keep that broker, or point your producers at the stack's "
        "broker",
    )
