"""The verb `smoke`: checks the stack's promises and prints each result, or all as one JSON document."""

from __future__ import annotations

import time
from collections.abc import Sequence

from rabbitry import report
from rabbitry.hosts.current import current
from rabbitry.probes.promise import Promise
from rabbitry.stack.environment import Environment


def smoke(
    environment: Environment, *, as_json: bool = False, junit: str = "", only: Sequence[str] = ()
) -> int:
    """Check every promise, or those with a word of `only` in their names; returns 1 when one is broken.

    --json: print the results as JSON
    --junit: write the results to this file, as JUnit XML
    """
    stack = current(environment)
    from rabbitry.probes import app_serializer, promises, reach

    began = time.monotonic()
    left_out: dict[str, str] = {}
    with reach.opened(environment, stack) as there, app_serializer.opened(environment, there.stack):
        tell = (lambda promise: None) if as_json else _tell
        kept = promises.smoke(
            environment,
            junit=junit,
            addresses=there.addresses,
            reached=there.stack,
            unreachable=there.faults,
            only=only,
            tell=tell,
            leave_out=left_out.__setitem__,
        )
    seconds = time.monotonic() - began
    broken = sum(not promise.kept for promise in kept)
    if as_json:
        report.line(promises.as_json(kept, environment.name, seconds))
    else:
        verdict = f"{broken} of {len(kept)} checks failed" if broken else f"{len(kept)} checks passed"
        report.line(report.paint(f"{verdict} in {seconds:.1f} s", "red" if broken else "green"))
        if left_out:
            reasons = "; ".join(dict.fromkeys(left_out.values()))
            report.line(f"{len(left_out)} checks left out: {reasons}")
    return 1 if broken else 0


def _tell(promise: Promise) -> None:
    mark, colour = ("+", "green") if promise.kept else ("x", "red") if promise.tried else ("-", "dim")
    report.line(f"{report.paint(mark, colour)} {promise.title}  {promise.seconds:.2f} s")
    if promise.remark:
        report.line(f"    {promise.remark}")
    if not promise.kept and promise.cause:
        report.line(f"    {promise.cause}")
        if promise.hint:
            report.line(f"    hint: {promise.hint}")
