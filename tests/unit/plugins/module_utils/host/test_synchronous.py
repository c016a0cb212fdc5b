"""The attributes by which the kernel flushes each write reach all of a tree, and nothing outside of it."""

from __future__ import annotations

import os

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.host import files, mounts, synchronous


def has_attribute(path):
    with synchronous.opened(path, synchronous.READING) as descriptor:
        return bool(files.attributes(descriptor) & synchronous.WRITES)


@pytest.mark.as_linux
@pytest.mark.parametrize(("kind", "is_possible"), [("ext4", True), ("xfs", True), ("btrfs", False)])
def test_the_file_system_decides_also_for_a_folder_that_is_not_made_yet(
    tmp_path, monkeypatch, kind, is_possible
):
    device = tmp_path.stat().st_dev
    table = tmp_path / "mountinfo"
    table.write_text(
        "1 0 999:1 / / rw - ext4 /dev/a rw\n"
        f"2 1 {os.major(device)}:{os.minor(device)} / /srv rw shared:1 - {kind} /dev/b rw\n"
    )
    monkeypatch.setattr(mounts, "TABLE", table)
    assert synchronous.is_possible(tmp_path / "rabbitmq/mnesia") == is_possible


@pytest.mark.linux("the attributes of chattr")
def test_old_and_new_files_get_the_attribute_and_the_targets_of_links_do_not(tmp_path, monkeypatch):
    monkeypatch.setattr(synchronous, "is_possible", lambda _: True)
    data, moved, other = tmp_path / "mnesia", tmp_path / "moved", tmp_path / "other"
    for folder in (data / "rabbit@a", moved / "vhosts", other):
        folder.mkdir(parents=True)
    (data / "rabbit@a/msg_stores").symlink_to(moved)
    (data / "link").symlink_to(other)
    (moved / "vhosts/old").touch()
    before = synchronous.sentence([str(data)])
    if not before or not synchronous.turn_on(data):
        pytest.skip("the file system of the temporary folder lacks the attribute")
    assert f"`{data}` lacks the attribute `S`" in before and synchronous.sentence([str(data)]) is None
    assert has_attribute(moved / "vhosts/old") and not has_attribute(other)
