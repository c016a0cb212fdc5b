"""Makes `set_trace()` of pdb and ipdb stop as `breakpoint()` does, since a process of `dev` has no terminal.

Neither is imported before the application asks for it: gevent has to patch the standard library first.
"""

from __future__ import annotations

import sys
from collections.abc import Sequence
from importlib import import_module
from importlib.machinery import ModuleSpec, PathFinder, SourceFileLoader
from importlib.util import module_from_spec
from pathlib import Path
from types import ModuleType

DEBUGGERS = ("pdb", "ipdb")


def set_trace(*_: object, **__: object) -> None:
    import_module("rabbitry_breakpoint").stop_in(sys._getframe(1))


class Loader(SourceFileLoader):
    def exec_module(self, module: ModuleType) -> None:
        super().exec_module(module)
        vars(module)["set_trace"] = set_trace


class Finder:
    def find_spec(self, name: str, path: Sequence[str] | None, target: object = None) -> ModuleSpec | None:
        spec = PathFinder.find_spec(name, path) if name in DEBUGGERS else None
        if spec and isinstance(spec.loader, SourceFileLoader):
            spec.loader = Loader(name, spec.loader.path)
        return spec


def run_hidden_module() -> None:
    """Run the `sitecustomize` of the system or the environment, which this one hides."""
    rest = [folder for folder in sys.path if Path(folder) != Path(__file__).parent]
    spec = PathFinder.find_spec("sitecustomize", rest)
    if spec and spec.loader:
        spec.loader.exec_module(module_from_spec(spec))


if __name__ == "sitecustomize":
    sys.meta_path.insert(0, Finder())
    run_hidden_module()
