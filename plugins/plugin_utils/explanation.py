"""Takes from a module's result what explains it to the user, in the inventory's words."""

from __future__ import annotations

import re
from collections.abc import Callable, Mapping
from typing import Any

from ..module_utils.messages.hints import as_kept
from .schema.app_keys import DECISIONS, variable_for

# The variables of the roles, and the expressions that plugins/plugin_utils/plan/table.yml sets them to.
ROLE_VARIABLE = re.compile(r"\b(?:celery_(?:app|beat|worker)|flower|rabbitmq|redis|watch)_[a-z_]+\b")
WIRED = re.compile(r"\{\{ (?:wiring_app\.(?P<key>\w+)|(?P<variable>stack_\w+)|wiring_app_roles)")
# Variables that the plan derives from one key of an application.
PLANNED = {
    "celery_app_environment": "environment",
    "celery_app_index": "index",
    "celery_app_pools": "workers",
    "celery_app_user": "run_as",
}


def inventory_names(text: str, variables: Mapping[str, Any], application: str) -> str:
    """Replace the variables of roles in a text by the inventory's variables that set them.

    `variables` are unresolved. `application` is the name of the application that the text is about, "" when
    the stack has only one.
    """

    def inventory_name(match: re.Match[str]) -> str:
        wired = WIRED.match(str(variables.get(match[0], "")))
        key = wired and (wired["key"] or PLANNED.get(match[0]))
        if key and key in DECISIONS:
            return variable_for(key, application)
        return wired["variable"] if wired and wired["variable"] else match[0]

    return ROLE_VARIABLE.sub(inventory_name, text)


def explanation(result: Mapping[str, Any], host: str = "") -> dict[str, Any]:
    """Extract from a task's result what explains it to the user: msg, hint and log (lines), and its faults
    and notes, each with message, hint and log.

    A note is a fault that does not stop the run, and may have only a message. Each failed item of a loop
    becomes a fault. `remarks` are lines to print at once. Where a message calls its host by the result's
    `hostname`, it gets the inventory's name `host` instead.
    """
    faults = list(result.get("faults") or ())
    for item in result.get("results") or ():
        if isinstance(item, Mapping) and (item.get("failed") or item.get("unreachable")):
            inner = explanation({"hostname": result.get("hostname"), **item}, host)
            own = {"message": inner["msg"], "hint": inner["hint"], "log": inner["log"]}
            faults += inner["faults"] or [own]
    notes = [note if isinstance(note, Mapping) else {"message": note} for note in result.get("notes") or ()]
    log = result.get("log") or result.get("stderr_lines") or result.get("stdout_lines") or ()

    def renamed(message: object) -> str:
        if not (host and (hostname := result.get("hostname"))):
            return str(message)
        # Only the first: the application's own error may follow.
        own = re.compile(rf"\b(on|host) {re.escape(str(hostname))}(?![\w-]|\.\w)")
        return own.sub(lambda found: f"{found[1]} {host}", str(message), count=1)

    return {
        "msg": renamed(result.get("msg") or result.get("censored") or ""),
        "hint": as_kept(str(result.get("hint") or "")),
        "log": [str(line) for line in ([log] if isinstance(log, str) else log)][-200:],
        "faults": [
            {**fault, "message": renamed(fault.get("message", "")), "hint": as_kept(fault.get("hint") or "")}
            for fault in faults
        ],
        "notes": [{**note, "message": renamed(note.get("message", ""))} for note in notes],
        **({"remarks": [*map(renamed, result["remarks"])]} if result.get("remarks") else {}),
        **{key: result[key] for key in ("switched", "judged", "failed_before") if result.get(key)},
    }


def reworded(explained: Mapping[str, Any], reword: Callable[[str], str]) -> dict[str, Any]:
    """Return an `explanation` whose messages and hints, also those of its faults and notes, have passed
    through `reword`.
    """

    def of(fault: Mapping[str, Any]) -> dict[str, Any]:
        keys = (key for key in ("msg", "message", "hint") if isinstance(fault.get(key), str))
        return {**fault, **{key: reword(fault[key]) for key in keys}}

    return {**of(explained), **{key: [*map(of, explained[key])] for key in ("faults", "notes")}}
