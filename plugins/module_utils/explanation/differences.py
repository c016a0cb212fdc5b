"""Selects, of a host's differences from the declared state, those that concern one service."""

from __future__ import annotations

import re
from collections.abc import Collection, Iterable

from ..records.ledger_entry import Difference

APPLICATION = ("celery_app", "celery_worker")
# {beginning of a service's name, or of a problem's slug: the roles whose files and settings concern it}
ROLES = {
    "rabbit": ("rabbitmq",),
    "redis": ("redis",),
    "certificates/": ("rabbitmq", "redis", *APPLICATION),
    "stack-worker": APPLICATION,
    "celery/": APPLICATION,
    "stack-beat": ("celery_app", "celery_beat"),
    "beat/": ("celery_app", "celery_beat"),
    "stack-flower": ("celery_app", "flower"),
    "flower/": ("celery_app", "flower"),
    "stack-program": APPLICATION,
    "stack-watch": ("watch",),
    "stack-backup": ("backup",),
    "host/command_not_found": ("shell_path",),
    "host/disk_full": ("rabbitmq", "redis"),
}
# The ledger of the files that all services share.
SHARED = "service"


def roles_of(name: str) -> tuple[str, ...]:
    """The roles that concern a service or a problem."""
    return next((roles for key, roles in ROLES.items() if name.startswith(key)), ())


def of_service(
    differences: Iterable[Difference], name: str, services: Collection[str] = (), app: str | None = None
) -> list[Difference]:
    """The differences that concern a service or a problem, without the units of the host's other `services`.

    `app` is the name in the ledgers of the service's application, "" for the default one. Whether a service
    runs is its state, and no such difference. A missing account concerns all, since no owner can be restored.
    """
    roles = roles_of(name) if "/" in name else (*roles_of(name), SHARED)
    others = {*services} - {name} if name in services else set()

    def is_of_another(one: Difference) -> bool:
        return not others.isdisjoint(
            re.sub(r"\.(?:service|conf|plist)\b.*|^rabbitry\.", "", part)
            for part in one["name"].split("/")[-2:]
        )

    def is_own(one: Difference) -> bool:
        role, _, of_app = one["owner"].partition("-")
        return role in roles and (app is None or role == SHARED or of_app == app) and not is_of_another(one)

    own = (one for one in differences if is_own(one) or (roles and one["kind"] in ("user", "group")))
    return [one for one in own if one["kind"] != "service" or "damage" in one]
