"""Programs beside the workers: started, replaced one by one, taken back, and gone with their entry."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Any

import pytest
import yaml

from tests.support.checkout import CLONE, Checkout
from tests.support.program import start
from tests.support.service import HostService

pytestmark = [pytest.mark.hosts, pytest.mark.steps, pytest.mark.long]

SOURCE = "/srv/app"
HEALTH = f"{SOURCE}/sample/health.txt"
WEB = ("stack-program-web", "stack-program-web-2")
CONSUMER = "stack-program-events"
CONSUMER_FILE, CONSUMES = f"{SOURCE}/events.py", "import signal\nsignal.pause()\n"
# 8000 and 8001, as /proc/net/tcp has them.
PORTS = (":1F40", ":1F41")
SECRET = "a secret of the program"
PROGRAMS: list[dict[str, Any]] = [
    {
        "name": "web",
        "command": "python server.py $BIND $PORT",
        "port": 8000,
        "health": "/sample/health.txt",
        "replicas": 2,
        "environment": {"TOKEN": SECRET},
    },
    {"name": "events", "command": ["python", "events.py"]},
]
GET = "import sys, urllib.request as web; print(web.urlopen(sys.argv[1], timeout=10).read().decode(), end='')"
CLIENT = f"{CLONE}/tests/flow/programs/client.py"
SERVER = f"{CLONE}/tests/flow/programs/server.py"


def decide(checkout: Checkout, programs: list[dict[str, Any]]) -> None:
    decisions = {"stack_app_source": SOURCE, "stack_app_deploy_deadline": 20, "stack_programs": programs}
    checkout.host.write(f"{CLONE}/inventory/group_vars/local.yml", yaml.safe_dump(decisions))


def pids(checkout: Checkout) -> dict[str, int]:
    return {name: HostService(checkout.host, name).pid() for name in (*WEB, CONSUMER)}


def page(checkout: Checkout, port: int = 8000) -> str:
    url = f"http://127.0.0.1:{port}/sample/health.txt"
    return checkout.host.run(["python3", "-c", GET, url], check=False).out


@pytest.fixture(scope="module")
def served(bare: Checkout) -> Checkout:
    """A stack with a web server of two replicas and a consumer, from a copy of the sample application."""
    bare.host.run(f"cp -r {CLONE}/roles/celery_app/files/sample {SOURCE} && echo one >{HEALTH}")
    bare.host.run(["cp", SERVER, SOURCE])
    bare.host.write(CONSUMER_FILE, CONSUMES)
    decide(bare, PROGRAMS)
    bare.inv("up", seconds=300)
    return bare


@pytest.fixture
def asked(served: Checkout) -> Iterator[list[int]]:
    """Requests all the time; when the test is over they are counted: [all, lost]."""
    start(served.host, "client", "root", "/tmp/asked", ["python3", CLIENT])
    counted: list[int] = []
    yield counted
    served.host.run(["systemctl", "stop", "client"])
    counted += map(int, served.host.read("/tmp/asked").split())
    assert counted[0] > 100 and counted[1] == 0


def test_each_has_its_port_its_environment_and_its_secret_for_itself(served: Checkout) -> None:
    assert [page(served, port) for port in (8000, 8001)] == ["one\n", "one\n"]
    listening = served.host.run("awk '$4 == \"0A\" {print $2}' /proc/net/tcp /proc/net/tcp6").out.split()
    assert sorted(one for one in listening if one.endswith(PORTS)) == [f"0100007F{port}" for port in PORTS]
    environment = served.host.run(f"tr '\\0' '\\n' </proc/{pids(served)[WEB[1]]}/environ").out.splitlines()
    assert {"PORT=8001", "BIND=127.0.0.1", f"TOKEN={SECRET}"} <= set(environment)
    assert next(line for line in environment if line.startswith("PATH=")).startswith(
        "PATH=/opt/rabbitry/venvs/"
    )
    readable = served.host.run(["grep", "-rl", SECRET, "/etc", "/run/systemd"], check=False).out.split()
    assert readable == ["/etc/rabbitry/celery.env"]
    assert SECRET not in served.host.run("cat /proc/[0-9]*/cmdline", check=False).out


def test_a_second_up_changes_nothing(served: Checkout) -> None:
    before = pids(served)
    served.inv("up", "--full", seconds=300)
    assert served.changed() == 0 and pids(served) == before


def test_a_new_release_replaces_them_and_loses_no_request(served: Checkout, asked: list[int]) -> None:
    before = pids(served)
    served.host.write(HEALTH, "two\n")
    served.inv("deploy", seconds=300)
    assert page(served) == "two\n" and not set(before.values()) & set(pids(served).values())


def test_a_release_that_does_not_answer_is_taken_back(served: Checkout, asked: list[int]) -> None:
    second = pids(served)[WEB[1]]
    served.host.run(["rm", HEALTH])
    refused = served.inv("deploy", seconds=300, check=False)
    assert refused.rc == 1 and "was rolled back" in refused.err and "answers 404 " in refused.err
    assert page(served) == "two\n" and pids(served)[WEB[1]] == second
    served.host.write(HEALTH, "two\n")


def test_a_release_whose_program_keeps_ending_is_taken_back(served: Checkout) -> None:
    served.host.write(CONSUMER_FILE, "import os, time\ntime.sleep(2)\nos.mkdir('logs')\n")
    refused = served.inv("deploy", seconds=300, check=False)
    served.host.write(CONSUMER_FILE, CONSUMES)
    assert refused.rc == 1 and "was rolled back" in refused.err, refused
    assert "PermissionError" in refused.err and "`stack_app_writable: [logs]`" in refused.err


def test_a_program_that_crashed_before_does_not_take_a_release_back(served: Checkout) -> None:
    served.host.write(CONSUMER_FILE, "import time\ntime.sleep(2)\nraise ConnectionError('no partner')\n")
    served.inv("deploy", "--despite-failures", seconds=300)
    served.host.write(HEALTH, "three\n")
    kept = served.inv("deploy", seconds=300)
    assert page(served) == "three\n" and f"`{CONSUMER}` keeps failing" in kept.out
    served.host.write(CONSUMER_FILE, CONSUMES)
    served.host.write(HEALTH, "two\n")
    assert "not proven" not in served.inv("deploy", seconds=300).out


def test_doctor_names_one_that_was_stopped_and_its_command_starts_it(served: Checkout) -> None:
    HostService(served.host, WEB[0]).stop()
    said = served.inv("doctor", check=False)
    assert said.rc == 1 and "stack-program-web is stopped" in said.out
    assert "./inv restart stack-program" in said.out
    served.inv("restart", "stack-program")
    assert served.inv("doctor").rc == 0


def test_a_command_that_the_environment_lacks_changes_nothing(served: Checkout) -> None:
    before = pids(served)
    decide(served, [*PROGRAMS, {"name": "site", "command": "gunicorn sample", "port": 8010}])
    refused = served.inv("up", seconds=300, check=False)
    assert refused.rc == 1 and "the program `gunicorn` is neither in" in refused.err
    assert pids(served) == before


def test_one_that_is_no_longer_declared_goes(served: Checkout) -> None:
    decide(served, PROGRAMS[1:])
    served.inv("up", "--check", seconds=300)
    assert page(served) == "two\n"
    served.inv("up", seconds=300)
    assert page(served) == "" and pids(served)[CONSUMER]
    assert "stack-program-web" not in served.host.run(["ls", "/etc/systemd/system"]).out
    assert SECRET not in served.host.read("/etc/rabbitry/celery.env")
