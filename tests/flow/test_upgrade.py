"""From Debian 12's RabbitMQ to Debian 13's, which cannot open its data: kept back, and built anew."""

from __future__ import annotations

import json
import re
from collections.abc import Iterator

import pytest

from tests.support import application
from tests.support.checkout import CLONE, Checkout, with_clone
from tests.support.hosts import Host
from tests.support.service import HostService
from tests.support.upgrading import (
    NEW,
    OLD,
    QUEUE,
    api,
    is_back,
    is_proven,
    make_by_hand,
    use_debian_13_sources,
    version,
)

pytestmark = [pytest.mark.hosts, pytest.mark.steps, pytest.mark.long]

INSTALL = "DEBIAN_FRONTEND=noninteractive apt-get -q -y -oDpkg::Options::=--force-confold install"
PINS = "/etc/apt/preferences.d/rabbitry-series"
MESSAGE = {"properties": {"delivery_mode": 2}, "routing_key": "letters", "payload": "x"}


def up(label: str) -> Iterator[Checkout]:
    """A Debian 12 whose stack is up, with what was made by hand, and with a message in a queue of that."""
    host = Host.start("bookworm", "systemd", label=label, on_top=with_clone)
    try:
        checkout = Checkout(host)
        checkout.inv("up", seconds=400)
        make_by_hand(host, checkout.inv)
        message = MESSAGE | {"payload_encoding": "string"}
        api(host, checkout.inv, ("POST", "/api/exchanges/attic/amq.default/publish", message))
        use_debian_13_sources(host)
        yield checkout
    finally:
        host.remove()


def pids(host: Host) -> dict[str, int | None]:
    names = ("rabbitmq-server", "stack-worker-default", "stack-beat")
    return {name: HostService(host, name).pid() for name in names}


@pytest.fixture(scope="module")
def whole() -> Iterator[Checkout]:
    yield from up("upgrade")


def test_apt_keeps_the_release_back_and_status_names_the_way(whole: Checkout) -> None:
    planned = whole.host.run("apt-get --simulate full-upgrade").out
    assert "Inst redis-server " in planned and not re.search(r"(?m)^(Inst|Remv) (rabbitmq|erlang)", planned)
    said = whole.inv("status", check=False).text
    assert f"apt offers RabbitMQ {NEW}, which cannot open" in said and "apt holds this upgrade back" in said
    assert "hint: ./inv rebuild\n" in said


def test_up_refuses_to_upgrade_to_it(whole: Checkout) -> None:
    before = pids(whole.host)
    refused = whole.inv("up", "--upgrade", check=False, seconds=200)
    assert refused.rc == 1
    assert f"RabbitMQ {NEW}" in refused.text and "4.0 can open the data of 3.13" in refused.text
    assert "hint: ./inv rebuild\n" in refused.text
    assert (version(whole.host), pids(whole.host)) == (OLD, before)


def test_tasks_wait_while_the_new_python_is_named_and_up_runs_them(whole: Checkout) -> None:
    whole.host.run("systemctl stop stack-worker-default")
    number = application.send(whole.host, "sample.tasks.add", 20, 22)
    whole.host.run(f"{INSTALL} python3 python3-venv python3-pip-whl", seconds=600)
    whole.host.run("systemctl start stack-worker-default")
    said = whole.inv("doctor", check=False, seconds=400).text
    assert "was built for Python 3.11, and the host now has Python 3.13" in said and "wrong_app" not in said
    whole.inv("up", seconds=600)
    assert (application.result(whole.host, number), version(whole.host)) == (42, OLD)


def test_what_is_left_in_a_queue_stops_it_and_the_stack_runs_on(whole: Checkout) -> None:
    refused = whole.inv("rebuild", "--yes", "--wait", "5", check=False, seconds=400)
    assert refused.rc == 1
    assert "1 message in queue `letters` on vhost `attic` remain" in refused.text
    assert "hint: ./inv rebuild --leave" in refused.text
    assert version(whole.host) == OLD and all(pids(whole.host).values())
    number = application.send(whole.host, "sample.tasks.add", 2, 3)
    assert application.result(whole.host, number) == 5
    assert whole.host.run("ls -d /var/lib/rabbitmq/mnesia.*", check=False).rc != 0


def test_the_broker_is_built_anew_with_what_nobody_declared(whole: Checkout) -> None:
    api(whole.host, whole.inv, ("DELETE", f"{QUEUE}/contents", None))
    numbers = [application.send(whole.host, "sample.tasks.add", 1, number) for number in range(5)]
    said = whole.inv("rebuild", "--yes", seconds=900)
    assert [application.result(whole.host, one) for one in numbers] == list(range(1, 6))
    is_back(whole.host, said.text)
    assert "all versions but RabbitMQ 4.0" in whole.host.read(PINS)
    assert not whole.host.exists(f"{CLONE}/.state/local/rebuild.json")


def test_one_that_was_interrupted_at_its_end_is_finished_beside_what_runs(whole: Checkout) -> None:
    aside = whole.host.run("ls -d /var/lib/rabbitmq/mnesia.*").out.strip()
    export = whole.host.run(f"ls {CLONE}/.state/local/backup/definitions-*.json | tail -n 1").out.strip()
    begun = {"stamp": aside.partition(".")[2], "export": export, "drained": True}
    whole.host.write(f"{CLONE}/.state/local/rebuild.json", json.dumps(begun))
    before = pids(whole.host)
    said = whole.inv("rebuild", "--yes", seconds=400)
    assert "takes up the rebuild" in said.text and pids(whole.host) == before


def test_the_stack_is_as_declared_after_it(whole: Checkout) -> None:
    is_proven(whole.host, whole.inv, whole.changed)


@pytest.fixture(scope="module")
def late(whole: Checkout) -> Iterator[Checkout]:
    whole.host.remove()
    yield from up("upgraded")


def test_a_release_that_cannot_start_is_named_with_what_is_lost(late: Checkout) -> None:
    # The package's own script fails: its service does not start.
    late.host.run(f"rm {PINS} && {INSTALL} rabbitmq-server", seconds=600, check=False)
    assert version(late.host) == NEW
    refused = late.inv("up", check=False, seconds=200)
    assert refused.rc == 1 and "cannot open the existing data of 3.10.8" in refused.text
    assert "hint: ./inv rebuild --without-export" in refused.text
    asked = late.inv("rebuild", "--yes", check=False, seconds=600)
    assert asked.rc == 1
    assert "did not give its definitions, so nothing was done" in asked.text
    assert "hint: ./inv rebuild --without-export" in asked.text


def test_what_is_declared_comes_back_without_an_export(late: Checkout) -> None:
    asked = late.inv("rebuild", "--without-export", check=False)
    assert "hint: ./inv rebuild --without-export --yes" in asked.text
    late.inv("rebuild", "--yes", "--without-export", seconds=900)
    assert "rebuild" not in late.inv("status").text
    assert "visitor" not in late.host.run("rabbitmqctl -q list_users").out
    assert late.host.run("ls -d /var/lib/rabbitmq/mnesia.*/rabbit@localhost").out
    is_proven(late.host, late.inv, late.changed)
