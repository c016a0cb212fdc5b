"""Several applications on one stack: what each has by default, and what two must not have in common."""

from __future__ import annotations

from typing import Any

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.host.layout import TEMPORARY
from ansible_collections.rabbitry.stack.plugins.plugin_utils.inventory.apps import needs_others
from ansible_collections.rabbitry.stack.plugins.plugin_utils.preflight.no_longer_declared import (
    in_turn,
    ledgers_to_remove,
    services_to_remove,
)
from ansible_collections.rabbitry.stack.plugins.plugin_utils.schema.app_keys import DECISIONS
from ansible_collections.rabbitry.stack.plugins.plugin_utils.schema.stack import GROUPS
from ansible_collections.rabbitry.stack.plugins.plugin_utils.stack import application_facts
from ansible_collections.rabbitry.stack.plugins.plugin_utils.stack.apps import (
    app_environment,
    app_password_terms,
    app_secret_key_terms,
    app_secret_keys,
    app_secrets,
    app_services,
    app_users,
    apps,
    apps_consumer_timeout,
    apps_tcp_keepalive,
    apps_topology,
)

from tests.unit.shared.stack.healthy_model import EVERYWHERE, HEALTHY, faults_of

ONE = {key: HEALTHY[variable] for key, variable in DECISIONS.items()} | {"broker_database": "separate"}
SHOP: dict[str, Any] = {"name": "shop"}


def messages(*entries: dict[str, Any]) -> list[str]:
    declared = {"stack_apps": list(entries), "stack_bindings": [], "stack_users": []}
    return [fault.message for fault in faults_of(declared)]


def test_without_entries_the_only_application_is_that_of_the_decisions() -> None:
    (app,) = apps([], ONE, home="/opt/rabbitry")
    assert app["name"] == "" and app["label"] == app["secret"] == "app" and app["home"] == "/opt/rabbitry"
    assert {key for key in ONE if app[key] != ONE[key]} == {"defaults", "longest_task", "workers"}


def test_a_named_one_has_everything_of_its_own() -> None:
    shop, blog = apps(
        [SHOP, {"name": "my-blog", "queues": ["posts"], "prefetch": 9}], ONE, ["a", "b"], "/opt"
    )
    assert (shop["vhost"], shop["user"], shop["module"], shop["db"]) == ("shop", "shop", "shop", 0)
    assert (blog["vhost"], blog["module"], blog["db"], blog["home"]) == (
        "my-blog",
        "my_blog",
        1,
        "/opt/apps/my-blog",
    )
    assert (shop["flower_port"], blog["flower_port"]) == (5555, 5556)
    assert (shop["prefetch"], blog["prefetch"]) == (4, 9)
    assert shop["queues"] == ["celery"] and blog["workers"][0]["queues"] == ["posts"]
    assert app_secrets([shop, blog]) == {"user/shop": "a", "user/my-blog": "b"}


def test_a_given_password_wins_and_the_others_are_generated_by_user() -> None:
    given = {"name": "blog", "user": "a/b", "password": "own"}
    assert apps([given], ONE, ["generated"])[0]["password"] == "own"
    terms = app_password_terms([SHOP, given], "/s")
    assert [term.split()[0] for term in terms] == ["/s/user/shop", "/s/user/a%2Fb"]


def test_a_django_project_migrates_and_has_a_key_of_its_own() -> None:
    django = {"django_settings": "site.settings"}
    entries = [SHOP, {"name": "blog", **django}, {"name": "cms", **django, "release_commands": []}]
    shop, blog, cms = apps(entries, ONE, secret_keys=["b", "c"])
    assert (shop["release_commands"], shop["secret_key"], shop["results"]) == ([], "", "redis")
    assert (blog["release_commands"], blog["secret_key"]) == (["python -m django migrate --noinput"], "b")
    assert (cms["release_commands"], cms["secret_key"]) == ([], "c")
    assert app_secret_keys([shop, blog, cms]) == {"secret_key/blog": "b", "secret_key/cms": "c"}
    assert app_secret_keys(apps([], ONE)) == {"secret_key": "s3cret-key"}
    terms = app_secret_key_terms(entries, "/s")
    assert [term.split()[0] for term in terms] == ["/s/secret_keys/blog", "/s/secret_keys/cms"]


def test_each_may_do_everything_on_its_own_virtual_host_only() -> None:
    users = app_users(apps([SHOP, {"name": "blog"}], ONE))
    assert [[right["vhost"] for right in user["permissions"]] for user in users] == [["shop"], ["blog"]]


def test_services_are_named_by_kind_application_and_worker() -> None:
    found = apps([SHOP, {"name": "blog", "beat": False}], ONE)
    assert app_services(found, "worker") == ["stack-worker-shop-default", "stack-worker-blog-default"]
    assert app_services(found, "beat") == ["stack-beat-shop"]
    assert app_services(apps([], ONE), "flower") == ["stack-flower"]


def test_the_broker_holds_the_queues_of_all() -> None:
    topology = apps_topology(apps([SHOP, {"name": "blog", "queues": ["posts"]}], ONE))
    declared = {(queue["vhost"], queue["name"]) for queue in topology["queues"]}
    assert {("shop", "celery"), ("blog", "posts"), ("blog", "tasks.dead")} <= declared
    assert ("shop", "posts") not in declared


def test_the_longest_task_of_all_decides_how_long_the_broker_waits() -> None:
    found = apps([SHOP, {"name": "blog", "longest_task": 3600}], {**ONE, "defaults": "stack"})
    assert apps_consumer_timeout(found) == 5 * 3600


def test_two_applications_side_by_side_are_fine() -> None:
    assert messages(SHOP, {"name": "blog"}) == []


@pytest.mark.parametrize(
    ("entries", "said"),
    [
        ([SHOP, SHOP], "2 applications are named `shop`"),
        ([SHOP, {"name": "blog", "vhost": "shop"}], "`shop` and `blog` have the same virtual host, `shop`"),
        ([SHOP, {"name": "blog", "db": 0}], "`shop` and `blog` have the same Redis database, `0`"),
        (
            [SHOP, {"name": "blog", "flower_port": 5555}],
            "port 5555 is used twice: by `stack_apps (shop).flower_port` and `stack_apps (blog).flower_port`",
        ),
        (
            [SHOP, {"name": "blog", "user": "shop"}],
            "`stack_apps (shop).user` and `stack_apps (blog).user` name the same RabbitMQ user, `shop`",
        ),
        (
            [{"name": "shop", "user": "admin"}],
            "`stack_apps (shop).user` and `stack_admin_user` name the same RabbitMQ user, `admin`",
        ),
        ([{"name": "shop", "queues": ["a", "b"], "workers": [{"name": "w", "queues": ["a"]}]}], "no worker"),
        (
            [{"name": "shop", "queues": ["a"], "workers": [{"name": "w", "queues": ["gone"]}]}],
            "application `shop`: the worker `w` consumes `gone`, which `queues` does not declare",
        ),
        ([{"name": "shop", "environment": {"1X": 1}}], "`stack_apps (shop).environment` is not a valid name"),
        (
            [
                {"name": "a", "workers": [{"name": "b-c", "queues": ["default"]}]},
                {"name": "a-b", "workers": [{"name": "c", "queues": ["default"]}]},
            ],
            "two workers would have the service name `stack-worker-a-b-c`",
        ),
        ([{"name": "Shop"}], "`stack_apps[0].name` is `Shop` and must be lower-case letters"),
        ([{"name": "shop", "queus": []}], "key `queus` of `stack_apps[0] (shop)` is not known"),
    ],
)
def test_what_cannot_be_is_refused(entries: list[dict[str, Any]], said: str) -> None:
    declared = {"stack_apps": entries, "stack_bindings": [], "stack_users": [], "stack_bind": "0.0.0.0"}
    found = [fault.message for fault in faults_of(declared, EVERYWHERE)]
    assert [one for one in found if said in one], found


def test_a_queue_of_the_last_import_that_has_no_worker_refuses_no_run(tmp_path) -> None:
    application_facts.remember(str(tmp_path), "app", queues={"old": {}})
    workers = [{"name": "default", "queues": ["new"]}]
    decided = {"stack_queues": [], "stack_workers": workers, "stack_bindings": []}
    assert faults_of({**decided, "stack_state_dir": str(tmp_path)}) == []


def test_only_a_queue_that_nobody_consumes_here_asks_for_others() -> None:
    both, one = ({"queues": queues} for queues in (["default", "math"], ["default"]))
    assert not needs_others([{"queues": ["default", "math"], "workers": [one, both]}])
    assert needs_others([{"queues": ["default", "math"], "workers": [one]}])
    assert not needs_others([{"queues": None, "workers": None}])


def test_hosts_take_turns_where_several_run_an_application() -> None:
    assert in_turn(["redis", "celery_worker-shop"], ["w1", "w2"]) and in_turn(["celery_beat"], ["w1", "w2"])
    assert not in_turn(["celery_worker"], ["w1"])
    # Broker and backend have turns of their own; a host whose programs are down, or new, waits for nobody.
    assert not in_turn(["rabbitmq", "redis"], ["w1", "w2"]) and not in_turn([], ["w1", "w2"])


def test_what_nobody_declares_any_more_has_departed() -> None:
    ours = ["celery_app", "celery_worker-shop", "flower-blog", "rabbitmq", "redis-server", "service"]
    shop = apps([SHOP], ONE)
    assert ledgers_to_remove(ours, shop, GROUPS) == ["celery_app", "flower-blog"]
    assert ledgers_to_remove(ours, shop, ["brokers"]) == ["celery_app", "celery_worker-shop", "flower-blog"]
    assert ledgers_to_remove(["celery_app", "flower"], apps([], ONE), GROUPS) == []


def test_only_a_declared_application_loses_single_workers_and_programs() -> None:
    shop = {"name": "shop", "workers": [{"name": "a"}], "programs": [{"name": "web", "replicas": 2}]}
    staying = ["stack-worker-shop-a", f"stack-worker-shop-a{TEMPORARY}", "stack-program-shop-web-2"]
    others = ["celery_app", "stack-worker-default", "celery_app-shop-eu", "stack-worker-shop-eu-a"]
    gone = ["stack-program-shop-web-3", "stack-worker-shop-b"]
    ours = ["celery_app-shop", "stack-beat-shop", *staying, *others, *gone]
    assert services_to_remove(ours, [shop]) == gone
    assert services_to_remove(ours, [{**shop, "servers_only": True}]) == []


def test_a_redis_that_was_one_of_several_leaves_with_its_group() -> None:
    assert ledgers_to_remove(["redis", "redis-sentinel"], apps([], ONE), ["brokers"]) == ["redis"]
    assert ledgers_to_remove(["redis", "redis-sentinel"], apps([], ONE), ["backends"]) == []
    assert ledgers_to_remove(["redis"], apps([], ONE), ["brokers"]) == []


def test_a_stack_without_rabbitmq_stops_the_one_that_it_had() -> None:
    ours = ["rabbitmq", "rabbitmq-server", "redis", "redis-server"]
    assert ledgers_to_remove(ours, apps([], ONE), GROUPS) == []
    assert ledgers_to_remove(ours, apps([], ONE), GROUPS, rabbitmq=False) == ["rabbitmq"]


def test_a_host_that_makes_no_backups_any_more_loses_their_service() -> None:
    assert ledgers_to_remove(["backup"], apps([], ONE), ["brokers"]) == ["backup"]
    assert ledgers_to_remove(["backup"], apps([], ONE), ["brokers"], backup=True) == []


def test_a_host_that_leaves_the_monitoring_loses_prometheus() -> None:
    assert ledgers_to_remove(["monitoring"], apps([], ONE), ["brokers"]) == ["monitoring"]
    assert ledgers_to_remove(["monitoring"], apps([], ONE), ["brokers"], monitoring=True) == []


def test_each_application_gets_its_own_addresses_under_its_own_names():
    given = {"REDIS_URL": "<stack_app_backend_url>", "BROKER": "<stack_app_broker_url>?x=1", "RETRIES": 3}
    assert app_environment(given, "amqp://shop", "redis://b/1") == {
        "REDIS_URL": "redis://b/1",
        "BROKER": "amqp://shop?x=1",
        "RETRIES": 3,
    }


def declared(**arguments: object) -> dict[str, object]:
    return {"task": "", "arguments": arguments, "durable": True, "auto_delete": False}


def test_what_the_inventory_leaves_open_the_application_decides():
    facts = {
        "app": {
            "celery_set": "5.6",
            "queues": {"celery": declared(), "mails": declared(**{"x-max-priority": 3})},
        }
    }
    given = {**ONE, "celery_set": "", "queue_type": "", "queues": []}
    workers = [{"name": "heavy", "queues": ["mails"]}, {"name": "rest"}]
    (app,) = apps([], {**given, "workers": workers}, facts=facts)
    assert (app["celery_set"], app["queue_type"], app["own_queues"]) == ("5.6", "classic", True)
    assert app["queues"] == ["celery", "mails"]
    assert [worker["queues"] for worker in app["workers"]] == [["mails"], ["celery"]]
    topology = apps_topology([app])
    queues = {queue["name"]: queue["arguments"] for queue in topology["queues"]}
    assert (queues["celery"], queues["mails"]) == ({}, {"x-max-priority": 3})


def test_an_application_that_is_not_known_yet_has_celery_s_default_queue():
    (app,) = apps([], {**ONE, "queues": [], "workers": [{"name": "w"}]})
    assert (app["queues"], app["workers"]) == (["celery"], [{"name": "w", "queues": ["celery"]}])
    (app,) = apps([], {**ONE, "queues": [], "workers": [{"name": "w", "queues": ["a"]}]})
    assert app["queues"] == ["a"]


@pytest.mark.parametrize(("said", "prefix"), [("", "/worker"), ("/flower", "/flower")])
def test_flower_s_path_is_known_to_who_asks_flower(said: str, prefix: str) -> None:
    (app,) = apps([], {**ONE, "flower_url_prefix": said, "environment": {"FLOWER_URL_PREFIX": "worker/"}})
    assert app["flower_url_prefix"] == prefix


def test_what_the_inventory_says_wins():
    facts = {"app": {"celery_set": "5.6", "queues": {"mails": declared()}}}
    (app,) = apps([], {**ONE, "celery_set": "5.7", "queue_type": "quorum"}, facts=facts)
    assert (app["celery_set"], app["queue_type"], app["own_queues"]) == ("5.7", "quorum", False)
    assert app["queues"] == ONE["queues"]


@pytest.mark.parametrize(
    ("pool", "wanted"), [("prefork", False), ("threads", False), ("solo", True), ("gevent", True)]
)
def test_the_broker_watches_hosts_of_workers_without_heartbeats(pool: str, wanted: bool) -> None:
    workers = [{"name": "default"}, {"name": "other", "pool": pool}]
    assert apps_tcp_keepalive(apps([], {**ONE, "workers": workers})) is wanted
