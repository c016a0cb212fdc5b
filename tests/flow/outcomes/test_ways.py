"""The same bad releases get the same verdict, whichever way brings them to the server."""

from __future__ import annotations

import json

import pytest

from tests.support import application, program
from tests.support.checkout import CLONE, ENVIRONMENT, Checkout
from tests.support.wait import wait_until

pytestmark = [pytest.mark.hosts, pytest.mark.long]

SOURCE, FLOWING = "/srv/shop", "/srv/flowing"
SETTINGS = {
    "stack_app_source": SOURCE,
    "stack_app_module": "shop",
    "stack_broker": "redis",
    "stack_workers": [{"name": "default", "concurrency": 1}],
    "stack_beat_enabled": False,
    "stack_flower_enabled": False,
}
SHOP = """
import os
from celery import Celery, signals

app = Celery("shop")

@app.task
def work():
    assert FAULT != "every run fails"

@app.task
def rare():
    raise KeyError

@signals.worker_init.connect
def start(**_):
    if FAULT == "the worker does not start":
        os._exit(1)

@signals.worker_ready.connect
def send(**_):
    if FAULT == "the only run fails":
        rare.delay()
"""
STREAM = f"""
import os, threading, shop
while not threading.Event().wait(0.1):
    os.path.exists({FLOWING!r}) and shop.work.delay()
"""
PLAYBOOK = ".venv/bin/ansible-playbook -i inventory/local.yml playbooks/deploy.yml -e rabbitry_app=app"
WAYS = {"code": "./inv deploy", "up": "./inv up", "playbook": PLAYBOOK, "packages": "./inv deploy"}
# (whether the release stays, the exit code of a command, what it says)
VERDICTS = {
    "every run fails": (False, 1, "`shop.work` failed in"),
    "the worker does not start": (False, 1, "service `stack-worker-default`"),
    "the only run fails": (True, 4, "no task has succeeded"),
}


def write(host, fault="", way=""):
    host.write(f"{SOURCE}/shop.py", f"FAULT = {fault!r}  # {way}{SHOP}")
    host.write(f"{SOURCE}/requirements.txt", "celery[redis]\n" + ("idna\n" if way == "packages" else ""))


def release(host):
    return host.run(["readlink", "/opt/rabbitry/current"]).out.strip().rpartition("/")[2]


def has_succeeded(host, runs):
    log = host.run("journalctl -u stack-worker-default; cat /var/log/rabbitry/*worker*.log", check=False)
    return log.out.count("succeeded in") >= runs


@pytest.fixture(scope="module")
def checkout():
    with Checkout.fresh("ways") as made:
        write(made.host)
        made.host.write(f"{CLONE}/inventory/group_vars/local.yml", json.dumps(SETTINGS))
        made.inv("up", seconds=900)
        made.host.run(["touch", FLOWING])
        command = application.command("python", "-c", STREAM)
        program.start(made.host, "stream", "celery", "/srv/stream.out", command)
        wait_until(lambda: has_succeeded(made.host, 200), 120, every=2)
        yield made


@pytest.mark.parametrize("fault", VERDICTS)
@pytest.mark.parametrize("way", WAYS)
def test_each_way_gives_the_same_verdict(checkout, way, fault):
    host, (stays, code, cause) = checkout.host, VERDICTS[fault]
    host.run(["rm", "-f", FLOWING] if stays else ["touch", FLOWING])
    before = release(host)
    write(host, fault, way)
    said = host.run(WAYS[way], cwd=CLONE, env=ENVIRONMENT, seconds=600, check=False)
    print(said.text)
    now = release(host)
    if now != before:
        checkout.inv("rollback", seconds=600)
    assert (now != before, said.rc) == (stays, 2 if way == "playbook" else code) and cause in said.text, said
    assert way == "playbook" or said.err.splitlines()[-1] == f"release {now[:8]} runs on localhost", said
