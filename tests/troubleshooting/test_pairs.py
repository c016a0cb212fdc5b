"""Two problems at once: doctor names both, whatever else one of them brings about."""

from __future__ import annotations

from itertools import combinations
from random import Random

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.checks.entry import Entry
from ansible_collections.rabbitry.stack.plugins.module_utils.checks.judge import problems_caused_by

from rabbitry.doctor.entries import entries
from tests.support.ward import BREAK, Ward

pytestmark = [pytest.mark.hosts, pytest.mark.long]

# Of those that are drawn, about half can be tried.
PLATFORM, PAIRS = "trixie-systemd", 8
# Of this many, so that a failure can be had again; another number tries other pairs.
SEED = 20261123
# {slug of a service that is down: prefix of the slugs that need that service running}
DOWN = {
    "redis/server_down": "redis/",
    "rabbitmq/node_down": "rabbitmq/",
    "celery/worker_down": "host/clock_drift",
}


def pairs() -> list[pytest.param]:  # type: ignore[valid-type]
    """Random pairs of different services, neither of which hides the other or has to be alone."""
    known = [one for one in entries().values() if PLATFORM in one.hosts and one.check and not one.alone]
    # A change is among the facts of its service's other finding.
    known = [one for one in known if one.slug != "host/changed_by_hand"]
    possible = [pair for pair in combinations(known, 2) if _visible(*pair) and _visible(*reversed(pair))]
    chosen = Random(SEED).sample(possible, min(PAIRS, len(possible)))
    return [
        pytest.param(*pair, id=" and ".join(one.slug.replace("/", "-") for one in pair))
        for pair in chosen
        if not _stops(*pair) and not _stops(*reversed(pair))
    ]


def _stops(one: Entry, other: Entry) -> bool:
    """Whether one problem stops the service in which the other problem shows."""
    return any(other.slug.startswith(DOWN[slug]) for slug in _ended_by(one))


def _ended_by(entry: Entry) -> set[str]:
    """The slugs of the services that are down because of a problem."""
    return problems_caused_by(entry.slug, entries()) & DOWN.keys()


def _order(entry: Entry) -> tuple[bool, bool]:
    """What stands in the way of `up` is fixed first, by hand before all; what `up` itself fixes is last."""
    return entry.fix != "by hand", bool(entry.fixed_by)


def _visible(one: Entry, other: Entry) -> bool:
    hidden = other.slug in problems_caused_by(one.slug, entries())
    return one.slug.partition("/")[0] != other.slug.partition("/")[0] and not hidden


@pytest.mark.parametrize(("first", "second"), pairs())
def test_both_are_named(wards: dict[str, Ward], first: Entry, second: Entry) -> None:
    ward = wards.setdefault(PLATFORM, Ward(PLATFORM))
    try:
        for entry in (first, second):
            ward.play(f"troubleshooting/{entry.slug}/break.yml", BREAK)
        ward.names([first.slug, second.slug])
        earlier, later = sorted((first, second), key=_order)
        # The first fix rightly fails its last check while the other problem keeps tasks from running.
        ward.mend(earlier, check=False)
        ward.mend(later)
        ward.names([])
    except BaseException:
        ward.give_up()
        raise
