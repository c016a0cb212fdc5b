"""The installed command's hints for common mistakes are run, in each kind of folder, until they reach `up`.

No stack is set up: `ssh` is a script that answers as a host without a stack does.
"""

from __future__ import annotations

import json
import os
import re
import shlex
import shutil
import subprocess
import sys
import zipfile
from dataclasses import dataclass
from pathlib import Path

import pytest

from tests.support.released.tool import wheel

pytestmark = pytest.mark.ci

TITLE = re.compile(r".+\n=+\n")
HINT = re.compile(r"^(?:hint:|next) +(.*?)(?:   #.*)?$", re.M)
# These would change this machine or a host.
GOAL = re.compile(r"rabbitry (up|dev)\b")
TASKS = 'from celery import Celery\napp = Celery("shop")\n'


@dataclass(frozen=True)
class Home:
    """A user's home with the installed command, and a folder of each kind."""

    path: Path

    def run(self, folder: str, line: str) -> str:
        variables = {"HOME": str(self.path), "PYTHONPATH": str(self.path / "site")}
        variables |= {"PATH": f"{self.path}/bin:{os.environ['PATH']}"}
        done = subprocess.run(
            ["sh", "-c", line],
            cwd=self.path / folder,
            env=variables,
            capture_output=True,
            text=True,
            timeout=120,
        )
        assert "Traceback" not in done.stderr, done.stderr
        return done.stdout + done.stderr

    def project(self, folder: str, *lines: str) -> Path:
        (self.path / folder).mkdir()
        (self.path / folder / "tasks.py").write_text(TASKS)
        for line in lines:
            assert "error:" not in (said := self.run(folder, line)), said
        return self.path / folder

    def follow(self, folder: str, line: str) -> list[str]:
        """The hints that a command leads to, each from the one before."""
        hints: list[str] = []
        while not GOAL.match(line):
            said = self.run(folder, line.replace("USER@HOST", "deploy@web1"))
            line = HINT.findall(said)[-1]
            assert line not in hints, f"the hints go in a circle:\n{said}"
            hints.append(line)
        return hints


@pytest.fixture(scope="module")
def home(tmp_path_factory: pytest.TempPathFactory) -> Home:
    made = Home(tmp_path_factory.mktemp("home"))
    with zipfile.ZipFile(wheel(made.path / "wheel")) as archive:
        archive.extractall(made.path / "site")
    (made.path / "bin").mkdir()
    # Without Docker the command finds no stack in containers of this machine.
    scripts = {
        "rabbitry": f'exec {shlex.quote(sys.executable)} -P -m rabbitry "$@"',
        "ssh": "",
        "docker": "exit 1",
    }
    for name, script in scripts.items():
        (made.path / "bin" / name).write_text(f"#!/bin/sh\n{script}\n")
        (made.path / "bin" / name).chmod(0o755)
    shop = made.project("shop", "rabbitry init", "rabbitry init --env prod --host deploy@web1")
    (shop / "docs").mkdir()
    shutil.copytree(shop, made.path / "clone", ignore=shutil.ignore_patterns("stack.json"))
    made.project("new")
    made.project("newer")
    (made.path / "infra").mkdir()
    made.run("infra", "rabbitry init && rabbitry new app prod --source ../shop")
    return made


PROD = ["rabbitry status --env prod", "rabbitry up --env prod"]
STAGING = ["rabbitry init --env staging --host USER@HOST", "rabbitry up --env staging"]
TURNS = [
    ("shop", "status --env prdo", PROD),
    ("shop/docs", "--env=production status", PROD),
    ("shop", "deploy", ["rabbitry deploy --env prod", "rabbitry up --env prod"]),
    ("shop", "status --env staging", STAGING),
    ("new", "init --host web2", ["rabbitry init --env prod --host web2", "rabbitry up --env prod"]),
    (
        "shop",
        "init --env Test-1 --host web2",
        ["rabbitry init --env test_1 --host web2", "rabbitry up --env test_1"],
    ),
    ("clone", "status", PROD),
    ("newer", "status --env staging", STAGING),
    ("infra", "status", PROD),
    ("infra", "status --env prdo", PROD),
    ("infra", "init --env staging --host web1", ["rabbitry new app staging", "rabbitry up --env staging"]),
]


@pytest.mark.parametrize(("folder", "typed", "hints"), TURNS, ids=[f"{turn[0]}: {turn[1]}" for turn in TURNS])
def test_the_hints_lead_on(home: Home, folder: str, typed: str, hints: list[str]) -> None:
    assert home.follow(folder, f"rabbitry {typed}") == hints


def test_a_repeated_command_asks_again_and_only_environments_are_known(home: Home) -> None:
    said = home.run("infra", "rabbitry up --yes --env prdo")
    assert "hint: rabbitry up --env prod\n" in said and "`rabbitry`" not in said


def test_each_page_that_a_written_file_names_is_printed_by_its_command(home: Home) -> None:
    paths = [*home.path.glob("shop/.rabbitry/*.yml"), *home.path.glob("infra/inventory/**/*.yml")]
    text = "".join(path.read_text() for path in paths)
    commands = set(re.findall(r"`(rabbitry help \S+)`", text))
    assert len(commands) >= 3 and "docs/" not in text and str(home.path / "site") not in text
    for command in commands:
        assert TITLE.match(home.run("shop", command))


def test_plain_ansible_takes_the_environment_above_the_settings(home: Home) -> None:
    own = home.project("my blog", "rabbitry init --env prod --host ann@web1:2222 --host web2") / ".rabbitry"
    with (own / "settings.yml").open("a") as settings, (own / "prod.yml").open("a") as inventory:
        settings.write("stack_prefetch: 2\nstack_longest_task: 60\nstack_app_environment: {A: 010, B: b}\n")
        inventory.write("    stack_prefetch: 3\n    stack_app_environment: {B: c}\n")
    program = f"ANSIBLE_COLLECTIONS_PATH=~/site {Path(sys.executable).with_name('ansible')}"
    names = "ansible_port, stack_prefetch, stack_longest_task, stack_tls, stack_app_source, stack_state_dir"
    message = f"{{{{ [{names}, celery_app_environment] }}}}"
    arguments = shlex.quote(json.dumps({"msg": message}))
    words = f"-i .rabbitry/prod.yml -i .rabbitry/rabbitry.yml web1 -m debug -a {arguments}"
    said = home.run("my blog", f"{program} {words} </dev/null")
    assert json.loads(said[said.index("=> {") + 3 :])["msg"] == [
        *(2222, 3, 60, "only", str(own.parent), str(own / ".state/prod")),
        {"A": "010", "B": "c"},
    ]


@pytest.fixture(scope="module")
def reader(home: Home) -> str:
    """A project with the environment `prod`."""
    return home.project("reader", "rabbitry init --env prod --host deploy@web1").name


@pytest.mark.parametrize(
    "line",
    [
        "rabbitry help redis/out_of_memory --env prod",
        "rabbitry --env=prod help troubleshooting/redis/out_of_memory/README.md",
    ],
)
def test_a_problems_page_has_the_commands_and_files_of_the_environment(
    home: Home, reader: str, line: str
) -> None:
    page = home.run(reader, line)
    assert TITLE.match(page) and not re.search("ENV|severity:|group_vars|note:", page)
    assert "\nrabbitry fix --env prod redis/out_of_memory\n" in page
    assert "raise `redis_max_memory` in `vars` of .rabbitry/prod.yml" in " ".join(page.split())


def test_a_pages_links_are_commands_that_print_pages(home: Home, reader: str) -> None:
    page = home.run(reader, "rabbitry help --env prod celery/task_lost")
    links = re.findall(r"`(rabbitry help [^`]+)`", page)
    assert "](" not in page and "rabbitry help --env prod celery/worker_lost" in links and len(links) == 4
    assert all(TITLE.match(home.run(reader, link)) for link in links)


@pytest.mark.parametrize("folder", ["reader", ""])
def test_a_page_guesses_no_environment(home: Home, reader: str, folder: str) -> None:
    page = home.run(folder, "rabbitry help flower/down")
    assert " in `.rabbitry/settings.yml`" in " ".join(page.split()) and "note: ENV is" in page
    (fix,) = re.findall(r"^rabbitry fix .*", page, re.M)
    assert home.run(reader, fix).startswith("error: no environment `ENV`")


def test_a_page_for_the_laptop_has_no_option(home: Home, reader: str) -> None:
    alone = home.project("alone", "rabbitry init").name
    for folder, option in ((alone, ""), (reader, " --env local")):
        page = home.run(folder, f"rabbitry help flower/down{option}")
        assert "\nrabbitry fix flower/down\n" in page and re.search(
            r"\sin\s+\S*\.rabbitry/settings\.yml", page
        )


def test_explain_names_the_command_for_the_page_and_guesses_no_environment(home: Home, reader: str) -> None:
    said = home.run(reader, "rabbitry explain \"OOM command not allowed when used memory > 'maxmemory'.\"")
    assert "hint: rabbitry fix --env ENV redis/out_of_memory\n" in said
    (command,) = re.findall(r"read: (.*)", said)
    assert home.run(reader, command).startswith("Redis")


@pytest.mark.parametrize("name", ["celery/worker_lots", "worker_lost", "redis/worker_lost"])
def test_a_wrong_slug_gets_the_nearest(home: Home, reader: str, name: str) -> None:
    said = home.run(reader, f"rabbitry help --env prod {name}")
    assert HINT.findall(said) == ["rabbitry help --env prod celery/worker_lost"]
