"""Lists all processes of the stack's programs on a host, whoever started them."""

from __future__ import annotations

import re
from pathlib import Path

from ...host import files, ports, processes
from ...host.accounts import name_of_id
from ...host.layout import is_darwin
from ...services import supervisor
from ..sections.services import Process
from .question import Question

PROGRAMS = ("beam", "epmd", "redis-server", "valkey-server", "celery", "flower", "rabbitmq-server")
WORDS = 40


def collect(question: Question, proc: Path = processes.PROC) -> list[Process]:
    """The processes of the stack's programs."""
    stack_processes: list[Process] = []
    in_jobs = _services_by_pid(question) if is_darwin() else {}
    for process in processes.running(proc):
        # The text after `python -c` is no path, whatever it mentions.
        words = [word for word in process.arguments[:3] if "\n" not in word]
        if not any(program in Path(word).name for word in (process.name, *words) for program in PROGRAMS):
            continue
        stack_processes.append(
            Process(
                pid=process.pid,
                user=name_of_id("user", process.uid),
                name=process.name,
                command=" ".join(process.arguments[:WORDS]),
                service=in_jobs.get(process.pid, process.service),
                unit="" if is_darwin() else ports.unit_of(proc.parent, process.pid),
                state=process.state,
                files=_most_files(proc / str(process.pid)),
            )
        )
    return stack_processes


def _services_by_pid(question: Question) -> dict[int, str]:
    """Map the pids of launchd's jobs and their descendants to service names; `ps` shows no environment."""
    known, states = processes.table(), supervisor.states(question.services, question.ledgers)
    return {pid: name for name, state in states.items() for pid in processes.family(state["pid"], known)}


def _most_files(folder: Path) -> int:
    found = re.search(r"^Max open files +(\d+)", files.text_or_empty(folder / "limits"), re.MULTILINE)
    return int(found[1]) if found else 0
