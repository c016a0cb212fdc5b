"""The shapes in which signs of an intrusion and programs started by hand are reported."""

from __future__ import annotations

from typing import TypedDict


class Finding(TypedDict):
    """A problem found on a host: a sentence with the evidence, and a command that shows more."""

    message: str
    hint: str


class RootDaemon(Finding):
    """A program of the stack that was started by hand as root."""

    pid: int
