"""The command `rebuild`: sets up RabbitMQ with new data, for a release that cannot open the old data."""

from __future__ import annotations

import json
import shlex
import time
from collections.abc import Mapping
from dataclasses import asdict, dataclass, replace
from pathlib import Path
from typing import Any

from rabbitry import report
from rabbitry.ansible import playbooks
from rabbitry.ansible.current_model import current
from rabbitry.errors import Fault, StackError
from rabbitry.hosts.ask import host_states
from rabbitry.smoke.proof import prove
from rabbitry.stack import abilities, last_up
from rabbitry.stack.environment import Environment
from rabbitry.stack.model import Stack
from rabbitry.status import contents
from rabbitry.status.health import Overview

NOTE = "rebuild.json"
# Seconds for the workers to empty the queues.
WAIT = 300


@dataclass(frozen=True)
class InterruptedRebuild:
    """The saved progress of a `rebuild`. `stamp` is the suffix under which RabbitMQ's old data is kept,
    `export` the file with the exported definitions.

    If `drained`, all services were stopped and data may have been moved. It is saved until the rebuild has
    ended, so that the next run can continue an interrupted one.
    """

    stamp: str
    export: str = ""
    drained: bool = False

    @classmethod
    def read(cls, path: Path) -> InterruptedRebuild | None:
        """The interrupted rebuild in a file; None if there is no file or it is damaged."""
        try:
            return cls(**json.loads(path.read_text(encoding="utf-8")))
        except (OSError, ValueError, TypeError):
            return None

    def write(self, path: Path) -> None:
        """Save the rebuild's progress to `path`, so that a later run can continue it."""
        path.write_text(json.dumps(asdict(self)) + "\n", encoding="utf-8")


STEPS = (
    "the definitions are exported, beat stops, the workers empty the queues",
    "everything stops, RabbitMQ's data is moved aside under a dated name; nothing of it is deleted",
    "RabbitMQ's packages move to the release that the host's sources have, where there is another",
    "RabbitMQ starts with what the inventory declares; what else the export has comes back",
)


def rebuild(
    environment: Environment,
    *,
    yes: bool = False,
    leave: bool = False,
    without_export: bool = False,
    definitions: str = "",
    wait: int = WAIT,
) -> None:
    """Set up all brokers with new data if the user agrees.

    StackError when the user declines, when a check fails before anything was changed (all services are
    started again), or when no task runs afterwards.

    --leave: do not wait until the queues are empty; their messages stay in the old data
    --wait, -a: how many seconds to wait for the workers to empty the queues
    --without-export: skip the export of the definitions; use this if RabbitMQ no longer starts
    --definitions, -d: import the definitions from this file, which an earlier run has exported
    --yes, -y: do not ask for confirmation
    """
    stack = current(environment)
    abilities.require(environment, "nodes", stack)
    abilities.require(environment, "rebuild", stack)
    given = _file(definitions, environment.state / "backup")
    note = environment.state / NOTE
    interrupted = InterruptedRebuild.read(note)
    exports = not (without_export or given)
    _show(environment, stack, interrupted, leave=leave, exports=exports)
    if not yes and not report.confirm("Build RabbitMQ anew?"):
        options = {"--leave": leave, "--without-export": without_export}
        options |= {f"--definitions {shlex.quote(definitions)}": bool(given), f"--wait {wait}": wait != WAIT}
        typed = "".join(f" {option}" for option, is_given in options.items() if is_given)
        raise StackError("nothing was done", f"./inv rebuild{typed} --yes")
    begun = interrupted or InterruptedRebuild(time.strftime("%Y%m%d-%H%M%S"))
    begun = replace(begun, export=given) if given else begun
    begun.write(note)
    extra: dict[str, Any] = {
        **playbooks.REPAIRS,
        "rabbitry_rebuilds": True,
        "rabbitry_full": True,
        "rabbitry_aside": begun.stamp,
        "rabbitry_exports": exports,
        "rabbitry_drains": exports and not leave,
        "rabbitry_drain": wait,
        "rabbitry_services": services(stack),
    }
    with report.progress() as progress:
        begun = _drain(environment, begun, extra, progress)
        begun.write(note)
        try:
            more = {"rabbitry_export": begun.export}
            run = playbooks.run("rebuild", environment, extra=extra | more, listen=progress.hear)
            environment.mark_described()
            prove(environment, Stack.load(environment.stack), progress)
        except StackError as error:
            left = Fault(f"the rebuild of {begun.stamp} is not finished", "./inv rebuild")
            raise error.with_faults([*error.faults, left]) from error
    note.unlink(missing_ok=True)
    # It has done all that `up` does.
    last_up.forget(environment)
    _tell(stack, begun)
    report.warnings(run.notes)


def services(stack: Stack) -> dict[str, dict[str, list[str]]]:
    """Return the names of the stack's beat and worker services by host, under the keys `beats` and
    `workers`.
    """
    names = {
        "beats": {app.beat.service for app in stack.apps if app.beat},
        "workers": {worker.service for app in stack.apps for worker in app.workers},
    }
    return {
        kind: {
            host.name: [service.name for service in host.services if service.name in known]
            for host in stack.hosts
        }
        for kind, known in names.items()
    }


def _file(path: str, backup: Path) -> str:
    """Check that `path` is a file of exported RabbitMQ definitions, and return its absolute path; "" for "".
    Raises StackError for any other file.

    `backup` is the folder where `destroy`, `reset` and `rebuild` write such files.
    """
    if not path:
        return ""
    exports = f"ls {shlex.quote(str(backup))}"
    try:
        read = json.loads(Path(path).read_text(encoding="utf-8"))
    except (OSError, ValueError) as error:
        raise StackError(f"`{path}` cannot be read as exported definitions: {error}", exports) from error
    if not isinstance(read, dict) or not {"vhosts", "users"} <= read.keys():
        raise StackError(f"`{path}` has no exported definitions", exports)
    return str(Path(path).absolute())


def _show(
    environment: Environment,
    stack: Stack,
    interrupted: InterruptedRebuild | None,
    *,
    leave: bool,
    exports: bool,
) -> None:
    """Print the steps, and which messages may be lost."""
    report.line(f"This replaces {contents.broker_of(stack)}.")
    if interrupted:
        report.line(f"takes up the rebuild that began at {interrupted.stamp} and was interrupted")
    for number, step in enumerate(STEPS, 1):
        report.line(f"{number}. {step}")
    if len(stack.brokers) > 1:
        report.line(f"all {len(stack.brokers)} brokers at once: they form a new cluster")
    overview = Overview(stack, host_states(environment, stack))
    report.line(f"messages in the queues: {contents.messages(overview)}")
    report.line("the keys in Redis and the applications' files stay")
    if leave:
        report.line("messages that are in the queues are left behind in the old data")
    if not exports:
        report.line(
            "nothing is exported: objects that the inventory does not declare come from --definitions only"
        )


def _drain(
    environment: Environment, begun: InterruptedRebuild, extra: Mapping[str, Any], progress: report.Progress
) -> InterruptedRebuild:
    """Export the definitions, wait for empty queues, stop the services; on failure start them again."""
    backup = environment.state / "backup"
    before = set(backup.glob("definitions-*.json"))
    try:
        playbooks.run("rebuild_prepare", environment, extra=extra, listen=progress.hear)
    except StackError as error:
        if begun.drained:
            raise  # Do not start the services: an earlier run may have replaced half of the data.
        (environment.state / NOTE).unlink(missing_ok=True)
        raise _restart_after_failure(environment, error, extra["rabbitry_exports"], progress) from error
    exported = sorted(set(backup.glob("definitions-*.json")) - before)
    return replace(begun, export=str(exported[-1]) if exported else begun.export, drained=True)


def _restart_after_failure(
    environment: Environment, error: StackError, exports: bool, progress: report.Progress
) -> StackError:
    """Start the services again that a failed rebuild has stopped; returns the error to raise."""
    again = "./inv rebuild --without-export   # or --definitions FILE with an earlier export"
    faults = [replace(fault, hint=again) if fault.kind == "no_export" else fault for fault in error.faults]
    if exports:
        try:
            playbooks.run("start", environment, listen=progress.hear)
        except StackError as more:
            faults.append(Fault(f"not everything could be started again: {more.message}", "./inv up"))
    return error.with_faults(faults)


def _tell(stack: Stack, begun: InterruptedRebuild) -> None:
    brokers = [host for host in stack.hosts if "brokers" in host.groups]
    where = ", ".join(host.name for host in brokers)
    # On a Mac, all paths are below Homebrew's prefix.
    prefix = brokers[0].logs.rpartition("/var/log/")[0]
    kept = f"{prefix}/var/lib/rabbitmq/mnesia.{begun.stamp}"
    report.line(f"RabbitMQ is new; its old data is kept beside the new, as …/mnesia.{begun.stamp}")
    report.line(f"its old definitions: {begun.export or 'not exported'}")
    command = report.whole(f"sudo rm -r {kept}")
    report.line(f"to delete the old data on {where}, from its default place: {command}")
