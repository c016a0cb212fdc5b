"""Each request is an upload."""

from django.core.files.base import ContentFile
from django.core.files.storage import default_storage
from django.http import HttpResponse
from django.urls import path

from .celery import stamp


def upload(request):
    stamp.delay(default_storage.save("picture", ContentFile("uploaded")))
    return HttpResponse()


urlpatterns = [path("upload", upload)]
