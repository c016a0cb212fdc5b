"""A Mac that Rabbitry 1.0.0 set up with Homebrew 6: both are updated, and Redis keeps its label."""

from __future__ import annotations

from collections.abc import Iterator
from functools import partial

import pytest

from tests.macos.mac import CLONE, OLD_BREW, Mac
from tests.support.checkout import ORIGIN, Checkout
from tests.support.released.version import clone_released, pull_today
from tests.support.wait import wait_until

RELEASE = "8e389a4b"
OLD = ("homebrew.mxcl.rabbitmq", "homebrew.mxcl.redis")
SETTINGS = f"{CLONE}/inventory/group_vars/local.yml"
UP = 480


@pytest.fixture(scope="class")
def mac() -> Iterator[Mac]:
    started = Mac.start(brew=OLD_BREW, clone=partial(clone_released, commit=RELEASE), is_strict=False)
    try:
        yield started
    finally:
        started.host.remove()


@pytest.mark.hosts
@pytest.mark.steps
@pytest.mark.long
class TestAMacOfTheRelease:
    def test_the_release_uses_the_old_labels_and_a_keg_of_python(self, mac: Mac) -> None:
        mac.run(f"echo 'stack_watch: true\nstack_backup: {{days: 2}}' >{SETTINGS}")
        mac.inv("up", seconds=UP)
        assert all(map(mac.pid, OLD)) and mac.naming_a_python_keg()

    def test_up_replaces_the_paths_and_restarts_only_the_broker(self, mac: Mac) -> None:
        """The broker gets its `cluster_name`."""
        redis = mac.pid("homebrew.mxcl.redis")
        mac.run("brew update")
        pull_today(Checkout(mac.host))
        mac.host.run(
            f"git -c safe.directory={CLONE} pull -q --ff-only file://{ORIGIN} && chown -R dev:dev .",
            cwd=CLONE,
        )
        mac.inv("up", seconds=UP)
        assert mac.pid("homebrew.mxcl.redis") == redis
        assert mac.naming_a_python_keg() == [] and mac.plist("rabbitry.rotate-logs")
        mac.inv("smoke", seconds=UP)

    def test_a_restarted_server_gets_the_new_label_and_the_other_keeps_the_old(self, mac: Mac) -> None:
        labels = ("sh.brew.rabbitmq", "homebrew.mxcl.rabbitmq", "homebrew.mxcl.redis")
        assert [bool(mac.pid(label)) for label in labels] == [True, False, True]
        mac.inv("up", "--full", seconds=UP)
        assert mac.changed() == 0

    def test_down_stops_the_servers_of_both_labels(self, mac: Mac) -> None:
        mac.run("brew upgrade")
        mac.inv("down", seconds=UP)
        assert mac.snapshot()["ports"] == [] and "brew" not in mac.run("ls Library/LaunchAgents").out

    def test_the_stack_starts_from_the_new_kegs(self, mac: Mac) -> None:
        mac.inv("up", seconds=UP)
        assert all(map(mac.pid, ("sh.brew.rabbitmq", "rabbitry.stack-watch", "rabbitry.stack-backup")))

    def test_a_key_for_backups_brings_the_formula_age(self, mac: Mac) -> None:
        mac.run(f"echo a-long-key-of-the-test >key && sed -i 's|days: 2|key: ~/key|' {SETTINGS}")
        mac.inv("up", seconds=UP)
        encrypted = f"grep -rl age-encryption.org/v1 {mac.prefix}/var/backups/rabbitry"
        wait_until(lambda: mac.run(encrypted, check=False).out, 120, "an encrypted backup is made")
