"""The order in which the playbooks `deploy` and `rollback` replace programs; a stand-in notes the calls."""

from __future__ import annotations

import pytest
import yaml

from tests.support.repository import ROOT, load
from tests.unit.shared.playbooks import stand_in_modules

pytestmark = pytest.mark.ci

ROLLOUT = """#!/usr/bin/python
# WANT_JSON
import json, sys
given = json.load(open(sys.argv[1]))
with open({log!r}, "a") as log:
    print(given["home"], given["part"], given["release"], *given["smoke_tasks"], file=log)
print(json.dumps({{"judged": {{"work": {{"ended": 1, "failed": int(given["home"] in {failing!r})}}}}}}))
"""
GROUPS = {
    "two": {"workers": ["w1", "w2"], "scheduler": ["w1"]},
    "one": {"workers": ["w1"], "scheduler": ["w1"]},
}
OF_TWO = ["w1 workers new", "w2 workers new smoke", "w1 others new smoke"]


@pytest.mark.parametrize(
    ("playbook", "hosts", "failing", "calls", "fails"),
    [
        ("deploy", "two", ["w1"], OF_TWO, False),
        ("deploy", "two", ["w1", "w2"], OF_TWO, True),
        ("deploy", "one", [], ["w1 all new smoke"], False),
        ("rollback", "two", [], ["w1 workers old", "w1 others old smoke"], False),
    ],
)
def test_workers_come_first_and_a_deployment_needs_a_success(
    tmp_path, playbook, hosts, failing, calls, fails
):
    plays = load(f"playbooks/{playbook}.yml")
    names = [play["name"] for play in plays]
    plays = [
        play for play in plays[names.index("Replace the workers") :] if play["name"] != "Unlock the hosts"
    ]
    text = yaml.safe_dump(plays).replace("steps/", f"{ROOT}/playbooks/steps/")
    (tmp_path / "turns.yml").write_text(text)
    groups = {name: {"hosts": dict.fromkeys(members)} for name, members in GROUPS[hosts].items()}
    old = {"release": "old", "venv": "v"}
    variables = {
        "rabbitry_plan": {"apps": [{"label": "other"}, {"label": "app"}]},
        "rabbitry_app": "app",
        "rabbitry_pairs": {"w1": old},
        "celery_app_pair": old if playbook == "rollback" else {},
        "celery_app_home": "{{ inventory_hostname }}",
        "celery_app_smoke_tasks": ["smoke"],
        "__celery_app_release": {"digest": "new", "venv": "v"},
    }
    modules = {"rollout": ROLLOUT.format(log=str(tmp_path / "log"), failing=failing)}
    done = stand_in_modules.play(tmp_path, tmp_path / "turns.yml", modules, groups, variables)
    assert (bool(done.returncode), "no task has succeeded" in done.stdout) == (fails, fails), done
    assert (tmp_path / "log").read_text().splitlines() == calls
