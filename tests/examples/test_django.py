"""A Django project on the stack: signals queue tasks, routes choose their queues, beat sends in time."""

from __future__ import annotations

import pytest

from tests.examples.promises.django import Django, migrations
from tests.support.checkout import CLONE
from tests.support.example import UP, Deployed, Example

KEY = """\
import json, os
from django.conf import settings
assert settings.SECRET_KEY == os.environ["SECRET_KEY"]
print(json.dumps(settings.SECRET_KEY))
"""
APP = f"{CLONE}/examples/django/app"
ORDERS = f"{APP}/orders"
MORE = """\
from django.db import migrations, models
class Migration(migrations.Migration):
    dependencies = [("orders", "0001_initial")]
    operations = [migrations.AlterModelOptions("order", {})]
"""
BROKEN = """\
from django.conf import settings
from django.db import migrations
def fail(apps, schema_editor):
    raise ValueError(f"the key is {settings.SECRET_KEY}")
class Migration(migrations.Migration):
    dependencies = [("orders", "0002_more")]
    operations = [migrations.RunPython(fail)]
"""


def current(example: Example) -> str:
    return example.host.run(["readlink", "/opt/rabbitry/current"]).out


def pids(example: Example) -> list[int]:
    workers = [example.service("worker", name).pid() for name in ("default", "documents")]
    return [*workers, example.service("beat").pid()]


@pytest.mark.hosts
@pytest.mark.steps
@pytest.mark.long
class TestDjango(Django, Deployed):
    name = "django"

    def test_its_secret_key_is_one_of_the_environment_s_secrets(self, example: Example) -> None:
        secret = example.inv("secrets", "secret_key").out.strip()
        assert len(secret) == 50
        assert example.python(KEY) == secret
        places = ["/etc/rabbitry", "/opt/rabbitry", "/var/lib/rabbitry", "/var/tmp"]
        found = example.host.run(["grep", "-rl", secret, *places], check=False).out.split()
        owners = example.host.run(["stat", "-c", "%n %a %U %G", *found]).out.splitlines()
        assert sorted(owners) == [
            "/etc/rabbitry/celery.env 640 root celery",
            "/var/lib/rabbitry/ledger/seal.passwords.json 600 root root",
        ]
        assert secret not in example.host.run("cat .state/local/log/*", cwd=CLONE).out

    def test_a_new_migration_runs_once_before_its_release_is_used(self, example: Example) -> None:
        example.host.write(f"{ORDERS}/migrations/0002_more.py", MORE)
        told = example.inv("up", "--check", seconds=UP).out
        assert "Release is the application's source" in told
        assert "0002" not in migrations(example)
        example.inv("up", seconds=UP)
        assert "[X] 0002_more" in migrations(example)
        example.inv("up", "--full", seconds=UP)
        assert example.changed() == 0

    def test_a_migration_that_fails_keeps_what_runs(self, example: Example) -> None:
        before = current(example), pids(example)
        example.host.write(f"{ORDERS}/migrations/0003_broken.py", BROKEN)
        failed = example.inv("up", seconds=UP, check=False)
        assert failed.rc == 1
        assert "the release command `python -m django migrate …` exited with status 1" in failed.err
        # What it said is shown, and the secrets in it are not.
        assert "ValueError: the key is ***" in failed.err
        assert example.inv("secrets", "secret_key").out.strip() not in failed.err
        assert (current(example), pids(example)) == before
        example.host.run(["rm", f"{ORDERS}/migrations/0003_broken.py"])
        example.inv("up", seconds=UP)
        assert (current(example), pids(example)) == before

    def test_a_setting_that_celery_ignores_is_named_at_the_end_of_up(self, example: Example) -> None:
        settings = example.host.read(f"{APP}/shop/settings.py")
        example.host.write(f"{APP}/shop/settings.py", f"{settings}CELERYBEAT_SCHEDULE = {{}}\n")
        line = len(settings.splitlines()) + 1
        said = example.inv("up", seconds=UP).err
        assert (
            f"warning: the setting `CELERYBEAT_SCHEDULE` (shop/settings.py:{line}) of `shop` has no" in said
        )
        assert "hint: move the value of `CELERYBEAT_SCHEDULE` to `CELERY_BEAT_SCHEDULE`" in said
        found = example.inv("doctor", "celery/ignored_settings", check=False)
        assert "`CELERY_BEAT_SCHEDULE` is also set, and takes precedence" in found.out
        example.host.write(f"{APP}/shop/settings.py", settings)
        assert "warning" not in example.inv("up", seconds=UP).err
