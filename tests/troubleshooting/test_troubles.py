"""Troubles that come from outside, under traffic: the hints of `status` make the tasks flow again."""

from __future__ import annotations

from dataclasses import dataclass

import pytest

from tests.support.checkout import CLONE, ENVIRONMENT
from tests.support.wait import wait_until
from tests.support.ward import UP, Ward
from tests.troubleshooting.hints import OnCall

pytestmark = [pytest.mark.hosts, pytest.mark.long]


@dataclass(frozen=True)
class Trouble:
    """Shell lines: `cause` brings the trouble about, which is there as soon as `arrived` succeeds.

    `status` then names `slug` first. `person` is what only a person can do; `before` prepares the host.
    """

    cause: str
    slug: str = ""
    arrived: str = "true"
    person: str = ""
    before: str = "true"


def small_disk(service: str, folder: str) -> str:
    """A line that moves a server's data to a file system of its own, which is in memory."""
    disk = f"/srv/{service}"
    return (
        f"systemctl stop {service} && mkdir {disk} && mount -t tmpfs -o size=400M,mode=755 small {disk} && "
        f"cp -a {folder} {disk}/data && mount --bind {disk}/data {folder} && systemctl start {service}"
    )


AUTHORITY = "plugins/plugin_utils/certificates/authority.py"
TROUBLES = {
    "rabbitmq-restarted": Trouble("systemctl restart rabbitmq-server"),
    "redis-restarted": Trouble("systemctl restart redis-server"),
    "rabbitmq-frozen": Trouble("systemctl kill --signal STOP rabbitmq-server", "rabbitmq/node_down"),
    "redis-frozen": Trouble("systemctl kill --signal STOP redis-server", "redis/server_down"),
    "broken-virtualenv": Trouble(
        "rm -r /opt/rabbitry/venv/lib/*/site-packages/kombu && "
        "systemctl restart --no-block stack-worker-default",
        "host/files_damaged",
        arrived="journalctl -u stack-worker-default | grep -q ModuleNotFoundError",
    ),
    "backlog": Trouble(
        "./inv run -- python -c 'from sample.tasks import slow; [slow.delay(2) for _ in range(600)]'",
        "celery/tasks_waiting",
        person="rabbitmqctl purge_queue -p app default",
    ),
    "certificates-end": Trouble(
        f"sed -i 's/days=LEAF_DAYS/minutes=3/' {AUTHORITY} && ./inv certificates --renew && "
        f"git checkout {AUTHORITY}",
        "certificates/ended",
        arrived="! openssl x509 -checkend 0 -in /etc/rabbitry/certificates/rabbitmq.crt",
    ),
    "redis-disk-full": Trouble(
        "! cat /dev/zero >/srv/redis-server/filler",
        "host/disk_full",
        arrived="./inv logs redis-server | grep -Eq 'No space left|Short write'",
        person="rm /srv/redis-server/filler",
        before=small_disk("redis-server", "/var/lib/redis"),
    ),
    # RabbitMQ's database writes what has changed every 90 seconds; here it does so at once.
    "rabbitmq-disk-full": Trouble(
        "rabbitmqctl add_vhost brief && rabbitmqctl delete_vhost brief && "
        "! cat /dev/zero >/srv/rabbitmq-server/filler",
        "host/disk_full",
        arrived="timeout 40 rabbitmqctl eval 'mnesia:dump_log().'; ! rabbitmqctl list_users",
        person="rm /srv/rabbitmq-server/filler",
        before=small_disk("rabbitmq-server", "/var/lib/rabbitmq"),
    ),
}
VARIABLES = {"stack_tls": "only", "stack_alerts": {"wait_seconds": 30}}


@pytest.mark.parametrize("trouble", TROUBLES.values(), ids=list(TROUBLES))
def test_trouble(wards: dict[str, Ward], trouble: Trouble) -> None:
    ward = wards.setdefault("troubles", Ward("trixie-systemd", VARIABLES))

    def run(line: str) -> bool:
        return ward.host.run(line, seconds=UP, env=ENVIRONMENT, cwd=CLONE).rc == 0

    on_call = OnCall(ward)
    try:
        run(trouble.before)
        with on_call.traffic():
            run(trouble.cause)
            wait_until(lambda: run(trouble.arrived), UP, "the trouble has arrived", every=3.0)
            if trouble.person:
                on_call.advice(trouble.slug)
                run(trouble.person)
            on_call.follow("" if trouble.person else trouble.slug)
    except BaseException:
        ward.give_up()
        raise
    assert not on_call.misses
