"""Which hosts may be rebooted, and in which order after an interruption. No command is run."""

from __future__ import annotations

from dataclasses import replace
from types import SimpleNamespace

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.maintenance import boot
from ansible_collections.rabbitry.stack.plugins.module_utils.services.out_of_service import Absence

from rabbitry.commands.servers.reboot import _due
from rabbitry.maintenance import reboots
from tests.unit.shared.stack.stack_document import stack


@pytest.mark.parametrize(
    ("connection", "supervisor", "identity", "why"),
    [
        ("ssh", "systemd", "another boot", ""),
        ("local", "systemd", "another boot", "is this machine"),
        ("ssh", "systemd", boot.identity(), "is this machine"),
        ("ssh", "launchd", "another boot", "has no systemd"),
    ],
    ids=["remote", "local", "this machine by ssh", "a Mac"],
)
def test_only_another_machine_with_systemd_is_rebooted(connection, supervisor, identity, why):
    host = replace(stack().hosts[0], connection=connection, supervisor=supervisor)
    found = list(reboots.refusals(SimpleNamespace(host=host, call=lambda call, seconds: identity)))
    assert len(found) == bool(why) and all(why in one.message for one in found)


def test_containers_of_one_kernel_have_boots_of_their_own(tmp_path):
    (tmp_path / "sys/kernel/random").mkdir(parents=True)
    (tmp_path / "sys/kernel/random/boot_id").write_text("abc\n")
    (tmp_path / "1").mkdir()
    (tmp_path / "1/stat").write_text("1 (a) b) S 0 1 1 0 -1 4194560 9 8 7 6 5 4 3 2 20 0 1 0 4711 22 33\n")
    assert boot.identity(tmp_path) == "abc 4711"


def test_an_interrupted_reboot_goes_on_where_it_was():
    hosts = ["a", "b", "c"]
    assert _due(hosts, {"b": Absence("anna", 0)}) == hosts
    assert _due(hosts, {"b": Absence("anna", 0, boot="x", rebooted=["a"])}) == ["b", "c"]
    assert _due(["a"], {"b": Absence("anna", 0, boot="x")}) == ["b", "a"]
