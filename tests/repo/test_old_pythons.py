"""What runs before a host's Python has been judged, or by the system's own, loads on Python 3.9 of RHEL 9."""

from __future__ import annotations

import ast
import re
import subprocess
import sys
from pathlib import Path

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.facts.preflight import host_facts
from ansible_collections.rabbitry.stack.plugins.module_utils.host import layout, lsof, processes

from tests.repo.imports import loads_in_all, name_of
from tests.support.repository import ROOT, python_files, text
from tests.unit.shared.annotations import evaluated, is_type

# The action `preflight` judges the Python of a host by the answer of the first module that it starts there.
STARTED = re.findall(r'run_module\("rabbitry\.stack\.(\w+)"', text("plugins/action/preflight.py"))
FILES = loads_in_all([Path(f"plugins/modules/{name}.py") for name in STARTED])
# Commands start these with `python3`: to run a user's program, list processes, and refuse an old Python.
CALLED = ("packing/start", "packing/serve", "releases/user_command", "host/processes")
FILES = sorted({*FILES, *loads_in_all([Path(f"plugins/module_utils/{name}.py") for name in CALLED])})
# They are started by `python3`, whichever interpreter the inventory names for the modules.
PROGRAMS = [path.relative_to(ROOT) for path in (ROOT / "roles/service/files").iterdir()]
# A user's own Invoke runs these, on a Mac with the system's Python.
PROGRAMS += [Path("rabbitry/cli/plain_invoke.py"), Path("rabbitry/spelling.py")]
# `init` runs this in the user's virtual environment.
PROGRAMS += loads_in_all([Path("plugins/module_utils/in_application/observing/uses.py")])
ADVICE = "a host with Python 3.9 loads this file to say that its Python is too old: write it as 3.9 knows it"
MAC = layout.darwin("/opt/homebrew", "ann", "staff", "/Users/ann")


def test_the_probe_is_among_them() -> None:
    assert "probe" in STARTED
    assert Path("plugins/module_utils/host/layout.py") in FILES


def test_they_use_nothing_newer() -> None:
    vermin = Path(sys.executable).with_name("vermin")
    options = ["--no-config-file", "--target=3.9-", "--violations", "--quiet", "--no-tips"]
    done = subprocess.run(
        [vermin, *options, *FILES, *PROGRAMS], cwd=ROOT, capture_output=True, text=True, timeout=60
    )
    assert done.returncode == 0, f"{ADVICE}\n{done.stdout}{done.stderr}"


def test_they_join_types_in_annotations_only() -> None:
    joined = [
        f"{path}:{node.lineno}: {ast.unparse(node)}"
        for path in FILES
        for node in evaluated(text(path))
        if isinstance(node, ast.BinOp) and isinstance(node.op, ast.BitOr)
        if is_type(node.left) or is_type(node.right)
    ]
    assert not joined, "\n".join([ADVICE, *joined])


@pytest.mark.parametrize("here", [layout.LINUX, MAC], ids=lambda here: here.system)
def test_a_probe_on_an_old_python_loads_nothing_else(
    monkeypatch: pytest.MonkeyPatch, here: layout.Layout
) -> None:
    monkeypatch.setattr(host_facts, "PYTHON", (sys.version_info[0] + 1, 0))
    monkeypatch.setattr(lsof, "list_sockets", list)
    monkeypatch.setattr(processes, "by_ps", lambda *pids: {})
    for module in (layout, host_facts):
        monkeypatch.setattr(module, "HERE", here)
    for path in set(python_files("plugins/module_utils/")) - set(FILES):
        package, _, name = name_of(path).rpartition(".")
        monkeypatch.setitem(sys.modules, name_of(path), None)
        if sys.modules.get(package):
            monkeypatch.delattr(sys.modules[package], name, raising=False)
    assert host_facts.collect({"servers": ["rabbitmq", "redis"]})["supervisor"] == ""
