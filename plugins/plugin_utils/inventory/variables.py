"""Checks the `stack_*` variables together: unknown names, ports, groups, RabbitMQ users."""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator, Mapping, Sequence
from pathlib import Path
from typing import Any, Final, cast

from ...module_utils.messages import slips
from ...module_utils.messages.errors import editing
from ..fault import Fault
from ..schema.app_types import App
from ..schema.option import MODEL, Option, read, unknown
from ..schema.stack import GROUPS, STACK
from ..schema.stack_types import StackVariables
from ..stack.apps import of_project, variable_of
from . import group_files

PREFIX = "stack_"
ACCOUNTS: Final = ("stack_admin_user", "stack_monitor_user")
# {what asks for a watcher: its value without one}
WATCHER = {
    "stack_watch": "false",
    "stack_watch_notify": "[]",
    "stack_watch_ping": '""',
    "stack_watch_restart": "false",
    "stack_metrics": "false",
}
# Prefixes of variables that set a port; other names in `check_ports` are purposes, as `Erlang's port mapper`.
OURS = (PREFIX, "rabbitmq_")
UNWRITABLE = re.compile(r"[\s'\"]")
VARIABLE = re.compile(r"[A-Za-z_][A-Za-z0-9_]*")

Groups = Mapping[str, list[str]]

# Variables that only repeat a part of the plan, for use in others.
COMPUTED = ("stack_app_broker_url", "stack_app_backend_url", "stack_app_redis_url")


def read_model(values: Mapping[str, object]) -> tuple[dict[str, Any], dict[str, list[Fault]]]:
    """Check the known `stack_*` variables in `values` and convert them to their types. Returns ({variable:
    value}, {invalid variable: its faults}).
    """
    stack: dict[str, Any] = {}
    refused: dict[str, list[Fault]] = {}
    for name, option in STACK.items():
        if name in values:
            stack[name], faults = read(name, values[name], option)
            if faults:
                refused[name] = faults
    return stack, refused


def as_stack(checked: Mapping[str, object]) -> StackVariables:
    """Turn the variables that `read_model` has checked into StackVariables, with None for each
    missing one.
    """
    return cast(StackVariables, {**dict.fromkeys(STACK), **checked})


def model_faults(refused: Mapping[str, Sequence[Fault]], unresolved: Sequence[Fault]) -> list[Fault]:
    """Return the faults to report for invalid variables (`refused`) and for variables whose templates failed
    (`unresolved`), without faults that only follow from another one.
    """
    invalid = [fault for faults in refused.values() for fault in faults]
    not_computed = [fault for fault in unresolved if fault.subject not in COMPUTED]
    return not_computed + invalid or list(unresolved)


def check_shadowed(
    in_file: Mapping[str, Mapping[str, object]], given: Mapping[str, object], inventory: str
) -> list[Fault]:
    """Return faults for `stack_*` variables in an inventory file's `vars` that group_vars/all silently
    overrides. `in_file` has those `vars` by group, and `given` the values that the host really gets.
    """
    by_name: dict[str, list[str]] = {}
    for group, values in in_file.items():
        for name in values:
            by_name.setdefault(name, []).append(group)
    return [
        Fault(
            f"`{name}` in the `vars` of `{groups[0]}` in {inventory} has no effect: group_vars/all wins",
            editing(group_files.file_for(group_files.folder_of(Path(inventory)), groups[0], name)),
        )
        for name, groups in sorted(by_name.items())
        if name.startswith(PREFIX) and all(in_file[group][name] != given.get(name) for group in groups)
    ]


def unknown_names(
    given: Mapping[str, object], known: Mapping[str, Option], prefixes: Iterable[str]
) -> list[Fault]:
    """Return faults for misspelt variables: unknown names that begin with one of `prefixes`, and known names
    with a typo in the prefix.
    """
    prefixes, faults = tuple(prefixes), []
    for name in sorted(given.keys() - known.keys()):
        first, _, rest = name.partition("_")
        meant = (
            prefix + name.removeprefix(start)
            for start in (f"{first}_", f"{first}_{rest.partition('_')[0]}_")
            for prefix in prefixes
            if _is_misspelt(start, prefix)
        )
        if name.startswith(prefixes) or any(one in known for one in meant):
            faults.append(unknown(f"the variable `{name}`", name, given[name], known))
    return faults


def _is_misspelt(typed: str, prefix: str) -> bool:
    """Whether `typed` is a slip for a prefix. A replaced letter is none: `slack_user` is the user's own."""
    return slips.is_slip(typed, prefix) and (len(typed) != len(prefix) or sorted(typed) == sorted(prefix))


def check_ports(ports: Iterable[tuple[str, int]]) -> list[Fault]:
    """A fault for each port that two services of a host use; `ports` are (variable or purpose, number)."""
    users: dict[int, list[str]] = {}
    for name, number in dict.fromkeys(ports):
        users.setdefault(number, []).append(name)
    return [
        Fault(
            f"port {number} is used twice: by " + " and ".join(f"`{name}`" for name in names),
            _other_port([name for name in names if name.startswith(OURS)][-1]),
        )
        for number, names in sorted(users.items())
        if len(names) > 1
    ]


def _other_port(variable: str) -> str:
    name, _, project = variable.partition(" of ")
    return f"give `{name}` another port in {f'the settings of `{project}`' if project else MODEL}"


def check_groups(
    groups: Groups,
    beat: bool,
    flower: bool,
    inventory: str = "INVENTORY",
    broker: str = "brokers",
    managed: Sequence[str] = (),
) -> Iterator[Fault]:
    """Yield faults for inventory groups that need a host and have none, and for exactly two hosts in
    `backends`. `beat` and `flower` say whether these run, `broker` is the broker's group, and `managed` are
    the groups that managed servers replace.
    """
    needed = {"backends": True, "workers": True, "scheduler": beat, "dashboard": flower, broker: True}
    needed |= dict.fromkeys(managed, False)
    own = {host for group in needed for host in groups.get(group, [])}
    for host in groups.get("monitoring", []):
        if own and host not in own:
            yield Fault(
                f"host {host} is in the group `monitoring` but in no other group of the stack",
                f"write a host of the stack into `monitoring`, such as {min(own)}",
            )
    for group, purpose in GROUPS.items():
        hosts = groups.get(group, [])
        if needed.get(group) and not hosts:
            message = f"the group `{group}`, which {purpose}, has no host"
            yield Fault(message, f"ansible-inventory -i {inventory} --graph")
        if len(hosts) == 2 and group == "backends":
            yield Fault(
                f"the group `backends` has 2 hosts ({', '.join(hosts)}): if one fails, the remaining "
                "sentinel is not a majority, and Redis does not fail over",
                "add a third host to the group `backends`, such as one that runs workers; or keep only one",
            )


def check_sentinel(groups: Groups, password: str) -> Iterator[Fault]:
    """A fault for a Redis password that Sentinel cannot read back from the file into which it writes it."""
    if len(groups.get("backends", [])) > 1 and UNWRITABLE.search(password):
        message = (
            "`stack_redis_password` contains a space or a quote, which Sentinel cannot store in its "
            "configuration"
        )
        yield Fault(message, "give it another one, or put one host in the group `backends`")


def check_contained(stack: StackVariables) -> Iterator[Fault]:
    """Yield faults when a stack in containers asks for what only hosts have: daily backups or the watcher."""
    if stack["stack_runs_on"] != "compose":
        return
    if stack["stack_backup"]:
        message = "`stack_backup` works on hosts only, and the stack runs in containers"
        yield Fault(
            message,
            "./inv backup --to DIR   # run this from cron on this machine, and write `stack_backup: {}`",
        )
    for name, without in WATCHER.items():
        if stack.get(name):
            message = f"`{name}` works on hosts only: in a container the watcher would need Docker's socket"
            hint = f"write `{name}: {without}`   # and let cron run `./inv status >/dev/null`"
            yield Fault(
                f"{message}, which gives control of the whole machine",
                f"{hint}: cron then mails you the problems",
            )


def check_accounts(stack: StackVariables, apps: Sequence[App]) -> Iterator[Fault]:
    """Faults for RabbitMQ users with the same name, or with the name `guest`, a user that is removed.

    Each application has a user.
    """
    users = {of_project(variable_of(app, "user"), app): app["user"] for app in apps if app["user"]}
    users |= {variable: user for variable in ACCOUNTS if (user := stack[variable])}
    for name in dict.fromkeys(users.values()):
        variables = [variable for variable, value in users.items() if value == name]
        if len(variables) > 1:
            listed = " and ".join(f"`{variable}`" for variable in variables)
            message = f"{listed} name the same RabbitMQ user, `{name}`: each needs its own permissions"
            yield Fault(message, f"give `{variables[-1]}` another name")
        if name == "guest":
            message = f"`{variables[0]}` is `guest`, an account that Rabbitry removes"
            yield Fault(message, f"give `{variables[0]}` another name")
