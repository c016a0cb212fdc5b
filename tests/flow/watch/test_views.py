"""`status`, the page, `doctor`, the watcher and the metrics name the same real faults, and then none."""

from __future__ import annotations

import json
import re
from collections.abc import Iterator

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.checks.limits import START_TIME

from tests.flow.watch.watched import Watched
from tests.support import application
from tests.support.checkout import CLONE
from tests.support.service import HostService
from tests.support.wait import wait_until

pytestmark = [pytest.mark.hosts, pytest.mark.long]

DECISIONS = {
    "stack_workers": [{"name": "default", "queues": ["default"]}, {"name": "math", "queues": ["math"]}],
    "stack_backup": {"at": "03:15"},
}
SLUGS = ["celery/queue_not_consumed", "celery/worker_down", "host/service_down", "redis/misconf"]
ALERTED_WITHIN, OVER_WITHIN = 240, 180
REDIS = f"REDISCLI_AUTH=$(cat {CLONE}/.state/local/secrets/redis) redis-cli"
CONSUMERS = "rabbitmqctl -q -p app list_consumers queue_name prefetch_count"
SEND = 'for _ in range(41):\n    app.send_task("sample.tasks.add", (1, 1), queue="stray")\nprint("null")\n'
# With a header, and not `countdown`, the tasks wait in the worker and not in the broker.
SEND_FOR_LATER = """\
for _ in range(100):
    app.send_task("sample.tasks.add", (1, 1), queue="default", headers={"eta": "2999-01-01T00:00:00+00:00"})
print("null")
"""
METRICS = """\
import json, urllib.request
print(json.dumps(urllib.request.urlopen("http://127.0.0.1:9672/metrics", timeout=5).read().decode()))
"""


@pytest.fixture(scope="module")
def site() -> Iterator[Watched]:
    with Watched.fresh(DECISIONS) as found:
        yield found


def alerts(site: Watched) -> list[str]:
    """The slugs of the alerts that were sent and are not over."""
    last = {(one["slug"], one["subject"]): one["state"] for one in site.told()}
    return sorted(slug for (slug, _), state in last.items() if state != "over")


def age_of_worker(site: Watched) -> int:
    pid = HostService(site.checkout.host, "stack-worker-default").pid()
    return int(site.checkout.host.run(f"ps -o etimes= -p {pid}").out)


def all_views_name(site: Watched, slugs: list[str]) -> bool:
    inv, host = site.checkout.inv, site.checkout.host
    status = inv("status", "--json", "--html", "/srv/page.html", check=False)
    doctor = inv("doctor", "--json", check=False)
    views = {
        "status": [one["slug"] for one in json.loads(status.out)["faults"]],
        "page": re.findall(r"\[(\w+/\w+)\]", host.read("/srv/page.html")),
        "doctor": [one["slug"] for one in json.loads(doctor.out)["findings"]],
        "watcher": alerts(site),
        "metrics": re.findall(r'^rabbitry_finding\{slug="([^"]+)"', application.python(host, METRICS), re.M),
    }
    assert {view: sorted(found) for view, found in views.items()} == dict.fromkeys(views, slugs)
    assert status.rc == doctor.rc == bool(slugs)
    return True


def test_a_healthy_stack_is_green_in_all(site: Watched) -> None:
    assert all_views_name(site, []) and site.told() == []


def test_a_worker_that_replaces_its_consumer_is_not_idle(site: Watched) -> None:
    """RabbitMQ lists a new consumer up to five seconds late, so one round alone might miss the gap."""
    host = site.checkout.host
    wait_until(lambda: age_of_worker(site) > START_TIME, 60, "the worker's start is over", every=2)
    limits = set()
    for _ in range(4):
        application.python(host, application.CLIENT + SEND_FOR_LATER)
        assert json.loads(site.checkout.inv("status", "--json", check=False).out)["faults"] == []
        limits.add(host.run(f"{CONSUMERS} | grep -w ^default").out)
    # Each new consumer has the tag of the old one, and a larger prefetch limit.
    assert len(limits) == 4


def test_all_name_the_same_faults(site: Watched) -> None:
    host = site.checkout.host
    application.python(host, application.CLIENT + SEND)
    for service in ("stack-worker-math", "stack-backup"):
        HostService(host, service).stop()
    # One save fails, and Redis takes no writes until the next one.
    host.run(f"chown root: /var/lib/redis && {REDIS} bgsave")
    wait_until(lambda: "bgsave_status:err" in host.run(f"{REDIS} info").out, 30, "the save has failed")
    host.run(f"{REDIS} config set save '86400 1000000' && chown redis: /var/lib/redis")
    wait_until(lambda: alerts(site) == SLUGS, ALERTED_WITHIN, "the watcher has sent all", every=5)
    assert all_views_name(site, SLUGS)
    assert len(site.told()) == len(SLUGS)


def test_all_are_green_again(site: Watched) -> None:
    site.checkout.host.run(f"{REDIS} bgsave && rabbitmqctl -q -p app delete_queue stray")
    site.checkout.inv("up", seconds=300)
    wait_until(lambda: alerts(site) == [], OVER_WITHIN, "all alerts are over", every=5)
    assert all_views_name(site, [])
    assert len(site.told()) == 2 * len(SLUGS)
