"""The README's first lines, `dev`, `call`, `init` and `up`: on an empty machine, and on one with a Redis."""

from __future__ import annotations

from pathlib import Path

import pytest

from tests.flow.team.laptop import Laptop, shop, with_rabbitry
from tests.support.lived_in import neighbours

pytestmark = pytest.mark.hosts

URL = "redis://localhost:6379/0"
PACKAGES = "dpkg-query -W -f '${db:Status-Status} ${Package}\\n' | grep '^installed'"


def with_project(laptop: Laptop) -> None:
    laptop.enter("shop", shop(URL, URL))
    laptop.type("uv venv -q && uv pip install -q -r requirements.txt")


def runs_as_services(laptop: Laptop) -> None:
    assert "stack-worker-shop" in laptop.host.run("systemctl list-units --state=running").out
    assert laptop.type("rabbitry call shop.tasks.add 4 5") == "9"


@pytest.mark.calls("dev", "call", "init", "up")
def test_on_an_empty_machine_a_project_with_only_redis_gets_no_rabbitmq(tmp_path: Path) -> None:
    with with_rabbitry("first-lines", tmp_path, "sudo") as laptop:
        with_project(laptop)
        # The second question is that for the default logins.
        assert "no stack yet. Redis will be installed by sudo" in laptop.start(answers=2)
        assert laptop.type("rabbitry call shop.tasks.add 2 3") == "5"
        assert "rabbitmq" not in laptop.host.run(PACKAGES).out
        laptop.stop()
        laptop.type("rabbitry init && rabbitry up")
        runs_as_services(laptop)


@pytest.mark.long
def test_with_a_redis_that_is_there_dev_installs_nothing(tmp_path: Path) -> None:
    with with_rabbitry("first-lines", tmp_path, "sudo") as laptop:
        host = laptop.host
        host.run("apt-get install -y -qq --no-install-recommends redis-server", seconds=300)
        host.run("systemctl start redis-server && redis-cli set blog:session kept")
        neighbours.send_tasks(host, URL, "gazette")
        with_project(laptop)
        packages = host.run(PACKAGES).out
        waiting = laptop.python("from shop.tasks import add; print(add.delay(20, 22).id)")

        said = laptop.start(answers=1)
        assert f"{URL}  1 task waits in `celery`" in said and "password" not in said
        assert laptop.type("rabbitry call shop.tasks.add 2 3") == "5"
        assert (
            laptop.python(f"from shop.tasks import app; print(app.AsyncResult('{waiting}').get(60))") == "42"
        )
        assert "nothing wrong" in laptop.type("rabbitry status")
        assert host.run(PACKAGES).out == packages
        laptop.stop()

        laptop.type("rabbitry init")
        assert "stack_backend_url" in laptop.type("rabbitry up", check=False)
        laptop.type(
            f"echo 'stack_backend_url: {URL}' >>~/.local/share/rabbitry/inventory/group_vars/local.yml"
        )
        laptop.type("rabbitry up")
        runs_as_services(laptop)
        assert host.run("redis-cli get blog:session").out.strip() == "kept"
