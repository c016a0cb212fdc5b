"""Whether the work flows, from one look: stalled queues, long tasks, stray tasks and outside workers."""

from __future__ import annotations

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.checks.finding import Finding
from ansible_collections.rabbitry.stack.plugins.module_utils.checks.problems.catalog import judge_of
from ansible_collections.rabbitry.stack.plugins.module_utils.host.layout import TEMPORARY

from rabbitry.commands.diagnosis import status
from rabbitry.stack.model import Stack
from rabbitry.status import terminal
from tests.unit.shared.evidence.flow import behind, seen, worker
from tests.unit.shared.evidence.quick import NOW, PORT, WORKER, broker, with_queue
from tests.unit.shared.evidence.task_record import entry, work

STALLED, OUTSIDE, UNCONSUMED = "celery/queue_stalled", "celery/outside_worker", "celery/queue_not_consumed"


def slugs(*workers, **parts):
    return [finding.slug for finding in seen(*workers, **parts).findings]


def shown(overview, capsys):
    terminal.show(overview, status.faults_of(overview), NOW)
    return capsys.readouterr().out


DEV = {"servers_only": True, "workers": [], "queues": [], "beat": None, "flower": None}
HOLDS = with_queue("default", ready=9, unacknowledged=8, consumers=1)


@pytest.mark.parametrize("app", [{}, DEV], ids=["on servers", "under dev"])
def test_tasks_behind_processes_that_all_hang_are_a_finding(app):
    (found,) = seen(worker(900, 390, reserved=8), answer=broker(64), app=app).findings
    assert (found.slug, found.evidence[0]) == (STALLED, "shop.fetch for 15 min")
    assert found.wrong == (
        "tasks are stuck: 64 tasks wait in `default` for `default@web1`, which has run `shop.fetch` and 1 "
        "more for 6 min 30 s"
    )


@pytest.mark.parametrize(
    ("workers", "answer"),
    [
        pytest.param([worker(400, 400, reserved=1)], broker(), id="only a reserved task waits"),
        pytest.param([worker(400, 400, reserved=3), worker(1, name="b@web2")], broker(), id="another moves"),
        pytest.param([worker(quiet=400)], broker(5), id="a consumer that takes nothing"),
        pytest.param([worker(quiet=400, reserved=4)], HOLDS, id="a pool that begins nothing"),
        pytest.param([worker(quiet=400, is_silent=True)], HOLDS, id="a frozen worker"),
    ],
)
def test_each_standstill_is_a_finding_whatever_its_cause(workers, answer):
    assert slugs(*workers, answer=answer) == [STALLED]


@pytest.mark.parametrize(
    ("workers", "parts"),
    [
        pytest.param([worker(quiet=30000)], {}, id="an idle night"),
        pytest.param([worker(9000, 9000)], {}, id="nothing waits behind long tasks"),
        pytest.param([worker(9000, 2)], {"answer": broker(10**5)}, id="a backlog drains"),
        pytest.param([worker(900, 900), worker(1, name="b@web2")], {"answer": broker(9)}, id="another moves"),
        pytest.param([worker(900, 900)], {"answer": broker(9), "app": {"longest_task": 3600}}, id="allowed"),
        pytest.param([worker(900, 900)], {"answer": broker(9), "alerts": {"ignore": ["shop.*"]}}, id="task"),
        pytest.param(
            [worker(900, 900)], {"answer": broker(9), "alerts": {"ignore": ["default"]}}, id="queue"
        ),
        pytest.param([worker(quiet=900)], {"answer": HOLDS}, id="another consumer takes the tasks"),
    ],
)
def test_healthy_work_is_no_finding_and_is_checked(workers, parts):
    overview = seen(*workers, **parts, queue_history={"waits": {"app": {"default": 15.0}}})
    assert (overview.findings, overview.not_checked) == ([], [])


def test_of_a_long_task_status_says_what_is_known(capsys):
    overview = seen(worker(130, 120, reserved=2), answer=broker(10), flow=behind(held={"default": 90}))
    text = " ".join(shown(overview, capsys).split())
    assert text.startswith(
        "local: nothing wrong; no task has finished in the last hour, longest wait 90 s note: 10 tasks "
        "wait in `default` for `default@web1`, which has run `shop.fetch` and 1 more for 2 min"
    )


@pytest.mark.parametrize(
    "workers", [[worker(quiet=900)], []], ids=["a rate limit may hold the tasks", "no record"]
)
def test_a_queue_that_cannot_be_judged_is_in_the_first_line(workers, capsys):
    text = shown(seen(*workers, answer=HOLDS), capsys)
    assert text.startswith("local: no findings; not checked: the waiting time in the queue `default`;")
    assert "nothing wrong" not in text


def test_without_the_record_of_tasks_the_first_line_says_so(capsys):
    text = shown(seen(app={"task_outcomes": False}, answer={**broker(), "left_out": "no API"}), capsys)
    assert text.startswith("local: no findings; not checked: task outcomes and 1 more; no task waits\n")


def test_a_known_cause_and_the_watchers_count_add_no_second_finding():
    hangs = {"answer": broker(9), "queue_history": {"waits": {"app": {"default": 400.0}}}}
    assert slugs(worker(400, 400), **hangs) == [STALLED]
    assert slugs(worker(400, 400), **hangs, services={WORKER: {"frozen": True}}) == ["celery/worker_frozen"]


def test_in_redis_the_record_shows_a_cancelled_consumer(monkeypatch):
    monkeypatch.setattr(Stack, "has_amqp", False)
    assert slugs(worker(quiet=1, queues=["rabbitry.ticks"]), answer=broker(5)) == [UNCONSUMED]
    assert not slugs(worker(quiet=1), answer=broker(5))


def test_under_dev_a_queue_without_a_worker_is_a_finding():
    (found,) = seen(worker(quiet=1), answer=with_queue("reports", ready=1), app=DEV).findings
    assert found.slug == UNCONSUMED and found.command.startswith("./inv dev")


def test_while_dev_starts_the_workers_a_backlog_is_not_checked():
    overview = seen(answer=broker(9, 0), flow={"is_starting": True}, app=DEV)
    assert not overview.findings and overview.document()["unseen"] == {
        "the waiting time in the queue `default`": "`dev` is starting the workers"
    }


def test_tasks_in_another_place_are_a_finding():
    strays = [{"place": "the virtual host `/`", "queue": "celery", "waiting": 1}]
    (found,) = seen(flow={"strays": strays}, app=DEV).findings
    assert found.wrong == "no worker consumes from the queue `celery` of the virtual host `/` (1 waiting)"


def consumed_by(*ports):
    answer = broker(consumers=len(ports))
    others = [one for one in answer["consumers"] if one["queue"] != "default"]
    return {
        **answer,
        "consumers": others + [{"vhost": "app", "queue": "default", "peer": one} for one in ports],
    }


@pytest.mark.parametrize("app", [{}, DEV], ids=["on servers", "under dev"])
def test_a_consumer_that_is_no_worker_is_a_finding_unless_it_is_allowed(app):
    two, ours = {"answer": consumed_by(PORT, 50000), "app": app}, worker(quiet=1)
    assert slugs(ours, **two) == [OUTSIDE]
    assert not slugs(ours, **two, alerts={"outside_workers": 1})
    assert not slugs(worker(quiet=1, age=3), **two), "the broker may still count the process before it"
    assert not slugs(ours, **two, run={"at_work": True}), "a deployment"
    assert not slugs(ours, answer=consumed_by(PORT, PORT), app=app), "it replaces its consumer"


def test_a_worker_that_root_has_started_is_one_problem_and_not_two():
    overview = seen(worker(quiet=1), answer=consumed_by(PORT, 50000))
    (outside,) = overview.findings
    as_root = Finding("`celery worker` (pid 7) runs as root", slug="host/daemon_as_root", host=outside.host)
    assert judge_of(overview.stack).causes([outside, as_root]) == [as_root]


def test_the_temporary_worker_of_a_deployment_is_one_of_the_stacks():
    temporary = worker(quiet=1, name=f"default{TEMPORARY}@web1")
    assert not slugs(worker(90, 90), temporary, answer=consumed_by(PORT, 50000))


def test_a_worker_without_queues_is_a_finding_unless_its_temporary_worker_has_them():
    others = consumed_by(50000)
    finishing, temporary = worker(900) | {"queues": []}, worker(quiet=1, name=f"default{TEMPORARY}@web1")
    assert slugs(finishing, answer=others) == [UNCONSUMED]
    assert not slugs(finishing, temporary, answer=others)


def test_in_redis_the_clients_that_wait_are_compared_with_the_workers():
    assert slugs(worker(quiet=1), flow={"readers": 2}, app=DEV) == [OUTSIDE]
    assert not slugs(worker(quiet=1), flow={"readers": 1}, app=DEV)
    assert not slugs(flow={"readers": 2}, app=DEV), "the developer runs the workers without `dev`"


@pytest.mark.parametrize("app", [{}, DEV], ids=["on servers", "under dev"])
def test_an_overdue_entry_of_the_schedule_is_a_finding(app):
    assert slugs(worker(), app=app, work=work({}, [entry(last=-600)])) == ["beat/entry_overdue"]
    assert slugs(worker(), app=app, work=work({}, [entry(last=-5)])) == []


@pytest.mark.parametrize("app", [{}, DEV], ids=["on servers", "under dev"])
@pytest.mark.parametrize(
    ("ready", "flow", "line"),
    [
        (0, behind(), "nothing wrong; no task has finished in the last hour, no task waits"),
        (
            87,
            behind(held={"default": 360}),
            "1 finding; no task has finished in the last hour, longest wait 6 min",
        ),
        (0, behind(held={"": 360}), "1 finding"),
        (87, behind(heads={"default": (360, 361)}), "1 finding"),
        (0, behind(heads={"default": (360, 361)}), "nothing wrong"),
        (87, behind(heads={"default": (20, 21)}, full_for=9000, received=9), "nothing wrong"),
        (87, behind(heads={"default": (1, 400)}), "no findings; not checked: the wait"),
        (87, {**behind(heads={"default": (1, 2)}), "oldest": {"default": 400}}, "1 finding"),
        (
            99828,
            behind(full_for=400, received=4000),
            "1 finding; no task has finished in the last hour, longest wait 7 min",
        ),
        (
            99828,
            behind(full_for=40, received=400),
            "nothing wrong; no task has finished in the last hour, longest wait 40 s",
        ),
        (9, behind(full_for=400, received=4000), "no findings; not checked: the wait"),
    ],
)
def test_the_oldest_task_of_a_queue_that_moves_is_judged_without_the_watcher(app, ready, flow, line):
    overview = seen(worker(1, 2), answer=broker(ready), flow=flow, app=app)
    assert overview.verdict(len(overview.findings)).line.startswith(line)
    assert {finding.slug for finding in overview.findings} <= {"celery/tasks_waiting"}


BACKLOG = behind(full_for=400, received=4000)


@pytest.mark.parametrize(
    ("age", "flow", "found", "unseen"),
    [
        (2, BACKLOG, ["celery/tasks_waiting"], 0),
        (2, behind(full_for=40, received=400), [], 0),
        (2, {}, [], 1),
        (2, {"backlogs": {"other@web1": BACKLOG["backlogs"]["default@web1"]}}, [], 1),
        (900, BACKLOG, [UNCONSUMED], 0),
        (900, {}, [UNCONSUMED], 0),
    ],
)
def test_the_record_of_its_last_process_tells_what_waits_for_a_starting_worker(age, flow, found, unseen):
    overview = seen(answer=broker(99828, 0), flow=flow, services={WORKER: {"since": NOW - age}})
    assert ([finding.slug for finding in overview.findings], len(overview.unseen)) == (found, unseen)


@pytest.mark.parametrize("app", [{}, DEV], ids=["on servers", "under dev"])
@pytest.mark.parametrize(
    ("key", "slug"), [("send app", "celery/cannot_send"), ("page app/web", "celery/page_failing")]
)
def test_a_failed_attempt_is_a_finding_and_a_doubtful_one_is_not_checked(app, key, slug):
    assert slugs(app=app, attempts={key: {"fault": "no", "is_sure": True}}) == [slug]
    overview = seen(app=app, attempts={key: {"fault": "no", "is_sure": False}})
    assert not overview.findings and len(overview.unseen) == 1


@pytest.mark.parametrize(("watched_for", "found"), [(40, ["celery/tasks_waiting"]), (9000, [])])
def test_the_watchers_count_replaces_the_estimate_only_if_it_saw_the_backlog_begin(watched_for, found):
    overview = seen(
        worker(1, 2),
        answer=broker(99828),
        flow=behind(full_for=400, received=4000),
        queue_history={"waits": {"app": {"default": 30.0}}},
        services={"stack-watch": {"since": NOW - watched_for}},
    )
    assert [finding.slug for finding in overview.findings] == found


def test_a_measure_that_the_record_lacks_is_not_checked():
    assert list(seen(work={}).unseen) == ["task outcomes"]
    assert list(seen(work={"app": {"schedule": None}}).unseen) == ["the schedule"]
