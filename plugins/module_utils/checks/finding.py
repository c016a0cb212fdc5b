"""What a check finds."""

from __future__ import annotations

from dataclasses import KW_ONLY, dataclass

from ..stack.model import App, Stack
from .limits import NEVER, SHORT

# Worst first: the stack does not work, a part of it does not work, a part will soon stop working.
SEVERITIES = ("stops", "harms", "threatens")
# The beginnings of the subjects of findings about a queue, a task, an entry of the schedule and a worker.
QUEUE, TASK, ENTRY, WORKER = "queue ", "task ", "entry ", "worker "
# The name of the application in a stack without `stack_apps`.
DEFAULT_APP = "app"


def shown_name(app: App) -> str:
    """An application's name on screens: the one that the user has given it, or else its module."""
    return app.module if app.name == DEFAULT_APP else app.name


def subject_of(stack: Stack, kind: str, name: str) -> str:
    """The `subject` of a finding about a queue, task or schedule entry, such as `queue mail`. For a named
    application `of VHOST` is added.
    """
    return kind + (name if stack.app.name == DEFAULT_APP else f"{name} of {stack.app.vhost}")


@dataclass(frozen=True)
class Finding:
    """A problem on a host: `wrong` is one sentence with the thing and its value, `evidence` are log lines.

    A check sets the fields before `slug`; the judge adds the others from the problem's entry.
    """

    wrong: str
    evidence: tuple[str, ...] = ()
    _: KW_ONLY
    service: str = ""
    """The service that has the problem."""
    subject: str = ""
    """What tells it from others of its check, such as a queue or a node; by default the service."""
    own: bool = False
    """Whether no other problem can be its cause, as when a user stopped a service: it is always reported."""
    harmless: bool = False
    """Whether it cannot be the cause of other problems yet, as with a disk that is only nearly full."""
    unless: tuple[str, ...] = ()
    """It is only a symptom, and is left out if one of these services has a finding that says more."""
    lines: str = ""
    """Lines for the inventory that fix the problem, if the entry's fix does not."""
    command: str = ""
    """The command that fixes the problem; a check sets it if it depends on what was found."""
    by_hand: bool = False
    """Whether `command` is an instruction for the user, because the entry's fix does not help."""
    patience: float = SHORT
    """Seconds that it must last before the watcher alerts."""
    stalled: bool = False
    """Whether the service is a worker that a restart gets going again."""
    task_ids: tuple[str, ...] = ()
    """The tasks that it is about. Each further one gets an alert, also while an earlier alert is open."""
    why: str = ""
    """The reason; a check sets it if the entry's reason is not that of what was found."""
    is_symptom: bool = False
    """Whether it only says that a service fails, so that any hint from the facts is better than its own."""
    facts: tuple[str, ...] = ()
    """The lines on what differs and what the service's account cannot do; its error is in `evidence`."""
    slug: str = ""
    """The name of the check and of its entry, as in `redis/rdb_permission`."""
    cause: str = ""
    """The slug of the finding that explains this one, and whose command it has."""
    host: str = ""
    page: str = ""
    severity: str = "stops"
    blind: bool = False
    """Whether it only says that a check was not possible."""

    def __post_init__(self) -> None:
        """Leave out empty lines, which stand for lines that a log does not have."""
        object.__setattr__(self, "evidence", tuple(line for line in self.evidence if line))
        object.__setattr__(self, "facts", tuple(self.facts))
        object.__setattr__(self, "subject", self.subject or self.service)

    @property
    def key(self) -> str:
        """The key that identifies the finding on its host over time, even when its message changes."""
        return f"{self.slug} {self.subject}"


def not_checked(what: str, reason: str, command: str) -> Finding:
    """The finding that says that `what` could not be checked, because Rabbitry failed to read it. It reports
    no fault of the stack, and raises no alert.
    """
    wrong = f"{what} could not be checked"
    return Finding(wrong, (reason,), subject=what, command=command, patience=NEVER, blind=True)
