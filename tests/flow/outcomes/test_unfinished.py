"""What a kill or a replacement of workers does to tasks: the lost ones are named, and the others run once."""

from __future__ import annotations

import json
import re
from collections import Counter
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from pathlib import Path

import pytest
import yaml

from tests.flow.outcomes.giving_back import EXPECTED
from tests.support import application, program
from tests.support.checkout import CLONE, Checkout
from tests.support.wait import wait_until

pytestmark = [pytest.mark.hosts, pytest.mark.steps, pytest.mark.long]

DATA, WORKER, SOON = "/var/lib/rabbitry/data", "stack-worker-default", 120
DECISIONS = {
    "stack_app_source": "/srv/shop",
    "stack_app_module": "shop",
    "stack_queues": ["celery"],
    "stack_workers": [{"name": "default", "concurrency": 2}],
}
TWO = {"stack_workers": [{"name": name, "concurrency": 2} for name in ("default", "second")]}
IN_TURN = ["stops", "default", "stops", "second"]
STREAM = """\
import itertools, os, threading, shop
for number in itertools.takewhile(lambda _: not os.path.exists("/srv/enough"), itertools.count()):
    shop.note.delay(number)
    threading.Event().wait(0.1)
shop.note.delay(-number - 1)
"""


def write(checkout, version=0, hangs=False):
    code = Path(__file__).with_name("unfinished_shop.py").read_text()
    checkout.host.write("/srv/shop/shop.py", code.replace("= 0, False", f"= {version}, {hangs}"))


def set_up(checkout, version=0, **more):
    write(checkout, version)
    checkout.host.write(f"{CLONE}/inventory/group_vars/local.yml", yaml.safe_dump(DECISIONS | more))
    checkout.inv("up", seconds=600)


@pytest.fixture(scope="module")
def shop():
    with Checkout.fresh("unfinished") as checkout:
        set_up(checkout)
        yield checkout


def send(shop, call):
    return application.python(shop.host, f"import json, shop\nprint(json.dumps(shop.{call}.id))")


def has_begun(shop, name):
    return shop.host.run(["test", "-e", f"{DATA}/{name}"], check=False).rc == 0


def listed(shop, kind):
    return [run["id"] for run in json.loads(shop.inv("tasks", "--failed", "--json").out)[kind]]


def status_names(shop, identifier):
    said = shop.inv("status", check=False)
    return " ".join(said.text.split()) if said.rc and identifier in said.text else ""


@contextmanager
def short_stop_timeout(shop):
    """Let systemd kill a stopping worker after a second."""
    folder = f"/run/systemd/system/{WORKER}.service.d"
    shop.host.run(f"mkdir -p {folder} && printf '[Service]\\nTimeoutStopSec=1' >{folder}/short.conf")
    shop.host.run(["systemctl", "daemon-reload"])
    try:
        yield
    finally:
        shop.host.run(f"rm -r {folder} && systemctl daemon-reload")


def test_a_restart_loses_no_task_and_keeps_a_revocation(shop):
    send(shop, "work.delay('long', 8)")
    wait_until(lambda: has_begun(shop, "long"), SOON, "the task runs")
    shop.host.run(["systemctl", "stop", WORKER], seconds=SOON)
    shop.inv("tasks", "--revoke", send(shop, "work.delay('revoked')"))
    send(shop, "work.delay('after')")
    shop.inv("restart", "worker", seconds=SOON)
    wait_until(lambda: has_begun(shop, "after"), SOON, "the next task has run")
    assert not has_begun(shop, "revoked") and not listed(shop, "lost")
    shop.inv("status")


def test_the_task_of_a_killed_worker_is_named_until_it_is_revoked(shop):
    identifier = send(shop, "work.delay('killed', 600)")
    wait_until(lambda: identifier in shop.inv("tasks").out, SOON, "the task runs")
    shop.host.run(["systemctl", "kill", "--signal=KILL", WORKER])
    said = wait_until(lambda: status_names(shop, identifier), SOON, "status names the task", every=2)
    assert "`shop.work`" in said and "its worker was killed" in said
    assert listed(shop, "lost") == [identifier]
    shop.inv("tasks", "--revoke", identifier)
    wait_until(lambda: shop.inv("status", check=False).rc == 0, SOON, "nothing is wrong", every=2)


def test_a_task_that_a_stop_has_killed_runs_when_it_is_sent_again(shop):
    identifier = send(shop, "gated.delay('stopped')")
    wait_until(lambda: identifier in shop.inv("tasks").out, SOON, "the task runs")
    with short_stop_timeout(shop):
        shop.host.run(["systemctl", "restart", WORKER], seconds=SOON)
    assert re.search(f"{identifier} .* lost: its worker was killed; saved", shop.inv("tasks", "--failed").out)
    shop.host.run(["touch", f"{DATA}/stopped.go"])
    assert "sent again: 1 of 1" in shop.inv("tasks", "--failed", "--again", "--yes").out
    wait_until(lambda: has_begun(shop, "stopped.done"), SOON, "the task has finished")
    assert identifier not in listed(shop, "lost")


@pytest.mark.parametrize(
    "words", [["deploy"], ["up"], ["rollback"], ["restart", "worker"], ["restart"]], ids=" ".join
)
def test_a_command_waits_for_a_task_without_a_time_limit_while_other_tasks_run(shop, words):
    name = "-".join(words)
    identifier = send(shop, f"gated.delay('{name}')")
    wait_until(lambda: identifier in shop.inv("tasks").out, SOON, "the task runs")
    write(shop, {"deploy": 7, "up": 8}.get(name, 0))
    line = f"./inv {' '.join(words)} >/srv/said 2>&1"
    shop.host.write("/srv/said", "")
    with short_stop_timeout(shop), ThreadPoolExecutor() as threads:
        command = threads.submit(shop.host.run, line, cwd=CLONE, seconds=400)
        try:
            wait_until(lambda: identifier in shop.host.read("/srv/said"), 300, "it names the task", every=1)
            send(shop, f"work.delay('beside-{name}')")
            wait_until(lambda: has_begun(shop, f"beside-{name}"), SOON, "a new task has run")
            assert "queue_not_consumed" not in shop.inv("status", check=False).text
        finally:
            shop.host.run(["touch", f"{DATA}/{name}.go"])
    assert command.result().rc == 0 and "sudo kill -9" in shop.host.read("/srv/said")
    assert has_begun(shop, f"{name}.done") and identifier not in listed(shop, "lost")


def test_a_task_that_kills_its_process_each_time_is_named(shop):
    identifier = send(shop, "poison.delay()")
    said = wait_until(lambda: status_names(shop, identifier), SOON, "status names the task", every=3)
    assert "keeps being redelivered" in said and listed(shop, "repeated") == [identifier]
    shop.inv("tasks", "--revoke", identifier)


def turns(shop, act):
    """The stops of workers during `act`, and the names of those that became ready, in their order."""
    cursor = shop.host.run("journalctl -n 0 --show-cursor").out.partition("cursor: ")[2].strip()
    act()
    log = shop.host.run(["journalctl", "-o", "cat", f"--after-cursor={cursor}"]).out
    return [
        name or "stops" for name in re.findall(r"Stopping stack-worker-\w+\.service|(\w+)@\S+ ready\.", log)
    ]


def test_up_and_restart_stop_a_worker_only_when_the_last_one_is_ready(shop):
    set_up(shop)
    assert turns(shop, lambda: set_up(shop, **TWO)) == ["second"]
    assert turns(shop, lambda: set_up(shop, 1, **TWO)) == IN_TURN
    assert turns(shop, lambda: shop.inv("restart", "worker", seconds=SOON)) == IN_TURN


def test_a_worker_that_cannot_start_leaves_the_other_one_running(shop):
    def refused():
        said = shop.inv("restart", "worker", seconds=SOON, check=False)
        text = " ".join(said.text.split())
        assert said.rc == 1 and f"`{WORKER}`" in text and "the licence has expired" in text, said

    shop.host.run(["touch", f"{DATA}/refuse"])
    assert turns(shop, refused) == ["stops"]
    shop.host.run(["rm", f"{DATA}/refuse"])
    shop.inv("restart", WORKER, seconds=SOON)


def test_a_release_that_hangs_begins_no_task_after_the_verdict(shop):
    def notes():
        lines = shop.host.run(["cat", f"{DATA}/notes"], check=False).out.splitlines()
        return [tuple(map(int, line.split())) for line in lines]

    def all_have_begun():
        numbers = {number for number, _ in notes()}
        return min(numbers) < 0 and numbers >= set(range(-min(numbers)))

    command = application.command("python", "-c", STREAM)
    program.start(shop.host, "stream", "celery", "/srv/stream.out", command)
    # With three tasks, two runs that hang are enough for a verdict after 345 that did not.
    wait_until(lambda: len(notes()) > 400, SOON, "the task has a history", every=2)
    write(shop, 2, hangs=True)
    with ThreadPoolExecutor() as threads:
        deploy = threads.submit(shop.inv, "deploy", seconds=400, check=False)
        try:
            history = "/opt/rabbitry/history.json"
            wait_until(lambda: "did not finish" in shop.host.read(history), SOON, "the verdict", every=1)
            shop.host.run(["touch", "/srv/enough"])
            wait_until(all_have_begun, 60, "the reserved tasks run while the first two hang", every=1)
        finally:
            shop.host.run(["touch", f"{DATA}/go", "/srv/enough"])
    assert deploy.result().rc == 1 and "was rolled back" in deploy.result().text, deploy.result()
    assert Counter(version for _, version in notes())[2] == 2
    assert set(Counter(number for number, _ in notes()).values()) == {1}


@pytest.mark.parametrize("pool", ["prefork", "threads"])
def test_reserved_tasks_go_back_to_rabbitmq(shop, pool):
    shop.host.write("/srv/giving_back.py", Path(__file__).with_name("giving_back.py").read_text())
    words = application.command("python", "/srv/giving_back.py", pool)
    assert json.loads(shop.host.run(words, user="celery", seconds=300).out) == EXPECTED


def test_a_stop_among_short_tasks_repeats_none(shop):
    shop.host.write("/srv/stopping.py", Path(__file__).with_name("stopping.py").read_text())
    words = application.command("python", "/srv/stopping.py")
    assert json.loads(shop.host.run(words, user="celery", seconds=300).out) == {}
