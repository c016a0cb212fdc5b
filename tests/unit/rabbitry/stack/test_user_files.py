"""A command that writes a user's file changes its content alone."""

from __future__ import annotations

import errno
import os
from contextlib import nullcontext

import pytest

from rabbitry.stack import user_files


@pytest.fixture
def path(tmp_path):
    (tmp_path / "local.yml").write_bytes(b"a long line\n")
    return tmp_path / "local.yml"


def test_links_and_the_mode_stay(path):
    path.chmod(0o640)
    path.with_name("hard").hardlink_to(path)
    path.with_name("soft").symlink_to(path)
    user_files.write(path.with_name("soft"), b"b\n")
    assert path.with_name("hard").read_bytes() == b"b\n" and path.stat().st_mode & 0o777 == 0o640


@pytest.mark.linux("extended attributes in Python")
@pytest.mark.parametrize("number", [errno.ENOSPC, errno.EDQUOT, errno.EPERM, errno.EBUSY])
def test_a_file_that_cannot_be_replaced_is_written_in_place_unless_the_disk_is_full(
    path, monkeypatch, number
):
    def rename(*_, **__):
        raise OSError(number, os.strerror(number))

    monkeypatch.setattr(os, "rename", rename)
    is_full = number in (errno.ENOSPC, errno.EDQUOT)
    with pytest.raises(OSError, match=os.strerror(number)) if is_full else nullcontext():
        user_files.write(path, b"b\n")
    assert path.read_bytes() == (b"a long line\n" if is_full else b"b\n")


@pytest.mark.linux("extended attributes in Python")
def test_attributes_such_as_an_acl_stay(path):
    try:
        os.setxattr(path, "user.team", b"x")
    except OSError:
        pytest.skip("this file system has no attributes")
    user_files.write(path, b"b\n")
    assert (path.read_bytes(), os.getxattr(path, "user.team")) == (b"b\n", b"x")
