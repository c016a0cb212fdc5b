"""Collects the facts by which preflight decides whether and how to set up the stack on a host."""

from __future__ import annotations

import os
import platform
import sys
import time
from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import cast

from ...arguments.probe import ARGUMENTS as DOCUMENTED
from ...arguments.spec import defaults, extended
from ...host import files, machine, synchronous
from ...host.accounts import name_of_id
from ...host.layout import HERE
from ...host.ports import Listener, clients_of, listeners
from ...packages import versions
from ...rabbitmq import erlang_cookie
from ...rabbitmq.deprecated_features import LINES
from ...records.ledger_entry import CLOSED
from ...services import resting
from . import foreign_servers, network, peers
from .answer import Cookie, ForeignServer, HostFacts, LedgerFacts, PackageVersions
from .request import ProbeRequest

LEDGERS = f"{HERE.state}/ledger"
# The oldest Python for our modules on hosts. Only the probe also runs on older ones, so that preflight can
# report them.
PYTHON = (3, 11)
ARGUMENTS = extended(DOCUMENTED, ledgers={"default": LEDGERS})


def collect(params: ProbeRequest, check: bool = False, *, is_quick: bool = True) -> HostFacts:
    """Return the facts of this host; `params` are ARGUMENTS of the module `probe`. Sizes are in bytes.

    With `upgrades` the host's package lists are fetched first; check=True puts them into a temporary
    directory. With `username` and `password` the broker's definitions are checked too. Raises PackageError,
    and OSError when /proc cannot be read. `is_quick` is that of `verify`.
    """
    started = time.monotonic()
    arguments = cast(ProbeRequest, {**defaults(ARGUMENTS), **params})
    root = Path("/")
    available = {}
    if arguments["upgrades"] and sys.version_info >= PYTHON:
        from ...packages.upgrades import upgrades

        available = upgrades(check)
    packages = versions.versions(root, arguments["packages"]) | available
    own_name, data = machine.host_name(), arguments["broker_data"]
    settings = Path(f"{HERE.prefix}/etc/rabbitmq/rabbitmq.conf")
    facts: HostFacts = {
        "os": machine.release(root),
        "uid": os.geteuid(),
        "user": name_of_id("user", os.geteuid()),
        "python": {"version": platform.python_version(), "executable": sys.executable},
        "container": machine.container(root),
        "supervisor": "",
        "cpus": os.cpu_count() or 1,
        "memory": machine.memory(root),
        "disks": machine.disks(list(dict.fromkeys([*HERE.disks, *(arguments["disks"] or [HERE.home])]))),
        "layout": HERE.facts(),
        "host_name": own_name["host_name"],
        "addresses": own_name["addresses"],
        "resolve_error": own_name["resolve_error"],
        "package_manager": versions.manager(root),
        "packages": cast("dict[str, PackageVersions]", packages),
        "listeners": listeners(root),
        "clients": clients_of(arguments["closing"], root),
        "ours": [],
        "running": [],
        "accounts": [],
        "recorded": {},
        "vendor": False,
        "drift": [],
        "suspicions": [],
        "by_hand": [],
        "standing": [],
        "in_use": {},
        "additions": [],
        "undeclared": [],
        "redis_users": [],
        "seal": None,
        "env": "",
        "run": None,
        "passwords": "",
        "applications": {},
        "databases": {},
        "tasks_left": {},
        "limits_memory": False,
        "managed": [],
        "strangers": [],
        "unrecorded": [],
        "data": {},
        "cookie": None,
        "permits_deprecated": LINES[-1] in files.text_or_empty(settings),
        "needs_quorum": bool(data) and not synchronous.is_possible(Path(data)),
        "peers": peers.unreachable_peers(arguments["peers"]),
        "network": network.network(arguments["address"]),
        "time": 0,
        "seconds": 0,
    }
    if sys.version_info >= PYTHON:
        add_ledger_facts(facts, Path(arguments["ledgers"]), arguments, is_quick=is_quick)
        add_setup_facts(facts, arguments)
    ours = set(facts["ours"])
    # Without its ledgers, nobody can tell a host's foreign servers from ours.
    if not ours and any(one["kind"] == CLOSED for one in facts["drift"]):
        arguments["servers"] = []
    # On a Mac the search for foreign servers asks launchd, by code that needs the newer Python.
    if sys.version_info >= PYTHON or HERE.system != "Darwin":
        facts["strangers"] = foreign_servers.find(root, arguments["servers"], ours, arguments["node_name"])
        facts["data"] = foreign_servers.data_of(root, arguments["servers"])
    if sys.version_info >= PYTHON:
        ours |= find_own_services(facts, root, Path(arguments["ledgers"]))
    lent = resting.ports(root / resting.FOLDER.relative_to("/"))
    for listener in facts["listeners"]:
        name = listener["service"] or listener["unit"].rpartition(".")[0]
        is_hidden_process = listener["pid"] is None and listener["user"] in facts["accounts"]
        listener["ours"] = bool(listener["service"]) or name in ours or is_hidden_process
        listener["ours"] |= listener["port"] in lent
    if sys.version_info >= PYTHON and (missing := [one for one in arguments["servers"] if one not in ours]):
        from .foreign_contents import with_contents

        facts["strangers"] = with_contents(root, facts["strangers"], missing, facts["listeners"])
    if "rabbitmq" in arguments["servers"]:
        facts["cookie"] = cast(Cookie, erlang_cookie.cookie_facts())
    facts["time"] = time.time()
    facts["seconds"] = round(time.monotonic() - started, 3)
    return facts


def add_ledger_facts(facts: LedgerFacts, root: Path, given: ProbeRequest, *, is_quick: bool = True) -> None:
    """Compare the host with its ledgers in `root`, and add the result to `facts`; `given` has the logins for
    RabbitMQ and Redis. Does nothing without a ledger that this account may read.
    """
    try:
        if not any(root.iterdir()):
            return
    except FileNotFoundError:
        return
    except PermissionError:
        from ..drift.closed_folders import on_the_way_to

        # On a Mac the ledgers are the user's own, and the host must not seem new without them.
        facts["drift"] = on_the_way_to([(HERE.user, str(root))] if HERE.user else [])
        return
    from ..drift.verify import verify

    login = {"username": given["username"], "password": given["password"]}
    found = verify(
        root, login if all(login.values()) else None, given["redis_password"] or "", is_quick=is_quick
    )
    facts.update(cast(LedgerFacts, found))


def add_setup_facts(facts: HostFacts, given: ProbeRequest) -> None:
    """Add to `facts` what only a Python that runs our modules can find out: the supervisor, what the
    applications have on this host, faults of their databases and of managed servers, and the tasks that wait
    in former brokers. Code for a question that `given` does not ask is not loaded.
    """
    from ...services import supervisor
    from .found_on_host import inspect_application

    facts["supervisor"] = supervisor.detect()
    facts["limits_memory"] = supervisor.control().limits_memory()
    mirrors = {mirror["name"]: mirror["url"] for mirror in given["mirrors"]}
    for request in given["applications"]:
        name = request["name"]
        facts["applications"][name] = inspect_application(request, mirrors.get(name, ""))
    if given["databases"]:
        from ...network.database_login import connection_fault

        faults = {url["name"]: connection_fault(url["url"]) for url in given["databases"]}
        facts["databases"] = {name: fault for name, fault in faults.items() if fault}
    if given["managed"]:
        from .managed_logins import login_faults

        facts["managed"] = login_faults(given["managed"])
    if given["brokers"]:
        from .tasks_left import tasks_left

        facts["tasks_left"] = tasks_left(Path(given["ledgers"]), given["brokers"])


def find_own_services(facts: HostFacts, root: Path, ledgers: Path) -> set[str]:
    """Correct `facts` for Rabbitry's services that no ledger lists, and return their names. On a Mac, also
    fill in the listeners' services.
    """
    names: list[str] = []
    own: list[ForeignServer] = []
    # Only a complete run seals a host, and the first one after a loss of the ledgers may be interrupted.
    if not facts["seal"] or facts["strangers"]:
        from . import unrecorded

        names, own = unrecorded.services(root), unrecorded.own_servers(root, facts["strangers"])
        table = foreign_servers.table_of_servers()
        lost = {table[server["title"]]["service"] for server in own}
        facts["unrecorded"] = sorted(lost.union(unrecorded.without_any_ledger(root, ledgers)))
        facts["strangers"] = [server for server in facts["strangers"] if server not in own]
    if HERE.system == "Darwin":
        pids = {pid: table[server["title"]]["service"] for server in own for pid in server["pids"]}
        set_services(facts["listeners"], ledgers, names, pids)
    return {*names, *(server["server"] for server in own)}


def set_services(
    sockets: list[Listener], ledgers: Path, names: Sequence[str] = (), known: Mapping[int, str] | None = None
) -> None:
    """Fill in the `service` of each listening socket, by the service whose process owns it or is an ancestor
    of its owner. This is for a Mac, where a process does not know its service.

    `names` are further services beside those of the `ledgers`, and `known` further ones by their pids.
    """
    from ...host import processes
    from ...services.control import SupervisorError
    from ...services.supervisor import recorded, states

    try:
        found = states(list(dict.fromkeys([*recorded(root=ledgers), *names])), ledgers)
    except SupervisorError:
        return  # `verify` has reported this as drift
    pids = {**{state["pid"]: name for name, state in found.items()}, **(known or {})}
    table = processes.table()
    for entry in sockets:
        service_pids = processes.ancestors(entry["pid"] or 0, table) & pids.keys() - {0}
        entry["service"] = next((pids[pid] for pid in service_pids), "")
