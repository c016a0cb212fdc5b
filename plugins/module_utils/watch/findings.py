"""Turns findings into alerts: one when a finding has lasted, again after four hours, and when it is over."""

from __future__ import annotations

import json
from collections.abc import Collection, Mapping, Sequence
from dataclasses import asdict, dataclass, field, replace
from pathlib import Path
from typing import Any

from ..checks.finding import SEVERITIES, Finding
from ..checks.judge import CRASHED, Judge
from ..host import files

SCHEMA = 1
# Seconds after which an alert is repeated, and for which a problem must be gone to be over.
AGAIN = 4 * 3600.0
CALM = 25.0


@dataclass(frozen=True)
class Alert:
    """A finding for which the watcher has sent an alert; times are in seconds since 1970.

    `gone` is 0 while the finding lasts. `stalled` is the service of a worker that a restart gets going again.
    """

    slug: str
    subject: str
    wrong: str
    command: str
    since: float
    told: float
    gone: float = 0.0
    stalled: str = ""
    task_ids: Sequence[str] = ()
    """The tasks that were in the finding when it was sent."""
    seen_without: Sequence[str] = ()
    """The sources of evidence that its check does not need: it was found while they gave no answer."""

    @property
    def key(self) -> str:
        """The key that identifies the alert, which equals that of its finding."""
        return Finding("", slug=self.slug, subject=self.subject).key

    def as_finding(self, host: str) -> Finding:
        """A finding on `host` that stands for the alert when the judge looks for causes."""
        return Finding("", slug=self.slug, service=self.subject, host=host)


@dataclass(frozen=True)
class News:
    """The alerts of one poll: new problems, lasting ones, and those that are over."""

    new: tuple[Alert, ...] = ()
    again: tuple[Alert, ...] = ()
    over: tuple[Alert, ...] = ()

    def __bool__(self) -> bool:
        return bool(self.new or self.again or self.over)


@dataclass
class Alerts:
    """The watcher's alerts: `told` are the open ones, `since` the problems that have no alert yet."""

    told: dict[str, Alert] = field(default_factory=dict)
    since: dict[str, float] = field(default_factory=dict)

    @classmethod
    def read(cls, path: Path) -> Alerts:
        """Load the open alerts that an earlier watcher saved; there are none if the file is missing or
        damaged.
        """
        try:
            document = json.loads(files.read(path) or b"")
            found = {key: Alert(**fields) for key, fields in document["told"].items()}
            return cls(found) if document["schema"] == SCHEMA else cls()
        except (ValueError, KeyError, TypeError, AttributeError):
            return cls()

    def document(self) -> dict[str, Any]:
        """The open alerts as the JSON document that `read` loads."""
        return {"schema": SCHEMA, "told": {key: asdict(alert) for key, alert in self.told.items()}}

    def pause(self) -> None:
        """Forget the problems that have no alert yet, since a running command may be their cause. The delay
        before their alert starts again.
        """
        self.since.clear()

    def update(
        self,
        findings: Sequence[Finding],
        now: float,
        judge: Judge,
        busy: Collection[str] = (),
        silent: Collection[str] = (),
    ) -> News:
        """Update the alerts with the findings of one poll; returns the alerts that are new, due again or
        over. Of two findings with the same key the first counts.

        An alert is not over while something hides it, while its service is `busy`, which is starting or
        stopping, while its check crashes, or while a source of evidence is `silent` that its check may need.
        """
        every = {finding.key: finding for finding in reversed(findings)}
        shown = {
            cause.key: cause
            for cause in judge.causes([finding for finding in findings if every[finding.key] is finding])
        }
        crashed = {finding.subject for finding in findings if finding.slug == CRASHED}
        self.since = {key: self.since.get(key, now) for key in shown if self._is_new(shown[key])}
        new = {
            key: Alert(
                *(finding.slug, finding.subject, finding.wrong, finding.command, self.since[key], now),
                task_ids=finding.task_ids,
            )
            for key, finding in sorted(shown.items(), key=lambda item: SEVERITIES.index(item[1].severity))
            if key in self.since and now - self.since[key] >= self._patience(finding, every, judge)
        }
        again, over = [], []
        for key, alert in (self.told | new).items():
            if finding := every.get(key):
                stalled = finding.service if finding.stalled else ""
                without = sorted({*alert.seen_without, *silent})
                alert = replace(
                    alert, wrong=finding.wrong, command=finding.command, stalled=stalled, seen_without=without
                )
            is_unknown = alert.subject in busy or alert.slug in crashed or {*silent} - {*alert.seen_without}
            if is_unknown or any(judge.cause_of(alert.as_finding(one.host), [one]) for one in findings):
                is_due = key in shown and now - alert.told >= AGAIN
                self.told[key] = replace(alert, gone=0.0, told=now if is_due else alert.told)
                again += [self.told[key]] if is_due else []
            elif not alert.gone:
                self.told[key] = replace(alert, gone=now)
            elif now - alert.gone >= CALM:
                over.append(self.told.pop(key))
        self.since = {key: since for key, since in self.since.items() if key not in new}
        return News(tuple(self.told[key] for key in new), tuple(again), tuple(over))

    def _patience(self, finding: Finding, present: Collection[str], judge: Judge) -> float:
        """Seconds that a finding must last; longer if its cause has an alert and has just gone.

        Tasks that waited for a worker are still there for a moment when that worker is back.
        """
        gone = [alert.as_finding(finding.host) for key, alert in self.told.items() if key not in present]
        return max(finding.patience, CALM) if judge.cause_of(finding, gone) else finding.patience

    def _is_new(self, finding: Finding) -> bool:
        """Whether a finding has no alert yet, or is about a task that its alert did not have."""
        return finding.key not in self.told or not {*finding.task_ids} <= {*self.told[finding.key].task_ids}


def write_document(path: Path, document: Mapping[str, Any]) -> None:
    """Replace a file of the watcher, which only its own account can read."""
    files.write(path, (json.dumps(document, indent=1) + "\n").encode(), 0o600)
