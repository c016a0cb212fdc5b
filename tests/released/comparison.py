"""Compares interfaces: one sentence for each thing of an earlier release that no longer works as it did."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping, Sequence
from typing import Any

# Parts of an interface, each with what one thing in it is called.
NAMES = {
    "groups": "the inventory's group `{}`",
    "host_variables": "the host variable `{}`",
    "playbooks": "the playbook `{}`",
    "environment": "the environment variable `{}` of an application",
    "imports": "`{}`, which applications import,",
    "metrics": "the metric `{}`",
    "alerts": "the alert rule `{}`",
    "web_hook": "the web hook's key `{}`",
}
OPTIONS = {
    "verbs": "`./inv {}`",
    "inventory": "the inventory's {}",
    "roles": "the role's entry point `{}`",
    "modules": "the module `{}`",
}
FUNCTIONS = {"filters": "the filter `{}`", "functions": "the function `{}`"}

# Other types that take every value of a type.
WIDER = {
    "int": ("float", "raw"),
    "float": ("raw",),
    "bool": ("raw",),
    "str": ("path", "raw"),
    "path": ("str", "raw"),
    "list": ("raw",),
    "dict": ("raw",),
}
# Says which release of a package is installed: a newer one is what an update is for.
PINNED = re.compile(r"_(version|set)$")
# Defaults that gave a wrong result: name, released default and correction. CHANGELOG.md has a row for each.
# `redis` replaced a result backend of the application's own; `auto` differs only for such an application.
# The role celery_worker ran no task that a plain application sent; a host that has these values keeps them.
CORRECTED = [
    ("stack_app_results", "redis", "auto"),
    # A failed task could not be sent again.
    *((f"{prefix}_keep_failed_arguments", False, True) for prefix in ("stack", "celery_app")),
    ("celery_worker_workers", [{"name": "default", "queues": ["default"]}], [{"name": "default"}]),
    ("celery_worker_longest_task", 300, 0),
    ("celery_worker_time_limit", 300, None),
    ("celery_app_own_queues", False, None),
    *((f"{role}_module", "sample", None) for role in ("celery_worker", "celery_beat", "flower")),
]

GONE = "is gone: keep the old name working, beside the new one"
NARROWER = "go on accepting what it accepted"
MISSING = "must be given and could be left out: let it be left out"
NEEDED = "is new and must be given: let it be left out"
MOVED = "is gone or has another place: keep its name and place, and add new ones at the end"
DEFAULT = "keep that default, and let something new ask for the other behaviour"

Part = Mapping[str, Any]


def faults(was: Part, now: Part) -> list[str]:
    """What worked with the interface `was` and does not with `now`."""
    found: list[str] = []
    for part, thing in NAMES.items():
        found += [f"{thing.format(name)} {GONE}" for name in was.get(part, ()) if name not in now[part]]
    for parts, compare in ((OPTIONS, options), (FUNCTIONS, parameters)):
        for part, thing in parts.items():
            for name, content in was[part].items():
                if name in now[part]:
                    found += compare(thing.format(name), content, now[part][name])
                else:
                    found.append(f"{thing.format(name)} {GONE}")
    return found


def options(owner: str, was: Part, now: Part) -> Iterator[str]:
    """Of all that an owner takes by name; what is new must not be needed."""
    for name, option in was.items():
        if name in now:
            yield from _option(name, f"`{name}` of {owner}", option, now[name])
        else:
            yield f"`{name}` of {owner} {GONE}"
    for name in sorted(now.keys() - was.keys()):
        if now[name].get("required"):
            yield f"`{name}` of {owner} {NEEDED}"


def _option(name: str, label: str, was: Part, now: Part) -> Iterator[str]:
    if now["type"] not in (was["type"], *WIDER.get(was["type"], ())):
        yield f"{label} takes the type {now['type']} and took {was['type']}: {NARROWER}"
        return
    if lost := _lost_values(was, now):
        yield f"{label} no longer takes {lost}: {NARROWER}"
    if now.get("required") and not was.get("required"):
        yield f"{label} {MISSING}"
    for flag in was.get("flags", ()):
        if flag not in now["flags"]:
            yield f"`{flag}` for {label} {GONE}"
    if was.get("word") and not now.get("word"):
        yield f"{label} is no longer given by a bare word: {NARROWER}"
    # What is an expression now has no default that could be compared.
    if was.get("default") is not None:
        yield from _default(name, label, was["default"], now.get("default", was["default"]))
    if "elements" in was and "elements" in now:
        yield from _option(name, f"an entry in {label}", was["elements"], now["elements"])
    if "options" in was and "options" in now:
        yield from options(label, was["options"], now["options"])


def _default(name: str, label: str, was: Any, now: Any) -> Iterator[str]:
    if now != was and not PINNED.search(name) and (name, was, now) not in CORRECTED:
        yield f"{label} is `{now}` by default and was `{was}`: {DEFAULT}"


def _lost_values(was: Part, now: Part) -> str:
    """What an option of the same type accepted and refuses now, in words; "" for nothing."""
    if "choices" in now:
        if "choices" not in was:
            return f"anything but {_listed(now['choices'])}"
        if lost := [choice for choice in was["choices"] if choice not in now["choices"]]:
            return _listed(lost)
    if "minimum" in now and now["minimum"] > was.get("minimum", float("-inf")):
        return f"less than {now['minimum']}"
    if "maximum" in now and now["maximum"] < was.get("maximum", float("inf")):
        return f"more than {now['maximum']}"
    if was.get("empty") and not now.get("empty") and now["type"] != "raw":
        return "an empty value"
    if "options" in now and "options" not in was:
        return f"other keys than {_listed(now['options'])}"
    return ""


def _listed(values: Sequence[Any] | Part) -> str:
    return ", ".join(f"`{value}`" for value in values)


def parameters(function: str, was: Sequence[Part], now: Sequence[Part]) -> Iterator[str]:
    """Of a function that may be called by position and by name."""
    for place, one in enumerate(was):
        label = f"the parameter `{one['name']}` of {function}"
        if place >= len(now) or now[place]["name"] != one["name"]:
            yield f"{label} {MOVED}"
        elif "default" in one and "default" not in now[place]:
            yield f"{label} {MISSING}"
        elif "default" in one:
            yield from _default(one["name"], label, one["default"], now[place]["default"])
    for one in now[len(was) :]:
        if "default" not in one:
            yield f"the parameter `{one['name']}` of {function} {NEEDED}"
