"""Evidence of a host's services and processes, for the checks that read them."""

from __future__ import annotations

from typing import Any

from ansible_collections.rabbitry.stack.plugins.module_utils.checks.evidence import Evidence

from tests.unit.shared.evidence.typed import app_evidence

NOW = 1795460474.0


def state(name: str = "running", pid: int = 0, **more: Any) -> dict[str, Any]:
    values = {"running": name == "running", "state": name, "pid": pid, "since": NOW - 60, "reason": ""}
    return {**values, "listens": [], "from": [], **more}


def evidence(
    services: dict[str, Any] | None = None, processes: tuple[Any, ...] = (), now: float = NOW, **sections: Any
) -> Evidence:
    given = {"pulse": {"services": services or {}}, "processes": list(processes), **sections}
    return app_evidence("localhost", now, given)
