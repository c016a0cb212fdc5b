"""Containers get their earlier files back after a failed run, unless the servers have changed for good."""

from types import SimpleNamespace

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.containers import put_back
from ansible_collections.rabbitry.stack.plugins.module_utils.containers.compose_project import Compose
from ansible_collections.rabbitry.stack.plugins.module_utils.containers.docker_cli import DockerError

CONFIGURATION, SECRET = "files/redis-server/etc/redis/redis.conf", "files/redis-server/run/secrets/redis"
ENV = "RABBITRY_REDIS_IMAGE=redis:8\nCOMPOSE_PROFILES=\nRABBITRY_REDIS_DIGEST=1\n"
EARLIER = {".env": ENV, CONFIGURATION: "right", SECRET: "old", "images/app/tasks.py": "right"}
LATER = {
    ".env": ENV.replace("=1", "=2"),
    CONFIGURATION: "wrong",
    "files/redis-server/etc/redis/more.conf": "wrong",
    "images/app/new.py": "wrong",
}


def write(root, texts):
    for name, text in texts.items():
        (root / name).parent.mkdir(parents=True, exist_ok=True)
        (root / name).write_text(text)


def read(root):
    return {str(path.relative_to(root)): path.read_text() for path in root.rglob("*") if path.is_file()}


@pytest.fixture
def compose(tmp_path, monkeypatch):
    write(tmp_path, EARLIER)
    monkeypatch.setattr(Compose, "containers", lambda _: [SimpleNamespace(state="running")])
    monkeypatch.setattr(Compose, "up", lambda *_: ["redis-server"])
    return Compose("compose.yaml", str(tmp_path / ".env"), "project")


def test_the_files_go_back_into_the_mounted_folders_and_the_records_stay(compose, tmp_path):
    mounted = (tmp_path / CONFIGURATION).parent.stat().st_ino
    put_back.save(compose)
    write(tmp_path, LATER | {"released.json": "a migration has run"})
    assert put_back.go_back(compose, str(tmp_path / "copy"), 1) == ["redis-server"]
    assert read(tmp_path) == EARLIER | {"released.json": "a migration has run", "copy": ENV}
    assert (tmp_path / CONFIGURATION).parent.stat().st_ino == mounted


def test_the_copy_outlasts_an_interrupted_run(compose, tmp_path):
    put_back.save(compose)
    write(tmp_path, LATER)
    put_back.save(compose)
    put_back.go_back(compose, "", 1)
    assert read(tmp_path) == EARLIER


@pytest.mark.parametrize(
    "lasting",
    [{".env": ENV.replace(":8", ":9")}, {".env": ENV.replace("S=\n", "S=cluster\n")}, {SECRET: "new"}],
    ids=["image", "nodes", "password"],
)
def test_nothing_goes_back_after_a_lasting_change(compose, tmp_path, lasting):
    put_back.save(compose)
    write(tmp_path, LATER | lasting)
    assert put_back.go_back(compose, "", 1) == [] and read(tmp_path) == EARLIER | LATER | lasting


def test_a_stopped_stack_is_not_started_by_the_way_back(compose, tmp_path, monkeypatch):
    monkeypatch.setattr(Compose, "containers", lambda _: [SimpleNamespace(state="exited")])
    put_back.save(compose)
    assert put_back.go_back(compose, "", 1) == [] and compose.notes == []


def test_a_way_back_that_fails_says_so_and_leaves_the_first_error(compose, monkeypatch):
    def fail(*_):
        raise DockerError("the container of redis-server is unhealthy")

    monkeypatch.setattr(Compose, "up", fail)
    put_back.save(compose)
    assert put_back.go_back(compose, "", 1) == []
    assert "too, the container of redis-server is unhealthy" in compose.notes[0]["message"]
