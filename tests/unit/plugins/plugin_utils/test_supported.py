"""The table of supported releases: complete, in order, and read from the right row."""

from __future__ import annotations

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.rabbitmq.upgrades import OPENS
from ansible_collections.rabbitry.stack.plugins.module_utils.version import numbers
from ansible_collections.rabbitry.stack.plugins.plugin_utils.supported import (
    EXPECTED,
    REFUSED,
    STATES,
    TABLE,
    TESTED,
    UNKNOWN,
    support,
)


@pytest.mark.parametrize(
    ("name", "version", "state"),
    [
        ("RabbitMQ", "3.9.27-0ubuntu0.1", REFUSED),
        ("RabbitMQ", "3.10.8-1.1+deb12u1", TESTED),
        ("RabbitMQ", "3.11.28", EXPECTED),
        ("RabbitMQ", "4.0.5-6+deb13u2", TESTED),
        ("RabbitMQ", "4.4.1", EXPECTED),
        ("Redis", "5:6.0.16-1ubuntu1", REFUSED),
        ("RabbitMQ", "5.0.0", UNKNOWN),
        ("RabbitMQ", "dev", ""),
        ("Python", "3.15.1", TESTED),
        ("Python", "3.16.0rc1", REFUSED),
        ("Celery", "5.1.2", ""),
        ("Celery", "", ""),
    ],
)
def test_a_release_has_the_state_of_its_row(name: str, version: str, state: str) -> None:
    assert support(name, version)["state"] == state


@pytest.mark.parametrize("name", TABLE["releases"])
def test_rows_are_in_order_and_a_refusal_has_its_reason(name: str) -> None:
    rows = TABLE["releases"][name]
    firsts = [numbers(row["from"]) for row in rows]
    assert firsts == sorted(set(firsts))
    assert {row["state"] for row in rows} <= set(STATES)
    assert rows[-1]["state"] in (UNKNOWN, REFUSED), "nothing is promised for all future releases"
    assert all(row["note"] for row in rows if row["state"] == REFUSED)


def test_the_newest_series_of_rabbitmq_has_its_erlang() -> None:
    releases = [numbers(row["rabbitmq"]) for row in TABLE["erlang"]]
    assert releases == sorted(set(releases), reverse=True)
    assert releases[0][:2] == max(numbers(series) for series in OPENS)
