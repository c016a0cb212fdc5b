"""Every entry that can be executed here: broken, seen, named by doctor and explain, fixed, green again.

An entry that stops the stack is broken under traffic, and fixed by the hints of `status`.
"""

from __future__ import annotations

import time
from collections.abc import Callable
from contextlib import nullcontext

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.checks.entry import Entry

from rabbitry.doctor.entries import entries
from tests.support.ward import BREAK, Ward
from tests.troubleshooting.hints import OnCall

pytestmark = pytest.mark.hosts

# Hosts of a platform that work side by side, where one would take too long.
PARTS = {"trixie-systemd": 4}


def cases() -> list[pytest.param]:  # type: ignore[valid-type]
    """Each entry on each of its platforms; all are `long` but the first."""
    found = []
    places = [(platform, entry) for entry in entries().values() for platform in entry.hosts]
    for number, (platform, entry) in enumerate(sorted(places, key=lambda one: (one[0], one[1].slug))):
        marks = [pytest.mark.long] if found else []
        part = f"{platform}-{number % PARTS.get(platform, 1)}"
        found.append(pytest.param(platform, entry, id=f"{part}:{entry.slug.replace('/', '-')}", marks=marks))
    return found


@pytest.mark.parametrize(("platform", "entry"), cases())
def test_entry(
    wards: dict[str, Ward], platform: str, entry: Entry, record_property: Callable[[str, object], None]
) -> None:
    ward = wards.setdefault(platform, Ward(platform))
    watch, on_call = _Watch(), OnCall(ward)
    # An entry without a check breaks a program beside the stack, of which `status` knows nothing.
    follows_hints = entry.severity == "stops" and entry.check
    try:
        # Healthy to begin with: it is new, or the entry before ended with that.
        assert ward.checkout
        watch.start()
        with on_call.traffic() if follows_hints else nullcontext():
            _break(ward, entry)
            watch.lap()
            if follows_hints and entry.fix == "by hand":
                on_call.advice(entry.slug)
            elif follows_hints:
                on_call.follow(entry.slug)
            watch.lap()
            is_done = len(on_call.pasted) == 1 and on_call.pasted[0].startswith(entry.remedy())
            if not is_done:
                ward.mend(entry)
        watch.lap()
        ward.names([])
        ward.is_green()
        watch.lap()
    except BaseException:
        ward.give_up()
        raise
    record_property("entry", (entry.slug, platform, *watch.laps, str(len(on_call.pasted))))
    assert not on_call.misses


def _break(ward: Ward, entry: Entry) -> None:
    """Cause the problem; it shows its symptoms, and `doctor` and `explain` name it."""
    ward.play(f"troubleshooting/{entry.slug}/break.yml", BREAK)
    said = [ward.show(shown.command, shown.text) for shown in entry.shows]
    if entry.check:
        ward.names([entry.slug])
    for text in said:
        assert ward.explained(text).startswith(f"{entry.slug}   "), text[-2000:]


class _Watch:
    """Seconds between one step and the next, for the table."""

    def __init__(self) -> None:
        self.laps: list[str] = []
        self._last = 0.0

    def start(self) -> None:
        self._last = time.monotonic()

    def lap(self) -> None:
        now = time.monotonic()
        self.laps.append(f"{now - self._last:.1f}")
        self._last = now
