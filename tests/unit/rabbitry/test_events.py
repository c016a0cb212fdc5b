"""A real playbook's events arrive typed: plays, results with hints and faults, a failure as a StackError."""

from __future__ import annotations

import json
import os
import signal
import stat
import subprocess
import sys
from contextlib import nullcontext, suppress
from typing import Any

import pytest
import yaml
from ansible_collections.rabbitry.stack.plugins.callback.events import explanation

from rabbitry import report
from rabbitry.ansible import host_lock, inventory, playbooks, run_log
from rabbitry.errors import Fault, StackError, paging
from rabbitry.events import Answers, Event, Play, Result, Task, Waiting, faults, notes, parse
from rabbitry.stack.environment import ROOT, Environment
from tests.support.wait import wait_until
from tests.unit.shared.playbooks.small_checkout import PLAYBOOK, environment, no_password

__all__ = ["environment", "no_password"]

pytestmark = pytest.mark.ci


def test_a_run_tells_what_happens(environment: Environment) -> None:
    seen: list[Event] = []
    run = playbooks.run("site", environment, listen=seen.append)
    assert [type(event) for event in seen] == [Play, Task, Result, Task, Result, Answers]
    said = seen[2]
    assert isinstance(said, Result)
    assert (said.host, said.task, said.status, said.log) == ("here", "Say it", "changed", ("nothing",))
    assert 0 < said.seconds < 30
    assert run.changed == (said,)
    assert stat.S_IMODE(run.log.stat().st_mode) == 0o600
    assert "PLAY [Broker]" in run.log.read_text(encoding="utf-8")


def test_a_play_tells_whether_its_hosts_come_in_their_turn(environment: Environment) -> None:
    playbook = environment.root / "playbooks" / "site.yml"
    playbook.write_text(
        PLAYBOOK + PLAYBOOK.replace("hosts: all", "hosts: all\n  serial: [1]"), encoding="utf-8"
    )
    seen: list[Event] = []
    playbooks.run("site", environment, listen=seen.append)
    plays = [event for event in seen if isinstance(event, Play)]
    assert plays == [Play("Broker"), Play("Broker", in_turn=True)]


def test_a_failed_task_is_an_error_with_its_words(environment: Environment) -> None:
    with pytest.raises(StackError) as caught:
        playbooks.run("site", environment, extra={"word": "$HOME 'x'"})
    log = run_log.logs(environment)[-1]
    assert caught.value.faults == (Fault("`Refuse` failed on here: no such luck", paging(log)),)


def test_a_slow_sudo_on_this_machine_is_not_blamed_on_ssh(environment: Environment) -> None:
    sudo = environment.root / "sudo"
    sudo.write_text("#!/bin/sh\nread never\n", encoding="utf-8")
    sudo.chmod(0o755)
    become = {"ansible_become": True, "ansible_become_user": "nobody", "ansible_become_exe": str(sudo)}
    with pytest.raises(StackError) as caught:
        playbooks.run("site", environment, extra={**become, "ansible_local_become_success_timeout": 1})
    assert [fault.hint.split("   #")[0] for fault in caught.value.faults] == ["time sudo true"]


ANSWERING = """
- hosts: all
  gather_facts: false
  tasks:
    - ansible.builtin.fail:
      when: inventory_hostname == broken
    - ansible.builtin.command: printf '%s' '{% raw %}{{ 1 + 1 }}{% endraw %}'
      register: said
    - ansible.builtin.set_stats:
        data:
          rabbitry_answers: "{{ {inventory_hostname: {'log': said.stdout}} }}"
"""


@pytest.mark.parametrize("broken", ["", "two"])
def test_each_host_answers_unchanged_also_when_another_fails(environment: Environment, broken: str) -> None:
    hosts = yaml.safe_load(environment.inventory.read_text())["all"]["hosts"]
    hosts = {name: dict(hosts["here"]) for name in ("one", "two", "three", "four")}
    environment.inventory.write_text(yaml.safe_dump({"all": {"hosts": hosts}}))
    (environment.root / "playbooks/site.yml").write_text(ANSWERING)
    wanted = {name: {"log": "{{ 1 + 1 }}"} for name in hosts if name != broken}
    seen: list[Event] = []
    with pytest.raises(StackError) if broken else nullcontext():
        assert (
            playbooks.run("site", environment, extra={"broken": broken}, listen=seen.append).answers == wanted
        )
    assert seen[-1] == Answers(wanted)


BEGINS = f"""
- hosts: all
  gather_facts: false
  tasks:
    - name: {playbooks.BEGINS}
      ansible.builtin.debug:
    - name: Refuse
      ansible.builtin.fail:
      when: word is defined
"""


@pytest.mark.parametrize(("fails", "check"), [(True, False), (False, False), (True, True)])
def test_hosts_are_told_when_a_run_that_failed_is_at_work_no_more(
    environment: Environment, monkeypatch: pytest.MonkeyPatch, fails: bool, check: bool
) -> None:
    told: list[Any] = []
    monkeypatch.setattr(
        host_lock, "mark", lambda _, hosts, state, *more, **named: told.append((hosts, state)) or {}
    )
    (environment.root / "playbooks/site.yml").write_text(BEGINS)
    with pytest.raises(StackError) if fails else nullcontext():
        playbooks.run("site", environment, check=check, extra={"word": "x"} if fails else {})
    assert told == ([(["here"], "free")] if fails and not check else [])


@pytest.mark.parametrize("playbook", ["steps/lock", "steps/begin_change"])
def test_a_run_begins_with_the_task_that_is_looked_for(playbook: str) -> None:
    plays = yaml.safe_load((ROOT / f"playbooks/{playbook}.yml").read_text())
    tasks = [task for play in plays for task in play.get("tasks", ())]
    marking = [task for task in tasks if task.get("rabbitry.stack.seal", {}).get("state", "free") != "free"]
    assert {task["name"] for task in marking} == {playbooks.BEGINS}


def test_a_play_tells_that_it_is_an_inner_one_and_what_its_success_means(environment: Environment) -> None:
    marked = PLAYBOOK.replace(
        "hosts: all", "hosts: all\n  vars: {rabbitry_inner: true, rabbitry_outcome: ready}"
    )
    (environment.root / "playbooks/site.yml").write_text(marked)
    heard: list[Any] = []
    playbooks.run("site", environment, listen=heard.append)
    assert heard[0] == Play("Broker", is_inner=True, outcome="ready")


def test_a_playbook_that_cannot_start_is_an_error_with_the_end_of_the_log(environment: Environment) -> None:
    with pytest.raises(StackError, match="the playbook `broken` exited with status") as caught:
        playbooks.run("broken", environment)
    assert "taskz" in " ".join(caught.value.log)
    assert caught.value.hint == paging(run_log.logs(environment)[-1])


WIRING = """
stack_app_module: sample
stack_redis_port: 6379
wiring_apps: [{name: "", module: sample}]
wiring_app: "{{ wiring_apps | first }}"
celery_app_module: "{{ wiring_app.module }}"
redis_port: "{{ stack_redis_port }}"
celery_app_uv: "{{ wiring_uv }}"
"""
FAILING = """
- hosts: all
  gather_facts: false
  tasks:
    - ansible.builtin.include_tasks: fail.yml
      loop: "{{ wiring_apps | default([{'name': ''}]) }}"
      loop_control: {loop_var: wiring_app}
"""
SAID = "set celery_app_module, redis_port or celery_app_uv"


@pytest.mark.parametrize(
    ("wiring", "said"),
    [
        (WIRING, "set stack_app_module, stack_redis_port or celery_app_uv"),
        (
            WIRING.replace('name: ""', "name: shop"),
            "set stack_apps (shop).module, stack_redis_port or celery_app_uv",
        ),
        (
            WIRING.replace('name: ""', "name: shop, project: true"),
            "set stack_app_module, stack_redis_port or celery_app_uv",
        ),
        # Who uses the roles alone knows nothing of the inventory's decisions.
        ("celery_app_module: shop\n", SAID),
    ],
)
def test_a_failure_is_told_in_the_words_of_the_inventory(
    environment: Environment, wiring: str, said: str
) -> None:
    folder = environment.root / "inventory" / "group_vars"
    folder.mkdir()
    (folder / "all.yml").write_text(wiring, encoding="utf-8")
    (environment.root / "playbooks/site.yml").write_text(FAILING, encoding="utf-8")
    task = f"- name: Refuse\n  ansible.builtin.fail: {{msg: '{SAID}'}}\n"
    (environment.root / "playbooks/fail.yml").write_text(task, encoding="utf-8")
    with pytest.raises(StackError) as caught:
        playbooks.run("site", environment)
    assert caught.value.message == f"`Refuse` failed on here: {said}"


def test_an_unreadable_inventory_is_an_error(environment: Environment) -> None:
    environment.inventory.write_text("all: [\n", encoding="utf-8")
    with pytest.raises(StackError, match=r"inventory/local\.yml`, line 2, column 1: "):
        playbooks.run("site", environment)


def test_an_inventory_of_this_machine_is_local(environment: Environment) -> None:
    assert inventory.is_local(environment)
    environment.inventory.write_text("all:\n  hosts:\n    far.example.org:\n", encoding="utf-8")
    assert not inventory.is_local(environment)


def test_one_run_at_a_time(environment: Environment) -> None:
    with run_log.new(environment, "site"), pytest.raises(StackError) as caught:
        playbooks.run("site", environment)
    assert caught.value.message == f"`site` (pid {os.getpid()}) is in progress in the environment `local`"


WAITING = """
- hosts: all
  gather_facts: false
  tasks:
    - ansible.builtin.command: cat {{ inventory_dir }}/gate
"""
VERB = """
import sys
from pathlib import Path
from rabbitry.ansible import playbooks
from rabbitry.controller import sudo
from rabbitry.stack.environment import Environment
sudo.password = lambda: None
root = Path(sys.argv[1])
playbooks.run("site", Environment("local", root / "inventory/local.yml", root))
"""


@pytest.mark.parametrize("kill", [os.kill, os.killpg], ids=["the command", "the playbook too"])
def test_a_playbook_ends_with_its_killed_command_and_the_next_one_waits_for_that(
    environment: Environment, kill
) -> None:
    (environment.root / "playbooks/site.yml").write_text(WAITING, encoding="utf-8")
    gate = environment.root / "inventory/gate"
    os.mkfifo(gate)
    variables = {**os.environ, "PYTHONPATH": os.pathsep.join(sys.path)}
    verb = subprocess.Popen(
        [sys.executable, "-c", VERB, str(environment.root)], env=variables, process_group=0
    )
    with gate.open("w") as waiting:  # its task reads there now, until this block ends
        with pytest.raises(StackError, match=rf"pid {verb.pid}\)"), run_log.new(environment, "site"):
            """Two playbooks at once would disturb each other."""
        kill(verb.pid, signal.SIGKILL)
        verb.wait()
        with run_log.new(environment, "site"):
            wait_until(lambda: is_unread(waiting.fileno()), 30, "the playbook's task has ended")


def is_unread(pipe: int) -> bool:
    with suppress(BrokenPipeError):
        return not os.write(pipe, b"\n")
    return True


BEGINNING = f"""
- hosts: all
  gather_facts: false
  tasks:
    - name: {playbooks.BEGINS}
      ansible.builtin.debug:
    - ansible.builtin.command: cat {{{{ inventory_dir }}}}/gate
"""


@pytest.mark.parametrize("upgrades", [False, True])
def test_a_long_task_has_its_mark_renewed_and_a_wait_printed_once(environment, monkeypatch, capsys, upgrades):
    playbook = BEGINNING.replace(playbooks.BEGINS, "Preflight") if upgrades else BEGINNING
    (environment.root / "playbooks/site.yml").write_text(playbook, encoding="utf-8")
    gate, asked = environment.root / "inventory/gate", list[Any]()
    os.mkfifo(gate)

    def mark(environment: Environment, hosts: list[str], state: str, *more: object, **named: object):
        if not asked:
            asked.append((hosts, state))
            gate.write_text("")
        return {"here": "waiting for a lock"}

    monkeypatch.setattr(host_lock, "RENEWAL", 0.05)
    monkeypatch.setattr(host_lock, "mark", mark)
    progress = report.Progress()
    playbooks.run("site", environment, extra={"rabbitry_upgrade": upgrades}, listen=progress.hear)
    assert capsys.readouterr().err == "  here: waiting for a lock\n"
    progress.hear(Waiting("here", "waiting for a lock"))
    assert capsys.readouterr().err == ""
    assert asked == [(["here"], "renewed")]


def test_old_logs_go(environment: Environment) -> None:
    environment.prepare()
    for number in range(30):
        (environment.log / f"20200101-0000{number:02}-site.log").touch()
    with run_log.new(environment, "site") as (newest, _):
        assert run_log.logs(environment)[-1] == newest
    assert len(run_log.logs(environment)) == run_log.KEPT_LOGS


def test_faults_of_modules_are_kept_whole_and_once() -> None:
    line = (
        '{"event": "result", "host": "%s", "task": "Check", "status": "failed", "seconds": 0.1, '
        '"msg": "2 faults", "hint": "", "log": [], "faults": '
        '[{"message": "port 5672 is taken", "hint": "ss -ltnp"}, '
        '{"message": "no space", "log": ["df"]}]}'
    )
    results = [parse(line % host) for host in ("a", "b")]
    assert faults(result for result in results if isinstance(result, Result)) == [
        Fault("port 5672 is taken", "ss -ltnp"),
        Fault("no space", "", ("df",)),
    ]


def test_notes_of_modules_arrive_once_whoever_makes_them() -> None:
    told = explanation({"notes": ["a remark", {"message": "`A` has no effect", "hint": "rename it"}]})
    line = json.dumps(
        {"event": "result", "task": "Check", "status": "ok", "seconds": 0.1, "host": "HOST", **told}
    )
    results = [parse(line.replace("HOST", host)) for host in ("a", "b")]
    assert notes(result for result in results if isinstance(result, Result)) == [
        Fault("a remark", ""),
        Fault("`A` has no effect", "rename it"),
    ]
    assert explanation({})["notes"] == []


def test_an_unknown_event_is_passed_over() -> None:
    assert parse('{"event": "weather"}') is None


def test_failed_items_of_a_loop_become_faults() -> None:
    results = [{"msg": "fine"}, {"failed": True, "msg": "no such file", "hint": "ls", "log": "a"}]
    told = explanation({"msg": "One or more items failed", "results": results})
    assert told["faults"] == [{"message": "no such file", "hint": "ls", "log": ["a"]}]


def test_only_the_end_of_a_long_log_is_told() -> None:
    told = explanation({"stderr_lines": [str(number) for number in range(270)]})
    assert told["log"] == [str(number) for number in range(70, 270)]


def test_a_warning_that_differs_only_in_its_host_comes_once() -> None:
    def result(host: str) -> Result:
        own = Fault(f"host {host} listens at 0.0.0.0", "a firewall")
        return Result(host, "check", "ok", 0, "", "", (), (), (own, Fault("web1 has no backup")))

    assert notes(map(result, ["web1", "web10", "web2"])) == [
        Fault("host web1 listens at 0.0.0.0; the same on web10, web2", "a firewall"),
        Fault("web1 has no backup"),
    ]
