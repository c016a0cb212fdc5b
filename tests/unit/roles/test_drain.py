"""`down --drain` stops beat first, and no worker before all tasks have ended; the modules are stand-ins."""

from __future__ import annotations

import json
from pathlib import Path

import pytest

from tests.support.repository import ROOT
from tests.unit.shared.playbooks.stand_in_modules import play

pytestmark = pytest.mark.ci

# Notes what it was called for; each look of `probe` finds one task less.
NOTING = """#!/usr/bin/python
# WANT_JSON
import json, sys
given = json.load(open(sys.argv[1]))
with open(LOG, "a") as log:
    log.write(json.dumps([NAME, given.get("names")]) + "\\n")
looks = sum(line.startswith('["probe"') for line in open(LOG))
left = {"rabbitmq": {"default": TASKS - looks}} if looks < TASKS else {}
print(json.dumps({"facts": {"tasks_left": left}}))
"""


@pytest.mark.parametrize(("tasks", "seconds", "ends"), [(3, 60, True), (99, 2, False)])
def test_workers_are_not_stopped_while_tasks_wait(
    tmp_path: Path, tasks: int, seconds: int, ends: bool
) -> None:
    modules = {
        name: NOTING.replace("LOG", repr(str(tmp_path / "log")))
        .replace("NAME", repr(name))
        .replace("TASKS", str(tasks))
        for name in ("services", "probe")
    }
    variables = {
        "stack_admin_user": "a",
        "rabbitry_drain": seconds,
        "rabbitry_plan": {
            "apps": [{"name": "", "beat": True}, {"name": "blog", "beat": False}],
            "accounts": {"passwords": {"admin": "b"}}, "redis": {"password": "c"},
        },
    }  # fmt: skip
    groups = {name: {"hosts": {"one": None}} for name in ("backends", "scheduler")}
    done = play(tmp_path, ROOT / "playbooks/steps/drain.yml", modules, groups, variables)
    assert (done.returncode == 0) is ends, done.stdout + done.stderr
    calls = [json.loads(line) for line in (tmp_path / "log").read_text().splitlines()]
    assert calls[0] == ["services", ["stack-beat"]]
    assert {name for name, _ in calls[1:]} == {"probe"}
    assert ends or "tasks still wait on host one" in done.stdout
