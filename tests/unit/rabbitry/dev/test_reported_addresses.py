"""A worker reports the address and the login that Celery's own connections use."""

import sys

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.in_application import dev_loader
from celery import Celery

from rabbitry.dev_shared.own_broker import Address


def reported(**settings):
    app = Celery(set_as_current=False)
    app.conf.update(settings)
    return dev_loader.report(app, [])


@pytest.mark.parametrize(
    ("url", "settings", "used"),
    [
        ("redis://localhost/2", {"redis_password": "p@/ %41"}, "redis://:p%40%2F%20%2541@localhost/2"),
        ("redis://:a@localhost", {"redis_password": "b", "redis_username": "u"}, "redis://u:a@localhost"),
        ("redis", {"redis_host": "cache", "redis_port": "7000", "redis_db": 3}, "redis://cache:7000/3"),
        ("redis://localhost?db=4&password=a", {}, "redis://:a@localhost/4"),
        ("redis://[::1]/1", {"redis_password": "a"}, "redis://:a@[::1]/1"),
    ],
)
def test_settings_complete_the_backend(url, settings, used):
    assert Address.of(reported(result_backend=url, **settings)["backend"]) == Address.of(used)


@pytest.mark.parametrize(
    ("url", "settings", "used"),
    [
        ("redis://localhost/2", {"broker_password": "p@/"}, "redis://:p%40%2F@localhost/2"),
        ("amqp://localhost", {"broker_user": "u", "broker_vhost": "/v"}, "amqp://u@localhost/%2Fv"),
        (None, {"broker_host": "mq", "broker_port": 5673}, "amqp://mq:5673"),
        (None, {"broker_transport": "redis"}, "redis://localhost"),
    ],
)
def test_settings_complete_the_broker(url, settings, used):
    assert Address.of(reported(broker_url=url, **settings)["broker"]) == Address.of(used)


@pytest.mark.parametrize("url", ["", "redis://:a%40@127.0.0.1/1", "redis://localhost", "amqp://u:p@mq//"])
def test_a_whole_url_stays_as_it_is_written(url):
    found = reported(broker_url=url, result_backend=url)
    assert found["broker"] == found["backend"] == url


def test_another_backend_needs_no_client_of_redis(monkeypatch):
    monkeypatch.setitem(sys.modules, "celery.backends.redis", None)
    assert reported(result_backend="rpc://")["backend"] == "rpc://"
