"""A stack whose only server is Redis: it works whole, loses no task, and a stack changes over without one."""

from __future__ import annotations

import json
import re
from collections.abc import Iterator

import pytest
import yaml

from tests.support import application
from tests.support.checkout import CLONE, Checkout
from tests.support.service import HostService
from tests.support.wait import wait_until

pytestmark = [pytest.mark.hosts, pytest.mark.long]

VARIABLES = f"{CLONE}/inventory/group_vars/local.yml"
REDIS = f"REDISCLI_AUTH=$(cat {CLONE}/.state/local/secrets/redis) redis-cli"
SEND = """
sent = app.send_task("sample.tasks.slow", (float(sys.argv[1]),), queue="default", countdown=int(sys.argv[2]))
print(json.dumps(sent.id))
"""


def decide(checkout: Checkout, **variables: object) -> None:
    checkout.host.write(VARIABLES, yaml.safe_dump(variables))


@pytest.fixture(scope="module")
def alone() -> Iterator[Checkout]:
    """A stack that never had RabbitMQ."""
    with Checkout.fresh("redis") as found:
        decide(found, stack_broker="redis")
        found.inv("up", seconds=300)
        yield found


def test_nothing_of_rabbitmq_is_there_and_a_second_run_changes_nothing(alone: Checkout) -> None:
    assert alone.host.run("ls /usr/sbin/rabbitmqctl /etc/rabbitmq/rabbitmq*", check=False).out == ""
    assert "rabbitmq" not in alone.inv("status").out.lower()
    alone.inv("up", "--full", seconds=300)
    assert alone.changed() == 0
    alone.inv("doctor")


def test_every_promise_that_makes_sense_is_kept(alone: Checkout) -> None:
    promises = json.loads(alone.inv("smoke", "--json", seconds=180).out)["promises"]
    names = {one["name"] for one in promises}
    assert "a plain task overtakes a backlog of countdown tasks" in names
    assert not [name for name in names if "exchange" in name or "management" in name]


def test_a_task_is_called_and_the_schedule_is_known(alone: Checkout) -> None:
    application.check_call_and_schedule(alone.inv)
    worker = HostService(alone.host, "stack-worker-default")
    worker.stop()
    said = alone.inv("call", "sample.tasks.add", "1", "2", "--countdown", "1", check=False)
    status = alone.inv("status", check=False).out
    worker.start()
    assert said.rc == 3 and "stays in queue default" in said.err
    # Flower's connections are no consumers.
    assert re.search(r"^! default +- +[1-9]\d* +0 +0 ", status, re.M), status


def test_a_task_that_is_called_by_the_application_has_name_and_value(alone: Checkout) -> None:
    identifier = application.python(alone.host, application.CLIENT + SEND, "0.5", "0")
    assert application.result(alone.host, identifier) == 0.5
    wait_until(lambda: "sample.tasks.slow" in alone.inv("tasks", identifier).out, 60, "Flower has its name")
    assert "value: 0.5" in alone.inv("tasks", identifier).out


def test_a_killed_child_gives_its_task_back_and_a_stopped_worker_what_it_holds(alone: Checkout) -> None:
    identifier = application.python(alone.host, application.CLIENT + SEND, "3", "0")
    wait_until(lambda: places(alone, identifier).get("running"), 20, "the task runs")
    worker = HostService(alone.host, "stack-worker-default")
    alone.host.run(f"kill -KILL $(cat /proc/{worker.pid()}/task/{worker.pid()}/children)")
    assert application.result(alone.host, identifier) == 3.0
    later = application.python(alone.host, application.CLIENT + SEND, "0", "600")
    wait_until(lambda: places(alone, later).get("scheduled"), 20, "a worker holds the countdown task")
    worker.stop()
    assert places(alone, later) == {"waiting": "default"}
    worker.start()


def test_every_task_of_a_long_queue_is_found_also_where_no_worker_takes_it(alone: Checkout) -> None:
    many = "[app.send_task('shop.mail', queue='nobody', ignore_result=True).id for _ in range(1500)]"
    sent = application.python(alone.host, f"{application.CLIENT}print(json.dumps({many}))")
    assert places(alone, sent[-1]) == {"waiting": "nobody"}
    said = alone.inv("tasks", "shop.mail")
    assert [line.split()[0] for line in said.out.splitlines()[1:]] == sent[:20]
    assert "1,480 more (waiting) in nobody" in said.err
    assert "no worker consumes from the queue `nobody` (1500 waiting)" in alone.inv("status", check=False).err
    application.python(
        alone.host, f"{application.CLIENT}print(app.connection().channel().queue_purge('nobody'))"
    )


def places(checkout: Checkout, name: str) -> dict[str, str]:
    """{state: where} of a task."""
    said = checkout.inv("tasks", name, "--json", check=False)
    return {one["state"]: one["where"] for one in json.loads(said.out)["tasks"]}


def test_commands_about_rabbitmq_say_in_one_sentence_why_they_have_nothing_to_do(alone: Checkout) -> None:
    for verb in ("dead-letters", "topology", "nodes", "reset", "rebuild"):
        refused = alone.inv(verb, check=False)
        assert refused.rc == 1 and refused.err.startswith("error: Redis carries the tasks"), verb


def test_a_backup_has_results_and_no_tasks(alone: Checkout) -> None:
    alone.host.run(f"{REDIS} set precious yes")
    alone.inv("backup", "--to", "/srv/kept")
    databases = {json.loads(line)["db"] for line in alone.host.read("/srv/kept/redis.jsonl").splitlines()}
    assert databases == {0}
    alone.host.run(f"{REDIS} del precious")
    alone.inv("restore", "/srv/kept", "--yes", seconds=180)
    assert alone.host.run(f"{REDIS} get precious").out.strip() == "yes"


def test_a_stack_changes_its_broker_when_no_task_waits(running: Checkout) -> None:
    identifier = application.python(running.host, application.CLIENT + SEND, "0", "90")
    decide(running, stack_broker="redis")
    refused = running.inv("up", seconds=180, check=False)
    assert refused.rc == 1 and "tasks wait in RabbitMQ" in refused.err and "./inv down --drain" in refused.err
    running.inv("down", "--drain", "300", seconds=400)
    running.inv("up", seconds=300)
    assert application.result(running.host, identifier) == 0
    assert not HostService(running.host, "rabbitmq-server").is_running()
    assert running.host.run("ls /var/lib/rabbitmq/mnesia").out
    decide(running, stack_broker="rabbitmq")
    running.inv("up", seconds=300)
    running.inv("smoke", seconds=180)
