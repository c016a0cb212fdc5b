"""A host is unchanged when its probe shows no difference, and preflight has nothing to remark on."""

from __future__ import annotations

from datetime import timedelta
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.rabbitry.stack.plugins.plugin_utils import reads, run_record
from ansible_collections.rabbitry.stack.plugins.plugin_utils.certificates import authority
from ansible_collections.rabbitry.stack.plugins.plugin_utils.preflight import unchanged
from ansible_collections.rabbitry.stack.plugins.plugin_utils.source.application import Application

from tests.unit.shared.preflight.existing_servers import REDIS
from tests.unit.shared.stack.healthy_model import SEEN, WANTED

DIGEST = "code=1 variables=2"
SETTLED = {**SEEN, "drift": [], "run": None, "standing": [], "databases": {}, "seal": {"digest": DIGEST}}
SETTLED |= {"ahead": [0, 0], "network": {"has_address": False}, "supervisor": "systemd"}
SHOP = Application(shown="/srv/shop", tree=Path("/srv/shop"))


def recorded(
    state: Path, *sources: Application, host="web1", run="run", seen=SETTLED, **more
) -> dict[str, Any]:
    """The records of all hosts, after preflight has added that of `host`."""
    record = unchanged.host_record(seen, {"disks": []}, WANTED, DIGEST, **more)
    unchanged.save(state, run, host, record, sources, reads.merged([]))
    return run_record.read(state)["hosts"]


@pytest.mark.parametrize(
    ("seen", "same"),
    [
        ({}, True),
        ({"drift": [{"owner": "redis", "kind": "file", "name": "redis.conf", "why": "changed"}]}, False),
        ({"run": {"verb": "up"}}, False),
        ({"standing": ["a release was rolled back"]}, False),
        ({"seal": None}, False),
        ({"peers": [{"name": "db1"}]}, False),
        ({"clients": {"5672": ["10.0.0.7"]}}, False),
        ({"os": {**SEEN["os"], "version": "99"}}, False),
        ({"seal": {"digest": "code=2 variables=2"}}, False),
        ({"strangers": [REDIS]}, False),
    ],
)
def test_a_host_is_compared_with_the_last_run(tmp_path: Path, seen: dict[str, Any], same: bool) -> None:
    document = recorded(tmp_path, SHOP)
    assert document["web1"]["asked"] == {"disks": []}
    assert unchanged.notes_if_unchanged({"web1": {**SETTLED, **seen}}, document) == ([] if same else None)


@pytest.mark.parametrize(
    "source",
    [Application(shown="git+https://example.org/shop", tree=Path("/x")), Application(shown="shop==1")],
)
def test_an_application_from_elsewhere_is_left_to_ansible(tmp_path: Path, source: Application) -> None:
    assert recorded(tmp_path, SHOP)
    assert recorded(tmp_path, SHOP, source) == {}


def test_notes_are_repeated_without_a_run_of_ansible(tmp_path: Path) -> None:
    added = {"message": "`override.conf` changes the service", "hint": "sudo mv"}
    seen = {**SETTLED, "os": {**SEEN["os"], "version": "99"}, "additions": [added]}
    records = recorded(tmp_path, SHOP, seen=seen, warnings=["two brokers"])
    release, warning, addition = unchanged.notes_if_unchanged({"web1": seen}, records)
    assert warning["message"] == "two brokers"
    assert "an unknown release" in release["message"]
    assert addition == {**added, "message": f"host web1: {added['message']}"}


def test_only_the_hosts_of_the_last_run_have_a_record(tmp_path: Path) -> None:
    recorded(tmp_path, SHOP)
    assert recorded(tmp_path, SHOP, host="web2").keys() == {"web1", "web2"}
    assert recorded(tmp_path, SHOP, host="web2", run="next").keys() == {"web2"}


@pytest.mark.parametrize(
    ("seen", "notes"),
    [
        ({}, []),
        ({"run": {"verb": "up"}}, None),
        ({"ahead": [30, 31]}, None),
        (
            {"packages": {**SEEN["packages"], "rabbitmq-server": {"installed": "4.0.6-1", "candidate": ""}}},
            None,
        ),
    ],
)
def test_each_host_counts_and_so_do_the_checks_between_them(tmp_path: Path, seen, notes) -> None:
    recorded(tmp_path, SHOP)
    records = recorded(tmp_path, SHOP, host="web2")
    first = SETTLED | {"packages": {"rabbitmq-server": {"installed": "4.0.5-1", "candidate": ""}}}
    assert unchanged.notes_if_unchanged({"web1": first, "web2": first | seen}, records) == notes


@pytest.mark.parametrize(("days", "notes"), [(1459, []), (1461, None)])
def test_a_certificate_that_is_due_is_left_to_ansible(tmp_path: Path, days: int, notes) -> None:
    issued = authority.now() - timedelta(days=days)
    pair = authority.issue(authority.new_ca(issued), "web1", ["web1"], issued)
    records = recorded(tmp_path, SHOP, certificates=[pair.certificate])
    assert unchanged.notes_if_unchanged({"web1": SETTLED}, records) == notes
