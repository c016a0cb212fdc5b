"""What README's prose says, and the tutorials' code that it leads to, works for an ordinary user."""

from __future__ import annotations

import re
from collections.abc import Iterator
from contextlib import ExitStack

import pytest

from tests.support.checkout import ORIGIN, TRUST_ORIGIN, Checkout
from tests.support.hosts import Host
from tests.support.repository import text
from tests.support.terminal import Shell, add_user

pytestmark = [pytest.mark.hosts, pytest.mark.steps, pytest.mark.long]

CLONE = "/home/dev/rabbitry"
CHANNEL = """import pika
channel = pika.BlockingConnection(pika.ConnectionParameters("localhost")).channel()
channel.queue_declare("hello", durable=True)
"""
SEND = f'{CHANNEL}channel.basic_publish("", "hello", "Hello World")\nchannel.connection.close()\n'
RECEIVE = f'{CHANNEL}print(next(channel.consume("hello", auto_ack=True))[2])\n'
MORE_OF_TUTORIALS = """
from celery_once import QueueOnce

app.conf.beat_schedule = {"often": {"task": "tasks.add", "schedule": 3, "args": (20, 22)}}
app.conf.ONCE = {"backend": "celery_once.backends.Redis", "settings": {"url": "redis://localhost:6379/0"}}


@app.task(base=QueueOnce, once={"graceful": True})
def once(): ...
"""


def example(page: str, heading: str) -> str:
    """The first block of code below a heading."""
    return re.search(r"(?s)```\w+\n(.*?)```", text(page).partition(f"## {heading}\n")[2])[1]


@pytest.fixture(scope="module")
def host() -> Iterator[Host]:
    with Checkout.fresh("readme-examples") as checkout:
        add_user(checkout.host, "dev", "sudo")
        yield checkout.host


@pytest.fixture(scope="module")
def shell(host: Host) -> Iterator[Shell]:
    with Shell.of(host, "dev") as shell:
        shell.type(f"{TRUST_ORIGIN} && git clone -q file://{ORIGIN} {CLONE}")
        shell.type(f"cd {CLONE} && ./inv up")
        yield shell


def test_a_tutorials_commands_of_rabbitmq_lead_to_sudo(host: Host, shell: Shell) -> None:
    for command in ("rabbitmq-server", "rabbitmqctl status"):
        said = host.run(["su", "-", "dev", "-c", f"{command} 2>&1 | {CLONE}/inv explain"]).out
        assert said.startswith("rabbitmq/needs_sudo")
    shell.type(re.search(r"hint: (.*)", said)[1])


def test_a_refused_guest_leads_to_the_default_logins(host: Host, shell: Shell) -> None:
    assert "guest" not in shell.type("./inv smoke >/dev/null && ./inv doctor").text
    host.write("/home/dev/send.py", SEND, "0644")
    assert (
        "hint: ./inv up --default-logins"
        in shell.type(".venv/bin/python ~/send.py 2>&1 | ./inv explain").text
    )
    assert "hint: ./inv up --default-logins" in shell.type("./inv doctor").text


def test_fix_permissions_restores_an_owner(host: Host, shell: Shell) -> None:
    host.run("chown root: /var/lib/redis")
    shell.type("./inv fix permissions", answers=["y"])
    assert host.run("stat -c %U /var/lib/redis").out.strip() == "redis"


def test_the_manuals_plugin_and_settings_reach_the_servers(host: Host, shell: Shell) -> None:
    lines = example("docs/reference/broker-objects.md", "Plugins and server settings")
    host.write(f"{CLONE}/inventory/group_vars/local.yml", lines)
    host.run(f"chown dev: {CLONE}/inventory/group_vars/local.yml")
    shell.type("./inv up && ./inv smoke")
    assert "rabbitmq_consistent_hash_exchange" in host.run("rabbitmq-plugins -s list -E -m").out
    assert "67108864" in host.run("rabbitmqctl eval 'application:get_env(rabbit, max_message_size).'").out
    login = {"REDISCLI_AUTH": host.read(f"{CLONE}/.state/local/secrets/redis").strip()}
    assert host.run("redis-cli config get maxclients", env=login).out.split() == ["maxclients", "5000"]


def test_a_tutorials_code_runs_by_the_page_that_readme_names(host: Host, shell: Shell) -> None:
    page, first = re.search(r"\((\S+)\) logs in as `guest`.*`(.*)`", text("README.md")).groups()
    setup, code, commands = re.findall(r"(?s)```\w+\n(.*?)```", text(page))[:3]
    worker, flower, call = re.findall(r"(?m)^\$ (.*)", commands)
    assert setup.startswith(f"$ {first}\n")
    for line in re.findall(r"(?m)^\$ (.*)", setup):
        shell.type(line)
    host.write("/home/dev/hello/tasks.py", code + MORE_OF_TUTORIALS, "0644")
    host.write("/home/dev/receive.py", RECEIVE, "0644")
    assert "Hello World" in shell.type("python ~/send.py && python ~/receive.py").text
    with ExitStack() as terminals:
        running = []
        for line, ready in (
            (worker, "ready"),
            (flower, "Visit me"),
            ("celery -A tasks beat -l INFO", "Sending due"),
        ):
            terminal = terminals.enter_context(Shell.of(host, "dev"))
            running.append(terminal.begin(f"cd ~/hello && . .venv/bin/activate && {line}"))
            running[-1].shows(ready)
        assert shell.type(call).text.split()[-1] == commands.split()[-1]
        running[0].shows(r"succeeded in \S+ 42")
        twice = "from tasks import once; print([once.apply_async(countdown=60).state for _ in range(2)])"
        assert "['PENDING', 'REJECTED']" in shell.type(f"python -c '{twice}'").text
        for program in running:
            program.press("\x03")
            program.ends()
    shell.type(f"deactivate && cd {CLONE}")
