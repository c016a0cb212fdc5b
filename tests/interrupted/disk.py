"""A test host whose files are on an ext4 image, which can lose all that was not flushed."""

from __future__ import annotations

import fcntl
import os
import struct
import subprocess
import uuid
from contextlib import ExitStack, contextmanager
from dataclasses import dataclass
from pathlib import Path

from tests.support import images
from tests.support.checkout import with_clone
from tests.support.docker import docker
from tests.support.hosts import Host
from tests.support.lived_in.watch import WATCH

FOLDERS = ("etc", "home", "opt", "root", "srv", "usr", "var")
# As xfstests cuts the power: the filesystem writes its journal and no data, and then nothing more.
EXT4_IOC_SHUTDOWN, JOURNAL_ONLY = 0x8004587D, struct.pack("I", 1)


def run(*words):
    subprocess.run([str(word) for word in words], check=True, timeout=600)


@dataclass(frozen=True)
class Disk:
    """The file `image`, which is mounted at `top` and has the folders of `host`."""

    image: Path
    top: Path
    host: Host

    @classmethod
    @contextmanager
    def with_host(cls, folder):
        """Make the image in `folder`, and start a lived-in host with a clone on it."""
        image, top = folder / "disk.img", folder / "top"
        top.mkdir()
        with ExitStack() as undo:
            undo.callback(image.unlink, missing_ok=True)
            run("mkfs.ext4", "-q", image, "12G")
            run("mount", "-o", "loop", image, top)
            undo.callback(run, "umount", top)
            source = with_clone(images.ensure("trixie", (), True))
            docker("run", "--rm", "-v", f"{top}:/mnt", source, "cp", "-a", *FOLDERS, "/mnt", seconds=600)
            run("sync", "--file-system", top)
            options = [word for name in FOLDERS for word in ("-v", f"{top}/{name}:/{name}")]
            # The usual cache is a volume that other hosts share.
            options += ["-e", "UV_CACHE_DIR=/var/cache/uv"]
            host = Host.start("trixie", "systemd", label="cut", options=options, on_top=lambda _: source)
            undo.callback(host.remove)
            # A cut costs the neighbours their unflushed data too.
            WATCH.hosts.pop(host.name, None)
            yield cls(image, top, host)

    def cut(self):
        """Cut the power, and boot the host again."""
        assert self.top.is_mount() and self.top.stat().st_dev != self.image.stat().st_dev
        docker("pause", self.host.name)
        canary = self.top / f"canary-{uuid.uuid4()}"
        descriptor = os.open(self.top, os.O_RDONLY)
        try:
            canary.write_text("not flushed")
            fcntl.ioctl(descriptor, EXT4_IOC_SHUTDOWN, JOURNAL_ONLY)
        finally:
            os.close(descriptor)
            docker("kill", self.host.name)
        docker("wait", self.host.name)
        run("umount", self.top)
        run("mount", "-o", "loop", self.image, self.top)
        assert canary.read_text() == "", "the cut must keep the names of files, and lose their unflushed data"
        docker("start", self.host.name)
        self.host.wait_booted()
