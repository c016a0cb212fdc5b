"""Which data of a broker may be there, which release comes to it, and the way when the two do not fit."""

from __future__ import annotations

from dataclasses import replace
from typing import Any

import pytest
from ansible_collections.rabbitry.stack.plugins.plugin_utils.preflight.broker import (
    broker_upgrade,
    newer_packages,
    release,
)
from ansible_collections.rabbitry.stack.plugins.plugin_utils.preflight.host import judge

from tests.unit.shared.preflight.existing_servers import DATA_OF_310
from tests.unit.shared.stack.healthy_model import SEEN, WANTED

BROKER_OF_310 = {
    **DATA_OF_310,
    "packages": {"rabbitmq-server": {"installed": "3.10.8-1.1", "candidate": "4.0.5-6"}},
}


def test_a_release_that_the_sources_only_offer_does_not_hinder_up() -> None:
    """After an upgrade of the system, only `up` brings back the workers that `rebuild` waits for."""
    assert judge({**SEEN, **BROKER_OF_310}, WANTED) == ([], [])


def test_a_vendors_release_that_cannot_open_the_data_names_the_way_too() -> None:
    packages = {"rabbitmq-server": {"installed": "3.10.8-1.1", "candidate": "3.10.8-1.1"}}
    seen = {**SEEN, **DATA_OF_310, "packages": packages}
    (fault,) = judge(seen, replace(WANTED, vendor_version="4.2.10"))[0]
    assert "RabbitMQ 4.2.10 cannot open the existing data of 3.10.8-1.1" in fault.message
    assert fault.hint.startswith("./inv rebuild ") and "--without" not in fault.hint


@pytest.mark.parametrize("changes", [DATA_OF_310, BROKER_OF_310])
def test_a_broker_that_is_built_anew_need_not_open_its_data(changes: dict[str, Any]) -> None:
    assert judge({**SEEN, **changes}, replace(WANTED, rebuilds=True)) == ([], [])


def test_an_upgrade_that_the_data_does_not_bear_is_refused() -> None:
    (fault,) = judge({**SEEN, **BROKER_OF_310}, replace(WANTED, upgrades=True))[0]
    assert fault.hint.startswith("./inv rebuild ")


@pytest.mark.parametrize("run", ["upgrades", "rebuilds"])
def test_a_run_that_moves_the_broker_is_judged_by_the_release_that_comes(run: str) -> None:
    seen = {**SEEN, "packages": {"rabbitmq-server": {"installed": "3.8.9-1", "candidate": "4.3.1-1"}}}
    (fault,) = judge(seen, WANTED)[0]
    assert "RabbitMQ 3.8.9-1, which is not supported" in fault.message
    assert judge(seen, replace(WANTED, **{run: True})) == ([], [])


def test_what_moves_is_told_by_the_role_that_moves_it() -> None:
    redis = {"redis-server": {"installed": "5:8.0.2-3", "candidate": "5:8.0.2-3+deb13u1"}}
    server = {"installed": "3.10.8-1.1", "candidate": "4.0.5-6"}
    packages = {"rabbitmq-server": server, **redis, "erlang-base": {"installed": "1", "candidate": ""}}
    broker, store = newer_packages({"packages": packages}, "")
    assert broker == {"role": "rabbitmq", "pin": "rabbitmq-server=4.0.5-6", "before": "3.10.8-1.1"}
    assert store == {"role": "redis", "pin": "redis-server=5:8.0.2-3+deb13u1", "before": "5:8.0.2-3"}
    assert release([store, broker]) == "4.0.5-6" and release([store]) == ""
    # The vendor's broker is moved by its own version.
    assert newer_packages({"packages": packages}, "4.2.10") == [store]
    assert newer_packages(DATA_OF_310, "") == []


@pytest.mark.parametrize(
    ("installed", "vendor", "data", "moves"),
    [
        ("4.0.5-6", "4.2.10", True, "4.0.5-6 -> 4.2.10"),
        ("4.2.10-1", "4.2.10", True, ""),
        ("4.0.5-6", "4.2.10", False, ""),
        ("4.0.5-6", "", True, ""),
        ("", "4.2.10", True, ""),
    ],
)
def test_a_hop_is_a_broker_with_data_that_gets_another_release(
    installed: str, vendor: str, data: bool, moves: str
) -> None:
    seen = {"packages": {"rabbitmq-server": {"installed": installed}}, "data": {"rabbitmq": data}}
    assert broker_upgrade(seen, vendor) == moves


def test_a_release_that_is_not_supported_is_refused() -> None:
    packages = {"rabbitmq-server": {"installed": "", "candidate": "3.9.27-0ubuntu0.1"}}
    (fault,) = judge({**SEEN, "packages": packages}, WANTED)[0]
    assert "RabbitMQ 3.9.27-0ubuntu0.1, which is not supported: 3.10 is the oldest" in fault.message
