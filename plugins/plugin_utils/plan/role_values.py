"""Resolves the variables that the roles get from a host's plan."""

from __future__ import annotations

import re
from contextlib import suppress
from functools import reduce
from operator import getitem

from ..fault import Fault
from ..inventory.resolve import Resolver, Vars
from . import role_overrides
from .gather import NO_PLAN_YET, PLAN, planned

ONLY_A_NAME = re.compile(r"\{\{ ([\w.]+) \}\}")


def role_variables(resolver: Resolver, names: list[str]) -> tuple[list[Vars], list[Fault]]:
    """Resolve the role variables `names` once for each application. Returns (a dictionary of values for each
    application, a fault for each variable that cannot be resolved or would cut the stack's clients off).
    """
    found = planned(resolver)
    known = {**resolver.given, **found.values, PLAN: found.plan or NO_PLAN_YET}
    if found.failures or not found.plan:
        return [resolver.values(names, known)[0]], found.failures
    by_application: list[Vars] = []
    faults: list[Fault] = []
    for app in found.plan["apps"]:
        parts = {PLAN: found.plan, "wiring_app": app, "wiring_app_roles": found.plan["by_app"][app["label"]]}
        copied = copy_resolved({name: known[name] for name in names}, found.values | parts)
        others = [name for name in names if name not in copied]
        values, unresolved = resolver.values(others, {**known, "wiring_app": app})
        by_application.append(copied | values)
        faults += unresolved
    faults += role_overrides.judge(by_application[0], found.plan, known["inventory_hostname"])
    return by_application, faults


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
