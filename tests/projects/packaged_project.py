"""The files of a small project that can be built as a package."""

from __future__ import annotations

CODE = """\
import tabulate
from celery import Celery

app = Celery("shop")
app.config_from_object("stack_settings")

@app.task(name="shop.sell")
def sell(count):
    return ["{label}", count * 3, tabulate.__version__, __file__, "{version}"]
"""
PROJECT = """\
[project]
name = "shop"
version = "1.4.2"
requires-python = ">=3.11,<4"
dependencies = ["celery[redis]>=5.7", "tabulate==0.9.0"]
"""
BUILD = """
[build-system]
requires = ["hatchling"]
build-backend = "hatchling.build"
"""
