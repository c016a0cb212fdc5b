"""The feature flags of a running broker."""

from __future__ import annotations

from .broker import Broker
from .management_api import api_path
from .objects import Fields


def disabled(flags: list[Fields]) -> list[str]:
    """Return the stable flags that are not enabled, from the answer of ``GET /api/feature-flags``."""
    return sorted(
        flag["name"] for flag in flags if flag["stability"] == "stable" and flag["state"] == "disabled"
    )


def enable(broker: Broker, check: bool) -> list[str]:
    """Enable all stable flags, which later releases require, and return their names. Raises BrokerError."""
    wanted = disabled(broker.get("/api/feature-flags"))
    for name in () if check else wanted:
        broker.put(api_path("feature-flags", name, "enable"), {"name": name})
    return wanted
