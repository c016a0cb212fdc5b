"""What the page shows beside the present: outcomes by minute and hour, queues, deployments and alerts."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field

from ansible_collections.rabbitry.stack.plugins.module_utils.outcomes.record import Outcomes
from ansible_collections.rabbitry.stack.plugins.module_utils.watch.documents import NO_REPORT, Report

from rabbitry.hosts import ask
from rabbitry.hosts.releases import SHORT, ReleaseHistory
from rabbitry.stack.environment import Environment
from rabbitry.stack.model import Stack
from rabbitry.status.charts import Mark, clock
from rabbitry.status.health import Overview

# (seconds since 1970, messages, consumers)
Samples = Sequence[tuple[int, int, int]]
# Alerts on the page.
ALERTS = 12
# Seconds within which the hosts' switches to one release are one deployment.
ROLLOUT = 1800


@dataclass(frozen=True, order=True)
class Sent:
    """An alert that a host's watcher has sent; `state` is new, again or over."""

    time: float
    host: str
    state: str
    sentence: str


@dataclass(frozen=True)
class History:
    """The history for the status page: task `outcomes` by application, `queues` with their lengths over time
    by "vhost/queue", and the alerts, newest first.
    """

    outcomes: Mapping[str, Outcomes] = field(default_factory=dict)
    queues: Mapping[str, Samples] = field(default_factory=dict)
    alerts: Sequence[Sent] = ()

    @classmethod
    def read(cls, environment: Environment, stack: Stack) -> History:
        """Read the history of tasks, queues and alerts from the hosts; raises StackError if none answers."""
        records = ask.all_hosts(environment, stack, "evidence.tasks", ("redis",))[0].values()
        answers = ask.all_hosts(environment, stack, "watch.report", ())[0] if stack.watched else {}
        reports: dict[str, Report] = {host: NO_REPORT | answer for host, answer in answers.items()}
        queues: dict[str, list[tuple[int, int, int]]] = {}
        for answer in reports.values():
            for name, samples in answer["queues"].items():
                # Of several brokers another one may have counted for some time.
                queues[name] = sorted(
                    [*queues.get(name, ()), *((moment, most, fewest) for moment, most, fewest in samples)]
                )
        alerts = [
            Sent(message["time"], host, finding["state"], finding["wrong"])
            for host, answer in reports.items()
            for message in answer["messages"]
            for finding in message["findings"]
        ]
        record: Mapping[str, object] = next(filter(None, records), {})
        outcomes = {name: Outcomes.from_data(of_app) for name, of_app in record.items()}
        return cls(outcomes, queues, sorted(alerts, reverse=True)[:ALERTS])


def deployments(overview: Overview, app: str) -> list[Mark]:
    """A mark for each deployment of an application, at the time of its first host."""
    marks: list[Mark] = []
    seen: dict[tuple[str, str, str], list[tuple[float, str]]] = {}
    uses = [
        (use, host)
        for host, releases in overview.releases.items()
        if app in releases
        for use in ReleaseHistory.read(releases[app]).uses
    ]
    for use, host in sorted(uses, key=lambda pair: pair[0].since):
        earlier = seen.setdefault((use.release, use.by, use.run), [])
        if not any(other != host and use.since - since < ROLLOUT for since, other in earlier):
            earlier.append((use.since, host))
            release, result = use.release[:SHORT], f", rolled back: {use.failed}" if use.failed else ""
            marks.append(
                Mark(
                    use.since, release, f"{clock(use.since)} {use.by} of {release}{result}", bool(use.failed)
                )
            )
    return marks
