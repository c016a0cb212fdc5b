"""The servers at a project's own addresses are used as they are, after one question."""

from __future__ import annotations

import json
import re
from contextlib import nullcontext
from dataclasses import replace

import pytest

from rabbitry.detect.own_settings import OF_DEV
from rabbitry.dev_shared import dev_lock
from rabbitry.found import choice, environment
from rabbitry.found.choice import BACKEND, BROKER, NotThere, NotUsed
from rabbitry.stack import machine, secrets
from rabbitry.stack.model import Stack
from tests.unit.shared.projects.under_dev import report
from tests.unit.shared.stack.stack_document import document


def test_any_port_login_and_virtual_host_become_managed_servers(found, servers, capsys) -> None:
    servers |= {5680: "p@ss", 7000: "other"}
    given = report("pyamqp://me:p%40ss@127.0.0.1:5680/a%2Fb", "redis://:other@localhost:7000/9")
    broker, reason = choice.choose(found, given, ())
    assert (broker.url, broker.variables, reason) == (given.broker, {}, "")
    stack = Stack.load(found.stack)
    assert stack.managed == ("rabbitmq-server", "redis-server") and not stack.hosts[0].services
    assert (str(stack.endpoints.amqp), stack.app.account.username, stack.app.vhost) == (
        "127.0.0.1:5680",
        "me",
        "a/b",
    )
    assert (str(stack.endpoints.redis), stack.app.db) == ("localhost:7000", 9)
    assert secrets.read(found) == {"app": "p@ss", "redis": "other"}
    said = capsys.readouterr().err
    assert "12 tasks wait in `celery`" in said and "tunnel" in said
    assert not any(word in said + found.stack.read_text() for word in ("p%40ss", "p@ss", "other@"))
    assert {path.stat().st_mode & 0o077 for path in found.state.rglob("*")} == {0}


@pytest.mark.parametrize(
    ("broker", "backend", "records"),
    [
        ("redis://localhost/2", "redis://localhost/3", "redis://localhost/3"),
        ("redis://localhost/2", "django-db", "redis://localhost/2"),
        ("redis://localhost/2", "redis://localhost:7000/3", "redis://localhost/2"),
        ("redis://limited@localhost/2", "", ""),
        ("", "rpc://", ""),
        ("", "redis://cache.invalid/0", ""),
    ],
)
def test_records_are_in_a_database_of_the_project_or_else_in_files(
    found, servers, broker, backend, records
) -> None:
    servers |= {5672: "guest", 6379: "", 7000: ""}
    choice.choose(found, report(broker, backend), ())
    assert (found.records / "redis-url").read_text() == records
    assert Stack.load(found.stack).has_records_in_files == (not records)


def test_only_a_new_address_is_asked_for(found, servers) -> None:
    servers |= {6379: "", 7000: ""}
    silent = replace(found, is_agreed=False)
    with pytest.raises(NotUsed, match="no task was taken"):
        choice.choose(silent, report("redis://localhost"), ())
    assert not found.stack.exists()
    choice.choose(found, report("redis://localhost"), ())
    choice.choose(silent, report("redis://localhost"), ())
    with pytest.raises(NotUsed, match="no task was taken"):
        choice.choose(silent, report("redis://localhost:7000"), ())


@pytest.mark.parametrize(
    ("own", "needed", "used", "why"),
    [
        ("redis://:secret@cache.invalid:6379/4", (), "redis://localhost:6379/0", "on another machine"),
        ("redis://127.0.0.1.invalid/4", (), "redis://localhost:6379/0", "on another machine"),
        ("redis://:pw@Redis:7000/4", (), "redis://:pw@localhost:7000/4", "names a container"),
        ("", (BROKER,), "redis://localhost:6379/0", "which is not set"),
    ],
)
def test_an_address_elsewhere_is_replaced_by_one_of_this_machine(
    found, servers, own, needed, used, why
) -> None:
    servers |= {6379: "", 7000: "pw"}
    broker, reason = choice.choose(found, report(own), needed)
    assert broker.variables == {BROKER: used} and why in reason


def test_a_refused_login_is_an_error_and_no_reason_to_install(found, servers) -> None:
    servers[6379] = "right"
    with pytest.raises(NotUsed, match=r"Redis at localhost:6379 refuses .* redis://localhost/0: WRONGPASS"):
        choice.choose(found, report("redis://:wrong@localhost/0"), ())
    (found.folder / "shop.py").write_text('import os\nURL = "redis://:wrong@localhost/0"\n')
    with pytest.raises(NotUsed) as raised:
        choice.choose(found, report("redis://:wrong@localhost/0"), ())
    assert re.match(r"\$EDITOR \+2 .*shop.py", raised.value.hint)


@pytest.mark.parametrize(
    ("refusal", "steps"),
    [
        ("ACCESS_REFUSED - Login was refused", ["add_user", "add_vhost", "set_permissions"]),
        ("NOT_ALLOWED - vhost a b not found", ["add_vhost", "set_permissions"]),
        ("NOT_ALLOWED - access to vhost 'a b' refused for user 'me': connection limit (1) is reached", []),
    ],
)
def test_a_missing_login_has_the_commands_that_make_it(refusal, steps) -> None:
    command = choice.login_command(choice.Address.of("amqp://me:secret@localhost/a%20b"), refusal)
    assert re.findall(r"rabbitmqctl (\w+)", command) == steps and "secret" not in command


def test_a_missing_server_leads_to_the_stack_with_what_is_there(found, servers) -> None:
    servers[5672] = "guest"
    with pytest.raises(NotThere) as raised:
        choice.choose(found, report("", "redis://localhost"), ())
    assert {name: place.works for name, place in raised.value.places.items()} == {
        BROKER: True,
        BACKEND: False,
    }


@pytest.mark.parametrize("password", ["", "generated"])
def test_the_servers_of_the_machines_stack_are_not_found_ones(found, servers, password) -> None:
    servers[6379], state = password, machine.own_folder() / ".state/local"
    state.mkdir(parents=True)
    (state / "in-use.json").write_text("{}")
    (state / "stack.json").write_text(json.dumps(document()))
    with pytest.raises(NotThere):
        choice.choose(found, report("redis://localhost"), ())
    servers[7000] = ""
    assert choice.choose(found, report("redis://cache:7000"), ())[0].url == "redis://localhost:7000"
    (state / "stack.json").write_text(json.dumps(document() | {"managed": ["redis-server"]}))
    with pytest.raises(NotThere) if password else nullcontext():
        choice.choose(found, report("redis://localhost"), ())


def test_a_server_that_has_stopped_is_named_with_its_command(found, servers) -> None:
    servers[7000] = ""
    broker, _ = choice.choose(found, report("redis://localhost:7000"), ())
    assert choice.still_answers(broker)
    del servers[7000]
    assert not choice.still_answers(broker)
    (found.folder / "compose.yaml").write_text("services: {cache: {image: 'redis:8', ports: ['7000:6379']}}")
    with pytest.raises(NotUsed, match="Redis at localhost:7000 does not answer") as raised:
        choice.choose(found, broker.report, ())
    assert raised.value.hint == "docker compose up -d cache"


@pytest.mark.parametrize(
    ("url", "queue", "runs", "is_warned"),
    [
        ("redis://127.0.0.1:6379", "celery", True, True),
        ("redis://localhost/1", "celery", True, False),
        ("redis://localhost/0", "posts", True, False),
        ("redis://localhost/0", "celery", False, False),
    ],
)
def test_another_dev_on_the_same_queue_is_named(found, servers, capsys, url, queue, runs, is_warned) -> None:
    servers[6379] = ""
    (folder := found.folder.with_name("blog")).mkdir()
    blog = environment.begin(folder, OF_DEV, is_agreed=True)
    choice.choose(blog, replace(report(url, ""), queues=(queue,)), ())[0].save(blog, "blog")
    with dev_lock.held(found, "my-shop"), dev_lock.held(blog, "blog") if runs else nullcontext():
        for _ in range(2):
            choice.choose(found, report("redis://localhost/0", ""), ())[0].save(found, "my-shop")
    said = capsys.readouterr().err
    assert ("takes the tasks of `celery`" in said) == (str(folder) in said) == is_warned
