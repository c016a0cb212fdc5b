"""A machine that is to carry containers: what is missing, who holds the ports, and the way out of each."""

from __future__ import annotations

from typing import Any

import pytest
from ansible_collections.rabbitry.stack.plugins.plugin_utils.preflight.containers import (
    judge_applications,
    judge_cluster,
    judge_engine,
    judge_place,
    judge_published,
)
from ansible_collections.rabbitry.stack.plugins.plugin_utils.preflight.ports import WantedPort

from tests.unit.shared.stack.healthy_model import app_with, system_with

# As clients say it.
DENIED = (
    "permission denied while trying to connect to the Docker daemon socket at unix:///var/run/docker.sock"
)
ASLEEP = "Cannot connect to the Docker daemon at unix:///var/run/docker.sock. Is the docker daemon running?"
BOOKWORM = system_with({"id": "debian", "version": "12"})
READY = {"client": "28.2.2", "engine": "20.10.24", "compose": "2.26.1-4", "fault": "", "published": []}
AMQP = WantedPort(number=5672, bind="127.0.0.1", purpose="AMQP", variable="stack_amqp_port")
NOBODY: dict[str, Any] = {"listeners": [], "env": ""}
LISTENER = {
    "port": 5672, "address": "127.0.0.1", "pid": 9, "program": "beam.smp", "unit": "rabbitmq-server.service",
    "service": "", "user": "rabbitmq", "suspects": [], "ours": True,
}  # fmt: skip


def test_a_machine_that_has_all_passes() -> None:
    assert not list(judge_engine(READY, BOOKWORM, "web1"))
    assert judge_place(["web1"], "local") == []


@pytest.mark.parametrize(
    ("lacks", "message", "hint"),
    [
        ({"client": ""}, "Docker is not installed on host web1", "sudo apt-get install docker.io && printf"),
        (
            {"engine": "", "fault": DENIED},
            f"on host web1: {DENIED}",
            "docker $USER && newgrp docker",
        ),
        ({"engine": "", "fault": ASLEEP}, f"on host web1: {ASLEEP}", "sudo service docker start"),
        ({"engine": "", "fault": "no route to tcp://build:2376"}, "no route", "docker info"),
        ({"compose": ""}, "has no `docker compose`", "apt-get install -t trixie"),
        ({"compose": "2.15.1"}, "has compose 2.15.1, but the stack needs 2.20", "release n=trixie"),
    ],
)
def test_what_is_missing_is_named_with_the_way_to_get_it(
    lacks: dict[str, str], message: str, hint: str
) -> None:
    (fault,) = judge_engine({**READY, **lacks}, BOOKWORM, "web1")
    assert message in fault.message and hint in fault.hint


def test_the_next_release_of_debian_has_it() -> None:
    trixie = system_with({"id": "debian", "version": "13"})
    (fault,) = judge_engine({**READY, "compose": ""}, trixie, "web1")
    assert fault.hint == "sudo apt-get install docker-compose"
    (fault,) = judge_engine({**READY, "client": "", "compose": ""}, trixie, "web1")
    assert fault.hint == "sudo apt-get install docker.io docker-compose"


def test_all_that_is_missing_is_named_at_once() -> None:
    found = judge_engine({**READY, "engine": "", "compose": "", "fault": ASLEEP}, BOOKWORM, "web1")
    assert [fault.message.partition(" on host")[0] for fault in found] == ["Docker does not answer", "Docker"]


@pytest.mark.parametrize(("hosts", "connection"), [(["a", "b"], "local"), (["a"], "ssh")])
def test_containers_are_of_one_machine_this_one(hosts: list[str], connection: str) -> None:
    assert len(judge_place(hosts, connection)) == 1


def test_a_port_of_the_hosts_own_stack_is_told_as_that() -> None:
    seen = {"listeners": [LISTENER], "env": "local"}
    (fault,) = judge_published(seen, READY, [AMQP], "rabbitry-local", "web1")
    assert "held by rabbitmq-server of the stack `local`, which runs on this host" in fault.message
    assert "`stack_amqp_port` another number, such as 15672" in fault.hint
    assert "./inv down --on hosts --env local" in fault.hint


def test_the_number_that_is_offered_is_nobody_s() -> None:
    seen = {"listeners": [LISTENER, {**LISTENER, "port": 15673}], "env": "local"}
    management = WantedPort(number=15672, bind="127.0.0.1", purpose="API", variable="stack_management_port")
    (fault,) = judge_published(seen, READY, [AMQP, management], "rabbitry-local", "web1")
    assert "such as 15674" in fault.hint


def test_the_number_of_brokers_stays() -> None:
    there = ["rabbitmq-server", "rabbitmq-server-2", "rabbitmq-server-3", "redis-server"]
    assert judge_cluster(there, 3) == judge_cluster([], 3) == judge_cluster(there[:1], 1) == []
    (fault,) = judge_cluster(there, 1)
    assert "keeps its data in a cluster of 3 brokers" in fault.message and "./inv restore" in fault.hint
    (fault,) = judge_cluster(there[:1], 3)
    assert "already keeps its data in one broker" in fault.message


@pytest.mark.parametrize(
    ("given", "message", "hint"),
    [
        (
            {"source": "existing:/srv/shop"},
            "`stack_app_source` is `existing:/srv/shop`: a stack in containers builds an image",
            "give `stack_app_source` a path: /srv/shop",
        ),
        ({"venv": "/srv/venv"}, "`stack_app_venv` is `/srv/venv`", "leave `stack_app_venv` empty"),
        ({"python": "/opt/python"}, "an image cannot use a Python interpreter", '`stack_app_python: "3.12"`'),
    ],
)
def test_what_an_image_cannot_have_is_refused(given: dict[str, str], message: str, hint: str) -> None:
    (fault,) = judge_applications([app_with({"name": "", "label": "app", **given})])
    assert message in fault.message and hint in fault.hint


def test_where_an_application_comes_from_is_no_matter() -> None:
    sources = ["", "../shop", "git+https://git.example.org/shop@main", "shop==1.4.2", "/srv/shop-1.0.whl"]
    assert not list(judge_applications([app_with({"name": "", "source": source}) for source in sources]))


def test_a_strangers_process_is_shown() -> None:
    seen = {"listeners": [{**LISTENER, "ours": False}], "env": ""}
    (fault,) = judge_published(seen, READY, [AMQP], "rabbitry-local", "web1")
    assert "beam.smp (pid 9" in fault.message


def published(project: str, running: bool = True) -> dict[str, Any]:
    return {"port": 5672, "project": project, "service": "rabbitry-test-rabbitmq-1", "running": running}


def test_another_project_is_named() -> None:
    engine = {**READY, "published": [published("rabbitry-test")]}
    (fault,) = judge_published(NOBODY, engine, [AMQP], "rabbitry-local", "web1")
    assert "container rabbitry-test-rabbitmq-1 of the compose project `rabbitry-test`" in fault.message


@pytest.mark.parametrize("found", [published("rabbitry-local"), published("rabbitry-test", running=False)])
def test_what_is_ours_or_stopped_is_no_fault(found: dict[str, Any]) -> None:
    proxy = {**LISTENER, "program": "docker-proxy", "unit": "", "ours": False}
    seen = {"listeners": [proxy] if found["running"] else [], "env": ""}
    assert not list(judge_published(seen, {**READY, "published": [found]}, [AMQP], "rabbitry-local", "web1"))
