"""With the installed command, projects join a stack in containers, and one of them leaves it."""

from __future__ import annotations

import shutil
from collections.abc import Iterator
from dataclasses import dataclass, field
from pathlib import Path

import pytest

from tests.support.contained import UP, Called
from tests.support.docker import Result, run
from tests.support.released.tool import local, wheel

pytestmark = [pytest.mark.hosts, pytest.mark.long, pytest.mark.steps]

TASKS = 'from celery import Celery\napp = Celery("tasks", backend="redis://")\n'
TASKS += '@app.task\ndef whose():\n    return "NAME"\n'
CALL = "from tasks import whose; print(whose.delay().get(60))"


@dataclass
class Home:
    """The folder with the projects, their stack, and its containers while it has one project."""

    folder: Path
    stack: Called
    before: dict[str, str] = field(default_factory=dict)

    def call(self, project: str, *words: str) -> Result:
        inside = ["sh", "-c", 'cd "$0" && exec "$@"', str(self.folder / project)]
        return run([*inside, *self.stack.program, *words], seconds=UP)

    def add(self, name: str) -> str:
        (self.folder / name).mkdir()
        (self.folder / name / "tasks.py").write_text(TASKS.replace("NAME", name))
        self.call(name, "init", "--join", self.stack.inventory.stem)
        with (self.folder / name / ".rabbitry/settings.yml").open("a") as settings:
            settings.write("stack_programs: [{name: web, command: python -m http.server, port: 8000}]\n")
        return self.call(name, "up").text

    def containers(self) -> dict[str, str]:
        return {name: one["State"]["StartedAt"] for name, one in self.stack.containers().items()}


@pytest.fixture(scope="module")
def home(images: None, tmp_path_factory: pytest.TempPathFactory) -> Iterator[Home]:
    folder, team = tmp_path_factory.mktemp("home"), tmp_path_factory.mktemp("team")
    program = str(local(folder, wheel(folder / "wheel")))
    run(["sh", "-c", f"cd {team} && {program} init"], seconds=60)
    stack = Called.new(team, (program,))
    # The projects' Flowers would have the ports after the free one.
    with (team / f"inventory/group_vars/{stack.inventory.name}").open("a") as variables:
        variables.write("stack_flower_enabled: false\n")
    try:
        yield Home(folder, stack)
    finally:
        stack.forget()


def test_the_sample_runs(home: Home) -> None:
    home.stack.inv("up", "--on", "compose", seconds=UP)


def test_it_gives_way_to_the_first_project(home: Home) -> None:
    assert "`stack_programs` of `shop` are left out" in home.add("shop")
    home.before = home.containers()
    assert {name for name in home.before if "stack" in name} == {
        "stack-worker-shop-default",
        "stack-beat-shop",
    }


def test_a_second_one_comes_although_the_first_ones_folder_is_gone(home: Home) -> None:
    shutil.rmtree(home.folder / "shop")
    home.add("blog")
    assert home.call("blog", "run", "--", "python", "-c", CALL).out.strip() == "blog"
    assert home.containers().items() > home.before.items()


def test_it_goes_with_its_data_and_the_first_one_works_on(home: Home) -> None:
    assert any("blog" in name for name in home.stack.left()["volumes"])
    home.call("blog", "destroy", "--yes", "--delete-data")
    assert home.containers() == home.before
    assert not any("blog" in name for name in home.stack.left()["volumes"])
    assert home.stack.inv("run", "--", "python", "-c", CALL).out.strip() == "shop"
