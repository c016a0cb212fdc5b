"""`env` and `dev` for a stack in containers, with a project that has no virtual environment."""

from __future__ import annotations

import json
import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path

import pytest

from tests.support.contained import UP, Contained
from tests.support.docker import run
from tests.support.repository import ROOT
from tests.support.wait import wait_until

pytestmark = [pytest.mark.hosts, pytest.mark.long]

SERVICES = ("stack-worker-default", "stack-beat")
HELPER = """\
[project]
name = "shop-helper"
version = "1"

[build-system]
requires = ["hatchling"]
build-backend = "hatchling.build"

[tool.hatch.build.targets.wheel]
only-include = ["shop_helper.py"]
"""
TASKS = 'import shop_helper\nfrom celery import Celery\n\napp = Celery("tasks")\n\n\n'
TASKS += "@app.task\ndef version():\n    return {}\n"
SEND = "from celery import Celery; print(Celery().send_task('tasks.version').get(120))"


@pytest.fixture
def shop(images: None, tmp_path: Path) -> Iterator[Contained]:
    (tmp_path / "code/helper").mkdir(parents=True)
    (tmp_path / "code/helper/pyproject.toml").write_text(HELPER)
    (tmp_path / "code/helper/shop_helper.py").touch()
    (tmp_path / "code/requirements.txt").write_text("celery\n./helper\n")
    (tmp_path / "code/tasks.py").write_text(TASKS.format(1))
    source = {"stack_app_source": str(tmp_path / "code"), "stack_app_module": "tasks"}
    stack = Contained.write(tmp_path / "inventory", **source)
    try:
        stack.inv("up", "--on", "compose", seconds=UP)
        yield stack
    finally:
        stack.forget()


def test_the_folder_runs_while_the_containers_rest_and_they_are_back_after_kill_9(
    shop: Contained, tmp_path: Path
) -> None:
    client = tmp_path / "client.sh"
    client.write_text(f'{shop.inv("env").out}\nexec "$@"')

    def version() -> str:
        return run(["sh", str(client), sys.executable, "-c", SEND], seconds=180).out.strip()

    def states() -> set[str]:
        services = json.loads(shop.inv("status", "--json").out)["services"]
        return {one["state"] for one in services if one["name"] in SERVICES}

    assert version() == "1"
    output, words = (
        tmp_path / "output",
        [sys.executable, str(ROOT / "tasks.py"), "dev", "-i", str(shop.inventory)],
    )
    with output.open("w") as stream, subprocess.Popen(words, stdout=stream, stderr=stream) as process:
        try:
            wait_until(lambda: " ready." in output.read_text() or process.poll() is not None, UP, "dev runs")
            (tmp_path / "code/tasks.py").write_text(TASKS.format(2))
            wait_until(lambda: output.read_text().count(" ready.") == 2, 120, "the save is taken up")
            assert version() == "2" and states() == {"resting"}
            shop.inv("doctor")
            assert "cannot run while `dev`" in shop.inv("up", check=False).text
        finally:
            process.kill()
            print(output.read_text())
    wait_until(lambda: states() == {"running"}, 180, "the containers are back", every=2)
    assert version() == "1"
