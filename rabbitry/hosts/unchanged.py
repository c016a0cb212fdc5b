"""Says without Ansible whether a stack's hosts, or its broker, are as the last run left them."""

from __future__ import annotations

import hashlib
import os
import time
from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import suppress
from itertools import chain
from pathlib import Path
from typing import TYPE_CHECKING, NamedTuple

from ansible_collections.rabbitry.stack.plugins.module_utils.messages.errors import HintedError
from ansible_collections.rabbitry.stack.plugins.module_utils.packing.call import Call
from ansible_collections.rabbitry.stack.plugins.module_utils.releases.archive import IGNORED_DIRECTORIES
from ansible_collections.rabbitry.stack.plugins.module_utils.stack import projects
from ansible_collections.rabbitry.stack.plugins.plugin_utils import run_record
from ansible_collections.rabbitry.stack.plugins.plugin_utils.collection import SAMPLE
from ansible_collections.rabbitry.stack.plugins.plugin_utils.run_record import HostRecord, Inputs, RunRecord

from rabbitry import report, unexpected
from rabbitry.ansible import inventory_digest, run_log
from rabbitry.connections import connect
from rabbitry.connections.connection import Connection
from rabbitry.errors import Fault, StackError
from rabbitry.installation import PRODUCT
from rabbitry.report import Progress
from rabbitry.stack import absent
from rabbitry.stack.abilities import runs_on
from rabbitry.stack.environment import Environment
from rabbitry.stack.model import COMPOSE, Stack

if TYPE_CHECKING:
    from ansible_collections.rabbitry.stack.plugins.module_utils.facts.preflight.answer import HostFacts

TIMEOUT = 20.0
# The parts of the release that decide how a host is set up.
PARTS = ("inventory", "playbooks", "roles", "plugins")
# Files above a project that a run need not open: it only asks whether they exist, or git reads them.
ABOVE = (
    "uv.lock",
    "poetry.lock",
    "pdm.lock",
    "pyproject.toml",
    "requirements.txt",
    ".gitignore",
    ".git/info/exclude",
)


class Part(NamedTuple):
    """What can be tested for changes without Ansible: whole hosts (HOST), the same without the applications'
    sources (ALL_BUT_SOURCES), or only the broker (BROKER). It has a title for the progress, and a function
    that compares the hosts with their records of the last run.

    A run of this part `saves` digests of its inputs under these keys of the record, and is not needed while
    one of the digests that it `accepts` holds.
    """

    phase: str
    compare: Callable[[Sequence[Connection], Mapping[str, HostRecord]], list[Fault] | None]
    saves: tuple[Inputs, ...]
    accepts: tuple[Inputs, ...]


def _host_notes(connections: Sequence[Connection], records: Mapping[str, HostRecord]) -> list[Fault] | None:
    from ansible_collections.rabbitry.stack.plugins.plugin_utils.preflight import between_hosts, unchanged

    def probe(connection: Connection) -> HostFacts:
        call = Call(
            "facts.preflight.host_facts", "collect", {"params": records[connection.host.name]["asked"]}
        )
        began = time.time()
        seen: HostFacts = connection.call(call, TIMEOUT)
        seen["ahead"] = between_hosts.clock_ahead(seen["time"], began)
        return seen

    facts = dict(zip(records, connect.at_once(connections, probe), strict=True))
    notes = unchanged.notes_if_unchanged(facts, records)
    return None if notes is None else [Fault(note["message"], note["hint"]) for note in notes]


def _broker_notes(connections: Sequence[Connection], records: Mapping[str, HostRecord]) -> list[Fault] | None:
    if len(connections) > 1:
        return None
    (record,) = records.values()
    call = Call("rabbitmq.declared", "has_only_declared", {"asked": record["asked"]})
    return [] if connections[0].call(call, TIMEOUT) else None


HOST = Part("Hosts", _host_notes, saves=("inputs", "deploy_inputs"), accepts=("inputs",))
BROKER = Part("Broker", _broker_notes, saves=("broker_inputs",), accepts=("broker_inputs", "inputs"))
ALL_BUT_SOURCES = Part("Preflight", _host_notes, saves=("deploy_inputs",), accepts=("deploy_inputs",))


def is_unchanged(
    environment: Environment, progress: Progress, part: Part, before_asking: Callable[[], None] = lambda: None
) -> bool:
    """Whether the hosts or the broker (`part`) are as the last successful run left them, so that no playbook
    has to run. False also when that cannot be known without Ansible. `before_asking` is called if hosts are
    asked.
    """
    notes = None
    with unexpected.shortcut():
        if not can_compare(environment, part):
            return False
        before_asking()
        # `up` must not say that there is nothing to do while another run is at work.
        opened = run_log.new if part is HOST else run_log.reading
        with progress.step(part.phase) as phase, opened(environment, "unchanged"):
            # Unless all is as it was, the playbook's own lines say what has changed.
            phase.is_inner = True
            notes = notes_if_as_recorded(environment, part)
            phase.is_inner = notes is None
            phase.remark = "changed since the last run" if notes is None else ""
    report.warnings(dict.fromkeys(notes or ()))
    return notes is not None


def can_compare(environment: Environment, part: Part) -> bool:
    """Whether the record of the last run still says how all hosts should be."""
    if not environment.stack.exists() or runs_on(environment) == COMPOSE:
        return False
    has_all_hosts = not absent.left_out(environment) and not absent.lost(environment)
    return has_all_hosts and are_inputs_unchanged(environment, part)


def are_inputs_unchanged(environment: Environment, part: Part) -> bool:
    """Whether everything on this machine that the last successful run read is as it was."""
    recorded = run_record.read(environment.state)
    keys = [key for key in part.accepts if recorded.get(key)]

    def holds() -> bool:
        return any(recorded[key] == inputs(environment, recorded, key) for key in keys)

    # Only git can tell whether a new file is sent.
    return holds() or (bool(keys) and _renew_unsent(recorded, part) and holds())


def _renew_unsent(recorded: RunRecord, part: Part) -> bool:
    """Put into the record which paths of the sources do not count; returns whether that has changed."""
    if part is ALL_BUT_SOURCES:
        return False
    from ansible_collections.rabbitry.stack.plugins.plugin_utils.source import folder

    before = recorded.get("unsent", [])
    # The playbook reports a source that cannot be read.
    with suppress(HintedError, OSError):
        recorded["unsent"] = folder.without_effect(recorded.get("excludes", ()))
    return recorded.get("unsent", []) != before


def notes_if_as_recorded(environment: Environment, part: Part, space: int = 0) -> list[Fault] | None:
    """Compare the hosts or the broker (`part`) with the records of the last successful run. Returns the
    warnings about them if they are unchanged and have `space` bytes for a release, else None.
    """
    if not (stack := Stack.saved(environment.stack)):
        return None
    records = run_record.read(environment.state)["hosts"]
    if records.keys() != {host.name for host in stack.hosts}:
        return None
    for record in records.values():
        record["wanted"] = {**record["wanted"], "releases": space}
    connections = connect.to_all(environment, stack)
    # What no host lets this command do it would refuse to Ansible too, so that error ends the command.
    if connect.each(connections, lambda _: None).faults:
        return None
    if any(connection.needs_ansible() for connection in connections):
        return None
    try:
        return part.compare(connections, {host.name: records[host.name] for host in stack.hosts})
    except StackError:
        return None


def remember(environment: Environment, began: float, part: Part) -> None:
    """Save a digest of the files that a successful run has read, unless they have changed since it
    `began`.
    """
    with unexpected.shortcut():
        if recorded := run_record.read(environment.state):
            _renew_unsent(recorded, part)
            for key in part.saves:
                recorded[key] = inputs(environment, recorded, key, began)
            run_record.write(environment.state, recorded)


def inputs(environment: Environment, recorded: RunRecord, key: Inputs, before: float = 0.0) -> str:
    """The digest `key` of everything that `up` reads on this machine; "" when that is unknown.

    That is what the run has `recorded` as read, and what Ansible reads before its first task.
    With `before` it is "" too when a file was changed after that time.
    """
    read, state = recorded["read"], environment.state
    if not inventory_digest.is_lasting(environment, read, before):
        return ""
    paths: Iterator[str | Path] = chain(_files([PRODUCT / part for part in PARTS]), read["opened"])
    sources, unsent = [], set()
    if key != "deploy_inputs":
        sources, unsent = [*map(Path, recorded["sources"])], set(recorded.get("unsent", ()))
        paths = chain(paths, sources, _above(sources), read["for_sources"])
    if not (of_paths := inventory_digest.of_paths(paths, before, sources, unsent)):
        return ""
    # So a command that records another digest for a host drops all inputs that it does not renew.
    hosts = sorted((name, host["digest"]) for name, host in recorded["hosts"].items())
    inventory = inventory_digest.of_inventory(environment, read)
    total = hashlib.sha256(repr((inventory, of_paths, hosts, environment.app())).encode())
    # The run itself writes these, so their content counts and not their time.
    stored = {*map(Path, read["stored"]), environment.in_use, state / "applications.json"}
    stored |= {environment.stack, environment.secrets}
    for path in sorted({*stored, *(state / "secrets").rglob("*"), *(state / projects.DIRECTORY).glob("*")}):
        total.update(hashlib.sha256(path.read_bytes()).digest() if path.is_file() else b"-")
    return total.hexdigest()


def _files(roots: Sequence[Path]) -> Iterator[str]:
    """Yield every file below these folders, except for the sample, which is a source."""
    for root in roots:
        for folder, names, found in os.walk(root):
            kept = (name for name in names if name not in IGNORED_DIRECTORIES)
            names[:] = sorted(name for name in kept if not f"{folder}/{name}".endswith(SAMPLE))
            yield from (f"{folder}/{name}" for name in sorted(found))
            yield from (f"{folder}/{name}" for name in names if Path(folder, name).is_symlink())


def _above(sources: Sequence[Path]) -> Iterator[Path]:
    """Yield the lock and requirement files in the folders above the applications' sources."""
    for source in sources:
        for above in source.parents:
            yield from (above / name for name in ABOVE if (above / name).is_file())
            if (above / ".git").exists():
                break
