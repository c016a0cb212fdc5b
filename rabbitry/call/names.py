"""The names of tasks and of the schedule's entries as they were last seen, for which no host is asked."""

from __future__ import annotations

import contextlib
import json
from collections.abc import Iterable
from typing import Literal

from ansible_collections.rabbitry.stack.plugins.module_utils.host import files
from ansible_collections.rabbitry.stack.plugins.module_utils.messages import slips

from rabbitry.stack.environment import Environment

Kind = Literal["tasks", "schedule"]
# {application: {kind: names}} from `call` and `schedule`, which also see a working folder and a table.
SEEN = "names.json"
# The reports of the trial imports, from plugin_utils/stack/application_facts.py.
REPORTS = "applications.json"


def known(environment: Environment, kind: Kind) -> dict[str, list[str]]:
    """Return each application's known task names or schedule entries, from files on this machine: those of
    its release, and those that `call` or `schedule` saw last.
    """
    seen = files.json_or_empty(environment.state / SEEN)
    reports = files.json_or_empty(environment.state / REPORTS)
    return {
        app: sorted({*seen.get(app, {}).get(kind, ()), *reports.get(app, {}).get("report", {}).get(kind, ())})
        for app in {**reports, **seen}
    }


def remember(environment: Environment, app: str, kind: Kind, names: Iterable[str]) -> None:
    before = files.json_or_empty(environment.state / SEEN)
    now = before | {app: before.get(app, {}) | {kind: sorted(names)}}
    if now != before:
        with contextlib.suppress(OSError):
            files.write(environment.state / SEEN, json.dumps(now).encode(), 0o600)


def nearest(name: str, names: Iterable[str]) -> str:
    """The one of `names` whose last part is that of the typed `name`, or a slip away from it; else ""."""
    last = name.rpartition(".")[2]
    near = [one for one in sorted(names) if slips.is_slip(last, one.rpartition(".")[2])]
    return min(near, key=lambda one: (not slips.is_slip(name, one), not one.endswith(last)), default="")
