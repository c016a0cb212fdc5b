"""One host runs an application for each series of Celery that projects pin, and none of their tasks waits.

The broker is the newest RabbitMQ with the defaults of its makers, which deny features of older Celery.
"""

from __future__ import annotations

import re
from collections.abc import Iterator

import pytest
import yaml

from tests.projects.celery_pins import PINS
from tests.support import application
from tests.support.broker import deny_deprecated_features
from tests.support.checkout import CLONE, Checkout

pytestmark = [pytest.mark.hosts, pytest.mark.long]

CODE = """\
from celery import Celery

app = Celery("shop")


@app.task(name="shop.version")
def version():
    import importlib.metadata as metadata

    return {one.name.lower(): one.version for one in metadata.distributions()}
"""
# The last task is sent behind 20 whose time comes only after it must have answered.
CLIENT = """\
import json
import shop
from celery import chord
from rabbitry_probe import add, total

found = shop.version.delay().get(timeout=60)
answers = [chord([add.s(n, n) for n in range(3)])(total.s()).get(timeout=60)]
answers.append(add.apply_async((1, 2), countdown=1).get(timeout=60))
for _ in range(20):
    add.apply_async((0, 0), countdown=600)
answers.append(add.delay(2, 2).get(timeout=60))
print(json.dumps([found, answers]))
"""


@pytest.fixture(scope="module")
def checkout() -> Iterator[Checkout]:
    with Checkout.fresh("versions", "testing") as found:
        deny_deprecated_features(found.host)
        apps = []
        for name, pins in PINS.items():
            folder = f"/srv/apps/{name}"
            found.host.write(f"{folder}/shop.py", CODE)
            found.host.write(f"{folder}/requirements.txt", "".join(f"{k}=={v}\n" for k, v in pins.items()))
            apps.append(
                {
                    "name": name,
                    "source": folder,
                    "module": "shop",
                    "workers": [{"name": "default", "queues": ["default"], "concurrency": 1}],
                    "beat": False,
                    "flower": "flower" in pins or "tornado" in pins,
                }
            )
        decisions = yaml.safe_dump({"stack_apps": apps, "stack_app_python_mirror": "file:///srv/no-pythons"})
        found.host.write(f"{CLONE}/inventory/group_vars/local.yml", decisions)
        found.inv("up", seconds=900)
        yield found


@pytest.mark.parametrize("name", PINS)
def test_an_application_runs_with_the_versions_that_it_pins(checkout: Checkout, name: str) -> None:
    versions, answers = application.python(checkout.host, CLIENT, seconds=300, app=name)
    assert {package: versions[package] for package in PINS[name]} == PINS[name]
    assert answers == [6, 3, 4]


def test_smoke_passes(checkout: Checkout) -> None:
    assert "checks passed" in checkout.inv("smoke", seconds=900).out


def test_a_second_run_changes_nothing(checkout: Checkout) -> None:
    checkout.inv("up", seconds=300)
    assert checkout.changed() == 0


def test_celery_5_2_needs_another_python_than_the_host_has(checkout: Checkout) -> None:
    checkout.host.write("/srv/apps/c53/requirements.txt", "celery==5.2.7\n")
    said = checkout.inv("up", check=False, seconds=300)
    assert said.rc != 0 and re.search(r"celery 5\.2\.7, which needs Python 3\.11; host", said.text), said
