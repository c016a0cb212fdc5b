"""A Django project with its schedule in django-celery-beat's table."""

import os

SECRET_KEY = "nothing here is signed"
INSTALLED_APPS = ["django_celery_beat"]
DATABASES = {
    "default": {"ENGINE": "django.db.backends.sqlite3", "NAME": f"{os.environ['RABBITRY_DATA']}/club.sqlite3"}
}
TIME_ZONE = "America/New_York"
CELERY_BEAT_SCHEDULER = "django_celery_beat.schedulers:DatabaseScheduler"
