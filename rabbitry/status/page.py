"""The page with a stack's state, as HTML that needs no other file, no network and no JavaScript."""

from __future__ import annotations

import time
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, field
from pathlib import Path

from ansible_collections.rabbitry.stack.plugins.module_utils.checks.finding import shown_name
from ansible_collections.rabbitry.stack.plugins.module_utils.checks.verdict import (
    FINDINGS,
    NOTHING_WRONG,
    Verdict,
)
from ansible_collections.rabbitry.stack.plugins.module_utils.messages.hints import printed
from ansible_collections.rabbitry.stack.plugins.module_utils.messages.phrases import counted

from rabbitry import report
from rabbitry.connections import connect
from rabbitry.errors import Fault
from rabbitry.stack.model import App
from rabbitry.status import services
from rabbitry.status.app_section import AppSection
from rabbitry.status.health import Overview
from rabbitry.status.history import History
from rabbitry.status.markup import Html, card, joined, table, tag, with_code
from rabbitry.status.work import AppWork

STYLE = Path(__file__).with_name("page.css")


@dataclass(frozen=True)
class Page:
    """The HTML page of `status --html`, which `str()` renders: all that `status` prints, and its history.
    `now` is in seconds since 1970.
    """

    overview: Overview
    findings: Sequence[Fault]
    now: float
    history: History = field(default_factory=History)

    def __str__(self) -> str:
        verdict = self.overview.verdict(len(self.findings))
        title = tag("title", f"{self.overview.stack.env}: {verdict.line}")
        body = "\n".join(
            [self._header(verdict), *self._findings(), *self._apps(), *self._alerts(), *self._services()]
        )
        return (
            '<!doctype html>\n<html lang="en">\n<head>\n<meta charset="utf-8">\n'
            '<meta name="viewport" content="width=device-width, initial-scale=1">\n'
            f"{title}\n<style>\n{STYLE.read_text(encoding='utf-8')}</style>\n</head>\n"
            f"<body>\n{body}\n</body>\n</html>\n"
        )

    def _header(self, verdict: Verdict) -> Html:
        stack = self.overview.stack
        kind = {FINDINGS: "bad", NOTHING_WRONG: "good"}.get(verdict.state, "dim")
        state = tag("span", verdict.line, css=f"verdict {kind}")
        hosts = counted(len(stack.hosts), "host")
        link = self._flower_link(stack.app) if len(stack.apps) == 1 else ""
        logins = " · default logins on" if stack.default_logins else ""
        about = tag("p", tag("span", f"{hosts}{logins} · {moment(self.now)}"), link)
        return tag("header", tag("h1", stack.env, " ", state), about, css="top")

    def _flower(self, app: App) -> str:
        """Flower's address as `up` prints it; "" without one."""
        if app.flower is None:
            return ""
        place = connect.reachable(self.overview.stack, app.flower)
        return f"http{'s' if app.flower.tls else ''}://{place}{app.flower.path}/"

    def _flower_link(self, app: App) -> str:
        return tag("a", "Flower", href=self._flower(app), css="button") if app.flower else ""

    def _findings(self) -> Iterator[str]:
        for finding in self.findings:
            detail = (tag("code", line, css="dim") for line in finding.log)
            hint = tag("pre", printed(report.completed(finding.hint))) if finding.hint else ""
            yield tag("section", tag("p", with_code(finding.message)), *detail, hint, css="finding")
        yield from (tag("p", with_code(sentence), css="dim") for sentence in self.overview.notes)

    def _apps(self) -> Iterator[str]:
        apps = self.overview.stack.apps
        for app in apps:
            if len(apps) > 1:
                yield tag("h2", shown_name(app), " ", self._flower_link(app))
            work = AppWork(self.overview, app, self.now)
            yield from AppSection(work, self.history, self._flower(app), self._advice()).parts()

    def _advice(self) -> str:
        stack = self.overview.stack
        if not stack.can("watcher"):
            return "The queues have no charts: a stack in containers has no watcher."
        advice = "For charts of the queues, write `stack_watch: true` in your group_vars and run `./inv up`."
        return "" if stack.watched else report.completed(advice)

    def _alerts(self) -> Iterator[str]:
        names_hosts = len(self.overview.stack.hosts) > 1
        rows = [
            tag(
                "li",
                tag("time", time.strftime("%-d %b, %H:%M", time.gmtime(alert.time))),
                tag("span", alert.state, css=f"verdict {'good' if alert.state == 'over' else 'bad'}"),
                tag("p", f"{alert.host}: " if names_hosts else "", with_code(alert.sentence)),
            )
            for alert in self.history.alerts
        ]
        if rows:
            yield card("Alerts that were sent", tag("ul", *rows, css="alerts"))

    def _services(self) -> Iterator[str]:
        yield tag("h2", "Hosts")
        cards = {
            part.title: card(part.title, table(part)) for part in services.tables(self.overview, self.now)
        }
        yield cards.pop("Services", "")
        yield tag("div", joined(*cards.values()), css="pair")


def moment(seconds: float) -> str:
    """A time for people: `20 December 2026, 14:03 UTC`."""
    return time.strftime("%-d %B %Y, %H:%M UTC", time.gmtime(seconds))
