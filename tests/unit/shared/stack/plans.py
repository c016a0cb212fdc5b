"""Plans of the healthy model, for a host of one machine or of a cluster."""

from __future__ import annotations

from pathlib import PurePath

from ansible_collections.rabbitry.stack.plugins.module_utils.host.layout import LINUX
from ansible_collections.rabbitry.stack.plugins.plugin_utils.inventory.variables import read_model
from ansible_collections.rabbitry.stack.plugins.plugin_utils.plan import inputs
from ansible_collections.rabbitry.stack.plugins.plugin_utils.plan.make import Plan, plan

from tests.unit.shared.stack.healthy_model import HEALTHY

ALONE = {group: ["web1"] for group in ("brokers", "backends", "workers", "scheduler", "dashboard")}
SERVERS = ["q1", "q2", "q3"]
CLUSTER = {"brokers": SERVERS, "backends": SERVERS, "workers": ["w1", "w2"], "scheduler": ["w1", "w2"]}


def planned(
    groups: dict[str, list[str]] = ALONE,
    on: str = "web1",
    *,
    host: dict[str, object] | None = None,
    stored: dict[str, object] | None = None,
    overrides: dict[str, object] | None = None,
    inventory: dict[str, object] | None = None,
    deploys: bool = False,
    **decisions: object,
) -> Plan:
    """The plan of the host `on`; a host's address is its name with `.lan`."""
    hosts = list(dict.fromkeys(name for members in groups.values() for name in members))
    # An empty `stack_bind` stands for its default, which is cleared after the values have been checked.
    is_unasked = decisions.get("stack_bind") == "" and not decisions.pop("stack_bind")
    stack, refused = read_model({**HEALTHY, "stack_address": f"{on}.lan", **decisions})
    stack |= {"stack_bind": ""} if is_unasked else {}
    assert not refused
    own = [group for group, members in groups.items() if on in members]
    facts = {"connection": "ssh", "layout": LINUX.facts(), "supervisor": "systemd", **(host or {})}
    inventory = {"flower_bind": stack["stack_bind"], **(inventory or {})}
    return plan(
        inputs.Inputs(
            decisions=inputs.Decisions.of(stack),
            inventory=inputs.Inventory(
                groups={**groups, "all": hosts},
                addresses={name: f"{name}.lan" for name in hosts},
                **inventory,
            ),
            host=inputs.Host(name=on, address=on, groups=own, **facts),
            controller=inputs.Controller(
                root=PurePath("/srv/rabbitry"),
                is_checkout=True,
                state=PurePath("/srv/state"),
                documents=PurePath("/srv/state"),
                python="/usr/bin/python3.11",
                uv="/srv/uv",
            ),
            stored=inputs.Stored(
                **{"user_passwords": ["made"] * len(stack["stack_users"]), **(stored or {})}
            ),
            overrides=inputs.Overrides(**(overrides or {})),
            deploys=deploys,
        )
    )
