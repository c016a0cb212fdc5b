"""What git does not tell unasked: a refused checkout, inner repositories, hidden edits, a squash merge."""

from __future__ import annotations

from pathlib import Path

import pytest
from ansible_collections.rabbitry.stack.plugins.plugin_utils.collection import COLLECTION
from ansible_collections.rabbitry.stack.plugins.plugin_utils.source.application import sources

from tests.unit.shared.preflight.replacements import judge
from tests.unit.shared.projects.sources import Clone, ann

__all__ = ["ann"]


def faults(clone: Clone, source: object) -> list:
    app = {"name": "", "label": "app", "source": str(source), "module": "tasks" if source else ""}
    return sources(app, {"stack_state_dir": str(clone.path.with_name("state"))}, str, COLLECTION).faults


def test_a_checkout_that_git_refuses_is_not_sent_and_the_sample_is(ann: Clone, monkeypatch) -> None:
    ann.write({"api/tasks.py": ""})
    monkeypatch.setenv("GIT_TEST_ASSUME_DIFFERENT_OWNER", "1")
    for name in ("GIT_CONFIG_GLOBAL", "GIT_CONFIG_SYSTEM"):
        monkeypatch.setenv(name, "/dev/null")
    for folder in (ann.path, ann.path / "api"):
        assert "dubious ownership" in faults(ann, folder)[0].message
    assert not faults(ann, "")


@pytest.mark.parametrize("file", ["index", "HEAD", "config"])
def test_a_damaged_repository_is_not_taken_for_none(ann: Clone, file: str) -> None:
    (ann.path / ".git" / file).write_text("[damaged")
    assert "ignored files are not known" in faults(ann, ann.path)[0].message


@pytest.mark.parametrize("is_submodule", [True, False])
def test_an_inner_repository_has_its_ignored_files_left_out_or_named(ann: Clone, is_submodule: bool) -> None:
    library = Clone.at(ann.path.with_name("library") if is_submodule else ann.path / "vendor/lib")
    library.write({".gitignore": ".env\n*.sql\n"})
    library.commit()
    if is_submodule:
        ann.git("-c", "protocol.file.allow=always", "submodule", "add", str(library.path), "vendor/lib")
    ann.write({"vendor/lib/.env": "", "vendor/lib/dump.sql": ""})
    source = ann.read()
    assert source.origin["ignored"] == ["vendor/lib/.env"]
    assert not [entry for entry in source.entries if entry.name.endswith((".sql", ".git"))]


def test_a_worktree_makes_the_release_of_a_clone(ann: Clone, tmp_path: Path) -> None:
    ann.git("worktree", "add", "--detach", str(tmp_path / "tree"))
    assert ann.read(str(tmp_path / "tree")).checksums == ann.read().checksums


@pytest.mark.parametrize("mark", ["--skip-worktree", "--assume-unchanged"])
def test_an_edit_that_git_passes_over_is_uncommitted(ann: Clone, mark: str) -> None:
    ann.git("update-index", mark, "tasks.py", ".gitignore")
    ann.write({"tasks.py": "app = 'edited'"})
    assert ann.read().origin["uncommitted"] == ["tasks.py"]


@pytest.mark.parametrize("folder", [".", "api"])
@pytest.mark.parametrize("has_branch", [True, False])
def test_a_squashed_branch_is_in_the_history(ann: Clone, folder: str, has_branch: bool) -> None:
    def commit(code: str) -> None:
        ann.write({f"{folder}/tasks.py": code})
        ann.commit()

    commit("app = 1")
    ann.git("checkout", "-qb", "feature")
    commit("app = 2")
    commit("app = 3")
    running = ann.read(str(ann.path / folder))
    ann.git("checkout", "-q", "main")
    assert judge(running, ann.read(str(ann.path / folder)), deploys=True).faults
    ann.git("merge", "--squash", "feature")
    ann.commit()
    commit("app = 4")
    clone = ann if has_branch else ann.clone("job", "--single-branch")
    assert judge(running, clone.read(str(clone.path / folder)), deploys=True).replaced == ["app"]


@pytest.mark.parametrize("has_fetched", [True, False])
def test_the_files_of_a_revert_in_an_earlier_commit_do_not_count(
    ann: Clone, monkeypatch, has_fetched
) -> None:
    ann.commit("app = 'bug'")
    bob = ann.clone("bob")
    monkeypatch.setenv("GIT_COMMITTER_DATE", f"{int(ann.git('log', '-1', '--format=%ct')) + 60} +0000")
    ann.git("revert", "--no-edit", "HEAD")
    if has_fetched:
        bob.git("fetch", "-q")
    assert judge(ann.read(), bob.read(), deploys=True).faults


def test_other_packages_need_the_space_of_an_environment(ann: Clone) -> None:
    running = ann.read()
    ann.commit("app = 2")
    source = ann.read()
    assert 0 < judge(running, source).space < 2**20
    source.origin["packages"] = "others"
    assert judge(running, source).space == judge(None, source).space > 2**28
