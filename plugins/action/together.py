"""Action `together`: checks that the clocks and RabbitMQ releases of all hosts agree."""

from __future__ import annotations

from typing import Any

from ..plugin_utils.fault import refusal
from ..plugin_utils.preflight import between_hosts, replacement
from .from_disk import Action


class ActionModule(Action):
    """Checks that the hosts' clocks and RabbitMQ releases agree. Arguments: `hosts` that `preflight` has
    checked in this run, and `rebuilds` (brokers are built anew).

    Fails with a list of all `faults`; `notes` name hosts that share a dead man's switch.
    """

    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        """Compare the hosts' clocks and the brokers' releases by the facts that `preflight` has collected."""
        result: dict[str, Any] = super().run(tmp, task_vars)
        given, arguments = task_vars or {}, self._task.args
        facts = {name: given["hostvars"][name]["ansible_facts"]["rabbitry"] for name in arguments["hosts"]}
        # An interrupted upgrade leaves different releases, so compare those that the brokers will have.
        planned = {name: host_facts["hop"].rpartition(" -> ")[2] for name, host_facts in facts.items()}
        releases = {
            name: planned[name] or between_hosts.release(facts[name]["packages"], arguments["rebuilds"])
            for name in given["groups"].get("brokers", [])
            if name in facts
        }
        ahead = {name: tuple(host_facts["ahead"]) for name, host_facts in facts.items()}
        faults = [*between_hosts.judge_clocks(ahead), *between_hosts.judge_releases(releases)]
        faults += replacement.judge_hosts(facts)
        switches = {name: str(given["hostvars"][name].get("stack_watch_ping") or "") for name in facts}
        notes = between_hosts.warn_of_shared_pings(switches)
        return {**result, **(refusal(faults) if faults else {}), "notes": notes, "changed": False}
