"""The site's Redis is its broker and its cache."""

import os

SECRET_KEY = os.environ.get("SECRET_KEY", "only for this test")
ALLOWED_HOSTS = ["localhost"]
ROOT_URLCONF = "gallery.urls"
TIME_ZONE = "UTC"
MEDIA_ROOT = "/srv/gallery-data/uploads"
DATABASES = {"default": {"ENGINE": "django.db.backends.sqlite3", "NAME": "/srv/gallery-data/db.sqlite3"}}
CACHES = {
    "default": {
        "BACKEND": "django.core.cache.backends.redis.RedisCache",
        "LOCATION": "redis://localhost:6379/1",
    }
}
CELERY_BROKER_URL = "redis://localhost:6379/0"
