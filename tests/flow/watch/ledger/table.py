"""Django with the table of django-celery-beat. Outside of UTC its times have no zone."""

import sys

import django
from django.conf import settings
from django.core.management import call_command


def set_up(folder, zone):
    settings.configure(
        INSTALLED_APPS=["django_celery_beat"],
        DATABASES={"default": {"ENGINE": "django.db.backends.sqlite3", "NAME": folder / "table.sqlite3"}},
        SECRET_KEY="ledger",
        TIME_ZONE=zone,
        USE_TZ=zone == "UTC",
        DJANGO_CELERY_BEAT_TZ_AWARE=zone == "UTC",
    )
    django.setup()
    if "beat" in sys.argv:
        call_command("migrate", verbosity=0)
