"""The logins that one application's services get open nothing of another's."""

from types import SimpleNamespace

import pytest
from ansible_collections.rabbitry.stack.plugins.plugin_utils.plan.accounts import _has_own_logins
from ansible_collections.rabbitry.stack.plugins.plugin_utils.plan.inputs import Stored
from ansible_collections.rabbitry.stack.plugins.plugin_utils.plan.make import as_variable
from ansible_collections.rabbitry.stack.plugins.plugin_utils.preflight.open_ports import check_bare_passwords

from tests.unit.shared.stack.plans import CLUSTER, planned

TWO = [{"name": "shop", "db": 1, "password": "of-shop"}, {"name": "blog", "db": 2, "password": "of-blog"}]
MANAGED = {"stack_broker_url": "amqp://mq.example.org", "stack_broker_api_url": "https://boss@mq.example.org"}


def given_to(label, **decisions):
    """All that the roles of one application are given, as a text."""
    return str(as_variable(planned(stack_apps=TWO, **decisions).by_app[label]))


@pytest.mark.parametrize("broker", [{}, MANAGED])
def test_an_application_gets_neither_the_monitors_password_nor_its_neighbours(broker):
    text = given_to("blog", stack_monitor_password="of-monitor", **broker)
    assert "of-blog" in text and "of-monitor" not in text and "of-shop" not in text


def test_the_only_application_of_a_managed_broker_keeps_the_login_for_its_api():
    assert planned(**MANAGED).by_app["app"].flower.broker_api_user == "boss"


def test_the_monitor_reads_no_queue_and_only_a_user_with_flower_may_ask_the_api():
    users = {
        one["name"]: one for one in planned(stack_apps=[TWO[0], {**TWO[1], "flower": False}]).rabbitmq.users
    }
    assert {right["read"] for right in users["monitor"]["permissions"]} == {"^$"}
    assert (users["shop"]["tags"], users["blog"]["tags"]) == (["management"], [])


def test_each_flower_has_its_own_password_which_changes_with_the_stacks():
    made = planned(stack_apps=TWO, stack_flower_password="of-stack")
    shop, blog = (made.by_app[name].flower.password for name in ("shop", "blog"))
    assert shop != blog and made.accounts.secrets["flower/blog"] == blog
    text = given_to("blog", stack_flower_password="of-stack")
    assert blog in text and shop not in text and "of-stack" not in text
    assert blog not in given_to("blog", stack_flower_password="another")


@pytest.mark.parametrize(
    ("stored", "is_own"),
    [({}, False), ({"databases": [1, 2]}, True), ({"in_use": {"flower/shop": "x"}}, True)],
)
def test_one_application_has_the_stacks_logins_unless_it_has_had_a_neighbour(stored, is_own):
    made = planned(stack_apps=TWO[:1], stack_flower_password="of-stack", stored=stored)
    assert (made.by_app["shop"].flower.password != "of-stack") is is_own


def rules_of(label, **decisions):
    lines = planned(**{"stack_apps": TWO, **decisions}).redis.users.splitlines()
    return next(line for line in lines if line.startswith(f"user rabbitry-{label} ")).split()


def closed(rules):
    return {db for db in range(16) if f"+select|{db}" not in rules}


@pytest.mark.parametrize(("broker", "expected"), [("rabbitmq", {1, 9}), ("redis", {1, 9, 14})])
def test_a_redis_user_selects_no_database_of_its_neighbour(broker, expected):
    assert closed(rules_of("blog", stack_broker=broker)) == expected
    text = given_to("blog", stack_broker=broker, stack_redis_password="of-stack")
    assert "redis://rabbitry-blog:" in text and "of-stack" not in text


def test_the_databases_of_removed_applications_and_projects_stay_closed():
    assert closed(rules_of("blog", stored={"databases": [1, 2, 3], "reserved": [4]})) == {1, 3, 4, 9, 11, 12}


@pytest.mark.parametrize(("broker", "removed"), [("rabbitmq", 10), ("redis", 5)])
def test_a_user_selects_the_database_of_its_own_keys_although_a_removed_project_had_it(broker, removed):
    given = {"stack_broker": broker, "stored": {"reserved": [removed]}}
    assert planned(stack_apps=TWO, **given).redis_urls["blog"].endswith("/10")
    assert 10 not in closed(rules_of("blog", **given)) and 10 in closed(rules_of("shop", **given))


def test_only_with_redis_as_the_broker_a_user_subscribes_to_patterns_and_only_to_its_own():
    assert "(+psubscribe" not in rules_of("blog")
    news = {"bindings": [{"exchange": name, "type": "fanout", "key": ""} for name in ("news", "a b")]}
    facts = {"application_facts": {"blog": {"queues": {"celery": {}, "news": news}}}}
    text = " ".join(rules_of("blog", stack_broker="redis", stored=facts))
    assert "&/13.celery.pidbox " in text and "&/13.celeryev/* " in text and "&/13.news " in text
    assert "/14." not in text and "a b" not in text


def test_one_application_a_managed_redis_and_sentinels_get_no_users():
    assert not planned().redis.users
    assert not planned(stack_apps=TWO, stack_backend_url="redis://cache.example.org").redis.users
    assert not planned(CLUSTER, "q1", stack_apps=TWO).redis.users


@pytest.mark.parametrize("has_user", [False, True])
def test_a_variable_with_only_the_password_gets_one_that_works(has_user):
    own = planned(stack_apps=TWO, stack_redis_password="of-stack").accounts.secrets["redis/blog"]
    variables = {"PASSWORD": own, "URL": "<stack_app_redis_url>", "USER": "rabbitry-blog" if has_user else ""}
    made = planned(stack_apps=[TWO[0], {**TWO[1], "environment": variables}], stack_redis_password="of-stack")
    given = made.by_app["blog"].celery_app.environment
    assert given["PASSWORD"] == (own if has_user else "of-stack") and own in given["URL"]
    # No service gets that password unasked.
    faults = list(check_bare_passwords(made.bare_passwords, made.kept))
    assert [fault.message.partition(" takes")[0] for fault in faults] == (
        [] if has_user else ["`PASSWORD` of `blog`"]
    )
    assert not list(check_bare_passwords(made.bare_passwords, ["blog"]))


@pytest.mark.parametrize(
    ("current", "is_up", "password", "is_own"),
    [
        ("blog", True, "now", False),
        ("shop", False, "now", False),
        ("shop", True, "now", True),
        ("blog", True, "old", True),
    ],
)
def test_a_project_gets_its_logins_at_its_own_up_or_with_new_passwords(current, is_up, password, is_own):
    projects = [{"label": name, "secret": f"user/{name}", "project": True} for name in ("shop", "blog")]
    stored = Stored(in_use={"user/shop": "x", "redis": password})
    inputs = SimpleNamespace(stored=stored, servers_only=False if is_up else None, leaves_servers=not is_up)
    servers = SimpleNamespace(inputs=inputs, redis_password="now")
    assert [_has_own_logins(servers, app, projects, current) for app in projects] == [is_own, True]


@pytest.mark.parametrize("leaves_servers", [False, True])
def test_applications_that_are_set_up_keep_the_shared_logins_until_the_servers_get_others(leaves_servers):
    apps = [{"label": name, "secret": f"user/{name}"} for name in ("shop", "blog")]
    stored = Stored(in_use={"user/shop": "x", "user/blog": "x", "redis": "now"})
    inputs = SimpleNamespace(stored=stored, servers_only=None, leaves_servers=leaves_servers)
    servers = SimpleNamespace(inputs=inputs, redis_password="now")
    assert [_has_own_logins(servers, app, apps, "") for app in apps] == [not leaves_servers] * 2
