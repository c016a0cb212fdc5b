"""Of Ansible only the interfaces for plugins are used: nothing private is read, and nothing is replaced."""

from __future__ import annotations

import ast
from collections.abc import Iterator

import pytest
from ansible.plugins.action import ActionBase
from ansible.plugins.callback import CallbackBase
from ansible.plugins.inventory import BaseInventoryPlugin
from ansible.plugins.lookup import LookupBase
from ansible.plugins.vars import BaseVarsPlugin

from tests.support.repository import ROOT, syntax

# Despite their underscore, these are the API that Ansible gives its own plugins and those of collections.
PLUGIN_API = {
    *("_task", "_templar", "_loader", "_connection", "_play_context", "_shell", "_read_config_data"),
    *("_execute_module", "_low_level_execute_command", "_compute_environment_string"),
    *("_make_tmp_path", "_remove_tmp_path", "_transfer_data", "_transfer_file", "_fixup_perms2"),
}
# Of a named tuple.
PYTHONS = {"_asdict", "_replace", "_fields", "_make"}
INNER_PACKAGES = ("ansible.executor", "ansible.utils.collection_loader")
BASES = (ActionBase, CallbackBase, BaseInventoryPlugin, LookupBase, BaseVarsPlugin)
INHERITED = {name for base in BASES for name in dir(base)}


def is_private(name: str) -> bool:
    return name.startswith("_") and not name.endswith("__")


def imported(tree: ast.AST) -> dict[str, str]:
    """{name in the file: dotted name} of what is imported from Ansible."""
    found = {}
    for node in ast.walk(tree):
        if isinstance(node, ast.Import):
            found |= {one.asname or one.name: one.name for one in node.names}
        elif isinstance(node, ast.ImportFrom) and not node.level:
            found |= {one.asname or one.name: f"{node.module}.{one.name}" for one in node.names}
    return {name: dotted for name, dotted in found.items() if dotted.split(".")[0] == "ansible"}


def offences(source: str) -> Iterator[str]:
    """Each private or replaced part of Ansible in a file."""
    tree = ast.parse(source)
    nodes, names = list(ast.walk(tree)), imported(tree)
    for dotted in names.values():
        if any(map(is_private, dotted.split("."))) or dotted.startswith(INNER_PACKAGES):
            yield f"imports {dotted}"
    defined = {node.name for node in nodes if isinstance(node, ast.FunctionDef)}
    yield from (f"overrides {name}" for name in sorted(defined & INHERITED) if is_private(name))
    # (the object, the name of its attribute, whether that is set)
    uses = [
        (node.value, node.attr, not isinstance(node.ctx, ast.Load))
        for node in nodes
        if isinstance(node, ast.Attribute)
    ]
    uses += [
        (node.args[0], str(getattr(node.args[1], "value", "")), node.func.id == "setattr")
        for node in nodes
        if isinstance(node, ast.Call) and getattr(node.func, "id", "") in ("getattr", "hasattr", "setattr")
    ]
    own = defined | {name for thing, name, is_set in uses if is_set and ast.unparse(thing) == "self"}
    roots = {name.split(".")[0] for name in names}
    for thing, name, is_set in uses:
        text = ast.unparse(thing)
        if is_set and (text.split(".")[0] in roots or text.startswith("sys.modules")):
            yield f"replaces {text}.{name}"
        elif is_private(name) and name not in PLUGIN_API | PYTHONS | own:
            yield f"uses {text}.{name}"


def test_no_file_uses_a_private_part() -> None:
    found = []
    for path in (*ROOT.glob("plugins/**/*.py"), *ROOT.glob("rabbitry/**/*.py")):
        source, name = path.read_text(encoding="utf-8"), path.relative_to(ROOT)
        # The others get none of Ansible's objects, unless they import it.
        is_plugin = name.parts[0] == "plugins" and name.parts[1] != "module_utils"
        if is_plugin or imported(syntax(name)):
            found += [f"{name} {offence}" for offence in offences(source)]
    assert found == []


@pytest.mark.parametrize(
    ("source", "offence"),
    [
        ("from ansible._internal import a", "imports ansible._internal.a"),
        ("from ansible.executor import module_common", "imports ansible.executor.module_common"),
        ("from ansible.plugins import action\naction.modify_module = 1", "replaces action.modify_module"),
        ("import ansible.template\nsetattr(ansible.template, 'A', 1)", "replaces ansible.template.A"),
        ("sys.modules[lookup].deepcopy = copy", "replaces sys.modules[lookup].deepcopy"),
        ("getattr(value, '_ansible_tags_mapping', {})", "uses value._ansible_tags_mapping"),
        ("hostvars._inventory", "uses hostvars._inventory"),
        ("class A(ActionBase):\n def _execute_module(self): pass", "overrides _execute_module"),
    ],
)
def test_each_kind_is_found(source: str, offence: str) -> None:
    assert list(offences(source)) == [offence]
