"""Every way in takes the Pythons of supported.json, and a clone on Windows has scripts that run."""

from __future__ import annotations

import ast
import re
import subprocess
import sys
import tomllib
from collections.abc import Iterator
from pathlib import Path

from ansible_collections.rabbitry.stack.plugins.module_utils.facts.preflight import host_facts
from ansible_collections.rabbitry.stack.plugins.module_utils.version import numbers
from ansible_collections.rabbitry.stack.plugins.module_utils.virtualenv import uv
from ansible_collections.rabbitry.stack.plugins.plugin_utils.stack import library
from ansible_collections.rabbitry.stack.plugins.plugin_utils.supported import PYTHONS
from packaging.specifiers import SpecifierSet

from rabbitry.__main__ import NEWEST_PYTHON
from tests.support.repository import ROOT, load, text
from tests.unit.shared.annotations import evaluated, is_type

LIBRARY = {name: path.resolve().relative_to(ROOT) for name, path in library.sources().items()}


def test_inv_takes_them() -> None:
    assert re.findall(r"^versions='(.*)'", text("inv"), re.M) == [" ".join(reversed(PYTHONS))]


def test_the_package_takes_them() -> None:
    required = SpecifierSet(tomllib.loads(text("pyproject.toml"))["project"]["requires-python"])
    assert [f"3.{minor}" for minor in range(30) if f"3.{minor}.1" in required] == PYTHONS
    assert numbers(PYTHONS[-1]) == NEWEST_PYTHON


def test_hosts_take_them_before_any_other() -> None:
    *named, first, second = load("inventory/group_vars/all/connection.yml")[
        "ansible_interpreter_python_fallback"
    ]
    assert (first, second) == ("/usr/bin/python3", "python3")
    wanted = [f"{folder}python{version}" for folder in ("", "/opt/homebrew/bin/") for version in PYTHONS]
    assert sorted(named) == sorted(wanted)
    assert host_facts.PYTHON == uv.OLDEST == numbers(PYTHONS[0])


def test_git_for_windows_checks_scripts_out_with_their_line_ends(tmp_path: Path) -> None:
    names = [".gitattributes", "inv", "roles/service/files/launch", "rabbitry/__main__.py"]
    for name in names:
        (tmp_path / name).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / name).write_text(text(name), encoding="utf-8")
    for words in (["init", "-q"], ["add", "."], ["checkout-index", "--all", "--prefix=clone/"]):
        subprocess.run(["git", "-c", "core.autocrlf=true", *words], cwd=tmp_path, check=True, timeout=30)
    assert [name for name in names if b"\r" in (tmp_path / "clone" / name).read_bytes()] == []


def imported_by(path: Path) -> Iterator[Path]:
    """Yield the files of Rabbitry that a file imports: of the library, or of its own package."""
    source = text(path)
    named = re.findall(r"""(?:^(?:import|from) |import_module\(")(rabbitry_\w+)""", source, re.M)
    yield from (LIBRARY[f"{name}.py"] for name in named if f"{name}.py" in LIBRARY)
    for node in ast.walk(ast.parse(source)):
        if isinstance(node, ast.ImportFrom) and node.level == 1:
            names = [node.module] if node.module else [alias.name for alias in node.names]
            yield from (path.with_name(f"{name}.py") for name in names)


def loaded_by_dev() -> list[Path]:
    """The files that `dev` imports in the developer's own Python."""
    package = Path("plugins/module_utils/in_application")
    paths = [package / name for name in ("__init__.py", "dev_loader.py", "dev_include.py")]
    paths += [path.relative_to(ROOT) for path in (ROOT / "rabbitry/injected").rglob("*.py")]
    for path in paths:
        paths += [one for one in dict.fromkeys(imported_by(path)) if one not in paths]
    assert {
        LIBRARY["rabbitry_call.py"],
        LIBRARY["rabbitry_entries.py"],
        LIBRARY["rabbitry_outcomes.py"],
        package / "calls.py",
    } <= set(paths)
    return paths


def test_what_dev_loads_has_no_name_that_python_3_8_lacks() -> None:
    options = ["--no-config-file", "--target=3.8-", "--violations", "--quiet", "--no-tips"]
    command = [Path(sys.executable).with_name("vermin"), *options, *loaded_by_dev()]
    done = subprocess.run(command, cwd=ROOT, capture_output=True, text=True, timeout=60)
    assert done.returncode == 0, done.stdout + done.stderr


def is_newer_than_3_8(node: ast.AST) -> bool:
    """What vermin cannot see: an evaluated `list[str]`, `|` beside no set, and the short form of a call."""
    if isinstance(node, ast.Subscript):
        return is_type(node.value)
    if isinstance(node, (ast.BinOp, ast.AugAssign)) and isinstance(node.op, ast.BitOr):
        right = node.right if isinstance(node, ast.BinOp) else node.value
        return not isinstance(right, (ast.Set, ast.SetComp))
    if isinstance(node, ast.Call) and ast.unparse(node.func) == "traceback.format_exception":
        return len(node.args) < 3
    return isinstance(node, ast.Attribute) and node.attr in ("removeprefix", "removesuffix")


def test_what_dev_loads_has_no_form_that_python_3_8_lacks() -> None:
    newer = [
        f"{path}: {ast.unparse(node)}"
        for path in loaded_by_dev()
        for node in evaluated(text(path))
        if is_newer_than_3_8(node)
    ]
    assert not newer, "\n".join(newer)


def test_what_dev_loads_is_imported_without_packages_that_celery_does_not_bring() -> None:
    known = {*sys.stdlib_module_names, "amqp", "billiard", "celery", "kombu"}
    others = [
        f"{path}: {name}"
        for path in loaded_by_dev()
        for name in re.findall(r"^(?:import|from) (?!rabbitry_)(\w+)", text(path), re.M)
        if name not in known
    ]
    assert not others
