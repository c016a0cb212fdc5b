"""Hosts that were left out of a change: marks them, names them, and brings them to the others' releases."""

from __future__ import annotations

import time
from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import replace
from operator import methodcaller
from typing import TYPE_CHECKING

from ansible_collections.rabbitry.stack.plugins.module_utils.packing.call import Call
from ansible_collections.rabbitry.stack.plugins.module_utils.releases.origin import SHORT

from rabbitry import report
from rabbitry.connections import connect
from rabbitry.errors import Fault
from rabbitry.events import unprinted
from rabbitry.roster.record import SECONDS, Missed, Roster
from rabbitry.stack.environment import Environment
from rabbitry.stack.model import App, Stack
from rabbitry.stack.traits import Change, declared

# Every command imports this file, and few need to read releases.
if TYPE_CHECKING:
    from rabbitry.hosts.releases import ReleaseHistory

HINT = "./inv up"


def marked(roster: Roster, hosts: Collection[str], command: str) -> Roster:
    """Return the roster with `hosts` recorded as behind, because they have missed `command`."""
    behind = dict(roster.behind)
    for host in hosts:
        before = behind.get(host, Missed((), int(time.time())))
        behind[host] = replace(before, verbs=tuple(dict.fromkeys((*before.verbs, command))))
    return replace(roster, behind=behind)


def warnings(roster: Roster, stack: Stack) -> Iterator[Fault]:
    """Yield a warning for each host that is behind: it was left out of a command that changed the others."""
    for host in (host for host in stack.hosts if host.name in roster.behind):
        missed = roster.behind[host.name]
        verbs = " and ".join(f"`{command}`" for command in missed.verbs)
        since = time.strftime("%H:%M on %d %B", time.localtime(missed.since))
        message = f"host {host.name} has been out of date since {since}: it was skipped by {verbs}"
        if any(worker.host == host.name for app in stack.apps for worker in app.workers):
            message += ", and whenever it is up, its workers run tasks with their old code and settings"
        yield Fault(message, f"{HINT}   # when {host.name} is back")


def hosts_changed_by(stack: Stack, change: Change) -> list[str]:
    """Return the names of the hosts that a change is for."""
    from rabbitry.hosts import releases

    if change == "releases":
        return releases.hosts(stack)
    return [host.name for host in stack.hosts if change != "brokers" or "brokers" in host.groups]


def tell_refusals(environment: Environment, stack: Stack, roster: Roster, hosts: Collection[str]) -> None:
    """Tell the returning `hosts` which releases the other hosts have rolled back meanwhile, so that `up` does
    not put one of these in use.
    """
    present = [connection for connection in connect.to_all(environment, stack) if not connection.lost()]
    others = [connection for connection in present if connection.host.name not in roster.behind]
    returning = [connection for connection in present if connection.host.name in hosts]
    for app in stack.apps:
        asked = Call("releases.history", "refused_pairs", {"home": app.home})
        answers = connect.each(others, methodcaller("call", asked, SECONDS)).answers
        if pairs := [pair for answer in answers.values() for pair in answer]:
            refuse = Call("releases.history", "refuse", {"home": app.home, "pairs": pairs})
            connect.each(returning, methodcaller("call", refuse, SECONDS))


def caught_up(
    environment: Environment, stack: Stack, roster: Roster, hosts: Sequence[str], *, is_whole: bool
) -> tuple[Roster, list[Fault]]:
    """After a command has run on `hosts`, which had missed earlier changes, stop recording them as behind.
    Returns the new roster, and a fault for each host that still runs another release than the others.

    If it has changed everything (`is_whole`), a host that is still on a release which the others have rolled
    back is rolled back too.
    """
    from rabbitry.hosts import releases

    missed = {host: {declared(verb).changes for verb in roster.behind[host].verbs} for host in hosts}
    done = [host for host in hosts if is_whole or missed[host] <= {"releases"}]
    faults: dict[str, Fault] = {}
    for own in stack.per_app() if done else ():
        histories = releases.histories(environment, own)
        wanted = _release_of_the_others(histories, roster.behind)
        differing = {
            host: histories[host]
            for host in done
            if host in histories and wanted not in ("", _release(histories[host]))
        }
        pairs = {
            host: pair for host, history in differing.items() if is_whole and (pair := history.to(wanted))
        }
        if pairs:
            from rabbitry.smoke.proof import prove

            with report.progress() as progress:
                releases.roll_back(environment, own, pairs, releases.new_run(), progress)
                prove(environment, own, progress)
            report.warnings(unprinted.take())
        for host in differing.keys() - pairs.keys():
            faults[host] = _differs(own.app, host, histories, wanted, is_whole)
    behind = {host: what for host, what in roster.behind.items() if host not in done or host in faults}
    return replace(roster, behind=behind), list(faults.values())


def _release(history: ReleaseHistory) -> str:
    return history.current.release if history.current else ""


def _release_of_the_others(histories: Mapping[str, ReleaseHistory], behind: Collection[str]) -> str:
    """The release that was last put in use on a host that is not behind; "" without such a host."""
    uses = [history.current for host, history in histories.items() if host not in behind and history.current]
    return max(uses, key=lambda use: use.since).release if uses else ""


def _differs(
    app: App, host: str, histories: Mapping[str, ReleaseHistory], wanted: str, is_whole: bool
) -> Fault:
    own = _release(histories[host])[:SHORT]
    message = f"host {host} runs release {own} of `{app.name}`, and the other hosts run {wanted[:SHORT]}"
    if not is_whole:
        return Fault(message, HINT)
    return Fault(
        f"{message}, which {host} never had",
        f"{HINT}   # with the source of that release, or with a new one",
    )
