"""A site that keeps uploads, and sends a task for each."""

from .celery import app

__all__ = ["app"]
