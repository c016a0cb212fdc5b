"""The long table of deployments, and warm-ups, on simulated workers: the same releases stay."""

from __future__ import annotations

from types import SimpleNamespace

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.host.layout import TEMPORARY
from ansible_collections.rabbitry.stack.plugins.module_utils.outcomes.proof import NOT_PROVEN, REFUTED
from ansible_collections.rabbitry.stack.plugins.module_utils.releases.drain import LONG
from ansible_collections.rabbitry.stack.plugins.module_utils.releases.history import Release
from ansible_collections.rabbitry.stack.plugins.module_utils.releases.trial import TasksFail, Trial
from ansible_collections.rabbitry.stack.plugins.module_utils.stack.model_settings import SmokeTask
from ansible_collections.rabbitry.stack.plugins.plugin_utils.stack.celery_settings import soft_limit

from rabbitry.smoke.own_tasks import OwnTasks
from tests.flow.outcomes.deployments import SETTINGS, TABLE, TRAFFIC
from tests.unit.shared.simulations.workers import HANGS, Run, Site

SECONDS = {"shop.check": 0.01, "shop.short": 0.5, "shop.long": 30}
LIMIT = SETTINGS["stack_longest_task"]


def shop(worker, message):
    """The code of the long test; a release is named after its kind of code."""
    if worker.release == "discarding" and message.name != "shop.check":
        return Run(0, "DISCARDED", "ContentDisallowed")
    if worker.release == "hanging":
        return Run(soft_limit(LIMIT), "FAILURE", "SoftTimeLimitExceeded")
    return (
        Run(0.01, "FAILURE", "AssertionError") if worker.release == "failing" else Run(SECONDS[message.name])
    )


class Deployment:
    """Replaces a site's worker in the order of a rollout, and answers the questions of its Trial."""

    def __init__(self, site, worker, smoke_tasks=(), first_tasks=lambda: None):
        self.site, self.worker, self.first_tasks = site, worker, first_tasks
        self.call, self.pairs = site.redis.call, site.redis.pairs
        self.trial, self.reason = Trial(self, smoke_tasks=smoke_tasks), ""

    def node(self, service):
        return f"{service.name}@web1"

    def begun(self, service):
        return next((one.begun for one in self.site.workers if one.name == service.name), None)

    def changes(self, _):
        return {}

    def run(self, task, patience):
        (message,), began = self.site.send(1, shop, task.name), self.site.now
        while not message.time_start and self.site.now < began + patience:
            self.site.pause(0.5)
        if not message.time_start:
            is_busy = any(one.running for one in self.site.workers)
            return {
                "state": "PENDING",
                "id": "1",
                "queue": "celery",
                "consumed": ["celery"],
                "is_busy": is_busy,
            }
        run = shop(self.site.workers[-1], message)
        return {"state": "STARTED" if run.seconds > task.timeout else run.state}

    def _started(self, worker):
        self.first_tasks()
        self.site.pause(0.5)
        return SimpleNamespace(name=worker.name)

    def keeps(self, release):
        """Whether the release stays."""
        site, old, trial, began = self.site, self.worker, self.trial, self.site.now
        try:
            trial.begin(Release(old.release, "v"), Release(release, "v"))
            trial.expect(SimpleNamespace(name=old.name))
            temporary, old.consumer.queues = None, []
            while old in site.workers and old.running:
                if not temporary and site.now > min(began, *(one.time_start for one in old.running)) + LONG:
                    temporary = site.start(old.name + TEMPORARY, old.declared, old.processes, release)
                    trial.watch(self._started(temporary))
                site.pause(0.5)
            if old in site.workers:
                old.stop()
            service = self._started(old.successor(release))
            if temporary:
                trial.count_temporary_worker()
                temporary.consumer.queues = []
                while temporary.running:
                    site.pause(1)
                temporary.stop()
            trial.watch(service)
            trial.run_smoke_tasks(service)
        except TasksFail as error:
            self.reason = str(error)
            return False
        return REFUTED not in self.last_check(began)

    def last_check(self, began):
        """The results of the check with which `deploy`, `up` and `restart` end."""
        tasks = OwnTasks(self.site.redis, self.site.now - began, lambda _: False)
        return [one.result for one in tasks.proofs([])]


@pytest.mark.parametrize("traffic", TABLE)
def test_each_cell_of_the_table(monkeypatch, traffic):
    site, kept, (task, number) = Site(monkeypatch), {}, TRAFFIC[traffic]
    worker = site.start(processes=2)
    site.send(2, shop, "shop.long")
    site.send(40, shop, "shop.short")
    site.pause(45)
    # As in the long test, each deployment has the earlier ones in its history.
    for code in TABLE[traffic]:
        if traffic == "stopped":
            worker.stop()
            site.now += 3600
        site.send(number, shop, f"shop.{task}")
        site.pause(15)
        kept[code] = Deployment(site, worker, [SmokeTask("shop.check", timeout=10)]).keeps(code)
        for one in list(site.workers):
            one.kill()
        site.queues.clear()
        worker = worker.successor("good")
        site.pause(5)
    assert kept == {code: stays for code, (stays, _) in TABLE[traffic].items()}


def with_model(monkeypatch, loads, usual=0.01):
    """Return a deployment for a worker whose first task has taken as long as `loads` says for its release."""

    def classify(worker, _):
        return Run(usual if worker.tally.runs.tasks["shop.work"].ended else loads[worker.release])

    site = Site(monkeypatch)
    worker = site.start()
    site.send(300 if usual < 1 else 3, classify)
    site.pause(loads["a"] + 30)
    return Deployment(site, worker, first_tasks=lambda: site.send(1, classify))


@pytest.mark.parametrize(
    ("old", "new", "usual", "stays"),
    [
        pytest.param(80, 80, 0.01, True, id="the same warm-up"),
        pytest.param(30, 85, 0.01, True, id="a longer warm-up"),
        pytest.param(30, HANGS, 0.01, False, id="a hang instead of the warm-up"),
        pytest.param(0.01, HANGS, 0.01, False, id="a quick task hangs"),
        pytest.param(8, HANGS, 8, False, id="a task of some seconds hangs"),
        pytest.param(8, 50, 8, True, id="a task of some seconds is slow once"),
    ],
)
def test_a_new_worker_may_warm_up_as_the_old_one_did(monkeypatch, old, new, usual, stays):
    deployment = with_model(monkeypatch, {"a": old, "b": new}, usual)
    assert deployment.keeps("b") is stays, deployment.reason


@pytest.mark.parametrize("has_warm_up", [True, False], ids=["today's record", "that of 1.5.0"])
@pytest.mark.parametrize(("first", "result"), [(80, NOT_PROVEN), (0.01, REFUTED)])
def test_a_restarted_worker_may_warm_up_too(monkeypatch, first, result, has_warm_up):
    loads = {"a": first}
    deployment = with_model(monkeypatch, loads)
    site, loads["a"] = deployment.site, HANGS
    if not has_warm_up:
        site.redis.hdel("rabbitry:outcomes:total", "shop.work\twarm-up")
    deployment.worker.stop()
    began = site.now
    deployment.worker.successor()
    deployment.first_tasks()
    site.pause(70)
    assert deployment.last_check(began) == [result]
    assert ("overdue" in site.first_line()) is (result == REFUTED)


@pytest.mark.parametrize(
    ("states", "is_ignored", "is_named"),
    [
        ([], False, False),
        (["FAILURE", "RETRY"], False, True),
        (["FAILURE", "FAILURE"], True, False),
        (["FAILURE", "SUCCESS"], False, False),
    ],
)
def test_the_last_check_names_tasks_that_have_run_without_any_success(
    monkeypatch, states, is_ignored, is_named
):
    site = Site(monkeypatch)
    site.start()
    for state in states:
        site.send(1, lambda *_, state=state: Run(0.01, state, "KeyError" * (state != "SUCCESS")))
    site.pause(3)
    found = OwnTasks(site.redis, 10, lambda _: False).failures(lambda _: is_ignored)
    assert [line.endswith("without a success") for line in found] == [True] * is_named
