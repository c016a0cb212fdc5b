"""How a host that has lost its ledgers is told from a new host and from one with others' servers."""

from __future__ import annotations

from pathlib import Path

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.facts.preflight import (
    foreign_servers,
    host_facts,
)
from ansible_collections.rabbitry.stack.plugins.module_utils.services import supervisor, systemd
from ansible_collections.rabbitry.stack.plugins.plugin_utils.preflight.host import judge_records

from tests.unit.shared.hosts.proc_files import write
from tests.unit.shared.stack.healthy_model import SEEN, WANTED

pytestmark = pytest.mark.as_linux

UNITS = (
    "stack-flower.service",
    "rabbitry-delay-redis-server.service",
    "redis-server.service.d/rabbitry.conf",
)


def probed(root: Path):
    facts = {**SEEN, "seal": None, "strangers": foreign_servers.find(root, ["rabbitmq"], set())}
    host_facts.find_own_services(facts, root, root / "ledger")
    return facts


@pytest.fixture
def root(tmp_path: Path, monkeypatch) -> Path:
    monkeypatch.setattr(supervisor, "detect", lambda: "systemd")
    for name in UNITS:
        write(tmp_path / "etc/systemd/system" / name, systemd.HEADER)
    write(tmp_path / "etc/systemd/system/gazette.service", "[Unit]\n")
    write(tmp_path / "etc/rabbitmq/rabbitmq.conf", systemd.HEADER)
    return tmp_path


def test_services_without_a_ledger_are_no_strangers_and_need_a_full_run(root: Path):
    write(root / "ledger/seal.run.json", "{}")
    facts = probed(root)
    assert facts["strangers"] == []
    (fault,), _ = judge_records(facts, WANTED, is_full=False)
    assert fault.message == (
        "Rabbitry has set up rabbitmq-server, redis-server, stack-flower on host web1, "
        "but its records in `/var/lib/rabbitry/ledger` are missing"
    )
    assert fault.hint.startswith("./inv up --full")
    faults, (warning,) = judge_records(facts, WANTED, is_full=True)
    assert not faults and "`destroy` will not remove" in warning


def test_a_server_is_still_known_after_an_interrupted_repair(root: Path):
    write(root / "ledger/site.json", "{}")
    assert probed(root)["unrecorded"] == ["rabbitmq-server"]


def test_an_interrupted_first_run_and_the_server_of_another_are_no_loss_of_records(root: Path):
    write(root / "ledger/site.json", "{}")
    write(root / "etc/rabbitmq/rabbitmq.conf", "listeners.tcp.default = 5672\n")
    facts = probed(root)
    assert (facts["unrecorded"], len(facts["strangers"])) == ([], 1)
