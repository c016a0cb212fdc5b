"""Reads the time in a log line of RabbitMQ, Redis, Celery, Flower or the journal."""

from __future__ import annotations

import re
from datetime import datetime

TIMES = (
    # RabbitMQ, Celery and the journal's short-iso; without a zone the time is this machine's
    (
        re.compile(r"(\d{4}-\d\d-\d\d)[ T](\d\d:\d\d:\d\d)(?:[.,]\d+)?([+-]\d\d:?\d\d|Z)?"),
        "%Y-%m-%d %H:%M:%S",
    ),
    # Redis
    (re.compile(r"(\d\d \w{3} \d{4}) (\d\d:\d\d:\d\d)\.\d+()"), "%d %b %Y %H:%M:%S"),
    # Flower
    (re.compile(r"\[\w (\d{6}) (\d\d:\d\d:\d\d)()"), "%y%m%d %H:%M:%S"),
)


def time_of(text: str) -> float | None:
    """The timestamp in a log line, in seconds since 1970; None when it has none."""
    for pattern, form in TIMES:
        if found := pattern.search(text[:60]):
            day, clock, zone = found.groups()
            try:
                moment = datetime.strptime(f"{day} {clock}", form)
                zone = datetime.strptime(zone.replace("Z", "+0000"), "%z").tzinfo if zone else None
                return moment.replace(tzinfo=zone).timestamp()
            except (ValueError, OverflowError):
                return None
    return None
