"""What a host finds out of managed servers, before anything is set up."""

from __future__ import annotations

import socket
from typing import Any

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.facts.preflight import managed_logins
from ansible_collections.rabbitry.stack.plugins.module_utils.rabbitmq.amqp import AmqpError

LOGIN = {"username": "shop", "password": "s3cret", "vhost": "shop"}


def reasons(
    monkeypatch: pytest.MonkeyPatch, errors: dict[str, Exception | None], transient: str = ""
) -> list[str]:
    """Why RabbitMQ cannot be used, where each node answers with an error, or as it should."""

    class Connection:
        def __init__(self, host: str, *_: Any, **__: Any) -> None:
            self.error = errors[host]
            if self.error and "queue" not in str(self.error):
                raise self.error

        def __enter__(self) -> Connection:
            return self

        def __exit__(self, *_: object) -> None:
            pass

        def declare_queue(self, entry: dict[str, Any], exclusive: bool) -> None:
            assert exclusive == (not transient)
            if self.error:
                raise self.error

    monkeypatch.setattr(managed_logins, "Connection", Connection)
    place = {"hosts": list(errors), "port": 5672, "tls": False, "logins": [LOGIN], "transient": transient}
    return [one["why"] for one in managed_logins.login_faults({"rabbitmq": place, "ca": ""})]


@pytest.mark.parametrize(
    ("error", "reason"),
    [
        (socket.gaierror(-2, "Name or service not known"), "name"),
        (ConnectionRefusedError(111, "Connection refused"), "refused"),
        (TimeoutError("timed out"), "silent"),
        (AmqpError(403, "ACCESS_REFUSED - Login was refused using PLAIN"), "login"),
        (AmqpError(530, "NOT_ALLOWED - vhost shop not found"), "vhost"),
        (AmqpError(403, "ACCESS_REFUSED - configure access to queue 'x' refused"), "right"),
        (
            AmqpError(530, "NOT_ALLOWED - access to vhost 'shop' refused: connection limit (20) is reached"),
            "limit",
        ),
        # LavinMQ's texts.
        (AmqpError(403, "ACCESS_REFUSED - "), "login"),
        (AmqpError(530, "NOT_ALLOWED - 'shop' doesn't have access to 'shop'"), "vhost"),
    ],
)
def test_each_error_has_its_reason(monkeypatch: pytest.MonkeyPatch, error: Exception, reason: str) -> None:
    assert reasons(monkeypatch, {"one": error}) == [reason]


def test_one_node_of_several_may_be_down(monkeypatch: pytest.MonkeyPatch) -> None:
    away, refused = ConnectionRefusedError(), AmqpError(403, "ACCESS_REFUSED - Login was refused")
    assert reasons(monkeypatch, {"one": away, "two": None}) == []
    assert reasons(monkeypatch, {"one": away, "two": refused}) == ["login"]
    assert reasons(monkeypatch, {"one": away, "two": away}) == ["refused", "refused"]


def test_the_queues_of_an_older_celery_are_tried_as_it_declares_them(monkeypatch: pytest.MonkeyPatch) -> None:
    denied = AmqpError(541, "INTERNAL_ERROR - Feature `transient_nonexcl_queues` is deprecated.")
    assert reasons(monkeypatch, {"mq": denied}, "needed") == ["transient"]
