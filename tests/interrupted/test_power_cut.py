"""After a power cut the old or the new state runs whole, or one `up` gets there.

The host is its own controller, so each cut is also one of the user's machine.
"""

from __future__ import annotations

import json
import os
import re
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from pathlib import Path

import pytest

from tests.interrupted.disk import Disk
from tests.support.checkout import CLONE, Checkout
from tests.support.wait import wait_until

pytestmark = [
    pytest.mark.hosts,
    pytest.mark.long,
    pytest.mark.skipif(
        os.geteuid() != 0 or not Path("/dev/loop-control").exists(),
        reason="only root on Linux mounts an image",
    ),
]

SETTINGS = {
    "stack_app_source": "/srv/shop",
    "stack_app_module": "shop",
    "stack_workers": [{"name": "default", "concurrency": 1}],
    "stack_beat_enabled": False,
    "stack_flower_enabled": False,
}
SHOP = "import celery\napp = celery.Celery('shop')\n@app.task\ndef version(): return 'version-{}'\n"
SECRET = f"{CLONE[1:]}/.state/local/secrets/app"
# {a moment of the first `up`: the paths of which one appears then}
FIRST_UP = {
    "the passwords are made": SECRET,
    "apt unpacks": "usr/lib/erlang/lib/*",
    "RabbitMQ makes its data": "var/lib/rabbitmq/mnesia/*/schema.DAT",
    "the worker is set up": "etc/systemd/system/stack-worker*.service",
}


class Site:
    def __init__(self, disk):
        self.disk, self.host, self.number = disk, disk.host, 0

    def inv(self, *words, check=True):
        return Checkout(self.host).inv(*words, seconds=900, check=check)

    def edit(self, requirements=""):
        self.number += 1
        self.host.write("/srv/shop/shop.py", SHOP.format(self.number))
        self.host.write("/srv/shop/requirements.txt", requirements)
        self.host.run("sync --file-system /srv")

    def cut(self, words, pattern=""):
        """Run a command, and cut when a path of `pattern` is new or changed; or after its success."""

        def seen():
            return (
                {(path, path.lstat().st_mtime_ns) for path in self.disk.top.glob(pattern)}
                if pattern
                else set()
            )

        def is_due():
            with suppress(FileNotFoundError):
                return command.done() or seen() - before

        with ThreadPoolExecutor(1) as pool:
            before, command = seen(), pool.submit(self.inv, *words.split(), check=False)
            wait_until(is_due, 900, every=0.02)
            assert not command.done() if pattern else not command.result().rc, command.result()
            self.disk.cut()

    def version(self):
        return int(re.search(r"version-(\d+)", self.inv("call", "shop.version", "--timeout", "120").out)[1])

    def whole_code(self):
        """The version that the cut has left. It runs without `up`, unless Redis has lost its last write."""
        number = int(re.search(r"version-(\d+)", code := self.host.read("/opt/rabbitry/current/shop.py"))[1])
        assert code == SHOP.format(number) and self.is_closed()
        if self.host.run("tail -qc1 /var/lib/redis/appendonlydir/*.incr.aof").out.endswith("\0"):
            self.host.write("/srv/shop/shop.py", code)
            assert "ended in zero bytes" in " ".join(self.inv("up").err.split())
            self.host.write("/srv/shop/shop.py", SHOP.format(self.number))
        assert self.version() == number
        return number

    def is_closed(self):
        """Whether each configured server listens on loopback only, and Redis wants its password."""
        ports = [f"{5672:04X}"] if self.host.exists("/etc/rabbitmq/rabbitmq.conf") else []
        listening = re.findall(r": 0+:(\w+) \S+ 0A ", self.host.run("cat /proc/net/tcp*").out)
        answer = self.host.run("test -e /etc/redis/access.conf && redis-cli ping", check=False).out
        return not {*ports} & {*listening} and "PONG" not in answer

    def mend(self):
        assert self.is_closed()
        self.inv("up")
        assert self.version() == self.number and self.is_closed()

    def destroy(self):
        self.inv("destroy", "--delete-data", "--yes")
        assert not self.host.exists("/usr/sbin/rabbitmq-server") and not self.host.exists(
            "/opt/rabbitry/current"
        )
        assert self.host.run("dpkg --audit").out == ""


@pytest.fixture
def site(tmp_path):
    with Disk.with_host(tmp_path) as disk:
        site = Site(disk)
        disk.host.write(f"{CLONE}/inventory/group_vars/local.yml", json.dumps(SETTINGS))
        site.edit()
        yield site


@pytest.mark.parametrize("moment", FIRST_UP)
def test_one_up_finishes_the_first(site, moment):
    site.cut("up", FIRST_UP[moment])
    site.mend()
    site.destroy()


def test_destroy_follows_a_cut_in_apt(site):
    site.cut("up", "usr/lib/rabbitmq/lib/*")
    site.destroy()


def test_what_was_reported_as_done_stays(site):
    site.cut("up")
    assert site.whole_code() == 1
    site.edit("roman")
    site.cut("deploy")
    assert site.whole_code() == 2
    site.cut("rollback")
    assert site.whole_code() == 1
    before = site.host.read(f"/{SECRET}")
    site.cut("up --new-passwords")
    assert site.host.read(f"/{SECRET}") not in ("", before) and site.whole_code() in (1, 2)


def test_a_change_that_is_cut_leaves_whole_code(site):
    site.inv("up")
    for pattern in (
        "var/cache/uv/archive-*/*/roman*",
        "opt/rabbitry/releases/*/shop.py",
        "opt/rabbitry/current",
    ):
        site.edit("roman")
        site.cut("deploy", pattern)
        assert site.whole_code() in (site.number - 1, site.number), pattern
        site.mend()
    site.cut("rollback", "opt/rabbitry/current")
    assert site.whole_code() == site.number - 1
    site.edit("roman")
    for pattern in (SECRET, "etc/redis/access.conf"):
        site.cut("up --new-passwords", pattern)
        site.mend()
