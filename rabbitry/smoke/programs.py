"""The last step of a command that starts programs, and its last lines."""

from __future__ import annotations

from collections.abc import Callable, Collection, Sequence

from ansible_collections.rabbitry.stack.plugins.module_utils.checks.finding import Finding

from rabbitry import report, terminal_text
from rabbitry.report import Progress
from rabbitry.stack.environment import Environment
from rabbitry.stack.model import Stack


def check(
    environment: Environment,
    stack: Stack,
    progress: Progress,
    started: Collection[tuple[str, str]] | None = None,
    is_excused: Callable[[tuple[str, str]], bool] = lambda _: False,
) -> list[Finding]:
    """Watch the stack's programs, and return the findings about their pages.

    With `started`, only those (host, service) count. Raises StackError for a program that does not run, or
    keeps ending; if it `is_excused`, its finding is returned too.
    """
    every = [(program.host, program.service) for app in stack.apps for program in app.programs]
    if not (places := [place for place in every if started is None or place in started]):
        return []
    # A stack without programs does not spend the time to import the checks.
    from rabbitry.smoke.program_watch import watch

    with progress.step("Programs") as phase:
        return watch(environment, stack, places, phase, is_excused)


def print_pages(findings: Sequence[Finding]) -> None:
    """Print a warning for each page or excused program that fails, or could not be checked."""
    for finding in sorted(findings, key=lambda finding: not finding.blind):
        kind = "note:" if finding.blind else report.paint("warning:", "yellow")
        said = terminal_text.one_line(": ".join([finding.wrong, *finding.evidence[-1:]]))
        report.line(f"\n{kind} on {finding.host}, {said}\n{report.hint(finding.command)}")
