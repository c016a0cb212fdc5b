"""When a new release is tried, runs its commands and is used, on two hosts; modules only note their calls."""

from __future__ import annotations

import json
from pathlib import Path
from typing import Any

import pytest

from rabbitry.stack.environment import ROOT
from tests.unit.shared.playbooks import stand_in_modules

pytestmark = pytest.mark.ci

# WANT_JSON: Ansible gives the arguments as a file of that format.
NOTING = """#!/usr/bin/python
# WANT_JSON
import json, os, sys
given = json.load(open(sys.argv[1]))
kept = {name: given.get(name) for name in ("home", "switch", "commands", "release", "names")}
with open(LOG, "a") as log:
    log.write(json.dumps([NAME, kept]) + "\\n")
failed = os.path.exists(f"{given.get('home')}/broken") and NAME == "release"
answer = {"failed": failed, "msg": "", "path": "/venvs/v1", "digest": "r1", "venv": "v1", "root": "/src"}
nothing = dict.fromkeys(("package", "identity", "existing", "shown", "lock", "wanted", "leading"), "")
print(json.dumps(answer | nothing | {"origin": {}, "files": {}, "packages": [], "wish": {}}))
"""
MODULES = ("packages", "place", "source", "venv", "release", "rollout", "services")
SITE = f"""
- hosts: all
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - ansible.builtin.set_fact: {{rabbitry: {{roles: [celery_app]}}, cacheable: true}}
    - ansible.builtin.include_tasks: {ROOT}/playbooks/tasks/build_applications.yml
- hosts: all
  gather_facts: false
  tasks:
    - ansible.builtin.include_tasks: {ROOT}/playbooks/tasks/run_release_commands.yml
      when: celery_app_release_commands | length > 0
"""
TURN = """
- hosts: workers:&rabbitry_in_turn
  gather_facts: false
  serial: 1
  tasks:
    - ansible.builtin.include_role: {name: rabbitry.stack.celery_app, tasks_from: replace_programs}
      vars: {celery_app_replace_programs_arguments: {by: up, part: workers, is_last: false}}
"""


def play(folder: Path, commands: list[str], in_turn: bool = False, broken: str = "") -> list[tuple[Any, ...]]:
    """What the plays of `up` did with a release on two hosts: (host, what)."""
    for name in ("one", "two"):
        (folder / name).mkdir()
    if broken:
        (folder / broken / "broken").touch()
    app = {"label": "app", "release_commands": commands, "packages": []}
    hosts = {
        name: {"celery_app_home": str(folder / name), "celery_app_release_first": name == "one"}
        for name in ("one", "two")
    }
    groups = ["workers", "rabbitry_stale", *(["rabbitry_in_turn"] if in_turn else [])]
    variables = {
        "celery_app_release_commands": commands, "celery_app_release_shared": True,
        "rabbitry_plan": {"apps": [app], "kept": [], "groups": "{{ group_names }}"},
        "wiring_released_apps": [app],
    }  # fmt: skip
    children = {name: {"hosts": hosts} for name in groups}
    children["brokers"] = {"hosts": {"one": None}}
    (folder / "site.yml").write_text(SITE + TURN)
    noting = NOTING.replace("LOG", repr(str(folder / "log")))
    modules = {name: noting.replace("NAME", repr(name)) for name in MODULES}
    done = stand_in_modules.play(folder, folder / "site.yml", modules, children, variables)
    assert bool(done.returncode) == bool(broken), done.stdout + done.stderr
    return [seen(*json.loads(line)) for line in (folder / "log").read_text().splitlines()]


def seen(name: str, given: dict[str, Any]) -> tuple[Any, ...]:
    """A call of a module: the host, what happened there, and with what."""
    host = Path(given["home"] or "one").name
    if name == "release":
        return host, "uses" if given["switch"] else "tries", *(given["commands"] or [])
    return host, name, *filter(None, given["names"] or [given["release"]])


def phases(told: list[tuple[Any, ...]]) -> list[set[tuple[Any, ...]]]:
    """What happened to releases and services, each time on both hosts or on one; their order is chance."""
    found: list[set[tuple[Any, ...]]] = []
    for one in told:
        if one[1] not in ("uses", "tries", "services", "rollout"):
            continue
        if found and {other[1:] for other in found[-1]} == {one[1:]} and one not in found[-1]:
            found[-1].add(one)
        else:
            found.append({one})
    return found


def both(*what: str) -> set[tuple[str, ...]]:
    return {("one", *what), ("two", *what)}


def test_commands_run_once_when_the_servers_run_and_before_any_host_uses_the_release(tmp_path: Path) -> None:
    assert phases(play(tmp_path, ["migrate"])) == [
        both("tries"),
        {("one", "services", "rabbitmq-server")},
        both("tries"),
        {("one", "tries", "migrate")},
        both("uses"),
    ]


def test_without_commands_nothing_waits_for_the_servers(tmp_path: Path) -> None:
    assert phases(play(tmp_path, [])) == [both("uses")]


def test_no_server_is_touched_for_a_release_that_one_host_cannot_import(tmp_path: Path) -> None:
    assert phases(play(tmp_path, ["migrate"], broken="two")) == [both("tries")]


@pytest.mark.parametrize("commands", [[], ["migrate"]])
def test_where_programs_are_replaced_in_turn_a_release_is_used_then(
    tmp_path: Path, commands: list[str]
) -> None:
    found = phases(play(tmp_path, commands, in_turn=True))
    assert found[-1] == both("rollout", "r1")
    assert not any(one[1] == "uses" for phase in found for one in phase)
    assert ({("one", "tries", "migrate")} in found) == bool(commands)
