"""Resolves the variables that the roles get from a host's plan."""

from __future__ import annotations

import re
from collections.abc import Mapping
from contextlib import suppress
from functools import reduce
from operator import getitem

import yaml

from ..collection import TABLE
from ..fault import Fault
from ..inventory.broker import check_policies
from ..inventory.resolve import Resolver, Vars
from ..schema.option import Option
from ..schema.roles import take_wrong
from ..schema.written import LOADER
from . import role_overrides
from .gather import NO_PLAN_YET, PLAN, planned

ONLY_A_NAME = re.compile(r"\{\{ ([\w.]+) \}\}")


def role_variables(
    resolver: Resolver, options: Mapping[str, Option]
) -> tuple[list[Vars], list[Fault], list[Fault]]:
    """Resolve the role variables of `options` once for each application, and check those that the inventory
    sets. Returns (a dictionary of values for each application, a fault for each variable that cannot be
    resolved, a fault for each wrong one). A wrong one is left out of the values.
    """
    found, names = planned(resolver), list(options)
    known = {**resolver.given, **found.values, PLAN: found.plan or NO_PLAN_YET}
    table = yaml.load(TABLE.read_bytes(), LOADER)
    # A value from a vault is no `str`, and would be decrypted for the comparison.
    is_wired = {name: isinstance(known[name], str) and known[name] == table.get(name) for name in names}
    own = {name: option for name, option in options.items() if not is_wired[name]}
    if found.failures or not found.plan:
        values = resolver.values(names, known)[0]
        return [values], found.failures, take_wrong(values, own)
    by_application: list[Vars] = []
    faults: list[Fault] = []
    wrong: list[Fault] = []
    for app in found.plan["apps"]:
        parts = {PLAN: found.plan, "wiring_app": app, "wiring_app_roles": found.plan["by_app"][app["label"]]}
        wired = copy_resolved(table, found.values | parts)
        copied = {name: wired[name] for name in names if name in wired and name not in own}
        others = [name for name in names if name not in copied]
        values, unresolved = resolver.values(others, {**known, "wiring_app": app})
        wrong += take_wrong(values, own)
        by_application.append(copied | values)
        faults += [_of_setting(fault) if fault.subject not in own else fault for fault in unresolved]
        if not found.faults:
            changed = {name: values[name] for name in own if name in values}
            wrong += role_overrides.judge(changed, wired, found.plan["groups"], known["inventory_hostname"])
    if "brokers" in found.plan["groups"]:
        wrong += check_policies(found.stack, found.plan["broker"]["release"], known["inventory_hostname"])
    return by_application, faults, wrong


def _of_setting(fault: Fault) -> Fault:
    """Name what the user wrote, where table.yml reads a file for a role."""
    if fault.subject != "backup_key":
        return fault
    message = fault.message.replace("`backup_key` cannot be resolved", "`stack_backup.key` cannot be read")
    return Fault(message, "write the path of the key's file into `key` of `stack_backup`")


def copy_resolved(templates: Vars, resolved: Vars) -> Vars:
    """Look up in `resolved` the value of each variable whose template is only `{{ a.name }}`, as nearly all
    lines of table.yml are. Other variables are left out.

    Ansible would compile a template for each of them, which takes most of the time of preflight.
    """
    values = {}
    for name, template in templates.items():
        if isinstance(template, str) and (path := ONLY_A_NAME.fullmatch(template)):
            with suppress(KeyError, TypeError):
                values[name] = reduce(getitem, path[1].split("."), resolved)
    return values
