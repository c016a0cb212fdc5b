"""The command `watch`: shows the watchers' findings and sent alerts, and sends test alerts."""

from __future__ import annotations

import time
from collections.abc import Iterator, Mapping

from ansible_collections.rabbitry.stack.plugins.module_utils.messages.durations import age
from ansible_collections.rabbitry.stack.plugins.module_utils.watch.documents import (
    NO_REPORT,
    Report,
    TrialResult,
)

from rabbitry import report
from rabbitry.ansible.current_model import current
from rabbitry.errors import Fault, StackError
from rabbitry.hosts import ask
from rabbitry.stack import abilities
from rabbitry.stack.environment import Environment

# How many of the last messages of each host are printed.
SHOWN = 5


def watch(environment: Environment, *, test: bool = False, as_json: bool = False) -> int:
    """Print what the watchers say; 0 when all of them run and nothing is wrong.

    With `test` a message goes to all that they tell, and the exit code is 0 when all have taken it.

    --test, -t: send a test alert to every address in `stack_watch_notify`
    --json, -j: print each host's report as JSON
    """
    stack = current(environment)
    abilities.require(environment, "watcher", stack)
    if not stack.watched:
        hint = './inv up   # after `stack_watch_notify: ["mailto:you@example.org"]` in your group_vars'
        raise StackError("no host of this stack has a watcher, so no alerts are sent", hint)
    module = "watch.trial" if test else "watch.report"
    answers, unreachable = ask.all_hosts(environment, stack, module, ())
    reports = {} if test else {host: NO_REPORT | answer for host, answer in answers.items()}
    faults = [*unreachable, *(list(_refusals(answers)) if test else _faults(reports))]
    if as_json:
        report.document(env=stack.env, healthy=not faults, hosts=answers)
        return 1 if faults else 0
    if test:
        report.table(
            list(_delivery_rows(answers)) or [("-", "none", "-")], ("host", "alert address", "delivered")
        )
    else:
        _show(reports, time.time())
    for fault in faults:
        report.note("\n" + report.block(fault))
    return 1 if faults else 0


def _faults(answers: Mapping[str, Report]) -> Iterator[Fault]:
    """Yield a fault for each watcher that does not run, and for each problem that a watcher sees now."""
    for host, answer in answers.items():
        if answer["state"] != "running":
            state = answer["state"]
            command = "fix watch/down" if answer["watched"] else "up"
            yield Fault(f"the watcher of {host} is {state} and sends no alerts", f"./inv {command}")
        for finding in answer["sees"]:
            yield Fault(f"{host}: {finding['wrong']}", finding["command"])


def _refusals(answers: Mapping[str, TrialResult]) -> Iterator[Fault]:
    for host, target, fault in _delivery_rows(answers):
        if fault != "yes":
            yield Fault(
                f"the alert from {host} to {target} was not delivered: {fault}",
                "correct `stack_watch_notify` in your group_vars, then: ./inv up",
            )


def _delivery_rows(answers: Mapping[str, TrialResult]) -> Iterator[tuple[str, str, str]]:
    for host, answer in answers.items():
        for target, fault in answer["targets"].items():
            yield host, target, fault or "yes"


def _show(answers: Mapping[str, Report], now: float) -> None:
    rows = [
        (
            host,
            answer["state"],
            f"during `{answer['verb']}`" if answer["verb"] else "-",
            " ".join(answer["targets"]) or "nobody",
        )
        for host, answer in answers.items()
    ]
    report.table(rows, ("host", "watcher", "silent", "alerts go to"))
    messages = [
        (message["time"], line)
        for answer in answers.values()
        for message in answer["messages"][-SHOWN:]
        for line in message["text"].splitlines()
    ]
    if messages:
        report.line()
        report.table(
            [(f"{age(now - then)} ago", line) for then, line in sorted(messages, key=lambda pair: pair[0])],
            ("sent", "alert"),
        )
