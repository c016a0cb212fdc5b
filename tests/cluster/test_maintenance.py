"""Planned work on three hosts under a stream of tasks."""

from __future__ import annotations

import json
import signal
from collections.abc import Iterator

import pytest

from tests.cluster import orders, reboots
from tests.interrupted.interruptions import Case
from tests.support import ssh
from tests.support.failover.three_hosts import ENV, NAMES, Three
from tests.support.service import HostService
from tests.support.wait import wait_until

pytestmark = [pytest.mark.hosts, pytest.mark.steps, pytest.mark.long]

FIRST, SECOND, _ = NAMES
OPTIONS = ("--env", ENV)
# A drain may close the connection of the sender before a confirm, and that task is sent again.
RESENT = 1


@pytest.fixture(scope="module")
def three() -> Iterator[Three]:
    with ssh.site("trixie", NAMES, label="maintenance") as site:
        yield orders.set_up(site, celery="5.5.3")


def findings(three: Three) -> list[tuple[str, str]]:
    found = json.loads(three.inv("doctor", "--json", check=False).out)["findings"]
    return [(one["slug"], one["host"]) for one in found]


def alerts(three: Three) -> list[str]:
    """What the watchers have told, and what they see now unless they are paused."""
    hosts = json.loads(three.inv("watch", "--json", check=False).out)["hosts"].values()
    told = [one["text"] for host in hosts for one in host["messages"]]
    return told + [one["wrong"] for host in hosts if not host["verb"] for one in host["sees"]]


def running(three: Three, name: str) -> set[str]:
    units = ["stack-*", "redis-*", "rabbitmq-*"]
    listed = three.site.targets[name].run(
        ["systemctl", "list-units", "--state=running", "--plain", "-q", *units]
    )
    return {line.split()[0].removesuffix(".service") for line in listed.out.splitlines()}


def test_a_host_stays_out_until_it_is_brought_back_with_what_it_missed(three: Three) -> None:
    with orders.stream(three) as figures:
        three.inv("maintenance", FIRST, seconds=600)
        refused = three.inv("maintenance", SECOND, "--yes", check=False)
        assert refused.rc == 1 and "1 of 3 brokers would be left" in refused.err, refused
        three.site.targets[FIRST].reboot()
        orders.write_release(three, "second")
        three.inv("deploy", seconds=600)
        three.inv("up", seconds=600)
        assert running(three, FIRST) == {"stack-watch"}
        assert findings(three) == [("host/in_maintenance", FIRST)]
        assert not alerts(three)
        before = len(orders.runs(three, FIRST))
        three.inv("maintenance", FIRST, "--end", seconds=900)
        wait_until(lambda: orders.runs(three, FIRST)[before:], 60, "the host runs tasks again", every=1)
    assert {release for _, _, release in orders.runs(three, FIRST)[before:]} == {"second"}
    assert figures.lost == 0 and figures.twice <= RESENT, figures
    assert not findings(three) and not alerts(three)


def test_all_hosts_are_rebooted_in_turn_also_after_a_kill(three: Three) -> None:
    case = Case(three.site.run, ["reboot", "--yes"], lambda: None, lambda: True, OPTIONS)
    before = reboots.boots(three)
    with reboots.coming_back(three), orders.stream(three) as figures:
        # The first host has eight phases.
        killed = case.driven(signal.SIGKILL, 10)
        assert killed["was_hit"] and f"Reboot {FIRST}" in killed["output"], killed["output"]
        halfway = reboots.boots(three)
        three.inv("reboot", "--yes", seconds=1800)
    after = reboots.boots(three)
    assert all(after[name] != before[name] for name in NAMES) and after[FIRST] == halfway[FIRST]
    assert figures.lost == 0 and figures.twice <= RESENT * len(NAMES), figures
    assert not findings(three) and not alerts(three)


def test_a_host_that_has_left_the_inventory_is_named_and_cleaned(three: Three) -> None:
    site, path = three.site, f"inventory/{ENV}.yml"
    extra, before = ssh.add(site, "extra"), site.run(["cat", path]).out
    inventory = json.loads(before)
    inventory["all"]["children"][ENV]["children"]["workers"]["hosts"]["extra"] = None
    site.write(path, json.dumps(inventory))
    three.inv("up", "--limit", "extra", seconds=900)
    site.write(path, before)
    hint = f"./inv destroy --env {ENV} --host extra"
    said = three.inv("up", seconds=900)
    assert "host extra was removed from the inventory" in said.err and f"hint: {hint}\n" in said.err, said
    worker = HostService(extra, "stack-worker-default")
    assert site.run(hint, check=False, seconds=900).rc == 1 and worker.pid()
    site.run(f"{hint} --yes", seconds=900)
    assert extra.run("pgrep -f 'celery [-]A'", check=False).rc == 1 and not extra.exists("/var/lib/rabbitry")
    status = three.inv("status")
    assert "extra" not in status.text, status
