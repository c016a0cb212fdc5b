"""Alerts about several hosts are sent once, by one watcher: different releases, and a host that is gone."""

from __future__ import annotations

import json
from collections import Counter

import pytest

from tests.flow.watch.watched import NOTIFY, findings, receive
from tests.support import ssh
from tests.support.docker import docker
from tests.support.failover.three_hosts import APPLICATION, NAMES, Three
from tests.support.wait import pause, wait_until

SENT_WITHIN, OVER_WITHIN = 180, 180
WATCHED = "".join(f"{name}: {json.dumps(value)}\n" for name, value in NOTIFY.items())
CURRENT = "/opt/rabbitry/current"


def alerts(three: Three, state: str, hosts: tuple[str, ...] = NAMES) -> list[tuple[str, str]]:
    """(slug, sentence) of what the watchers of these hosts have sent."""
    return [
        (one["slug"], one["wrong"]) for name in hosts for one in findings(three.site.targets[name], state)
    ]


def different_releases(three: Three) -> None:
    """The link of the last host leads to the release before, as after a deployment that was cut off."""
    last, before = three.site.targets[NAMES[-1]], len(alerts(three, "new"))
    old = last.run(["readlink", CURRENT]).out.strip()
    file = f"{APPLICATION}/clock.py"
    three.site.controller.write(file, three.site.controller.read(file) + "\n# Another release.\n")
    three.inv("deploy", seconds=600)
    new = last.run(["readlink", CURRENT]).out.strip()
    assert len(alerts(three, "new")) == before, "a deployment is no alert"
    last.run(["ln", "-sfn", old, CURRENT])
    try:
        wait_until(lambda: alerts(three, "new")[before:], SENT_WITHIN, "the alert is sent", every=5)
        faults = json.loads(three.inv("status", "--json", check=False).out)["faults"]
        assert [one["slug"] for one in faults] == ["celery/releases_differ"]
    finally:
        last.run(["ln", "-sfn", new, CURRENT])
    wait_until(lambda: alerts(three, "over")[before:], OVER_WITHIN, "the alert is over", every=5)
    ((slug, sentence),) = alerts(three, "new")[before:]
    assert slug == "celery/releases_differ"
    assert sentence.endswith(f"its next start would run {old.rpartition('/')[2][:8]}")


def host_that_is_gone(three: Three) -> None:
    """The first host dies, whose watcher has judged the stack until then."""
    dead, alive = three.site.targets[NAMES[0]], NAMES[1:]
    earlier = Counter(alerts(three, "new", alive))
    before = earlier.total()
    docker("kill", dead.name)
    try:
        wait_until(lambda: alerts(three, "new", alive)[before:], SENT_WITHIN, "the alert is sent", every=5)
        # A broker that is missing in its cluster would be the next alert by then.
        pause(90, "no further alert")
    finally:
        docker("start", dead.name)
    wait_until(lambda: alerts(three, "over", alive)[before:], OVER_WITHIN, "the alert is over", every=5)
    # The alerts are in the order of their hosts, so the newest need not be the last.
    ((slug, sentence),) = (Counter(alerts(three, "new", alive)) - earlier).elements()
    assert slug == "host/gone" and sentence.startswith(f"the host {NAMES[0]} is gone, with rabbitmq-server")


@pytest.mark.hosts
@pytest.mark.long
def test_each_alert_is_sent_once_and_ended() -> None:
    with ssh.site("trixie", NAMES, label="watch") as site:
        three = Three(site, brokers=NAMES, celery="5.6.3")
        three.prepare()
        three.decide(WATCHED)
        for host in site.targets.values():
            receive(host)
        three.inv("up", seconds=900)
        different_releases(three)
        host_that_is_gone(three)
