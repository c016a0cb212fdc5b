"""The order in which the playbooks replace programs, and their way back; a stand-in notes the calls."""

from __future__ import annotations

import pytest
import yaml

from tests.support.repository import ROOT, load
from tests.unit.shared.playbooks import stand_in_modules

pytestmark = pytest.mark.ci

# `answers` has what some calls answer, by the line that is noted for them.
ROLLOUT = """#!/usr/bin/python
# WANT_JSON
import json, sys
given = json.load(open(sys.argv[1]))
line = " ".join([given["home"], given["part"], given["release"] or "back", *given["smoke_tasks"]])
print(line, file=open({log!r}, "a"))
usual = {{"release": given["release"] or "before", "judged": {{"work": {{"ended": 1, "failed": 0}}}}}}
print(json.dumps(usual | {answers!r}.get(line, {{}})))
"""
NOTHING = "#!/usr/bin/python\n# WANT_JSON\nprint('{}')\n"
NO_SUCCESS = {"judged": {"work": {"ended": 1, "failed": 1}}}
FAILS, DIES = {"failed": True, "msg": "its tasks fail"}, {"unreachable": True, "msg": "gone"}
FORTH = ["w1 workers new", "w2 workers new", "w3 workers new smoke", "w1 others new"]
BACK = ["w1 workers back", "w2 workers back", "w3 workers back smoke", "w1 others back"]


def play(folder, playbook, answers, workers=("w1", "w2", "w3"), **given):
    """Run the plays from the first turn on; returns the ended process and the calls of `rollout`."""
    plays = load(f"playbooks/{playbook}.yml")
    first = next(
        index for index, one in enumerate(plays) if one["name"] in ("Replace the workers", "Go back")
    )
    for one in plays:
        if imported := one.get("ansible.builtin.import_playbook"):
            one["ansible.builtin.import_playbook"] = str((ROOT / f"playbooks/{playbook}").parent / imported)
    (folder / "turns.yml").write_text(
        yaml.safe_dump([one for one in plays[first:] if "ock" not in one["name"]])
    )
    members = {"workers": workers, "scheduler": ["w1"], "rabbitry_guarded": workers}
    members |= dict.fromkeys(["rabbitry_stale", "rabbitry_in_turn"], workers)
    groups = {name: {"hosts": dict.fromkeys(hosts)} for name, hosts in members.items()}
    wiring, new = load("plugins/plugin_utils/plan/wiring.yml"), {"digest": "new", "venv": "v"}
    variables = {
        **{name: wiring[name] for name in ("wiring_goes_back", "wiring_replaced_apps", "celery_app_pair")},
        "rabbitry_plan": {"apps": [{"label": "other"}, {"label": "app"}]},
        "rabbitry_app": "app",
        "celery_app_home": "{{ inventory_hostname }}",
        "celery_app_smoke_tasks": ["smoke"],
        "__celery_app_release": new,
    }
    modules = {"rollout": ROLLOUT.format(log=str(folder / "log"), answers=answers)}
    modules |= dict.fromkeys(("seal", "document", "preflight", "model", "place"), NOTHING)
    done = stand_in_modules.play(folder, folder / "turns.yml", modules, groups, variables | given)
    assert (folder / "log").exists(), done
    return done, (folder / "log").read_text().splitlines()


@pytest.fixture(autouse=True)
def by_hand(monkeypatch):
    monkeypatch.delenv("RABBITRY_BY_COMMAND", raising=False)


@pytest.mark.parametrize("failing", [1, 3])
def test_workers_come_first_and_a_deployment_needs_a_success(tmp_path, failing):
    done, calls = play(tmp_path, "deploy", dict.fromkeys(FORTH[:failing], NO_SUCCESS))
    assert bool(done.returncode) == ("no task has succeeded" in done.stdout) == (failing == 3), done
    assert calls == FORTH


def test_the_only_host_with_workers_restarts_beat_with_them(tmp_path):
    done, calls = play(tmp_path, "deploy", {}, ["w1"])
    assert (done.returncode, calls) == (0, ["w1 all new smoke"]), done


@pytest.mark.parametrize("failing", [2, 4])
def test_by_hand_no_host_follows_one_that_fails_and_all_go_back(tmp_path, failing):
    done, calls = play(tmp_path, "deploy", {FORTH[failing - 1]: FAILS})
    assert (done.returncode, calls) == (2, [*FORTH[:failing], *BACK]), done
    assert "its tasks fail; release before runs on w" in done.stdout, done
    assert "another host has failed; release before runs on w3" in done.stdout, done


def test_by_hand_the_others_go_back_if_a_host_dies_or_cannot_go_back(tmp_path):
    done, calls = play(tmp_path, "deploy", {FORTH[1]: DIES, BACK[0]: FAILS})
    assert done.returncode and calls == [*FORTH[:2], BACK[0], BACK[2]], done
    assert "host w2 cannot be reached" in done.stdout and "runs on w3" in done.stdout, done
    assert "runs on w1" not in done.stdout and "runs on w2" not in done.stdout, done


def test_a_command_gets_the_failure_at_once_for_its_own_way_back(tmp_path, monkeypatch):
    monkeypatch.setenv("RABBITRY_BY_COMMAND", "1")
    done, calls = play(tmp_path, "deploy", {FORTH[1]: FAILS})
    assert (done.returncode, calls) == (2, FORTH[:2]), done


def test_a_rollback_takes_the_hosts_that_it_names(tmp_path):
    done, calls = play(tmp_path, "rollback", {}, rabbitry_pairs={"w1": {"release": "old", "venv": "v"}})
    assert (done.returncode, calls) == (0, ["w1 workers old", "w1 others old"]), done
