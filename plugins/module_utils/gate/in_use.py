"""Finds the packages and accounts that Rabbitry brought to a host and that others have come to use."""

from __future__ import annotations

import os
import re
from collections.abc import Collection, Iterator, Mapping
from dataclasses import dataclass
from pathlib import Path

from ..host import accounts, processes
from ..host.ports import unit_of
from ..packages.base_manager import Manager
from ..services import supervisor, supervisord, systemd
from .ledgers import AllLedgers

UNITS = Path("/etc/systemd/system")


@dataclass(frozen=True)
class Use:
    """A unit or a process that is not the stack's: what it runs, and the id of its account if it has a unit.

    A program is a path without links, or only a name where the path cannot be found out.
    """

    who: str
    programs: Collection[str]
    uid: int | None = None
    unit: str = ""


def uses(ledgers: AllLedgers, packaged_units: Collection[str]) -> list[Use]:
    """The host's other units and processes. `packaged_units` came with Rabbitry's packages."""
    services = [supervisor.service_of_entry(entry) for entry in ledgers.of("service")]
    ours = {*packaged_units, *map(systemd.unit_name, services)}
    ours |= {Path(entry["name"]).name for entry in ledgers.of("file") if entry["name"].endswith(".service")}
    return [use for use in (*_units(), *_processes(ledgers)) if use.unit not in ours]


def _units() -> Iterator[Use]:
    """The units that somebody has written or enabled, whether they run or not."""
    for path in (*sorted(UNITS.glob("*.service")), *sorted(UNITS.glob("*.wants/*.service"))):
        if path.is_file():
            text = path.read_text(encoding="utf-8", errors="replace")
            commands = " ".join(re.findall(r"(?m)^\s*Exec\w+\s*=[\s@:+!-]*(.*)", text))
            programs = {os.path.realpath(word) for word in re.findall(r"/[\w./@+-]+", commands)}
            programs |= set(re.findall(r"(?m)^\s*Exec\w+\s*=[\s@:+!-]*(\w[\w.+-]*)", text))
            user = next(iter(re.findall(r"(?m)^\s*User\s*=\s*(\S+)", text)), "")
            # An alias is the unit that it links to; an instance of a template is a unit of its own.
            unit = path.name if "@" in path.name else path.resolve().name
            yield Use(f"the unit `{unit}`", programs, accounts.uid(user) if user else None, unit)


def _processes(ledgers: AllLedgers) -> Iterator[Use]:
    running = {process.pid: process for process in processes.running()}
    names = [
        entry["name"] for entry in ledgers.of("service") if entry.get("supervisor", "systemd") != "systemd"
    ]
    states = supervisor.states(names, ledgers.root) if names else {}
    ours = {pid for state in states.values() for pid in processes.family(state["pid"], running)}
    for process in running.values():
        # Any command of Erlang leaves a port mapper behind.
        if process.pid in ours or process.service or process.name == "epmd":
            continue
        if supervisord.CONF not in process.arguments:
            unit = unit_of(Path("/"), process.pid)
            who = f"the unit `{unit}`" if unit else f"process {process.pid} (`{process.name}`)"
            yield Use(who, [_program(process)], process.uid if unit else None, unit)


def _program(process: processes.Process) -> str:
    try:
        return str(Path(processes.PROC, str(process.pid), "exe").readlink()).removesuffix(" (deleted)")
    except OSError:  # a Mac, or root in a container
        word = "".join(process.arguments[:1]).partition(" ")[0]
        return os.path.realpath(word) if word.startswith("/") else process.name


def of_accounts(ledgers: AllLedgers, found: Collection[Use]) -> dict[str, str]:
    """{user: why it stays} of the users that Rabbitry created and that another unit runs as."""
    uids = {entry["name"]: accounts.uid(entry["name"]) for entry in ledgers.of("user") if entry["created"]}
    return {
        name: f"{use.who} runs as it"
        for name, uid in uids.items()
        for use in found
        if uid is not None and use.uid == uid
    }


def of_packages(
    ledgers: AllLedgers, manager: Manager, names: Collection[str], found: Collection[Use]
) -> Mapping[str, str]:
    """{package: why it stays} of the named packages that somebody has asked for, holds or runs."""
    entries = [entry for owned in ledgers.by_owner.values() for entry in owned if entry["kind"] == "package"]
    # Only a package that a role has asked for has a version in the ledgers.
    requested = {entry["name"] for entry in entries if entry.get("version") or entry.get("manual")}
    kept = dict.fromkeys((manager.manual() - requested) & set(names), "somebody has asked for it since")
    kept |= dict.fromkeys(manager.held() & set(names), "somebody holds it")
    for name in names:
        paths = manager.programs(name)
        programs = {*map(os.path.realpath, paths), *(Path(path).name for path in paths)}
        if user := next((use for use in found if not programs.isdisjoint(use.programs)), None):
            kept[name] = f"{user.who} uses it"
    return kept
