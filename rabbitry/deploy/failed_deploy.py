"""Rolls the hosts back after a deployment has failed, and makes the error that says what happened."""

from __future__ import annotations

import sys
from collections.abc import Iterable, Mapping, Sequence
from itertools import dropwhile

from ansible_collections.rabbitry.stack.plugins.module_utils.messages.phrases import some
from ansible_collections.rabbitry.stack.plugins.module_utils.outcomes.record_format import label_of

from rabbitry import report
from rabbitry.errors import Fault, StackError
from rabbitry.hosts import releases
from rabbitry.hosts.releases import Deployment, ReleaseHistory
from rabbitry.hosts.way_back import WayBack
from rabbitry.messages import trial
from rabbitry.stack import absent


def roll_back(back: WayBack, faults: Sequence[Fault], *, verbose: bool = False) -> list[Fault]:
    """After a deployment has failed with `faults`, roll back the hosts that already use its release.

    Returns the faults to report: one, which begins with the cause, if the rollback has succeeded;
    else also those of the rollback.
    """
    environment, stack = back.environment, back.stack
    if not absent.has_begun_change(environment):
        return list(faults)
    causes = back.without_lost(faults)
    is_back = not any(fault.kind == "no_way_back" for fault in causes)
    tried, before, staying = dict[str, Deployment](), dict[str, ReleaseHistory](), list[Fault]()
    try:
        before = releases.histories(environment, stack)
        tried = {host: use for host, history in before.items() for use in history.uses if use.run == back.run}
        if tried:
            staying = back.commands_that_stay({use.release for use in tried.values()})
            in_use = {
                host: one.before
                for host, one in before.items()
                if one.current and one.current.is_of(back.run)
            }
            back.go({host: pair for host, pair in in_use.items() if pair}, before)
            is_back &= all(in_use.values())
    except StackError as worse:
        causes, is_back = [*causes, *worse.faults], False
    tasks = trial.failed_runs(
        environment, stack, {label_of(use.release, use.venv): use.since for use in reversed(tried.values())}
    )
    causes, left = _once(causes), _once([*back.progress.faults, *staying, *tasks])
    if back.lost:
        return [*back.lost_hosts(), *causes, *left]
    if not is_back:
        return [*causes, Fault("the rollback is not done", "./inv deploy --list", kind="no_way_back"), *left]
    if not tried:
        return [*causes, *left]
    cause = causes[0]
    details = _describe(causes, verbose=verbose)[len(cause.message.splitlines()) :]
    outcome = [_verdict(tried, before), *_describe(left, verbose=verbose)]
    lines = dropwhile(lambda line: not line, [*details, "", *outcome])
    return [Fault(cause.message, next((one.hint for one in tasks if one.hint), cause.hint), tuple(lines))]


def _once(faults: Iterable[Fault]) -> list[Fault]:
    return list(dict.fromkeys(faults))


def _verdict(tried: Mapping[str, Deployment], histories: Mapping[str, ReleaseHistory]) -> str:
    """Say what was rolled back; `tried` has the deployment's entry in those `histories` that have one."""
    host, new = next(iter(tried.items()))
    earlier = [use for use in histories[host].uses if use is not new and not use.failed]
    packages = " with its new packages" if earlier and earlier[-1].release == new.release else ""
    failing = some(host for host, use in tried.items() if use.failed)
    return f"{new.title}{packages} {f'did not work on {failing}, and ' if failing else ''}was rolled back"


def _describe(faults: Sequence[Fault], *, verbose: bool) -> list[str]:
    """The faults as lines of one error, each with its log unless another has the same."""
    lines, logs = list[str](), set[tuple[str, ...]]()
    for fault in faults:
        lines += fault.message.splitlines()
        if fault.log and fault.log not in logs:
            lines += ["", *(f"  {line}" for line in fault.log)]
        lines += report.hint(fault.hint, "  ", sys.stderr).split("\n") if verbose and fault.hint else []
        logs.add(fault.log)
    return lines
