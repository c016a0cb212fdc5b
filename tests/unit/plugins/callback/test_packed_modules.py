"""A module's imports are packed once for all runs, with bytecode that other Pythons can do without."""

from __future__ import annotations

import subprocess
import sys
from datetime import datetime
from pathlib import Path
from platform import python_version
from types import SimpleNamespace
from unittest.mock import Mock
from zipfile import ZipFile

import pytest
from ansible.executor import module_common
from ansible_collections.rabbitry.stack.plugins.callback import packed_modules

PLACE = f"{packed_modules.MODULES}place"


@pytest.fixture
def callback(monkeypatch, tmp_path):
    def add_imports(name, full_name, source, archive, now, extensions):
        archive.writestr("helper.py", "print(__file__)")

    monkeypatch.setattr(module_common, "recursive_finder", Mock(side_effect=add_imports))
    monkeypatch.setattr(packed_modules.C, "ANSIBLE_HOME", str(tmp_path))
    monkeypatch.chdir(tmp_path)
    return packed_modules.CallbackModule()


def imported(module=PLACE, source=b"import helper"):
    """Pack a module as Ansible does, and return the name of the file that a host imports."""
    with ZipFile("module.zip", "w") as archive:
        extensions = SimpleNamespace(extension_names=())
        module_common.recursive_finder("name", module, source, archive, datetime.now(), extensions)
    command = [sys.executable, "-Sc", "import helper"]
    return Path(subprocess.check_output(command, env={"PYTHONPATH": "module.zip"}, text=True).strip()).name


def test_imports_are_packed_once_and_not_compiled_on_the_host(callback):
    assert [imported(), imported()] == ["helper.pyc", "helper.pyc"]
    assert callback.add_imports.call_count == 1


@pytest.mark.parametrize(("name", "value"), [("checksum", lambda _: "other"), ("ansible_version", "9")])
def test_other_code_is_packed_again(callback, monkeypatch, name, value):
    imported()
    monkeypatch.setattr(packed_modules, name, value)
    imported()
    imported(source=b"import helper, another")
    assert callback.add_imports.call_count == 3


def test_another_python_uses_the_source(callback, monkeypatch):
    monkeypatch.setattr(packed_modules, "MAGIC_NUMBER", b"\0\0\r\n")
    assert imported() == "helper.py"


@pytest.mark.parametrize(("version", "file"), [("3.9.2", "helper.py"), (python_version(), "helper.pyc")])
def test_bytecode_is_only_sent_while_all_hosts_can_use_it(callback, version, file):
    for result in ({}, {"ansible_facts": {"rabbitry": {"python": {"version": version}}}}):
        callback.v2_runner_on_ok(SimpleNamespace(result=result))
    assert imported() == file


@pytest.mark.parametrize("damaged", ["packed", "packed/place.zip"])
def test_an_unusable_cache_does_no_harm(callback, damaged):
    Path(damaged).parent.mkdir(exist_ok=True)
    Path(damaged).write_text("no archive")
    assert imported() == "helper.pyc"


def test_modules_of_others_are_packed_by_ansible(callback):
    assert imported("ansible.modules.ping") == "helper.py"
    assert not callback.folder.exists()
