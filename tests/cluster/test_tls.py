"""Three hosts that carry everything, with TLS between them: from the first `up`, and changed later."""

from __future__ import annotations

import json
from collections.abc import Callable, Iterator
from typing import Any

import pytest

from tests.cluster.handshake import refused
from tests.support import application, ssh
from tests.support.advice import found_problems
from tests.support.failover.three_hosts import NAMES, Three, stream
from tests.support.program import entries, program
from tests.support.sockets import SOURCE
from tests.support.wait import wait_until

UP, PACE = 1500, 20
PLAIN = (5672, 15672, 6379, 26379)
ENCRYPTED = (5671, 15671, 6380, 26380)
BETWEEN_NODES = 25672
# Sends tasks that every worker knows.
PUBLISHER = """\
set -a; . /etc/rabbitry/celery.env; TASK=rabbitry.probe.add
exec /opt/rabbitry/venv/bin/python /srv/publisher.py"""
Record = Callable[[str, object], None]

pytestmark = [pytest.mark.hosts, pytest.mark.steps, pytest.mark.long]


@pytest.fixture(scope="module")
def three() -> Iterator[Three]:
    with ssh.site("trixie", NAMES, label="tls") as site:
        built = Three(site, brokers=NAMES)
        built.prepare()
        yield built


def listening(three: Three) -> set[int]:
    """The ports of PLAIN and ENCRYPTED on which any host listens."""
    asked = ["python3", "-c", f"{SOURCE}print(json.dumps([port for _, port in listening()]))"]
    found = {port for host in three.site.targets.values() for port in json.loads(host.run(asked).out)}
    return found & {*PLAIN, *ENCRYPTED}


def nodes(three: Three) -> int:
    """How many brokers are in the cluster and run."""
    said = three.site.targets[NAMES[0]].run("rabbitmqctl -q cluster_status --formatter json", check=False).out
    return len(json.loads(said)["running_nodes"]) if said else 0


def traces(three: Three, tasks: list[str]) -> str:
    """What the hosts' logs say of the first of these tasks, and what is left in the queues."""
    if not tasks:
        return ""
    command = f"journalctl --no-pager -o short-precise | grep {tasks[0]}"
    found = "".join(host.run(command, check=False).out for host in three.site.targets.values())
    listed = "rabbitmqctl -q list_queues -p app name messages_ready messages_unacknowledged consumers"
    return found + three.site.targets[NAMES[0]].run(listed).out


def assert_no_problem(three: Three) -> None:
    """Assert that `doctor` finds nothing but a task that ran twice, as one may when its broker restarts."""
    doctor = three.inv("doctor", check=False)
    if doctor.rc == 0:
        assert "no problem found" in doctor.text, doctor
    else:
        assert found_problems(doctor.text) == {"celery/task_repeats"}, doctor
        assert "least 2 times" in doctor.text, doctor


def figures(record_property: Record, what: str, told: dict[str, Any]) -> None:
    record_property("failover", (what, str(told["sent"]), str(len(told["lost"])), str(told["gap"]), "-"))


def change(three: Three, tls: str, ports: set[int], record_property: Record) -> None:
    """Give `stack_tls` another value under a stream of tasks, of which none may be lost."""
    host = three.site.targets[NAMES[0]]

    def goes_on() -> None:
        enough = len(entries(host, ledger, "confirmed")) + PACE
        wait_until(lambda: len(entries(host, ledger, "confirmed")) > enough, 60, "the stream goes on")

    three.decide(f"stack_tls: '{tls}'\nstack_cluster_tls: true\n")
    with program(host, "publisher", PUBLISHER, "celery") as ledger:
        goes_on()
        three.inv("up", seconds=UP)
        goes_on()
    three.tls = tls == "only"
    assert listening(three) == ports
    wait_until(three.whole, 60, "all replicas follow")
    sent = entries(host, ledger, "confirmed")
    left: list[str] = []

    def all_ended() -> bool:
        left[:] = application.unfinished(host, sent)
        return not left

    try:
        wait_until(all_ended, 90, f"{len(sent)} tasks have left a result")
    finally:
        (gap,) = entries(host, ledger, "gap")
        figures(record_property, f"TLS: to `{tls}`", {"sent": len(sent), "lost": left, "gap": gap})


class TestTls:
    """One class, since the changes need the stack of the first test and a parallel run separates classes."""

    def test_the_first_up_opens_both_kinds_of_ports(self, three: Three) -> None:
        three.decide("stack_tls: both\nstack_cluster_tls: true\n")
        assert "1 of 1 queues carried a task" in three.inv("up", seconds=UP).text
        assert listening(three) == {*PLAIN, *ENCRYPTED}

    def test_the_change_to_tls_alone_loses_no_task(self, three: Three, record_property: Record) -> None:
        change(three, "only", {*ENCRYPTED}, record_property)

    def test_smoke_doctor_and_nothing_left_to_do(self, three: Three) -> None:
        for name, host in three.site.targets.items():
            assert refused(host, ENCRYPTED) == {}
            # A node wants a certificate from everybody, and listens at its host's address only.
            assert "alert" in refused(host, (BETWEEN_NODES,), at=name)[str(BETWEEN_NODES)]
        said = three.inv("smoke").text
        assert "Enough Sentinels name the same master" in said and "checks passed" in said, said
        assert_no_problem(three)
        three.inv("up", seconds=UP)
        assert three.changed() == 0

    def test_a_lost_broker_loses_no_task(self, three: Three, record_property: Record) -> None:
        told: dict[str, Any] = {}
        with stream(three, NAMES[0], PACE, told):
            wait_until(lambda: three.redis("DBSIZE") != "0", 10)
            three.site.targets[NAMES[0]].run("systemctl kill --signal=KILL rabbitmq-server")
            wait_until(lambda: nodes(three) == len(NAMES), 90, "it is back")
        figures(record_property, "TLS: broker killed", told)
        assert told["lost"] == [] and told["refused"] == 0, f"{told}\n{traces(three, told['lost'])}"

    def test_a_lost_master_loses_no_result(self, three: Three, record_property: Record) -> None:
        name, told = three.give_away(), dict[str, Any]()
        host = three.site.targets[name]
        with stream(three, NAMES[0], PACE, told):
            wait_until(lambda: three.redis("DBSIZE") != "0", 10)
            host.run("systemctl kill --signal=KILL redis-server; systemctl stop redis-server")
            wait_until(lambda: three.is_replaced(name), 60, "the failover has ended")
            host.run("systemctl start redis-server")
            wait_until(three.whole, 60, "all replicas follow again")
        figures(record_property, "TLS: master of Redis lost", told)
        assert told["lost"] == [] and told["refused"] == 0, told

    def test_turning_it_off_loses_no_task(self, three: Three, record_property: Record) -> None:
        change(three, "off", {*PLAIN}, record_property)

    def test_all_is_in_order(self, three: Three) -> None:
        assert "checks passed" in three.inv("smoke").text
        assert_no_problem(three)
        three.inv("up", seconds=UP)
        assert three.changed() == 0
