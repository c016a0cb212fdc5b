"""Programs beside the workers: what is run, where it listens, and on which hosts."""

from __future__ import annotations

from typing import Any

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.services.description import Service
from ansible_collections.rabbitry.stack.plugins.plugin_utils.stack.celery_programs import is_here

from tests.unit.shared.stack import worker_services

WEB = {"name": "web", "command": "gunicorn shop.wsgi", "port": 8000, "health": "/healthz"}
SOCKET = "/run/rabbitry/stack-program-web/socket"
CONSUMER = {"name": "events", "command": ["python", "-m", "shop.events"]}


def services(program: dict[str, Any], **options: Any) -> list[Service]:
    made = worker_services.services(programs=[program], **options)
    return [Service.from_vars(one) for one in made]


def command(line: str, bind: str = "127.0.0.1", **changes: Any) -> list[str]:
    (service,) = services({**WEB, "command": line, **changes}, bind=bind)
    return list(service.command[service.command.index("--") + 1 :])


def test_replicas_are_services_on_ports_that_count_up() -> None:
    first, second = services({**WEB, "replicas": 2}, app="shop")
    assert (first.name, second.name) == ("stack-program-shop-web", "stack-program-shop-web-2")
    assert first.ready.http == "http://127.0.0.1:8000/healthz"
    assert second.ready.http == "http://127.0.0.1:8001/healthz"
    assert {"/opt/rabbitry/venv", "/opt/rabbitry/current"} <= set(first.watch)
    assert second.command[3:5] == ("--set", "PORT=8001")


def test_one_without_a_port_waits_for_the_broker_and_may_end_its_task() -> None:
    (consumer,) = services(CONSUMER, longest_task=300)
    assert consumer.wait_for == ("127.0.0.1:5672",) and consumer.stop_timeout == 315
    assert consumer.ready.http == consumer.ready.tcp == ""
    (web,) = services({**WEB, "health": None})
    assert web.wait_for == () and web.ready.tcp == "127.0.0.1:8000"


@pytest.mark.parametrize(
    ("line", "started"),
    [
        ("gunicorn shop.wsgi", "gunicorn --bind=127.0.0.1:8000 shop.wsgi"),
        ("python -m gunicorn shop.wsgi", "python -m gunicorn --bind=127.0.0.1:8000 shop.wsgi"),
        ("gunicorn -b 0.0.0.0:$PORT shop.wsgi", "gunicorn -b 0.0.0.0:8000 shop.wsgi"),
        ("uvicorn --host 0.0.0.0 shop:app", "uvicorn --port=8000 --host 0.0.0.0 shop:app"),
        ("./serve ${BIND} $PORT $PORTS $SECRET", "./serve 127.0.0.1 8000 $PORTS $SECRET"),
    ],
)
def test_a_server_listens_where_the_stack_does_unless_its_command_says_more(line: str, started: str) -> None:
    assert command(line) == started.split()


@pytest.mark.parametrize(
    ("line", "started"),
    [
        ("gunicorn x", f"gunicorn --bind=unix:{SOCKET} x"),
        ("uvicorn x", f"uvicorn --uds={SOCKET} x"),
        ("daphne -u /my x", "daphne -u /my x"),
        ("serve $SOCKET $PORT", f"serve {SOCKET} $PORT"),
    ],
)
def test_one_may_listen_at_a_unix_socket(line: str, started: str) -> None:
    assert command(line, port=None, socket=True) == started.split()
    (web,) = services({**WEB, "port": None, "socket": True})
    assert web.ready.http == f"http://unix:{SOCKET}:/healthz" and web.runtime_dirs == (web.name,)
    (web,) = services({**WEB, "port": None, "socket": True, "health": None})
    assert web.ready.file == SOCKET


def test_it_is_reached_at_any_address_that_it_may_listen_on() -> None:
    assert command("gunicorn x", bind="::1") == ["gunicorn", "--bind=[::1]:8000", "x"]
    for bind, url in (("0.0.0.0", "127.0.0.1"), ("10.0.0.1", "10.0.0.1"), ("fd00::1", "[fd00::1]")):
        assert services(WEB, bind=bind)[0].ready.http == f"http://{url}:8000/healthz"


@pytest.mark.parametrize(
    ("program", "groups", "hosts"),
    [
        (WEB, {"workers": ["a", "b"]}, ["a", "b"]),
        (WEB, {"workers": ["a", "b"], "programs": ["b"]}, ["b"]),
        ({**WEB, "hosts": ["a", "more"]}, {"workers": ["a", "b", "c"], "more": ["c"]}, ["a", "c"]),
    ],
)
def test_hosts_of_a_program(program: dict[str, Any], groups: dict[str, list[str]], hosts: list[str]) -> None:
    assert [host for host in groups["workers"] if is_here(program, host, groups)] == hosts
