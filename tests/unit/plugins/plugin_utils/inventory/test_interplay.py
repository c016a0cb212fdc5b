"""What preflight refuses in the interplay of values: workers, queues, accounts, ports, groups."""

from __future__ import annotations

from itertools import combinations
from typing import Any

import pytest
from ansible_collections.rabbitry.stack.plugins.plugin_utils.preflight.questions import (
    TargetHost,
    groups_for_digest,
)
from ansible_collections.rabbitry.stack.plugins.plugin_utils.schema.workers import POOLS
from ansible_collections.rabbitry.stack.plugins.plugin_utils.stack.celery_workers import faults

from tests.unit.shared.stack.healthy_model import EVERYWHERE, FILE, HEALTHY, faults_of, worker


@pytest.mark.parametrize(
    ("changes", "message", "hint"),
    [
        (
            worker(concurency=2),
            "key `concurency` of `stack_workers[0] (default)` is not known: did you mean `concurrency`",
            "rename `concurency` to `concurrency`",
        ),
        (
            worker(name="absent"),
            "`stack_workers[0]` has no `name`",
            "add `name: default` to stack_workers[0]",
        ),
        ({"stack_backup": {"days": 0}}, "`stack_backup.days` is `0`", "write `days: 7`"),
        # YAML makes a number of a time without quotes.
        ({"stack_backup": {"at": 1395}}, "`stack_backup.at` is `1395`", 'write `at: "03:15"`'),
        ({"stack_backup": {"at": "24:00"}}, "`stack_backup.at` is `24:00`", 'write `at: "03:15"`'),
        ({"stack_backup": {"at": "03:15", "day": 3}}, "`day` of `stack_backup` is not known", "days"),
        ({"stack_runs_on": "compose"}, "`stack_backup` works on hosts only", "./inv backup --to DIR"),
        (worker(name="A b"), "`stack_workers[0].name` is `A b`", "write `name: default`"),
        (worker(concurrency=-1), "`stack_workers[0].concurrency` is `-1`", "write `concurrency: 2`"),
        (worker(pool="forks"), "must be `prefork` or `solo` or `threads`", "write `pool: prefork`"),
        (
            worker(queues=["default", "math", "ghost"]),
            "the worker `default` consumes `ghost`, which `stack_queues` does not declare",
            "add `ghost` to stack_queues, or remove it from the worker `default`",
        ),
        (
            worker(queues=["default"]),
            "no worker consumes the queue `math`",
            "add `math` to the queues of a worker",
        ),
        (
            {"stack_workers": HEALTHY["stack_workers"] * 2},
            "2 workers are named `default`",
            "give each worker in stack_workers",
        ),
        (
            {"stack_queues": ["default", "math", "math"]},
            "the queue `math` is declared twice in `stack_queues`",
            "remove one `math`",
        ),
        (
            {**worker(time_limit=900), "stack_longest_task": 300},
            "lets a task run 900 s: `stack_longest_task` is 300 s",
            "`stack_longest_task: 900`",
        ),
        (
            worker(time_limit=100, soft_time_limit=200),
            "has the soft time limit 200 s, not below its time limit 100 s",
            "write `soft_time_limit: 90`",
        ),
        (
            {**worker(soft_time_limit=400), "stack_longest_task": 300},
            "has the soft time limit 400 s, not below `stack_longest_task`, 300 s",
            "write `soft_time_limit: 270`",
        ),
        (
            worker(pool="threads", time_limit=60),
            "the worker `default` has `time_limit`, which the pool `threads` does not support",
            "remove `time_limit` from the worker `default`, or write `pool: prefork`",
        ),
        (
            worker(concurrency=2, autoscale="8,2"),
            "the worker `default` has both `concurrency` and `autoscale`",
            "remove `concurrency` or `autoscale`",
        ),
        (
            worker(autoscale="2,8"),
            "scales from 8 to 2 processes: the maximum must come first",
            'write `autoscale: "8,2"`',
        ),
        (worker(autoscale="many"), "must be two numbers such as `8,2`", 'autoscale: "8,2"'),
        (
            {"stack_admin_user": "guest"},
            "`stack_admin_user` is `guest`, an account that Rabbitry removes",
            "another name",
        ),
        (
            {"stack_monitor_user": "admin"},
            "`stack_admin_user` and `stack_monitor_user` name the same RabbitMQ user, `admin`",
            "give `stack_monitor_user` another name",
        ),
        (
            {"stack_app_environment": {"A-B": "1"}},
            "`A-B` in `stack_app_environment` is not a valid name",
            "use letters",
        ),
        (
            {"stack_app_environment": {"A": ["x"]}},
            "the value of `A` in `stack_app_environment` is a list",
            "in quotes",
        ),
        (
            {"stack_flower_port": 6379},
            "port 6379 is used twice: by `stack_redis_port` and `stack_flower_port`",
            f"give `stack_flower_port` another port in {FILE}",
        ),
        (
            {"stack_redis_port": 25672},
            "port 25672 is used twice: by `rabbitmq_distribution_port` and `stack_redis_port`",
            "give `stack_redis_port` another port",
        ),
        (
            {"stack_watch_port": 5555},
            "port 5555 is used twice: by `stack_flower_port` and `stack_watch_port`",
            "give `stack_watch_port` another port",
        ),
        (
            {"stack_runs_on": "compose"},
            "`stack_watch_notify` works on hosts only",
            "write `stack_watch_notify: []`   # and let cron run `./inv status",
        ),
        (
            {"stack_flower_port": 4369},
            "port 4369 is used twice: by `stack_flower_port` and `Erlang's port mapper`",
            "give `stack_flower_port` another port",
        ),
    ],
)
def test_values_that_do_not_fit_are_refused(changes: dict[str, Any], message: str, hint: str) -> None:
    found = faults_of(changes)
    assert [fault for fault in found if message in fault.message and hint in fault.hint], found


@pytest.mark.parametrize(
    ("groups", "message", "hint"),
    [
        (
            {**EVERYWHERE, "backends": ["web1", "web2"]},
            "the group `backends` has 2 hosts (web1, web2): if one fails, the remaining sentinel is not a "
            "majority",
            "add a third host",
        ),
        (
            {**EVERYWHERE, "monitoring": ["web1", "mon1"]},
            "host mon1 is in the group `monitoring` but in no other group of the stack",
            "write a host of the stack into `monitoring`, such as web1",
        ),
        (
            {**EVERYWHERE, "brokers": ["web1", "web2"]},
            "`stack_bind` is `127.0.0.1` on host web1: web2 cannot form a cluster with it",
            "remove `stack_bind`",
        ),
        (
            {**EVERYWHERE, "workers": []},
            "the group `workers`, which runs the Celery workers, has no host",
            "--graph",
        ),
        (
            {k: v for k, v in EVERYWHERE.items() if k != "backends"},
            "the group `backends`, which runs Redis",
            "--graph",
        ),
    ],
)
def test_groups_have_the_hosts_that_the_stack_needs(
    groups: dict[str, list[str]], message: str, hint: str
) -> None:
    found = faults_of({}, groups)
    assert [fault for fault in found if message in fault.message and hint in fault.hint], found


def test_parts_that_are_off_need_no_host() -> None:
    groups = {**EVERYWHERE, "scheduler": [], "dashboard": []}
    assert faults_of({"stack_beat_enabled": False, "stack_flower_enabled": False}, groups) == []


def test_one_port_on_two_hosts_is_no_clash() -> None:
    assert faults_of({"stack_flower_port": 6379}, {**EVERYWHERE, "backends": ["web2"]}) == []


def test_a_queue_may_be_consumed_by_a_worker_of_another_host() -> None:
    elsewhere = [{"name": "calc", "queues": ["math"]}]
    assert faults_of(worker(queues=["default"]), workers_elsewhere={"app": elsewhere}) == []


def test_a_host_more_that_only_works_is_no_change_for_the_others() -> None:
    one, two = ({**EVERYWHERE, "workers": hosts} for hosts in (["web1"], ["web1", "web2"]))
    assert groups_for_digest(TargetHost(host="web1", groups=one)) == groups_for_digest(
        TargetHost(host="web1", groups=two)
    )
    moved = {**one, "brokers": ["web2"]}
    assert groups_for_digest(TargetHost(host="web1", groups=one)) != groups_for_digest(
        TargetHost(host="web1", groups=moved)
    )


def test_a_password_that_sentinel_cannot_keep_is_refused_where_there_is_one() -> None:
    three = {**EVERYWHERE, "backends": ["web1", "web2", "web3"]}
    for password in ("two words", 'a"quote', "an'other"):
        (found,) = faults_of({"stack_redis_password": password, "stack_bind": "10.0.0.1"}, three)
        assert "which Sentinel cannot store" in found.message
        assert faults_of({"stack_redis_password": password}) == []
    assert faults_of({"stack_redis_password": r"a\b#%$/:@", "stack_bind": "10.0.0.1"}, three) == []


# One value a key that has no default; each is well-formed and means something to some pool.
OPTIONS: dict[str, Any] = {
    "concurrency": 2,
    "autoscale": "8, 2",
    "time_limit": 100,
    "soft_time_limit": 50,
    "max_tasks_per_child": 9,
    "max_memory_per_child": 200000,
    "log_level": "DEBUG",
}


@pytest.mark.parametrize("pool", POOLS)
@pytest.mark.parametrize("names", [*combinations(OPTIONS, 2)])
def test_what_preflight_lets_through_is_never_refused_where_workers_start(
    pool: str, names: tuple[str, str]
) -> None:
    given = worker(pool=pool, **{name: OPTIONS[name] for name in names})
    refused = bool(faults_of(given))
    assert refused == bool(faults(given["stack_workers"][0]))


@pytest.mark.parametrize("name", ["mail:urgent", "reports/daily", "Überweisung", "a@b"])
def test_a_queue_may_have_every_name_that_celery_and_the_broker_take(name: str) -> None:
    assert faults_of({"stack_queues": [name], "stack_bindings": [], **worker(queues=[name])}) == []


def test_of_a_queue_that_is_refused_nothing_else_is_told() -> None:
    (fault,) = faults_of({"stack_queues": ["a b"], "stack_bindings": [], **worker(queues=["default"])})
    assert "`a b`" in fault.message


@pytest.mark.parametrize(
    "name",
    ["workers", "programs", "users", "vhosts", "exchanges", "extra_queues", "bindings", "policies", "apps"],
)
def test_a_text_in_place_of_an_entry_is_a_fault(name: str) -> None:
    first, *_ = faults_of({f"stack_{name}": ["default"]})
    assert f"`stack_{name}[0]` is `default` and must be a mapping" in first.message
