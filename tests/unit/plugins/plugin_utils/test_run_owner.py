"""Runs of one installation on one machine lock each other out, unless they have one state folder."""

from __future__ import annotations

from pathlib import Path

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.records import current_run, seal
from ansible_collections.rabbitry.stack.plugins.plugin_utils import run_owner


@pytest.fixture
def root(tmp_path: Path) -> Path:
    """The ledgers of a host that was set up."""
    seal.seal("prod", "abc", tmp_path / "ledger")
    return tmp_path / "ledger"


def up(state: Path) -> dict[str, str]:
    return {"verb": "up", **run_owner.of_this_run(state)}


@pytest.mark.parametrize("other", ["worktree/.rabbitry/.state/prod", "shop/.rabbitry/.state/other"])
def test_another_state_folder_is_refused_and_leaves_the_mark(tmp_path: Path, root: Path, other: str) -> None:
    first, second = up(tmp_path / "shop/.rabbitry/.state/prod"), up(tmp_path / other)
    current_run.begin(first, root)
    with pytest.raises(current_run.Busy) as refused:
        current_run.begin(second, root, whole=False)
    assert refused.value.run["checkout"] == str(tmp_path / "shop/.rabbitry")
    current_run.done(second, root)
    current_run.leave(second, root)
    assert current_run.last(root)["at_work"]


def test_the_mark_of_a_killed_run_is_taken_over_by_any_path_to_its_folder(tmp_path: Path, root: Path) -> None:
    (tmp_path / "link").symlink_to("shop")
    current_run.begin({**up(tmp_path / "shop/.state/prod"), "user": "root"}, root)
    current_run.begin({**up(tmp_path / "link/.state/prod"), "user": "anna"}, root)
    assert current_run.last(root)["user"] == "anna"


def test_the_mark_of_an_earlier_version_belongs_to_its_checkout(tmp_path: Path, root: Path) -> None:
    own = up(tmp_path / "clone/.state/prod")
    earlier = {"verb": "up", "user": "anna", "machine": own["machine"], "checkout": str(tmp_path / "clone")}
    current_run.begin(earlier, root)
    with pytest.raises(current_run.Busy):
        current_run.begin(up(tmp_path / "second/.state/prod"), root)
    current_run.begin(own, root)
    current_run.done(own, root)
    assert current_run.last(root) == {}
