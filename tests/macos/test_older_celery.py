"""The usual project on a Mac: Django, psycopg and Celery 5.4, through `dev`, `init` and `up`."""

from __future__ import annotations

import pytest

from tests.macos.mac import Mac

pytestmark = [pytest.mark.hosts, pytest.mark.long]

PROJECT = {
    # The stand-in has no other Python, and can download none.
    ".python-version": "3.13\n",
    "requirements.txt": "celery[redis]==5.4.0\ndjango==5.2.*\npsycopg==3.2.*\n",
    "manage.py": """\
import os
import sys

from django.core.management import execute_from_command_line

os.environ.setdefault("DJANGO_SETTINGS_MODULE", "shop.settings")
execute_from_command_line(sys.argv)
""",
    "shop/__init__.py": "from .celery import app as celery_app\n",
    "shop/celery.py": """\
import os

from celery import Celery

os.environ.setdefault("DJANGO_SETTINGS_MODULE", "shop.settings")
app = Celery("shop")
app.config_from_object("django.conf:settings", namespace="CELERY")


@app.task(name="versions")
def versions():
    import celery
    import psycopg

    return f"{celery.__version__} {psycopg.pq.__impl__}"
""",
    "shop/settings.py": """\
import os

DEBUG = True
DATABASES = {"default": {"ENGINE": "django.db.backends.sqlite3", "NAME": ":memory:"}}
SECRET_KEY = os.environ.get("SECRET_KEY", "x")
CELERY_BROKER_URL = os.environ.get("CELERY_BROKER_URL", "amqp://localhost")
CELERY_RESULT_BACKEND = os.environ.get("CELERY_RESULT_BACKEND", "redis://localhost")
""",
}


def test_dev_init_and_up_need_no_line_of_the_user(mac: Mac) -> None:
    with mac.laptop() as laptop:
        laptop.enter("shop", PROJECT)

        assert "transient_nonexcl_queues" in laptop.start(answers=2)
        assert "5.4.0 python" in laptop.type("rabbitry call versions")
        laptop.stop()
        broker = mac.pid("sh.brew.rabbitmq")

        laptop.type("rabbitry init")
        assert "stack_app_packages: [libpq5]" in laptop.type("cat .rabbitry/settings.yml")
        print(laptop.type("rabbitry up"))
        assert "libpq" in laptop.type("brew list")
        assert "5.4.0 python" in laptop.type("rabbitry call versions")
        # psycopg finds the library by this program.
        assert laptop.type("rabbitry run -- pg_config --libdir").endswith("/opt/libpq/lib")
        assert mac.pid("sh.brew.rabbitmq") == broker
        laptop.type("rabbitry smoke && rabbitry destroy --all --yes")
