"""The pinned sets of Celery packages, and which versions of Celery, kombu and redis-py work together."""

from __future__ import annotations

import re
from collections.abc import Mapping

from packaging.requirements import InvalidRequirement, Requirement

from ...module_utils.checks.cluster import WITH_QUORUM as WITH_QUORUM
from ...module_utils.version import numbers
from ...module_utils.virtualenv.requirements import lines
from ..collection import COLLECTION
from ..fault import Fault

# The main packages of each set, and the queue type of stack_settings on one broker;
# LOCKS/<set>.txt pins all packages.
SETS: dict[str, dict[str, str]] = {
    "5.7": {"celery": "5.7.0", "kombu": "5.7.0", "redis": "8.2.1", "queue_type": "quorum"},
    "5.6": {"celery": "5.6.3", "kombu": "5.6.2", "redis": "6.4.0", "queue_type": "classic"},
}
NEWEST, OLDER = SETS
LOCKS = COLLECTION / "roles/celery_app/files/locks"

# Older releases do not run on the oldest Python that a host may have.
OLDEST = (5, 2)
# The oldest redis-py in which Celery 5.7 can store a result.
OLDEST_REDIS = (5,)
# The first Python that cannot import Celery 5.2.
TOO_NEW = (3, 12)
# {package of a set: the last series before each of its changes that matter here, with that change}
LAST_BEFORE = {"5.1": OLDEST, "5.4": WITH_QUORUM, "5.5": (5, 6), "5.6": (5, 7)}
LEADING: dict[str, Mapping[str, tuple[int, ...]]] = {
    "celery": LAST_BEFORE,
    "kombu": LAST_BEFORE,
    "redis": {"4": OLDEST_REDIS},
}


def versions_of(celery_set: str) -> dict[str, str]:
    """Return a Celery set's versions of "celery", "kombu" and "redis", and its default "queue_type". Raises
    ValueError for an unknown set.
    """
    if celery_set not in SETS:
        raise ValueError(f"celery set `{celery_set}` is not one of {', '.join(SETS)}")
    return SETS[celery_set]


def lock_text(name: str) -> str:
    """The text of a requirements or lock file of the role celery_app, such as `5.7.txt`."""
    return (LOCKS / name).read_text(encoding="utf-8")


def required_versions(requirements: str) -> dict[str, str]:
    """The versions of Celery, kombu and redis-py that a requirements file or lock pins.

    A range with an upper bound counts as the newest series that it allows: `celery<5.5` as 5.4.
    """
    own = [line for line in lines(requirements) if line.name in LEADING]
    ranges = {
        line.name: series
        for line in own
        for series, change in reversed([*LEADING[line.name].items()])
        if is_before(line.text, change)
    }
    return ranges | {line.name: line.version for line in own if line.version}


def is_before(requirement: str, version: tuple[int, ...]) -> bool:
    """Whether a requirement such as `celery[redis]>=5.4,<5.7` excludes `version` and all newer ones."""
    try:
        specifier = Requirement(requirement).specifier
    except InvalidRequirement:
        return False
    # If a range has any such version, it has one of these bounds, or one just above it.
    bounds = [bound for bound in (version, *(numbers(one.version) for one in specifier)) if bound >= version]
    tried = (".".join(map(str, (*bound, *above))) for bound in bounds for above in ((), (0, 0, 1)))
    return not any(map(specifier.contains, tried))


def has_celery_before(pins: Mapping[str, str], series: tuple[int, int]) -> bool:
    """Whether the pins lead to a Celery before `series`; no Celery takes a kombu of an older series."""
    return () < numbers(pins.get("celery") or pins.get("kombu", "")) < series


def fitting_set(pins: Mapping[str, str], asked: str = "") -> str:
    """Return the set whose packages and settings an application gets beside the versions that it `pins`.

    The set that the inventory has `asked` for counts only where the pins go with it.
    """
    celery, kombu, redis = (numbers(pins.get(name, "")) for name in LEADING)
    if celery >= (5, 7) or (celery >= WITH_QUORUM and (kombu >= (5, 7) or asked == NEWEST)):
        return NEWEST
    is_older = celery or () < kombu < (5, 7) or () < redis < OLDEST_REDIS
    return OLDER if is_older else asked or NEWEST


def python_fault(pins: Mapping[str, str], python: str, origin: str) -> Fault | None:
    """Why this Python cannot import the Celery that the file `origin` pins; None when it can."""
    celery = pins.get("celery", "")
    if not OLDEST <= numbers(celery) < (5, 3) or numbers(python) < TOO_NEW:
        return None
    message = (
        f"`{origin}` pins celery {celery}, which does not run on Python {python}: it supports Python 3.11 "
        "at most"
    )
    return Fault(message, 'pin celery==5.3.6 there, or write `stack_app_python: "3.11"`')


def age_fault(pins: Mapping[str, str], origin: str) -> Fault | None:
    """The fault of a Celery that is too old for a server, if the file `origin` pins one."""
    if not () < numbers(pins.get("celery", "")) < OLDEST:
        return None
    return Fault(
        f"`{origin}` pins celery {pins['celery']}, and a server needs Celery 5.2 or newer",
        f"pin celery=={SETS[OLDER]['celery']} there, and remove the pins of kombu, amqp, billiard and vine",
    )


def judge(pins: Mapping[str, str], origin: str, queue_type: str, variable: str) -> Fault | None:
    """Why no task can run with the versions that `origin` pins; None if tasks run.

    `queue_type` is the type that the stack gives to RabbitMQ's queues, and `variable` names that setting.
    """
    if fault := age_fault(pins, origin):
        return fault
    message = f"`{origin}` pins " + ", ".join(f"{name} {pins[name]}" for name in LEADING if name in pins)
    if () < numbers(pins.get("redis", "")) < OLDEST_REDIS and numbers(pins.get("celery", "")) >= (5, 7):
        hint = f"pin redis=={SETS[NEWEST]['redis']} in `{origin}`"
        return Fault(f"{message}: Celery 5.7 stores no result with redis-py before 5", hint)
    if queue_type == "quorum" and has_celery_before(pins, WITH_QUORUM):
        reason = "Celery before 5.5 cannot consume quorum queues"
        return Fault(f"{message}: {reason}", f"write `{variable}: classic`")
    return None


def with_pinned_versions(text: str, pins: Mapping[str, str]) -> str:
    """Return the text of a Celery set's .in file without comments, with the application's pinned versions in
    place of the set's.
    """

    def line(one: str) -> str:
        package = re.match(r"([a-z-]+)(\[[a-z]+\])?", one)
        version = pins.get(package[1]) if package else None
        return f"{package[0]}=={version}" if package and version else one

    return "".join(
        f"{line(pinned)}\n" for pinned in text.splitlines() if pinned and not pinned.startswith("#")
    )
