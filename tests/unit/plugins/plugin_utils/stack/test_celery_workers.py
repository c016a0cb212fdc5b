"""Workers as services: what is run, what a pool honours, and what is refused."""

from __future__ import annotations

from typing import Any

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.services.description import Service

from tests.unit.shared.stack.worker_services import services


def command(**worker: Any) -> list[str]:
    (service,) = services({"name": "default", "queues": ["default"], **worker})
    return [str(word) for word in service["command"]]


def test_service_is_one_that_every_supervisor_accepts() -> None:
    (given,) = services({"name": "mails", "queues": ["mails", "default"]})
    service = Service.from_vars(given)
    assert service.name == "stack-worker-mails"
    assert service.ready.file == service.environment["RABBITRY_READY_FILE"]
    assert service.stop_timeout == 315
    assert {"/opt/rabbitry/venv", "/opt/rabbitry/current"} <= set(service.watch)


def test_command_names_node_queues_limits_and_the_probe() -> None:
    words = command(queues=["a", "b"], concurrency=3, max_tasks_per_child=100, max_memory_per_child=200000)
    assert not any(word.startswith("$") for word in words)
    assert words[:4] == ["/opt/rabbitry/venv/bin/celery", "-A", "shop", "worker"]
    for pair in (
        ["-n", "default@%h"],
        ["-Q", "a,b"],
        ["-l", "INFO"],
        ["-I", "rabbitry_probe"],
    ):
        at = words.index(pair[0], 3)
        assert words[at : at + 2] == pair
    assert {"--concurrency=3", "--max-tasks-per-child=100", "--max-memory-per-child=200000"} <= set(words)
    assert {"--time-limit=300", "--soft-time-limit=270"} <= set(words)


def test_own_limits_win_and_the_worker_gets_time_to_stop() -> None:
    (service,) = services({"name": "long", "queues": ["long"], "time_limit": 60, "soft_time_limit": 50})
    assert {"--time-limit=60", "--soft-time-limit=50"} <= set(service["command"])
    assert service["stop_timeout"] == 75


@pytest.mark.parametrize("pool", ["gevent", "eventlet", "solo"])
def test_pools_whose_tasks_hold_up_heartbeats_run_without_them(pool: str) -> None:
    assert command(pool=pool)[-2:] == ["--", "broker_heartbeat=0"]


@pytest.mark.parametrize("pool", ["prefork", "threads"])
def test_other_pools_keep_heartbeats(pool: str) -> None:
    assert "broker_heartbeat=0" not in command(pool=pool)


@pytest.mark.parametrize("pool", ["prefork", "threads", "solo", "eventlet", "gevent"])
def test_a_deployment_finds_the_stacks_time_limit_in_the_command_of_each_pool(pool: str) -> None:
    assert "--time-limit=300" in command(pool=pool)


def test_a_solo_worker_fetches_for_the_one_task_that_it_runs() -> None:
    assert "--concurrency=1" in command(pool="solo") and "--concurrency=1" in command(
        pool="solo", concurrency=4
    )


def test_a_solo_worker_may_be_silent_as_long_as_its_task_runs() -> None:
    solo, other = services({"name": "a", "queues": ["a"], "pool": "solo"}, {"name": "b", "queues": ["b"]})
    assert (Service.from_vars(solo).fresh, Service.from_vars(other).fresh) == (315, 30)


def test_autoscale_may_have_a_blank_and_leaves_green_pools_a_place() -> None:
    assert "--autoscale=8,2" in command(autoscale="8, 2")
    assert "--autoscale=8,0" in command(autoscale="8,0")
    assert "--autoscale=8,1" in command(autoscale="8,0", pool="gevent")


@pytest.mark.parametrize(
    ("worker", "fault"),
    [
        ({"pool": "threads", "time_limit": 5}, "has `time_limit`, which the pool `threads` does not support"),
        ({"pool": "gevent", "soft_time_limit": 5}, "`soft_time_limit`, which the pool `gevent` does not"),
        ({"pool": "solo", "autoscale": "4,1"}, "has `autoscale`, which the pool `solo` does not support"),
        ({"pool": "green"}, "pool `green` is not one of"),
        ({"autoscale": "many"}, "autoscale `many` is not `maximum,minimum`"),
        ({"autoscale": "4,1", "concurrency": 2}, "has both `concurrency` and `autoscale`"),
        ({"queues": []}, "consumes no queue"),
        ({"concurency": 2}, "unknown key `concurency`"),
        ({"arguments": ["-Qmails"]}, "has `-Q` in its `arguments`: in its place use the worker's `queues`"),
        ({"arguments": ["--time-limit=5"]}, "use the worker's `time_limit`"),
        ({"arguments": ["--include", "shop.more"]}, "use Celery's setting `imports`"),
        ({"arguments": "-O fair"}, "has `arguments` as a string"),
        ({"unit_options": {"Service": ["Nice=5\nUser=root"]}}, "not one line Key=value"),
        ({"unit_options": {"Service": ["Nice=5\\"]}}, "not one line Key=value"),
        ({"unit_options": {"Service": "Nice=5"}}, "`unit_options.Service` must be a list"),
        ({"unit_options": {"Nice": [5]}}, "has `Nice`, not Unit, Service or Install"),
        ({"name": "a b"}, "worker `a b`: its name must be"),
    ],
)
def test_what_celery_would_take_in_silence_is_refused(worker: dict[str, Any], fault: str) -> None:
    with pytest.raises(ValueError, match=fault):
        command(**worker)


def test_all_faults_are_told_at_once() -> None:
    with pytest.raises(
        ValueError, match=r"`a`: consumes no queue; worker `b`: pool .*; worker `b` is listed twice"
    ):
        services({"name": "a"}, {"name": "b", "queues": ["q"], "pool": "x"}, {"name": "b", "queues": ["q"]})


def test_a_quiet_worker_has_the_options_for_a_broker_that_counts_messages() -> None:
    (quiet,) = services({"name": "default", "queues": ["default"], "quiet": True, "pool": "solo"})
    options = quiet["command"][: quiet["command"].index("--")]
    assert options[-3:] == ["--without-heartbeat", "--without-gossip", "--without-mingle"]


def test_further_arguments_stay_words_and_settings_stay_last() -> None:
    assert command(arguments=["--statedb=a b$c", "-O", "fair"])[-3:] == ["--statedb=a b$c", "-O", "fair"]
    assert command(pool="solo", arguments=["-E"])[-3:] == ["-E", "--", "broker_heartbeat=0"]
    assert command(pool="solo", arguments=["-E", "--", "a=1"])[-4:] == [
        "-E",
        "--",
        "broker_heartbeat=0",
        "a=1",
    ]
