"""Compares a running broker with the objects and plugins that the last run has declared in it."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import Any

from ..messages.phrases import UNREADABLE, some
from ..records.ledger import ROOT, Entry, LedgerError, load_all
from ..records.ledger_entry import Difference
from . import definitions, grants, plugins
from .management_api import ApiError, Management

# The broker is on this machine, so a slower answer means that something is wrong.
API_TIMEOUT = 2.0
KINDS = ("definitions", "plugins")


def drift(
    pairs: Sequence[tuple[str, Entry]], broker: Mapping[str, str]
) -> tuple[list[Difference], list[str]]:
    """Compare the running RabbitMQ's definitions and plugins with the ledger entries in `pairs`, (owner,
    entry) each; `broker` has the login. Returns (the differences, descriptions of undeclared objects).

    `pairs` are owners and entries of ledgers, `broker` is as for `maintenance.verify`.
    """
    differences: list[Difference] = []
    undeclared = []
    for owner, entry in pairs:
        if entry["kind"] not in KINDS:
            continue
        why = ""
        api = Management(entry["url"], broker["username"], broker["password"], timeout=API_TIMEOUT)
        try:
            if entry["kind"] == "plugins":
                running = plugins.names(api.request("GET", plugins.NODES))
                why = ", ".join(plugins.disabled(entry["running"], running))
            else:
                exported = api.definitions()
                undeclared += definitions.undeclared(entry["names"], exported)
                if definitions.digest(exported, entry["names"]) != entry["digest"]:
                    why = "the broker's definitions differ from the declared ones"
                elif definitions.has_replaced_bindings(entry["names"], exported):
                    why = "the broker has outdated bindings for countdown tasks"
                elif former := grants.former(entry["names"], exported, entry, broker["username"]):
                    # Preflight decides about an application that is still installed.
                    due = [str(change) for change in grants.due(former, entry["names"], grants.logins(None))]
                    why = f"the broker still has the removed {some(due)}" if due else ""
        except ApiError as error:
            why = f"the broker's {entry['kind']} {UNREADABLE}: {error}"
        if why:
            differences.append({"owner": owner, "kind": entry["kind"], "name": entry["name"], "why": why})
    return differences, undeclared


def has_only_declared(asked: Mapping[str, Any], root: Path = ROOT) -> bool:
    """Whether the broker of this host has all declared objects and no others.

    `asked` has the `username` and `password` of an account that can read the definitions.
    """
    try:
        pairs = [(ledger.owner, entry) for ledger in load_all(root) for entry in ledger.entries]
    except LedgerError:
        return False
    is_declared = any(entry["kind"] == "definitions" for _, entry in pairs)
    return is_declared and drift(pairs, asked) == ([], [])
