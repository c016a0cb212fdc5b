"""A developer at a terminal, not root, with a sudo password, and with nothing but Invoke from pip."""

from __future__ import annotations

import re
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass

import pytest

from tests.support.checkout import ORIGIN, TRUST_ORIGIN, Checkout
from tests.support.hosts import Host
from tests.support.service import HostService
from tests.support.terminal import PASSWORD, Screen, Shell, add_user

pytestmark = [pytest.mark.hosts, pytest.mark.steps]

CLONE = "/home/dev/rabbitry"
# The first application of most tutorials.
TASKS = """\
from celery import Celery

app = Celery("tasks", broker="amqp://guest:guest@127.0.0.1:5672", backend="redis://127.0.0.1:6379")


@app.task
def add(x, y):
    return x + y
"""
CALL = "invoke run --env shop -- python -c 'from tasks import add; print(add.delay(2, 3).get(60))'"
# Each command that works on a running stack of one host, and whether it may start a playbook.
VERBS = {
    "status": False,
    "doctor": False,
    "logs worker": False,
    "logs --since 1m": False,
    "tasks": False,
    "dead-letters": False,
    "secrets app": False,
    "smoke": False,
    "nodes": False,
    "run -- true": False,
    "restart worker": False,
    "rollback --list": False,
    "topology": True,
    "describe": True,
    "up --check": True,
    "fix permissions --yes": True,
    "backup": True,
    "restore --yes": True,
}


@dataclass(frozen=True)
class Laptop:
    host: Host
    shell: Shell

    def with_ticket(self, line: str, **options: object) -> Screen:
        """Type a command right after another `sudo`."""
        self.shell.type("sudo true")
        return self.shell.type(line, **options)

    def without_ticket(self, line: str, **options: object) -> Screen:
        self.shell.type("sudo -k")
        return self.shell.type(line, **options)

    def changed(self, env: str = "local") -> int:
        return Checkout(self.host).changed(env, clone=CLONE)

    def add(self) -> str:
        """What the workers make of 2 and 3 with the sample's task `add`."""
        return self.shell.type("invoke call sample.tasks.add 2 3").text.split()[-1]

    def redis(self, *command: str) -> str:
        login = {"REDISCLI_AUTH": self.host.read(f"{CLONE}/.state/local/secrets/redis").strip()}
        return self.host.run(["redis-cli", *command], env=login).out.strip()

    def echoes(self) -> bool:
        return " echo " in self.shell.type("stty -a").text


@contextmanager
def cloned(host: Host, user: str) -> Iterator[Shell]:
    with Shell.of(host, user) as shell:
        shell.type(f"{TRUST_ORIGIN} && git clone -q file://{ORIGIN} rabbitry")
        shell.type("cd rabbitry")
        yield shell


@pytest.fixture(scope="module")
def laptop() -> Iterator[Laptop]:
    with Checkout.fresh("laptop") as checkout:
        add_user(checkout.host, "dev", "sudo")
        with cloned(checkout.host, "dev") as shell:
            shell.type("python3 -m venv ~/tools && . ~/tools/bin/activate && pip install -q invoke")
            yield Laptop(checkout.host, shell)


def test_wrong_passwords_end_with_one_error(laptop: Laptop) -> None:
    screen = laptop.shell.type("invoke up", passwords=["a", "b", "c"], check=False)
    assert (screen.rc, screen.asked, screen.text.count("error:")) == (1, 3, 1)
    assert "has refused 3 passwords of `dev`" in screen.text


@pytest.mark.calls("up")
def test_up_after_another_sudo_asks_once(laptop: Laptop) -> None:
    screen = laptop.with_ticket("invoke up")
    assert screen.asked == 1 and "2 of 2 queues carried a task" in screen.text
    # Warnings come after these lines, and depend on the machine.
    assert re.search(r"(?m)^= Preflight .*\n(.*\n){,21}next ", screen.text), screen.text
    assert "up --default-logins" in screen.text and "note: the deployed code" not in screen.text
    assert laptop.echoes()


@pytest.mark.calls("smoke")
def test_smoke_is_green(laptop: Laptop) -> None:
    assert laptop.without_ticket("invoke smoke").asked <= 1


def test_a_second_up_takes_the_short_way(laptop: Laptop) -> None:
    for typing, asked in ((laptop.without_ticket, 1), (laptop.with_ticket, 0)):
        screen = typing("invoke up --verbose")
        assert screen.asked == asked and "this run:" not in screen.text and laptop.changed() == 0


def test_ctrl_c_at_the_question_leaves_the_terminal_as_it_was(laptop: Laptop) -> None:
    assert laptop.without_ticket("invoke status", passwords=[], check=False).rc == 130
    assert laptop.echoes()


def test_a_letter_replaces_no_passwords_unasked(laptop: Laptop) -> None:
    before = laptop.shell.type("invoke secrets app").text
    screen = laptop.shell.type("invoke up -n", check=False)
    assert screen.rc == 1 and "there is no option `-n`" in screen.text
    assert laptop.shell.type("invoke secrets app").text == before


def test_state_that_root_made_is_named_with_its_fix(laptop: Laptop) -> None:
    laptop.host.run(["chown", "-R", "root:", f"{CLONE}/.state/local"])
    screen = laptop.shell.type("invoke status", check=False)
    assert screen.rc == 1 and "belongs to `root`" in screen.text
    laptop.shell.type(screen.text.partition("hint: ")[2].splitlines()[0])
    laptop.shell.type("invoke status")


@pytest.mark.calls("logs")
def test_logs_has_what_a_task_has_logged(laptop: Laptop) -> None:
    laptop.shell.type("invoke call sample.tasks.slow 0.25")
    assert "working for 0.25 s" in laptop.shell.type("invoke logs worker").text
    assert "working for" not in laptop.shell.type("invoke logs beat").text


@pytest.mark.calls("status", "doctor")
def test_status_and_doctor_name_a_stopped_service(laptop: Laptop) -> None:
    beat = HostService(laptop.host, "stack-beat")
    beat.stop()
    status, doctor = (laptop.shell.type(f"invoke {name}", check=False) for name in ("status", "doctor"))
    beat.start()
    assert status.rc == 1 and re.search(r"stack-beat.* (stopped|not run)", status.text)
    assert doctor.rc == 1 and "beat/down" in doctor.text
    assert "hint: invoke " in status.text and "./inv" not in status.text + doctor.text


@pytest.mark.calls("deploy")
def test_deploy_asks_once_and_the_new_code_runs(laptop: Laptop) -> None:
    assert laptop.add() == "5"
    laptop.shell.type("sed -i 's/x + y/x * y/' roles/celery_app/files/sample/sample/tasks.py")
    assert laptop.without_ticket("invoke deploy").asked == 1
    assert laptop.add() == "6"


@pytest.mark.calls("rollback")
def test_rollback_after_another_sudo_asks_once_and_the_old_code_runs(laptop: Laptop) -> None:
    assert laptop.with_ticket("invoke rollback").asked == 1
    assert laptop.add() == "5"
    laptop.shell.type("git checkout roles")


@pytest.mark.calls("backup", "restore")
def test_restore_brings_back_what_backup_has_saved(laptop: Laptop) -> None:
    laptop.redis("mset", "lost", "saved", "changed", "saved")
    laptop.shell.type("invoke backup")
    assert (laptop.redis("del", "lost"), laptop.redis("set", "changed", "later")) == ("1", "OK")
    laptop.shell.type("invoke restore --yes")
    assert laptop.redis("mget", "lost", "changed").split() == ["saved", "saved"]
    assert laptop.add() == "5"


def test_destroy_after_another_sudo_asks_once(laptop: Laptop) -> None:
    assert laptop.with_ticket("invoke destroy", answers=["y"]).asked == 1
    assert not laptop.host.exists("/opt/rabbitry")


@pytest.mark.long
def test_ones_own_tasks_run(laptop: Laptop) -> None:
    laptop.host.run("mkdir shop && cat >shop/tasks.py", user="dev", cwd="/home/dev", stdin=TASKS)
    laptop.shell.type("invoke new app shop --source ~/shop")
    assert laptop.without_ticket("invoke up --env shop").asked == 1
    screen = laptop.without_ticket(CALL)
    assert screen.asked == 1 and screen.text.split()[-1] == "5"


@pytest.mark.long
def test_ones_own_code_is_deployed(laptop: Laptop) -> None:
    laptop.shell.type("sed -i 's/x + y/x * y/' ~/shop/tasks.py")
    assert laptop.without_ticket("invoke deploy --env shop").asked == 1
    assert laptop.shell.type(CALL).text.split()[-1] == "6"


@pytest.mark.long
@pytest.mark.parametrize("verb", VERBS)
def test_each_command_asks_at_most_once(laptop: Laptop, verb: str) -> None:
    name, _, rest = verb.partition(" ")
    line = f"invoke {name} --env shop {rest}"
    assert laptop.without_ticket(line).asked <= 1
    assert laptop.with_ticket(line).asked <= VERBS[verb]


@pytest.mark.long
def test_ones_own_code_is_rolled_back(laptop: Laptop) -> None:
    assert laptop.with_ticket("invoke rollback --env shop").asked == 1
    assert laptop.shell.type(CALL).text.split()[-1] == "5"


@pytest.mark.long
def test_a_sudo_that_gives_no_tickets_is_asked_for_once_too(laptop: Laptop) -> None:
    laptop.host.write("/etc/sudoers.d/strict", "Defaults timestamp_timeout=0\n", "0440")
    try:
        for verb in ("restart worker", "doctor", "deploy"):
            assert laptop.without_ticket(f"invoke {verb} --env shop").asked == 1
    finally:
        laptop.host.run(["rm", "/etc/sudoers.d/strict"])


@pytest.mark.long
def test_destroy_asks_once(laptop: Laptop) -> None:
    assert laptop.without_ticket("invoke destroy --env shop", answers=["y"]).asked == 1
    assert not laptop.host.exists("/opt/rabbitry")


def test_the_password_is_in_no_file_and_no_log(laptop: Laptop) -> None:
    texts = 'journalctl; find "$0/.state" "$0/.ansible" /tmp -type f -exec cat {} +'
    search = f'read -r word; {{ {texts}; }} | grep -c "$word"'
    found = laptop.host.run(["sh", "-c", search, CLONE], stdin=f"{PASSWORD}\n", check=False)
    assert found.out.strip() == "0"


def test_without_a_right_to_sudo_one_error_names_containers(laptop: Laptop) -> None:
    laptop.host.run(["gpasswd", "--delete", "dev", "sudo"])
    with Shell.of(laptop.host, "dev") as shell:
        screen = shell.type("cd rabbitry && ./inv up", check=False)
    assert (screen.rc, screen.text.count("error:")) == (1, 1) and screen.asked <= 1
    assert "hint: ./inv up --on compose" in screen.text
