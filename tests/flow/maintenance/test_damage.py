"""Damage that nobody has listed is named and repaired, and the host is then as a fresh one."""

from __future__ import annotations

from concurrent.futures import ThreadPoolExecutor

import pytest

from tests.support.checkout import CLONE, Checkout
from tests.support.damage.rounds import SLOW, Rounds
from tests.support.wait import wait_until

TOPS = ("/opt", "/etc", "/var", "/usr", "/run")
APT = "DEBIAN_FRONTEND=noninteractive apt-get -y -qq"
REDIS = (
    'eval "$(./inv env)" && .venv/bin/python -c'
    " \"import os, redis; print(redis.from_url(os.environ['CELERY_RESULT_BACKEND']).{})\""
)


@pytest.fixture(scope="class")
def rounds(request):
    # Bare, because the damage would reach the neighbours' files in the servers' directories.
    with Checkout.fresh("damage", *request.cls.kind, bare=True) as checkout:
        checkout.host.expect("(files|users|groups|accounts|packages): ")
        rounds = Rounds(checkout.host, checkout.inv, CLONE, TOPS)
        rounds.set_up()
        yield rounds


class DeletedData:
    def test_a_running_redis_keeps_its_data(self, rounds):
        rounds.host.run(REDIS.format("set('kept', 'x' * 100_000)"), cwd=CLONE)
        rounds.host.run("rm -r /var/lib/redis")
        assert "its data is saved again from memory" in rounds.inv("up", seconds=SLOW).text
        rounds.inv("restart", "redis-server", seconds=SLOW)
        assert rounds.host.run(REDIS.format("strlen('kept')"), cwd=CLONE).out.strip() == "100000"
        assert not rounds.findings()


@pytest.mark.hosts
@pytest.mark.steps
@pytest.mark.long
class TestDebian12WithoutInit(DeletedData):
    kind = ("bookworm", "noinit")

    def test_random_damage(self, rounds):
        rounds.run(25)

    def test_a_redis_that_no_longer_saves_does_not_miss_its_files(self, rounds):
        rounds.configure("redis_persist: false\n")
        rounds.inv("up", seconds=SLOW)
        rounds.host.run("rm -rf /var/lib/redis/appendonlydir /var/lib/redis/dump.rdb")
        assert not rounds.findings()

    @pytest.mark.parametrize("name", ["supervisord.pid", "supervisor.sock"])
    def test_no_second_supervisord_starts(self, rounds, name):
        rounds.host.run(f"rm -f /run/rabbitry/{name} && /opt/rabbitry/libexec/supervisor-start", seconds=SLOW)
        listed = rounds.host.run("ps -A -o ppid=,args=").out.splitlines()
        assert sum(line.split()[0] == "1" and "bin/supervisord" in line for line in listed) == 1


@pytest.mark.hosts
@pytest.mark.steps
@pytest.mark.long
class TestDebian13(DeletedData):
    kind = ("trixie", "systemd")

    def test_random_damage(self, rounds):
        rounds.run(35)

    def test_servers_that_were_purged_and_installed_again(self, rounds):
        fresh = rounds.survey()
        rounds.host.run(f"{APT} purge rabbitmq-server redis-server redis-tools", seconds=SLOW)
        # RabbitMQ's own script fails, since it cannot start the server without the stack's configuration.
        rounds.host.run(f"{APT} install rabbitmq-server redis-server", seconds=SLOW, check=False)
        assert "/etc/rabbitmq/rabbitmq.conf` is missing" in str(rounds.findings())
        said = rounds.inv("up", seconds=SLOW).text
        assert "the data of `rabbitmq-server` is lost" in said
        rounds.assert_as_new(fresh)

    def test_another_account(self, rounds):
        with ThreadPoolExecutor() as pool:
            # The task goes on until its worker is told to stop, and only then reads its files.
            running = pool.submit(rounds.inv, "call", "last_letter", seconds=SLOW)
            wait_until(lambda: rounds.host.exists("/var/lib/rabbitry/data/begun"), 120, "the task has begun")
            rounds.configure("stack_app_run_as: someone\n")
            rounds.inv("up", seconds=SLOW)
            assert "Dear customer" in running.result().out
        assert rounds.host.run("find /opt/rabbitry /var/lib/rabbitry -user celery -o -group celery").out == ""
        rounds.assert_as_new(None)
