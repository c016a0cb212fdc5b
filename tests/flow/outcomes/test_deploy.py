"""Under a stream of tasks `deploy` takes back a release whose tasks fail, and keeps good ones."""

from __future__ import annotations

import json
import re
from dataclasses import dataclass
from pathlib import Path

import pytest
import yaml

from tests.support import application, program
from tests.support.checkout import CLONE, Checkout
from tests.support.wait import wait_until

pytestmark = [pytest.mark.hosts, pytest.mark.steps, pytest.mark.long]

SOURCE = "/srv/shop"
SHOP = Path(__file__).with_name("shop.py").read_text()
MISSPELT = "if number % 50", "if nomber % 50"
DECISIONS = {
    "stack_app_source": SOURCE,
    "stack_app_module": "shop",
    "stack_queues": ["default"],
    "stack_workers": [{"name": "default", "concurrency": 2}],
    "stack_beat_enabled": False,
    "stack_flower_enabled": False,
}
STREAM = """\
import itertools, threading, shop
for number in itertools.count():
    shop.work.delay(number, 1)
    threading.Event().wait(0.05)
"""


@dataclass
class Shop:
    checkout: Checkout

    def write(self, version, *replacement):
        code = SHOP.replace("VERSION = 0", f"VERSION = {version}")
        self.checkout.host.write(f"{SOURCE}/shop.py", code.replace(*replacement) if replacement else code)

    def decide(self, **more):
        self.checkout.host.write(f"{CLONE}/inventory/group_vars/local.yml", yaml.safe_dump(DECISIONS | more))

    def inv(self, *words, check=True):
        return self.checkout.inv(*words, seconds=400, check=check)

    def start_stream(self):
        command = application.command("python", "-c", STREAM)
        program.start(self.checkout.host, "stream", "celery", "/srv/stream.out", command)

    def release(self):
        return self.checkout.host.run(["readlink", "/opt/rabbitry/current"]).out.strip().rpartition("/")[2]

    def failures(self, *words):
        found = json.loads(self.inv("tasks", "--failed", *words, "--json").out)["failures"]
        return {(one["task"], one["exception"]): one for one in found}


@pytest.fixture(scope="module")
def shop():
    with Checkout.fresh("outcomes") as checkout:
        shop = Shop(checkout)
        shop.write(0)
        shop.decide()
        shop.inv("up")
        shop.start_stream()
        wait_until(lambda: any(one["ended"] > 200 for one in shop.failures().values()), 120, every=5)
        yield shop


def test_a_release_whose_every_task_raises_is_taken_back(shop):
    before = shop.release()
    shop.write(1, *MISSPELT)
    said = shop.inv("deploy", check=False)
    assert said.rc == 1 and shop.release() == before, said
    assert re.search(r"`shop.work` failed in \d+ of \d+ runs in .* \(before: \d+ of [\d,]+\)", said.text), (
        said
    )
    assert "NameError: name 'nomber' is not defined, at shop.py:12 in work" in said.text
    assert "if nomber % 50 == 7:" in said.text and "shop.broken" not in said.text
    failed = shop.failures()["shop.work", "NameError"]
    assert (
        f"complete, {failed['failed']:,} runs had an error" in said.text
        and failed["kept"] == failed["failed"]
    )
    assert (
        said.text.count("error:") == said.text.count("hint:") == 1 and "--again" in said.err.splitlines()[-4]
    )
    assert (
        "did not work on localhost, and was rolled back" in said.text
        and "web1" not in said.text.partition("error:")[2]
    )
    assert len(said.text.splitlines()) <= 26, said
    assert said.err.splitlines()[-1] == f"release {before[:8]} runs on localhost"
    uses = json.loads(shop.checkout.host.read("/opt/rabbitry/history.json"))["uses"]
    assert failed["latest"]["release"] == uses[-1]["release"] and "NameError" in uses[-1]["failed"]
    seconds = failed["latest"]["time"] - uses[-1]["since"]
    print(f"\n{said.text}\n{failed['failed']} tasks failed, the last {seconds:.0f} s after the switch")


def test_the_failed_tasks_are_listed_and_sent_again(shop):
    said = shop.inv("tasks", "--failed").text
    assert re.search(r"shop\.work +NameError +\d+ of", said) and "nomber % 50" in said
    assert shop.failures("broken").keys() == {("shop.broken", "NotImplementedError")}
    failed = shop.failures("NameError")["shop.work", "NameError"]
    one = failed["latest"]["id"]
    assert shop.inv("tasks", "--again", one).out.strip() == f"{one} was sent again"
    assert "nothing was sent" in shop.inv("tasks", "--failed", "NameError", "--again", check=False).text
    others = failed["kept"] - 1
    assert (
        f"sent again: {others} of {others}" in shop.inv("tasks", "--failed", "NameError", "--again", "-y").out
    )
    wait_until(lambda: re.search("SUCCESS|TimeoutError", shop.inv("tasks", one).out), 60, every=2)
    after = shop.failures("NameError")["shop.work", "NameError"]
    assert (after["failed"], after["kept"]) == (failed["failed"], 0)


def test_two_good_releases_in_a_row_stay(shop):
    releases = {shop.release()}
    for version in (5, 6):
        shop.write(version)
        shop.inv("deploy")
        releases.add(shop.release())
    assert len(releases) == 3


def test_smoke_tasks_must_succeed_in_deploy_and_in_smoke(shop):
    before = shop.release()
    shop.decide(stack_app_smoke_tasks=[{"name": "shop.check", "args": [8]}])
    shop.write(7)
    said = shop.inv("deploy", check=False)
    assert said.rc == 1 and shop.release() == before, said
    assert "the smoke task `shop.check` failed: AssertionError: version 7 is too old" in said.text
    said = shop.inv("smoke", check=False)
    assert said.rc == 1 and "`shop.check` failed: AssertionError: version 6 is too old" in said.text, said
    shop.write(8)
    shop.inv("deploy")
    assert "+ The smoke task succeeds: shop.check" in shop.inv("smoke").out


def test_the_option_keeps_a_failing_release_but_does_not_call_it_a_success(shop):
    before = shop.release()
    shop.write(9, *MISSPELT)
    said = shop.inv("deploy", "--despite-failures", check=False)
    assert said.rc == 4 and shop.release() != before, said
