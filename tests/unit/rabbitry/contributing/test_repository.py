"""Which files count as changed: whatever differs from where the branch left origin's main branch."""

from __future__ import annotations

import shutil
import subprocess
from pathlib import Path

import pytest

from rabbitry.contributing import repository
from rabbitry.contributing.repository import all_files, changed_files, entries
from rabbitry.errors import StackError
from tests.support.repository import ROOT


def git(folder: Path, *words: str) -> None:
    identity = ("-c", "user.name=t", "-c", "user.email=t@localhost")
    subprocess.run(["git", *identity, *words], cwd=folder, check=True, capture_output=True)


def commit(folder: Path, name: str, text: str) -> None:
    (folder / name).write_text(text)
    git(folder, "add", "--all")
    git(folder, "commit", "-m", name)


@pytest.fixture
def clone(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    """A clone on a branch of its own; origin's main branch, called `trunk`, went on since."""
    monkeypatch.setattr(repository, "TOP", ["."])
    origin, clone = tmp_path / "origin", tmp_path / "clone"
    origin.mkdir()
    git(origin, "init", "--initial-branch", "trunk")
    (origin / ".gitignore").write_text("*.log\n")
    (origin / "gone.yml").write_text("a: 1\n")
    (origin / "theirs.yml").write_text("a: 1\n")
    commit(origin, "kept.yml", "a: 1\n")
    git(tmp_path, "clone", str(origin), str(clone))
    git(clone, "switch", "--create", "feature")
    commit(origin, "theirs.yml", "a: 2\n")
    git(clone, "fetch")
    return clone


def test_an_untouched_branch_has_no_changed_file(clone: Path) -> None:
    assert changed_files(clone) == []


def test_committed_staged_edited_and_new_files_are_changed(clone: Path) -> None:
    commit(clone, "committed.yml", "a: 1\n")
    (clone / "staged.yml").write_text("a: 1\n")
    git(clone, "add", "staged.yml")
    (clone / "kept.yml").write_text("a: 2\n")
    (clone / "néw file.yml").write_text("a: 1\n")
    (clone / "ignored.log").write_text("")
    (clone / "gone.yml").unlink()
    mine = ["committed.yml", "kept.yml", "néw file.yml", "staged.yml"]
    assert changed_files(clone) == mine
    assert all_files(clone) == [".gitignore", *mine, "theirs.yml"]


def test_nothing_tells_what_was_changed_without_origin(clone: Path) -> None:
    git(clone, "remote", "remove", "origin")
    with pytest.raises(StackError, match="origin/HEAD"):
        changed_files(clone)


def test_without_git_all_files_are_those_that_inv_did_not_make(tmp_path: Path) -> None:
    for name in ("tasks.py", "roles/redis/tasks/main.yml", ".venv/bin/python", ".state/local/stack.json"):
        (tmp_path / name).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / name).touch()
    with pytest.raises(StackError, match="not a git repository"):
        changed_files(tmp_path)
    assert all_files(tmp_path) == ["roles/redis/tasks/main.yml", "tasks.py"]


def test_a_used_copy_has_the_files_of_a_clone_with_and_without_git(tmp_path: Path) -> None:
    (tmp_path / ".gitignore").write_text("/copy\n")
    git(tmp_path, "init")
    copy, link = tmp_path / "copy", ".ansible/collections/ansible_collections/rabbitry/stack"
    own = [".gitignore", "inventory/local.yml", "tasks.py"]
    made = [
        ".ansible/venv/a.py",
        ".ansible/lock",
        "compose/.env",
        "inventory/a/vault.yml",
        "tests/__pycache__/a",
    ]
    for name in (*own, *made, "NOTES.md", "uv.lock", "venv/lib/a.py", link):
        (copy / name).parent.mkdir(parents=True, exist_ok=True)
        (copy / name).symlink_to("../../../..") if name == link else (copy / name).touch()
    shutil.copy(ROOT / ".gitignore", copy)
    assert entries(copy) == [link, *own]
    git(copy, "init")
    assert entries(copy) == [link, *own]
