"""A stack's life in containers: up, smoke, nothing changes, down and up with its data, destroyed.

What is not marked as long is the fast case of the default run.
"""

from __future__ import annotations

import json
import shutil
from collections.abc import Iterator
from pathlib import Path

import pytest
import yaml

from rabbitry.smoke.probe_tasks import ProbeTasks
from tests.support import application
from tests.support.contained import UP, Contained
from tests.support.docker import docker
from tests.support.repository import ROOT
from tests.support.wait import wait_until

KEY = "kept by a user"

pytestmark = [pytest.mark.hosts, pytest.mark.steps]


@pytest.fixture(scope="module")
def stack(images: None, tmp_path_factory: pytest.TempPathFactory) -> Iterator[Contained]:
    """The one stack with untouched defaults, since `up` looks for other servers at the usual ports."""
    found = Contained.write(tmp_path_factory.mktemp("contained"), on_default_ports=True)
    try:
        yield found
    finally:
        found.forget()


@pytest.mark.long
def test_a_check_of_a_fresh_machine_tells_and_changes_nothing(stack: Contained) -> None:
    result = stack.inv("up", "--on", "compose", "--check")
    assert (
        "Start broker and backend" in result.out
        and "Write the configuration and programs of the containers" in result.out
    )
    assert stack.left() == {} and not (stack.environment.state / "compose").exists()


def test_up_proves_that_tasks_come_back(stack: Contained) -> None:
    result = stack.inv("up", "--on", "compose", seconds=UP)
    assert "2 of 2 queues carried a task" in result.err


def test_no_layer_of_the_build_keeps_the_variables(stack: Contained) -> None:
    assert (
        docker("image", "ls", "--all", "--quiet", f"--filter=label=rabbitry.private={stack.project}").out
        == ""
    )


def test_smoke_keeps_every_promise(stack: Contained) -> None:
    answer = json.loads(stack.inv("smoke", "--json").out)
    assert answer["kept"] and len(answer["promises"]) == 24


def test_a_second_up_changes_nothing(stack: Contained) -> None:
    before = {name: one["Id"] for name, one in stack.containers().items()}
    stack.inv("up", seconds=UP)
    assert stack.changed() == []
    assert {name: one["Id"] for name, one in stack.containers().items()} == before


def test_status_and_doctor_find_nothing_wrong(stack: Contained) -> None:
    status = json.loads(stack.inv("status", "--json").out)
    assert status["healthy"] and {one["state"] for one in status["services"]} == {"running"}
    assert json.loads(stack.inv("doctor", "--json").out)["findings"] == []


def test_run_starts_a_command_of_the_application(stack: Contained) -> None:
    program = "import os, sample, sys; print(sys.stdin.read(), os.getcwd()); sys.exit(7)"
    said = stack.inv("run", "--", "python", "-c", program, stdin="piped", check=False)
    assert (said.rc, said.out) == (7, "piped /opt/rabbitry/current\n"), said


def test_a_task_is_called_and_the_schedule_is_known(stack: Contained) -> None:
    application.check_call_and_schedule(stack.inv)


def test_a_failure_is_recorded_under_the_image(stack: Contained) -> None:
    assert stack.inv("call", "sample.tasks.add", "1", "null", check=False).rc == 1
    found = wait_until(
        lambda: json.loads(stack.inv("tasks", "--failed", "add", "--json").out)["failures"], 30
    )
    latest = next(one["latest"] for one in found if one["exception"] == "TypeError")
    assert latest["place"].startswith("sample/tasks.py:")
    assert stack.containers()["stack-worker-default"]["Config"]["Image"].endswith(f"-{latest['release']}")


def test_no_password_is_where_the_engine_shows_it(stack: Contained) -> None:
    secrets = json.loads(stack.environment.secrets.read_text(encoding="utf-8"))
    shown = json.dumps(stack.containers())
    assert [name for name, secret in secrets.items() if secret in shown] == []


def test_what_is_mounted_is_closed_to_others(stack: Contained) -> None:
    folder = stack.environment.state / "compose" / "files"
    modes = {path: path.stat().st_mode & 0o777 for path in folder.rglob("*")}
    assert modes and [str(path) for path, mode in modes.items() if mode & 0o027] == []


@pytest.mark.long
def test_a_worker_that_crashes_comes_back_and_its_task_is_done(stack: Contained) -> None:
    post, service = ProbeTasks(stack.clients()), "stack-worker-default"
    before = stack.containers()[service]
    letters = [post.send("sleep", 1.5, queue="default") for _ in range(4)]
    stack.crash(service)
    stack.wait_healthy(service, before)
    assert [post.answer(letter, seconds=60) for letter in letters] == [1.5] * 4


def test_logs_are_the_containers(stack: Contained) -> None:
    lines = stack.inv("logs", "worker", "--lines", "200").out.splitlines()
    assert lines and any("Task rabbitry.probe" in line for line in lines)


@pytest.mark.long
def test_down_waits_for_the_task_that_runs_and_up_finds_the_data(stack: Contained) -> None:
    def said() -> str:
        return docker("logs", stack.containers()["stack-worker-default"]["Id"]).text

    stack.clients().redis().set(KEY, "1")
    letter = ProbeTasks(stack.clients()).send("sleep", 12.0, queue="default")
    wait_until(lambda: f"[{letter.id}] received" in said(), 30, "the worker has the task")
    stack.inv("down", seconds=120)
    assert f"[{letter.id}] succeeded" in said()
    assert {one["State"]["Status"] for one in stack.containers().values()} == {"exited"}
    assert [name for name, one in stack.containers().items() if one["State"]["ExitCode"]] == []
    assert "the stack is stopped; hint: " in stack.inv("status", check=False).out
    stack.inv("up", seconds=UP)
    assert stack.clients().redis().get(KEY) == "1"


@pytest.mark.long
def test_up_ships_a_changed_task(stack: Contained, tmp_path: Path) -> None:
    source = shutil.copytree(ROOT / "roles/celery_app/files/sample", tmp_path / "sample")
    tasks, decisions = source / "sample/tasks.py", stack.variables
    tasks.write_text(tasks.read_text().replace("x + y", "x * y"))
    decisions.write_text(
        yaml.safe_dump(
            yaml.safe_load(decisions.read_text())
            | {"stack_app_source": str(source), "stack_queues": ["default", "math"]}
        )
    )
    stack.inv("up", seconds=UP)
    assert json.loads(stack.inv("call", "--json", "sample.tasks.add", "2", "3").out)["value"] == 6
    assert "checks passed" in stack.inv("smoke").text


def test_destroy_leaves_nothing(stack: Contained) -> None:
    stack.exec("stack-beat", "sh", "-c", "echo orders >/var/tmp/db.sqlite3")
    stack.inv("destroy", "--yes", seconds=180)
    (kept,) = (stack.environment.state / "data").glob("*/app/db.sqlite3")
    assert kept.read_text() == "orders\n"
    assert stack.left() == {}
    assert not (stack.environment.state / "compose").exists()
    assert list((stack.environment.state / "backup").glob("definitions-*.json"))


def test_nothing_of_it_stays_in_the_checkout() -> None:
    assert not (ROOT / "compose/.env").exists() or "contained" not in (ROOT / "compose/.env").read_text()
