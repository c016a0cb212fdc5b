"""Good and bad releases on three hosts under traffic: each ends as it should, and no task is lost."""

from __future__ import annotations

import json
import re
import shlex
from collections import Counter
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import pytest

from tests.support import application, program, ssh
from tests.support.docker import docker
from tests.support.wait import pause, wait_until

pytestmark = [pytest.mark.hosts, pytest.mark.steps, pytest.mark.long]

NAMES, ENV, SOURCE = ["w1", "w2", "w3"], "verdict", "application"
SHOP = (Path(__file__).parents[1] / "support/failover/ledger_shop.py").read_text()
DECISIONS = {
    "stack_bind": "0.0.0.0",
    "stack_tls": "off",
    "stack_app_source": f"{ssh.CLONE}/{SOURCE}",
    "stack_app_module": "shop",
    "stack_longest_task": 10,
    "stack_beat_enabled": False,
    "stack_flower_enabled": False,
    "stack_watch": False,
}
# The sender's ledger has each number that the broker has taken.
ORDERS = """\
import itertools, os, threading, shop
for number in itertools.takewhile(lambda _: not os.path.exists("/srv/enough"), itertools.count()):
    shop.order.delay(number)
    print("sent", number, flush=True)
    threading.Event().wait(0.1)
print("ended now", flush=True)
"""
EXPORTS = """\
import threading, shop
while not threading.Event().wait(0.04):
    shop.export.delay()
"""


class Shop:
    def __init__(self, site):
        self.site, self.server, self.version = site, site.targets["w1"], 0
        groups = {"brokers": NAMES[:1], "backends": NAMES[:1], "workers": NAMES}
        children = {name: {"hosts": dict.fromkeys(hosts)} for name, hosts in groups.items()}
        tree = {"vars": {"ansible_user": "ops"}, "children": {ENV: {"children": children}}}
        site.write(f"inventory/{ENV}.yml", json.dumps({"all": tree}))
        site.run(["mkdir", SOURCE])
        self.decide()
        self.write()

    def decide(self, **more):
        self.site.write(f"inventory/group_vars/{ENV}.yml", json.dumps(DECISIONS | more))

    def write(self, **constants):
        self.version += 1
        code = SHOP
        for name, value in (constants | {"VERSION": self.version}).items():
            code = re.sub(rf"(?m)^{name} = .*", f"{name} = {value!r}", code)
        self.site.write(f"{SOURCE}/shop.py", code)

    def inv(self, *words):
        said = self.site.inv(*words, "--env", ENV, seconds=900, check=False)
        print(f"\n$ ./inv {shlex.join(words)}   # ended with {said.rc}\n{said.text}", flush=True)
        return said

    def send(self, name, code):
        command = application.command("python", "-c", code)
        program.start(self.server, name, "celery", f"/srv/{name}.out", command)

    def redis(self, *words):
        password = self.site.run(["cat", f".state/{ENV}/secrets/redis"]).out.strip()
        return self.server.run(["redis-cli", *words], env={"REDISCLI_AUTH": password}).out.split()

    def releases(self, names=NAMES):
        return {self.site.targets[name].run("readlink /opt/rabbitry/current").out for name in names}

    def settings(self):
        return self.site.targets["w3"].run("systemctl cat 'stack-worker-*'").out

    def stays(self, exit_codes=(0,), **constants):
        before = self.releases()
        self.write(**constants)
        said = self.inv("deploy")
        assert said.rc in exit_codes and len(self.releases()) == 1 and self.releases() != before
        return said.text

    def is_taken_back(self, **constants):
        """Deploy, and then run the command with which the error ends."""
        before = self.releases()
        self.write(**constants)
        said = self.inv("deploy")
        assert said.rc == 1 and "was rolled back" in said.text and self.releases() == before
        command = re.findall(r"(?m)^hint: \./inv (.*)", said.err)[-1].replace(f" --env {ENV}", "")
        assert re.search(
            r"sent again: ([\d,]+) of \1 ", self.inv(*shlex.split(command, comments=True), "--yes").out
        )
        return said.text


@pytest.fixture(scope="module")
def shop():
    with ssh.site("trixie", NAMES, label="verdict") as site:
        shop = Shop(site)
        assert shop.inv("up").rc == 0
        shop.send("orders", ORDERS)
        wait_until(lambda: int(shop.redis("LLEN", "effects")[0]) > 200, 120, every=3)
        yield shop


def test_a_release_whose_tasks_hang_is_taken_back(shop):
    said = shop.is_taken_back(SECONDS=100_000)
    assert "`shop.order` did not finish within" in said and "did not finish; " in said


def test_a_release_that_fails_on_the_last_host_only_is_taken_back(shop):
    said = shop.is_taken_back(BROKEN_ON=["w3"])
    assert (
        re.search(r"`shop.order` failed in .* on w3 .* with KeyError", said) and "runs on w1, w2, w3" in said
    )


@pytest.mark.parametrize("way", ["up", "deploy.yml", "site.yml"])
def test_the_other_ways_take_all_hosts_back_too(shop, way):
    before, settings = shop.releases(), shop.settings()
    # With other settings, the playbook `deploy` fits the stack to the release and back again.
    shop.write(BROKEN_ON=["w2"], **({"POOL": "prefork", "SLOTS": 4} if way == "deploy.yml" else {}))
    if way == "up":
        said = shop.inv("up")
    else:
        words = [".venv/bin/ansible-playbook", "-i", f"inventory/{ENV}.yml", f"playbooks/{way}"]
        words += ["-e", "rabbitry_app=app"] if way == "deploy.yml" else []
        said = shop.site.run(words, seconds=900, check=False)
        print(said.text, flush=True)
        if way == "site.yml":  # it has not finished, so `deploy` would refuse
            shop.site.run([*words, "-e", "rabbitry_keeps_releases=true"], seconds=900)
    assert said.rc == (1 if way == "up" else 2) and re.search(r"`shop.order` failed in .* on w2 ", said.text)
    assert (shop.releases(), shop.settings()) == (before, settings)
    assert re.search(r"runs on (w1, w2, )?w3", said.text)
    shop.inv("tasks", "--failed", "--again", "--yes")


def test_a_slower_release_stays_with_a_warning_and_a_rollback_fits_the_stack_without_the_source(shop):
    releases, settings = shop.releases(), shop.settings()
    shop.decide(stack_app_release_commands=["python -m this"])
    said = shop.stays(SECONDS=0.5, POOL="prefork", SLOTS=4)
    assert re.search(r"warning: `shop.order` is slower .* a run takes \d+ ms \(before: \d+ ms\)", said)
    assert (
        "not judged, because they did not run: `shop.export`, `shop.rare`" in said.replace(" (changed)", "")
        and shop.settings() != settings
    )
    shop.site.run(["rm", f"{SOURCE}/shop.py"])
    said = shop.inv("rollback")
    assert said.rc == 0 and "are not undone: `python -m this`" in said.text
    assert (shop.releases(), shop.settings()) == (releases, settings)
    shop.decide()


def test_unchanged_code_stays_where_failures_end_long_before_successes(shop):
    shop.send("exports", EXPORTS)
    try:
        pause(15, "the task has a past")
        assert re.search(r"shop.export +\d+ +[1-9]\d* +[1-9]", shop.stays())
    finally:
        shop.server.run("systemctl stop exports")


def test_a_good_release_stays_when_a_called_service_fails_meanwhile(shop):
    try:
        # A run that began before the outage may have succeeded.
        assert "`shop.order` was not judged" in shop.stays((0, 4), BEGINS_OUTAGE=True)
    finally:
        shop.redis("SET", "service", "up")


def test_every_task_has_had_its_effect_once(shop):
    shop.server.run("touch /srv/enough")
    wait_until(lambda: program.entries(shop.server, "/srv/orders.out", "ended"), 60)
    sent = program.entries(shop.server, "/srv/orders.out", "sent")
    refused = shop.redis("LRANGE", "refused", "0", "-1")

    def effects():
        found = Counter(shop.redis("LRANGE", "effects", "0", "-1"))
        assert not (lost := {*sent} - {*found, *refused}), f"{len(lost)} of {len(sent)} are lost"
        return found

    found = wait_until(effects, 30, every=2)
    twice = sum(count > 1 for count in found.values())
    print(f"\nsent {len(sent)}, had their effect {len(found)}, twice {twice}, in the outage {len(refused)}")
    assert not twice


def test_a_host_that_dies_is_one_error_which_says_what_runs_where(shop):
    before = shop.releases()
    shop.write()
    with ThreadPoolExecutor() as pool:
        deployment = pool.submit(shop.inv, "deploy")
        wait_until(lambda: shop.releases(["w1"]) != before, 300, every=1)
        docker("kill", shop.site.targets["w3"].name)
    said = deployment.result()
    assert said.rc == 1 and said.text.count("error:") == 1 and "host w3 cannot be reached" in said.text
    assert re.search(r"release \w+ \(.+\) runs on w1, w2", said.text) and shop.releases(NAMES[:2]) == before
