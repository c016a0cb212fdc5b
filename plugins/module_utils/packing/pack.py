"""Packs modules of module_utils with all that they import, for start.py.

Sources come from the import system, so this also works inside of an Ansible module and of a packed program.
"""

from __future__ import annotations

import ast
import base64
import functools
import json
import re
import zlib
from collections.abc import Iterator
from importlib.util import find_spec, resolve_name
from pathlib import Path
from types import ModuleType

from . import start

# The name under which module_utils is imported in this process.
ROOT = start.__name__.rsplit(".", 2)[0]
RELATIVE_IMPORT = re.compile(r"^ *(from \.[\w.]* import (?:\([^)]*\)|.*))", re.MULTILINE)


def below_root(name: str) -> str:
    """The dotted module `name` without the package path of module_utils before it, such as
    `facts.evidence.status`.
    """
    return name.removeprefix(f"{ROOT}.")


def sources(*names: str) -> dict[str, str]:
    """{name within module_utils: source} of the modules `names`, and of all that they import."""
    found: dict[str, str] = {}
    left = [below_root(name) for name in names]
    while left:
        name = left.pop()
        if name not in found:
            found[name] = _source(f"{ROOT}.{name}")
            left += map(below_root, _imports(f"{ROOT}.{name}", found[name]))
    return dict(sorted(found.items()))


@functools.cache
def package(*names: str) -> str:
    """Compress the modules `names` and all that they import into one line of ASCII, for start.py. The same
    code gives the same line.
    """
    return base64.b64encode(zlib.compress(json.dumps(sources(*names)).encode())).decode()


def starter() -> str:
    """The source of start.py, which `python -c` runs to unpack modules and start one of them."""
    return _source(start.__name__)


def program(module: ModuleType) -> tuple[str, str, str]:
    """The arguments after `python -c` that carry a module's source and run it; its own arguments follow.

    Linux limits a word to 128 KiB, which is about 300 KiB of sources. Larger packages go by standard input.
    """
    return starter(), package(module.__name__), below_root(module.__name__)


def local_arguments(module: ModuleType) -> tuple[str, str, str]:
    """The arguments after `python` that run a module of module_utils on this machine, from its files on disk
    and their bytecode instead of packed sources.
    """
    file = Path(start.__file__).absolute()
    return str(file), str(file.parents[1]), below_root(module.__name__)


def script(name: str) -> str:
    """The text of a stand-alone Python script that runs the module `name`, with all that it imports packed
    in.
    """
    return f"import sys\n\nsys.argv[1:1] = {[package(name), below_root(name)]!r}\n\n{starter()}"


def _source(name: str) -> str:
    spec = find_spec(name)
    if spec is None:
        raise ModuleNotFoundError(f"no module `{below_root(name)}` in module_utils", name=name)
    source: str | bytes = spec.loader.get_source(name)  # type: ignore[union-attr]
    # Ansible's loader of collections gives bytes.
    return source.decode() if isinstance(source, bytes) else source


def _imports(name: str, source: str) -> Iterator[str]:
    """The modules that a module imports relatively, also inside of its functions."""
    # To parse these statements alone takes a twentieth of the time.
    for node in ast.parse("\n".join(RELATIVE_IMPORT.findall(source))).body:
        if isinstance(node, ast.ImportFrom):
            origin = resolve_name("." * node.level + (node.module or ""), name.rpartition(".")[0])
            if _is_package(origin):
                named = (f"{origin}.{alias.name}" for alias in node.names)
                yield from (module for module in named if not _is_package(module))
            else:
                yield origin


def _is_package(name: str) -> bool:
    spec = find_spec(name)
    return spec is not None and spec.submodule_search_locations is not None
