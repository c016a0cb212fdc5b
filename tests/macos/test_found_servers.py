"""On a Mac whose user runs Redis by `brew services`, `up` leaves it alone and `rabbitry dev` uses it."""

from __future__ import annotations

import pytest

from tests.flow.team.laptop import shop
from tests.macos.mac import Mac
from tests.support.wait import wait_until

pytestmark = [pytest.mark.hosts, pytest.mark.long]

URL = "redis://localhost:6379/0"


def test_dev_names_the_stopped_service_and_then_uses_it(mac: Mac) -> None:
    mac.run("brew install redis", seconds=300)
    # Unlike a Mac, a test host may lack this address.
    mac.run(f"sed -i 's/ ::1/ -::1/' {mac.prefix}/etc/redis.conf")
    with mac.laptop() as laptop:
        laptop.enter("shop", shop(URL, URL))
        laptop.type("uv venv -q && uv pip install -q -r requirements.txt")
        said = laptop.type("rabbitry dev </dev/null", check=False)
        assert "hint: brew services start redis && rabbitry dev" in said

        laptop.type("brew services start redis")
        wait_until(lambda: "PONG" in mac.run("redis-cli ping", check=False).out, 120, "Redis answers")
        before = mac.run("brew list; launchctl list").out
        refused = mac.inv("up", seconds=600, check=False)
        assert refused.rc and "already has a Redis that this stack did not set up" in refused.text
        assert "stack_backend_url" in refused.text and "brew services stop redis" in refused.text
        assert "can use servers that run on this machine" in laptop.start(answers=1)
        assert laptop.type("rabbitry call shop.tasks.add 2 3") == "5"
        assert "nothing wrong" in laptop.type("rabbitry status")
        laptop.stop()
        laptop.type("rabbitry destroy --delete-data --yes")
    assert mac.run("brew list; launchctl list").out == before
