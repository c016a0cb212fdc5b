"""When `dev` refuses, what other commands refuse meanwhile, and that no check calls the rest a fault."""

from __future__ import annotations

import json
import os
from pathlib import Path
from unittest.mock import patch

import pytest

from rabbitry.commands.daily.dev import dev
from rabbitry.commands.setup.up import up
from rabbitry.dev_shared import dev_lock
from rabbitry.errors import StackError
from rabbitry.stack.environment import Environment
from tests.unit.shared.evidence.quick import BEAT, JUDGE, WORKER, broker, quick
from tests.unit.shared.evidence.typed import status_evidence
from tests.unit.shared.stack import stack_document


@pytest.fixture
def environment(tmp_path: Path) -> Environment:
    environment = Environment("local", tmp_path / "inventory/local.yml", tmp_path)
    environment.prepare()
    return environment


def test_a_stack_on_other_hosts_is_refused_before_anything_runs(environment: Environment) -> None:
    document = stack_document.document()
    document["hosts"][0]["connection"] = "ssh"
    environment.stack.write_text(json.dumps(document))
    for command in (dev, lambda one: up(one, watch=True)):
        with pytest.raises(StackError, match="runs on other hosts"):
            command(environment)


def test_the_lock_names_its_process_for_as_long_as_it_is_held(environment: Environment) -> None:
    with dev_lock.held(environment, "my-shop"):
        assert dev_lock.holder(environment, "my-shop") == os.getpid()
        dev_lock.refuse(environment, "deploy", "blog")
        with pytest.raises(StackError, match=r"`up` cannot run while `dev` .* `my-shop`"):
            dev_lock.refuse(environment, "up")
        with (
            patch("os.getpid", return_value=1),
            pytest.raises(StackError, match="already"),
            dev_lock.held(environment, "my-shop"),
        ):
            pass
    assert dev_lock.holder(environment, "my-shop") == 0
    dev_lock.refuse(environment, "up")


def slugs(state: str, consumers: int = 1, **others: dict[str, str]) -> set[str]:
    services = {name: {"state": state} for name in (WORKER, BEAT)} | others
    evidence = status_evidence(quick(services=services, answer=broker(5, consumers)))
    return {one.slug for one in JUDGE.findings([evidence])}


def test_resting_services_are_no_fault_and_tasks_that_no_worker_takes_are_one() -> None:
    assert slugs("stopped", 0) >= {"celery/worker_down", "beat/down"}
    assert slugs("resting") == set()
    assert slugs("resting", 0) == {"celery/queue_not_consumed"}


def test_the_servers_are_judged_all_the_same() -> None:
    assert slugs("resting", **{"redis-server": {"state": "failed"}}) == {"redis/server_down"}
