"""The logins that one application's services get open nothing of another's."""

import pytest
from ansible_collections.rabbitry.stack.plugins.plugin_utils.plan.make import as_variable

from tests.unit.shared.stack.plans import planned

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
