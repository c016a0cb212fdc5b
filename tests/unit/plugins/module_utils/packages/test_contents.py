"""The paths of a server's packages are recorded as installed, and later damage is found and undone."""

from __future__ import annotations

import shutil

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.host import files
from ansible_collections.rabbitry.stack.plugins.module_utils.packages import managers, side_effects
from ansible_collections.rabbitry.stack.plugins.module_utils.packages.base_manager import Manager
from ansible_collections.rabbitry.stack.plugins.module_utils.packages.contents import Contents
from ansible_collections.rabbitry.stack.plugins.module_utils.records.changes import Changes
from ansible_collections.rabbitry.stack.plugins.module_utils.records.ledger import Ledger

BROUGHT = (
    "usr",
    "usr/bin",
    "usr/bin/redis-server",
    "usr/redis",
    "usr/redis/module.so",
    "usr/share",
    "usr/share/README",
)


class Machine(Manager):
    """A host whose package `redis-server` has a program, a folder, a manual, and a script."""

    def __init__(self, root):
        self.root, self.version, self.overrides = root, "1", set()
        for name in (*BROUGHT, "usr/bin/ls"):
            is_file = name.count("/") == 2
            (root / name).write_text("content") if is_file else (root / name).mkdir()
            (root / name).chmod(0o644 if name.endswith(".so") else 0o755)
        (root / "log/redis").mkdir(0o750, parents=True)
        self.ledger = Ledger("redis", root / "state/ledger")
        self.ledger.record("package", "redis-server")

    def installed(self):
        return {"redis-server": self.version, "redis-desktop": "1"}

    def owned_paths(self, name):
        assert name == "redis-server"
        return {str(self.root / one) for one in BROUGHT}

    def scripts(self, name):
        return f"mkdir -p {self.root}/log/redis\n"

    def overridden(self):
        return self.overrides

    def record(self):
        contents = Contents(self.ledger)
        contents.file.parent.mkdir(parents=True, exist_ok=True)
        contents.file.write_text(text := contents.text(self))
        self.ledger.record("file", str(contents.file), sha256=files.digest(text.encode()))

    def found(self):
        return [one.sentence.replace(f"{self.root}/", "") for one in Contents.read(self.ledger).differences()]

    def restore(self, **options):
        changes = Changes(**options)
        Contents.read(self.ledger).restore(changes, creates=True)
        return changes.names


@pytest.fixture
def machine(tmp_path, monkeypatch):
    machine = Machine(tmp_path)
    monkeypatch.setattr(managers, "manager_or_none", lambda: machine)
    monkeypatch.setattr(side_effects.Host, "directories", lambda _: {f"{tmp_path}/log/redis"})
    machine.record()
    assert machine.found() == []
    return machine


@pytest.mark.parametrize("name", ["usr/bin/redis-server", "usr/redis", "usr/redis/module.so", "log/redis"])
@pytest.mark.parametrize("mode", [0o000, 0o700, 0o777])
def test_a_mode_is_restored(machine, name, mode):
    before = (path := machine.root / name).stat().st_mode
    path.chmod(mode)
    assert [f"`{name}` is" in one for one in machine.found()] == [True]
    assert machine.restore(check=True) == [str(path)] and machine.found()
    assert machine.restore() == [str(path)] and path.stat().st_mode == before


def test_a_folder_is_made_again_and_a_file_is_left_to_its_package(machine):
    shutil.rmtree(machine.root / "log/redis")
    (machine.root / "usr/bin/redis-server").write_text("")
    (machine.root / "usr/redis/module.so").unlink()
    assert machine.found()[0] == "`log/redis` of the package `redis-server` is missing"
    machine.restore()
    assert (machine.root / "log/redis").stat().st_mode & 0o777 == 0o750
    assert [one.split()[-1] for one in machine.found()] == ["empty", "missing"]


def test_what_belongs_to_others_or_was_chosen_is_left_alone(machine):
    machine.overrides = {f"{machine.root}/usr/redis/module.so"}
    for name in ("usr", "usr/bin", "usr/bin/ls", "usr/redis/module.so"):
        (machine.root / name).chmod(0o700)
    shutil.rmtree(machine.root / "usr/share")
    (machine.root / "usr/bin/redis-server").write_text("patched by an administrator")
    (machine.root / "log/redis").rename(machine.root / "larger")
    (machine.root / "log/redis").symlink_to(machine.root / "larger")
    assert machine.found() == [] and machine.restore() == []


def test_the_record_of_another_version_or_a_changed_record_does_not_count(machine):
    (machine.root / "usr/redis/module.so").unlink()
    machine.version = "2"
    assert machine.found() == []
    machine.version, file = "1", Contents(machine.ledger).file
    assert machine.found()
    file.write_text(f"{file.read_text()} ")
    assert machine.found() == []


def test_a_server_needs_the_folders_of_its_programs_and_not_that_of_its_unit(machine):
    assert f"{machine.root}/usr/bin" in Contents.read(machine.ledger).folders
    (machine.root / "usr/bin/redis-server").chmod(0o644)
    machine.record()
    assert Contents.read(machine.ledger).folders == {f"{machine.root}/usr", f"{machine.root}/log"}
