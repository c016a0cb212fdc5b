"""What the roles are given, for each decision that changes more than one of their variables."""

from __future__ import annotations

import sys
from urllib.parse import urlsplit

import pytest
from ansible_collections.rabbitry.stack.plugins.plugin_utils.plan import inputs

from tests.unit.shared.stack.healthy_model import HEALTHY
from tests.unit.shared.stack.plans import ALONE, CLUSTER, planned

PAIR = {"certificate": "C", "key": "K", "ca": "A"}
WITH_TLS = {"certificate": PAIR, "trusted": "A"}
MANAGED = {"stack_broker_url": "amqps://me:pw@mq.example.org/v", "stack_backup": {}}


def places(urls: str) -> list[str]:
    """Scheme, host and port of each URL."""
    return [f"{one.scheme}://{one.hostname}:{one.port}" for one in map(urlsplit, urls.split(";"))]


def test_one_host_reaches_its_servers_where_they_listen() -> None:
    plan = planned()
    roles = plan.by_app["app"]
    assert places(roles.celery_app.broker_url) == ["amqp://127.0.0.1:5672"]
    assert places(roles.celery_app.result_backend) == ["redis://127.0.0.1:6379"]
    assert roles.celery_worker.wait_for == ["127.0.0.1:5672", "127.0.0.1:6379"]
    assert (plan.rabbitmq.node_name, plan.rabbitmq.cluster_nodes) == ("rabbit@localhost", [])
    assert (plan.redis.nodes, roles.celery_beat.failover) == ([], False)


def test_a_certificate_from_elsewhere_makes_one_host_use_its_name() -> None:
    source = {"certificate": "/c", "key": "/k", "ca": "/a"}
    plan = planned(stack_tls="only", stack_tls_source=source, stored=WITH_TLS)
    assert places(plan.by_app["app"].celery_app.broker_url) == ["amqps://web1.lan:5671"]
    assert plan.rabbitmq.reach == plan.by_app["app"].flower.reach == "web1.lan"


def test_clients_of_a_cluster_know_all_servers_and_wait_for_none() -> None:
    roles = planned(CLUSTER, "w2").by_app["app"]
    assert sorted(places(roles.celery_app.broker_url)) == [f"amqp://q{n}.lan:5672" for n in (1, 2, 3)]
    assert places(roles.celery_app.result_backend) == [f"sentinel://q{n}.lan:26379" for n in (1, 2, 3)]
    assert roles.celery_worker.wait_for == [] and roles.celery_beat.failover
    assert (roles.celery_app.release_first, roles.celery_app.release_shared) == (False, True)


def test_a_node_of_a_cluster_listens_for_the_others_and_tries_itself_first() -> None:
    plan = planned(CLUSTER, "q2", stack_bind="0.0.0.0")
    assert (plan.rabbitmq.node_name, plan.rabbitmq.distribution_bind) == ("rabbit@q2.lan", "0.0.0.0")
    assert plan.rabbitmq.cluster_nodes == [f"rabbit@q{n}.lan" for n in (1, 2, 3)]
    assert places(plan.by_app["app"].celery_app.broker_url)[0] == "amqp://q2.lan:5672"
    assert plan.redis.address == "q2.lan"
    assert planned(stack_bind="0.0.0.0").rabbitmq.distribution_bind == "127.0.0.1"


@pytest.mark.parametrize(
    ("tls", "last_run", "ports", "client", "flower"),
    [
        (False, {}, (5672, 0, 6379, 0), "amqp://127.0.0.1:5672", {}),
        ("both", {}, (5672, 5671, 6379, 6380), "amqps://127.0.0.1:5671", {}),
        ("only", {}, (5671, 5671, 6380, 6380), "amqps://127.0.0.1:5671", PAIR),
        # The run that turns TLS off moves the clients; the servers still speak it.
        ("off", {"stack_tls": "both"}, (5672, 5671, 6379, 6380), "amqp://127.0.0.1:5672", {}),
    ],
)
def test_servers_speak_tls_before_and_after_their_clients(tls, last_run, ports, client, flower) -> None:
    plan = planned(stack_tls=tls, stored={**WITH_TLS, "in_use": last_run})
    assert (plan.rabbitmq.port, plan.rabbitmq.tls_port, plan.redis.port, plan.redis.tls_port) == ports
    assert places(plan.by_app["app"].celery_app.broker_url) == [client]
    assert plan.by_app["app"].flower.certificate == flower
    assert plan.accounts.in_use.get("stack_tls") == (tls if client.startswith("amqps") else None)


def test_containers_find_each_other_by_the_names_of_their_services() -> None:
    plan = planned(stack_runs_on="compose", stack_broker_nodes=3, host={"engine_open_files": 1024})
    roles = plan.by_app["app"]
    assert places(roles.celery_app.broker_url)[1] == "amqp://rabbitmq-server-2:5672"
    assert roles.celery_worker.wait_for == ["redis-server:6379"]
    assert (plan.rabbitmq.bind, plan.rabbitmq.reach) == ("0.0.0.0", "127.0.0.1")
    assert plan.rabbitmq.ctl == "/srv/state/compose/bin/rabbitmqctl" and not plan.backup.enabled
    assert plan.containers.variables["COMPOSE_PROFILES"] == "cluster"
    assert plan.containers.variables["RABBITRY_OPEN_FILES"] == 1024


@pytest.mark.parametrize(
    ("runs_on", "given", "meant"),
    [("hosts", 0.4, 0.4), ("compose", 0.4, "409MiB"), ("compose", "1GB", "1GB")],
)
def test_a_share_of_a_containers_memory_becomes_a_size(runs_on, given, meant) -> None:
    plan = planned(stack_runs_on=runs_on, stack_memory_high_watermark=given)
    assert plan.rabbitmq.memory_high_watermark == meant


def test_with_redis_as_the_broker_no_host_has_rabbitmq() -> None:
    plan = planned(stack_broker="redis")
    roles = plan.by_app["app"]
    assert roles.celery_app.broker_url.endswith("@127.0.0.1:6379/15") and plan.backup.redis_without == [15]
    assert "brokers" not in plan.groups and (roles.flower.broker_api, plan.broker.api) == ("", "")


@pytest.mark.parametrize(
    ("api", "user", "address"),
    [("", "app", ""), ("https://watcher:its@mq.example.org", "watcher", "https://mq.example.org:443/api/")],
)
def test_a_managed_broker_is_asked_with_the_login_that_it_has(api: str, user: str, address: str) -> None:
    plan = planned(**MANAGED, stack_broker_api_url=api)
    flower = plan.by_app["app"].flower
    assert (flower.broker_api_user, flower.broker_api) == (user, address)
    assert places(plan.by_app["app"].celery_app.broker_url) == ["amqps://mq.example.org:5671"]
    assert plan.broker.is_managed and not plan.broker.is_own_rabbitmq


def test_a_managed_redis_without_a_login_gets_no_password() -> None:
    plan = planned(stack_backend_url="redis://cache.example.org/3", stack_backup={})
    assert plan.by_app["app"].celery_app.result_backend == "redis://cache.example.org:6379/3"
    assert (plan.accounts.users["redis"], plan.accounts.passwords["redis"]) == ("", "")


def test_only_a_host_with_a_broker_gets_the_administrators_password() -> None:
    assert set(planned(CLUSTER, "w1").watch.secrets) == {"monitor", "redis"}
    assert planned(CLUSTER, "q1").watch.secrets["admin"] == HEALTHY["stack_admin_password"]


def test_the_watcher_listens_beyond_its_host_only_for_a_prometheus_elsewhere() -> None:
    groups = {**CLUSTER, "monitoring": ["w1"]}
    binds = {on: planned(groups, on, stack_bind="0.0.0.0").watch.bind for on in ("w1", "w2")}
    assert binds == {"w1": "127.0.0.1", "w2": "0.0.0.0"}


def test_only_this_machine_gets_the_controllers_tools() -> None:
    here, far = planned(host={"connection": "local"}), planned()
    assert (here.by_app["app"].celery_app.uv, here.watch.python) == ("/srv/uv", "/usr/bin/python3.11")
    assert (far.by_app["app"].celery_app.uv, far.watch.python) == ("", "/usr/bin/python3")


@pytest.mark.parametrize(
    ("given", "expected"),
    [
        ({"groups": {"brokers": ["here"], "workers": ["here"], "printers": ["other"]}}, False),
        ({"groups": {"brokers": ["here"], "workers": ["here", "web2"]}}, True),
        ({"ansible_connection": "ssh"}, True),
        ({"rabbitry_settings": "settings.yml"}, True),
    ],
)
def test_only_a_machine_that_has_its_whole_stack_may_be_a_laptop(given: dict, expected: bool) -> None:
    assert inputs.is_server({"ansible_connection": "local", **given}) is expected


@pytest.mark.parametrize(("is_server", "allowed"), [(True, ["DEBUG"]), (False, ["*"])])
def test_only_a_server_refuses_values_for_development(is_server: bool, allowed: list[str]) -> None:
    plan = planned(host={"is_server": is_server}, stack_app_allow_development=["DEBUG"])
    assert plan.by_app["app"].celery_app.allow_development == allowed


def test_each_of_several_applications_has_its_own_addresses_and_files() -> None:
    apps = [{"name": "shop", "environment": {"URL": "<stack_app_backend_url>"}}, {"name": "blog"}]
    plan = planned(stack_apps=apps, stack_tls="both", stored={**WITH_TLS, "app_passwords": ["a", "b"]})
    shop, blog = (plan.by_app[name].celery_app for name in ("shop", "blog"))
    assert blog.broker_url == "amqps://blog:b@127.0.0.1:5671/blog"
    assert shop.environment["URL"] == shop.result_backend != blog.result_backend
    assert blog.trusted_ca_file == "/etc/rabbitry/certificates/celery-blog-ca.crt"


def test_a_deployment_is_known_to_the_action_that_saves_the_queues() -> None:
    assert [planned(deploys=one).by_app["app"].celery_app.facts["deploys"] for one in (False, True)] == [
        False,
        True,
    ]


def test_other_roles_follow_a_role_variable_that_the_inventory_sets() -> None:
    overrides = {"redis_master_name": "main", "flower_task_events": False}
    plan, plain = planned(CLUSTER, "w1", overrides=overrides), planned(CLUSTER, "w1")
    settings, usual = (one.by_app["app"].celery_app.settings["settings"] for one in (plan, plain))
    assert settings["result_backend_transport_options"]["master_name"] == "main"
    assert usual["worker_send_task_events"] and not settings["worker_send_task_events"]


def test_only_a_redis_that_is_the_broker_flushes_each_write() -> None:
    assert planned(ALONE, stack_broker="redis").redis.flush_each_write
    assert not planned(ALONE).redis.flush_each_write


def test_planning_opens_no_file_and_starts_no_program() -> None:
    planned(ALONE, stack_tls="only", stored=WITH_TLS)  # imports are done after this one
    heard: list[str] | None = []

    def hear(event: str, arguments: object) -> None:
        if heard is not None and event.startswith(("open", "os.", "subprocess.", "socket.")):
            heard.append(event)

    sys.addaudithook(hear)
    planned(CLUSTER, "q1", stack_tls="only", stored=WITH_TLS)
    events, heard = heard, None
    assert events == []


def test_the_first_broker_saves_the_servers_and_hosts_of_applications_their_data() -> None:
    first, second, worker = (planned(CLUSTER, on).backup for on in ("q1", "q2", "w1"))
    assert (first.enabled, first.only_data, first.app_hosts) == (True, False, ["w1", "w2"])
    assert (worker.enabled, worker.only_data, worker.broker_password) == (True, True, "")
    assert not second.enabled


def test_an_inventory_that_only_names_a_leaving_host_has_a_plan() -> None:
    assert not planned({"workers": ["w2"]}, "w2").broker.is_own_rabbitmq


@pytest.mark.parametrize(("choice", "databases"), [("separate", ["/15", "/14"]), ("shared", ["/0", "/1"])])
def test_tasks_can_share_the_database_of_the_results(choice: str, databases: list[str]) -> None:
    managed = {"stack_broker": "redis", "stack_backend_url": "redis://cache", "stack_broker_database": choice}
    apps = [{"name": name, "password": "x"} for name in ("shop", "mails")]
    plan = planned({"workers": ["web1"]}, stack_apps=apps, **managed)
    urls = [one.celery_app.broker_url for one in plan.by_app.values()]
    assert [url.partition(":6379")[2] for url in urls] == databases


@pytest.mark.parametrize(
    ("decisions", "databases"),
    [
        ({}, [8, 9, 10, 11, 12]),
        # The tasks are in 15 to 11.
        ({"stack_broker": "redis"}, [8, 9, 10, 3, 4]),
        ({"stack_backend_url": "redis://:pw@cache.example.org/0"}, [0, 1, 2, 3, 4]),
    ],
)
def test_an_application_s_own_keys_get_a_database_that_nobody_else_has(decisions, databases) -> None:
    apps = [{"name": name, "environment": {"URL": "<stack_app_redis_url>"}} for name in "abcde"]
    plan = planned(stack_apps=apps, stored={"app_passwords": list("abcde")}, **decisions)
    urls = [roles.celery_app.environment["URL"] for roles in plan.by_app.values()]
    assert [urlsplit(url).path for url in urls] == [f"/{number}" for number in databases]
