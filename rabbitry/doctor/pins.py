"""Which of the releases that Rabbitry pins a stack uses, and which of these get no more fixes."""

from __future__ import annotations

import re
from collections.abc import Iterator
from datetime import date
from importlib import metadata

from ansible_collections.rabbitry.stack.plugins.plugin_utils.stack import broker_image
from ansible_collections.rabbitry.stack.plugins.plugin_utils.supported import PINS

from rabbitry.errors import Fault
from rabbitry.installation import IS_PACKAGED, VENV
from rabbitry.stack.environment import Environment

UPDATE = "uv tool upgrade rabbitry && ./inv up" if IS_PACKAGED else "git pull && ./inv up"
NEWER_PYTHON = (
    "uv tool upgrade --python 3.13 rabbitry"
    if IS_PACKAGED
    else f"rm -r {VENV} && ./inv --list   # once `python3` is 3.12 or newer"
)
# What leads away from a pin that even the newest Rabbitry keeps.
HINTS = {"rabbitmq-older-image": broker_image.REPLACE, "ansible-core-2.19": NEWER_PYTHON}


def broker_of(environment: Environment) -> str:
    """The image that the last run chose for the broker's container; "" without such a run."""
    try:
        text = (environment.state / "compose" / ".env").read_text(encoding="utf-8")
    except OSError:
        return ""
    found = re.search(r"^RABBITRY_RABBITMQ_IMAGE=(\S+)", text, re.M)
    return found[1] if found else broker_image.OLDER


def ended(environment: Environment, today: date, *, has_vendor: bool = False) -> Iterator[Fault]:
    """Yield a warning for each software version in use that Rabbitry has pinned and that gets no more fixes.
    `has_vendor` says that RabbitMQ comes from its vendor's packages.
    """
    used = {"ansible-core-" + ".".join(metadata.version("ansible-core").split(".")[:2])}
    used |= {"rabbitmq-vendor"} if has_vendor else set()
    if image := broker_of(environment):
        used |= {"rabbitmq-image" if image.endswith(broker_image.NEWEST) else "rabbitmq-older-image"}
        used |= {"redis-image", "debian-image"}
    for pin in PINS:
        if pin.name in used and pin.has_ended(today):
            yield Fault(
                f"{pin.what} is {pin.release}, which has had no fixes since {pin.ends}",
                HINTS.get(pin.name, UPDATE),
            )
