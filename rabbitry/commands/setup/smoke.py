"""The command `smoke`: runs the stack's checks and prints each result, or all as one JSON document."""

from __future__ import annotations

import time
from collections.abc import Sequence
from contextlib import suppress
from functools import partial
from typing import TYPE_CHECKING

from ansible_collections.rabbitry.stack.plugins.module_utils.checks.evidence import Evidence

from rabbitry import report, terminal_text
from rabbitry.ansible.current_model import current
from rabbitry.errors import StackError
from rabbitry.projects import scope
from rabbitry.servers.check_result import NOT_TRIED, Broken, CheckResult
from rabbitry.stack import secrets
from rabbitry.stack.environment import Environment
from rabbitry.stack.model import Stack
from rabbitry.status import stopped

if TYPE_CHECKING:
    from rabbitry.servers.reach import Reach

# The columns of a check's time, and the most of its line.
TIME, WIDEST = 10, 90


def smoke(
    environment: Environment, *, as_json: bool = False, junit: str = "", only: Sequence[str] = ()
) -> int:
    """Run every check, or those with a word of `only` in their names; returns 1 when one fails.

    --json, -j: print the results as JSON
    --junit, -u: write the results to this file, as JUnit XML
    """
    stack = scope.stack_for_command(environment, current(environment))
    from rabbitry.servers import app_serializer, reach
    from rabbitry.smoke import smoke_checks

    began = time.monotonic()
    left_out: dict[str, str] = {}
    with reach.opened(environment, stack) as there, app_serializer.opened(environment, there.stack):
        if not (as_json or junit) and (subject := _stopped(environment, there)):
            stopped.say(stack, subject)
            return 1
        tell = (lambda result: None) if as_json else partial(_tell, earlier=[])
        results = smoke_checks.smoke(
            environment, there, junit=junit, only=only, tell=tell, leave_out=left_out.__setitem__
        )
    seconds = time.monotonic() - began
    failed = not all(result.passed for result in results)
    if as_json:
        report.line(report.whole(smoke_checks.as_json(results, environment.name, seconds)))
    else:
        report.line("\n" + report.paint(_summary(results, seconds), "red" if failed else "green"))
        if left_out:
            reasons = "; ".join(dict.fromkeys(left_out.values()))
            report.line(f"{len(left_out)} checks skipped: {reasons}")
    return 1 if failed else 0


def _stopped(environment: Environment, there: Reach) -> str:
    """What is stopped, or "". The hosts are asked only if no worker listens, since that needs root."""
    from redis import RedisError

    from rabbitry.hosts.ask import host_states
    from rabbitry.servers.failure_cause import count
    from rabbitry.smoke.proof import served

    with suppress(Broken, RedisError):
        clients = there.clients(secrets.read(environment))
        if all(count(clients, queue)[0] for queue in served(there.stack)[:1]) and clients.redis().ping():
            return ""
    with suppress(StackError):  # the checks say what they can
        whole = Stack.load(environment.stack)
        others, states = scope.other_apps(environment, whole), host_states(environment, whole, servers=False)
        evidence = [Evidence.from_status(state) for state in states.values()]
        return stopped.subject(whole.without_apps(others), evidence, others)
    return ""


def _summary(results: Sequence[CheckResult], seconds: float) -> str:
    tried = [result for result in results if result.tried]
    failed, untried = sum(not result.passed for result in tried), len(results) - len(tried)
    verdict = f"{failed} of {len(tried)} checks failed" if failed else f"{len(tried)} checks passed"
    return f"{verdict} in {seconds:.1f} s" + (f"; {untried} not tried" if untried else "")


def _tell(result: CheckResult, earlier: list[CheckResult]) -> None:
    """Print a check's result below its group. One that was not tried gives its reason, if that is new."""
    causes = {one.cause.removeprefix(NOT_TRIED) for one in earlier}
    is_known = not result.tried and result.cause.removeprefix(NOT_TRIED) in causes
    if result.group != (earlier[-1].group if earlier else ""):
        report.line(report.paint(result.group, "bold"))
    earlier.append(result)
    mark, colour = ("+", "green") if result.passed else ("x", "red") if result.tried else ("-", "dim")
    took = f"{result.seconds:.2f} s" if result.tried else "not tried"
    title = report.wrapped(f"  {report.paint(mark, colour)} {result.title}", TIME)
    room = min(report.width(), WIDEST) - terminal_text.columns(title.rpartition("\n")[2])
    report.foreign(title + took.rjust(max(room, TIME)))
    if result.remark:
        report.line(f"      {result.remark}")
    if not result.passed and result.cause and not is_known:
        report.line(f"      {result.cause}")
        if result.hint:
            report.line(report.hint(result.hint, "      "))
