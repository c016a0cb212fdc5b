"""Labels for SELinux against a made-up semanage: what is missing is added, what is another's is refused."""

from __future__ import annotations

import os
import subprocess
from collections.abc import Mapping, Sequence
from pathlib import Path
from types import SimpleNamespace
from typing import Any

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.host import files
from ansible_collections.rabbitry.stack.plugins.module_utils.placement import selinux
from ansible_collections.rabbitry.stack.plugins.module_utils.placement.uninstall_report import (
    UninstallReport,
)
from ansible_collections.rabbitry.stack.plugins.module_utils.records.changes import Changes
from ansible_collections.rabbitry.stack.plugins.module_utils.records.ledger import Ledger
from ansible_collections.rabbitry.stack.plugins.module_utils.services import systemd
from ansible_collections.rabbitry.stack.plugins.module_utils.services.description import Service

from tests.unit.shared.hosts.placement import Place, directory, file

PORTS = """\
redis_port_t                   tcp      6379, 16379, 26379
redis_port_t                   udp      9999
http_cache_port_t              tcp      8080, 8118, 10001-10010
unreserved_port_t              tcp      61001-65535, 1024-32767
"""


class Policy:
    """What semanage and restorecon would do, and what was asked of them."""

    def __init__(self, labels: Mapping[str, str] | None = None) -> None:
        self.calls: list[str] = []
        self.labels = dict(labels or {})
        self.rules = ""
        self.broken = ""

    def run(self, command: Sequence[str]) -> tuple[bool, str]:
        words = " ".join(command)
        self.calls.append(words)
        if self.broken and self.broken in words:
            return False, "ValueError: it is broken\n"
        return True, {"semanage port -l -n": PORTS, "semanage fcontext -l -C -n": self.rules}.get(words, "")

    @property
    def changes(self) -> list[str]:
        return [call for call in self.calls if " -l " not in call]


@pytest.fixture
def policy(monkeypatch: pytest.MonkeyPatch) -> Policy:
    made = Policy()
    monkeypatch.setattr(selinux, "run", made.run)
    monkeypatch.setattr(selinux, "label_of", lambda path: made.labels.get(str(path), ""))
    monkeypatch.setattr(selinux.programs, "find", lambda name: f"/usr/sbin/{name}")
    return made


def labels(root: Path, check: bool = False, install: Any = pytest.fail) -> selinux.Labels:
    ledger = Ledger("redis", root / "ledger")
    return selinux.Labels(ledger=ledger, changes=Changes(check=check), install=install)


def test_a_port_of_nobodys_gets_its_type(policy: Policy, tmp_path: Path) -> None:
    one = labels(tmp_path)
    one.converge([{"port": 6380, "type": "redis_port_t"}], [])
    assert policy.changes == ["semanage port -a -t redis_port_t -p tcp 6380"]
    assert one.ledger.find("selinux", "port tcp 6380") is not None
    assert one.changes.names == ["SELinux port tcp 6380"]


@pytest.mark.parametrize("port", [6379, 26379])
def test_a_port_that_has_its_type_is_left_alone(policy: Policy, tmp_path: Path, port: int) -> None:
    one = labels(tmp_path)
    one.converge([{"port": port, "type": "redis_port_t"}], [])
    assert (policy.changes, one.changes.names, one.ledger.entries) == ([], [], [])


@pytest.mark.parametrize("port", [8080, 10005])
def test_a_port_of_another_service_is_refused(policy: Policy, tmp_path: Path, port: int) -> None:
    with pytest.raises(selinux.SelinuxError, match=f"port {port} has the SELinux type `http_cache") as failed:
        labels(tmp_path).converge([{"port": port, "type": "redis_port_t"}], [])
    assert f"grep -w {port}" in failed.value.hint
    assert policy.changes == []


def test_check_mode_tells_and_does_nothing(policy: Policy, tmp_path: Path) -> None:
    one = labels(tmp_path, check=True)
    one.converge(
        [{"port": 6380, "type": "redis_port_t"}], [{"path": str(tmp_path), "type": "redis_var_lib_t"}]
    )
    assert policy.changes == []
    assert [entry["after"] for entry in one.changes.diff] == ["redis_port_t\n"] + ["redis_var_lib_t\n"] * 2


def test_a_directory_gets_a_rule_and_its_content_the_type(policy: Policy, tmp_path: Path) -> None:
    labels(tmp_path).converge([], [{"path": str(tmp_path), "type": "redis_var_lib_t"}])
    rule = selinux.pattern(str(tmp_path))
    added = f"semanage fcontext -a -t redis_var_lib_t {rule}"
    assert policy.changes == [added, f"restorecon -R {tmp_path}"]
    policy.calls.clear()
    policy.rules = f"{rule}      all files     system_u:object_r:redis_var_lib_t:s0\n"
    policy.labels = {str(tmp_path): "redis_var_lib_t"}
    labels(tmp_path).converge([], [{"path": str(tmp_path), "type": "redis_var_lib_t"}])
    assert policy.changes == []


def test_a_path_is_no_pattern() -> None:
    assert selinux.pattern("/data/a.b+c/") == r"/data/a\.b\+c(/.*)?"


@pytest.mark.parametrize("check", [False, True])
def test_the_tool_is_installed_when_a_label_is_needed(
    policy: Policy, tmp_path: Path, check: bool, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(selinux.programs, "find", lambda name: None)
    one = labels(tmp_path, check, install=policy.calls.append)
    one.converge([], [])
    assert policy.calls == []
    one.converge([{"port": 6380, "type": "redis_port_t"}], [])
    label = [] if check else ["semanage port -a -t redis_port_t -p tcp 6380"]
    assert policy.changes == ["policycoreutils-python-utils", *label]


def test_a_command_that_fails_is_shown(policy: Policy, tmp_path: Path) -> None:
    policy.broken = "port -a"
    with pytest.raises(selinux.SelinuxError, match="6380` failed: ValueError: it is broken") as failed:
        labels(tmp_path).converge([{"port": 6380, "type": "redis_port_t"}], [])
    assert failed.value.hint.startswith("sudo semanage port -a")


def test_labels_go_with_the_stack(policy: Policy) -> None:
    verdict = UninstallReport()
    for name in ("port tcp 6380", r"path /data/a b(/.*)?"):
        selinux.retire({"kind": "selinux", "name": name}, verdict, False)
    assert policy.calls == ["semanage port -d -p tcp 6380", "semanage fcontext -d /data/a b(/.*)?"]
    selinux.retire({"kind": "selinux", "name": "port tcp 1"}, verdict, True)
    assert len(policy.calls) == 2 and len(verdict.removed) == 3


@pytest.fixture
def enforced(policy: Policy, monkeypatch: pytest.MonkeyPatch) -> Policy:
    """A host whose kernel labels files."""
    monkeypatch.setattr(selinux, "enabled", lambda: True)
    return policy


def test_what_is_placed_gets_the_label_of_its_place(enforced: Policy, tmp_path: Path) -> None:
    place, new = Place(tmp_path / "state/ledger"), tmp_path / "new"
    for _ in range(2):
        place(directories=[directory(new)], files=[file(new / "a")], absent=[str(tmp_path / "b")])
        assert enforced.calls == [f"restorecon {new} {new}/a"]
    place(check=True, files=[file(new / "c")])
    assert len(enforced.calls) == 1
    enforced.broken = "restorecon"
    assert place(files=[file(new / "c")]).changes.names == [f"{new}/c"]


def test_systemd_may_start_programs_wherever_they_are(
    enforced: Policy, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    launch = tmp_path / "libexec/launch"
    launch.parent.mkdir()
    launch.touch()
    monkeypatch.setattr(systemd, "LAUNCH", str(launch))
    monkeypatch.setattr(systemd, "run", lambda words, _: subprocess.CompletedProcess(words, 0, "", ""))
    worker = Service(name="worker", description="", command=("/home/ann/venv/bin/celery", "worker"))
    assert f"\nExecStart={launch} -- /home/ann/venv/bin/celery worker\n" in systemd.render(worker)
    systemd.Systemd().start([worker])
    assert enforced.calls == [f"restorecon {launch.parent} {launch}"]
    enforced.broken = "restorecon"
    with pytest.raises(files.Refused, match=r"restorecon .*launch` failed: ValueError: it is broken"):
        systemd.Systemd().start([worker])


def test_a_tool_that_is_not_installed_is_named() -> None:
    assert selinux.run(["no-such-tool"]) == (False, "`no-such-tool` is not installed")


def test_labels_are_left_alone_in_a_container(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    (tmp_path / "enforce").write_text("1")
    monkeypatch.setattr(os, "statvfs", lambda _: SimpleNamespace(f_flag=os.ST_RDONLY))
    assert not selinux.enabled(tmp_path / "enforce")


def test_where_the_kernel_has_none_nothing_is_needed(tmp_path: Path) -> None:
    assert not selinux.enabled(tmp_path / "enforce")
    (tmp_path / "enforce").write_text("0")
    assert selinux.enabled(tmp_path / "enforce")
