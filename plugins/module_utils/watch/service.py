"""The service `stack-watch`: one process that looks at its host every 15 seconds for as long as it runs."""

from __future__ import annotations

import json
import signal
import sys
import threading
import time
from collections.abc import Mapping, Sequence
from contextlib import suppress
from dataclasses import replace
from pathlib import Path
from typing import Any, cast

from ..checks.finding import Finding
from ..checks.problems.catalog import judge_of
from ..facts.evidence import tasks
from ..facts.evidence.queue_history import was_interrupted
from ..facts.evidence.status import Memory
from ..host import files
from . import full_check, metrics
from . import quick_check as looks
from .dead_mans_switch import Switch
from .delivery import Courier
from .documents import SentMessage
from .findings import SCHEMA, Alerts, News, write_document
from .full_check import Examine, Rounds, examine
from .message import message, tasks_summary
from .quick_check import Look
from .restarts import Restarts
from .samples import FILE as SAMPLES
from .samples import Samples
from .settings import FILE, READY, STATE, Settings
from .targets import without_secrets

# Seconds between two looks.
PERIOD = 15.0
FINDINGS, TOLD = "findings.json", "told.json"
# Messages that `./inv watch` can show.
KEPT = 50
BUSY = ("starting", "stopping")
DEAD_LETTERS = ("celery/dead_letters", "celery/new_dead_letters")


class Watcher:
    """Checks each poll of a host, sends alerts and restarts stalled workers. `state` is the directory of its
    files.
    """

    def __init__(self, settings: Settings, state: Path = STATE, examine: Examine = examine) -> None:
        self.settings = settings
        self.judge = judge_of(settings.model)
        self.examine = examine
        self.state = state
        self.alerts = Alerts.read(state / FINDINGS)
        self.rounds = Rounds(settings, examine, time.time(), at_once=bool(self.alerts.told))
        self.restarts = Restarts(settings.restart)
        self.couriers = [Courier(target, self._delivered) for target in settings.notify]
        self.switch = Switch(settings.ping)
        self.page = metrics.Page()
        self.samples = Samples(state / SAMPLES)
        self._looked = 0.0

    def step(self, look: Look) -> News:
        """Process one poll: run the checks, send alerts, restart stalled workers and update the metrics.
        Returns the alerts that are new, repeated or over.
        """
        news = News()
        restarted: Mapping[str, str] = {}
        causes: Mapping[str, Finding] = {}
        if was_interrupted(self._looked, look.time):
            # What was seen before a sleep and right after it has not lasted for the time in between.
            self.alerts.pause()
        self._looked = look.time
        if look.verb:
            self.alerts.pause()
        else:
            busy = [name for name in look.services if look.state(name) in BUSY]
            found = self.settings.with_own_commands(self._findings(look))
            news = self.alerts.update(found, look.time, self.judge, busy, look.silent)
            # Before a restart takes the cause away.
            causes = self._causes(found) if news.new or news.again else {}
            due = self.restarts.due(self.alerts.told.values(), look)
            restarted = self.restarts.carry_out(due, look)
            for service, sentence in restarted.items():
                say(f"`{service}`: {sentence}")
        if news:
            self._tell(news, look, restarted, causes)
            self._keep(FINDINGS, self.alerts.document())
        told = self.alerts.told.values()
        # Dead letters may stay for days, and a switch that has failed already cannot tell of a dead host.
        wrong = "\n".join(alert.wrong for alert in told if alert.slug not in DEAD_LETTERS)
        self.switch.report("" if look.verb else wrong, time.monotonic())
        self.page.text = metrics.text(self.judge.stack, look, told, metrics.workers_seen(look))
        with suppress(OSError):  # the checks report a full disk
            self.samples.take(look, self.judge.stack)
        return news

    def _findings(self, look: Look) -> list[Finding]:
        """The findings of this poll, and those of the last full check, which are minutes old and so hide no
        others.

        The cause of a look's finding is part of that finding's alert, and gets no second one.
        """
        quick = self.judge.every(look.evidence)
        return quick + [
            replace(finding, harmless=True)
            for finding in self.rounds.findings(look)
            if finding.key in self.alerts.told
            or not any(self.judge.cause_of(other, [finding]) for other in quick)
        ]

    def _causes(self, found: Sequence[Finding]) -> dict[str, Finding]:
        """What `doctor` reports in place of a poll's findings, by their keys."""
        full = self.settings.with_own_commands(self.examine(self.settings) or ())
        return {symptom.key: cause for symptom in found if (cause := self.judge.cause_of(symptom, full))}

    def _tell(
        self, news: News, look: Look, restarted: Mapping[str, str], causes: Mapping[str, Finding]
    ) -> None:
        summary = tasks_summary(tasks.last_ends(self.settings.question), look, self.judge.stack)
        one = message(news, self.settings.model.env, self.settings.host, restarted, causes, summary)
        say(one.text)
        for courier in self.couriers:
            courier.take(one)
        kept: list[SentMessage] = [*history(self.state), {"time": time.time(), **one.document}]
        self._keep(TOLD, {"schema": SCHEMA, "told": kept[-KEPT:]})

    def _keep(self, name: str, document: Mapping[str, Any]) -> None:
        """Save a JSON document as the watcher's file `name`. An error is only logged, so that a full disk
        does not prevent the alert about it.
        """
        try:
            write_document(self.state / name, document)
        except OSError as error:
            say(f"`{self.state / name}` cannot be written: {error.strerror}")

    def _delivered(self, target: str, fault: str) -> None:
        if fault:
            say(f"the alert to {without_secrets(target)} was not delivered: {fault}")


def history(state: Path = STATE) -> list[SentMessage]:
    """The last alert messages that the watcher sent, oldest first; [] if their file cannot be read."""
    return cast("list[SentMessage]", files.json_or_empty(state / TOLD).get("told", []))


def say(text: str) -> None:
    """Write to the log of the service."""
    print(text, flush=True)


def main() -> None:
    """Poll the host until the service is stopped. A poll that fails is logged, and polling goes on."""
    if sys.argv[1:] == [full_check.OPTION]:
        return full_check.answer()
    settings = Settings.read(Path(sys.argv[1]) if len(sys.argv) > 1 else FILE)
    ended = threading.Event()
    signal.signal(signal.SIGTERM, lambda number, frame: ended.set())
    watcher = Watcher(settings)
    memory, due = Memory(), time.monotonic()
    server, obstacle = None, None
    while not ended.is_set():
        try:
            # After a boot the host may not have its address yet.
            server = server or watcher.page.serve(settings.bind, settings.port)
        except OSError as error:
            if error.strerror != obstacle:
                say(f"no metrics at port {settings.port}: {error.strerror}")
            obstacle = error.strerror
        try:
            watcher.step(looks.take(settings, memory))
        except Exception as error:  # whatever is wrong with one look, the next one comes
            say(f"this poll failed: {type(error).__name__}: {error}")
        if READY.exists():
            READY.touch()
        else:
            READY.write_text(json.dumps({"time": time.time()}), encoding="utf-8")
        due = max(due + PERIOD, time.monotonic())
        ended.wait(due - time.monotonic())


if __name__ == "__main__":
    main()
