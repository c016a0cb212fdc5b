"""What `deploy` and `up` do once the hosts have switched: the last checks, the verdict, and the way back."""

from __future__ import annotations

from collections.abc import Callable, Iterable
from dataclasses import dataclass, field

from ansible_collections.rabbitry.stack.plugins.module_utils.checks.finding import Finding

from rabbitry import events, report
from rabbitry.deploy import failed_deploy
from rabbitry.errors import Fault, StackError
from rabbitry.events import unprinted
from rabbitry.hosts import proofs
from rabbitry.hosts.way_back import WayBack
from rabbitry.messages import trial
from rabbitry.report import Progress
from rabbitry.smoke import programs
from rabbitry.smoke.proof import Result, prove
from rabbitry.stack.environment import Environment
from rabbitry.stack.model import Stack

# The exit codes when the release is in use: tasks were killed for it, or none of its tasks has succeeded.
KILLED, NO_SUCCESS = 3, 4


@dataclass
class Attempt:
    """One run of a command that may put new releases in use; the hosts record them under the name `run`."""

    environment: Environment
    run: str
    despite_failures: bool = False
    verbose: bool = False
    switches: list[events.Result] = field(default_factory=list)
    """The results of the hosts that have switched to a release, and can go back."""
    result: Result = field(default_factory=Result)

    def listener(self, progress: Progress) -> Callable[[events.Event], None]:
        """A function that shows each event of the hosts, and keeps their `switches`."""

        def hear(event: events.Event) -> None:
            progress.hear(event)
            if isinstance(event, events.Result) and event.switched:
                self.switches.append(event)

        return hear

    def send_test_tasks(self, stack: Stack, progress: Progress) -> None:
        """Send a task through each queue, and judge busy workers by the application's own tasks."""
        self.result = prove(
            self.environment,
            stack,
            progress,
            trusts_long_tasks=not self._overdue(),
            is_excused=lambda task: self.despite_failures or task in self._excused(),
        )

    def check_programs(self, stack: Stack, progress: Progress) -> list[Finding]:
        """Watch the programs; one that failed before the new release too only adds a doubt."""
        failed_before = {(one.host, name) for one in self.switches for name in one.failed_before}

        def is_excused(place: tuple[str, str]) -> bool:
            return self.despite_failures or place in failed_before

        findings = programs.check(self.environment, stack, progress, is_excused=is_excused)
        for finding in (one for one in findings if not one.blind and is_excused((one.host, one.subject))):
            before = ", as it did before" if (finding.host, finding.subject) in failed_before else ""
            # A page that fails refutes no release, so it needs no excuse.
            if before or finding.slug != "celery/page_failing":
                self.result.doubts.append(f"`{finding.subject}` keeps failing{before}")
                unprinted.drop(Fault("", subject=finding.subject))
        return findings

    def go_back(self, back: WayBack, faults: Iterable[Fault]) -> list[Fault]:
        """Give all hosts their former release after these `faults`, and return the faults that say so."""
        return failed_deploy.roll_back(back, [*faults, *self._overdue()], verbose=self.verbose)

    def give_verdict(self, running: list[str], killed: Iterable[Fault] = ()) -> None:
        """Record whether the release is proven, and end with the sentences about what is `running`. Raises
        StackError if no task has succeeded although some should have, or if tasks were `killed`.
        """
        result, faults = self.result, list(killed)
        kinds = {note.kind for switch in self.switches for note in switch.notes}
        result.doubts += ["a task looks worse than before"] if "in_doubt" in kinds else []
        if result.has_succeeded is False:
            result.failures += ["a smoke task has not run"] if "smoke_task_waits" in kinds else []
            result.failures += [f"`{task}` hangs, as it did before" for task in self._excused()]
        if self.switches:
            proofs.remember(self.environment, self.run, is_proven=not (result.doubts or result.failures))
        if result.failures:
            report.line()
            message = "no task has succeeded on the new workers"
            faults.append(Fault(message, "./inv tasks --failed", tuple(result.failures)))
            raise StackError.of(faults, NO_SUCCESS, running)
        if faults:
            result.print_if_unproven()
            raise StackError.of(faults, KILLED, running)
        if not result.print_if_unproven(*running) and running:
            report.line("\n" + "\n".join(running))

    def _excused(self) -> list[str]:
        return [task for task, runs in trial.judged(self.switches).items() if runs["is_excused"]]

    def _overdue(self) -> list[Fault]:
        """A fault for each task of which most runs took far longer than usual, and have not ended."""
        return [
            Fault(
                f"`{task}` is still running long after its usual time in {runs['overdue']:,} of "
                f"{begun:,} runs",
                "./inv deploy --despite-failures   # deploys it anyway",
            )
            for task, runs in trial.judged(self.switches).items()
            if 2 * runs["overdue"] > (begun := runs["ended"] + runs["running"])
        ]


def forget_calls_for_deploy() -> None:
    """Drop the warnings that ask for a deployment, which were about the time before this one."""
    unprinted.add([warning for warning in unprinted.take() if warning.kind != "needs_deploy"])
