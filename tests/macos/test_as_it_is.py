"""`rabbitry dev` as the first command on a Mac: the tutorials' project, with the default logins."""

from __future__ import annotations

import pytest

from tests.flow.team.laptop import READY, TUTORIAL
from tests.macos.mac import Mac

pytestmark = [pytest.mark.hosts, pytest.mark.long]


def test_dev_asks_twice_and_runs_the_project_as_it_is(mac: Mac) -> None:
    with mac.laptop() as laptop:
        laptop.enter("shop", TUTORIAL)
        laptop.type("uv venv -q && uv pip install -q -r requirements.txt")

        assert "Homebrew will install RabbitMQ and Redis" in laptop.start(answers=2)
        assert laptop.python("from tasks import add; print(add.delay(2, 3).get(timeout=120))") == "5"
        assert (
            laptop.type(".venv/bin/python -W ignore send.py && .venv/bin/python -W ignore receive.py")
            == "Hello World!"
        )
        assert laptop.type("rabbitry call tasks.once 7") == "7"
        assert "often" in laptop.type("rabbitry schedule")
        assert "default logins are on" in laptop.type("rabbitry status")
        assert "stack-" not in mac.run("launchctl list").out

        laptop.type("sed -i 's/x + y/x * y/' tasks.py")
        laptop.dev.shows("changed: restarting", READY)
        assert laptop.type("rabbitry call tasks.add 2 3") == "6"
        laptop.stop()
        laptop.type("rabbitry destroy --all --yes")
    assert mac.run("launchctl list").out.splitlines()[1:] == []
