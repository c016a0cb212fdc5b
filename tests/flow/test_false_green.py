"""Whatever breaks on a running stack turns smoke red within its deadline, and the output names it."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from dataclasses import dataclass

import pytest

from tests.flow import pools
from tests.support import application
from tests.support.checkout import Checkout
from tests.support.service import HostService
from tests.support.wait import wait_until

pytestmark = [pytest.mark.hosts, pytest.mark.ci]

# Smoke's own promise is 15 s when all is well; what is broken may cost its probes their deadlines.
RED_WITHIN, GREEN_WITHIN = 60, 90

Action = Callable[[Checkout], object]


@dataclass(frozen=True)
class Break:
    """A fault, how it is undone, and the words one of which smoke must say."""

    name: str
    do: Action
    undo: Action
    says: str


@pytest.fixture(scope="module", params=["trixie", pytest.param("bookworm", marks=pytest.mark.long)])
def running(request: pytest.FixtureRequest) -> Iterator[Checkout]:
    """A stack on each Debian; the default run builds the images of only one."""
    with Checkout.fresh("running", request.param) as found:
        found.inv("up", seconds=300)
        yield found


def shell(command: str) -> Action:
    return lambda checkout: checkout.host.run(command, seconds=90)


def service(name: str, verb: str) -> Action:
    return lambda checkout: getattr(HostService(checkout.host, name), verb)()


def signalled(name: str, signal: str) -> Action:
    return lambda checkout: HostService(checkout.host, name).signal(signal)


def up(checkout: Checkout) -> object:
    return checkout.inv("up", seconds=180)


def stopped(name: str, says: str) -> Break:
    return Break(f"{name}_is_stopped", service(name, "stop"), service(name, "start"), says)


# The app's environment for one-off commands, as a service of it gets it.
CELERY = (
    "set -a; . /etc/rabbitry/celery.env; set +a; cd /opt/rabbitry/current"
    " && /opt/rabbitry/venv/bin/celery -A sample"
)
REDIS = "REDISCLI_AUTH=$(cat /root/rabbitry/.state/local/secrets/redis) redis-cli"
SECOND_BEAT = f"{CELERY} beat --detach -s /tmp/beat2 --pidfile=/tmp/beat2.pid --logfile=/tmp/beat2.log"

OF_PROCESSES = [
    stopped("rabbitmq-server", "rabbitmq"),
    stopped("redis-server", "redis"),
    stopped("stack-worker-default", "stack-worker-default"),
    stopped("stack-beat", "beat"),
    stopped("stack-flower", "flower"),
    Break(
        "a_worker_lives_but_does_nothing",
        signalled("stack-worker-default", "STOP"),
        signalled("stack-worker-default", "CONT"),
        "stack-worker-default",
    ),
    Break(
        "beat_lives_but_does_nothing",
        signalled("stack-beat", "STOP"),
        signalled("stack-beat", "CONT"),
        "beat",
    ),
    Break("a_second_beat", shell(SECOND_BEAT), shell('kill "$(cat /tmp/beat2.pid)"'), "beat"),
]
# What `smoke` learns from the servers, whose releases differ.
OF_SERVERS = [
    Break(
        "a_memory_alarm",
        shell("rabbitmqctl -q set_vm_memory_high_watermark 0.0001"),
        shell("rabbitmqctl -q set_vm_memory_high_watermark 0.4"),
        "memory",
    ),
    Break(
        "a_disk_alarm",
        shell("rabbitmqctl -q set_disk_free_limit 900000GB"),
        shell("rabbitmqctl -q set_disk_free_limit 200MB"),
        "disk",
    ),
    Break(
        "a_queue_lost_its_consumer_while_the_process_lives",
        shell(f"{CELERY} control cancel_consumer math"),
        shell(f"{CELERY} control add_consumer math"),
        "math",
    ),
    Break("the_app_may_not_log_in", shell("rabbitmqctl -q change_password app other"), up, "app"),
    Break("the_monitor_may_not_log_in", shell("rabbitmqctl -q change_password monitor other"), up, "monitor"),
    Break(
        "redis_takes_no_password",
        shell(f"{REDIS} ACL SETUSER default nopass"),
        service("redis-server", "restart"),
        "redis",
    ),
    Break(
        "guest_is_back",
        shell("rabbitmqctl -q add_user guest guest"),
        shell("rabbitmqctl -q delete_user guest"),
        "guest",
    ),
]


@pytest.mark.parametrize("running", ["trixie"], indirect=True)
def test_threads_get_through_hundreds_of_tasks(running: Checkout) -> None:
    """They once stopped for good, and the worker said that it was fine; test_pools.py has every pool."""
    with pools.worker(running.host, pool="threads", concurrency=8):
        assert pools.missing(running.host, 800) == 0


# A tick and a task of the application, whose time is over before anybody takes them.
EXPIRING = """
from rabbitry_probe import tick_queue
app.send_task("rabbitry.probe.tick", expires=0.1, queue=tick_queue())
app.send_task("sample.tasks.add", (1, 1), expires=0.1, queue="default")
print("null")
"""


def test_ticks_expire_without_a_trace_and_tasks_become_dead_letters(running: Checkout) -> None:
    def messages() -> dict[str, str]:
        table = running.host.run("rabbitmqctl -q --no-table-headers -p app list_queues name messages").out
        return dict(line.split("\t") for line in table.splitlines())

    services = [HostService(running.host, f"stack-{name}") for name in ("beat", "worker-default")]
    for one in services:
        one.stop()
    # A message expires only at the head of its queue, and a killed worker leaves tasks that never expire.
    for queue in ("rabbitry.ticks", "default"):
        running.host.run(f"rabbitmqctl -q -p app purge_queue {queue}")
    before = int(messages()["tasks.dead"])
    try:
        application.python(running.host, application.CLIENT + EXPIRING)
        wait_until(lambda: int(messages()["tasks.dead"]) == before + 1, 30, "the task is a dead letter")
        wait_until(lambda: messages()["rabbitry.ticks"] == "0", 30, "the tick has expired")
        assert int(messages()["tasks.dead"]) == before + 1
    finally:
        for one in services:
            one.start()


def goes_red(running: Checkout, fault: Break) -> None:
    fault.do(running)
    try:
        result = running.inv("smoke", seconds=RED_WITHIN, check=False)
    finally:
        fault.undo(running)
    assert result.rc not in (0, 124), result
    assert fault.says in result.text.lower(), result
    assert "Traceback" not in result.text, result


@pytest.mark.parametrize("fault", OF_PROCESSES, ids=lambda fault: fault.name)
@pytest.mark.parametrize("running", ["trixie"], indirect=True)
def test_smoke_names_a_broken_process(running: Checkout, fault: Break) -> None:
    goes_red(running, fault)


@pytest.mark.parametrize("fault", OF_SERVERS, ids=lambda fault: fault.name)
def test_smoke_names_a_fault_in_a_server(running: Checkout, fault: Break) -> None:
    goes_red(running, fault)


def test_smoke_is_green_when_all_is_fixed(running: Checkout) -> None:
    wait_until(
        lambda: running.inv("smoke", seconds=RED_WITHIN, check=False).rc == 0,
        GREEN_WITHIN,
        "smoke is green again",
    )
