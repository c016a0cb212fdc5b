"""The ledger tells what an installation has brought from what was there, and who has asked for it."""

from __future__ import annotations

from pathlib import Path

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.packages import side_effects
from ansible_collections.rabbitry.stack.plugins.module_utils.packages.apt import Apt
from ansible_collections.rabbitry.stack.plugins.module_utils.records.ledger import Ledger

STATUS = "".join(
    f"Package: {name}\nStatus: {wish} ok installed\nVersion: 1\n\n"
    for name, wish in (("redis-server", "install"), ("liblzf1", "hold"))
)


def write(root: Path, texts: dict[str, str]) -> None:
    for name, text in texts.items():
        (root / name).parent.mkdir(parents=True, exist_ok=True)
        (root / name).write_text(text)


@pytest.mark.as_linux
def test_an_installation_beside_files_of_others(tmp_path: Path) -> None:
    write(tmp_path, {"etc/passwd": "", "etc/group": "", "etc/redis/blog.conf": ""})
    (tmp_path / "etc/redis").chmod(0o755)
    host = side_effects.Host(tmp_path, Apt(root=tmp_path))
    before = host.snapshot()
    installed = {
        "var/lib/dpkg/status": STATUS,
        "var/lib/dpkg/info/redis-server.postrm": "rm -rf /etc/redis /var/lib/redis\n",
        "var/lib/apt/extended_states": "Package: liblzf1\nArchitecture: amd64\nAuto-Installed: 1\n\n",
    }
    write(tmp_path, installed | {"etc/redis/redis.conf": "", "var/lib/redis/generated": ""})
    (tmp_path / "etc/redis").chmod(0o770)
    transaction = {"owner": "site", "names": ["redis-server"], "before": before}
    side_effects.record(
        transaction, "Unpacking liblzf1 (1)\nUnpacking redis-server (1)", host, tmp_path / "l"
    )
    entries = {entry["name"]: entry for entry in Ledger("site", tmp_path / "l").entries}
    assert entries["redis-server"]["manual"] and "manual" not in entries["liblzf1"]
    assert host.manager.held() == {"liblzf1"}
    assert entries["/var/lib/redis"]["content"] == ["/var/lib/redis", "/var/lib/redis/generated"]
    theirs = entries["/etc/redis"]
    assert not theirs["created"] and theirs["original"]["mode"] == "0755"
    assert [*theirs["found"]] == ["/etc/redis", "/etc/redis/blog.conf"]
    assert theirs["content"] == ["/etc/redis/redis.conf"]
