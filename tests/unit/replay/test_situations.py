"""The situations of the long ledger test happen to simulated workers, and `status` has the same findings."""

from __future__ import annotations

import random
import signal
from types import SimpleNamespace

import pytest

from tests.flow.watch.ledger import situations
from tests.flow.watch.ledger.situations import SITUATIONS
from tests.unit.shared.simulations.workers import HANGS, Run, Site

# The thresholds of the long test.
WAIT, LONGEST_TASK = 10, 16
STALLED, WAITING, UNCONSUMED = "queue_stalled", "tasks_waiting", "queue_not_consumed"
# {situation: its findings}. With the usual threshold, tasks that are only late are no finding.
FINDINGS = {
    "an_idle_night": [],
    "a_burst_after_an_idle_night": [],
    "a_backlog_that_drains": [WAITING],
    "long_tasks_with_others_behind": [WAITING],
    "countdowns": [],
    "a_slow_rate_limit": [WAITING],
    "retries": [],
    "one_of_two_processes_hangs": [WAITING],
    "two_workers_share_a_backlog": [WAITING],
    "new_code_during_a_backlog": [WAITING],
    "quick_tasks_behind_long_ones": [WAITING],
    "thousands_of_quick_tasks": [WAITING],
    "a_request_without_a_timeout": [STALLED],
    "a_deadlock_with_few_tasks_behind": [STALLED],
    "a_task_waits_for_its_subtask": [STALLED],
    "a_signal_handler_hangs": [STALLED],
    "the_pool_is_frozen": [STALLED],
    "the_worker_is_frozen": [STALLED],
    "the_worker_is_killed_in_a_task": ["task_lost"],
    "the_consumer_was_cancelled": [UNCONSUMED],
    "a_routed_queue_has_no_worker": [UNCONSUMED],
    "a_misspelt_queue": [UNCONSUMED],
    "one_queue_hangs_and_another_moves": [STALLED, WAITING],
    "a_hanging_worker_keeps_what_it_has_reserved": [STALLED],
    "a_forgotten_worker_of_another_project": ["outside_worker"],
}
# These need no workers, and have quick tests of their own: those of the attempts, of beat's entries, and of
# repeated tasks. Situations with a page or a schedule are among them too.
WITHOUT_WORKERS = ("the_broker_blocks_senders", "a_countdown_beyond_the_visibility_timeout")


class Project:
    """What a situation may do to a project, done to a simulated site."""

    def __init__(self, site, situation, folder):
        self.site, self.folder, self.random, self.pause = site, folder, random.Random(1), site.pause
        self.app = SimpleNamespace(control=self)
        for number, option in enumerate(situation.workers):
            site.start(f"w{number}", tuple(option.split()[1].split(",")), situation.processes)

    def send(self, count, task="work", queue="celery", seconds=0.01, countdown=0, **_):
        def run(_, message):
            if task == "flaky" and message.request_dict.get("retries", 0) < 2:
                return Run(state="RETRY")
            return Run(HANGS if hangs else seconds)

        hangs, pace = (self.folder / "handler-hangs").exists(), 15 if task == "limited" else 0
        self.site.send(count, run, f"shop.{task}", queue, countdown, rate_limit=pace)

    def cause(self, task, queue="celery"):
        self.site.send(1, Run(HANGS), f"shop.{task}", queue)
        self.pause(3)

    def save_code(self):
        (worker,) = self.site.workers
        worker.stop()
        worker.successor()

    def start_stranger(self):
        self.site.strangers.append("old@web1")

    def cancel_consumer(self, *_, **__):
        self.site.workers[0].consumer.queues = [SimpleNamespace(name="rabbitry.ticks", routing_key="ticks")]
        return True

    def worker_pid(self):
        return "worker"

    def children(self, _):
        return ["child"]

    def kill(self, process, number):
        worker = self.site.workers[0]
        if number == signal.SIGSTOP:
            worker.is_frozen, worker.has_frozen_pool = process == "worker", process == "child"
        elif process == "worker":
            worker.kill()
            worker.successor()


def test_each_situation_with_workers_is_replayed():
    own = {name for name, one in SITUATIONS.items() if not (one.has_page or "beat_schedule" in one.settings)}
    assert own == {*FINDINGS, *WITHOUT_WORKERS}


@pytest.mark.parametrize("broker", ["redis", "rabbitmq"])
@pytest.mark.parametrize("name", FINDINGS)
def test_status_has_the_findings_of_the_situation(monkeypatch, tmp_path, name, broker):
    site, situation = Site(monkeypatch, broker), SITUATIONS[name]
    site.alerts, site.longest_task = {"wait_seconds": WAIT}, LONGEST_TASK
    # As in the long test, only some senders say when they sent a task.
    site.tells_when_sent = list(FINDINGS).index(name) % 2 == site.is_redis
    project = Project(site, situation, tmp_path)
    monkeypatch.setattr(situations, "os", project)
    site.pause(30)
    situation.happen(project)
    site.pause(max(1, situation.before_look))
    assert site.findings() == FINDINGS[name]
    if FINDINGS[name] == [WAITING]:
        site.alerts = {}
        assert site.findings() == []
