"""The installed tool, without a checkout, runs a stack in containers, and moves it to the next release."""

from __future__ import annotations

import re
import shutil
from collections.abc import Iterator
from dataclasses import replace
from pathlib import Path

import pytest

from tests.support.contained import UP, Called
from tests.support.docker import run
from tests.support.released.tool import FIRST, NEXT, earlier, later, local

pytestmark = [pytest.mark.hosts, pytest.mark.long, pytest.mark.steps]

KEY, QUEUE = "kept by a user", "letters"


@pytest.fixture(scope="module")
def first(images: None, tmp_path_factory: pytest.TempPathFactory) -> Iterator[Called]:
    """A team's folder and the release 1.0.0, in an environment that has nothing but what that requires."""
    folder, team = tmp_path_factory.mktemp("first"), tmp_path_factory.mktemp("team")
    program = str(local(folder, earlier(folder, FIRST)))
    run(["sh", "-c", f"cd {team} && {program} init"], seconds=60)
    found = Called.new(team, (program,))
    try:
        # 1.0.0 needs older images of RabbitMQ and Redis than the fixture `images` builds.
        found.inv("images", seconds=UP)
        yield found
    finally:
        found.forget()


@pytest.fixture(scope="module")
def installed(first: Called, tmp_path_factory: pytest.TempPathFactory) -> Called:
    """The same folder with the release after that."""
    folder = tmp_path_factory.mktemp("next")
    return replace(first, program=(str(local(folder, later(folder, NEXT))),))


def ids(stack: Called) -> dict[str, str]:
    return {name: one["Id"] for name, one in stack.containers().items()}


def messages(stack: Called, *, send: bool = False) -> int:
    """How many messages a queue of the user's has, after one more with `send`."""
    clients = stack.clients()
    with clients.amqp("admin", clients.secrets["admin"]) as connection, connection.channel() as channel:
        channel.confirm_delivery()
        if send:
            channel.queue_declare(QUEUE, durable=True, arguments={"x-queue-type": "quorum"})
            channel.basic_publish("", QUEUE, b"x")
        return int(channel.queue_declare(QUEUE, passive=True).method.message_count)


def test_the_first_release_sets_a_stack_up(first: Called) -> None:
    said = first.inv("up", "--on", "compose", seconds=UP)
    assert "2 of 2 queues carried a task" in said.err and "./inv" not in said.text
    first.clients().redis().set(KEY, "1")
    messages(first, send=True)


def test_the_next_one_tells_what_it_would_change(installed: Called) -> None:
    before = ids(installed)
    said = installed.inv("up", "--check").out
    assert re.match(r"[1-9]\d* changes would be made", said), said
    assert ids(installed) == before


def test_its_up_keeps_passwords_and_data(installed: Called) -> None:
    secrets = installed.environment.secrets.read_text()
    installed.inv("up", seconds=UP)
    assert installed.environment.secrets.read_text() == secrets
    assert (installed.clients().redis().get(KEY), messages(installed)) == ("1", 1)
    installed.exec(
        "rabbitmq-server", "rabbitmqctl", "-q", "delete_queue", "-p", installed.inventory.stem, QUEUE
    )


def test_a_second_up_changes_nothing(installed: Called) -> None:
    installed.inv("up", seconds=UP)
    assert installed.changed() == []


def test_another_folder_is_told_who_has_the_passwords(installed: Called, tmp_path: Path) -> None:
    shutil.copytree(installed.root / "inventory", tmp_path / "inventory")
    other = replace(installed, inventory=tmp_path / "inventory" / installed.inventory.name)
    before = ids(installed)
    refused = other.inv("up", "--on", "compose", check=False)
    assert refused.rc == 1 and f"their passwords are in `{installed.environment.state}`" in refused.err
    for verb in (["down"], ["destroy", "--yes"]):
        assert "set up from another checkout" in other.inv(*verb, "--on", "compose", check=False).err
    assert ids(installed) == before
    (command,) = re.findall(r"hint: (cp .*)", refused.err)
    run(["sh", "-c", f"cd {tmp_path} && {command}"], seconds=30)
    other.inv("up", "--check")


def test_the_stack_is_looked_after(installed: Called) -> None:
    installed.inv("smoke")
    assert "no problem found" in installed.inv("doctor").text
    assert installed.inv("run", "--", "which", "python").out == "/opt/rabbitry/venv/bin/python\n"
    installed.inv("backup")
    installed.inv("restore", "--yes")


def test_it_leaves_nothing(installed: Called) -> None:
    installed.inv("destroy", "--yes", seconds=300)
    assert installed.left() == {}
