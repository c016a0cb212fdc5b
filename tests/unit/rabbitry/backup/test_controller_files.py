"""Inventory and passwords come back on another machine, and nothing that is there already is lost."""

from __future__ import annotations

from pathlib import Path

import pytest

from rabbitry.backup import controller_files
from rabbitry.backup.controller_files import pack, unpack
from rabbitry.stack.environment import Environment

GROUPS: dict[str, dict[str, object]] = {
    "shop": {},
    "brokers": {},
    "_meta": {"hostvars": {"web1.example.com": {}}},
}
FILES = {
    "inventory/shop.yml": "all: {}\n",
    "inventory/other.yml": "all: {}\n",
    "inventory/group_vars/all/stack.yml": "stack_bind: 10.0.0.1\n",
    "inventory/group_vars/all/wiring.yml": "wiring: this release's\n",
    "inventory/group_vars/shop.yml": "stack_queues: [one]\n",
    "inventory/group_vars/other.yml": "stack_queues: [two]\n",
    "inventory/host_vars/web1.example.com.yml": "stack_address: 10.0.0.1\n",
    ".state/shop/secrets/redis": "sesame\n",
    ".state/shop/secrets/users/ann": "open\n",
    ".state/shop/in-use.json": "{}\n",
    ".state/shop/stack.json": "{}\n",
}
KEPT = {name for name in FILES if "other" not in name and "wiring" not in name and "stack.json" not in name}


@pytest.fixture(autouse=True)
def groups(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(controller_files, "listed", lambda environment: GROUPS)


def machine(root: Path, files: dict[str, str]) -> Environment:
    """A checkout with these files."""
    for name, text in files.items():
        (root / name).parent.mkdir(parents=True, exist_ok=True)
        (root / name).write_text(text, encoding="utf-8")
        (root / name).chmod(0o600 if ".state" in name else 0o644)
    return Environment("shop", root / "inventory/shop.yml", root)


def found(root: Path) -> dict[str, str]:
    paths = (path for path in root.rglob("*") if path.is_file())
    return {str(path.relative_to(root)): path.read_text(encoding="utf-8") for path in paths}


def test_a_new_machine_gets_what_the_environment_has(tmp_path: Path) -> None:
    packed = pack(machine(tmp_path / "one", FILES))
    new = machine(tmp_path / "two", {})
    new.root.mkdir()
    new.prepare()
    assert unpack(packed, new.root, new.state) == []
    assert found(new.root) == {name: FILES[name] for name in KEPT} | {".state/.gitignore": "*\n"}
    secrets = [new.state, *(path for path in new.state.rglob("*") if path.name != "log")]
    assert {path.stat().st_mode & 0o077 for path in secrets} == {0}


def test_what_is_there_otherwise_is_kept_beside(tmp_path: Path) -> None:
    packed = pack(machine(tmp_path / "one", FILES))
    new = machine(tmp_path / "two", {"inventory/group_vars/all/stack.yml": "stack_bind: 127.0.0.1\n"})
    new.prepare()
    (note,) = unpack(packed, new.root, new.state)
    assert "was replaced by the backup's" in note.message and "stack.yml.orig" in note.hint
    now = found(new.root)
    assert now["inventory/group_vars/all/stack.yml"] == "stack_bind: 10.0.0.1\n"
    assert now["inventory/group_vars/all/stack.yml.orig"] == "stack_bind: 127.0.0.1\n"


def test_decisions_of_a_later_release_stay(tmp_path: Path) -> None:
    packed = pack(machine(tmp_path / "one", FILES))
    later = {"inventory/group_vars/all/stack.yml": "stack_bind: 127.0.0.1\nstack_new: 1\n"}
    new = machine(tmp_path / "two", later)
    new.prepare()
    (note,) = unpack(packed, new.root, new.state)
    assert "stays: it has variables that the backup lacks" in note.message
    now = found(new.root)
    assert now["inventory/group_vars/all/stack.yml"] == later["inventory/group_vars/all/stack.yml"]
    assert now["inventory/group_vars/all/stack.yml.restored"] == "stack_bind: 10.0.0.1\n"


def test_an_inventory_elsewhere_and_its_links_come_back_where_they_were(tmp_path: Path) -> None:
    checkout = machine(tmp_path / "checkout", FILES)
    place = tmp_path / "elsewhere"
    (place / "group_vars").mkdir(parents=True)
    (place / "group_vars/all").symlink_to(checkout.root / "inventory/group_vars/all")
    (place / "shop.yml").write_text("all: {}\n", encoding="utf-8")
    packed = pack(Environment("shop", place / "shop.yml", checkout.root))
    (place / "group_vars/all").unlink()
    (place / "shop.yml").unlink()
    assert unpack(packed, checkout.root, checkout.state) == []
    assert (place / "group_vars/all").readlink() == checkout.root / "inventory/group_vars/all"
    assert (place / "shop.yml").exists()


def test_a_file_that_was_read_only_comes_back_so(tmp_path: Path) -> None:
    old, new = machine(tmp_path / "one", FILES), machine(tmp_path / "two", {})
    old.inventory.chmod(0o444)
    unpack(pack(old), new.root, new.state)
    assert (new.inventory.read_text(), new.inventory.stat().st_mode & 0o777) == (
        old.inventory.read_text(),
        0o444,
    )


def test_the_lock_of_a_password_is_not_packed(tmp_path: Path) -> None:
    lock = f".state/shop/secrets/{'9' * 40}.ansible_lockfile"
    assert pack(machine(tmp_path / "a", FILES | {lock: ""})) == pack(machine(tmp_path / "b", FILES))
