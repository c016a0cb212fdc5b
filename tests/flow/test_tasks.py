"""A user finds tasks wherever they are, and no dead letter is lost on its way back to its queue."""

from __future__ import annotations

import json
import uuid
from collections.abc import Iterator
from contextlib import contextmanager
from typing import Any

import pytest

from tests.support import application
from tests.support.checkout import CLONE, Checkout
from tests.support.lived_in import neighbours
from tests.support.service import HostService
from tests.support.wait import wait_until

pytestmark = [pytest.mark.hosts, pytest.mark.long]

LETTERS = 400
# Tasks whose time is over before a worker takes them.
EXPIRING = """
for number in range(int(sys.argv[1])):
    sent = app.send_task("sample.tasks.add", (number, 1), expires=0.01, queue="default")
print(json.dumps(sent.id))
"""
# Sends all dead letters again, and ends that by a signal as soon as some have arrived.
INTERRUPTED = """
import os, subprocess, sys
from kombu import Connection
with Connection(os.environ["CELERY_BROKER_URL"]) as connection:
    channel = connection.default_channel
    process = subprocess.Popen(["./inv", "dead-letters", "--send", "--all"])
    while channel.queue_declare("default", passive=True).message_count < 50 and process.poll() is None:
        pass
    process.send_signal(int(sys.argv[1]))
    print(process.wait())
"""
# Puts messages into a queue as they are; those among the dead letters have come from `math`.
FILL = """
from amqp import Message
queue, number = sys.argv[1], int(sys.argv[2])
with app.connection_for_write(transport_options={"confirm_publish": False}) as connection:
    channel = connection.channel()
    for place in range(number):
        headers = {"task": "shop.mail", "id": f"{queue}-{place}", "x-death": [{"queue": "math"}]}
        headers = headers if place else {}  # the first is no task
        message = Message('{"order": 1}', content_encoding="utf-8", application_headers=headers)
        channel.basic_publish(message, routing_key=queue)
    while channel.queue_declare(queue, passive=True).message_count < number:
        pass
print(number)
"""


@pytest.fixture(scope="module", autouse=True)
def beside_neighbours(running: Checkout) -> None:
    url = application.python(
        running.host, "import json, os; print(json.dumps(os.getenv('CELERY_BROKER_URL')))"
    )
    neighbours.send_tasks(running.host, url, *neighbours.IN_RABBITMQ)


@contextmanager
def without_worker(checkout: Checkout) -> Iterator[None]:
    """Nobody takes tasks or sends others: RabbitMQ expires messages only at the head of their queue."""
    services = [HostService(checkout.host, f"stack-{name}") for name in ("beat", "worker-default")]
    for one in services:
        one.stop()
    try:
        checkout.inv("tasks", "--empty", "default", "--yes")
        yield
    finally:
        for one in services:
            one.start()


def letters(checkout: Checkout) -> list[dict[str, Any]]:
    listed: list[dict[str, Any]] = json.loads(checkout.inv("dead-letters", "--json").out)["letters"]
    return listed


def places(checkout: Checkout, name: str, *options: str) -> dict[str, str]:
    """{state: where} of a task."""
    said = checkout.inv("tasks", name, *options, "--json", check=False)
    return {one["state"]: one["where"] for one in json.loads(said.out)["tasks"]}


def test_a_dead_letter_is_listed_shown_and_runs_when_it_is_sent_again(running: Checkout) -> None:
    with without_worker(running):
        identifier = application.python(running.host, application.CLIENT + EXPIRING, "1")
        wait_until(lambda: letters(running), 20, "the task is a dead letter", every=1)
    (letter,) = letters(running)
    assert (letter["id"], letter["task"], letter["reason"], letter["queue"]) == (
        identifier,
        "sample.tasks.add",
        "expired",
        "default",
    )
    assert places(running, identifier) == {"dead letter": "tasks.dead"}
    assert '"body": [' in running.inv("dead-letters", "--show", identifier).out
    assert running.inv("dead-letters", "--send", identifier).out == "sent again: 1 to default\n"
    assert application.result(running.host, identifier) == 1
    assert letters(running) == []


@pytest.mark.parametrize(("signal", "code", "doubled"), [("15", "130", 0), ("9", "-9", 1)])
def test_an_interrupted_send_loses_no_letter(running: Checkout, signal: str, code: str, doubled: int) -> None:
    """Only a killed one may double a letter: that on whose confirm it was waiting."""

    def queued() -> list[str]:
        found = json.loads(running.inv("tasks", "sample.tasks.add", "--json").out)["tasks"]
        return [one["id"] for one in found if one["state"] in ("waiting", "dead letter")]

    run = f'set -a; . /etc/rabbitry/celery.env; exec {CLONE}/.venv/bin/python -c "$0" "$@"'
    with without_worker(running):
        application.python(running.host, application.CLIENT + EXPIRING, str(LETTERS))
        wait_until(lambda: len(letters(running)) == LETTERS, 60, "all are dead letters", every=1)
        said = running.host.run(["sh", "-c", run, INTERRUPTED, signal], cwd=CLONE).out
        assert said.splitlines()[-1] == code
        wait_until(lambda: len(set(queued())) == LETTERS, 20, "each is in a queue", every=1)
        assert len(queued()) <= LETTERS + doubled
        assert letters(running), "the signal came too late to show anything"
        running.inv("dead-letters", "--drop", "--all", "--yes")
        assert letters(running) == []
        running.inv("tasks", "--empty", "default", "--yes")


def test_all_of_many_dead_letters_are_reached_and_keep_their_order(running: Checkout) -> None:
    with without_worker(running):
        application.python(running.host, application.CLIENT + FILL, "tasks.dead", "6000")
        before = [one["id"] for one in letters(running)]
        assert before[1:] == [f"tasks.dead-{place}" for place in range(1, 6000)]
        assert places(running, "tasks.dead-5999", "--depth", "6000") == {"dead letter": "tasks.dead"}
        wait_until(
            lambda: "6000 tasks did not run" in running.inv("doctor", check=False).out,
            30,
            "doctor names them",
        )
        assert running.inv("dead-letters", "--send", before[-1], before[7]).out == "sent again: 2 to math\n"
        assert [one["id"] for one in letters(running)] == before[:7] + before[8:-1]
        assert running.inv("dead-letters", "--drop", "--all", "--yes").out == "dropped: 5998\n"
        assert letters(running) == []
        running.inv("tasks", "--empty", "math", "--yes")


def test_a_long_queue_is_searched_as_deep_as_it_is_said_and_no_task_moves(running: Checkout) -> None:
    with without_worker(running):
        application.python(running.host, application.CLIENT + FILL, "math", "1500")
        assert places(running, "math-1499") == {"waiting": "math"}
        said = running.inv("tasks", "math-1499", "--depth", "100", check=False)
        assert said.rc == 1 and "1,400 messages of queue math: only its oldest 100" in said.err
        assert "not searched: queue gazette: " in said.err and "fetched" not in said.err
        assert running.inv("tasks", "math-99", "--depth", "100").rc == 0
        assert letters(running) == []
        running.inv("tasks", "--empty", "math", "--yes")


def test_a_running_a_waiting_and_an_ended_task_are_found_and_one_is_revoked(running: Checkout) -> None:
    ended = application.send(running.host, "sample.tasks.add", 1, 2)
    assert application.result(running.host, ended) == 3
    assert places(running, ended) == {"SUCCESS": "Redis"}
    runs = application.send(running.host, "sample.tasks.slow", 100)
    wait_until(lambda: "running" in places(running, runs), 20, "the task runs")
    later = "print(json.dumps(app.send_task('sample.tasks.add', (1, 1), countdown=900, queue='math').id))"
    delayed = application.python(running.host, application.CLIENT + later)
    assert places(running, delayed) == {"delayed": "math"}
    running.inv("tasks", "--revoke", "--terminate", runs)
    wait_until(lambda: places(running, runs) == {"REVOKED": "Redis"}, 20, "it was ended")
    assert "has already finished" in running.inv("tasks", "--revoke", runs, check=False).err


def test_the_logs_of_one_task_are_found(running: Checkout) -> None:
    identifier = application.send(running.host, "sample.tasks.add", 1, 2)
    application.result(running.host, identifier)
    said = running.inv("logs", "--since", "10m", "--task", identifier).out
    assert "received" in said and "succeeded" in said
    assert all(identifier in line for line in said.splitlines())
    assert "no such lines" in running.inv("logs", "--task", str(uuid.uuid4())).err
