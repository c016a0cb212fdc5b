"""A substitute has a name of its own, and is used where the official image is missing; rootless Docker."""

from __future__ import annotations

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.containers import docker_cli, engine, substitutes

REDIS, OWN = "redis:8.2.13", f"{substitutes.PREFIX}redis:8.2.13"


def docker(monkeypatch, built: list[str], pulled: list[str]) -> None:
    monkeypatch.setattr(
        substitutes, "run", lambda argv: "\n".join(built if "--filter" in argv else built + pulled)
    )


@pytest.mark.parametrize(
    ("built", "pulled", "used"),
    [
        ([OWN], [], OWN),
        ([OWN], [REDIS], REDIS),
        ([OWN, REDIS], [], OWN),
        ([REDIS], [], REDIS),
        ([], [], REDIS),
    ],
)
def test_the_official_image_comes_first(monkeypatch, built, pulled, used):
    docker(monkeypatch, built, pulled)
    assert substitutes.in_use().get(REDIS, REDIS) == used


@pytest.mark.parametrize(("own", "freed"), [([OWN], ["redis:8.2.10"]), ([], [])])
def test_only_a_replaced_substitute_loses_an_official_name(monkeypatch, own, freed):
    docker(monkeypatch, [*own, "redis:8.2.10", "redis:mine", "shop:1"], ["redis:7.4.1"])
    assert substitutes.replaced() == {*freed}


@pytest.mark.parametrize("options", ["[name=seccomp,profile=builtin name=rootless]", "[name=apparmor]"])
def test_docker_says_whether_it_is_rootless(monkeypatch, options):
    monkeypatch.setattr(docker_cli, "run", lambda _: options)
    assert docker_cli.is_rootless() == ("rootless" in options)


def test_the_limit_of_open_files_is_also_that_of_a_rootless_engine(monkeypatch, tmp_path):
    monkeypatch.setenv("XDG_RUNTIME_DIR", str(tmp_path))
    monkeypatch.setattr(engine, "_open_files", lambda pid: 20000 if pid == tmp_path / "docker.pid" else 0)
    monkeypatch.setattr(engine, "run", lambda *_, **__: "")
    monkeypatch.setattr(engine, "inspect_listed", lambda *_, **__: [])
    assert engine.describe_docker()["files"] == 20000
