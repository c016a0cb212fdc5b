"""An outdated worker's container finishes its tasks before compose replaces it."""

from __future__ import annotations

import json
from types import SimpleNamespace
from unittest.mock import Mock

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.containers import compose_project, handover
from ansible_collections.rabbitry.stack.plugins.module_utils.containers.compose_project import Compose
from ansible_collections.rabbitry.stack.plugins.module_utils.containers.docker_cli import (
    SERVICE,
    DockerError,
    container,
)

WORKER, OTHER = "stack-worker-default", "stack-worker-mail"


def running(service, suffix=""):
    labels = {SERVICE: service, "com.docker.compose.config-hash": "old"}
    state = {"Status": "running", "StartedAt": "1"}
    config = {"Image": "app", "Labels": labels}
    name = f"/{service}-1{suffix}"
    return container({"Id": name, "Name": name, "RestartCount": 0, "Config": config, "State": state})


@pytest.mark.parametrize(
    ("names", "expected"),
    [
        ([], [f"finish {WORKER}-1", f"up {WORKER}", "up --remove-orphans", f"finish {WORKER}-1.temporary"]),
        (["redis-server"], ["up redis-server"]),
    ],
)
def test_only_outdated_workers_finish_and_their_temporary_ones_go_last(
    tmp_path, monkeypatch, names, expected
):
    steps, every = [], [running(WORKER), running(WORKER, ".temporary"), running(OTHER), running("stack-beat")]
    monkeypatch.setattr(Compose, "containers", lambda _: every)
    monkeypatch.setattr(Compose, "hashes", lambda _: {WORKER: "new", OTHER: "old", "stack-beat": "new"})
    monkeypatch.setattr(compose_project, "run", lambda argv, _: steps.append(f"up {argv[-1]}"))
    monkeypatch.setattr(handover, "finish", lambda name, *_: steps.append(f"finish {name}") or [])
    Compose("compose.yaml", str(tmp_path / ".env"), "rabbitry-local").up(names, 60)
    assert steps == expected


def drain_of(name, note, cover=None):
    """Only the worker itself runs, and its tasks take long."""
    drain = SimpleNamespace(finish=lambda **_: cover(), remote=SimpleNamespace(end=lambda: None))
    return None if name.endswith(".temporary") else drain


def test_a_temporary_container_is_made_by_the_files_of_this_run_with_its_own_node_name(tmp_path, monkeypatch):
    command = ["celery", "worker", "-n", "default@%h", "--logfile=$$HOME"]
    # Plain `docker compose up` leaves no label with an .env file, and an upgrade removes the compose file.
    answers = [
        json.dumps({SERVICE: WORKER}),
        json.dumps({"services": {WORKER: {"command": command}}}),
        "",
        "",
    ]
    calls, compose = [], Compose("compose.yaml", str(tmp_path / ".env"), "rabbitry-local")
    monkeypatch.setattr(handover, "drain_of", drain_of)
    monkeypatch.setattr(handover, "run", lambda argv, **_: calls.append(argv) or answers.pop(0))
    monkeypatch.setattr(Compose, "hashes", lambda _: {WORKER: "new"})
    monkeypatch.setattr(Compose, "run", lambda *_, **__: "")
    compose._replace_workers([running(WORKER)], tmp_path / "waiting")
    # If compose fails to make the new container, no worker runs on without its queues.
    assert calls.pop() == ["docker", "stop", f"{WORKER}-1"]
    assert calls[-1][: len(compose.argv("run"))] == compose.argv("run")
    assert calls[-1][-6:] == [WORKER, "celery", "worker", "-n", "default.temporary@%h", "--logfile=$HOME"]


def test_a_temporary_container_that_does_not_start_is_a_warning_with_the_cause(tmp_path, monkeypatch):
    run = Mock(side_effect=[json.dumps({SERVICE: WORKER}), DockerError("program.yaml: no such file"), ""])
    monkeypatch.setattr(handover, "drain_of", drain_of)
    monkeypatch.setattr(handover, "run", run)
    (warning,) = handover.finish(f"{WORKER}-1", tmp_path, ["docker", "compose"])
    assert warning["message"].endswith("did not start: program.yaml: no such file")
    assert run.call_args.args[0] == ["docker", "stop", f"{WORKER}-1"]


def test_a_temporary_container_of_an_interrupted_run_is_used(tmp_path, monkeypatch):
    monkeypatch.setattr(handover, "drain_of", lambda _, *others: drain_of("running", *others))
    monkeypatch.setattr(handover, "run", run := Mock())
    assert handover.finish(f"{WORKER}-1", tmp_path, ["docker", "compose"]) == []
    assert [call.args[0][1] for call in run.call_args_list] == ["stop"]
