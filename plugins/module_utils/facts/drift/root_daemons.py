"""Finds programs of the stack that were started by hand as root, whose files the real services cannot use."""

from __future__ import annotations

from collections.abc import Iterable
from pathlib import Path

from ...host import ports, processes
from ...messages.hints import ProcessNote
from ...records.ledger import Entry

SUBCOMMANDS = ("beat", "worker", "flower")


def daemons(entries: Iterable[Entry], proc: Path = processes.PROC) -> list[ProcessNote]:
    """Find the processes that were started by hand as root and run the program of a service in these ledger
    entries.
    """
    if not (proc / "self").exists():
        return []
    services = [
        entry for entry in entries if entry["kind"] == "service" and _account(entry) not in ("", "root")
    ]
    units = {f"{service['name']}.service" for service in services}
    units |= {str(service["definition"]["unit"]) for service in services if service["definition"].get("unit")}
    processes_of_root = []
    for process in processes.running(proc) if services else ():
        if process.uid or process.service or ports.unit_of(proc.parent, process.pid) in units:
            continue
        processes_of_root += [
            _daemon(service, process) for service in services if _does_the_work_of(process, service, proc)
        ]
    return processes_of_root


def _account(entry: Entry) -> str:
    return str((entry.get("definition") or {}).get("user") or "")


def _does_the_work_of(process: processes.Process, entry: Entry, proc: Path) -> bool:
    definition = entry["definition"]
    command = [str(word) for word in definition.get("command") or [""]]
    program = Path(command[0]).name
    words = process.arguments
    if program == "rabbitmq-server":
        return process.name.startswith("beam") and any("rabbitmq" in word for word in words)
    if program == "redis-server":
        directory = processes.directory_of(process.pid, proc) == definition.get("working_dir")
        return process.name == program and (directory or command[1] in words)
    if program == "celery":
        same_home = any(word.startswith(f"{Path(command[0]).parents[2]}/") for word in words[:2])
        return same_home and _subcommand(command) != "" and _subcommand(command) == _subcommand(words)
    return False


def _subcommand(words: Iterable[str]) -> str:
    return next((word for word in words if word in SUBCOMMANDS), "")


def _daemon(entry: Entry, process: processes.Process) -> ProcessNote:
    # Without options, which may be secrets.
    words = ports.leading_words(process.arguments)
    subcommand = _subcommand(process.arguments)
    command = " ".join([*words, *([subcommand] if subcommand and subcommand not in words else [])])
    message = (
        f"`{command}` (pid {process.pid}) was started by hand as root, so the service {entry['name']} "
        "cannot use the files that it writes"
    )
    return {"message": message, "hint": f"sudo kill {process.pid} && ./inv up", "pid": process.pid}
