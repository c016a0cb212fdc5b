"""An outdated worker's container finishes its tasks before compose replaces it."""

from __future__ import annotations

import json

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.containers import compose_project, handover
from ansible_collections.rabbitry.stack.plugins.module_utils.containers.compose_project import Compose
from ansible_collections.rabbitry.stack.plugins.module_utils.containers.docker_cli import SERVICE, container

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
        ([], [f"finish {WORKER}-1", f"up {WORKER}", "up --remove-orphans", f"remove beside {WORKER}-1"]),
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
    monkeypatch.setattr(handover, "finish", lambda name, _: steps.append(f"finish {name}") or [])
    monkeypatch.setattr(
        handover, "remove_temporary", lambda name, _: steps.append(f"remove beside {name}") or []
    )
    Compose("compose.yaml", str(tmp_path / ".env"), "rabbitry-local").up(names, 60)
    assert steps == expected


def test_a_temporary_container_has_a_node_name_of_its_own(monkeypatch):
    labels = {f"com.docker.compose.project.{key}": key for key in ("config_files", "environment_file")}
    command = ["celery", "worker", "-n", "default@%h", "--logfile=$$HOME"]
    answers = [
        json.dumps(labels | {SERVICE: WORKER}),
        json.dumps({"services": {WORKER: {"command": command}}}),
        "",
    ]
    calls = []
    monkeypatch.setattr(handover, "run", lambda argv, **_: calls.append(argv) or answers.pop(0))
    handover._start_temporary(f"{WORKER}-1")
    assert calls[-1][-6:] == [WORKER, "celery", "worker", "-n", "default.temporary@%h", "--logfile=$HOME"]
