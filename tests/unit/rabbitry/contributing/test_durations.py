"""The recorded times follow a change of a group, and not a change of the machine."""

from __future__ import annotations

import random

import pytest

from rabbitry.contributing.durations import FEWEST, renewed

RECORDED = {f"group {number}": 100 * number for number in range(1, 18)}


def on_machine(slowness: float) -> dict[str, int]:
    return {group: round(seconds * slowness) for group, seconds in RECORDED.items()}


@pytest.mark.parametrize("slowness", [0.4, 1, 3])
def test_another_machine_changes_nothing_even_where_a_group_only_waits(slowness: float) -> None:
    chance = random.Random(1)
    measured = {group: round(took * chance.uniform(0.9, 1.1)) for group, took in on_machine(slowness).items()}
    measured["group 17"] = RECORDED["group 17"]
    assert renewed(RECORDED, measured) == RECORDED


@pytest.mark.parametrize("slowness", [0.5, 1, 2])
@pytest.mark.parametrize("seconds", [300, 3000])
def test_a_group_that_has_changed_gets_its_time_on_the_recorded_machine(
    slowness: float, seconds: int
) -> None:
    changes = {"group 10": seconds, "new": seconds}
    measured = on_machine(slowness) | {group: round(seconds * slowness) for group in changes}
    assert renewed(RECORDED, measured) == RECORDED | changes


def test_growth_in_small_steps_shows_when_it_has_added_up() -> None:
    recorded = RECORDED
    for seconds in (1100, 1200, 1300):
        recorded = renewed(recorded, RECORDED | {"group 10": seconds})
    assert recorded["group 10"] == 1300


def test_a_skipped_group_keeps_its_time() -> None:
    assert renewed(RECORDED, RECORDED | {"group 10": 0}) == RECORDED


def test_few_groups_do_not_tell_the_speed_of_a_machine() -> None:
    few = dict(list(on_machine(3).items())[: FEWEST - 1])
    assert renewed(RECORDED, few | {"new": 70}) == {group: RECORDED[group] for group in few} | {"new": 70}
