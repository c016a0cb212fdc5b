"""An ordinary user with the installed command adds projects to one machine's stack, and takes them out."""

from __future__ import annotations

import json
from collections.abc import Iterator
from dataclasses import dataclass

import pytest

from tests.support.hosts import Host
from tests.support.released.tool import VENV, Tool, wheel
from tests.support.terminal import Shell, add_user
from tests.support.wait import wait_until

pytestmark = [pytest.mark.hosts, pytest.mark.long, pytest.mark.steps]

UP = 900
DATA = "/var/lib/rabbitry/data-shop"
TASKS = """\
from threading import Event
from celery import Celery

app = Celery("tasks", backend="redis://")


@app.task
def whose(number=0):
    Event().wait(0.2)
    return ["NAME", number]
"""
# Keeps the worker busy until it is told to stop, then writes down how many tasks it sent and which came back.
SENDER = """\
import json, os, pathlib, threading
from tasks import whose

data, sent = pathlib.Path(os.environ["RABBITRY_DATA"]), []
while not (data / "stop").exists():
    sent.append(whose.delay(len(sent)))
    (data / "sending").touch()
    threading.Event().wait(0.5)
(data / "part").write_text(json.dumps([one.get(120) for one in sent]))
(data / "part").rename(data / "results.json")
"""
WEB = "stack_programs: [{name: web, command: python -m http.server $PORT, port: 8000}]"
CALL = "rabbitry run -- python -c 'from tasks import whose; print(whose.delay().get(60)[0])'"


@dataclass
class Laptop:
    host: Host
    shell: Shell
    pids: str = ""

    def write(self, name: str) -> None:
        """Make a project in a repository."""
        script = f"mkdir -p {name}/docs && cd {name} && git init -q && cat >tasks.py"
        script += " && echo celery >requirements.txt"
        self.host.run(script, user="dev", cwd="/home/dev", stdin=TASKS.replace("NAME", name))

    def answer(self) -> str:
        """Which project's worker runs a task that is sent from the current folder."""
        return self.shell.type(CALL).text.split()[-1]

    def processes(self) -> str:
        """Those of the servers and of the project shop."""
        units = "'stack-*-shop*' rabbitmq-server redis-server"
        return self.host.run(f"systemctl show --value -p Id,MainPID {units} | paste - - - | sort").out

    def services(self) -> list[str]:
        return self.host.run("systemctl list-units --plain --no-legend 'stack-*' | cut -d' ' -f1").out.split()

    def vhosts(self) -> list[str]:
        return self.host.run("rabbitmqctl -q list_vhosts --no-table-headers").out.split()


@pytest.fixture(scope="module")
def laptop(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Laptop]:
    host = Host.start("trixie", "systemd", label="projects")
    try:
        Tool.by_root(host, wheel(tmp_path_factory.mktemp("tool") / "wheel"))
        add_user(host, "dev", "sudo")
        host.run(f"chmod 700 /home/dev && ln -s {VENV}/bin/rabbitry /usr/local/bin/")
        with Shell.of(host, "dev") as shell:
            yield Laptop(host, shell)
    finally:
        host.remove()


def test_the_sample_gives_way_to_the_first_project(laptop: Laptop) -> None:
    laptop.shell.type("mkdir ~/infra && cd ~/infra && rabbitry init && rabbitry up", seconds=UP)
    laptop.write("shop")
    laptop.host.run("cat >shop/sender.py", user="dev", cwd="/home/dev", stdin=SENDER)
    assert "/home/dev/infra" in laptop.shell.type("cd ~/shop && rabbitry init").text
    laptop.shell.type(f"echo '{WEB}' >>.rabbitry/settings.yml && rabbitry up", seconds=UP)
    assert len(laptop.services()) == 4 and all("-shop" in name for name in laptop.services())
    laptop.shell.type("cd docs")
    assert laptop.answer() == "shop"


def test_neither_git_nor_the_release_has_a_file_of_rabbitry(laptop: Laptop) -> None:
    assert "rabbitry" not in laptop.shell.type("git -C ~/shop status --short --untracked-files").text
    release = laptop.host.run("ls -A /opt/rabbitry/apps/shop/current/").out.split()
    assert "tasks.py" in release and ".rabbitry" not in release


def test_a_second_up_takes_the_short_way(laptop: Laptop) -> None:
    assert "this run:" not in laptop.shell.type("rabbitry up --verbose", seconds=UP).text


def test_a_second_project_comes_while_the_first_has_tasks_and_an_unfinished_edit(laptop: Laptop) -> None:
    laptop.shell.type(
        "rabbitry run -- setsid --fork sh -c 'exec python sender.py >/dev/null 2>&1' </dev/null"
    )
    wait_until(lambda: laptop.host.exists(f"{DATA}/sending"), 60, "tasks are sent")
    laptop.pids = laptop.processes()
    assert len(laptop.pids.splitlines()) == 6
    laptop.shell.type("echo 'def unfinished(' >>~/shop/tasks.py")
    laptop.write("blog")
    laptop.shell.type("cd ~/blog && rabbitry init && rabbitry up", seconds=UP)
    assert laptop.answer() == "blog" and laptop.processes() == laptop.pids
    assert {"shop", "blog"} <= set(laptop.vhosts())
    logs = laptop.shell.type("rabbitry logs worker --lines 3").text
    assert "blog" in logs and "shop" not in logs


def test_the_same_port_twice_is_refused(laptop: Laptop) -> None:
    laptop.shell.type(f"cp .rabbitry/settings.yml ~/before && echo '{WEB}' >>.rabbitry/settings.yml")
    refused = laptop.shell.type("rabbitry up --check", check=False, seconds=UP)
    assert refused.rc == 1 and "port 8000 is used twice" in refused.text and "of shop" in refused.text
    laptop.shell.type("cp ~/before .rabbitry/settings.yml")


def test_a_folder_that_is_gone_blocks_no_deployment_of_another(laptop: Laptop) -> None:
    laptop.shell.type('mv ~/shop ~/store && sed -i \'s/"blog"/"diary"/\' tasks.py')
    laptop.shell.type("rabbitry deploy", seconds=UP)
    assert laptop.answer() == "diary"


def test_another_folder_of_a_team_removes_no_projects(laptop: Laptop) -> None:
    refused = laptop.shell.type("(mkdir ~/more && cd ~/more && rabbitry init && rabbitry up)", check=False)
    assert refused.rc == 1 and "has the projects `shop`, `blog`" in refused.text


def test_destroy_takes_one_project_out_and_keeps_its_data(laptop: Laptop) -> None:
    laptop.shell.type("rabbitry run -- sh -c 'echo post >$RABBITRY_DATA/posts'")
    assert laptop.shell.type("rabbitry destroy", answers=["n"], check=False).rc == 1
    assert "stack-worker-blog-default.service" in laptop.services()
    laptop.shell.type("rabbitry destroy", answers=["y"], seconds=UP)
    assert not [name for name in laptop.services() if "blog" in name]
    assert "blog" in laptop.vhosts() and laptop.host.exists("/var/lib/rabbitry/data-blog/posts")
    assert "hint: rabbitry up" in laptop.shell.type("rabbitry status", check=False).text


def test_its_data_is_deleted_when_that_is_asked_for(laptop: Laptop) -> None:
    laptop.shell.type("cd ~/store && rabbitry destroy --app blog --delete-data", answers=["y"])
    assert "blog" not in laptop.vhosts() and not laptop.host.exists("/var/lib/rabbitry/data-blog")


def test_the_first_project_lost_no_task_and_no_process(laptop: Laptop) -> None:
    assert laptop.processes() == laptop.pids
    laptop.host.run(["touch", f"{DATA}/stop"], user="celery-shop", cwd="/")
    wait_until(lambda: laptop.host.exists(f"{DATA}/results.json"), 180, "all results are back")
    results = json.loads(laptop.host.read(f"{DATA}/results.json"))
    print(f"{len(results)} tasks were sent meanwhile; before and after:\n{laptop.pids}")
    assert len(results) > 10 and results == [["shop", number] for number in range(len(results))]
    assert "no problem found" in laptop.shell.type("rabbitry doctor").text


def test_the_whole_stack_goes_when_that_is_asked_for(laptop: Laptop) -> None:
    assert "Remove this stack?" in laptop.shell.type("rabbitry destroy --all", answers=["y"], seconds=UP).text
    assert not laptop.host.exists("/opt/rabbitry")
