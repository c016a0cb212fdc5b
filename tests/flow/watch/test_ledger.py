"""An outside ledger judges `status`: it has a finding exactly when users do not get their tasks or pages."""

from __future__ import annotations

from collections.abc import Iterator
from pathlib import Path

import pytest

from tests.flow.team.laptop import Laptop, with_rabbitry
from tests.flow.watch.ledger_results import LEDGER, check

pytestmark = [pytest.mark.hosts, pytest.mark.long]

PACKAGES = "'celery[redis]' gunicorn django-celery-beat"


@pytest.fixture(scope="module")
def laptop(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Laptop]:
    with with_rabbitry("ledger", tmp_path_factory.mktemp("tool"), bare=True) as laptop:
        packages = "rabbitmq-server redis-server procps sudo"
        laptop.host.run(f"apt-get install -y -qq --no-install-recommends {packages}", seconds=600)
        laptop.host.run("systemctl start rabbitmq-server", seconds=300)
        laptop.host.run("rabbitmq-plugins enable rabbitmq_management", seconds=300)
        laptop.type(f"uv venv -q ~/venv && uv pip install -q -p ~/venv {PACKAGES}")
        laptop.host.write("/etc/sudoers.d/ledger", "dev ALL=NOPASSWD: /usr/sbin/rabbitmqctl\n")
        laptop.host.copy_in(Path(__file__).with_name("ledger"), LEDGER)
        yield laptop


def test_status_has_a_finding_exactly_when_the_work_does_not_flow(laptop: Laptop) -> None:
    laptop.host.run(f"sh {LEDGER}/servers.sh", seconds=300)
    # An odd seed gives each situation the other broker. With this one RabbitMQ blocks the senders.
    judge = ["/home/dev/venv/bin/python", "-B", f"{LEDGER}/judge.py", "dev", "2"]
    check(laptop.host.run(judge, user="dev", cwd="/home/dev", seconds=1800).out)
