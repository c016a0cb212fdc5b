"""Pieces of a Celery application's module, from which tests put one together."""

from __future__ import annotations

HEAD = """\
import asyncio, enum, functools
from datetime import datetime, timedelta
from celery import Celery, Task, chain
from celery.beat import BeatLazyFunc
from celery.schedules import crontab
app = Celery("shop")
app.conf.task_default_queue = "default"
"""
MAIL = "@app.task\ndef mail(to): return to\n"
