"""`restart` goes on to the next worker only when the last one takes tasks."""

from __future__ import annotations

from contextlib import nullcontext
from dataclasses import replace
from pathlib import Path
from types import SimpleNamespace

import pytest

from rabbitry.commands.daily import restart as command
from rabbitry.errors import Fault, StackError
from rabbitry.smoke.proof import Result
from rabbitry.stack.environment import Environment
from rabbitry.stack.model import Service, Stack
from tests.unit.shared.stack.stack_document import document

WORKER = "stack-worker-default"


@pytest.fixture
def site(tmp_path, monkeypatch):
    """Three hosts with a worker each; that of the host `broken` cannot start."""
    one, site = Stack.from_data(document()), SimpleNamespace(steps=[], broken="")
    places = {"web1": ["redis-server", WORKER], "web2": [WORKER], "web3": [WORKER]}
    hosts = [
        replace(one.hosts[0], name=host, services=tuple(Service(name, "") for name in names))
        for host, names in places.items()
    ]

    def connection(environment, stack, host):
        def restart_worker(name, only_wait=False):
            site.steps.append(f"{'await' if only_wait else 'replace'} {host.name}")
            if host.name == site.broken:
                raise StackError(f"service `{name}` on {host.name} keeps crashing")
            return [Fault(f"a task was killed on {host.name}")]

        return SimpleNamespace(
            restart_worker=restart_worker,
            finish_tasks=lambda _, stops: (
                site.steps.append(f"{'end' if stops else 'wait'} {host.name}") or []
            ),
            restart=lambda name: site.steps.append(f"start {host.name}"),
            stop=lambda names: site.steps.append(f"stop {host.name}"),
        )

    monkeypatch.setattr(Stack, "load", lambda path: replace(one, hosts=tuple(hosts)))
    monkeypatch.setattr(command, "connect", SimpleNamespace(to=connection, enter=lambda hosts: None))
    monkeypatch.setattr(command, "alerts_silenced", lambda *_: nullcontext())
    monkeypatch.setattr(command, "prove", lambda *_: site.steps.append("prove") or Result())
    site.restart = lambda service: command.restart(Environment("prod", Path("prod.yml"), tmp_path), service)
    return site


def test_workers_are_replaced_one_by_one(site, capsys):
    site.restart("worker")
    assert site.steps == ["replace web1", "replace web2", "replace web3", "prove"]
    assert "a task was killed on web2" in "".join(capsys.readouterr())


def test_after_a_worker_that_cannot_start_no_other_one_is_stopped(site):
    site.broken = "web2"
    with pytest.raises(StackError, match="on web2 keeps crashing"):
        site.restart("worker")
    assert site.steps == ["replace web1", "replace web2"]


def test_workers_that_were_stopped_for_a_server_all_start_before_one_is_awaited(site):
    site.broken = "web1"
    with pytest.raises(StackError, match="on web1 keeps crashing"):
        site.restart("redis")
    assert site.steps[9:] == ["start web1", "start web1", "start web2", "start web3", "await web1"]


def test_before_a_server_restarts_long_tasks_are_awaited_everywhere_and_no_worker_is_left_to_its_supervisor(
    site,
):
    site.restart("redis")
    assert site.steps[:7] == [
        "wait web1",
        "wait web2",
        "wait web3",
        "end web1",
        "stop web1",
        "end web2",
        "stop web2",
    ]
