"""Stops an application's services before its files go to another account, so that no task lacks them."""

from __future__ import annotations

from collections.abc import Iterable
from pathlib import Path

from ..records.ledger import Ledger
from ..records.ledger_entry import TreeOptions
from ..services import order, supervisor


def stop_services(ledger: Ledger, trees: Iterable[TreeOptions]) -> None:
    """Stop the services that run a release if `trees` give the releases to another group.

    Workers finish their running tasks first. The roles start the services again, under the new account.
    """
    for tree in trees:
        path, before = Path(tree["path"]), ledger.find("tree", tree["path"])
        if path.name != "releases" or not before or before.get("also", []) == (tree.get("also") or []):
            continue
        entries = supervisor.recorded(root=ledger.root).values()
        own = [entry for entry in entries if f"{path.parent}/current" in entry["watch"]]
        if own and before.get("also"):
            control = supervisor.control(own[0]["supervisor"])
            services = order.for_start([supervisor.service_of_entry(entry) for entry in own])
            states = control.states(services)
            if running := [service for service in services if states[service.name].pid]:
                control.stop(running)
            return
