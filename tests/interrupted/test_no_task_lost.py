"""On one host with the defaults, each task whose `delay()` has returned runs once, whatever goes wrong."""

from __future__ import annotations

import json
import os
import re
from collections import Counter
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from pathlib import Path

import pytest

from tests.interrupted.disk import Disk
from tests.projects.celery_pins import PINS
from tests.support.checkout import CLONE, ORIGIN, Checkout
from tests.support.released.version import clone_released, pull_today
from tests.support.wait import wait_until

pytestmark = [
    pytest.mark.hosts,
    pytest.mark.long,
    pytest.mark.steps,
    pytest.mark.skipif(
        os.geteuid() != 0 or not Path("/dev/loop-control").exists(),
        reason="only root on Linux mounts an image",
    ),
]

DATA, WORKER, PROCESSES = "/var/lib/rabbitry/data", "stack-worker-default", 2
# {a stack: (its settings, its pins, the release that has set it up)}
STACKS = {
    "defaults": ({}, {}, ""),
    "Celery 5.3 after 1.7.0": ({}, PINS["c53"], "b0148c28"),
    "Redis": ({"stack_broker": "redis"}, {}, ""),
}
SEVERAL_DROPPED = re.compile(r"dropped [\d,]+ messages of the queue `celery`")
# What a worker had reserved when it lost Redis returns after the visibility timeout, which this skips.
AFTER_THE_TIMEOUT = """
import shop
qos = shop.app.connection().channel().qos
for tag in qos.channel.client.zrange(qos.unacked_index_key, 0, -1):
    qos.restore_by_tag(tag)
"""
ALARMS = {
    "disk": ("set_disk_free_limit 9000GB", "set_disk_free_limit 50MB"),
    "memory": ("set_vm_memory_high_watermark 0", "set_vm_memory_high_watermark 0.6"),
}


class Shop:
    def __init__(self, disk, broker):
        self.disk, self.host, self.broker = disk, disk.host, broker

    def inv(self, *words, check=True):
        return Checkout(self.host).inv(*words, seconds=900, check=check)

    def book(self, name, prefix):
        lines = self.host.run(["cat", f"{DATA}/{name}"], check=False).out.splitlines()
        return [line for line in lines if line.partition("-")[0] == prefix]

    def wait_for(self, book, prefix, more):
        wanted = len(self.book(book, prefix)) + more
        wait_until(lambda: len(self.book(book, prefix)) >= wanted, 180, f"{more} more are {book}", every=1)

    def start_stream(self, prefix, most=100_000, plain=False):
        line = f"./inv run -- {'env -u CELERY_LOADER ' if plain else ''}python shop.py {prefix} {most}"
        self.host.run(f"setsid -f {line} >/var/tmp/{prefix}.log 2>&1", cwd=CLONE)

    def end_stream(self, prefix):
        self.host.run(["touch", f"{DATA}/{prefix}.stop"])
        wait_until(lambda: self.book("ended", prefix), 120, "the sender has ended")

    @contextmanager
    def stream(self, prefix):
        self.start_stream(prefix)
        try:
            self.wait_for("shipped", prefix, 20)
            yield
            self.wait_for("accepted", prefix, 20)
        finally:
            self.end_stream(prefix)

    def hold(self, name, *arguments):
        self.inv("run", "--", "python", "-c", f"import shop; shop.held.delay(*{(name, *arguments)})")
        wait_until(lambda: self.book("begun", name), 60, "the task has begun")

    def cut(self):
        self.disk.cut()
        # Redis does not start with a file that ends in zeros, and the hint of `status` is this command.
        self.inv("up")

    def await_earlier_chains(self, prefix, turns):
        """Two chains in a row end after all that was sent before them."""
        for turn in turns:
            self.start_stream(f"{prefix}{turn}", 1)
            wait_until(lambda name=prefix + turn: self.book("shipped", name), 240, "tasks flow", every=1)

    def outcome(self, prefix):
        """(the accepted chains that have not ended, those with a repeated task), once no task waits."""

        def missing():
            return set(self.book("accepted", prefix)) - set(self.book("shipped", prefix))

        self.await_earlier_chains(prefix, "ab")
        if missing():
            if self.broker == "redis-server":
                self.inv("run", "--", "python", "-c", AFTER_THE_TIMEOUT)
            self.inv("tasks", "--failed", "--again", "--yes", check=False)
            self.await_earlier_chains(prefix, "cd")
        runs = Counter((book, name) for book in ("packed", "shipped") for name in self.book(book, prefix))
        return missing(), sorted({name for (_, name), count in runs.items() if count > 1})


@pytest.fixture(scope="module", params=STACKS)
def shop(request, tmp_path_factory):
    settings, pins, release = STACKS[request.param]
    settings = {"stack_app_source": "/srv/shop", "stack_app_module": "shop", **settings}
    with Disk.with_host(tmp_path_factory.mktemp("disk")) as disk:
        shop, host = (
            Shop(disk, "redis-server" if "stack_broker" in settings else "rabbitmq-server"),
            disk.host,
        )
        if release:
            host.run(["rm", "-rf", CLONE, ORIGIN])
            clone_released(host, release)
        host.write("/srv/shop/shop.py", (Path(__file__).parent / "orders/shop.py").read_text())
        host.write("/srv/shop/requirements.txt", "".join(f"{name}=={pins[name]}\n" for name in pins))
        host.write(f"{CLONE}/inventory/group_vars/local.yml", json.dumps(settings))
        shop.inv("up")
        if release:
            # Its worker lists a task as running for ever, if the broker restarts during it.
            shop.hold("listed")
            host.run(["systemctl", "restart", shop.broker], seconds=240)
            host.run(["touch", f"{DATA}/listed"])
            pull_today(Checkout(host))
            shop.inv("up")
        host.run("sync --file-system /srv")
        yield shop


@pytest.fixture
def rabbitmq(shop):
    if shop.broker != "rabbitmq-server":
        pytest.skip("Redis has no alarms, and flushes without attributes")


@pytest.mark.usefixtures("rabbitmq")
@pytest.mark.parametrize("alarm", ALARMS)
def test_an_alarm_refuses_a_sender_and_lets_a_worker_wait(shop, alarm):
    begin, end = ALARMS[alarm]
    shop.hold(f"{alarm}retry", True)
    with shop.stream(alarm):
        shop.host.run(f"rabbitmqctl -q {begin}")
        shop.wait_for("refused", alarm, 20)
        shop.host.run(["touch", f"{DATA}/{alarm}retry"])
        shop.wait_for("refused", alarm, 150)
        shop.host.run(f"rabbitmqctl -q {end}")
    assert shop.outcome(alarm) == (set(), [])
    assert shop.book("shipped", f"{alarm}retry") == [f"{alarm}retry"]
    refused = shop.book("refused", alarm)
    assert all("OperationalError: RabbitMQ blocks senders" in line for line in refused), refused
    shipped = shop.book("shipped", alarm)
    has_run = [line for line in refused if line.split()[0] in shipped]
    assert len(has_run) <= 1 and all("may still run once" in line for line in has_run)


@pytest.mark.parametrize("server", ["rabbitmq-server", "redis-server"])
def test_a_restart_of_a_server_loses_no_task(shop, server):
    if server not in (shop.broker, "redis-server"):
        pytest.skip("this stack has no RabbitMQ")
    name = server.partition("-")[0]
    with shop.stream(name):
        shop.host.run(["systemctl", "restart", server], seconds=240)
    missing, twice = shop.outcome(name)
    # Redis forgets a task as it hands it over. At the stop, the sender and each of the worker's processes may
    # be waiting for a confirm.
    assert len(missing) <= (shop.broker == server == "redis-server")
    assert len(twice) <= (PROCESSES + 1 if server == shop.broker else 0)


def test_a_retry_and_a_due_run_wait_until_the_broker_is_back(shop):
    def has_logged(service):
        log = shop.host.run(["journalctl", "--unit", service, "--since", f"@{began}"]).out
        return "waits to be sent until the broker is back" in log

    shop.hold("away", True)
    began = shop.host.run("date +%s").out.strip()
    shop.host.run(["systemctl", "kill", "--signal=STOP", "stack-beat"])
    shop.host.run(["systemctl", "stop", shop.broker], seconds=240)
    shop.host.run(["touch", f"{DATA}/away", f"{DATA}/due"])
    shop.host.run(["systemctl", "kill", "--signal=CONT", "stack-beat"])
    wait_until(lambda: has_logged(WORKER) and has_logged("stack-beat"), 120, "both wait", every=1)
    shop.host.run(["systemctl", "stop", "stack-beat"], seconds=240)
    shop.host.run(["systemctl", "start", shop.broker, "stack-beat"], seconds=240)
    wait_until(lambda: shop.book("shipped", "away") and shop.book("shipped", "due"), 240, every=1)
    assert (shop.outcome("away"), shop.outcome("due")) == ((set(), []), (set(), []))


def test_a_deployment_waits_for_a_long_task_while_new_tasks_flow(shop):
    shop.hold("long")
    shop.host.run("sed -i 's/^VERSION = 1/VERSION = 2/' /srv/shop/shop.py")
    with shop.stream("deploy"), ThreadPoolExecutor(1) as pool:
        deployment = pool.submit(shop.inv, "deploy")
        try:
            shop.wait_for("shipped", "deploy", 600)
        finally:
            shop.host.run(["touch", f"{DATA}/long"])
        deployment.result()
    assert shop.outcome("deploy") == (set(), [])
    assert shop.book("begun", "long") == shop.book("shipped", "long") == ["long"]


def test_a_task_that_redis_has_delivered_too_often_can_be_sent_again(shop):
    if shop.broker != "redis-server":
        pytest.skip("it becomes a dead letter")
    shop.inv("run", "--", "python", "-c", "import shop; shop.crash.delay('secret')")
    wait_until(lambda: "given up" in shop.inv("tasks", "--failed", check=False).text, 300, every=3)
    shop.host.run(["touch", f"{DATA}/secret"])
    shop.inv("tasks", "--failed", "crash", "--again", "--yes")
    wait_until(lambda: shop.book("shipped", "secret"), 60, "it has run")
    assert "'secret'" not in shop.host.run(["journalctl", "--unit", WORKER]).out


def cut_with_waiting_tasks(shop, prefix, plain=False):
    shop.host.run(["systemctl", "stop", WORKER], seconds=400)
    shop.start_stream(prefix, plain=plain)
    shop.wait_for("accepted", prefix, 100)
    shop.cut()
    return shop.outcome(prefix)


def test_waiting_tasks_survive_a_power_cut(shop):
    assert cut_with_waiting_tasks(shop, "waiting") == (set(), [])
    # RabbitMQ may drop the one message that it was writing, and had not confirmed.
    assert not SEVERAL_DROPPED.search(shop.inv("status", "--json", check=False).out)
    assert "+ Waiting tasks survive a power cut" in shop.inv("smoke").text


def test_a_power_cut_loses_only_tasks_that_were_running(shop):
    shop.start_stream("flowing")
    shop.wait_for("shipped", "flowing", 100)
    shop.cut()
    missing, twice = shop.outcome("flowing")
    assert len(missing) <= PROCESSES + (shop.broker == "redis-server") and len(twice) <= PROCESSES


@pytest.mark.usefixtures("rabbitmq")
def test_plain_celery_loses_tasks_in_an_alarm(shop):
    shop.host.run(f"rabbitmqctl -q {ALARMS['disk'][0]}")
    shop.start_stream("plain", 20, plain=True)
    wait_until(lambda: shop.book("ended", "plain"), 120, every=1)
    shop.host.run("systemctl restart rabbitmq-server", seconds=240)
    assert shop.book("accepted", "plain") and shop.outcome("plain")[0]


@pytest.mark.usefixtures("rabbitmq")
def test_without_the_attributes_a_cut_loses_tasks_and_the_screens_say_so(shop):
    shop.host.run("apt-get install --yes e2fsprogs", seconds=240)
    shop.host.run("find /var/lib/rabbitmq -type d,f -exec chattr -S -D {} + && sync --file-system /var/lib")
    smoke = shop.inv("smoke", check=False)
    assert smoke.rc == 1 and "does not flush its writes at once" in smoke.text
    assert "lacks the attribute `S`" in shop.inv("doctor", check=False).text
    # Only the index of the queue is flushed, so that RabbitMQ knows what it lacks.
    shop.host.run("find /var/lib/rabbitmq -path '*/queues/*' ! -name '*.qs' -exec chattr +S {} +")
    assert cut_with_waiting_tasks(shop, "unflushed")[0]
    status = shop.inv("status", check=False)
    assert status.rc == 1 and SEVERAL_DROPPED.search(status.text)
    shop.inv("smoke")
