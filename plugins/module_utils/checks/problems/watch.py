"""Problems of the watcher, which sends the alerts."""

from __future__ import annotations

from ...stack.model import WATCHER, Stack
from ..evidence import Evidence
from ..finding import Finding
from . import service


def down(stack: Stack, evidence: Evidence) -> Finding | None:
    """The watcher of a host does not run, so the host sends no alerts."""
    return service.failure_finding(evidence, WATCHER)
