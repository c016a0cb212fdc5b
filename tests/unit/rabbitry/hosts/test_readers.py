"""A command that only reads takes no lock, pushes no log out, and says which one changes the stack."""

from __future__ import annotations

import json
import os
import shutil
import subprocess
import sys
import threading
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager

import pytest

from rabbitry.ansible import logins, playbooks, run_log
from rabbitry.ansible.current_model import current
from rabbitry.errors import StackError
from rabbitry.stack import at_work
from rabbitry.stack.environment import ROOT, Environment
from tests.unit.shared.playbooks.small_checkout import PLAYBOOK, environment, no_password
from tests.unit.shared.stack.invocations import invocation
from tests.unit.shared.stack.stack_document import document

__all__ = ["environment", "no_password"]

pytestmark = pytest.mark.ci

HERE = {"ansible_connection": "local", "ansible_become": False, "ansible_python_interpreter": sys.executable}
# Stands in for a command that changes the stack, until its input ends.
CHANGING = """
import sys
from pathlib import Path
from rabbitry.stack import at_work
from rabbitry.stack.environment import Environment
from tests.unit.shared.stack.invocations import invocation
with at_work.around(Environment("local", Path(), Path(sys.argv[1])), invocation("deploy")):
    print(flush=True)
    sys.stdin.read()
"""


@pytest.fixture
def stack(environment: Environment) -> Environment:
    """An environment whose inventory was edited after its model was written."""
    environment.inventory.write_text(json.dumps({"workers": {"hosts": {"here": HERE}}}), encoding="utf-8")
    playbooks = environment.root / "playbooks"
    shutil.copy(ROOT / "playbooks/logins.yml", playbooks)
    (playbooks / "steps").mkdir()
    for name in ("describe", "steps/guard"):
        (playbooks / f"{name}.yml").write_text(PLAYBOOK, encoding="utf-8")
    environment.prepare()
    environment.stack.write_text(json.dumps(document()), encoding="utf-8")
    os.utime(environment.stack, (0, 0))
    return environment


@contextmanager
def deploying(stack: Environment):
    variables = {**os.environ, "PYTHONPATH": os.pathsep.join(sys.path)}
    command = [sys.executable, "-c", CHANGING, str(stack.root)]
    with subprocess.Popen(command, env=variables, stdin=subprocess.PIPE, stdout=subprocess.PIPE) as process:
        process.stdout.readline()
        yield process


def test_what_only_reads_runs_beside_a_change_and_beside_itself(stack: Environment) -> None:
    with run_log.new(stack, "site"), ThreadPoolExecutor() as pool:
        runs = [pool.submit(logins.read, stack) for _ in range(2)]
        runs.append(pool.submit(playbooks.run, playbooks.GUARD, stack))
        runs.append(pool.submit(playbooks.run, "site", stack, check=True))
        assert all(one.result() for one in runs)


def test_no_log_of_a_change_is_pushed_out(stack: Environment) -> None:
    changes = [stack.log / f"20200101-0000{number:02}-site.log" for number in range(run_log.KEPT_LOGS)]
    for path in changes:
        path.touch()
    logins.read(stack)
    assert run_log.logs(stack) == changes
    current(stack)
    for _ in range(30):
        with run_log.reading(stack, "site"):
            """As `up --check` does."""
    assert set(changes) < set(run_log.logs(stack)) and len(run_log.logs(stack)) == 2 * run_log.KEPT_LOGS


def test_during_a_change_the_model_stays_as_it_is(stack: Environment) -> None:
    with deploying(stack):
        assert current(stack).env
    with run_log.new(stack, "site"):
        assert current(stack).env
    assert not stack.is_described
    current(stack)
    assert stack.is_described


def test_a_change_waits_for_the_reader_that_writes_the_model(stack: Environment, monkeypatch) -> None:
    asked, acquired = threading.Semaphore(0), run_log._acquired
    with ThreadPoolExecutor() as pool:
        with run_log.new(stack, run_log.DESCRIBE):
            monkeypatch.setattr(run_log, "_acquired", lambda lock: asked.release() or acquired(lock))
            change = pool.submit(playbooks.run, "site", stack)
            assert all(asked.acquire(timeout=10) for _ in range(3))
        assert change.result().changed


@pytest.mark.parametrize(("command", "options"), [("status", {}), ("nodes", {}), ("up", {"check": True})])
def test_a_reader_names_the_change_for_as_long_as_it_lasts(stack, capsys, command, options) -> None:
    with deploying(stack) as process:
        with at_work.around(stack, invocation(command, **options)):
            assert [one.command for one in at_work.changes(stack)] == ["deploy"]
        assert f"`deploy` (pid {process.pid}) is changing the stack" in capsys.readouterr().err
        process.kill()
    with at_work.around(stack, invocation(command, **options)):
        assert capsys.readouterr().err == ""


def test_a_second_change_is_refused_with_the_name_of_the_first_command(stack: Environment) -> None:
    with (
        at_work.around(stack, invocation("up")),
        run_log.new(stack, "site"),
        pytest.raises(StackError) as caught,
    ):
        playbooks.run("site", stack)
    assert caught.value.message.startswith(f"`up` (pid {os.getpid()}) is in progress")
    assert not list(stack.state.glob("at-work*"))
