"""The watcher tells by itself of workers that take nothing, once, and nothing of planned stops."""

from __future__ import annotations

import html
import json
import re
import time
from collections.abc import Iterator

import pytest
import yaml

from tests.flow.watch.watched import DECIDED, PORT, Watched
from tests.support import application
from tests.support.checkout import CLONE
from tests.support.service import HostService
from tests.support.wait import pause, wait_until

pytestmark = [pytest.mark.hosts, pytest.mark.long]

WATCHER = "stack-watch"
DECISIONS = {
    "stack_watch_restart": True,
    "stack_workers": [{"name": "default", "queues": ["default"]}, {"name": "math", "queues": ["math"]}],
}
MONITORING = """\
        monitoring:
          hosts: *here
"""
FROZEN, DEAF = "stack-worker-default", "stack-worker-math"
TOLD_WITHIN, OVER_WITHIN, CALM = 180, 120, 75
# At rest: a share of one core, and bytes.
CPU, MEMORY = 0.02, 43e6
CONTROL = (
    "set -a; . /etc/rabbitry/celery.env; set +a; cd /opt/rabbitry/current"
    " && /opt/rabbitry/venv/bin/celery -A sample control"
)
PLACES = (
    "/etc/rabbitry/watch.json /opt/rabbitry/libexec/stack-watch* /var/lib/rabbitry/watch"
    " /etc/rabbitry/prometheus"
)
FETCH = """\
import json, sys, urllib.request
pages = []
for target in json.loads(sys.argv[1]):
    labels = target["labels"]
    query = f"?family={labels['__param_family']}" if "__param_family" in labels else ""
    url = f"http://{target['targets'][0]}{labels.get('__metrics_path__', '/metrics')}{query}"
    pages.append(urllib.request.urlopen(url, timeout=10).read().decode())
print(json.dumps("".join(pages)))
"""
# A screen of a phone with the page, whose width becomes the title.
PHONE = """\
<!doctype html><title>nothing</title><iframe width="360" height="600" srcdoc="PAGE"></iframe><script>
const frame = document.querySelector("iframe")
frame.onload = () => { document.title = frame.contentDocument.documentElement.scrollWidth }
</script>
"""
BROWSER = (
    "chromium --no-sandbox --headless --disable-gpu --disable-background-networking"
    " --disable-component-update --disable-sync --user-data-dir=$(mktemp -d) --dump-dom file:///srv/phone.html"
)
TARGETS = """\
import json, urllib.request
with urllib.request.urlopen("http://127.0.0.1:9090/api/v1/targets", timeout=5) as answer:
    print(json.dumps(json.load(answer)["data"]["activeTargets"]))
"""
TASK = 'app.send_task("sample.tasks.add", (1, 1), queue="math")\nprint("null")\n'


def cpu(site: Watched) -> float:
    """Return the seconds of CPU that the watcher and its programs have used."""
    return int(site.checkout.host.run(["systemctl", "show", "-P", "CPUUsageNSec", WATCHER]).out) / 1e9


@pytest.fixture(scope="module")
def site() -> Iterator[Watched]:
    with Watched.fresh(DECISIONS, MONITORING) as found:
        yield found


def test_up_and_restart_and_a_healthy_stack_tell_nothing(site: Watched) -> None:
    site.checkout.inv("restart", seconds=300)
    # A service that has only just started may not answer yet.
    wait_until(lambda: site.checkout.inv("watch", check=False).rc == 0, 60, "the watcher sees nothing wrong")
    assert site.told() == []


def test_a_test_reaches_everybody(site: Watched) -> None:
    (line,) = site.checkout.inv("watch", "--test").out.splitlines()[1:]
    assert line.split() == ["localhost", "http://127.0.0.1", "yes"]
    assert "this is a test" in site.messages()[-1]["text"]
    assert site.told() == []


def test_prometheus_finds_what_its_rules_ask_for(site: Watched) -> None:
    folder = f"{CLONE}/.state/local/prometheus"
    pages = application.python(site.checkout.host, FETCH, site.checkout.host.read(f"{folder}/targets.json"))
    (group,) = yaml.safe_load(site.checkout.host.read(f"{folder}/rules.yml"))["groups"]
    asked = {name for rule in group["rules"] for name in re.findall(r"rabbit(?:mq|ry)_\w+", rule["expr"])}
    # Nothing was found yet.
    assert {name for name in asked if name not in pages} == {"rabbitry_finding"}


def test_a_host_of_the_group_monitoring_has_prometheus(site: Watched) -> None:
    host = site.checkout.host
    said = host.run(["promtool", "check", "config", "/etc/rabbitry/prometheus/prometheus.yml"]).out
    assert "19 rules found" in said

    def health() -> list[str]:
        return sorted({one["health"] for one in application.python(host, TARGETS)})

    wait_until(lambda: health() == ["up"], 60, "Prometheus reads every target", every=2)


def test_workers_that_take_nothing_are_told_once_and_restarted(site: Watched) -> None:
    host = site.checkout.host
    HostService(host, FROZEN).signal("STOP")
    host.run(f"{CONTROL} cancel_consumer math --destination math@web1", seconds=60)
    application.python(host, application.CLIENT + TASK)
    began, used = time.monotonic(), cpu(site)
    pause(CALM, "looks that find nothing to tell yet")
    assert (cpu(site) - used) / (time.monotonic() - began) < CPU
    left = TOLD_WITHIN - CALM
    wait_until(lambda: site.subjects("new") == [FROZEN, DEAF], left, "both workers are told", every=2)
    memory = host.run(["ps", "-o", "rss=", "-p", str(HostService(host, WATCHER).pid())]).out
    assert int(memory) * 1024 < MEMORY
    wait_until(lambda: site.subjects("over") == [FROZEN, DEAF], OVER_WITHIN, "both work again", every=2)
    assert site.subjects("new") == [FROZEN, DEAF] and site.subjects("again") == []
    assert all(one["restarted"] for one in site.told() if one["state"] == "new")


def test_doctor_knows_a_watcher_that_does_not_run(site: Watched) -> None:
    watcher = HostService(site.checkout.host, WATCHER)
    watcher.stop()
    found = site.checkout.inv("doctor", "--json", check=False)
    assert "watch/down" in [one["slug"] for one in json.loads(found.out)["findings"]]
    site.checkout.inv("fix", "watch/down", "--yes", seconds=120)
    assert watcher.is_running()


def test_the_page_shows_the_queues_over_the_last_day(site: Watched) -> None:
    assert site.checkout.inv("status", "--html", "/srv/page.html").out == "written: /srv/page.html\n"
    page = site.checkout.host.read("/srv/page.html")
    assert "nothing wrong" in page and "Alerts that were sent" in page
    assert page.count('class="area queue"') >= 2, "a chart for each of two queues"
    site.checkout.inv("status", "--html", "/srv/none/page.html", check=False).err.index("mkdir -p /srv/none")


def test_a_browser_shows_the_page_on_a_phone(site: Watched) -> None:
    host = site.checkout.host
    site.checkout.inv("status", "--html", "/srv/page.html", check=False)
    host.write("/srv/phone.html", PHONE.replace("PAGE", html.escape(host.read("/srv/page.html"))))
    # Chromium brings libpam-systemd.
    host.expect("files: ~ (/etc/pam.d/common-session|/var/lib/pam/)")
    host.run("apt-get install -qy --no-install-recommends chromium", seconds=300)
    width = host.run(BROWSER, seconds=60).out.split("<title>")[1].split("<")[0]
    assert 300 < int(width) <= 360, "it is wider than the screen"


def test_up_installs_apprise_and_a_test_arrives_through_it(site: Watched) -> None:
    site.checkout.host.write(DECIDED, f"stack_watch_notify: ['apprise:json://127.0.0.1:{PORT}/hook']\n")
    site.checkout.inv("up", seconds=300)
    site.checkout.inv("watch", "--test")
    assert "this is a test" in site.messages()[-1]["message"]


def test_it_goes_when_nobody_is_to_be_told(site: Watched) -> None:
    host = site.checkout.host
    host.run(["git", "checkout", "inventory/local.yml"], cwd=CLONE)
    host.write(DECIDED, "stack_watch_notify: []\n")
    site.checkout.inv("up", seconds=300)
    assert host.run(f"ls -d {PLACES}", check=False).out == ""
    assert not HostService(host, WATCHER).is_running() and not HostService(host, "prometheus").is_running()
    assert site.checkout.inv("watch", check=False).rc == 1
