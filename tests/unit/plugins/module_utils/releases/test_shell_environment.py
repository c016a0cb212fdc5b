"""What a program of a release finds on its path: the release that it runs in, also below `src/`."""

from __future__ import annotations

import subprocess
from pathlib import Path

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.releases.shell_environment import VARIABLES
from ansible_collections.rabbitry.stack.plugins.module_utils.services.environment_file import environment_file


def found(release: Path, file: Path | str) -> list[str]:
    """Python's path in a release, as a program gets it from the shell."""
    script = VARIABLES + 'printf "%s|%s" "$PYTHONPATH" "$COLOUR"'
    done = subprocess.run(
        ["/bin/sh", "-c", script, "sh", str(file)], cwd=release, env={}, capture_output=True, text=True
    )
    assert not done.stderr
    path, _, colour = done.stdout.partition("|")
    assert colour == ("red *" if file else "")
    return path.split(":")


@pytest.mark.parametrize("name", ["home", "my home & *"])
def test_a_new_release_stands_where_the_one_in_use_is_named(tmp_path: Path, name: str) -> None:
    home, release = tmp_path / name, tmp_path / name / "releases/new"
    release.mkdir(parents=True)
    own = f"{home}/lib:/srv/common:{home}/current/backend:{home}/currently:{home}/current:{home}/current/src"
    (tmp_path / "env").write_text(environment_file({"PYTHONPATH": own, "COLOUR": "red *"}))
    path = found(release, tmp_path / "env")
    assert path[:4] == [f"{home}/lib", "/srv/common", f"{release}/backend", f"{home}/currently"]
    assert set(path[4:]) == {str(release), f"{release}/src"}


def test_without_variables_the_release_is_found_all_the_same(tmp_path: Path) -> None:
    assert found(tmp_path, "") == [str(tmp_path), f"{tmp_path}/src"]
