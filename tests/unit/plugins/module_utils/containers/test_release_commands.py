"""Commands of a new image: once in each, in a container of it, and what fails runs again."""

from __future__ import annotations

import json
import sys
from collections.abc import Callable
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.containers import (
    docker_cli,
    release_commands,
)
from ansible_collections.rabbitry.stack.plugins.module_utils.containers.compose_project import Compose
from ansible_collections.rabbitry.stack.plugins.module_utils.releases.error import DeploymentError

# Docker's client, which keeps the words that it was called with and ends as the command says.
DOCKER = """\
#!{python}
import json, sys
with open({log!r}, "a") as stream:
    stream.write(json.dumps(sys.argv[1:]) + "\\n")
if "ls" in sys.argv and "unbuilt" not in sys.argv:
    print("0123456789ab")
if "offline" in sys.argv:
    sys.exit("with s3cret\\ndial tcp: lookup registry.example.org: no such host")
if "shop" in sys.argv:
    print("build", file=sys.stderr)
    print('{{"report": {{"mails": {{"task": "shop.sell"}}}}}}')
if "waits" in sys.argv:
    print(json.dumps(dict(needs_servers="--before-servers" in sys.argv, report=dict(name="waits"))))
if "fails" in sys.argv:
    print("it cannot, with s3cret")
    sys.exit(3)
"""

Docker = Callable[[], list[list[str]]]


@pytest.fixture
def docker(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Docker:
    log = tmp_path / "calls"
    program = tmp_path / "bin/docker"
    program.parent.mkdir()
    program.write_text(DOCKER.format(python=sys.executable, log=str(log)))
    program.chmod(0o755)
    monkeypatch.setenv("PATH", str(program.parent))
    docker_cli.build_environment.cache_clear()

    def runs() -> list[list[str]]:
        calls = [json.loads(line) for line in log.read_text().splitlines()] if log.exists() else []
        return [call for call in calls if "run" in call]

    return runs


def release(tmp_path: Path, *commands: str, image: str = "rabbitry-local:app-1") -> dict[str, Any]:
    file = tmp_path / "celery.env"
    file.write_text('SECRET_KEY="s3cret"\n')
    return {
        "label": "app", "service": "stack-worker-default", "image": image, "home": "/opt/rabbitry",
        "account": "celery", "commands": list(commands), "seconds": 30, "environment_file": str(file),
        "beat": True,
        "mounted": "/etc/rabbitry/celery.env", "module": "shop", "pools": ["prefork"],
    }  # fmt: skip


def run(tmp_path: Path, one: dict[str, Any]) -> None:
    compose = Compose("compose.yaml", ".env", "rabbitry-local")
    release_commands.run_due(compose, tmp_path / "released.json", [one])


def test_a_command_runs_once_in_an_image(tmp_path: Path, docker: Docker) -> None:
    one = release(tmp_path, "python manage.py migrate")
    run(tmp_path, one)
    run(tmp_path, one)
    (words,) = docker()
    assert words[-3:] == ["python", "manage.py", "migrate"]
    assert "--no-deps" in words and "--rm" in words and "/opt/rabbitry/venv/bin" in words
    # The variables are read in the container, not given on the command line.
    assert "/etc/rabbitry/celery.env" in words and not any("s3cret" in word for word in words)
    assert "manage" not in (tmp_path / "released.json").read_text()


@pytest.mark.parametrize("change", [{"image": "rabbitry-local:app-2"}, {"commands": ["python other.py"]}])
def test_another_image_and_another_command_run_again(
    tmp_path: Path, docker: Docker, change: dict[str, Any]
) -> None:
    run(tmp_path, release(tmp_path, "python first.py"))
    run(tmp_path, {**release(tmp_path, "python first.py"), **change})
    assert len(docker()) == 2


def test_what_fails_is_told_without_secrets_and_runs_again(tmp_path: Path, docker: Docker) -> None:
    one = release(tmp_path, "fails")
    for _ in range(2):
        with pytest.raises(DeploymentError, match="`fails` exited with status 3") as caught:
            run(tmp_path, one)
    assert caught.value.log == ["it cannot, with ***"]
    assert len(docker()) == 2


def test_without_commands_nothing_is_due(tmp_path: Path, docker: Docker) -> None:
    run(tmp_path, release(tmp_path))
    assert docker() == []


def test_an_application_is_imported_once_in_an_image(tmp_path: Path, docker: Docker) -> None:
    compose, record = Compose("compose.yaml", ".env", "rabbitry-local"), tmp_path / "released.json"
    told = {"app": {"mails": {"task": "shop.sell"}}}
    for _ in range(2):
        assert release_commands.reports(compose, record, [release(tmp_path)]) == told
    (words,) = docker()
    assert words[-3:] == ["shop", "prefork", "--beat"] and "/etc/rabbitry/celery.env" in words
    release_commands.reports(compose, record, [release(tmp_path, image="rabbitry-local:app-2")])
    assert len(docker()) == 2


def test_an_application_that_cannot_be_imported_is_refused(tmp_path: Path, docker: Docker) -> None:
    compose, one = Compose("compose.yaml", ".env", "rabbitry-local"), release(tmp_path)
    with pytest.raises(DeploymentError, match="`fails` cannot be imported"):
        release_commands.reports(compose, tmp_path / "released.json", [{**one, "module": "fails"}])


@pytest.mark.parametrize(("module", "hint"), [("offline", "./inv images"), ("fails", "")])
def test_an_image_that_cannot_be_built_is_no_fault_of_the_module(tmp_path, docker, module, hint):
    one = {**release(tmp_path, image="unbuilt"), "module": module}
    with pytest.raises(docker_cli.DockerError, match=r"^the image `unbuilt` cannot be built") as caught:
        release_commands.reports(Compose("compose.yaml", ".env", "a"), tmp_path / "released.json", [one])
    assert caught.value.hint == hint and "s3cret" not in str(caught.value.log)


def test_an_import_that_needs_the_servers_is_repeated_after_them(tmp_path: Path, docker: Docker) -> None:
    compose, record = Compose("compose.yaml", ".env", "rabbitry-local"), tmp_path / "released.json"
    waiting = [{**release(tmp_path), "module": "waits"}]
    assert release_commands.reports(compose, record, waiting, is_before_servers=True) == {}
    assert release_commands.reports(compose, record, waiting) == {"app": {"name": "waits"}}
