"""Compares a host with its ledgers: files, packages, services, settings, and the broker's definitions."""

from __future__ import annotations

import socket
import time
from collections.abc import Iterable, Mapping, Sequence
from pathlib import Path
from typing import Any

from ...messages.hints import Note
from ...messages.phrases import NOT_RUNNING
from ...rabbitmq import declared
from ...records import current_run, passwords, seal
from ...records.ledger import Entry, Ledger, LedgerError, load_all
from ...records.ledger_entry import Difference, difference
from ...redis import persistence
from ...redis.client import Refused
from ...redis.settings import Server
from ...releases import history
from ...releases.history import ELSEWHERE, KIND, History
from ...releases.origin import SHORT
from ...services import resting
from ...services.control import SupervisorError
from ...services.supervisor import states
from . import additions, intrusion, root_daemons
from .differences import drift
from .ownership import Ownership, finding_of

# The ledger in which the module `packages` records package repositories.
SOURCES = "sources"


def verify(
    root: Path, broker: Mapping[str, str] | None, redis_password: str = "", *, is_quick: bool = True
) -> dict[str, Any]:
    """Summarise the ledgers below `root`, and list where the host differs from them.

    Returns a dictionary with these keys:
    ours: the names of owners, packages and services in the ledgers
    running: the owners of running services
    accounts: the users that services run as
    recorded: {package: version}
    vendor: whether package repositories were added
    drift: the differences as [{owner, kind, name, why}]
    seal: {env, digest} or None
    env: the environment that the host was set up for
    run: who changes the host now, or was interrupted, as `current_run.last` returns it, or None
    passwords: digest of the passwords that the host keeps
    standing: sentences about releases that were rolled back
    in_use: {an application's directory: the release that it runs}
    suspicions: signs of an intrusion as [{message, hint}]
    by_hand: programs that were started as root as [{message, hint, pid}]
    additions: drop-ins, packages and accounts of Redis that were added by hand, as [{message, hint}]
    undeclared: descriptions of objects that only the broker has
    redis_users: the lines of Redis' ACL for the applications

    `broker` is {username, password} of an account that can read the definitions; without it they are not
    compared. With `is_quick` only the first paths of a very large tree are checked for owner and mode.
    """
    try:
        ledgers = load_all(root)
    except LedgerError as error:
        return {"drift": [{"owner": "", "kind": "ledger", "name": str(root), "why": str(error)}]}
    pairs = [(ledger.owner, entry) for ledger in ledgers for entry in ledger.entries]
    undeclared: list[str] = []
    differences: list[Difference] = [
        difference(owner, entry["kind"], entry["name"], why)
        for owner, entry in pairs
        if (why := drift(entry))
    ]
    new_differences, running = service_drift(pairs, root)
    differences += new_differences
    new_differences, suspicions = ownership_drift(ledgers, redis_password, is_quick)
    differences += new_differences
    entries = [entry for _, entry in pairs]
    damaged = {one["name"] for one in differences}
    added = [*additions.of_units(entries), *additions.of_environments(entries, damaged)]
    if redis_password:
        new_differences, accounts_of_redis = settings_drift(pairs, redis_password)
        differences += new_differences
        added += accounts_of_redis
    if broker:
        new_differences, undeclared = declared.drift(pairs, broker)
        differences += new_differences
    packages = {
        entry["name"]: str(entry.get("version", "")) for _, entry in pairs if entry["kind"] == "package"
    }
    return {
        "ours": sorted(names(ledgers)),
        "running": running,
        "accounts": sorted(accounts(pairs)),
        "recorded": packages,
        "vendor": any(owner == SOURCES and entry["kind"] == "file" for owner, entry in pairs),
        "drift": differences,
        "seal": current_run.seal_in_force(root) or None,
        "env": seal.last(root).get("env", ""),
        "passwords": passwords.stored_digest(root),
        "run": current_run.last(root) or None,
        "suspicions": suspicions,
        "by_hand": root_daemons.daemons(entries),
        "standing": rollback_notices(entries),
        "in_use": history.releases_in_use(entries),
        "additions": added,
        "undeclared": undeclared,
        "redis_users": [line for entry in entries for line in entry.get("acl", "").splitlines()],
    }


def ownership_drift(
    ledgers: Sequence[Ledger], redis_password: str, is_quick: bool = True
) -> tuple[list[Difference], list[Note]]:
    """Find wrong owners or modes, damaged packages, closed folders, and Redis servers that cannot save;
    returns these differences, and the signs of an intrusion.
    """
    ownership = Ownership(ledgers, is_quick=is_quick)
    differences, suspicions = ownership.closed_folders(), []
    for ledger in ledgers:
        ledger_differences, signs = ownership.drift(ledger)
        differences += ledger_differences
        suspicions += [*signs, *map(finding_of, intrusion.of_redis(ledger.entries, redis_password))]
        for server in persistence.servers(ledger.entries):
            if persistence.refuses_writes(server, redis_password):
                why = f"Redis at {server.address} refuses writes: its last save failed"
                differences.append({"owner": ledger.owner, "kind": "data", "name": server.data, "why": why})
    return differences, suspicions


def names(ledgers: Iterable[Ledger]) -> set[str]:
    """The names of the roles whose ledgers have entries, and of their packages and services."""
    kinds = ("package", "service")
    packages_and_services = {
        entry["name"] for ledger in ledgers for entry in ledger.entries if entry["kind"] in kinds
    }
    return packages_and_services | {ledger.owner for ledger in ledgers if ledger.entries}


def accounts(pairs: Sequence[tuple[str, Entry]]) -> set[str]:
    """The names of the users, except root, that run the services in `pairs` of (role, ledger entry)."""
    services = [entry for _, entry in pairs if entry["kind"] == "service"]
    return {str((entry.get("definition") or {}).get("user") or "root") for entry in services} - {"root"}


def service_drift(pairs: Sequence[tuple[str, Entry]], root: Path) -> tuple[list[Difference], list[str]]:
    """Find the services in `pairs` of (role, ledger entry) that are stopped or do not start at boot; returns
    these differences, and the names of the roles that have a running service.
    """
    services = {str(entry["name"]): owner for owner, entry in pairs if entry["kind"] == "service"}
    if not services:
        return [], []
    try:
        # One call for all services is faster.
        service_states = states(sorted(services), root)
    except SupervisorError as error:
        listed = ", ".join(sorted(services))
        return [{"owner": "", "kind": "service", "name": listed, "why": str(error)}], []
    differences: list[Difference] = []
    for name, state in service_states.items():
        why = ""
        if not state["running"] and state["state"] != resting.STATE:
            why = f"the service {name} {NOT_RUNNING}"
            why += f" ({state['state']})" if state["state"] != "stopped" else ""
        elif not state["enabled"]:
            why = f"the service {name} does not start at boot"
        if why:
            differences.append({"owner": services[name], "kind": "service", "name": name, "why": why})
    return differences, sorted({services[name] for name, state in service_states.items() if state["running"]})


def settings_drift(pairs: Sequence[tuple[str, Entry]], password: str) -> tuple[list[Difference], list[Note]]:
    """Compare the running Redis servers in `pairs` of (role, ledger entry) with their declared settings;
    returns the differences, and warnings about undeclared accounts.
    """
    differences: list[Difference] = []
    added: list[Note] = []
    for owner, entry in (pair for pair in pairs if pair[1]["kind"] == "settings"):
        try:
            outcome = Server.of(entry, password).predict()
            added += additions.of_redis(entry, [user.partition("`")[2][:-1] for user in outcome.undeclared])
            shown = ", ".join(f"`{setting.name} {setting.live}`" for setting in outcome.changes)
            why = f"Redis runs with {shown}" if shown else ""
        except Refused as refused:
            why = str(refused)
        if why:
            differences.append({"owner": owner, "kind": "settings", "name": entry["name"], "why": why})
    return differences, added


def rollback_notices(entries: Iterable[Entry]) -> list[str]:
    """One sentence for each application on this host whose last deployment was rolled back."""
    sentences = []
    for path in (Path(str(entry["name"])) for entry in entries if entry["kind"] == KIND):
        past = History(path.parent)
        if not (refused := list(past.refused.items())) or past.current is None:
            continue
        # The source still has the release that failed last, or that the first rollback came from.
        last = past.uses[-1]
        pair, deployment = (last.pair, last) if (last.pair, last) in refused else refused[0]
        when = time.strftime("%Y-%m-%d %H:%M", time.localtime(deployment.since))
        reason = "did not work" if deployment.failed not in ("", ELSEWHERE) else "was rolled back"
        where = f"{path.parent} on {socket.gethostname()}"
        sentences.append(
            f"{where} stays at release {past.current.release[:SHORT]} until the source changes, "
            f"since {pair.release[:SHORT]} {reason} on {when}"
        )
    return sentences
