"""Turns the seconds that groups of tests took on this machine into those of the recorded machine."""

from __future__ import annotations

from collections.abc import Mapping
from statistics import median

# A group that took fewer seconds says nothing about a machine, and may have been skipped.
SHORTEST = 10
# So many groups with both times tell a machine's speed.
FEWEST = 10
# Two runs of a group on one machine differ by up to this factor.
NOISE = 1.25


def renewed(recorded: Mapping[str, int], measured: Mapping[str, int]) -> dict[str, int]:
    """Return the seconds to record for each group in `measured`.

    The median over the groups with both times gives this machine's speed, so that only a group's change
    beside the others shows. A recorded time stays if that speed explains the measured one, or is unknown.
    """
    ratios = [
        recorded[group] / seconds
        for group, seconds in measured.items()
        if min(seconds, recorded.get(group, 0)) >= SHORTEST
    ]
    is_known = len(ratios) >= FEWEST
    factor = median(ratios) if is_known else 1.0

    def to_record(group: str, seconds: int) -> int:
        # A group that only waits takes the same time on every machine, and one that only works is scaled.
        least, most = sorted((seconds, seconds * factor))
        if group in recorded and (
            not is_known or seconds < SHORTEST or least / NOISE <= recorded[group] <= most * NOISE
        ):
            return recorded[group]
        return round(seconds * factor)

    return {group: to_record(group, seconds) for group, seconds in measured.items()}
