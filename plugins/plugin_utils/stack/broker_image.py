"""Which images of RabbitMQ and Redis a stack in containers runs."""

from __future__ import annotations

from ...module_utils.containers.substitutes import PREFIX
from ...module_utils.version import numbers
from ..supported import pin

NEWEST, OLDER = (
    f"rabbitmq:{pin(name).release}-management" for name in ("rabbitmq-image", "rabbitmq-older-image")
)
REDIS = f"redis:{pin('redis-image').release}"
# RabbitMQ cannot go back, and needs care to go forward, so a broker's data stays with its image.
REPLACE = (
    "./inv backup && ./inv destroy && ./inv up && ./inv restore   # a backup does not contain waiting tasks"
)


def release(image: str) -> str:
    """The release in an image's name: 4.4.1 of `rabbitmq:4.4.1-management`."""
    return image.rpartition(":")[2].partition("-")[0]


def choose_image(present: str) -> str:
    """Return the RabbitMQ image that the broker's container is to run; `present` is its current image, "" for
    a new broker.

    A new broker gets the newest. Another one gets the pin of its series, and one from before both pins the
    older of them, which opens its data. A substitute stays one: its data is of Debian's older release.
    """
    if not present:
        return NEWEST
    if present.startswith(PREFIX):
        return PREFIX + choose_image(present.removeprefix(PREFIX))
    has, older, newest = (numbers(release(image)) for image in (present, OLDER, NEWEST))
    if () < has < older:
        return OLDER
    return NEWEST if has[:2] == newest[:2] and has < newest else present
