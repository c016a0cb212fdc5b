"""Many workers run without gossip, keep their heartbeats, and the user is told."""

from __future__ import annotations

import pytest
from ansible_collections.rabbitry.stack.plugins.plugin_utils.stack.description import stack_description

from tests.unit.shared.stack.plans import ALONE, planned
from tests.unit.shared.stack.worker_services import arguments


def plan(hosts, names, on="web1", **own):
    groups = ALONE | {"workers": [f"web{number + 1}" for number in range(hosts)]}
    return planned(groups, on, stack_workers=[{"name": name, **own} for name in names])


@pytest.mark.parametrize(
    ("hosts", "own", "omitted"),
    [
        (25, {}, []),
        (26, {}, ["gossip"]),
        (26, {"gossip": True}, []),
        (1, {"gossip": False}, ["gossip"]),
        (26, {"quiet": True}, ["heartbeat", "gossip", "mingle"]),
    ],
)
def test_above_fifty_workers_gossip_is_off_unless_the_user_decides(hosts, own, omitted):
    words = arguments(plan(hosts, "ab", **own).apps[0]["workers"][0], 0)
    assert [word.removeprefix("--without-") for word in words if "without" in word] == omitted


@pytest.mark.parametrize(("names", "rows"), [("a", []), ("ab", ["gossip"])])
def test_it_is_among_the_changes_whichever_host_has_it(names, rows):
    first, other = plan(26, "a"), plan(26, names, "web2")
    hosts = [{**one.described_host, "supervisor": "systemd"} for one in (first, other)]
    (app,) = stack_description(first.described_stack, first.apps, hosts)["apps"]
    assert [row["setting"] for row in app.get("changes", ())] == rows
