"""Wraps a run that may change the servers: it is done only when every application still logs in to them."""

from __future__ import annotations

import json
from collections.abc import Collection, Iterator
from contextlib import contextmanager

from ansible_collections.rabbitry.stack.plugins.module_utils.host import files
from ansible_collections.rabbitry.stack.plugins.module_utils.stack.default_logins import REDIS_USER

from rabbitry.ansible import playbooks
from rabbitry.connections import connect
from rabbitry.controller import programs
from rabbitry.dev_shared import dev_lock
from rabbitry.dev_shared.own_broker import REDIS, Address
from rabbitry.errors import Fault, StackError, listed
from rabbitry.projects import databases, uses
from rabbitry.projects.default_logins import VARIABLE
from rabbitry.report import Progress
from rabbitry.stack import unfinished
from rabbitry.stack.environment import Environment
from rabbitry.stack.model import Stack

STEP = "logins"
# Seconds for the import of an application, as for its trial import.
DEADLINE = 180.0
USER = (
    "give it the whole address, `{{ stack_app_redis_url }}`, or also the user in that address; "
    "docs/reference/projects.md"
)


@contextmanager
def changing(environment: Environment, progress: Progress) -> Iterator[None]:
    """Wrap a run of the playbook `site`. New projects get free databases before it. If it changes how clients
    log in, each application then tries its logins.

    StackError names the applications that are locked out. A change of the default logins is undone first.
    """
    stack = Stack.saved(environment.stack)
    databases.choose_again(environment, stack)
    if not stack or not (now := _logins(environment, stack)):
        unfinished.forget(environment, STEP)
        yield
        return
    # A run that has failed or was interrupted may have made the change already.
    before = unfinished.note(environment, STEP) or now
    failed = {
        app.name: {found["name"] for found in uses.imported(environment, app.name) if found["error"]}
        for app in stack.apps
    }
    with unfinished.noted(environment, STEP, before):
        yield
        stack = Stack.load(environment.stack)
        after = _logins(environment, stack)
        is_switched = after.get(VARIABLE) != before[VARIABLE]
        if not is_switched and (after == before or len(stack.apps) == 1):
            return
        with progress.step("Logins") as phase:
            refused = {
                part.app.name: _refused(environment, part, failed[part.app.name])
                for part in stack.per_app()
                if part.app.name in failed
            }
            names = [name for name, faults in refused.items() if faults]
            phase.remark = f"{listed(names)} cannot log in" if names else "each application logs in"
        if not names:
            return
        faults = [fault for name in names for fault in refused[name]]
        if not is_switched:
            message = f"the change to the servers is incomplete: {listed(names)} cannot log in any more"
            raise StackError(message, "./inv up   # after the correction below", more=faults)
        extra = {VARIABLE: before[VARIABLE] == "on", "rabbitry_servers_only": True}
        playbooks.run("site", environment, extra=extra, listen=progress.hear)
    message = f"the default logins are {before[VARIABLE]} again, because {listed(names)} could not log in"
    option = "--default-logins" if before[VARIABLE] == "on" else "--no-default-logins"
    raise StackError(message, f"./inv up --servers-only {option}   # keeps this setting", more=faults)


def _logins(environment: Environment, stack: Stack) -> dict[str, str]:
    """What clients need to know to log in, as the last run has left it; {} before the first run."""
    try:
        in_use = json.loads(environment.in_use.read_bytes())
    except (OSError, ValueError):
        return {}
    set_up = (app.name for app in stack.apps if app.account.secret in in_use)
    shared = [name for name in set_up if f"redis/{name}" not in in_use]
    redis = f"{stack.endpoints.redis} {in_use.get('stack_tls')} {in_use.get('redis')} {shared}"
    return {VARIABLE: "on" if VARIABLE in in_use else "off", "redis": files.digest(redis.encode())}


def _refused(environment: Environment, stack: Stack, failed_before: Collection[str]) -> list[Fault]:
    """The logins of the stack's one application that no longer work; `failed_before` are settings."""
    name = stack.app.name
    if stack.app.servers_only:
        # The next `dev` chooses its addresses anew, and so does the one that runs this command.
        pid = dev_lock.holder(environment, name) if name != environment.app() else 0
        addresses = map(Address.of, uses.addresses_under_dev(environment, name) if pid else ())
        if any(_is_locked_out(address, stack) for address in addresses):
            message = f"`dev` (pid {pid}) runs `{name}` with a login that the servers would refuse"
            return [Fault(message, f"kill {pid}   # or press Ctrl-C in its terminal; start it afterwards")]
        return []
    return [
        Fault(f"`{name}` cannot log in to Redis by `{setting}`: {error}", USER)
        for setting, error in _try_in_release(environment, stack).items()
        if setting not in failed_before
    ]


def _is_locked_out(address: Address, stack: Stack) -> bool:
    if stack.default_logins:
        return address.kind == REDIS and bool(address.password) and not address.user
    return address.is_default_login or (address.kind == REDIS and address.user == REDIS_USER)


def _try_in_release(environment: Environment, stack: Stack) -> dict[str, str]:
    """Let the stack's one application log in from one of its hosts; returns {setting: error}."""
    from ansible_collections.rabbitry.stack.plugins.module_utils.in_application import logins
    from ansible_collections.rabbitry.stack.plugins.module_utils.packing import pack
    from ansible_collections.rabbitry.stack.plugins.module_utils.releases.import_check import document

    app, hosts = stack.app, connect.present(environment, stack).hosts
    host = next((host for host in hosts if {*app.services} & {one.name for one in host.services}), None)
    if not host:
        return {}
    connection = connect.to(environment, stack, host)
    connection.enter()
    command = connection.piped(app, ["python", "-c", *pack.program(logins), app.module])
    try:
        done = programs.run(command.argv, stdin=command.stdin, timeout=DEADLINE)
    except programs.TooSlow:
        return {f"import {app.module}": f"it did not finish within {DEADLINE:g} s on host {host.name}"}
    failure = {f"import {app.module}": f"it fails on host {host.name}; `./inv doctor` has the error"}
    return dict(document(done.output).get("refused", failure))
