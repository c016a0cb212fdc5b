"""What is asked of managed servers, and what their administrator is told to do."""

from __future__ import annotations

from pathlib import Path
from typing import Any

import pytest
from ansible_collections.rabbitry.stack.plugins.plugin_utils.inventory.variables import as_stack
from ansible_collections.rabbitry.stack.plugins.plugin_utils.preflight.managed.managed_logins import (
    for_module,
    judge,
    judge_objects,
    judge_replaced,
    probe_request,
)

from tests.unit.shared.stack.healthy_model import app_with

APP = {"user": "shop", "password": "s3cret", "vhost": "shop", "db": 0, "broker_db": 15}


def test_a_host_logs_in_as_each_application() -> None:
    assert probe_request(as_stack({}), [app_with(APP)]) == {}
    stack = {"stack_broker_url": "amqps://mq;amqps://mq2", "stack_backend_url": "redis://cache"}
    question = probe_request(as_stack(stack), [app_with(APP)])
    assert question["rabbitmq"]["hosts"] == ["mq", "mq2"] and question["rabbitmq"]["tls"]
    assert question["rabbitmq"]["logins"] == [{"username": "shop", "password": "s3cret", "vhost": "shop"}]
    assert (question["redis"]["password"], question["redis"]["databases"]) == ("", [0])
    only = {"stack_broker": "redis", "stack_backend_url": "redis://me@cache", "stack_redis_password": "x"}
    assert probe_request(as_stack(only), [app_with(APP)])["redis"]["databases"] == [0, 15]
    assert probe_request(as_stack(only), [app_with(APP)])["redis"]["password"] == "x"


def test_the_logins_are_those_of_the_plan_with_its_generated_passwords() -> None:
    stack, declared = as_stack({"stack_broker_url": "amqp://mq"}), app_with({**APP, "password": ""})
    question = probe_request(stack, [declared], planned=[app_with(APP)])
    assert question["rabbitmq"]["logins"] == [{"username": "shop", "password": "s3cret", "vhost": "shop"}]


def test_a_password_that_is_also_a_name_masks_no_name() -> None:
    stack, app = as_stack({"stack_broker_url": "amqp://mq"}), app_with({**APP, "password": "shop"})
    request = {"managed": probe_request(stack, [app])}
    (login,) = for_module(request)["managed"]["rabbitmq"]["logins"]
    assert login["password"].endswith("shop") and login["password"] not in "celery_app-shop"
    assert request["managed"]["rabbitmq"]["logins"][0]["password"] == "shop"


def test_a_refused_user_who_is_not_in_the_address_gets_no_hint_to_correct_the_address() -> None:
    seen = {"server": "rabbitmq", "address": "mq:5672", "username": "shop", "vhost": "shop"}
    (fault,), _ = judge([{**seen, "why": "login", "text": ""}], {}, "web1", exists=False, url_user="")
    assert "refuses user `shop`" in fault.message
    assert "`stack_user`" in fault.hint and "add_user shop" in fault.hint and "correct" not in fault.hint


def test_an_address_alone_does_not_put_a_server_of_the_stack_out_of_service() -> None:
    assert judge_replaced(["brokers", "backends"], ["celery_app"], "web1", "prod.yml") == []
    assert judge_replaced([], ["rabbitmq", "redis"], "web1", "prod.yml") == []
    (fault,) = judge_replaced(["brokers", "backends"], ["redis"], "web1", "prod.yml")
    assert fault.message.startswith("`stack_backend_url` is set, but host web1 in the group `backends`")


@pytest.mark.parametrize(
    ("why", "text", "message", "hint"),
    [
        ("name", "unknown", "host web1 cannot resolve `mq`", "getent hosts mq"),
        ("refused", "", "RabbitMQ at mq:5672 refuses connections from host web1", "nc -vz mq 5672"),
        ("silent", "timed out", "RabbitMQ at mq:5672 does not answer (timed out) to host web1", "nc -vz mq"),
        ("certificate", "self-signed", "host web1 does not trust the certificate", "`stack_managed_ca`"),
        ("limit", "connection limit (20) is reached", "has reached a limit: connection", "raise the limit"),
        ("login", "", "refuses the password of user `shop`", "rabbitmqctl change_password shop"),
        (
            "vhost",
            "vhost a b not found",
            "the virtual host `a b`",
            "rabbitmqctl add_vhost 'a b' && sudo rabbitmqctl",
        ),
        (
            "right",
            "configure access refused",
            "`shop` lacks a permission",
            "set_permissions -p 'a b' shop '.*' '.*'",
        ),
    ],
)
def test_each_fault_has_a_command_for_who_can_fix_it(why: str, text: str, message: str, hint: str) -> None:
    seen = {"server": "rabbitmq", "address": "mq:5672", "username": "shop", "vhost": "a b"}
    (fault,), _ = judge([{**seen, "why": why, "text": text}], {}, "web1", exists=True)
    assert message in fault.message and hint in fault.hint


def test_missing_objects_stop_the_run_and_missing_policies_do_not() -> None:
    answer: dict[str, Any] = {"differs": {}, "missing": [], "unseen": "no API", "for_administrator": {}}
    faults, notes = judge_objects(answer, "mq:5672", Path("/state/for-administrator.json"))
    assert faults == [] and notes[0].message.endswith("that workers reject: no API")
    assert "rabbitmqctl import_definitions for-administrator.json" in notes[0].hint
    queues = [f"queue `{name}` on vhost `shop`" for name in "abcde"]
    (fault,), _ = judge_objects({**answer, "missing": queues}, "mq:5672", Path("/state/x.json"))
    assert (
        "queue `c` on vhost `shop` and 2 more, and the stack's accounts may not declare them" in fault.message
    )
