"""Problems of a host: ports, disks, clocks, SELinux, systemd, and what users changed or started by hand."""

from __future__ import annotations

import re
import time
from collections.abc import Iterator, Mapping

from ...explanation.differences import of_service
from ...host.ports import Listener
from ...messages.phrases import NOT_RUNNING, shortened
from ...records.ledger_entry import CLOSED, Difference
from ...stack.model import Stack
from ..changes import by_subject, is_damage, opening, remedy
from ..evidence import Evidence
from ..finding import Finding
from ..limits import NEVER

# RabbitMQ's port for its cluster, and the port of epmd, the Erlang port mapper.
CLUSTER_PORT, EPMD_PORT = 25672, 4369
MOST_LINES = 5


def port_in_use(stack: Stack, evidence: Evidence) -> Finding | None:
    """A service does not run, and a foreign process listens on its port."""
    for service, listener in foreign_listeners(stack, evidence):
        holder = listener["command"] or listener["program"] or "an unknown process"
        wrong = f"port {listener['port']} of {service} is taken by `{holder}`"
        address = f"{listener['address']}:{listener['port']}"
        where = f" in {listener['unit']}" if listener["unit"] else ""
        detail = f"pid {listener['pid']} of {listener['user']} listens on {address}{where}"
        return Finding(wrong, (detail,), service=service)
    return None


def foreign_listeners(stack: Stack, evidence: Evidence) -> Iterator[tuple[str, Listener]]:
    """Yield (service, listener) for each failed service whose port is taken by a process outside
    the stack.
    """
    for service, port in _ports(stack, evidence.host):
        if not evidence.fails(service):
            continue
        for listener in evidence.facts.listeners:
            if listener["port"] == port and not listener["ours"]:
                yield service, listener


def _ports(stack: Stack, host: str) -> list[tuple[str, int]]:
    endpoints = [
        ("rabbitmq-server", stack.endpoints.amqp),
        ("rabbitmq-server", stack.endpoints.management),
        ("redis-server", stack.endpoints.redis),
        *((app.flower.service, app.flower) for app in stack.apps if app.flower),
    ]
    ports = [(service, endpoint.port) for service, endpoint in endpoints if endpoint and endpoint.on == host]
    programs = (program for app in stack.apps for program in app.programs)
    ports += [
        (program.service, program.port) for program in programs if program.port and program.host == host
    ]
    return [*ports, ("rabbitmq-server", CLUSTER_PORT), ("rabbitry-epmd", EPMD_PORT)]


def command_not_found(stack: Stack, evidence: Evidence) -> Finding | None:
    """The lines that put the servers' tools on PATH are missing, or the caller's startup files undo them."""
    lost = [drift["why"] for drift in evidence.facts.drift if drift["owner"] == "shell_path"]
    if lost:
        return Finding(f"{lost[0]}: shells do not find the servers' tools", tuple(lost[1:]))
    caller = evidence.facts.caller
    if not caller or caller.lacking is None:
        return None
    return Finding(
        f"a new shell of `{caller.user}` does not find `{caller.tool}`",
        (f"`{caller.shell}` has PATH={caller.lacking}",),
        subject=caller.user,
        why="its startup files overwrite PATH, or do not add the directory of the servers' tools",
    )


def changed_by_hand(stack: Stack, evidence: Evidence) -> list[Finding]:
    """A file, service or setting was changed since `up`, whether that does harm or not."""
    # While a run is unfinished, `unfinished_run` reports the changes.
    changes = [] if evidence.facts.run else _changes(evidence)
    return [
        Finding(lines[0], _first_lines(lines[1:]), subject=name, command=remedy(changes, lines))
        for name, lines in by_subject(changes).items()
    ]


def files_damaged(stack: Stack, evidence: Evidence) -> list[Finding]:
    """A service fails, and a file or package that it needs is missing, or has a wrong owner or mode."""
    changes = [] if evidence.facts.run else _changes(evidence)
    found = []
    for name in filter(evidence.fails, evidence.services):
        damage = filter(is_damage, of_service(changes, name, evidence.services))
        if first := next(iter(by_subject(damage).values()), None):
            found.append(Finding(f"{name} fails, and {first[0]}", service=name))
    return found


def folder_closed(stack: Stack, evidence: Evidence) -> list[Finding]:
    """A folder that is not Rabbitry's keeps a service from the files below it."""
    closed = [drift for drift in evidence.facts.drift if drift["kind"] == CLOSED]
    here = f"   # on {evidence.host}"
    return [Finding(one["why"], subject=one["name"], command=opening(one["name"]) + here) for one in closed]


def added_by_hand(stack: Stack, evidence: Evidence) -> Finding | None:
    """A systemd drop-in, a Python package or a Redis account was added that the inventory does not have."""
    added = [addition["message"] for addition in evidence.facts.additions]
    return Finding(added[0], _first_lines(added[1:])) if added else None


def unfinished_run(stack: Stack, evidence: Evidence) -> Finding | None:
    """The last `up` stopped halfway with changes still to make, or another command was killed."""
    if not evidence.facts.run:
        return None
    changes, run = [change["why"] for change in _changes(evidence)], evidence.facts.run
    # `env` is empty until the first `up` has ended. Until then, parts that are missing show as no change.
    is_first = evidence.facts.env == ""
    # Other commands than `up` remove their mark however they end, unless they are killed.
    if not (changes or is_first or (not run.whole and not run.at_work)):
        return None
    began = time.strftime("%H:%M on %d %B", time.localtime(evidence.time - run.age))
    who = f"`{run.user}` on `{run.machine}` started it at {began}, in `{run.checkout}`"
    who += ", and it may still be running" if run.at_work else ""
    wrong = f"the last `{run.verb}` did not finish on this host"
    command = "./inv deploy" if run.verb == "deploy" else ""
    return Finding(wrong, (who, *_first_lines(changes)), command=command, harmless=not changes)


def in_maintenance(stack: Stack, evidence: Evidence) -> Finding | None:
    """This host was taken out of service by the command `maintenance` or `reboot`."""
    absence = evidence.marks.hosts.get(evidence.host)
    if absence is None:
        return None
    since = time.strftime("%H:%M on %d %B", time.localtime(absence.since))
    wrong = f"{evidence.host} is in maintenance since {since}, by `{absence.user}`"
    return Finding(wrong, command=f"./inv maintenance {evidence.host} --end", harmless=True, patience=NEVER)


def _changes(evidence: Evidence) -> list[Difference]:
    """The changes on the host since `up`, except stopped services, which other checks report."""
    return [one for one in evidence.differences if one["kind"] != "service" or NOT_RUNNING not in one["why"]]


def _first_lines(lines: list[str]) -> tuple[str, ...]:
    return tuple(shortened(lines, MOST_LINES))


def daemon_as_root(stack: Stack, evidence: Evidence) -> Finding | None:
    """A process that runs as root does the work of one of the stack's services."""
    daemons = evidence.facts.by_hand
    if not daemons:
        return None
    return Finding(daemons[0]["message"], tuple(f"to stop it: {daemon['hint']}" for daemon in daemons))


def intrusion(stack: Stack, evidence: Evidence) -> Finding | None:
    """The stack's files or settings show signs of an intrusion, or of a mistake that is as dangerous."""
    signs = evidence.facts.suspicions
    if not signs:
        return None
    return Finding(signs[0]["message"], tuple(sign["hint"] for sign in signs[:MOST_LINES]))


MEBIBYTE = 1024 * 1024
# A disk is full when its free space is below both limits, so that small disks do not count as full.
FREE, SHARE = 64 * MEBIBYTE, 0.05
DRIFT = re.compile(
    r"Substantial drift from (?P<who>\S+) may mean clocks are out of sync\.\s+"
    r"Current drift is\s+(?P<seconds>\d+) seconds\."
)
DENIED = re.compile(
    r'audit\((?P<time>[\d.]+):.*denied\s+\{ (?P<what>[^}]*) \}.*comm="\(?(?P<program>[^")]+)\)?"'
    r'(?:.*name="(?P<name>[^"]+)")?'
)
PROGRAMS = {
    "beam.smp": "rabbitmq-server",
    "epmd": "rabbitry-epmd",
    "redis-server": "redis-server",
    "valkey-server": "redis-server",
}


def disk_full(stack: Stack, evidence: Evidence) -> Finding | None:
    """A disk that services write to is full."""
    for disk in evidence.system.disks:
        if disk["free"] < FREE and disk["free"] < SHARE * disk["total"]:
            free, total = (f"{size / MEBIBYTE:.0f} MiB" for size in (disk["free"], disk["total"]))
            return Finding(f"the disk of `{disk['path']}` is full: {free} of {total} are free")
    return None


def clock_drift(stack: Stack, evidence: Evidence) -> Finding | None:
    """A worker on this host has logged that another worker's clock differs, as it does once per start."""
    for worker in stack.app.workers:
        for match in DRIFT.finditer("\n".join(evidence.log(worker.service))):
            seconds = int(match["seconds"])
            hours = seconds % 3600 < 5 or seconds % 3600 > 3595
            guess = "a time zone that is set differently" if hours else "a clock that is wrong"
            wrong = f"the clocks of `{match['who']}` and {worker.service} differ by {seconds} s"
            return Finding(
                wrong, (" ".join(match[0].split()), f"a difference of this size points to {guess}")
            )
    return None


def selinux(stack: Stack, evidence: Evidence) -> Finding | None:
    """SELinux denied an access to a service, since its start or while it could not start."""
    facts = evidence.system.selinux
    for line in reversed(facts.denials if facts.enforcing else ()):
        match = DENIED.search(line)
        if not match:
            continue
        service = PROGRAMS.get(match["program"], "")
        known = [service] if service else [name for name in evidence.services if name.startswith("stack-")]
        began = [evidence.services[name].since for name in known if evidence.runs(name)]
        if len(began) < len(known) or any(float(match["time"]) > moment for moment in began):
            thing = f" on `{match['name']}`" if match["name"] else ""
            return Finding(
                f"SELinux denies `{match['program']}` {match['what']}{thing}", (line,), service=service
            )
    return None


# {reason in the state of a service: systemd's exit status for it}.
ACCOUNT = {"its user is unknown": "217/USER", "its group is unknown": "216/GROUP"}
SANDBOX = {"cannot set up its sandbox": "226/NAMESPACE"}
COMMAND = {
    "cannot enter its directory": "200/CHDIR",
    "cannot execute its command": "203/EXEC",
    "resources": "its environment file cannot be read",
}


def unit_user(stack: Stack, evidence: Evidence) -> Finding | None:
    """systemd cannot use a service's account."""
    return _unit_failure(evidence, ACCOUNT)


def unit_namespace(stack: Stack, evidence: Evidence) -> Finding | None:
    """systemd cannot set up a service's sandbox."""
    return _unit_failure(evidence, SANDBOX)


def unit_chdir(stack: Stack, evidence: Evidence) -> Finding | None:
    """systemd cannot use a service's directory, program or environment file."""
    return _unit_failure(evidence, COMMAND)


def _unit_failure(evidence: Evidence, reasons: Mapping[str, str]) -> Finding | None:
    for name, service in evidence.services.items():
        reason = service.reason
        if evidence.fails(name) and reason in reasons:
            return Finding(f"systemd cannot start {name}: {reason} ({reasons[reason]})", service=name)
    return None
