"""`up` tries an application as its services will run it, and all of them get one environment."""

from __future__ import annotations

import json
from collections.abc import Iterator

import pytest
import yaml

from tests.support.checkout import CLONE, Checkout

pytestmark = [pytest.mark.hosts, pytest.mark.steps, pytest.mark.long]

SOURCE, DATA, LONG = "/srv/shop", "/var/lib/rabbitry/data", 500
SETTINGS = """
import os
SECRET_KEY = "x"
BACKEND = "django.core.cache.backends.redis.RedisCache"
CACHES = {"default": {"BACKEND": BACKEND, "LOCATION": os.environ["CACHE"]}}
"""
CODE = """
import json, os, resource, shutil, sys
from celery import Celery
from celery.signals import beat_init
from django.core.cache import cache
from kombu import Queue
app = Celery("shop")
app.conf.task_queues = [Queue("celery", max_priority=5), Queue("mails")]
app.conf.result_backend = "file://" + os.environ["RABBITRY_DATA"]
BANNER = cache.get("banner", "none")
with app.connection_for_write() as connection:
    connection.ensure_connection()
@app.task(queue="mails")
def surroundings(name):
    names = ("PATH", "VIRTUAL_ENV", "PYTHONUNBUFFERED", "HOME", "USER", "CACHE")
    limit = resource.getrlimit(resource.RLIMIT_NOFILE)[0]
    found = [*map(os.environ.get, names), shutil.which("celery"), limit]
    with open(f"{os.environ['RABBITRY_DATA']}/{name}.json", "w") as file:
        json.dump(found, file)
    return BANNER
beat_init.connect(lambda **_: surroundings("beat"), weak=False)
"""
DECISIONS = {
    "stack_app_source": SOURCE,
    "stack_app_module": "shop",
    "stack_flower_enabled": False,
    "stack_app_environment": {"CACHE": "{{ stack_app_redis_url }}", "DJANGO_SETTINGS_MODULE": "settings"},
    "stack_app_release_commands": [["python", "-c", "import shop; shop.surroundings('release')"]],
    "stack_programs": [
        {
            "name": "idle",
            "command": ["python", "-c", "import shop, signal; shop.surroundings('program'); signal.pause()"],
        }
    ],
}


@pytest.fixture(scope="module")
def shop() -> Iterator[Checkout]:
    with Checkout.fresh("trial") as checkout:
        checkout.host.write(f"{SOURCE}/shop.py", CODE)
        checkout.host.write(f"{SOURCE}/settings.py", SETTINGS)
        checkout.host.write(f"{SOURCE}/requirements.txt", "celery[redis]\ndjango\npsycopg[binary]\n")
        checkout.host.write(f"{CLONE}/inventory/group_vars/local.yml", yaml.safe_dump(DECISIONS))
        yield checkout


def python(shop: Checkout, code: str) -> str:
    return shop.inv("run", "--", "python", "-c", f"import shop; print({code})").out.strip()


def test_the_first_up_starts_the_servers_for_an_import_that_needs_them(shop: Checkout) -> None:
    assert "warning:" not in shop.inv("up", seconds=LONG).text
    assert python(shop, "shop.surroundings.delay('worker').get(timeout=90)") == "none"


def test_results_stay_in_the_backend_of_the_application(shop: Checkout) -> None:
    assert "celery-task-meta-" in shop.host.run(["ls", DATA]).out


def test_all_processes_have_one_environment(shop: Checkout) -> None:
    python(shop, "shop.surroundings('run')")
    found = {
        name: json.loads(shop.host.read(f"{DATA}/{name}.json"))
        for name in ("worker", "beat", "program", "release", "run")
    }
    # A command keeps a higher limit of whoever starts it.
    limits = {name: min(65536, values.pop()) for name, values in found.items()}
    # The test host's hard limit may be lower than the stack's; systemd alone would give 1024.
    assert limits == dict.fromkeys(found, limits["worker"]) and limits["worker"] > 1024
    assert found == dict.fromkeys(found, found["worker"])
    assert found["worker"][-1].startswith("/opt/rabbitry/venvs/")


def test_the_second_up_changes_nothing(shop: Checkout) -> None:
    shop.inv("up", seconds=LONG)
    assert shop.changed() == 0


def test_a_release_whose_cache_and_database_refuse_it_reaches_no_service(shop: Checkout) -> None:
    before = shop.host.run(["readlink", "/opt/rabbitry/current"]).out
    broken = """
CACHES["default"]["LOCATION"] = "redis://localhost:6379/1"
DATABASES = {"default": {"ENGINE": "django.db.backends.postgresql", "NAME": "shop", "HOST": "localhost"}}
"""
    shop.host.write(f"{SOURCE}/settings.py", SETTINGS + broken)
    shop.host.write(f"{SOURCE}/shop.py", CODE.replace('cache.get("banner", "none")', "''"))
    done = shop.inv("deploy", seconds=LONG, check=False)
    assert done.rc and "CACHES['default']" in done.text and "DATABASES['default']" in done.text, done.text
    assert shop.host.run(["readlink", "/opt/rabbitry/current"]).out == before
