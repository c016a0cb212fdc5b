"""What preflight refuses on a host: each kind of problem by its message and hint; a healthy host has none."""

from __future__ import annotations

from dataclasses import replace
from typing import Any

import pytest
from ansible_collections.rabbitry.stack.plugins.plugin_utils.preflight.host import judge
from ansible_collections.rabbitry.stack.plugins.plugin_utils.preflight.ports import overlap
from ansible_collections.rabbitry.stack.plugins.plugin_utils.preflight.system import (
    judge_sources,
    judge_valkey,
)

from tests.unit.shared.preflight.existing_servers import DATA_OF_310
from tests.unit.shared.preflight.existing_servers import RABBITMQ as STRANGER
from tests.unit.shared.stack.healthy_model import SEEN, WANTED, listener, system_with

SMALL_DISK = [
    {"path": path, "device": 1, "free": 300 * 2**20} for path in ("/var/lib", "/usr", "/opt/rabbitry")
]
SUSPECTS = [{"pid": 7, "program": "nginx"}, {"pid": 8, "program": "php"}]


def system(identity: str, version: str, name: str = "Some Linux") -> dict[str, Any]:
    return {"os": system_with({"system": "Linux", "id": identity, "version": version, "name": name})}


def test_a_healthy_host_has_no_fault_and_no_note() -> None:
    assert judge(SEEN, WANTED) == ([], [])


def test_a_workers_unit_lines_need_systemd() -> None:
    wanted = replace(WANTED, with_units=(("worker", "images"),))
    assert judge({**SEEN, "supervisor": "systemd"}, wanted)[0] == []
    (fault,) = judge({**SEEN, "supervisor": "supervisord"}, wanted)[0]
    assert fault.message == "host web1 has supervisord, but the `unit_options` of `images` need systemd"


def test_debian_testing_has_a_name_and_no_number() -> None:
    forky = {"id": "debian", "version": "", "codename": "forky", "name": "Debian GNU/Linux forky/sid"}
    assert judge({**SEEN, "os": system_with({"system": "Linux", **forky})}, WANTED) == ([], [])


@pytest.mark.parametrize(
    ("changes", "message", "hint"),
    [
        (
            system("debian", "11"),
            "host web1 has Some Linux, which is not supported (its Python or",
            "cat /etc/os-release",
        ),
        (
            system("alpine", "3.20"),
            "not supported: Debian 12, Ubuntu 24.04, RHEL 9, Fedora 43, macOS 15 or newer are",
            "cat /etc/os-release",
        ),
        (system("ubuntu", "20.04"), "not supported (its Redis and its Python are", "cat /etc/os-release"),
        (system("rocky", "8.9"), "which is not supported (its packages", "cat /etc/os-release"),
        (
            system("rocky", "9.6", "Rocky Linux 9.6"),
            "host web1 has Rocky Linux 9.6, and neither its repositories nor EPEL have RabbitMQ",
            "write `stack_rabbitmq_source: vendor`",
        ),
        (
            {"packages": {"redis-server": {"installed": "", "candidate": "5:6.0.16-1"}}},
            "host web1 has Redis 5:6.0.16-1 in its package sources, which is not supported: it lacks the",
            "apt-cache policy redis-server",
        ),
        (
            {"uid": 1000, "user": "joe"},
            "on host web1 Ansible runs as `joe`, not as root",
            "ansible_become: true",
        ),
        (
            {"python": {"version": "3.9.2", "executable": "/usr/bin/python3"}},
            "(Debian GNU/Linux 13 (trixie)) has Python 3.9.2 at /usr/bin/python3: 3.11 or newer is needed",
            "sudo apt-get install python3.11",
        ),
        (
            {"resolve_error": "Name or service not known"},
            "the host name `web1` of host web1 does not resolve there: Name or service not known",
            "echo '127.0.1.1 web1' | sudo tee -a /etc/hosts",
        ),
        (
            {"strangers": [STRANGER]},
            "host web1 already has a RabbitMQ that this stack did not set up: process 7 (beam.smp)",
            "write `stack_broker_url: amqp://guest:guest@localhost:5672/` into your group_vars",
        ),
        (
            {"env": "staging"},
            "host web1 has the stack of the environment `staging`, not of `local`",
            "./inv destroy --env staging",
        ),
        (
            DATA_OF_310,
            "RabbitMQ 4.0.5-6 cannot open the existing data of 3.10.8-1.1: 4.0 can open the data of 3.13",
            "./inv rebuild --without-export",
        ),
        (
            {"listeners": [listener(5672)]},
            "port 5672 on host web1, needed for AMQP, is held by nginx (pid 4242) at 127.0.0.1",
            "sudo kill 4242   # or give `stack_amqp_port` another number",
        ),
        (
            {"listeners": [listener(5672, unit="nginx.service")]},
            "is held by nginx (pid 4242, unit nginx.service)",
            "give `stack_amqp_port` another number; or, if nothing uses that: sudo systemctl stop nginx",
        ),
        (
            {"listeners": [listener(5672, "docker-proxy")]},
            "is held by docker-proxy (pid 4242)",
            "give `stack_amqp_port` another number; or, if nothing uses that: docker stop $(docker ps",
        ),
        (
            {"listeners": [listener(5672, "", pid=None, user="www-data")]},
            "is held by a process of the account `www-data` at 127.0.0.1",
            "sudo ss -ltnp 'sport = :5672'",
        ),
        (
            {"listeners": [listener(5672, "", pid=None, user="www-data", suspects=SUSPECTS)]},
            "is held by a process of the account `www-data`, nginx (pid 7) or php (pid 8), at 127.0.0.1",
            "sudo ss -ltnp 'sport = :5672'",
        ),
        ({"listeners": [listener(4369)]}, "port 4369 on host web1, needed for epmd", "sudo kill 4242"),
        (
            {"disks": SMALL_DISK},
            "host web1 has 300 MiB free for /var/lib, /usr, /opt/rabbitry: 1070 MiB are needed, 190 MiB of",
            "sudo du -xhd2 /var/lib",
        ),
        (
            {"memory": {"total": 2**30, "available": 100 * 2**20}},
            "host web1 has 100 MiB of memory available: its part of the stack needs 584 MiB",
            "ps -A -o rss,comm | sort -rn | head",
        ),
    ],
)
def test_problem_on_the_host_is_refused(changes: dict[str, Any], message: str, hint: str) -> None:
    faults, _ = judge({**SEEN, **changes}, WANTED)
    assert len(faults) == 1, faults
    assert message in faults[0].message
    assert hint in faults[0].hint


@pytest.mark.parametrize(
    "changes",
    [
        {"listeners": [listener(5672, ours=True)]},
        {
            "listeners": [
                listener(4369, "epmd", unit="epmd.service"),
                listener(4369, "systemd", pid=1, address="0.0.0.0"),
            ]
        },
        {
            "listeners": [
                listener(4369, "", pid=None, suspects=[{"pid": 5, "program": "epmd", "unit": "epmd.service"}])
            ]
        },
        {"listeners": [listener(5672, address="10.0.0.5"), listener(80)]},
        {"env": "local"},
        {"seal": {"env": "local", "digest": ""}, "disks": SMALL_DISK},
        {"seal": {"env": "local", "digest": ""}, "memory": {"total": 2**30, "available": 0}},
        {"running": ["rabbitmq", "redis"], "memory": {"total": 2**30, "available": 494 * 2**20}},
        {**DATA_OF_310, "data": {"rabbitmq": False}},
        {**DATA_OF_310, "recorded": {"rabbitmq-server": "3.13.7"}},
    ],
)
def test_what_is_no_problem_passes(changes: dict[str, Any]) -> None:
    assert judge({**SEEN, **changes}, WANTED) == ([], [])


def test_all_faults_of_a_host_come_at_once() -> None:
    faults, _ = judge(
        {**SEEN, "uid": 1, "resolve_error": "no", "strangers": [STRANGER], "disks": SMALL_DISK}, WANTED
    )
    assert len(faults) == 4


@pytest.mark.parametrize(
    ("identity", "version"),
    [
        ("ubuntu", "24.04"),
        ("ubuntu", "26.04"),
        ("rhel", "9.4"),
        ("rocky", "10.0"),
        ("fedora", "45"),
        ("macos", "26.1"),
    ],
)
def test_a_system_that_was_not_yet_run_gets_a_note(identity: str, version: str) -> None:
    # The Red Hat family has only the vendor's broker.
    faults, notes = judge({**SEEN, **system(identity, version)}, replace(WANTED, vendor_version="4.2.10"))
    assert faults == []
    assert notes == [
        "host web1 has Some Linux, on which the stack is expected to work but has not been tested"
    ]


@pytest.mark.parametrize(
    ("codename", "processor", "vendor", "refused"),
    [
        ("bookworm", "aarch64", "4.2.10", True),
        ("bookworm", "x86_64", "4.2.10", False),
        ("bookworm", "aarch64", "", False),
        ("trixie", "aarch64", "4.2.10", False),
    ],
)
def test_the_vendor_has_erlang_for_one_processor(
    codename: str, processor: str, vendor: str, refused: bool
) -> None:
    here = {**SEEN["os"], "codename": codename, "architecture": processor}
    faults = judge({**SEEN, "os": here}, replace(WANTED, vendor_version=vendor))[0]
    wanted = "RabbitMQ's vendor has Erlang for x86_64 only, and host web1 is aarch64"
    assert [fault.message for fault in faults] == [wanted] * refused
    there = {"packages": {"rabbitmq-server": {"installed": "4.2.10-1", "candidate": ""}}}
    assert judge({**SEEN, "os": here, **there}, replace(WANTED, vendor_version=vendor))[0] == []


def test_where_only_the_vendor_has_rabbitmq_the_processor_decides() -> None:
    rocky = {**system("rocky", "9.6")["os"], "architecture": "aarch64"}
    for vendor in ("", "4.2.10"):
        (fault,) = judge({**SEEN, "os": rocky}, replace(WANTED, vendor_version=vendor))[0]
        assert "Erlang for x86_64 only, and host web1 is aarch64" in fault.message
        assert "distribution" not in fault.hint


def test_one_holder_of_a_port_on_two_addresses_is_one_fault() -> None:
    both = [listener(5672, address="0.0.0.0"), listener(5672, address="::")]
    assert len(judge({**SEEN, "listeners": both}, WANTED)[0]) == 1


@pytest.mark.parametrize(
    ("one", "other", "expected"),
    [
        ("127.0.0.1", "127.0.0.1", True),
        ("127.0.0.1", "localhost", True),
        ("::ffff:127.0.0.1", "127.0.0.1", True),
        ("0.0.0.0", "127.0.0.1", True),
        ("::", "127.0.0.1", True),
        ("10.0.0.5", "queue1.example.org", True),
        ("10.0.0.5", "127.0.0.1", False),
        ("::1", "127.0.0.1", False),
    ],
)
def test_addresses_exclude_each_other(one: str, other: str, expected: bool) -> None:
    assert overlap(one, other) is overlap(other, one) is expected


def test_prometheus_is_refused_where_no_package_has_it() -> None:
    seen = {"packages": {}, "package_manager": "dnf"}
    (fault,) = judge_sources(seen, "web1", ("monitoring",), vendor=False)
    assert "host web1 is in the group `monitoring`" in fault.message
    assert not list(judge_sources({**seen, "package_manager": "apt"}, "web1", ("monitoring",), vendor=False))


@pytest.mark.parametrize(
    ("package", "recorded", "offered", "message"),
    [
        ("valkey", (), ("redis-server", "valkey-server"), ""),
        ("valkey", ("valkey-server",), (), ""),
        ("valkey", (), ("redis-server",), "have no valkey-server"),
        ("valkey", ("redis-server",), ("valkey-server",), "whose data valkey-server cannot read"),
        ("", ("valkey-server",), ("redis-server",), "whose data redis-server cannot read"),
        ("", ("redis-server",), ("valkey-server",), ""),
    ],
)
def test_valkey_and_redis_do_not_follow_each_other(
    package: str, recorded: tuple[str, ...], offered: tuple[str, ...], message: str
) -> None:
    packages = {name: {"installed": "", "candidate": "1"} for name in offered}
    seen = {**SEEN, "packages": packages, "recorded": dict.fromkeys(recorded, "1")}
    found = [one.message for one in judge_valkey(seen, "web1", ["backends"], package)]
    assert bool(found) == bool(message) and message in "".join(found)
