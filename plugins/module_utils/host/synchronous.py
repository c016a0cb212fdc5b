"""Makes the kernel flush each write to RabbitMQ's data, which its classic queues confirm without a flush.

These are the attributes `S` and `D` of chattr. New files and folders inherit them. The probe imports this
file, so it runs on Python 3.9.
"""

from __future__ import annotations

import fcntl
import os
import struct
from collections.abc import Iterable
from contextlib import suppress
from pathlib import Path

from . import mounts
from .files import attributes, opened
from .layout import is_darwin

# Linux's request to set a file's attributes.
SET_FLAGS = 0x40006602 | struct.calcsize("l") << 16
# XFS has only the first. It flushes a new file's name together with its data.
WRITES, FOLDERS = 0x8, 0x10000
READING = os.O_RDONLY | os.O_NOFOLLOW | os.O_NONBLOCK
# On btrfs new files do not inherit the attributes, and ZFS and NFS have none.
FILESYSTEMS = ("ext2", "ext3", "ext4", "xfs", "overlay")


def is_possible(path: Path) -> bool:
    """Whether the file system that has `path`, or would get it, has the attribute. Raises OSError."""
    if is_darwin():
        return False
    device = next(one for one in (path, *path.parents) if os.path.exists(one)).stat().st_dev  # noqa: PTH110
    return any(mount.device == device and mount.kind in FILESYSTEMS for mount in mounts.read())


def lacking(top: Path) -> list[str]:
    """Those of `top` and its folders of messages that lack the attribute, as far as this account may look."""
    found = []
    for folder in _folders(top):
        with suppress(OSError), opened(folder, READING) as descriptor:
            found += [] if attributes(descriptor) & WRITES else [str(folder)]
    return found


def turn_on(top: Path) -> bool:
    """Give `top` and all in it the attributes, also while a server writes there; returns whether it has them
    now, which on an overlay depends on the file system below. Raises OSError.
    """
    for folder in _folders(top):
        with opened(folder, READING) as descriptor:
            _set_in_tree(descriptor)
    return not lacking(top)


def sentence(folders: Iterable[str]) -> str | None:
    """Say which of the `folders` has lost the attribute; None if none has."""
    lost = [one for folder in folders for one in lacking(Path(folder))]
    return f"`{lost[0]}` lacks the attribute `S`, so a power cut can lose confirmed tasks" if lost else None


def _folders(top: Path) -> list[Path]:
    """`top` and the folders of messages in it, which an administrator may have linked to another disk."""
    with suppress(OSError):
        return [one.resolve() for one in (top, *top.glob("*/msg_stores")) if is_possible(one)]
    return []


def _set_in_tree(descriptor: int) -> None:
    """Set the attributes of an open file or folder, and then of what is in it, without following a link."""
    for bit in (WRITES, FOLDERS):
        with suppress(OSError):
            if not (bits := attributes(descriptor)) & bit:
                fcntl.ioctl(descriptor, SET_FLAGS, struct.pack("II", bits | bit, 0))
    with suppress(NotADirectoryError), os.scandir(descriptor) as entries:
        for entry in entries:
            if entry.is_dir(follow_symlinks=False) or entry.is_file(follow_symlinks=False):
                with suppress(FileNotFoundError), opened(entry.name, READING, descriptor) as inner:
                    _set_in_tree(inner)
