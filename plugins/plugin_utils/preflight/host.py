"""Checks the facts of a host against what the stack needs there, and returns every fault at once."""

from __future__ import annotations

from collections.abc import Collection, Iterator

from ...module_utils.checks.changes import opening
from ...module_utils.facts.preflight.answer import HostFacts
from ...module_utils.records.ledger_entry import CLOSED
from ..fault import Fault
from ..guard import judge_environment
from . import broker, disk_and_memory, system
from .foreign_servers import judge_foreign_servers
from .macos import is_mac, judge_account, judge_formulae, judge_processor, package_and_data_directories
from .ports import firewall_notes, judge_ports
from .python import judge_python
from .wanted import Wanted

LOSS = (
    "New records cannot tell what the host had before the first `up`, so `destroy` will not remove the "
    "packages, accounts and files that exist now."
)


def judge_trust(seen: HostFacts, ports: Collection[int], host: str) -> Iterator[Fault]:
    """Yield a fault for each sign of an intrusion in the probed facts `seen`, and for each server that root
    started by hand. Processes that hold one of the stack's `ports` are left out.

    `judge_ports` reports those processes.
    """
    holders = {listener["pid"] for listener in seen["listeners"] if listener["port"] in ports}
    for finding in (*seen["suspicions"], *seen["by_hand"]):
        if finding.get("pid", 0) not in holders:
            yield Fault(f"host {host}: {finding['message']}", finding["hint"])


def judge(seen: HostFacts, wanted: Wanted) -> tuple[list[Fault], list[str]]:
    """Check a host's probed facts against what the stack needs there. Returns (faults, notes that do not stop
    the run).
    """
    # Without its ledger our own servers would be reported as foreign ones.
    if unreadable := [drift for drift in seen["drift"] if drift["kind"] == "ledger"]:
        start = f"host {wanted.host}: the install manifest cannot be read"
        return [Fault(f"{start}: {drift['why']}", f"sudo ls -la {drift['name']}") for drift in unreadable], []
    faults, notes = system.judge_system(seen, wanted.host)
    if not faults:
        # On an unsupported system missing packages would only add noise.
        faults += system.judge_sources(seen, wanted.host, wanted.groups, bool(wanted.vendor_version))
    notes += system.unknown_servers(seen, wanted.host, wanted.groups, wanted.vendor_version)
    faults += [
        Fault(f"host {wanted.host}: {drift['why']}", f"{opening(drift['name'])}   # on {wanted.host}")
        for drift in seen["drift"]
        if drift["kind"] == CLOSED
    ]
    faults += judge_python(seen, wanted.host)
    faults += judge_privileges(seen, wanted)
    faults += judge_host_name(seen, wanted)
    of_servers, other_listeners = judge_foreign_servers(seen, wanted)
    faults += of_servers
    faults += judge_environment(seen["env"], wanted.env, wanted.host)
    if is_mac(seen):
        # Homebrew cannot install the servers on some.
        faults += judge_processor(seen, wanted.host)
        faults += judge_formulae(seen, wanted.host, wanted.groups)
    # The cookie and the data of somebody else's broker are no further faults.
    is_foreign = any(one["server"] == "rabbitmq" and one["evidence"] for one in seen["strangers"])
    if "brokers" in wanted.groups and not is_foreign:
        faults += broker.judge_cookie(seen["cookie"], wanted.cookie, wanted.host)
        options = wanted.rebuilds, wanted.upgrades
        faults += broker.judge_broker(seen, wanted.host, wanted.vendor_version, *options)
    # The first run checks a host again when its services have started, and have taken their memory.
    is_new = not (seen["seal"] or seen["running"])
    faults += judge_trust(seen, {port.number for port in wanted.ports}, wanted.host)
    faults += judge_ports(other_listeners, wanted.ports, wanted.host, is_mac(seen))
    faults += judge_disks(seen, wanted, wanted.releases)
    faults += disk_and_memory.judge_memory(
        seen["memory"], wanted.groups, wanted.processes or seen["cpus"], is_new, wanted.host
    )
    faults += disk_and_memory.judge_limits(seen, wanted.limited, wanted.host)
    faults += [
        Fault(
            f"host {wanted.host} has {seen['supervisor']}, but the `unit_options` of `{name}` need systemd",
            f"remove `unit_options` from the {kind} `{name}`",
        )
        for kind, name in wanted.with_units
        if seen["supervisor"] != "systemd"
    ]
    return faults, notes + firewall_notes(
        seen["package_manager"], wanted.reachable, wanted.others, wanted.host
    )


def judge_disks(seen: HostFacts, wanted: Wanted, releases: int) -> Iterator[Fault]:
    """A fault for each disk without space for this run, which brings `releases` of so many bytes."""
    home, places = wanted.home or seen["layout"]["home"], package_and_data_directories(seen)
    run = wanted.disk_limit, not seen["seal"], wanted.host, places, wanted.apps, releases
    return disk_and_memory.judge_space(seen["disks"], wanted.groups, home, *run)


def judge_privileges(seen: HostFacts, wanted: Wanted) -> Iterator[Fault]:
    """A fault when the tasks do not run as root; on a Mac they must run as the user."""
    if is_mac(seen):
        yield from judge_account(seen, wanted.host)
    elif seen["uid"] != 0:
        message = f"on host {wanted.host} Ansible runs as `{seen['user']}`, not as root"
        hint = f"write `ansible_become: true` for {wanted.host}, or run as root: sudo ./inv up"
        yield Fault(message, hint)


def judge_host_name(seen: HostFacts, wanted: Wanted) -> Iterator[Fault]:
    """A fault when the host's own name does not resolve, which Erlang and sudo need on Linux."""
    if seen["resolve_error"]:
        name = seen["host_name"]
        what = f"the host name `{name}` of host {wanted.host} does not resolve there"
        yield Fault(f"{what}: {seen['resolve_error']}", f"echo '127.0.1.1 {name}' | sudo tee -a /etc/hosts")


def judge_records(seen: HostFacts, wanted: Wanted, *, is_full: bool) -> tuple[list[Fault], list[str]]:
    """Return (faults, warnings) about the services on a host that no ledger lists."""
    if not seen["unrecorded"]:
        return [], []
    from ...module_utils.facts.preflight import unrecorded

    message = unrecorded.sentence(wanted.host, seen["unrecorded"], f"{seen['layout']['state']}/ledger")
    # `rebuild` runs all roles too, but deletes by the ledgers.
    if is_full and not wanted.rebuilds:
        return [], [f"{message}; `--full` recreates them. {LOSS}"]
    # The folder may be on a disk that is not mounted.
    back = "If a backup or an unmounted disk has that folder, put it back instead of following the hint."
    return [Fault(message, unrecorded.HINT, (back, LOSS))], []
