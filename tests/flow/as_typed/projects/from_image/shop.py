"""Reads a variable with a default, and does not load .env."""

import os

import probe  # noqa: F401 - it connects its handlers
from celery import Celery

app = Celery("shop", broker="redis://localhost:6379/0")
RELAY = os.getenv("RELAY", "default.invalid")
