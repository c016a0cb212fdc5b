"""What dpkg knows is read whole, also while it works."""

from __future__ import annotations

from pathlib import Path

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.packages.dpkg import Dpkg

ENTRY = "Package: {}\nStatus: install ok installed\nVersion: {}\n\n"


@pytest.mark.parametrize("step", ["stat", "read_text"])
def test_a_change_that_dpkg_merges_meanwhile_is_not_missed(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, step: str
) -> None:
    status, update = tmp_path / "var/lib/dpkg/status", tmp_path / "var/lib/dpkg/updates/0065"
    update.parent.mkdir(parents=True)
    status.write_text(ENTRY.format("bash", 5))
    update.write_text(ENTRY.format("redis-server", 8))
    asked = getattr(Path, step)

    def merged(path: Path, *args: object, **options: object) -> object:
        if path == update and update in update.parent.iterdir():
            status.write_text(ENTRY.format("bash", 5) + ENTRY.format("redis-server", 8))
            update.unlink()
        return asked(path, *args, **options)

    monkeypatch.setattr(Path, step, merged)
    assert Dpkg(root=tmp_path).installed() == {"bash": "5", "redis-server": "8"}


def test_a_host_without_dpkg_has_none_of_its_packages(tmp_path: Path) -> None:
    assert Dpkg(root=tmp_path).packages() == {}


def test_a_diverted_path_is_the_administrators_like_one_with_another_mode(tmp_path: Path) -> None:
    (database := tmp_path / "var/lib/dpkg").mkdir(parents=True)
    (database / "statoverride").write_text("root redis 750 /usr/bin/redis-cli\n")
    (database / "diversions").write_text(
        "/usr/bin/a b\n/usr/bin/a.distrib\n:\n/usr/bin/c\n/usr/bin/d\nwrapper\n"
    )
    assert Dpkg(root=tmp_path).overridden() == {"/usr/bin/redis-cli", "/usr/bin/a b", "/usr/bin/c"}
