"""`dev` is a guest on Debian's own RabbitMQ and Redis, and installs only a server that is missing."""

from __future__ import annotations

import re
from collections.abc import Iterator

import pytest

from tests.flow.team.laptop import Laptop, shop, with_rabbitry
from tests.support.lived_in import neighbours
from tests.support.wait import wait_until

pytestmark = [pytest.mark.hosts, pytest.mark.long, pytest.mark.steps]

GUEST, REDIS = "amqp://guest@localhost//", "redis://localhost:6379/0"
OBJECTS = "for what in users vhosts policies; do rabbitmqctl -q list_$what; done"
# As Docker's proxy does for a container's published port.
FORWARD = "systemd-run --unit=forward socat TCP-LISTEN:16379,bind=127.0.0.1,fork,reuseaddr TCP:127.0.0.1:6379"
FORWARDING = """
app.conf.redbeat_redis_url = "redis://localhost/9"


@app.task
def forward(number):
    return add.apply_async((2, 3), queue=f"tenant-{number}").id
"""


@pytest.fixture(scope="module")
def laptop(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Laptop]:
    # Purging Debian's Redis would delete the files of a neighbour.
    with with_rabbitry("found", tmp_path_factory.mktemp("tool"), "users", bare=True) as laptop:
        packages = "rabbitmq-server redis-server socat"
        laptop.host.run(f"apt-get install -y -qq --no-install-recommends {packages}", seconds=600)
        laptop.host.run("systemctl start rabbitmq-server redis-server", seconds=300)
        laptop.type("uv venv -q ~/venv && uv pip install -q -p ~/venv 'celery[redis]' celery-redbeat")
        neighbours.send_tasks(laptop.host, "amqp://guest:guest@localhost/%2F", *neighbours.IN_RABBITMQ)
        yield laptop


def enter(laptop: Laptop, name: str, broker: str, backend: str) -> None:
    if laptop.dev:
        laptop.stop()
    laptop.enter(name, shop(broker, backend))
    laptop.type("ln -s ~/venv .venv")


def daily_commands_work(laptop: Laptop) -> str:
    """Returns what `status` prints."""
    assert laptop.type("rabbitry call shop.tasks.add 2 3") == "5"
    wait_until(lambda: "hourly" in laptop.type("rabbitry schedule"), 120, "beat's schedule")
    assert laptop.type("rabbitry schedule --run hourly") == "42"
    sent = laptop.type("rabbitry call shop.tasks.add 1 1 --countdown 600 --no-wait")
    wait_until(
        lambda: "scheduled" in laptop.type(f"rabbitry tasks {sent}", check=False), 120, "the countdown"
    )
    assert "CELERY_BROKER_URL" in laptop.type("rabbitry env")
    assert "no problem found" in laptop.type("rabbitry doctor")
    return laptop.type("rabbitry status")


class TestGuest:
    def test_rabbitmq_with_guest_and_no_redis(self, laptop: Laptop) -> None:
        objects = laptop.host.run(OBJECTS).out
        enter(laptop, "shop", GUEST, "rpc://")
        assert "no task waits" in laptop.start(answers=1)
        assert "RabbitMQ's memory and other queues could not be checked" in daily_commands_work(laptop)
        assert laptop.host.run(OBJECTS).out == objects
        assert laptop.host.run("redis-cli dbsize").out.strip() == "0"

    def test_with_the_management_plugin_and_a_redis_whose_keys_of_rabbitry_expire(
        self, laptop: Laptop
    ) -> None:
        laptop.host.run("rabbitmq-plugins enable rabbitmq_management", seconds=300)
        enter(laptop, "blog", GUEST, "redis://localhost/7")
        laptop.start("--yes")
        assert "shop.tasks.add" in daily_commands_work(laptop)
        keys = laptop.host.run("redis-cli -n 7 --scan").out.split()
        assert any(re.fullmatch(r"rabbitry:\w+:schedule", key) for key in keys)
        assert all(key.startswith(("rabbitry:", "celery-task-")) for key in keys)
        (counts,) = laptop.host.run("redis-cli info keyspace | grep ^db").out.split()
        assert counts.startswith(f"db7:keys={len(keys)},expires={len(keys)},")

    def test_a_forwarded_port_with_a_login_and_a_project_with_settings_and_no_packages(
        self, laptop: Laptop
    ) -> None:
        laptop.host.run(f"{FORWARD}; redis-cli acl setuser kiosk on '>p@ss' '~*' '&*' +@all -@dangerous")
        enter(laptop, "kiosk", "redis://kiosk:p%40ss@127.0.0.1:16379/3", "")
        laptop.enter(
            "kiosk", {".rabbitry/settings.yml": "stack_app_environment: {GREETING: '{{ 1 + 1 }}'}\n"}
        )
        laptop.type("rm .venv")
        assert "p%40ss" not in laptop.start(answers=1)
        assert "the memory and persistence of Redis could not be checked" in daily_commands_work(laptop)
        assert "GREETING=2" in laptop.type("rabbitry env")

    @pytest.mark.parametrize("broker", [GUEST, REDIS])
    def test_dev_takes_the_queue_that_the_project_sends_to_and_runs_its_scheduler(
        self, laptop, broker
    ) -> None:
        name = broker.partition(":")[0]
        if broker == REDIS:
            neighbours.send_tasks(laptop.host, REDIS, "gazette")
        enter(laptop, name, broker, REDIS)
        files = {"shop/tasks.py": shop(broker, REDIS)["shop/tasks.py"] + FORWARDING}
        laptop.enter(name, files | {"start.sh": "celery -A shop.tasks beat -S redbeat.RedBeatScheduler\n"})
        assert "-S redbeat.RedBeatScheduler" in laptop.start("--yes")
        sent = laptop.type("rabbitry call shop.tasks.forward 7").strip('"')
        assert laptop.python(f"from shop.tasks import app; print(app.AsyncResult('{sent}').get(60))") == "5"
        laptop.dev.shows("also takes the tasks of `tenant-7`")
        status = daily_commands_work(laptop)
        assert "tenant-7" in status and "gazette" not in status + laptop.dev.text
        assert "redbeat:hourly" in laptop.host.run("redis-cli -n 9 --scan").out

    def test_a_server_that_stops_is_a_finding_and_dev_names_its_command(self, laptop: Laptop) -> None:
        enter(laptop, "cart", REDIS, REDIS)
        laptop.start("--yes")
        laptop.stop()
        laptop.host.run("systemctl stop redis-server")
        for command in ("status", "doctor"):
            screen = laptop.screen(f"rabbitry {command}", check=False)
            assert screen.rc == 1 and "6379" in screen.text and "hint: rabbitry dev" in screen.text
        assert "hint: sudo systemctl start redis-server" in laptop.type("rabbitry dev", check=False)
        assert "forgotten" in laptop.type("rabbitry destroy --delete-data --yes")
        said = laptop.type("rabbitry dev </dev/null", check=False)
        assert "hint: sudo systemctl start redis-server && rabbitry dev" in said

    def test_only_the_missing_redis_is_installed_beside_rabbitmq(self, laptop: Laptop) -> None:
        objects = laptop.host.run(OBJECTS).out
        laptop.host.run("apt-get purge -y -qq redis-server redis-tools", seconds=300)
        laptop.host.run("echo 'dev ALL=(ALL) NOPASSWD: ALL' >/etc/sudoers.d/dev")
        enter(laptop, "till", GUEST, REDIS)
        said = laptop.start("--yes </dev/null")
        assert "no stack yet. Redis will be installed" in said and "5672/%2F is used as it is" in said
        assert laptop.type("rabbitry call shop.tasks.add 2 3") == "5"
        assert GUEST in laptop.type("rabbitry env") and laptop.host.run(OBJECTS).out == objects
        laptop.stop()
