"""What a source says of its origin, for each way in which a folder can stand to git."""

from __future__ import annotations

import os
from pathlib import Path

import pytest
from ansible_collections.rabbitry.stack.plugins.plugin_utils.source import git_origin, wheel
from ansible_collections.rabbitry.stack.plugins.plugin_utils.source.commands import Tools
from ansible_collections.rabbitry.stack.plugins.plugin_utils.source.git import Repository

from tests.unit.shared.projects import sources
from tests.unit.shared.projects.sources import Clone


@pytest.fixture
def clone(tmp_path: Path) -> Clone:
    return Clone.at(tmp_path / "shop")


def told(clone: Clone, source: object = "", **more: object) -> list[object]:
    origin = clone.read(str(source), **more).origin
    return [origin[key] for key in ("commit", "branch", "uncommitted", "ignored")]


def test_a_folder_tells_its_commit_and_what_it_sends_beside_it(clone: Clone) -> None:
    clone.write({"old.py": "", ".gitignore": ".env\n*.log\ninstance/\ngen/\n"})
    commit = clone.commit()
    clone.git("checkout", "-qb", "ä/{{x}}$(y)")
    clone.git("mv", "old.py", "new name.py")
    clone.write(
        {"tasks.py": "app = 2", ".env": "", "a.log": "", "instance/key": "", ".rabbitry/prod.yml": ""}
    )
    assert told(clone) == [
        commit,
        "ä/{{x}}$(y)",
        ["new name.py", "old.py", "tasks.py"],
        [".env", "instance/key"],
    ]
    clone.write({f"gen/{number}.txt": "" for number in range(git_origin.MOST_IN_FOLDER + 1)})
    assert told(clone, exclude=["!gen/", ".env", "instance/"])[3] == ["gen"]


@pytest.mark.linux("file names that are not UTF-8")
def test_a_name_that_is_not_in_utf8_is_recorded_as_text(clone: Clone) -> None:
    clone.commit()
    clone.write({os.fsdecode(b"\xe4.py"): ""})
    assert told(clone)[2] == ["\ufffd.py"]


def test_a_repository_without_commits_and_a_detached_head(clone: Clone) -> None:
    clone.write({".env": ""})
    assert told(clone) == ["", "main", [], [".env"]]
    commit = clone.commit()
    clone.git("checkout", "-q", "--detach")
    assert told(clone)[:2] == [commit, ""]


def test_a_subfolder_has_only_its_own_paths_and_an_ignored_one_no_commit(clone: Clone) -> None:
    clone.write({"api/tasks.py": "", ".gitignore": ".env\nout/\n"})
    commit = clone.commit()
    clone.write({"tasks.py": "other", ".env": "", "api/.env": "", "api/more.py": ""})
    clone.write({"out/tasks.py": "", "out/inner/tasks.py": ""})
    assert told(clone, clone.path / "api") == [commit, "main", ["more.py"], [".env"]]
    assert told(clone, clone.path / "out") == told(clone, clone.path / "out/inner") == ["", "", [], []]


def test_a_commit_with_the_same_files_changes_the_hosts_digest_and_not_the_release(clone: Clone) -> None:
    clone.commit()
    before = clone.read()
    assert clone.clone("colleague").read().checksums == before.checksums
    clone.commit()
    after = clone.read()
    assert after.checksums != before.checksums and after.checksums[0] == before.checksums[0]
    assert after.origin["checksum"] == before.origin["checksum"]


def test_a_git_source_is_recorded_without_its_login(clone: Clone, monkeypatch: pytest.MonkeyPatch) -> None:
    commit = clone.commit()
    monkeypatch.setattr(Repository, "checkout", lambda _: (clone.path, commit))
    origin = clone.read("git+https://token@git.invalid/shop.git@v1").origin
    assert (origin["commit"], origin["branch"], origin["source"]) == (
        commit,
        "v1",
        "https://git.invalid/shop.git",
    )


def test_a_built_wheel_sends_only_the_ignored_files_that_it_has(clone: Clone, monkeypatch, tmp_path) -> None:
    clone.write({"pyproject.toml": '[build-system]\nrequires = ["x"]\n', ".gitignore": ".env\ngen.py\n"})
    commit = clone.commit()
    clone.write({".env": "", "src/gen.py": ""})
    monkeypatch.setattr(Tools, "uv", lambda *_, **__: "")
    monkeypatch.setattr(wheel, "of_entries", lambda *_: sources.wheel(tmp_path / "dist", "gen", "1"))
    assert told(clone, install="wheel") == [commit, "main", [], ["src/gen.py"]]
