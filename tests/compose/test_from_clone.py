"""A stack in containers moves from a clone into a team's folder, with its passwords and its data."""

from __future__ import annotations

import shutil
import sys
from collections.abc import Iterator
from pathlib import Path

import pytest

from tests.support import repository
from tests.support.contained import UP, Called
from tests.support.docker import run
from tests.support.released.tool import local, wheel

pytestmark = [pytest.mark.hosts, pytest.mark.long, pytest.mark.steps]

KEY = "kept by a user"


@pytest.fixture(scope="module")
def clone(images: None, tmp_path_factory: pytest.TempPathFactory) -> Iterator[Called]:
    """A stack that runs, set up from a clone with a decision of its own."""
    root = tmp_path_factory.mktemp("clone")
    for path in repository.files():
        (root / path).parent.mkdir(parents=True, exist_ok=True)
        shutil.copy2(repository.ROOT / path, root / path, follow_symlinks=False)
    link = root / ".ansible/collections/ansible_collections/rabbitry/stack"
    link.parent.mkdir(parents=True)
    link.symlink_to("../../../..")
    decisions = root / "inventory/group_vars/all/stack.yml"
    text = decisions.read_text(encoding="utf-8")
    assert "\nstack_prefetch: 4\n" in text
    decisions.write_text(text.replace("\nstack_prefetch: 4\n", "\nstack_prefetch: 3\n"), encoding="utf-8")
    found = Called.new(root, (sys.executable, str(root / "tasks.py")))
    try:
        found.inv("up", "--on", "compose", seconds=UP)
        found.clients().redis().set(KEY, "1")
        yield found
    finally:
        found.forget()


@pytest.fixture(scope="module")
def folder(clone: Called, tmp_path_factory: pytest.TempPathFactory) -> Called:
    """The team's folder, made from the clone."""
    tool, team = tmp_path_factory.mktemp("tool"), tmp_path_factory.mktemp("team")
    program = str(local(tool, wheel(tool / "wheel")))
    run(["sh", "-c", f"cd {team} && {program} init --from {clone.root}"], seconds=60)
    return Called(team / "inventory" / clone.inventory.name, (program,))


def test_up_in_the_folder_goes_on_with_the_stack(clone: Called, folder: Called) -> None:
    passwords = clone.environment.secrets.read_text()
    # The containers get their files from the folder from now on.
    folder.inv("up", seconds=UP)
    assert folder.environment.secrets.read_text() == passwords
    assert folder.clients().redis().get(KEY) == "1"
    assert "stack_prefetch: 3" in Path(folder.root, "inventory/group_vars/all/stack.yml").read_text()


def test_a_second_up_changes_nothing_and_needs_no_clone(clone: Called, folder: Called) -> None:
    gone = clone.root.rename(clone.root.with_name("gone"))
    try:
        folder.inv("up", seconds=UP)
        assert folder.changed() == []
        assert "checks passed" in folder.inv("smoke").text
        folder.inv("destroy", "--yes", seconds=300)
        assert folder.left() == {}
    finally:
        gone.rename(clone.root)
