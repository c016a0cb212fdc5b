"""A fix brings services to their declared state first, and restarts only what its problem asks for."""

from __future__ import annotations

from pathlib import Path
from types import SimpleNamespace

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.checks.finding import Finding
from ansible_collections.rabbitry.stack.plugins.module_utils.checks.problems import redis

from rabbitry import report
from rabbitry.commands.diagnosis import fix
from rabbitry.doctor import service_fix
from rabbitry.doctor.entries import entries
from rabbitry.doctor.service_fix import Step
from rabbitry.stack.environment import Environment
from rabbitry.stack.model import Stack
from tests.unit.shared.evidence.typed import app_evidence
from tests.unit.shared.stack import cluster_document

BROKER, REDIS, SENTINEL = "rabbitmq-server", "redis-server", "redis-sentinel"
WORKER, MATH, BEAT = "stack-worker-default", "stack-worker-math", "stack-beat"
EDITED = {"owner": "redis", "kind": "file", "name": "/etc/redis/redis.conf", "why": "redis.conf was edited"}


def host(name="web1", drift=(), **states):
    services = {
        service: {"running": state in ("running", "frozen"), "state": state, "frozen": state == "frozen"}
        for service in (BROKER, REDIS, SENTINEL, WORKER, MATH)
        for state in [states.get(service.replace("-", "_"), "running")]
    }
    return app_evidence(name, 1000.0, {"pulse": {"services": services}, "facts": {"drift": list(drift)}})


def remedy(slug, *hosts, others=(), **finding):
    found = [Finding("it is wrong", slug=slug, **{"host": "web1", **finding})]
    return fix.Remedy.of(entries()[slug], found, SimpleNamespace(evidence=hosts, others=others))


def steps(*arguments, **more):
    return [(one.host, one.service, one.is_restart) for one in remedy(*arguments, **more).services.steps]


def test_a_stopped_service_is_started_without_ansible():
    stopped = {"owner": "redis", "kind": "service", "name": REDIS, "why": "it is not running"}
    planned = remedy("redis/server_down", host(drift=[stopped], redis_server="stopped"), service=REDIS)
    assert not planned.runs and [*planned.services.preview()] == [f"web1: starts {REDIS}: it is stopped"]


def test_an_edited_file_is_put_back_first_and_no_code_is_shipped():
    planned = remedy("redis/server_down", host(drift=[EDITED], redis_server="failed"), service=REDIS)
    assert planned.runs == [("site", "", {"rabbitry_keeps_releases": True, "rabbitry_only": "web1"})]
    assert "  redis.conf was edited" in planned.services.preview()


def test_a_difference_of_another_service_or_an_unasked_broker_starts_no_run():
    unasked = {"owner": "rabbitmq", "kind": "definitions", "name": "x", "why": "they cannot be read: refused"}
    down = host(drift=[EDITED, unasked], rabbitmq_server="stopped")
    assert not remedy("rabbitmq/node_down", down, service=BROKER).runs


@pytest.mark.parametrize("slug", ["redis/eviction", "redis/out_of_memory", "redis/password_missing"])
def test_a_setting_of_a_working_redis_is_put_back_without_a_restart(slug):
    planned = remedy(slug, host(drift=[{**EDITED, "kind": "settings"}]))
    assert [run.playbook for run in planned.runs] == ["site"] and not planned.services.steps


@pytest.mark.parametrize("check", [redis.eviction, redis.password_missing])
def test_the_fix_of_one_redis_leaves_those_of_other_hosts_alone(check):
    changed = [{**EDITED, "kind": "settings"}]
    answer = {"open": True, "keys": 0, "memory": {"maxmemory_policy": "allkeys-lru"}}
    seen = app_evidence("web1", 1000.0, {"redis": answer, "facts": {"drift": changed}})
    found = check(Stack.from_data(cluster_document.document()), seen)
    hosts = host(drift=changed), host("web2", drift=[EDITED]), host("web3", redis_server="stopped")
    planned = remedy(f"redis/{check.__name__}", *hosts, service=found.service)
    assert [run.extra["rabbitry_only"] for run in planned.runs] == ["web1"] and not planned.services.steps


def test_no_problem_restarts_a_working_server_but_a_replica_without_its_master():
    restarting = {
        slug for slug in entries() for _, name, _ in steps(slug, host()) if not name.startswith("stack-")
    }
    assert restarting == {"redis/replica_link"}


def test_a_frozen_server_goes_on_and_is_not_restarted():
    assert steps("redis/server_down", host(redis_server="frozen"), service=REDIS) == [("web1", REDIS, False)]


def test_only_the_findings_service_is_started():
    down = [
        host(name, stack_worker_default="stopped", stack_worker_math="stopped") for name in ("web1", "web2")
    ]
    assert steps("celery/worker_down", *down, service=MATH) == [("web1", MATH, False)]


def test_a_finding_about_the_cluster_starts_the_sentinels_of_other_hosts():
    hosts = host(), host("web2", redis_sentinel="stopped"), host("web3", redis_sentinel="resting")
    assert steps("redis/sentinel_quorum", *hosts) == [("web2", SENTINEL, False)]


def test_the_beats_of_all_hosts_are_started_although_the_brokers_host_reports_them():
    stopped = {"pulse": {"services": {BEAT: {"running": False, "state": "stopped", "frozen": False}}}}
    hosts = host(), *(app_evidence(name, 1000.0, stopped) for name in ("web2", "web3"))
    assert steps("beat/none_active", *hosts, service=BEAT) == [("web2", BEAT, False), ("web3", BEAT, False)]


def test_only_the_workers_of_a_queue_are_restarted_and_the_preview_says_why():
    planned = remedy("celery/queue_not_consumed", host(), host("web2"), unless=(MATH,))
    assert [*planned.services.preview()] == [
        f"{name}: restarts {MATH}: it is wrong" for name in ("web1", "web2")
    ]


def test_the_services_of_other_projects_are_left_alone():
    others = [SimpleNamespace(services=[MATH])]
    assert steps("rabbitmq/vhost_missing", host(), others=others) == [("web1", WORKER, True)]


def test_a_stalled_worker_is_restarted_where_up_would_change_nothing():
    planned = remedy("celery/no_answer", host(), service=MATH, stalled=True)
    assert not planned.runs and planned.services.steps == [Step("web1", MATH, True, "")]


def test_services_restart_one_after_another_and_workers_as_in_a_deployment(tmp_path: Path, monkeypatch):
    stack, did = Stack.from_data(cluster_document.document()), []
    first, second = (one.name for one in stack.hosts[:2])

    def to(environment, stack, host):
        return SimpleNamespace(
            switch=lambda names, state: did.append((host.name, *names, state)),
            restart_worker=lambda name: did.append((host.name, name, "replaced")) or [],
        )

    monkeypatch.setattr(service_fix.connect, "to", to)
    monkeypatch.setattr(service_fix.connect, "enter", lambda _: None)
    monkeypatch.setattr(service_fix.run_log, "new", lambda *_: (tmp_path / "lock").open("w"))
    asked = [(first, REDIS, True), (second, REDIS, True), (first, WORKER, True), (second, WORKER, False)]
    with report.progress() as progress:
        service_fix.carry_out(
            Environment("prod", tmp_path), stack, [Step(*one, "") for one in asked], progress
        )
    assert [one[2] for one in did] == ["restarted", "restarted", "replaced", "started"]
    assert [one[:2] for one in did] == [one[:2] for one in asked]
