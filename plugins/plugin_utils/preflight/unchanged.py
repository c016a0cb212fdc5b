"""Checks whether hosts are as the last `up` left them, in a process of its own instead of a run of Ansible.

Preflight writes down what it asked each host and what it found right. `./inv up` asks the same again when
nothing has changed on the controller since then.
"""

from __future__ import annotations

import math
import time
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import asdict
from pathlib import Path
from typing import TYPE_CHECKING

from ...module_utils.facts.preflight.answer import HostFacts
from ...module_utils.facts.preflight.request import ProbeRequest
from .. import reads, run_record
from ..locked_folder import locked
from ..run_record import HostRecord, RunRecord
from . import between_hosts
from .host import judge
from .ports import WantedPort
from .wanted import Wanted

if TYPE_CHECKING:
    from ..source.application import Application

# Facts that are empty on a host where a run has nothing to do and nothing to refuse.
SIGNS = ("drift", "run", "standing", "managed", "databases", "peers", "clients")


def host_record(
    seen: HostFacts,
    asked: ProbeRequest,
    wanted: Wanted,
    digest: str,
    warnings: Sequence[str] = (),
    certificates: Iterable[str] = (),
) -> HostRecord:
    """Return the record of a host with the facts `seen`; `certificates` are its own, in PEM."""
    return {
        "asked": asked,
        "wanted": asdict(wanted),
        "digest": digest,
        "system": _system(seen),
        "warnings": warnings,
        "until": min(map(_renewal, certificates), default=math.inf),
        "deploys": {},
    }


def _system(seen: HostFacts) -> list[object]:
    return [seen["os"], seen["supervisor"], seen["network"]["has_address"]]


def _renewal(certificate: str) -> float:
    from ..certificates import reading

    try:
        return reading.read(certificate).renewal.timestamp()
    except ValueError:
        return 0


def save(
    state: Path,
    run: str,
    host: str,
    record: HostRecord | None,
    sources: Sequence[Application],
    read: reads.Read,
) -> None:
    """Add a host's `record` to those of the same `run` of Ansible in `state`/last-up.json, with the
    applications' `sources` and what was `read` for its digest.

    Without a record for each host the next `up` runs Ansible. None is kept when an application comes from
    elsewhere than a directory of this machine, because only Ansible finds out whether that has changed.
    """
    is_here = all(source.tree and not source.shown.startswith("git+") for source in sources)
    paths = set(read["for_sources"])
    for root, entries in ((source.tree.resolve(), source.entries) for source in sources if source.tree):
        # A source's folders stand for its files.
        paths -= {entry.path for entry in entries}
        paths |= {str(root), *(f"{root}/{entry.name}" for entry in entries if entry.kind == "directory")}
    read = {**read, "for_sources": sorted(paths)}
    counts = [sum(entry.kind == "file" for entry in source.entries) for source in sources]
    with locked(state):
        saved = run_record.read(state)
        before = saved if saved.get("run") == run else {}
        hosts = {**before.get("hosts", {}), host: record if is_here else None}
        excludes = {(root, tuple(patterns)) for root, patterns in before.get("excludes", ())}
        excludes |= {(str(app.tree.resolve()), tuple(app.exclude)) for app in sources if app.tree}
        document: RunRecord = {
            "run": run,
            "hosts": {name: kept for name, kept in hosts.items() if kept},
            "sources": sorted({*before.get("sources", ()), *(str(app.tree) for app in sources if app.tree)}),
            "excludes": sorted(excludes),
            "files": max([before.get("files", 0), *counts]),
            "read": reads.merged([before.get("read", read), read]),
        }
        run_record.write(state, document)


def notes_if_unchanged(
    facts: Mapping[str, HostFacts], records: Mapping[str, HostRecord]
) -> list[dict[str, str]] | None:
    """Return preflight's notes, each {message, hint}, if all hosts are as the last `up` has recorded them and
    have no fault; else None. `facts` and `records` are by host name.
    """
    found = []
    for host, seen in facts.items():
        if (notes := _notes_of_host(seen, records[host])) is None:
            return None
        found += notes
    ahead = {host: (seen["ahead"][0], seen["ahead"][1]) for host, seen in facts.items()}
    brokers = (host for host in facts if "brokers" in records[host]["wanted"]["groups"])
    releases = {host: between_hosts.release(facts[host]["packages"]) for host in brokers}
    return None if [*between_hosts.judge_clocks(ahead), *between_hosts.judge_releases(releases)] else found


def _notes_of_host(seen: HostFacts, record: HostRecord) -> list[dict[str, str]] | None:
    if any(map(seen.get, SIGNS)) or not seen["seal"] or seen["seal"]["digest"] != record["digest"]:
        return None
    if _system(seen) != record["system"] or time.time() >= record["until"]:
        return None
    wanted = dict(record["wanted"])
    wanted["ports"] = tuple(WantedPort(**port) for port in wanted["ports"])
    faults, notes = judge(seen, Wanted(**wanted))
    texts = ({"message": note, "hint": ""} for note in (*notes, *record["warnings"]))
    return None if faults else [*texts, *additions(seen, wanted["host"])]


def additions(seen: HostFacts, host: str) -> list[dict[str, str]]:
    """Return a note {message, hint} for each thing that the probe found added by hand to the stack on a host;
    no run removes such things.
    """
    return [
        {"message": f"host {host}: {note['message']}", "hint": note["hint"]} for note in seen["additions"]
    ]
