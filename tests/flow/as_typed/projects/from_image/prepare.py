"""The step before the worker."""

from pathlib import Path

Path("prepared").touch()
