"""What `up --watch` sees: files that are new, gone or changed, and nothing that tools write beside code."""

from __future__ import annotations

from pathlib import Path
from unittest.mock import Mock

import pytest
import yaml

from rabbitry.containers.watch import code_among, restart_on_change, sources
from rabbitry.controller import file_changes
from rabbitry.stack.environment import Environment
from tests.support.wait import wait_until


@pytest.mark.parametrize("name", ["__pycache__/tasks.cpython-313.pyc", ".tasks.py.swp", "tasks.py~", "."])
def test_what_tools_write_is_not_code(tmp_path: Path, name: str) -> None:
    paths = [tmp_path / name, tmp_path / "app/gone.py", tmp_path.with_name("other.py")]
    assert code_among(paths, tmp_path) == ["app/gone.py"]


def test_a_save_restarts_the_services_of_its_folder(tmp_path: Path, monkeypatch, capsys) -> None:
    folders = {tmp_path / "mail": ["mail-worker"], tmp_path / "shop": ["shop-worker"]}
    for folder in folders:
        folder.mkdir()
    changes, restart = file_changes.below, Mock(side_effect=KeyboardInterrupt)

    def with_a_save(*watched):
        found = changes(*watched)
        yield next(found)
        (tmp_path / "shop/tasks.py").touch()
        yield wait_until(lambda: next(found), 30)

    monkeypatch.setattr(file_changes, "below", with_a_save)
    monkeypatch.setattr("rabbitry.containers.watch.sources", lambda _: folders)
    monkeypatch.setattr("rabbitry.containers.docker.restart", restart)
    with pytest.raises(KeyboardInterrupt):
        restart_on_change(None)
    restart.assert_called_once_with(None, "shop-worker")
    assert "tasks.py: restarting shop-worker" in capsys.readouterr().out


def test_the_mounted_code_and_who_runs_it_stand_in_programs(tmp_path: Path) -> None:
    environment = Environment("local", tmp_path / "local.yml", tmp_path)
    (environment.state / "compose").mkdir(parents=True)
    mounts = ["./files/x:/etc/rabbitry:ro", f"{tmp_path}:/opt/rabbitry/current:ro"]
    document = {
        "services": {
            "stack-worker-default": {"volumes": mounts},
            "stack-worker-default-more": {"volumes": mounts, "profiles": ["workers"]},
            "stack-flower": {"volumes": mounts[:1]},
        }
    }
    (environment.state / "compose/programs.yaml").write_text(yaml.safe_dump(document), encoding="utf-8")
    assert sources(environment) == {tmp_path: ["stack-worker-default"]}
