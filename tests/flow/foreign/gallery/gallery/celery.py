"""The task notes each of its runs in the uploaded file."""

import os
from pathlib import Path

from celery import Celery
from django.conf import settings

os.environ.setdefault("DJANGO_SETTINGS_MODULE", "gallery.settings")
app = Celery("gallery")
app.config_from_object("django.conf:settings", namespace="CELERY")


@app.task(bind=True)
def stamp(self, name):
    with Path(settings.MEDIA_ROOT, name).open("a") as upload:
        upload.write(f" {self.request.hostname.partition('@')[0]}")
