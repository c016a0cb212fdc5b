"""Writes each module's argument specification from its DOCUMENTATION, since hosts have no YAML parser."""

from __future__ import annotations

import ast
import re
from pathlib import Path

import yaml
from ansible_collections.rabbitry.stack.plugins.module_utils.arguments.spec import Spec

FOLDER = "plugins/module_utils/arguments"
IMPORT = re.compile(r"^ *from [\w.]*\.arguments\.(?!spec )(\w+) import (.*)", re.M)
TYPES = {"path": "str", "raw": "Any", "dict": "dict[str, object]"}
HEAD = '''"""The arguments of the module `{name}`. Written by `./inv render` from its DOCUMENTATION."""

{imports}from .spec import Spec

'''
SHAPE = '''

class {name}Arguments(TypedDict):
    """The values for ARGUMENTS."""

'''


def files(root: Path) -> dict[Path, str]:
    """Return the file of each module whose `ARGUMENTS`, or whose type `NameArguments`, a plugin imports."""
    imported: dict[str, str] = {}
    for path in (root / "plugins").rglob("*.py"):
        for name, names in IMPORT.findall(path.read_text("utf-8")):
            imported[name] = imported.get(name, "") + names
    return {
        root / FOLDER / f"{name}.py": source(name, _options(root, name), is_typed="Arguments" in names)
        for name, names in imported.items()
    }


def source(name: str, options: Spec, *, is_typed: bool) -> str:
    """Return the Python source for a module with these documented options."""
    rows = "".join(f"    {key!r}: {spec!r},\n" for key, spec in _spec(options).items())
    shape = SHAPE.format(name=name.title().replace("_", ""))
    shape += "".join(
        f"    {key}: {_type(one['type'], one.get('elements', 'raw'))}\n" for key, one in options.items()
    )
    imports = f"from typing import {'Any, ' if 'Any' in shape else ''}TypedDict\n\n" if is_typed else ""
    text = HEAD.format(name=name, imports=imports) + f"ARGUMENTS: Spec = {{\n{rows}}}\n"
    return text + shape if is_typed else text


def _options(root: Path, name: str) -> Spec:
    statements = ast.parse((root / f"plugins/modules/{name}.py").read_text("utf-8")).body
    assignments = {
        ast.unparse(one.targets[0]): one.value for one in statements if isinstance(one, ast.Assign)
    }
    options: Spec = yaml.safe_load(ast.literal_eval(assignments["DOCUMENTATION"]))["options"]
    return options


def _spec(options: Spec) -> Spec:
    """Convert documented options to Ansible's specification of arguments."""
    keys = ("type", "elements", "required", "default", "choices", "no_log")
    return {
        name: {key: option[key] for key in keys if key in option}
        | ({"options": _spec(option["suboptions"])} if "suboptions" in option else {})
        for name, option in options.items()
    }


def _type(kind: str, elements: str) -> str:
    return f"list[{TYPES.get(elements, elements)}]" if kind == "list" else TYPES.get(kind, kind)
