"""What uses a server stops before it and is killed before it, under every supervisor."""

from __future__ import annotations

import configparser
import itertools

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.containers import compose_service
from ansible_collections.rabbitry.stack.plugins.module_utils.services import (
    oom,
    order,
    request,
    supervisord,
    systemd,
)
from ansible_collections.rabbitry.stack.plugins.module_utils.services.description import (
    InvalidService,
    Service,
)

from rabbitry.stack.environment import ROOT

CLIENTS = ["stack-worker-shop-mails", "stack-program-web", "stack-beat", "stack-flower", "stack-backup"]


def service(name, **more):
    return Service.from_vars({"name": name, "command": ["/bin/x"], "user": "app", **more})


EPMD, REDIS = service("rabbitry-epmd"), service("redis-server", unit="valkey.service")
BROKER = service("rabbitmq-server", after=["rabbitry-epmd"], unit="rabbitmq-server.service")


def test_the_order_does_not_depend_on_that_of_the_ledgers():
    for services in itertools.permutations([EPMD, REDIS, BROKER, service(CLIENTS[0])]):
        names = [one.name for one in order.for_start(services)]
        assert names[-1] == CLIENTS[0] and names.index(EPMD.name) < names.index(BROKER.name)


@pytest.mark.parametrize("name", CLIENTS)
def test_systemd_orders_a_client_after_the_unit_of_each_platform_and_starts_none(name):
    (text,) = systemd.Systemd().side_files(service(name)).values()
    after = next(line for line in text.splitlines() if line.startswith("After="))[6:].split()
    units = [
        line.split()[1]
        for path in ROOT.glob("roles/*/vars/*.yml")
        for line in path.read_text().splitlines()
        if line.startswith(("__redis_unit:", "__rabbitmq_unit:")) and line.endswith(".service")
    ]
    assert len(units) > 4 and {*units} <= {*after}
    assert "Wants" not in text and "OOMPolicy=continue" in text


def test_the_watcher_does_not_wait_for_a_server_at_boot():
    assert systemd.Systemd().side_files(service("stack-watch")) == {}


@pytest.mark.parametrize("name", CLIENTS)
def test_supervisord_stops_a_client_first(name):
    def priority(one):
        parser = configparser.RawConfigParser()
        parser.read_string(supervisord.render(one))
        return parser.getint(f"program:{one.name}", "priority")

    assert priority(service(name)) > max(map(priority, (EPMD, REDIS, BROKER)))
    assert [priority(one) for one in (EPMD, REDIS, BROKER)] == [100, 100, 200], (
        "another one would restart them"
    )


def test_compose_orders_a_site_that_waits_for_no_server():
    entry = compose_service.render(service("stack-program-web"), ["rabbitmq-server"])
    assert entry["depends_on"] == {"rabbitmq-server": {"condition": "service_started"}}
    assert entry["oom_score_adj"] == oom.CLIENT


def test_the_broker_is_killed_last_also_where_no_score_may_be_lowered():
    assert oom.score(BROKER) < oom.score(REDIS) < 0 < min(oom.score(service(name)) for name in CLIENTS)


def test_a_memory_limit_is_enforced_or_refused():
    limited = service(CLIENTS[0], memory_limit=2**32)
    assert f"\nMemoryMax={2**32}\n" in systemd.render(limited)
    assert compose_service.render(limited)["deploy"]["resources"]["limits"] == {"memory": str(2**32)}
    with pytest.raises(InvalidService, match="supervisord cannot enforce its `memory_limit`"):
        request._refuse_unsupported([limited], supervisord.Supervisord())


@pytest.mark.parametrize(
    ("path", "text", "expected"),
    [
        ("cgroup.controllers", "cpu memory pids", True),
        ("cgroup.controllers", "hugetlb", False),
        ("memory/memory.limit_in_bytes", "1", True),
        ("cpu/tasks", "", False),
    ],
)
def test_the_memory_controller_is_looked_for(tmp_path, path, text, expected):
    (tmp_path / path).parent.mkdir(exist_ok=True)
    (tmp_path / path).write_text(text)
    assert oom.has_memory_controller(tmp_path) is expected


def test_only_a_workers_unit_lines_are_refused_without_systemd():
    lines = {"Service": ("Nice=5",)}
    request._refuse_unsupported([service("stack-backup", unit_options=lines)], supervisord.Supervisord())
    with pytest.raises(InvalidService, match="supervisord has no unit for its `unit_options`"):
        request._refuse_unsupported(
            [service("stack-worker-a", unit_options=lines)], supervisord.Supervisord()
        )


@pytest.mark.parametrize(("name", "is_lifted"), [("stack-worker-a", True), ("rabbitry-epmd", False)])
def test_journalds_limit_is_lifted_without_a_change_to_a_servers_unit(name: str, is_lifted: bool) -> None:
    assert ("\nLogRateLimitBurst=" in systemd.render(service(name))) == is_lifted
