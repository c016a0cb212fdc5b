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
