"""Systems by their os-release: derived ones, unknown releases, WSL, and a Python in which no module runs."""

from __future__ import annotations

import shutil
import subprocess
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.host import machine
from ansible_collections.rabbitry.stack.plugins.plugin_utils.preflight import python
from ansible_collections.rabbitry.stack.plugins.plugin_utils.preflight.containers import judge_engine
from ansible_collections.rabbitry.stack.plugins.plugin_utils.preflight.facts import KEPT, host_facts
from ansible_collections.rabbitry.stack.plugins.plugin_utils.preflight.system import (
    judge_system,
    unknown_servers,
)

from tests.unit.shared.hosts.proc_files import write
from tests.unit.shared.stack.healthy_model import SEEN

MINT = 'ID=linuxmint;ID_LIKE="ubuntu debian";VERSION_ID="22.1";VERSION_CODENAME=xia;UBUNTU_CODENAME=noble'
EXPECTED, UNKNOWN, REFUSED = "expected to work", "an unknown release", "not supported"


@pytest.fixture(autouse=True)
def linux(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(machine.platform, "system", lambda: "Linux")


def seen_with(root: Path, release: str) -> dict[str, Any]:
    write(root / "etc/os-release", release.replace(";", "\n"))
    return {**dict.fromkeys(KEPT), **SEEN, "seal": None, "os": machine.release(root)}


@pytest.mark.parametrize(
    ("release", "debian_version", "like", "verdict"),
    [
        (MINT, "trixie/sid", "Ubuntu 24.04", EXPECTED),
        (MINT.replace("noble", "jammy"), "bookworm/sid", "Ubuntu 22.04", REFUSED),
        (MINT.replace("noble", "zealous"), "forky/sid", "Ubuntu", UNKNOWN),
        (
            'ID=pop;ID_LIKE="ubuntu debian";VERSION_ID="24.04";VERSION_CODENAME=noble',
            "",
            "Ubuntu 24.04",
            EXPECTED,
        ),
        ("ID=elementary;ID_LIKE=ubuntu;VERSION_ID=8;UBUNTU_CODENAME=noble", "", "Ubuntu 24.04", EXPECTED),
        ("ID=linuxmint;ID_LIKE=debian;VERSION_ID=6;DEBIAN_CODENAME=bookworm", "", "Debian 12", EXPECTED),
        ("ID=raspbian;ID_LIKE=debian;VERSION_ID=11;VERSION_CODENAME=bullseye", "11.9", "Debian 11", REFUSED),
        ("ID=devuan;ID_LIKE=debian;VERSION_ID=5;VERSION_CODENAME=daedalus", "12.5", "Debian 12", EXPECTED),
        ("ID=kali;ID_LIKE=debian;VERSION_ID=2026.3", "kali-rolling", "Debian", UNKNOWN),
        ("ID=amzn;ID_LIKE=fedora;VERSION_ID=2023", "", "RHEL 9", EXPECTED),
        ('ID=amzn;ID_LIKE="centos rhel fedora";VERSION_ID=2', "", "RHEL 7", REFUSED),
        ('ID=eurolinux;ID_LIKE="rhel fedora centos";VERSION_ID=9.4', "", "RHEL 9.4", EXPECTED),
        ('ID=nobara;ID_LIKE="rhel centos fedora";VERSION_ID=43', "", "Fedora 43", EXPECTED),
        ("ID=manjaro;ID_LIKE=arch", "", "", REFUSED),
        ("ID=debian;VERSION_ID=15", "15.0", "", UNKNOWN),
        ("ID=debian;VERSION_CODENAME=duke", "duke/sid", "", UNKNOWN),
        ('ID=ubuntu;ID_LIKE=debian;VERSION_ID="30.04"', "", "", UNKNOWN),
        ("ID=fedora;VERSION_ID=rawhide", "", "", UNKNOWN),
    ],
)
def test_a_system_goes_by_the_release_that_it_is_made_of(
    tmp_path: Path, release: str, debian_version: str, like: str, verdict: str
) -> None:
    write(tmp_path / "etc/debian_version", f"{debian_version}\n")
    faults, notes = judge_system(seen_with(tmp_path, release), "web1")
    (said,) = [*notes, *(fault.message for fault in faults)]
    assert verdict in said and bool(faults) == (verdict == REFUSED)
    assert f"(like {like})" in said if like else "(like" not in said


def test_a_derived_system_gets_the_repositories_and_hints_of_its_base(tmp_path: Path) -> None:
    seen = seen_with(tmp_path, MINT.replace('"ubuntu debian"', "ubuntu"))
    facts = host_facts(seen, {})
    assert (facts["os_family"], facts["distribution"], facts["distribution_release"]) == (
        "Debian", "Ubuntu", "noble",
    )  # fmt: skip
    (fault,) = judge_engine({"client": ""}, seen["os"], "web1")
    assert fault.hint.endswith("docker-compose-v2")


@pytest.mark.parametrize(("runtime", "has_note"), [("wsl", True), ("", True), ("docker", False)])
def test_wsl_gets_a_note(tmp_path: Path, runtime: str, has_note: bool) -> None:
    write(tmp_path / "proc/sys/kernel/osrelease", "6.6.87.2-microsoft-standard-WSL2\n")
    write(tmp_path / "run/systemd/container", runtime)
    faults, notes = judge_system(seen_with(tmp_path, "ID=debian;VERSION_ID=13"), "web1")
    assert faults == [] and ["runs in WSL" in note for note in notes] == [True] * has_note


@pytest.mark.parametrize(
    ("package", "version", "vendor", "named"),
    [
        ("rabbitmq-server", "4.0.5-6", "", ""),
        ("rabbitmq-server", "5.0.1-1", "", "RabbitMQ 5.0.1-1"),
        ("rabbitmq-server", "4.0.5-6", "4.9.0", "RabbitMQ 4.9.0"),
        ("redis-server", "5:10.0.0-1", "", "Redis 5:10.0.0-1"),
        ("valkey-server", "12.0.0", "", "Valkey 12.0.0"),
        ("redis-server", "HEAD-1a2b", "", ""),
    ],
)
def test_a_server_that_is_newer_than_all_known_gets_a_note(
    package: str, version: str, vendor: str, named: str
) -> None:
    seen = {"packages": {package: {"installed": version}}}
    notes = unknown_servers(seen, "web1", ("brokers", "backends"), vendor)
    assert [f"{named}, {UNKNOWN}" in note for note in notes] == [True] * bool(named)
    assert unknown_servers(seen, "web1", ("workers",), vendor) == []


@pytest.mark.parametrize(("compose", "faults"), [("dev", 0), ("2.20.0", 0), ("2.19.1", 1), ("", 1)])
def test_a_compose_without_a_number_is_not_too_old(compose: str, faults: int) -> None:
    engine = {"client": "28.2.2", "fault": "", "compose": compose}
    assert len(list(judge_engine(engine, SEEN["os"], "web1"))) == faults


@pytest.mark.parametrize(
    ("programs", "has", "hint"),
    [
        ({"python3": "echo 3.14.2"}, "", ""),
        ({"python3": "echo 3.15.1"}, "Python 3.15.1", "curl -LsSf https://astral.sh/uv/install.sh"),
        (
            {"python3": "echo 3.15.1", "python3.12": ":"},
            "Python 3.15.1",
            "write `ansible_python_interpreter: /",
        ),
        ({"python3": "echo 3.6.8", "dnf": ":"}, "Python 3.6.8", "sudo dnf install python3.12 "),
        (
            {"apt-cache": '[ "$2" = python3.13-venv ] && echo "Version: 3.13.5"'},
            "no Python",
            "sudo apt-get install python3.13-venv ",
        ),
    ],
)
def test_a_failed_module_is_explained_by_the_hosts_python(
    tmp_path: Path, programs: dict[str, str], has: str, hint: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(python.metadata, "version", lambda _: "2.21.6")
    for name in ("sh", "grep"):
        (tmp_path / name).symlink_to(str(shutil.which(name)))
    for name, line in programs.items():
        write(tmp_path / name, f"#!/bin/sh\n{line}\n")
        (tmp_path / name).chmod(0o755)

    def shell(command: str) -> str:
        words = ["/bin/sh", "-c", command.replace(python.HOMEBREW, "/nowhere")]
        return subprocess.check_output(words, env={"PATH": str(tmp_path)}, text=True, timeout=30)

    fault = python.judge_failed_module(shell, "python3", "web1")
    assert (fault.message if fault else "") == (
        has and f"host web1 has {has} at python3: 3.11 to 3.14 is needed"
    )
    assert not fault or fault.hint.startswith(hint)


@pytest.mark.parametrize(("version", "is_blamed"), [("3.15.1", False), ("3.16.0", True)])
def test_a_later_ansible_works_with_a_later_python(
    version: str, is_blamed: bool, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(python.metadata, "version", lambda _: "2.22.0")
    fault = python.judge_failed_module(lambda _: f"used {version}\nend yes", "python3", "web1")
    assert bool(fault and fault.message.endswith("3.11 to 3.15 is needed")) == is_blamed == bool(fault)


def test_a_host_without_a_shell_is_not_blamed_for_its_python() -> None:
    assert python.judge_failed_module(lambda _: "", "python3", "web1") is None
