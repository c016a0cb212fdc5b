"""What the checks make of quick evidence: causes, patience and commands, on one host and on several."""

from __future__ import annotations

from pathlib import Path
from typing import Any

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.checks.evidence import with_broker
from ansible_collections.rabbitry.stack.plugins.module_utils.checks.finding import Finding
from ansible_collections.rabbitry.stack.plugins.module_utils.checks.limits import NEVER
from ansible_collections.rabbitry.stack.plugins.module_utils.checks.problems import catalog
from ansible_collections.rabbitry.stack.plugins.module_utils.facts.evidence import queue_history
from ansible_collections.rabbitry.stack.plugins.module_utils.facts.sections.work import QueueChanges
from ansible_collections.rabbitry.stack.plugins.module_utils.stack.model import Stack

from tests.unit.shared.evidence.quick import (
    BEAT,
    JUDGE,
    NOW,
    WORKER,
    broker,
    quick,
    service,
    settings,
    with_queue,
)
from tests.unit.shared.evidence.typed import status_evidence, with_sections
from tests.unit.shared.stack.stack_document import application, document

HUNG = {"state": "unhealthy", "reason": "`ready` was not touched for 40 s"}
MEMORY = {"used_memory": 95, "maxmemory": 100, "maxmemory_policy": "noeviction"}


def found(*answers: dict[str, Any], plan: dict[str, Any] | None = None) -> list[Finding]:
    judge = catalog.judge_of(Stack.from_data(plan)) if plan else JUDGE
    return judge.findings(with_broker([status_evidence(one) for one in answers]))


def slugs(**given: Any) -> list[str]:
    return [one.slug for one in found(quick(**given))]


def test_the_catalog_has_every_file_of_checks() -> None:
    files = {path.stem for path in Path(catalog.__file__).parent.glob("*.py")}
    listed = {one.__name__.rpartition(".")[2] for one in catalog.FILES}
    assert files - listed == {"__init__", "catalog", "service"}


def test_queues_that_redis_carries_have_no_nodes() -> None:
    assert slugs(answer={**broker(), "nodes": []}) == []
    assert slugs(answer={**broker(5, 0), "nodes": []}) == ["celery/queue_not_consumed"]


def test_a_broker_that_does_not_know_its_free_disk_has_no_problem() -> None:
    assert slugs(answer=broker(disk_free="disk_free_monitoring_disabled", mem_used=None)) == []


def test_a_worker_that_ends_its_tasks_is_shown_and_neither_alerts_nor_gets_a_fix() -> None:
    (one,) = found(quick(services={WORKER: {"state": "stopping"}}))
    assert (one.slug, one.patience, one.by_hand) == ("celery/worker_down", NEVER, True)


@pytest.mark.parametrize(("ready", "begins"), [(0, "./inv fix "), (5, "declare `default` as classic")])
def test_a_queue_of_another_type_gets_the_fix_only_if_that_can_replace_it(ready: int, begins: str) -> None:
    answer = broker(ready, 0)
    answer["queues"][0]["type"] = "classic"
    (one,) = found(quick(answer=answer))
    assert one.command.startswith(begins)


def test_a_broker_that_is_gone_hides_what_follows() -> None:
    down = {name: {"state": "failed"} for name in ("rabbitmq-server", WORKER, BEAT, "stack-flower")}
    assert slugs(services=down, answer={"fault": "refused"}) == ["rabbitmq/node_down"]


def test_a_silent_server_gives_way_to_a_finding_that_says_why() -> None:
    silent = status_evidence(quick(answer={"fault": "refused"}))
    node = {"node": {"plugins": []}, "fault": "refused"}
    full = with_sections(silent, rabbitmq=node)
    assert [one.slug for one in JUDGE.findings([full])] == ["rabbitmq/management_disabled"]


def test_a_quick_request_that_timed_out_counts_for_nothing_beside_a_full_answer() -> None:
    late = status_evidence(quick(answer={"fault": "timed out"}, backend={"fault": "timed out"}))
    full = {"rabbitmq": {"queues": broker()["queues"]}, "redis": {"keys": 0}}
    assert JUDGE.findings([with_sections(late, **full)]) == []


@pytest.mark.parametrize("full", [{"answer": broker(disk_free=3e8)}, {"backend": {"memory": MEMORY}}])
def test_a_server_that_is_nearly_full_hides_no_worker(full: dict[str, Any]) -> None:
    assert "celery/no_answer" in slugs(services={WORKER: HUNG}, **full)


def test_a_redis_that_is_nearly_full_names_its_variable_and_is_not_restarted() -> None:
    (one,) = found(quick(backend={"memory": MEMORY}))
    assert one.by_hand and "`redis_max_memory`" in one.command and one.command.endswith("./inv up")


def test_a_full_redis_hides_workers_that_cannot_store_results() -> None:
    full = {"memory": {**MEMORY, "used_memory": 100}}
    assert slugs(services={WORKER: HUNG}, backend=full) == ["redis/out_of_memory"]


def test_a_server_that_reads_its_data_after_a_boot_gets_time() -> None:
    patience = {
        state: found(quick(services={"rabbitmq-server": {"state": state}}))[0].patience
        for state in ("starting", "failed")
    }
    assert patience == {"starting": 300, "failed": 60}


@pytest.mark.parametrize("started", [WORKER, "rabbitmq-server"])
def test_a_worker_gets_time_to_connect(started: str) -> None:
    assert slugs(services={started: {"since": NOW - 5}}, answer=broker(5, 0), tick=NOW - 900) == []


def test_beat_is_not_blamed_for_ticks_that_wait_or_cannot_be_noted() -> None:
    held = with_queue("rabbitry.ticks", consumers=2, unacknowledged=1)
    assert slugs(tick=NOW - 100, answer=held) == []
    assert slugs(tick=NOW - 100, answer=broker(alarms=("disk",))) == ["rabbitmq/resource_alarm"]
    assert slugs(tick=NOW - 100, services={BEAT: {**HUNG, "frozen": True}}) == ["beat/frozen"]
    assert slugs(tick=NOW - 900, services={BEAT: {"since": NOW - 800}}) == [], "the backend was changed"


def test_a_worker_hides_no_problem_of_another_one() -> None:
    answer = quick(services={WORKER: {**HUNG, "frozen": True}, "stack-worker-math": {"from": [1]}})
    assert [(one.slug, one.service) for one in found(answer)] == [
        ("celery/queue_not_consumed", "stack-worker-math"),
        ("celery/worker_frozen", WORKER),
    ]


@pytest.mark.parametrize(
    ("peer", "findings"),
    [(0, []), ("undefined", ["celery/queue_not_consumed"])],
    ids=["no details yet", "a shovel"],
)
def test_a_consumer_without_details_may_be_the_worker_and_a_shovel_is_not(
    peer: object, findings: list[str]
) -> None:
    answer = broker(5)
    answer["consumers"][0]["peer"] = peer
    assert slugs(answer=answer) == findings


def test_the_command_is_what_a_user_of_this_environment_types() -> None:
    stopped = found(quick(services={WORKER: {"state": "stopped"}}))
    (one,) = settings(program="rabbitry", option=" --env shop").with_own_commands(stopped)
    assert one.command == "rabbitry fix --env shop celery/worker_down --host localhost"


def test_the_services_of_another_application_keep_their_own_checks() -> None:
    plan = {**document(), "apps": [application(), application("blog", db=1)]}
    answer = quick(services={"stack-worker-blog-math": {"state": "stopped"}})
    assert "host/service_down" not in [one.slug for one in found(answer, plan=plan)]


def test_a_stack_without_an_application_has_its_servers_judged() -> None:
    answer = {**quick(), "services": {"redis-server": service(state="stopped")}}
    assert [one.slug for one in found(answer, plan={**document(), "apps": []})] == ["redis/server_down"]


class TestWorkersOnAnotherHost:
    def judge(self, answer: dict[str, Any], asked: Any = None, **worker: Any) -> list[tuple[str, str]]:
        """`asked` is what the workers' host heard from the broker itself."""
        plan = document()
        (host,) = plan["hosts"]
        far = [one for one in host["services"] if "worker" in one["name"]]
        near = [one for one in host["services"] if one not in far]
        plan["hosts"] = [{**host, "services": near}, {**host, "name": "web1", "services": far}]
        plan["apps"][0]["workers"] = [{**one, "host": "web1"} for one in plan["apps"][0]["workers"]]
        servers = {**quick(answer=answer), "services": {one["name"]: service() for one in near}}
        states = {"stack-worker-math": service(**worker), WORKER: service(**worker)}
        workers = {**quick(), "host": "web1", "services": states, "broker": asked}
        return [(one.slug, one.host) for one in found(servers, workers, plan=plan)]

    def test_only_one_host_names_an_alarm(self) -> None:
        assert self.judge(broker(alarms=("disk",))) == [("rabbitmq/resource_alarm", "localhost")]

    def test_a_worker_that_left_its_queue_is_named_once(self) -> None:
        assert self.judge(broker(5, 0)) == [("celery/queue_not_consumed", "web1")]

    def test_a_stopped_worker_explains_its_queue(self) -> None:
        assert set(self.judge(broker(5, 0), state="stopped")) == {("celery/worker_down", "web1")}

    def test_a_proxy_changes_the_ports_and_is_no_problem(self) -> None:
        assert self.judge(broker(5, 1), **{"from": [1]}) == []

    def test_a_broker_out_of_reach_is_named_where_the_cause_is(self) -> None:
        fault = {"fault": "no answer"}
        assert self.judge(broker(), fault) == [("rabbitmq/node_down", "web1")]
        assert self.judge(fault, fault) == [("rabbitmq/node_down", "localhost")]


def test_of_several_brokers_the_first_that_runs_names_the_missing_one() -> None:
    plan = document()
    (host,), (node,) = plan["hosts"], plan["brokers"]
    plan["hosts"] = [host, *({**host, "name": name} for name in "abc")]
    plan["brokers"] = [{**node, "node": f"rabbit@{on}", "amqp": {**node["amqp"], "on": on}} for on in "abc"]
    answer = {**broker(), "nodes": [{"name": f"rabbit@{on}", "running": on != "a"} for on in "abc"]}
    (one,) = found(*({**quick(answer=answer), "host": name} for name in "bc"), plan=plan)
    assert (one.slug, one.host, one.subject) == ("rabbitmq/member_missing", "b", "rabbit@a")


def test_a_worker_that_holds_tasks_and_ends_none_is_seen_after_the_longest_task(tmp_path: Path) -> None:
    """It answers, and the broker counts its consumers: only the number of ended tasks shows it."""
    file = tmp_path / "idle.json"
    counter, first = queue_history.QueueHistory(file), {}
    for second in range(0, 900, 15):
        # Its last task ended after a minute.
        sample = queue_history.Flow(second, 5, 9, min(second // 15, 4), is_held=True)
        counter.update({("app", "default"): sample}, {}, second)
        idle = queue_history.read(second + 10, file).idle
        if said := slugs(seconds=second, answer=broker(5, 1), queue_history={"idle": idle}):
            first.setdefault(said[0], second)
    assert list(first) == ["celery/no_answer"]
    assert 60 + 300 + 60 < first["celery/no_answer"] <= 60 + 300 + 60 + 30
    assert queue_history.read(2000, file) == QueueChanges(), (
        "the count of a watcher that has ended says nothing"
    )
    # Where nothing waits, nothing has to end.
    assert counter.update({}, {}, 900).idle == {} and not file.exists()
