"""Reads, prints and rolls back the releases of an application on its hosts, for `deploy` and `rollback`."""

from __future__ import annotations

import os
import time
from collections.abc import Mapping
from dataclasses import asdict, dataclass
from functools import partial

from ansible_collections.rabbitry.stack.plugins.module_utils.outcomes.proof import REFUTED
from ansible_collections.rabbitry.stack.plugins.module_utils.packing.call import Call
from ansible_collections.rabbitry.stack.plugins.module_utils.releases.history import Deployment as Recorded
from ansible_collections.rabbitry.stack.plugins.module_utils.releases.history import HistoryAnswer
from ansible_collections.rabbitry.stack.plugins.module_utils.releases.origin import SHORT as SHORT
from ansible_collections.rabbitry.stack.plugins.module_utils.releases.origin import (
    paths,
    sender,
    version,
)
from ansible_collections.rabbitry.stack.plugins.module_utils.stack.groups import APPLICATION_GROUPS

from rabbitry import report, terminal_text
from rabbitry.ansible import playbooks
from rabbitry.ansible.current_model import current
from rabbitry.connections import connect
from rabbitry.errors import Fault, StackError
from rabbitry.hosts import proofs
from rabbitry.hosts.ask import host_states
from rabbitry.report import Progress
from rabbitry.stack import abilities
from rabbitry.stack.environment import Environment
from rabbitry.stack.model import Stack

HEAD = ("", "host", "release", "environment", "since", "by", "commit", "who", "")

Release = dict[str, str]


@dataclass(frozen=True, kw_only=True)
class Deployment(Recorded):
    """One deployment on a host; `kept` is true while its release and virtual environment are still there."""

    kept: bool

    @property
    def title(self) -> str:
        """Its release in a sentence: `release 5b36c0d3 (main@0c1f7e22)`."""
        commit = version(self.origin)
        return f"release {self.release[:SHORT]}" + (f" ({commit})" if commit else "")


@dataclass(frozen=True)
class ReleaseHistory:
    """The deployments of an application on a host, oldest first; `before` is the target of a rollback."""

    uses: tuple[Deployment, ...]
    before: Release | None
    digests: tuple[str, ...] = ()
    """The releases that the host's processes run."""

    @classmethod
    def read(cls, document: HistoryAnswer) -> ReleaseHistory:
        """The history from a host's answer."""
        uses = tuple(Deployment(**use) for use in document["uses"])
        return cls(uses, document["before"], tuple(document.get("running", ())))

    @property
    def running(self) -> list[Deployment]:
        """The last deployment of each release that the host's processes run; else the one in use."""
        last = {use.release: use for use in (*self.uses, self.current) if use}
        unrecorded = partial(Deployment, venv="", since=time.time(), by="-", kept=True)
        running = [last.get(digest) or unrecorded(release=digest) for digest in self.digests]
        return running or list(filter(None, [self.current]))

    @property
    def current(self) -> Deployment | None:
        """The deployment in use."""
        return next((use for use in reversed(self.uses) if not use.failed), None)

    def to(self, digest: str) -> Release | None:
        """Return the last deployed release whose digest begins with `digest`, with its virtual environment;
        None if the host does not have one.
        """
        pairs = [asdict(use.pair) for use in self.uses if use.release.startswith(digest) and use.kept]
        return pairs[-1] if digest and pairs else None


def targets(histories: Mapping[str, ReleaseHistory], to: str) -> tuple[dict[str, Release], list[Fault]]:
    """Return the pair of release and virtual environment that each host rolls back to, by host name, and a
    fault for each host without such a pair.

    All go to one release, also where one has missed a deployment. A host that lacks it, and runs what all
    others run, goes to its own release before. Hosts that use their pair already are left out.
    """
    pairs, faults = {}, []
    wanted = to or _latest_before(histories)
    are_alike = len({history.current and history.current.release for history in histories.values()}) == 1
    for host, history in histories.items():
        is_own = not to and history.before and history.before["release"] == wanted
        pair = history.before if is_own else history.to(wanted)
        pair = pair or (history.before if are_alike and not to else None)
        if pair is None:
            is_named = to or history.before
            reason = f"has no release `{to or wanted[:SHORT]}`" if is_named else "has no earlier release"
            faults.append(Fault(f"host {host} {reason}", "./inv rollback --list"))
        elif history.current is None or asdict(history.current.pair) != pair:
            pairs[host] = pair
    return pairs, faults


def _latest_before(histories: Mapping[str, ReleaseHistory]) -> str:
    """Return the digest of the newest among the hosts' previous releases; "" if no host has a
    previous one.
    """
    came = [
        (
            next((use.since for use in history.uses if asdict(use.pair) == history.before), 0.0),
            history.before["release"],
        )
        for history in histories.values()
        if history.before
    ]
    return max(came)[1] if came else ""


def choose(environment: Environment, wanted: str) -> Stack:
    """The stack with only the application `wanted`, which may be "" for a project or the only one.

    StackError for a stack in containers, where `up` builds an image instead of a release.
    """
    stack = current(environment).only(environment.app(wanted))
    abilities.require(environment, "releases", stack)
    return stack


def hosts(stack: Stack) -> list[str]:
    """The hosts that have releases."""
    return [host.name for host in stack.hosts if set(host.groups) & set(APPLICATION_GROUPS)]


def enter(environment: Environment, stack: Stack) -> None:
    """Check the hosts before a deployment or rollback: raises StackError if a host with releases cannot be
    reached, and leaves other unreachable hosts out.
    """
    connect.leave_out_unreachable(environment, stack, hosts(stack))
    if faults := connect.unreachable(environment, stack):
        raise StackError.of(faults.values())


def new_run() -> str:
    """A name for one deployment, which is the same on all hosts."""
    return f"{time.strftime('%Y%m%d-%H%M%S')}-{os.getpid()}"


def histories(environment: Environment, stack: Stack) -> dict[str, ReleaseHistory]:
    """Ask the hosts for the application's deployments, and return them by host name. Raises StackError if no
    host has the application.
    """
    application, states = stack.app.name, host_states(environment, stack, servers=False)
    releases = {host: state.releases for host, state in states.items()}
    found = {
        host: ReleaseHistory.read(release[application])
        for host, release in releases.items()
        if application in release
    }
    if not found:
        raise StackError(f"no host has the application `{application}`", "./inv up")
    return found


def show(environment: Environment, stack: Stack, as_json: bool = False) -> None:
    """Print the history of releases, newest first."""
    uses = [
        (host, use, use is history.current)
        for host, history in histories(environment, stack).items()
        for use in reversed(history.uses)
    ]
    if as_json:
        known = proofs.read(environment)
        found = [
            {
                "host": host,
                "current": is_current,
                **asdict(use),
                "proof": REFUTED if use.failed else known.get(use.run),
            }
            for host, use, is_current in uses
        ]
        report.document(app=stack.app.name, uses=found)
    else:
        report.table([_row(*use) for use in uses], HEAD)
        running = (use for _, use, is_current in uses if is_current)
        if lines := dict.fromkeys(line for use in running for line in details(use)):
            report.foreign("\n" + "\n".join(map(terminal_text.one_line, lines)))


def details(use: Deployment) -> list[str]:
    """The lines that say where a release came from, and what it has beside its commit."""
    origin = use.origin
    facts = {
        "came from": origin["source"],
        "has uncommitted changes in": paths(origin["uncommitted"]),
        "has files that git ignores:": paths(origin["ignored"]),
    }
    return [f"release {use.release[:SHORT]} {what} {value}" for what, value in facts.items() if value]


def _row(host: str, use: Deployment, is_current: bool) -> tuple[str, ...]:
    when = time.strftime("%Y-%m-%d %H:%M:%S", time.localtime(use.since))
    state = "" if use.kept else "no longer on the host"
    state = f"rolled back: {use.failed}" if use.failed else state
    came = version(use.origin) or "-", sender(use.origin) or "-"
    return "*" if is_current else "", host, use.release[:SHORT], use.venv[:SHORT], when, use.by, *came, state


def has_temporary_worker(environment: Environment, stack: Stack) -> bool:
    """Whether a worker of the stack is finishing long tasks while a temporary one consumes its queues."""
    asked = Call("releases.handover", "temporary_workers", {})
    found = connect.each(connect.to_all(environment, stack), lambda host: host.call(asked))
    return any(found.answers.values())


def roll_back(
    environment: Environment, stack: Stack, pairs: Mapping[str, Release], run: str, progress: Progress
) -> None:
    """Roll each host back, worker by worker, to the release and virtual environment that `pairs` has for its
    name. `run` is the name under which the hosts record this rollback.
    """
    extra = {"rabbitry_app": stack.app.name, "rabbitry_pairs": pairs, "rabbitry_run": run}
    playbooks.run("rollback", environment, extra=extra, listen=progress.hear)


def print_change(before: Mapping[str, ReleaseHistory], after: Mapping[str, ReleaseHistory]) -> None:
    """Print each host's release before and after the change."""
    table = [(host, _short(before.get(host)), _short(history)) for host, history in after.items()]
    report.line()
    report.table(table, ("host", "before", "now"))


def _short(history: ReleaseHistory | None) -> str:
    uses = history.running if history else ()
    return ", ".join(f"{use.release[:SHORT]} {version(use.origin)}".rstrip() for use in uses) or "-"


def where_each_runs(environment: Environment, stack: Stack) -> list[str]:
    """Ask the hosts, and return the sentences of `running`; or why the hosts cannot tell."""
    try:
        return running(histories(environment, stack))
    except StackError as error:
        return [f"it is not known which release runs: {error.message}"]


def running(by_host: Mapping[str, ReleaseHistory]) -> list[str]:
    """A sentence for each release that runs now, with its hosts."""
    names: dict[str, list[str]] = {}
    for host, history in by_host.items():
        for use in history.running:
            names.setdefault(use.title, []).append(host)
    return [f"{release} runs on {', '.join(its)}" for release, its in names.items()]


def ignored_changes(before: Mapping[str, ReleaseHistory], after: Mapping[str, ReleaseHistory]) -> list[str]:
    """A line for the files that git ignores which only the release before had, and one for the new ones."""
    old, new = (
        {
            name
            for history in histories.values()
            if history.current
            for name in history.current.origin["ignored"]
        }
        for histories in (before, after)
    )
    changes = {"only the previous release had": old - new, "only this release has": new - old}
    return [
        f"files that git ignores, which {which}: {paths(sorted(names))}"
        for which, names in changes.items()
        if names
    ]
